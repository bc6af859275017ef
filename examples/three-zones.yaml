# Three replicas of each key, one per zone. The cluster keeps its data and serves reads and writes if any one zone is lost.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: demo
spec:
  replicas: 3
  replicationFactor: 3
  topology:
    zones: [zone-a, zone-b, zone-c]
  storage:
    size: 1Gi
