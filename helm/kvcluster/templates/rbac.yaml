{{- define "kvcluster.rules" -}}
# Only the verbs that the operator uses. Server-side apply (a PATCH) also needs "create" when the object does not exist yet,
# although the audit log shows only the PATCH. "get" is granted only for objects that are read or patched by name.
# OperatorRightsE2E fails on any 403 and reports unused verbs.
- apiGroups: [kvcluster.io]
  resources: [kvclusters]
  verbs: [get, list, watch, patch]
- apiGroups: [kvcluster.io]
  resources: [kvclusters/status]
  verbs: [patch]
- apiGroups: [kvcluster.io]
  resources: [kvclusters/finalizers] # needed for blockOwnerDeletion if the API server enforces owner reference permissions
  verbs: [update]
- apiGroups: [kvcluster.io]
  resources: [kvbackups] # schedules create them, and expired ones are deleted
  verbs: [list, watch, create, delete]
- apiGroups: [kvcluster.io]
  resources: [kvbackups/status]
  verbs: [update]
- apiGroups: [""]
  resources: [configmaps] # the ring is written with PUT, never with server-side apply
  verbs: [get, list, watch, create, update]
{{- if eq (include "kvcluster.secrets" .) "true" }}
- apiGroups: [""]
  resources: [secrets] # certificates and credentials; read by name, never listed or watched
  verbs: [get, create, update]
{{- end }}
- apiGroups: [""]
  resources: [services, serviceaccounts]
  verbs: [list, watch, create, patch]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [list, watch, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [list, watch, create, patch]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [list, watch, create, patch]
- apiGroups: [""]
  resources: [pods] # patched for spec.commonMetadata, and to make the kubelet update a mounted Secret at once
  verbs: [list, watch, patch, delete]
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, list, watch, patch, delete]
- apiGroups: [""]
  resources: [pods/eviction] # serving pods are restarted by eviction, which respects disruption budgets
  verbs: [create]
- apiGroups: [""]
  resources: [events] # to record events, and to find out why a StatefulSet cannot create pods
  verbs: [create, list]
- apiGroups: [""]
  resources: [namespaces] # to detect namespaces that assign user IDs to pods, as on OpenShift
  verbs: [get]
{{- end -}}
{{- define "kvcluster.crdRule" -}}
{{- if dig "upgrade" true (.Values.crd | default dict) -}}
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  # The operator creates a CRD with server-side apply. Unlike a POST, that request has a name, so resourceNames limits it.
  resourceNames: [kvclusters.kvcluster.io, kvbackups.kvcluster.io]
  verbs: [get, create, patch, update]
{{- end -}}
{{- end -}}
{{- if .Values.rbac.create }}
{{- $root := . }}
{{- $subject := dict "kind" "ServiceAccount" "name" (include "kvcluster.serviceAccount" .) "namespace" .Release.Namespace }}
{{- if .Values.watchNamespaces }}
{{- range .Values.watchNamespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "kvcluster.name" $root }}
  namespace: {{ . }}
  labels: {{- include "kvcluster.labels" $root | nindent 4 }}
rules: {{- include "kvcluster.rules" $root | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "kvcluster.name" $root }}
  namespace: {{ . }}
  labels: {{- include "kvcluster.labels" $root | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "kvcluster.name" $root }}}
subjects:
  - {{- toYaml $subject | nindent 4 }}
{{- end }}
{{- end }}
{{- if or (not .Values.watchNamespaces) (eq (include "kvcluster.clusterWide" .) "true") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "kvcluster.name" . }}
  labels: {{- include "kvcluster.labels" . | nindent 4 }}
rules:
  {{- if .Values.watchNamespaces }}
  - apiGroups: [kvcluster.io] # still applies after a terminating namespace has lost its Role
    resources: [kvclusters]
    verbs: [get, list, watch, patch]
  - apiGroups: [""]
    resources: [namespaces] # to detect a terminating namespace
    resourceNames: {{- toYaml .Values.watchNamespaces | nindent 6 }}
    verbs: [get]
  {{- else }}
  {{- include "kvcluster.rules" . | nindent 2 }}
  - apiGroups: [""]
    resources: [nodes] # to read the zone of a pod's Kubernetes node
    verbs: [get]
  {{- end }}
  {{- with include "kvcluster.crdRule" . }}
  {{- . | nindent 2 }}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ include "kvcluster.name" . }}
  labels: {{- include "kvcluster.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ include "kvcluster.name" . }}}
subjects:
  - {{- toYaml $subject | nindent 4 }}
{{- end }}
{{- if not .Values.watchNamespaces }}
---
# Lets a Service Binding controller read status.binding.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ include "kvcluster.name" . }}-binding
  labels:
    servicebinding.io/controller: "true"
    {{- include "kvcluster.labels" . | nindent 4 }}
rules:
  - apiGroups: [kvcluster.io]
    resources: [kvclusters]
    verbs: [get, list, watch]
{{- end }}
{{- if .Values.leaderElection }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ include "kvcluster.name" . }}-lease
  namespace: {{ .Release.Namespace }}
  labels: {{- include "kvcluster.labels" . | nindent 4 }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [get, create, update, patch]
  - apiGroups: [""]
    resources: [pods] # to check whether the Lease holder's pod still exists
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ include "kvcluster.name" . }}-lease
  namespace: {{ .Release.Namespace }}
  labels: {{- include "kvcluster.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ include "kvcluster.name" . }}-lease}
subjects:
  - {{- toYaml $subject | nindent 4 }}
{{- end }}
{{- end }}
