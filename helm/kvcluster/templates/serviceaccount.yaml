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
{{- if .Values.console.enabled }}
---
# It has no permissions and no pods. Its tokens log in to the console.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ include "kvcluster.name" . }}-console
  namespace: {{ .Release.Namespace }}
  labels: {{- include "kvcluster.labels" . | nindent 4 }}
automountServiceAccountToken: false
{{- end }}
{{- end }}
