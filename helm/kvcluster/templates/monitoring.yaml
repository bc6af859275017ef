{{- if .Values.metrics.podMonitor }}
# The storage pods of every KvCluster in the watched namespaces.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "kvcluster.name" . }}-nodes
  namespace: {{ .Release.Namespace }}
  labels: {{- include "kvcluster.monitoringLabels" . | nindent 4 }}
spec:
  namespaceSelector:
    {{- if .Values.watchNamespaces }}
    matchNames: {{- toYaml .Values.watchNamespaces | nindent 6 }}
    {{- else }}
    any: true
    {{- end }}
  selector:
    matchLabels: {kvcluster.io/component: node}
  podMetricsEndpoints:
    - port: http
      path: /metrics
      relabelings:
        # What the dashboards select by.
        - {sourceLabels: [__meta_kubernetes_pod_label_kvcluster_io_cluster], targetLabel: cluster}
        - {sourceLabels: [__meta_kubernetes_pod_label_kvcluster_io_zone], targetLabel: zone}
{{- end }}
{{- if .Values.metrics.alerts }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "kvcluster.name" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "kvcluster.monitoringLabels" . | nindent 4 }}
spec:
{{ .Files.Get "alerts/kvcluster.yaml" | indent 2 }}
{{- end }}
