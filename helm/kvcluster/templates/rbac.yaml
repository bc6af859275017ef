{{- define "kvcluster.rules" -}}
# The verbs that are used. What is applied (a PATCH) needs "create" too, for when it is not there yet; the API server asks for it and logs the
# PATCH alone. Single objects are read only where they are patched by name. OperatorRightsE2E fails on a 403, reports unused ones.
- apiGroups: [kvcluster.io]
  resources: [kvclusters]
  verbs: [get, list, watch, patch]
- apiGroups: [kvcluster.io]
  resources: [kvclusters/status]
  verbs: [patch]
- apiGroups: [kvcluster.io]
  resources: [kvclusters/finalizers] # where the API server guards owner references that block deletion
  verbs: [update]
- apiGroups: [""]
  resources: [configmaps] # the ring: written by PUT, never by apply
  verbs: [list, watch, create, update]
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
  resources: [pods]
  verbs: [list, watch, delete]
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [get, list, watch, patch, delete]
- apiGroups: [""]
  resources: [pods/eviction] # restarts of pods that serve: disruption budgets have a say
  verbs: [create]
- apiGroups: [""]
  resources: [events] # own ones; and why a StatefulSet's pods are refused
  verbs: [create, list]
- apiGroups: [""]
  resources: [namespaces] # whether it gives pods their user ids, as on OpenShift
  verbs: [get]
{{- end -}}
{{- define "kvcluster.crdRule" -}}
{{- if dig "upgrade" true (.Values.crd | default dict) -}}
- apiGroups: [apiextensions.k8s.io]
  resources: [customresourcedefinitions]
  resourceNames: [kvclusters.kvcluster.io]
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
  - apiGroups: [kvcluster.io] # outlives the Roles of namespaces that are deleted
    resources: [kvclusters]
    verbs: [get, list, watch, patch]
  - apiGroups: [""]
    resources: [namespaces] # whether one is being deleted
    resourceNames: {{- toYaml .Values.watchNamespaces | nindent 6 }}
    verbs: [get]
  {{- else }}
  {{- include "kvcluster.rules" . | nindent 2 }}
  - apiGroups: [""]
    resources: [nodes] # the zone of a pod's machine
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
    resources: [pods] # whether the leader's is gone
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
