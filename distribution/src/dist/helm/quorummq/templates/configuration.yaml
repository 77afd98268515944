apiVersion: v1
kind: Secret
metadata:
  {{- include "quorummq.metadata" (list . "-files") | nindent 2 }}
data:
  broker.xml: {{ include "quorummq.brokerXml" . | b64enc }}
  {{- range $name, $text := omit .Values.files "broker.xml" }}
  {{ quote $name }}: {{ b64enc $text | quote }}
  {{- end }}
