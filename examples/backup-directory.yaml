# Continuous backup to a directory on one machine: bin/kv local up --example examples/backup-directory.yaml
# The directory is outside local mode's state directory, so it survives the loss of the cluster.
# On Kubernetes with several machines, replace the volume and the claim with a ReadWriteMany claim, for example on NFS.
apiVersion: v1
kind: PersistentVolume
metadata:
  name: backups
spec:
  accessModes: [ReadWriteMany]
  capacity:
    storage: 10Gi
  storageClassName: ""
  hostPath:
    path: /var/tmp/kvcluster-backups
    type: DirectoryOrCreate
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backups
spec:
  accessModes: [ReadWriteMany]
  resources:
    requests:
      storage: 10Gi
  storageClassName: ""
  volumeName: backups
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
    volume:
      claimName: backups
