# Merges concurrent values with a custom resolver (see docs/guides/resolver.md).
# This example mounts the JAR of examples/resolver from a ConfigMap:
#   kubectl create configmap my-resolvers --from-file=lines-union.jar=examples/resolver/target/example-resolver.jar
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
          volumeMounts:
            - name: resolvers
              mountPath: /resolvers
              readOnly: true
