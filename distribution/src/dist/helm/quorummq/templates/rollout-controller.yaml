# Scales the StatefulSet and replaces its outdated pods. It is not a Job, because helm rollback reuses the name of the
# earlier revision's Job, which a failed upgrade leaves in place and which does not run again.
apiVersion: apps/v1
kind: Deployment
metadata:
  {{- include "quorummq.metadata" (list . "-rollout") | nindent 2 }}
spec:
  replicas: 1
  strategy: {type: Recreate}
  # This value disables the deadline. A rollout can take hours, and Helm and Argo CD would report it as failed.
  progressDeadlineSeconds: 2147483647
  revisionHistoryLimit: 0
  selector:
    matchLabels:
      {{- include "quorummq.labels" . | nindent 6 }}
      app.kubernetes.io/component: rollout
  template:
    metadata:
      labels:
        {{- include "quorummq.labels" . | nindent 8 }}
        app.kubernetes.io/component: rollout
      {{- with .Values.rollout.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- include "quorummq.pod" . | nindent 6 }}
      serviceAccountName: {{ include "quorummq.name" . }}-rollout
      containers:
        - name: rollout
          {{- include "quorummq.container" . | nindent 10 }}
          command: [/opt/quorummq/bin/helm-pod, rollout]
          env:
            {{- include "quorummq.env" . | nindent 12 }}
            - {name: ROLLOUT, value: {{ include "quorummq.rollout" . }}}
            - {name: RELEASE, value: {{ .Release.Name | quote }}}
            - {name: REPLICAS, value: {{ quote .Values.replicas }}}
            - {name: PARTITION, value: {{ quote .Values.rollout.partition }}}
            - {name: READY_FILE, value: /tmp/complete}
            {{- if .Values.zones.enabled }}
            - {name: ZONE_LABEL, value: {{ quote .Values.zones.topologyKey }}}
            {{- end }}
          # The pod is ready while the rollout is complete, which is what helm --wait waits for.
          readinessProbe:
            exec: {command: [test, -e, /tmp/complete]}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 1
          resources: {{ .Values.rollout.resources | default (dict "requests" (dict "cpu" "100m" "memory" "384Mi") "limits" (dict "memory" "384Mi")) | toJson }}
          volumeMounts:
            {{- include "quorummq.volumeMounts" . | nindent 12 }}
            {{- if include "quorummq.metricsSecret" . }}
            - {name: metrics, mountPath: /etc/quorummq/metrics, readOnly: true}
            {{- end }}
      volumes:
        {{- include "quorummq.volumes" . | nindent 8 }}
        {{- with include "quorummq.metricsSecret" . }}
        - name: metrics
          secret: {secretName: {{ quote . }}}
        {{- end }}
