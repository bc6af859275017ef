# Two linked clusters that require credentials, on one machine: kv local up --example examples/protected-link.yaml
# Each cluster calls the other, so each needs credentials for the other.
# For brevity, this example uses the admin Secrets that the operator creates. In production, give each link a token
# whose rule allows only Replicate. See docs/guides/security.md and docs/guides/regions.md.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: east
spec:
  storage:
    size: 1Gi
  security:
    clientAuth: Required
  link:
    role: Primary
    address: localhost:50061
    credentialsSecret: west-admin
---
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: west
spec:
  storage:
    size: 1Gi
  security:
    clientAuth: Required
  link:
    role: Secondary
    address: localhost:50051
    credentialsSecret: east-admin
