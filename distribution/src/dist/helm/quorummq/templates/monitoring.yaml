{{- with .Values.monitoring }}
{{- if .serviceMonitor.enabled }}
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
        - {action: replace, targetLabel: job, replacement: "quorummq/{{ $.Release.Namespace }}/{{ include "quorummq.name" $ }}"}
        # A pod's IP address changes with every restart.
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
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
