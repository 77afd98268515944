{{- $name := include "quorummq.name" . }}
{{- $certificate := include "quorummq.clientTlsSecret" . }}
{{- $hasBackups := or .Values.backup.enabled .Values.backup.restoreFrom }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "quorummq.metadata" (list . "") | nindent 2 }}
  annotations:
    # A controller acts only if it has the same value, because Helm may have updated only one of the two.
    quorummq.io/rollout: {{ include "quorummq.rollout" . }}
spec:
  serviceName: {{ $name }}-nodes
  # There is no replicas field. The rollout controller sets it, because a node must leave the cluster before its pod is stopped.
  # Start all pods together, because one pod alone never becomes ready.
  podManagementPolicy: Parallel
  # A rolling update by Kubernetes may stop a pod while another is down. The rollout controller replaces the pods instead.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels:
      {{- include "quorummq.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "quorummq.selector" . | nindent 8 }}
      annotations:
        checksum/files: {{ list (include "quorummq.brokerXml" .) .Values.files | toJson | sha256sum | quote }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      {{- include "quorummq.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 120
      {{- if not .Values.shareMachines }}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  {{- include "quorummq.selector" . | nindent 18 }}
      {{- end }}
      {{- if .Values.zones.enabled }}
      topologySpreadConstraints:
        - topologyKey: {{ .Values.zones.topologyKey }}
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels:
              {{- include "quorummq.selector" . | nindent 14 }}
      {{- end }}
      containers:
        - name: quorummq
          {{- include "quorummq.container" . | nindent 10 }}
          command: [/opt/quorummq/bin/helm-pod, node]
          env:
            {{- include "quorummq.env" . | nindent 12 }}
            - name: POD_NAME
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
            {{- if or .Values.heap .Values.javaOptions }}
            - {name: QUORUMMQ_JAVA_OPTS, value: {{ list (and .Values.heap (print "-Xmx" .Values.heap)) .Values.javaOptions | compact | join " " | quote }}}
            {{- end }}
            {{- if and (include "quorummq.clientTls" .) (not .Values.tls.clients.keepPlaintext) }}
            # The unencrypted ports serve only commands in the pod.
            - {name: QUORUMMQ_HOST, value: 127.0.0.1}
            {{- end }}
            {{- with .Values.backup.restoreFrom }}
            - {name: RESTORE_FROM, value: {{ print "/var/backups/quorummq/" . | quote }}}
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          ports:
            {{- range $port, $number := include "quorummq.clientPorts" . | fromYaml }}
            - {name: {{ $port }}, containerPort: {{ $number }}}
            {{- end }}
            - {name: admin, containerPort: 9090}
            - {name: raft, containerPort: 7400}
            - {name: relay, containerPort: 17400}
          # Kubernetes stops a pod while it removes the pod from its Service. Serve until every proxy has that change.
          # The action "sleep" would need Kubernetes 1.30.
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
          # Do not use /health/ready for startup or liveness: a restart does not help a node that is waiting for the other
          # nodes, and would interrupt one that is catching up.
          startupProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 5
            timeoutSeconds: 5
            # Five minutes, or a day for a restore.
            failureThreshold: {{ empty .Values.backup.restoreFrom | ternary 60 17280 }}
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            timeoutSeconds: 5
            failureThreshold: 6
          # A pod becomes ready when its replicas of all shards have caught up.
          readinessProbe:
            httpGet: {path: /health/ready, port: admin}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            {{- include "quorummq.volumeMounts" . | nindent 12 }}
            - {name: data, mountPath: /var/lib/quorummq}
            - {name: files, mountPath: /etc/quorummq/files, readOnly: true}
            - {name: etc, mountPath: /etc/quorummq/etc}
            - {name: admin, mountPath: /etc/quorummq/admin, readOnly: true}
            - {name: formed, mountPath: /etc/quorummq/formed, readOnly: true}
            {{- if $certificate }}
            - {name: client-tls, mountPath: /etc/quorummq/client-tls, readOnly: true}
            {{- end }}
            {{- if $hasBackups }}
            - {name: backup, mountPath: /var/backups/quorummq}
            {{- end }}
            {{- if .Values.lib }}
            - {name: lib, mountPath: /etc/quorummq/jars, readOnly: true}
            {{- end }}
            {{- range $index, $plugin := .Values.plugins }}
            {{- if .volume }}
            - {name: plugin-{{ $index }}, mountPath: /etc/quorummq/lib/plugin-{{ $index }}, readOnly: true}
            {{- end }}
            {{- end }}
      volumes:
        {{- include "quorummq.volumes" . | nindent 8 }}
        # Keeps the files with which the pod was created, because an upgrade changes the Secret in place.
        - name: etc
          emptyDir: {medium: Memory}
        - name: files
          projected:
            sources:
              - secret: {name: {{ $name }}-files}
              {{- with .Values.logins.external.existingSecret }}
              - secret: {name: {{ quote . }}}
              {{- end }}
        - name: admin
          secret: {secretName: {{ .Values.logins.admin.existingSecret | default (print $name "-admin") | quote }}}
        - name: formed
          configMap: {name: {{ $name }}-formed, optional: true}
        {{- if $certificate }}
        - name: client-tls
          secret: {secretName: {{ quote $certificate }}}
        {{- end }}
        {{- if $hasBackups }}
        - name: backup
          persistentVolumeClaim: {claimName: {{ .Values.backup.existingClaim | default (print $name "-backup") | quote }}}
        {{- end }}
        {{- with .Values.lib }}
        - name: lib
          {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- range $index, $plugin := .Values.plugins }}
        {{- with .volume }}
        - name: plugin-{{ $index }}
          {{- toYaml . | nindent 10 }}
        {{- end }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
