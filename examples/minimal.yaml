# All defaults: three pods, replication factor 3, read and write quorums of 2, 64 partitions, 10Gi volumes, no zones.
# Each pod requests 250m of CPU and 1Gi of memory.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: minimal
spec: {}
