# A cluster behind a load balancer, with labels for cost reports on all its objects.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: demo
spec:
  replicas: 3
  storage:
    size: 1Gi
  security:
    # The default on Kubernetes. The operator exposes no cluster that is open only by default.
    clientAuth: Required
  service:
    type: LoadBalancer
    loadBalancerSourceRanges: [10.0.0.0/8]
    annotations:
      # Each provider has its own annotation for an internal load balancer.
      networking.gke.io/load-balancer-type: Internal
  commonMetadata:
    labels:
      team: payments
      app.kubernetes.io/part-of: checkout
    annotations:
      example.com/owner: payments@example.com
