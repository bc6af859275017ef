# One cluster stretched over three regions, with one replica of each key per region. It keeps its data and serves reads
# and writes if any one region is lost. Replace the names with the region labels of your Kubernetes nodes.
# Local mode has only one region, so it cannot schedule these pods.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: stretched
spec:
  replicas: 3
  replicationFactor: 3
  topology:
    key: topology.kubernetes.io/region
    zones: [eu-west-1, eu-west-2, eu-central-1]
  storage:
    size: 1Gi
