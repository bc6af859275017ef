# A cluster for Redis clients. Their URL is the key redis-url of the Secret demo-app. See docs/guides/redis.md.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: demo
spec:
  replicas: 3
  storage:
    size: 1Gi
  resp: {}
