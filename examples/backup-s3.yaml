# Continuous backup to S3, and a verified backup every night. The bucket must exist.
# These values are for local mode with the S3 server that "build/s3-server DIRECTORY" starts.
# For Amazon S3, remove endpoint and pathStyle, and set your own bucket, region and keys.
apiVersion: v1
kind: Secret
metadata:
  name: s3-keys
stringData:
  accessKeyId: local-key
  secretAccessKey: local-secret
---
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: demo
spec:
  replicas: 3
  replicationFactor: 3
  storage:
    size: 1Gi
  backup:
    s3:
      bucket: backups
      prefix: prod
      region: us-east-1
      secretName: s3-keys
      endpoint: http://127.0.0.1:9000
      pathStyle: true
    rpo: 30s
    retention: 168h
    schedule:
      cron: "0 3 * * *"
      timeZone: UTC
      keepFor: 720h
