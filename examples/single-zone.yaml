# Five pods without zones, replication factor 3. Requests default to level quorum, and concurrent writes are kept as siblings.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: five
spec:
  replicas: 5
  replicationFactor: 3
  defaultConsistency: Quorum
  conflictResolution: Siblings
  partitions: 128
  storage:
    size: 1Gi
