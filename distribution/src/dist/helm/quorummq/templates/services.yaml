# Gives each pod a DNS name, which the other nodes use.
apiVersion: v1
kind: Service
metadata:
  {{- include "quorummq.metadata" (list . "-nodes" (dict "app.kubernetes.io/component" "node")) | nindent 2 }}
spec:
  clusterIP: None
  # Nodes must be able to find each other before they can become ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "quorummq.selector" . | nindent 4 }}
  ports:
    - {name: raft, port: 7400, targetPort: raft}
    - {name: relay, port: 17400, targetPort: relay}
    - {name: admin, port: 9090, targetPort: admin}
    {{- if .Values.monitoring.serviceMonitor.enabled }}
    - {name: console, port: 9443, targetPort: console}
    {{- end }}
---
# The address for clients of all protocols. Every ready node accepts every client.
apiVersion: v1
kind: Service
metadata:
  {{- include "quorummq.metadata" (list . "") | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations: {{ toJson . }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector:
    {{- include "quorummq.selector" . | nindent 4 }}
  ports:
    {{- /* The console stays off this Service, which may be public. */}}
    {{- range $name, $port := omit (include "quorummq.clientPorts" . | fromYaml) "console" }}
    - {name: {{ $name }}, port: {{ $port }}, targetPort: {{ $name }}}
    {{- end }}
