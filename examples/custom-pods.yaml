# Customizes the pods with podTemplate: an annotation, resources and the termination grace period.
# The storage container is named storage-node.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: tuned
spec:
  replicas: 3
  storage:
    size: 5Gi
  podTemplate:
    metadata:
      annotations:
        example.com/team: storage
    spec:
      containers:
        - name: storage-node
          resources:
            requests: {cpu: 250m, memory: 512Mi}
            limits: {memory: 1Gi}
      terminationGracePeriodSeconds: 45
