# One member takes all writes, and each write is acknowledged when two members hold it. Followers serve reads, refuse writes and say who the
# leader is. `kubectl get kvc` shows it; kubectl patch kvc demo --type merge -p '{"spec":{"quorums":{"write":3}}}' changes the copies in use.
# The Service demo-leader accepts every write.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: demo
spec:
  mode: SingleLeader
  replicas: 3
  replicationFactor: 3
  quorums:
    write: 2
  partitions: 16
