# A pod that writes a key with only the Secret demo-app. It needs a cluster named demo in the same namespace.
# See docs/guides/connect.md.
apiVersion: v1
kind: Pod
metadata:
  name: application
spec:
  restartPolicy: OnFailure
  containers:
    - name: application
      image: curlimages/curl:8.11.1
      command:
        - sh
        - -c
        - >-
          curl -sS --fail-with-body --cacert "$KV_CREDENTIALS/ca.crt"
          -X PUT "$(cat "$KV_CREDENTIALS/uri")/kv/greeting" -d '{"value":"hello"}'
      env:
        # kv and the Java client need only this variable.
        - {name: KV_CREDENTIALS, value: /etc/kv}
      volumeMounts:
        - {name: kv, mountPath: /etc/kv, readOnly: true}
  volumes:
    - name: kv
      secret: {secretName: demo-app}
