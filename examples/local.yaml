# The cluster of "make run": three-zones.yaml with continuous backups, the Redis port and Lua scripts.
# Enable scripts only if all clients are trusted.
# In local mode, the archive is a folder of the state directory. It protects against mistakes, and is deleted with that directory.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: demo-backups
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 10Gi
---
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: demo
spec:
  replicas: 3
  replicationFactor: 3
  topology:
    zones: [zone-a, zone-b, zone-c]
  storage:
    size: 1Gi
  backup:
    volume:
      claimName: demo-backups
  resp:
    scripts: true
