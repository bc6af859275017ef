{{- if .Values.serviceAccount.create }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "kvcluster.serviceAccount" . }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "kvcluster.labels" . | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations: {{- include "kvcluster.strings" . | nindent 4 }}
  {{- end }}
{{- end }}
