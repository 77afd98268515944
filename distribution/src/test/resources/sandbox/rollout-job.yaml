# Scales the StatefulSet and replaces its outdated pods. It is not a hook, because Helm runs those only after all pods are
# ready, and this Job may be what repairs them.
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "quorummq.rollout" . }}
  namespace: {{ .Release.Namespace | quote }}
  labels:
    {{- include "quorummq.labels" . | nindent 4 }}
spec:
  backoffLimit: 100
  template:
    metadata:
      labels:
        {{- include "quorummq.labels" . | nindent 8 }}
        app.kubernetes.io/component: rollout
    spec:
      {{- include "quorummq.pod" . | nindent 6 }}
      serviceAccountName: {{ include "quorummq.name" . }}-rollout
      restartPolicy: OnFailure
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
            {{- if .Values.zones.enabled }}
            - {name: ZONE_LABEL, value: {{ quote .Values.zones.topologyKey }}}
            {{- end }}
          resources:
            requests: {cpu: 100m, memory: 384Mi}
            limits: {memory: 384Mi}
          volumeMounts:
            {{- include "quorummq.volumeMounts" . | nindent 12 }}
      volumes:
        {{- include "quorummq.volumes" . | nindent 8 }}
