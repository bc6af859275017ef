# One member accepts all writes and acknowledges each once two members have it. Followers serve reads, and reject
# writes with the name of the leader. The Service demo-leader accepts every write, and "kubectl get kvc" shows the leader.
# To change the write quorum while the cluster is serving:
#   kubectl patch kvc demo --type merge -p '{"spec":{"quorums":{"write":3}}}'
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
