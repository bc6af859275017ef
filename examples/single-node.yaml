# One pod without replication, for development. Losing the pod's volume loses the data.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: single
spec:
  replicas: 1
  replicationFactor: 1
  storage:
    size: 1Gi
    reclaim: Delete
