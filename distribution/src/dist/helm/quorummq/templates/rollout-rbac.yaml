{{- $name := include "quorummq.name" . }}
{{- $pods := list }}
{{- $removableClaims := list }}
{{- range until 15 }}
{{- $pods = append $pods (print $name "-" .) }}
{{- if ge . (int $.Values.replicas) }}
{{- $removableClaims = append $removableClaims (print "data-" $name "-" .) }}
{{- end }}
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  {{- include "quorummq.metadata" (list . "-rollout") | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "quorummq.metadata" (list . "-rollout") | nindent 2 }}
rules:
  - {apiGroups: [apps], resources: [statefulsets], verbs: [get], resourceNames: [{{ $name }}]}
  - {apiGroups: [apps], resources: [statefulsets/scale], verbs: [patch], resourceNames: [{{ $name }}]}
  - {apiGroups: [""], resources: [configmaps], verbs: [create, patch], resourceNames: [{{ $name }}-formed]}
  - {apiGroups: [""], resources: [pods], verbs: [get, delete], resourceNames: {{ toJson $pods }}}
  - {apiGroups: [""], resources: [pods/eviction], verbs: [create], resourceNames: {{ toJson $pods }}}
  {{- with $removableClaims }}
  - {apiGroups: [""], resources: [persistentvolumeclaims], verbs: [delete], resourceNames: {{ toJson . }}}
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "quorummq.metadata" (list . "-rollout") | nindent 2 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}-rollout}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-rollout, namespace: {{ .Release.Namespace | quote }}}
{{- if .Values.zones.enabled }}
{{- $zones := printf "%s:%s-zones" .Release.Namespace $name }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ quote $zones }}
  labels:
    {{- include "quorummq.labels" . | nindent 4 }}
rules:
  - {apiGroups: [""], resources: [nodes], verbs: [get]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ quote $zones }}
  labels:
    {{- include "quorummq.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ quote $zones }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}-rollout, namespace: {{ .Release.Namespace | quote }}}
{{- end }}
