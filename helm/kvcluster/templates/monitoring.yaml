{{- if .Values.metrics.podMonitor }}
# Scrapes the storage pods of every KvCluster in the watched namespaces.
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
        # The dashboards and alerts use these labels.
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
{{- $docs := .Values.docsUrl | default "docs" | trimSuffix "/" }}
spec:
{{ .Files.Get "alerts/kvcluster.yaml" | replace "runbook_url: \"docs/" (printf "runbook_url: \"%s/" $docs) | indent 2 }}
{{- end }}
