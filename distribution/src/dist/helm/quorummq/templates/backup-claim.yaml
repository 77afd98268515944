{{- with .Values.backup }}
{{- if and .restoreFrom (not .existingClaim) }}
{{- fail (printf "backup.restoreFrom is '%s', but backup.existingClaim is empty; name the claim that has this backup" .restoreFrom) }}
{{- end }}
{{- if and .enabled (not .existingClaim) }}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  {{- include "quorummq.metadata" (list $ "-backup" (dict "app.kubernetes.io/component" "backup")) | nindent 2 }}
  {{- include "quorummq.kept" . | nindent 2 }}
spec:
  accessModes: [ReadWriteMany]
  {{- with .className }}
  storageClassName: {{ quote . }}
  {{- end }}
  resources:
    requests: {storage: {{ .size }}}
{{- end }}
{{- end }}
