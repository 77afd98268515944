{{- /*
Takes the root context, the suffix of a name, and the data for the case that the Secret does not exist yet. The Secret is
kept with the volumes, which are useless without it. It is immutable, because helm template cannot look it up and would
replace it at every run.
*/}}
{{- define "quorummq.generatedSecret" }}
{{- $root := first . }}
{{- $existing := lookup "v1" "Secret" $root.Release.Namespace (print (include "quorummq.name" $root) (index . 1)) }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "quorummq.metadata" (initial .) | nindent 2 }}
  {{- $kept := include "quorummq.kept" . | fromYaml }}
  {{- if eq (index . 1) "-id" }}
  {{- /* Tells a reinstalled release which ports its clients use. */}}
  {{- $_ := set $kept.annotations "quorummq.io/client-tls" (include "quorummq.clientTls" $root | default "false") }}
  {{- end }}
  {{- toYaml $kept | nindent 2 }}
immutable: true
data:
  {{- range $key, $value := last . }}
  {{ $key }}: {{ dig "data" $key (b64enc $value) $existing }}
  {{- end }}
{{- end }}

{{- $name := include "quorummq.name" . }}
{{- $days := 3650 }}

{{- with lookup "v1" "Secret" .Release.Namespace (print $name "-id") }}
{{- $id := index .data "cluster-id" | b64dec }}
{{- if and $.Values.clusterId (ne $.Values.clusterId $id) }}
{{- fail (printf "clusterId is %s; allowed: %s, the ID in the Secret %s-id" $.Values.clusterId $id $name) }}
{{- end }}
{{- end }}
{{- include "quorummq.generatedSecret" (list . "-id" (dict "cluster-id" (.Values.clusterId | default uuidv4))) }}

{{- if not .Values.logins.admin.existingSecret }}
{{- include "quorummq.generatedSecret" (list . "-admin" (dict "secret-id" (print "AKID" (randAlphaNum 32)) "secret-key" (randAlphaNum 32))) }}
{{- end }}

{{- if and (include "quorummq.metricsSecret" .) (not .Values.monitoring.serviceMonitor.existingSecret) }}
{{- /* The ID is random, because a restored cluster has the user of another release. */}}
{{- include "quorummq.generatedSecret" (list . "-metrics" (dict "secret-id" (print "prometheus-" (randNumeric 8)) "secret-key" (randAlphaNum 32))) }}
{{- end }}

{{- if not .Values.tls.nodes.existingSecret }}
{{- /* A node reads only PKCS#8 keys, and Ed25519 is the only type that Helm writes in that format. */}}
{{- $authority := genCAWithKey (print $name " nodes") $days (genPrivateKey "ecdsa") }}
{{- $issued := genSignedCertWithKey $name nil (list (print "*." (include "quorummq.nodesDomain" .))) $days $authority (genPrivateKey "ed25519") }}
{{- include "quorummq.generatedSecret" (list . "-node-tls" (dict "ca.crt" $authority.Cert "tls.crt" $issued.Cert "tls.key" $issued.Key)) }}
{{- end }}

{{- if and (include "quorummq.clientTlsSecret" .) (not .Values.tls.clients.existingSecret) }}
{{- $service := print $name "." .Release.Namespace }}
{{- $names := list "localhost" $name $service (print $service ".svc") (print $service ".svc." .Values.clusterDomain) (print "*." (include "quorummq.nodesDomain" .)) }}
{{- $authority := genCA (print $name " clients") $days }}
{{- $issued := genSignedCert $name nil (concat $names .Values.tls.clients.dnsNames) $days $authority }}
{{- include "quorummq.generatedSecret" (list . "-client-tls" (dict "ca.crt" $authority.Cert "tls.crt" $issued.Cert "tls.key" $issued.Key)) }}
{{- end }}

{{- if and .Values.tls.clients.existingSecret (not (include "quorummq.clientTlsSecret" .)) }}
{{- fail "tls.clients.existingSecret is set, but tls.clients.enabled is false, or unset for a release without TLS; set it to true" }}
{{- end }}
