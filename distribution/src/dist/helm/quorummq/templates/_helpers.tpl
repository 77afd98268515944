{{/* The name of the StatefulSet. A pod's name is also its node ID, which has at most 32 characters. */}}
{{- define "quorummq.name" -}}
{{- $name := .Values.fullnameOverride | default (ternary .Release.Name (print .Release.Name "-quorummq") (contains "quorummq" .Release.Name)) -}}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,27}[a-z0-9])?$" $name) -}}
{{- fail (printf "the name of the StatefulSet is '%s'; allowed: up to 29 lowercase letters, digits and hyphens, starting with a letter. Choose another release name, or set fullnameOverride" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "quorummq.nodesDomain" -}}
{{ include "quorummq.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{/* Identifies a rollout. It changes with every upgrade, and with the values if there are no revisions, as with helm template. */}}
{{- define "quorummq.rollout" -}}
{{ include "quorummq.name" . }}-rollout-{{ list .Values .Chart.Version .Release.Revision | toJson | sha256sum | trunc 8 }}
{{- end -}}

{{/* The labels of every object, by which those that outlive the release can be found. */}}
{{- define "quorummq.labels" -}}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
app.kubernetes.io/part-of: quorummq
{{- end -}}

{{/* Selects the nodes. The selector of a StatefulSet cannot be changed. */}}
{{- define "quorummq.selector" -}}
{{ include "quorummq.labels" . }}
app.kubernetes.io/component: node
{{- end -}}

{{/* Takes the root context and the suffix of the object's name, and optionally further labels. */}}
{{- define "quorummq.metadata" -}}
{{- $root := first . -}}
name: {{ include "quorummq.name" $root }}{{ index . 1 }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "quorummq.labels" $root | nindent 2 }}
  {{- range slice . 2 }}{{ with . }}{{ toYaml . | nindent 2 }}{{ end }}{{ end }}
{{- end -}}

{{/* The annotations of an object that outlives the release. Argo CD would prune it in spite of Helm's policy. */}}
{{- define "quorummq.kept" -}}
annotations: {helm.sh/resource-policy: keep, argocd.argoproj.io/sync-options: "Prune=false,Delete=false"}
{{- end -}}

{{/*
Is not empty if clients have TLS. Unless a value decides, an existing release keeps what its Service shows, and a
reinstalled one what its kept Secrets show. A tool that can look up neither sets clusterId. The chart does not guess
then, because it could close the ports of running clients.
*/}}
{{- define "quorummq.clientTls" -}}
{{- $name := include "quorummq.name" . -}}
{{- $clients := .Values.tls.clients -}}
{{- if kindIs "bool" $clients.enabled -}}
{{- if $clients.enabled }}true{{ end -}}
{{- else if lookup "v1" "Service" .Release.Namespace $name -}}
{{- range (lookup "v1" "Service" .Release.Namespace $name).spec.ports }}{{ if eq .name "https" }}true{{ end }}{{ end -}}
{{- else if lookup "v1" "Secret" .Release.Namespace (print $name "-id") -}}
{{- $noted := lookup "v1" "Secret" .Release.Namespace (print $name "-id") | dig "metadata" "annotations" "quorummq.io/client-tls" "" -}}
{{- if $noted -}}
{{- if eq $noted "true" }}true{{ end -}}
{{- else if or $clients.existingSecret (lookup "v1" "Secret" .Release.Namespace (print $name "-client-tls")) -}}
true
{{- end -}}
{{- else if .Values.clusterId -}}
{{- fail "clusterId is set, but tls.clients.enabled is not; set it to true for a new release, or to false to keep the unencrypted ports of an existing one" -}}
{{- else -}}
true
{{- end -}}
{{- end -}}

{{/* The Secret with the certificate for clients. Prometheus needs it to log in, even if no other client has TLS. */}}
{{- define "quorummq.clientTlsSecret" -}}
{{- if or (include "quorummq.clientTls" .) .Values.monitoring.serviceMonitor.enabled -}}
{{ .Values.tls.clients.existingSecret | default (print (include "quorummq.name" .) "-client-tls") }}
{{- end -}}
{{- end -}}

{{/* The Secret with the credential of Prometheus, if there is a ServiceMonitor. */}}
{{- define "quorummq.metricsSecret" -}}
{{- if .Values.monitoring.serviceMonitor.enabled -}}
{{ .Values.monitoring.serviceMonitor.existingSecret | default (print (include "quorummq.name" .) "-metrics") }}
{{- end -}}
{{- end -}}

{{/* The client ports by name. */}}
{{- define "quorummq.clientPorts" -}}
{{- $hasTls := include "quorummq.clientTls" . }}
{{- if or (not $hasTls) .Values.tls.clients.keepPlaintext }}
cmq: 8080
core: 61616
amqp: 5672
{{- end }}
{{- if $hasTls }}
https: 8443
core-tls: 61617
amqps: 5671
{{- end }}
{{- if include "quorummq.clientTlsSecret" . }}
console: 9443
{{- end }}
{{- end -}}

{{/* The remaining templates are the parts that the pods of the nodes and of the rollout controller share. */}}
{{- define "quorummq.pod" -}}
# Service links would define QUORUMMQ_* environment variables, which a node would interpret as settings.
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- with .Values.nodeSelector }}
nodeSelector: {{ toJson . }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{ toJson . }}
{{- end }}
{{- with .Values.priorityClassName }}
priorityClassName: {{ quote . }}
{{- end }}
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ quote . }}
  {{- end }}
{{- end }}
{{- end -}}

{{- define "quorummq.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end -}}

{{- define "quorummq.env" -}}
- {name: STATEFUL_SET, value: {{ include "quorummq.name" . | quote }}}
- {name: NODES_DOMAIN, value: {{ include "quorummq.nodesDomain" . | quote }}}
{{- end -}}

{{- define "quorummq.volumeMounts" -}}
- {name: tmp, mountPath: /tmp}
- {name: id, mountPath: /etc/quorummq/id, readOnly: true}
- {name: node-tls, mountPath: /etc/quorummq/node-tls, readOnly: true}
{{- end -}}

{{- define "quorummq.volumes" -}}
- name: tmp
  emptyDir: {}
- name: id
  secret: {secretName: {{ include "quorummq.name" . }}-id}
- name: node-tls
  secret: {secretName: {{ .Values.tls.nodes.existingSecret | default (print (include "quorummq.name" .) "-node-tls") | quote }}}
{{- end -}}
