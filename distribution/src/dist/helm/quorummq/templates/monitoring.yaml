{{- with .Values.monitoring }}
{{- if .serviceMonitor.enabled }}
{{- $name := include "quorummq.name" $ }}
{{- $job := printf "quorummq/%s/%s" $.Release.Namespace $name }}
{{- $login := include "quorummq.metricsSecret" $ }}
{{- $authority := dict "secret" (dict "name" (include "quorummq.clientTlsSecret" $) "key" "ca.crt") }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "quorummq.metadata" (list $ "" .serviceMonitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "quorummq.selector" $ | nindent 6 }}
  endpoints:
    - port: admin
      interval: {{ .serviceMonitor.interval }}
      relabelings:
        # The rules and the dashboard expect one job for each cluster, whose name contains "quorummq".
        - {action: replace, targetLabel: job, replacement: {{ quote $job }}}
        # A pod's IP address changes with every restart.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
---
# The metrics of queues need a login. They are scraped separately, so that nodes do not count as down while it fails.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "quorummq.metadata" (list $ "-queues" .serviceMonitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels:
      {{- include "quorummq.selector" $ | nindent 6 }}
  endpoints:
    - port: console
      scheme: https
      path: /metrics/private
      interval: {{ .serviceMonitor.interval }}
      tlsConfig: {{ .serviceMonitor.tlsConfig | default (dict "ca" $authority "serverName" (print $name "." $.Release.Namespace)) | toJson }}
      basicAuth:
        username: {name: {{ quote $login }}, key: secret-id}
        password: {name: {{ quote $login }}, key: secret-key}
      relabelings:
        # Only the series "up" and "scrape_*" keep this job.
        - {action: replace, targetLabel: job, replacement: queue-metrics}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
      metricRelabelings:
        - {action: keep, sourceLabels: [__name__], regex: "quorummq_(connections|queues?|other_queue|tenant)(_.*)?"}
        - {action: replace, targetLabel: job, replacement: {{ quote $job }}}
{{- end }}
{{- if .prometheusRule.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "quorummq.metadata" (list $ "" .prometheusRule.labels) | nindent 2 }}
spec:
  {{- $.Files.Get "files/prometheus-rules.yaml" | nindent 2 }}
{{- end }}
{{- if .dashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "quorummq.metadata" (list $ "-dashboard" .dashboard.labels) | nindent 2 }}
data:
  quorummq.json: {{ $.Files.Get "files/grafana-dashboard.json" | toJson }}
{{- end }}
{{- end }}
