# A cluster for production: three zones, fixed memory, and clients that need TLS and credentials.
# Adapt the zones, sizes and rules. See docs/guides/production.md and docs/guides/security.md.
# The operator creates the Secret demo-admin with credentials that allow everything: kubectl kv login demo
# Anyone who can create pods in the cluster's namespace can mount that Secret, so give the cluster its own namespace.
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: demo
spec:
  replicas: 3
  replicationFactor: 3
  topology:
    zones: [zone-a, zone-b, zone-c]
  resources:
    requests: {cpu: "1", memory: 2Gi}
    limits: {memory: 2Gi}
  storage:
    size: 20Gi
  security:
    clientAuth: Required
    # Each application gets its own rule, instead of the Secret demo-app with access to all keys.
    applicationSecret: false
    access:
      # The operator creates the Secret sessions-kv, with a token, the CA and the cluster's addresses.
      - user: sessions
        secret: sessions-kv
        allow: [Read, Write]
        prefixes: [sessions/]
      # Pods with the ServiceAccount api in the namespace orders. See client-pod.yaml.
      - serviceAccount: orders/api
        allow: [Read, Write]
        prefixes: [orders/]
      # Every pod in the namespace reports.
      - serviceAccount: reports/*
        allow: [Read]
        allKeys: true
      # A client outside Kubernetes. "kv token new" prints a token and its hash.
      # - user: importer
      #   tokenSha256: [HASH]
      #   allow: [Write]
      #   prefixes: [imports/]
