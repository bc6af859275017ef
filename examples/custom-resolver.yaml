# Merges concurrent values with a custom resolver (see docs/guides/resolver.md).
# It mounts the JAR of examples/resolver from a ConfigMap. Run `make package`, then create the ConfigMap:
#   kubectl create configmap my-resolvers --from-file=lines-union.jar=examples/resolver/target/example-resolver.jar \
#     --dry-run=client -o yaml | kubectl apply -f -
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: carts
spec:
  conflictResolution: Custom
  resolver: lines-union
  podTemplate:
    spec:
      volumes:
        - name: resolvers
          configMap:
            name: my-resolvers
      containers:
        - name: storage-node
          env:
            # Repeats the default, because a local cluster finds the mount only if a variable names it.
            - name: KV_RESOLVER_DIR
              value: /resolvers
          volumeMounts:
            - name: resolvers
              mountPath: /resolvers
              readOnly: true
