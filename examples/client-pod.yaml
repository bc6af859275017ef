# A pod that writes a key with its ServiceAccount token. It needs production.yaml in the namespace default.
# For another namespace, replace "default" in the audience and in the URL.
# A pod can mount only ConfigMaps of its own namespace, so copy the cluster's CA first:
#   kubectl create namespace orders
#   kubectl -n orders create configmap demo-trust \
#     --from-literal=ca.crt="$(kubectl get configmap demo-trust -o 'jsonpath={.data.ca\.crt}')" \
#     --from-literal=server-name="$(kubectl get configmap demo-trust -o 'jsonpath={.data.server-name}')"
apiVersion: v1
kind: ServiceAccount
metadata:
  name: api
  namespace: orders
---
apiVersion: v1
kind: Pod
metadata:
  name: client
  namespace: orders
spec:
  serviceAccountName: api
  restartPolicy: OnFailure
  containers:
    - name: client
      image: curlimages/curl:8.11.1
      command:
        - sh
        - -c
        - >-
          sed 's/^/Authorization: Bearer /' "$KV_CREDENTIALS/token" |
          curl -sS --fail-with-body -H @- --cacert "$KV_CREDENTIALS/ca.crt"
          -X PUT https://demo.default.svc:8443/kv/orders%2F1 -d '{"value":"paid"}'
      env:
        # kv and the Java client read the same directory.
        - {name: KV_CREDENTIALS, value: /var/run/kvcluster/credentials}
      volumeMounts:
        - {name: credentials, mountPath: /var/run/kvcluster/credentials, readOnly: true}
  volumes:
    - name: credentials
      projected:
        sources:
          - configMap: {name: demo-trust}
          - serviceAccountToken:
              path: token
              audience: kvcluster.io/default/demo
              expirationSeconds: 3600
