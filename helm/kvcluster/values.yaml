# Image of the operator. There is no public one: build with "make images", then load it into the nodes, or push it and name your registry here.
image:
  repository: kvcluster/operator
  tag: "" # the chart's appVersion; "make images" makes dev
  pullPolicy: "" # IfNotPresent if the repository names a registry, otherwise usually Never; see docs/helm.md
# Secrets to pull images with: [{name: …}]. Storage pods use them too, where their namespace has Secrets of these names.
imagePullSecrets: []

# Image of the storage pods, unless a KvCluster names its own.
nodeImage:
  repository: kvcluster/storage-node
  tag: ""
  pullPolicy: "" # as above, of clusters that name no image

# Two replicas: one leads, one waits.
replicas: 1
leaderElection: true

# Namespaces to watch. Empty: all, with a ClusterRole. Otherwise a Role in each of them. Several releases must not watch the same.
watchNamespaces: []

# Helm creates the CRD. With upgrade: true, the operator owns it from then on and updates it at startup. See docs/helm.md.
crd:
  upgrade: true

# What a KvCluster's podTemplate may ask for: host access, root, capabilities, another ServiceAccount. Pods that had it before keep it.
podTemplates:
  privileged: false

serviceAccount:
  create: true
  name: ""
  annotations: {}
rbac:
  create: true
  # With watchNamespaces: a small ClusterRole beside the Roles. It reads and patches KvClusters, so that a watched namespace can be deleted (its
  # Role goes before the clusters in it do), and updates the CRD. Empty: true, but false after an upgrade of a release that had none.
  clusterWide:

# Enough for some 60 clusters of three pods (docs/results/operator-cost.md).
resources:
  requests: {cpu: 50m, memory: 256Mi}
  limits: {memory: 384Mi}
nodeSelector: {} # in addition to kubernetes.io/os: linux
tolerations: []
affinity: {}
priorityClassName: ""
podAnnotations: {}
podLabels: {}

# Clusters over HTTP: a page at /console, /nodes, /mapping, /ring. They show names, addresses and zones of pods of all watched namespaces, no keys or
# values, to kubectl port-forward. Off: health and metrics alone.
console:
  enabled: true
  # To whoever reaches port 8080 of the operator. Empty: false, but true after an upgrade of a release that had no such setting.
  anywhere:

# Who may reach port 8080 of the operator, as a NetworkPolicy. Probes of the kubelet are not held back by it. Needs a network that enforces policies.
networkPolicy:
  enabled: false
  from: [] # peers as in a NetworkPolicy, Prometheus among them; empty: none

metrics:
  service: true
  # These need the Prometheus operator's CRDs.
  serviceMonitor: false # the operator
  podMonitor: false # the storage pods, with the labels that the dashboards select by
  alerts: false # a PrometheusRule of alerts/kvcluster.yaml
  # Additional labels of these three objects. By default, kube-prometheus-stack selects them by {release: <its release name>}.
  labels: {}

# Grafana dashboards kvstore-consistency, kvstore-performance and kvstore-cap as ConfigMaps, for Grafana's sidecar to find.
dashboards:
  enabled: false
  namespace: "" # the release's
  labels: {grafana_dashboard: "1"}

# The operator's traces go there when set; the agent costs memory and start-up time and is off otherwise.
otlpEndpoint: ""

# A collector and a Jaeger that keeps traces in memory: to try traces, not to keep them. See docs/tracing.md.
tracing:
  enabled: false
  collectorImage: otel/opentelemetry-collector:0.130.0
  jaegerImage: jaegertracing/jaeger:2.10.0
extraEnv: []
