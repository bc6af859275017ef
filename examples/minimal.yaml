# All defaults: three pods, replication factor 3, consistency level quorum, TLS and credentials, 64 partitions, 10Gi volumes, no zones.
# Each pod requests 250m of CPU and 1Gi of memory.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: minimal
spec: {}
