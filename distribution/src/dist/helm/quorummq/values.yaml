# docs/deployment/kubernetes.md explains how to use these values.

# The image that you built from the Dockerfile of the same tarball as this chart.
image:
  repository: quorummq
  tag: local
  pullPolicy: IfNotPresent
  pullSecrets: []

# 3 to 15. Lowering it drains and removes the last nodes, and deletes their volumes.
replicas: 3
# No CPU limit, because a throttled leader misses its heartbeats.
resources:
  requests: {cpu: "1", memory: 2Gi}
  limits: {memory: 2Gi}
# Such as 1g. The default is half of the memory limit.
heap: ""
javaOptions: ""

rollout:
  # Pods with a lower number are not replaced, so that an upgrade can still be rolled back.
  partition: 0
  # These apply to the pod of the controller that replaces the nodes' pods.
  resources: {}    # By default, it requests 0.1 CPU and has 384 MiB.
  podAnnotations: {}

# These cannot be changed after the installation.
storage:
  size: 50Gi
  className: ""

zones:
  # Spreads the pods evenly over the zones, and tells the cluster the zone of each node. Creates a ClusterRole that reads Nodes.
  enabled: false
  topologyKey: topology.kubernetes.io/zone

# A UUID. Generated if empty.
clusterId: ""
clusterDomain: cluster.local

tls:
  clients:
    # true or false. If null, a new release has TLS and an existing one keeps its ports.
    enabled: null
    # A Secret with tls.crt and tls.key. Generated if empty.
    existingSecret: ""
    # Further names for a generated certificate.
    dnsNames: []
    # Keeps the unencrypted client ports open beside the encrypted ones.
    keepPlaintext: false
  nodes:
    # A Secret with ca.crt, tls.crt and tls.key. Generated if empty.
    existingSecret: ""

logins:
  admin:
    # A Secret with secret-id and secret-key. Generated if empty.
    existingSecret: ""
  external:
    # A Secret with login.config and the files that it names. It enables external logins.
    existingSecret: ""
    # Such as group.mq-operators: roles=quorummq-admin
    rules: {}

# Each has a className, and optionally properties and a volume with its jars.
plugins: []
# A volume with the jars of login modules, transformers and Artemis plugins.
lib: {}

backup:
  enabled: false
  intervalSeconds: 86400
  startTime: "00:00"
  keep: 7
  archiveSeconds: 0
  # A ReadWriteMany claim. If empty, one is created with this size and class.
  existingClaim: ""
  size: 400Gi
  className: ""
  # The name of a backup on that claim, from which a new cluster is restored. It is paused until 'quorummq cluster resume'.
  restoreFrom: ""

monitoring:
  # The first two need the Prometheus Operator.
  serviceMonitor:
    enabled: false
    interval: 15s
    labels: {}
    # A Secret with secret-id and secret-key of the user that reads the metrics of queues. Generated if empty.
    existingSecret: ""
    # How Prometheus verifies the certificate for clients. By default, with ca.crt of its Secret and the name of the Service.
    tlsConfig: {}
  prometheusRule: {enabled: false, labels: {}}
  dashboard: {enabled: false, labels: {grafana_dashboard: "1"}}

service:
  type: ClusterIP
  annotations: {}

# The protocols of the ports 61616 and 61617. STOMP, MQTT and OPENWIRE can be added.
protocols: [CORE, AMQP]
# Keys of docs/reference/configuration.md by plugin, such as ReplicationPlugin: {initial-shards: 4}
settings: {}
# Files for the instance's etc/ by name. A broker.xml replaces the default one.
files: {}

env: []
podAnnotations: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
# Allows several nodes on one machine, whose failure can then stop the cluster.
shareMachines: false
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
fullnameOverride: ""
