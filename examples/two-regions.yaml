# Two linked clusters on one machine: kv local up --example examples/two-regions.yaml
# east is the primary. west holds a read-only copy, but also accepts writes of the keys that start with carts/.
# The addresses are the ports that local mode opens. On Kubernetes, use the other cluster's Service or load balancer,
# and give each link credentials, as in protected-link.yaml.
# See docs/guides/regions.md.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: east
spec:
  replicas: 3
  storage:
    size: 1Gi
  link:
    role: Primary
    address: localhost:50061
    multiWriterPrefixes: [carts/]
---
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: west
spec:
  replicas: 3
  storage:
    size: 1Gi
  link:
    role: Secondary
    address: localhost:50051
    multiWriterPrefixes: [carts/]
