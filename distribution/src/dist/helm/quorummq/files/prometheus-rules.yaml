# Prometheus alerting rules for QuorumMQ. Each cluster must be one job whose name contains "quorummq": see docs/operations/monitoring.md.
groups:
  - name: quorummq-cluster
    rules:
      - alert: QuorumMQNodeDown
        expr: up{job=~".*quorummq.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} is unreachable'
          description: 'Start the node, or replace it if its data is lost.'
      - alert: QuorumMQClusterDown
        expr: max by (job) (up{job=~".*quorummq.*"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'All nodes of {{ $labels.job }} are unreachable'
          description: 'Start the nodes.'
      # A shard has no current series if all nodes with a replica of it are down, so the rule looks back for the shards.
      - alert: QuorumMQNoLeader
        expr: >-
          (count by (job, shard) (count_over_time(quorummq_raft_leader[1d])) and on (job) quorummq_raft_leader)
          unless on (job, shard) quorummq_raft_leader == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Shard {{ $labels.shard }} of cluster {{ $labels.job }} has no leader'
          description: 'A majority of the replicas must be running. Run "quorummq cluster status" to see what each node is waiting for.'
      - alert: QuorumMQLeaderChangesOften
        expr: max by (job, shard) (increase(quorummq_raft_leader_changes_total[15m])) > 6
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The leader of shard {{ $labels.shard }} of {{ $labels.job }} keeps changing'
          description: 'Check for slow disks, CPU starvation and packet loss.'
      - alert: QuorumMQNodeHung
        expr: quorummq_watchdog_recent_hangs > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} hung in the last 24 hours'
          description: 'Report the thread dump that "quorummq cluster status" names, and then delete it.'
      # A node that is restarting exports nothing, so the rule looks back.
      - alert: QuorumMQHangsRecur
        expr: sum by (job) (max_over_time(quorummq_watchdog_recent_hangs[5m])) >= 3
        labels: {severity: critical}
        annotations:
          summary: 'The nodes of {{ $labels.job }} hung {{ $value }} times in the last 24 hours'
          description: 'Stop the client or remove the plugin that the thread dumps point to. "quorummq cluster status" names them.'
      - alert: QuorumMQReplicaBehind
        expr: max by (job, shard, node) (quorummq_raft_lag_entries) > 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.node }} is {{ $value }} entries behind the leader of shard {{ $labels.shard }}'
          description: 'Check the disk and network of this node. Do not stop another node until it has caught up.'
  # Only the leader of shard 0 exports the metrics named quorummq_placement_*, and only in a cluster with several shards.
  - name: quorummq-placement
    rules:
      - alert: QuorumMQThirdCopyMissing
        expr: sum by (job) (max_over_time(quorummq_third_copy_missing_shards[1m])) > 0
        for: 3m
        labels: {severity: warning}
        annotations:
          summary: Writes are confirmed with two copies instead of three
          description: 'A replica is down or slow. Run "quorummq cluster status" to see which.'
      - alert: QuorumMQTransactionsInDoubt
        expr: sum by (job) (quorummq_remote_branches_in_doubt) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Transaction branches are in doubt and block their messages
          description: 'Run "quorummq cluster status" to see the shard or the transaction manager that they wait for.'
      - alert: QuorumMQShardsUnderReplicated
        expr: max by (job) (max_over_time(quorummq_placement_under_replicated_shards[2m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} shards of {{ $labels.job }} have too few working replicas'
          description: 'Run "quorummq cluster plan" to see whether they are being rebuilt. Do not stop another node.'
      - alert: QuorumMQPlacementBlocked
        expr: >-
          max by (job) (quorummq_placement_obstacles) > 0
          unless on (job) quorummq_placement_moves > 0
          unless on (job) quorummq_placement_maintenance == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'Replicas of {{ $labels.job }} cannot be moved'
          description: 'Run "quorummq cluster plan" to see the obstacles.'
      - alert: QuorumMQMaintenanceLong
        expr: max by (job) (max_over_time(quorummq_placement_maintenance[2m])) == 1
        for: 6h
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.job }} has been in maintenance for more than 6 hours'
          description: 'Lost replicas are not rebuilt during maintenance. End it with "quorummq cluster maintenance off".'
  # These rules apply only to clusters with scheduled backups.
  - name: quorummq-backups
    rules:
      # The rule looks back for the interval, so that it also fires if all nodes with a backup directory are down.
      - alert: QuorumMQBackupOld
        expr: >-
          max by (job) (last_over_time(quorummq_backup_interval_seconds[7d])) > 0
          unless on (job)
          min by (job) (quorummq_backup_age_seconds) <= 1.5 * max by (job) (quorummq_backup_interval_seconds)
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.job }} has no recent verified backup'
          description: 'Run "quorummq cluster status" to see why backups fail, and check that a node with a backup directory is running.'
      - alert: QuorumMQBackupFailed
        expr: quorummq_backup_failed > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'Scheduled backups fail on {{ $labels.instance }}'
          description: 'Run "quorummq cluster status" to see the cause.'
      - alert: QuorumMQArchiveLagging
        expr: quorummq_archive_lag_seconds > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The log archive of {{ $labels.instance }} is behind'
          description: 'Run "quorummq cluster status" to see the cause.'
      # Every node reports the same standby. A node without one reports NaN, which no comparison selects.
      - alert: QuorumMQStandbyLagging
        expr: min by (job) (quorummq_standby_lag_seconds >= 0) > 60
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The standby site is more than a minute behind
          description: 'A promotion would lose that much. Run "quorummq standby status" to see the cause.'
      - alert: QuorumMQStandbyNodeMissing
        expr: min by (job) (quorummq_standby_missing_nodes >= 0) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A node of the standby site does not follow the primary
          description: 'Run "quorummq standby status" to see the cause.'
      - alert: QuorumMQStandbyUnverifiedCopy
        expr: max by (job) (quorummq_standby_unverified_copies) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A standby node has kept a copy with writes that the primary may lack
          description: 'Run "quorummq standby status" to find it, and see "Unverified copies" in the manual.'
  - name: quorummq-nodes
    rules:
      - alert: QuorumMQDiskLow
        expr: (quorummq_disk_free_bytes - quorummq_disk_min_free_bytes) / quorummq_disk_size_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk space left'
          description: 'Consume or purge the longest queues, or enlarge the disk.'
      - alert: QuorumMQDiskFull
        expr: quorummq_disk_free_bytes < quorummq_disk_min_free_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The disk of {{ $labels.instance }} has reached min-disk-free or max-disk-usage'
          description: 'The node rejects producers while it is a leader. Free disk space, and the node recovers automatically.'
      - alert: QuorumMQMemoryAlarm
        expr: max_over_time(quorummq_memory_alarm[1m]) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The memory alarm of {{ $labels.instance }} is raised'
          description: 'The node throttles or rejects producers while it is a leader. Consume or purge messages, close unused connections, or increase the heap.'
      - alert: QuorumMQMemoryHigh
        expr: quorummq_memory_live_bytes / quorummq_memory_budget_bytes > 0.75
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its heap after garbage collection'
          description: 'Increase the heap before the memory alarm is raised.'
      - alert: QuorumMQDiskSlow
        expr: quorummq_raft_fsync_seconds_p99 > 0.25
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'The 99th percentile of fsync latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}'
          description: 'Slow disks delay producers, because every send waits for an fsync on a majority of the replicas.'
      - alert: QuorumMQFilesDamaged
        expr: quorummq_scrub_damaged > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has found damaged blocks in shard {{ $labels.shard }}'
          description: 'Run "quorummq cluster verify" and check the disk.'
      - alert: QuorumMQCertificateEndsSoon
        expr: quorummq_certificate_days < 30
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'The certificate of {{ $labels.instance }} expires in {{ $value | humanize }} days'
          description: 'Renew the certificates.'
      - alert: QuorumMQCertificateEnds
        expr: quorummq_certificate_days < 7
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The certificate of {{ $labels.instance }} expires in {{ $value | humanize }} days'
          description: 'Renew the certificates now. After they expire, the nodes reject connections from each other.'
      - alert: QuorumMQTlsCertificateEndsSoon
        expr: quorummq_tls_certificate_days < 14
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'The certificate of {{ $labels.listener }} on {{ $labels.instance }} expires in {{ $value | humanize }} days'
          description: 'Replace the key store. No restart is needed.'
      - alert: QuorumMQTlsCertificateEnds
        expr: quorummq_tls_certificate_days < 3
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The certificate of {{ $labels.listener }} on {{ $labels.instance }} expires in {{ $value | humanize }} days'
          description: 'Replace the key store now. After the certificate expires, clients cannot connect.'
      - alert: QuorumMQTlsReloadFailed
        expr: quorummq_tls_reload_failed > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} cannot use the TLS files of {{ $labels.listener }}'
          description: 'Run "quorummq cluster status" to see the cause, and repair the files before the node restarts.'
      - alert: QuorumMQClockWrong
        expr: abs(quorummq_clock_ahead_seconds{shard="0"}) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}'
          description: 'Correct the system clock. The node can keep running.'
      - alert: QuorumMQPortTaken
        expr: quorummq_acceptors_blocked > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} cannot open its JMS or AMQP port'
          description: 'A port is in use. Run "quorummq cluster status" to see the cause.'
      - alert: QuorumMQRelayBlocked
        expr: quorummq_gateway_relay_blocked > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Client connections cannot be relayed from or to {{ $labels.instance }}'
          description: 'A firewall blocks a relay port, or the port is in use. Run "quorummq cluster status" to see the cause.'
  # Only the leader of a shard exports the metrics of its queues. These rules drop the "instance" label, so that alerts persist across leader changes.
  - name: quorummq-queues
    rules:
      - alert: QuorumMQMessagesOld
        expr: max by (job, queue) (quorummq_queue_oldest_message_age_seconds{queue!~"([^.]+[.])?(DLQ|ExpiryQueue)"}) > 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'A message has waited in {{ $labels.queue }} for {{ $value | humanizeDuration }}'
          description: 'The consumers of the queue are too slow or disconnected.'
      - alert: QuorumMQRetentionEnding
        expr: max by (job, queue) (quorummq_queue_oldest_message_age_seconds / (quorummq_queue_retention_seconds > 0)) >= 0.75
        labels: {severity: warning}
        annotations:
          summary: 'An unconsumed message in {{ $labels.queue }} has used {{ $value | humanizePercentage }} of its retention'
          description: 'The queue will delete it. Consume its messages, or raise retentionSeconds with "quorummq queue set".'
      - alert: QuorumMQForwardingStalled
        expr: max by (job, shard) (quorummq_outbox_oldest_age_seconds) > 300
        labels: {severity: warning}
        annotations:
          summary: 'A message has waited {{ $value | humanizeDuration }} to leave shard {{ $labels.shard }}'
          description: 'Its queue is full, or the shard of that queue is unavailable. Run "quorummq shard outboxes".'
      - alert: QuorumMQUnreadableItems
        expr: >-
          max by (job, kind, queue, id) (quorummq_queue_unreadable_items) > 0
          or on (job, kind) sum by (job, kind) (quorummq_unreadable_items) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} stored items of kind {{ $labels.kind }} cannot be read{{ if $labels.queue }} in {{ $labels.queue }}, first {{ $labels.id }}{{ end }}'
          description: 'Run "quorummq cluster status" to see the cause. For messages, run "quorummq quarantine list" with the name of the queue.'
      - alert: QuorumMQQueueNotConsumed
        expr: >-
          max by (job, queue) (quorummq_queue_messages{state="visible", queue!~"([^.]+[.])?(DLQ|ExpiryQueue)"}) > 0
          unless on (job, queue) rate(quorummq_queue_acknowledged_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} messages in {{ $labels.queue }} are not being consumed'
          description: 'The consumers of the queue are disconnected or are not acknowledging messages.'
      - alert: QuorumMQConsumerStuck
        expr: max by (job, queue) (quorummq_queue_stuck_consumers) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} consumers of {{ $labels.queue }} hold messages without acknowledging them'
          description: 'Run "quorummq queue consumers" to find them, and close them with its option --close.'
      - alert: QuorumMQAckTimeouts
        expr: sum by (job, queue) (increase(quorummq_queue_ack_timeouts_total[15m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'Consumers of {{ $labels.queue }} are exceeding its acknowledgement timeout'
          description: 'See the log of the leader for their addresses. Fix the consumers, or raise ackTimeoutSeconds.'
      - alert: QuorumMQQueuePaused
        expr: max by (job, queue) (quorummq_queue_paused) > 0
        for: 1h
        labels: {severity: info}
        annotations:
          summary: 'Queue {{ $labels.queue }} has been paused for an hour'
          description: 'Run "quorummq queue resume" when its consumers are ready.'
      - alert: QuorumMQDeliveriesFailing
        expr: >-
          sum by (job, queue) (rate(quorummq_queue_retries_total[5m]))
          > sum by (job, queue) (rate(quorummq_queue_acknowledged_total[5m]))
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'Most deliveries of {{ $labels.queue }} fail'
          description: 'Fix its consumers, or run "quorummq queue pause" before the messages have used up their attempts.'
      - alert: QuorumMQDeadLetters
        expr: sum by (job, queue) (increase(quorummq_queue_dead_lettered_total[15m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'Messages in {{ $labels.queue }} are being dead-lettered'
          description: 'Fix the cause, then redrive the messages with "quorummq queue redrive".'
      - alert: QuorumMQUnexpectedDrops
        # The second part covers a new leader, whose first sample can already be above zero.
        expr: >-
          sum by (job, reason) (increase(quorummq_messages_dropped_total{expected="false"}[15m])) > 0
          or sum by (job, reason) (quorummq_messages_dropped_total{expected="false"} unless quorummq_messages_dropped_total offset 15m) > 0
        labels: {severity: critical}
        annotations:
          summary: 'Confirmed messages were dropped as {{ $labels.reason }}'
          description: 'Search the logs of the leaders for the reason to find the queue or address.'
      - alert: QuorumMQMessagesMissing
        expr: sum by (job) (quorummq_unbalanced_queues{state="missing"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} queues hold fewer messages than their balance requires'
          description: 'See the logs of the leaders for a queue, and report the output of "quorummq queue show" as a bug.'
      - alert: QuorumMQMessagesExpire
        expr: sum by (job, queue) (increase(quorummq_queue_expired_total[15m])) > 0
        for: 1m
        labels: {severity: info}
        annotations:
          summary: 'Messages in {{ $labels.queue }} are expiring before they are consumed'
          description: 'The consumers of the queue are too slow for the time to live of its messages.'
      - alert: QuorumMQPushFailing
        expr: sum by (job) (quorummq_push_endpoints_failing) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Pushes to {{ $value }} HTTP endpoints are failing'
          description: 'See the logs of the leaders for the affected subscriptions.'
      - alert: QuorumMQQueueMetricsMissing
        expr: max by (job) (quorummq_raft_leader) == 1 unless on (job) quorummq_queues
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: 'Prometheus gets no metrics of the queues of {{ $labels.job }}'
          description: 'The other queue alerts cannot fire. Scrape /metrics/private as a user with the role quorummq-viewer.'
      - alert: QuorumMQQueuesOmitted
        expr: sum by (job) (max without (instance) (quorummq_queues_omitted)) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: '{{ $value }} queues have no metrics'
          description: 'Alerts do not cover these queues. Run "quorummq queue list" to see all queues.'
