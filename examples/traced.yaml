# Traces 10% of operations, with one span per operation and per participating replica (see docs/guides/monitoring.md).
# The endpoint is the collector that the chart installs with tracing.enabled=true, for release "kv" in namespace "kv-system".
apiVersion: kvcluster.io/v1beta1
kind: KvCluster
metadata:
  name: traced
spec:
  replicas: 3
  topology:
    zones: [zone-a, zone-b, zone-c]
  storage:
    size: 1Gi
  podTemplate:
    spec:
      containers:
        - name: storage-node
          env:
            - {name: OTEL_EXPORTER_OTLP_ENDPOINT, value: "http://kv-tracing-collector.kv-system:4318"}
            - {name: OTEL_SERVICE_NAME, value: traced}
            - {name: OTEL_METRICS_EXPORTER, value: none} # Prometheus scrapes the metrics
            - {name: OTEL_LOGS_EXPORTER, value: none}
            - {name: OTEL_TRACES_SAMPLER, value: parentbased_traceidratio}
            - {name: OTEL_TRACES_SAMPLER_ARG, value: "0.1"}
          resources:
            limits: {memory: 1Gi} # leaves room for the tracing agent
