# Deprecated: use the chart in ../helm for new clusters.
# A QuorumMQ cluster of 3 to 15 nodes. Requires the secrets written by make-secrets: see docs/deployment/containers.md.
apiVersion: v1
kind: Service
metadata:
  # Gives each pod a DNS name, which the other nodes and Prometheus use.
  name: quorummq-nodes
  labels: {app.kubernetes.io/name: quorummq}
spec:
  clusterIP: None
  # Nodes must be able to find each other before they can become ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: quorummq}
  # Further shards use the ports 17410 to 17550. They need no entry, because the names resolve to the pods themselves.
  ports:
    - {name: raft, port: 7400, targetPort: raft}
    - {name: relay, port: 17400, targetPort: relay}
    - {name: core, port: 61616, targetPort: core}
    - {name: amqp, port: 5672, targetPort: amqp}
    - {name: admin, port: 9090, targetPort: admin}
---
apiVersion: v1
kind: Service
metadata:
  # The address for clients of all protocols. Every ready node accepts every client.
  name: quorummq
  labels: {app.kubernetes.io/name: quorummq}
spec:
  selector: {app.kubernetes.io/name: quorummq}
  ports:
    - {name: cmq, port: 8080, targetPort: cmq}
    - {name: core, port: 61616, targetPort: core}
    - {name: amqp, port: 5672, targetPort: amqp}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorummq
  labels: {app.kubernetes.io/name: quorummq}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: quorummq}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorummq
  labels: {app.kubernetes.io/name: quorummq}
spec:
  serviceName: quorummq-nodes
  # Raising this number adds nodes. Before you lower it, drain and remove the last node: see docs/deployment/containers.md.
  replicas: 3
  # Start all pods together, because one pod alone never becomes ready.
  podManagementPolicy: Parallel
  # A rolling update by Kubernetes may stop a pod while another is down, which loses the majority. Use restart-pods instead.
  updateStrategy: {type: OnDelete}
  selector:
    matchLabels: {app.kubernetes.io/name: quorummq}
  template:
    metadata:
      labels: {app.kubernetes.io/name: quorummq}
    spec:
      # Service links would define QUORUMMQ_* environment variables, which a node would interpret as settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 120
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app.kubernetes.io/name: quorummq}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels: {app.kubernetes.io/name: quorummq}
      containers:
        - name: quorummq
          image: quorummq
          env:
            - name: QUORUMMQ_NODE
              valueFrom:
                fieldRef: {fieldPath: metadata.name}
          ports:
            - {name: cmq, containerPort: 8080}
            - {name: core, containerPort: 61616}
            - {name: amqp, containerPort: 5672}
            - {name: admin, containerPort: 9090}
            - {name: raft, containerPort: 7400}
            - {name: relay, containerPort: 17400}
          # Do not use /health/ready for startup or liveness: a restart does not help a node that is waiting for the other
          # nodes, and would interrupt one that is catching up.
          startupProbe:
            httpGet: {path: /health/live, port: admin}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /health/live, port: admin}
            timeoutSeconds: 5
            failureThreshold: 6
          # Ready means caught up and in contact with a majority.
          readinessProbe:
            httpGet: {path: /health/ready, port: admin}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 2
          # No CPU limit, because a throttled leader misses its heartbeats.
          resources:
            requests: {cpu: "1", memory: 2Gi}
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
            - {name: data, mountPath: /var/lib/quorummq}
            - {name: tmp, mountPath: /tmp}
            - {name: nodes, mountPath: /etc/quorummq/nodes, readOnly: true}
            - {name: bootstrap, mountPath: /etc/quorummq/bootstrap, readOnly: true}
            - {name: etc, mountPath: /etc/quorummq/etc, readOnly: true}
      volumes:
        - name: tmp
          emptyDir: {}
        - name: nodes
          secret: {secretName: quorummq-nodes}
        - name: bootstrap
          secret: {secretName: quorummq-bootstrap, optional: true}
        - name: etc
          secret: {secretName: quorummq-etc, optional: true}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 50Gi}
