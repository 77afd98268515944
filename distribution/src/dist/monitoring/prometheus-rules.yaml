# Prometheus rules for QuorumMQ. A cluster is one job whose name contains "quorummq": see docs/monitoring.md.
groups:
  - name: quorummq-cluster
    rules:
      - alert: QuorumMQNodeDown
        expr: up{job=~".*quorummq.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} does not answer'
          description: 'Start it, or replace it if its data are lost.'
      - alert: QuorumMQClusterDown
        expr: max by (job) (up{job=~".*quorummq.*"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'No node of {{ $labels.job }} answers'
          description: 'Start the nodes.'
      - alert: QuorumMQNoLeader
        expr: count by (job, shard) (quorummq_raft_leader) unless on (job, shard) quorummq_raft_leader == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'Nobody leads {{ $labels.job }}'
          description: 'A majority of the nodes has to run; "quorummq cluster status" says what each waits for.'
      - alert: QuorumMQLeaderChangesOften
        expr: max by (job, shard) (increase(quorummq_raft_leader_changes_total[15m])) > 6
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: 'The leader of {{ $labels.job }} keeps changing'
          description: 'Look for slow disks, starved processors and lost packets.'
      - alert: QuorumMQReplicaBehind
        expr: max by (job, shard, node) (quorummq_raft_lag_entries) > 1000
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.node }} is {{ $value }} entries behind'
          description: 'Look at its disk and network, and stop no other node meanwhile.'
  - name: quorummq-nodes
    rules:
      - alert: QuorumMQDiskLow
        expr: (quorummq_disk_free_bytes - quorummq_disk_min_free_bytes) / quorummq_disk_size_bytes < 0.15
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has {{ $value | humanizePercentage }} of its disk left'
          description: 'Consume or purge the longest queues, or enlarge the disk.'
      - alert: QuorumMQDiskFull
        expr: quorummq_disk_free_bytes < quorummq_disk_min_free_bytes
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The disk of {{ $labels.instance }} has reached min-disk-free or max-disk-usage'
          description: 'It refuses senders while it leads. Make room; it recovers by itself.'
      - alert: QuorumMQMemoryAlarm
        expr: max_over_time(quorummq_memory_alarm[1m]) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The memory alarm of {{ $labels.instance }} is raised'
          description: 'It throttles or rejects producers while it is the leader. Consume or purge messages, close unused connections, or increase the heap.'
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
          summary: 'Fsyncs of {{ $labels.instance }} take {{ $value | humanizeDuration }}'
          description: 'Senders wait for the disks of a majority.'
      - alert: QuorumMQFilesDamaged
        expr: quorummq_scrub_damaged > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} has found damaged blocks'
          description: 'Run "quorummq cluster verify", and look at the disk.'
      - alert: QuorumMQCertificateEndsSoon
        expr: quorummq_certificate_days < 30
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: 'The certificate of {{ $labels.instance }} ends in {{ $value | humanize }} days'
          description: 'Renew the certificates.'
      - alert: QuorumMQCertificateEnds
        expr: quorummq_certificate_days < 7
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: 'The certificate of {{ $labels.instance }} ends in {{ $value | humanize }} days'
          description: 'Renew the certificates now; afterwards the nodes refuse each other.'
      - alert: QuorumMQClockWrong
        expr: abs(quorummq_clock_ahead_seconds) > 2
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'The clock of {{ $labels.instance }} is off by {{ $value | humanizeDuration }}'
          description: 'Correct it; the node can keep running.'
      - alert: QuorumMQPortTaken
        expr: quorummq_acceptors_blocked > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} could not open JMS or AMQP if it led'
          description: 'A port is in use, or a key store cannot be loaded; "quorummq cluster status" names the cause.'
  # Only the leader reports queues. These drop "instance", so that an alert outlives a change of leader.
  - name: quorummq-queues
    rules:
      - alert: QuorumMQMessagesOld
        expr: max by (job, queue) (quorummq_queue_oldest_message_age_seconds{queue!~"DLQ|ExpiryQueue"}) > 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: 'A message has waited in {{ $labels.queue }} for {{ $value | humanizeDuration }}'
          description: 'Its consumers are too slow or away.'
      - alert: QuorumMQQueueNotConsumed
        expr: >-
          max by (job, queue) (quorummq_queue_messages{state="visible", queue!~"DLQ|ExpiryQueue"}) > 0
          unless on (job, queue) rate(quorummq_queue_acknowledged_total[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'Nobody consumes the {{ $value }} messages of {{ $labels.queue }}'
          description: 'Its consumers are away or acknowledge nothing.'
      - alert: QuorumMQDeadLetters
        expr: sum by (job, queue) (increase(quorummq_queue_dead_lettered_total[15m])) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.queue }} gives up messages as dead letters'
          description: 'Remove the cause, then put them back by "quorummq queue redrive".'
      - alert: QuorumMQMessagesExpire
        expr: sum by (job, queue) (increase(quorummq_queue_expired_total[15m])) > 0
        for: 1m
        labels: {severity: info}
        annotations:
          summary: 'Messages of {{ $labels.queue }} expire unconsumed'
          description: 'Its consumers are too slow for the time that its messages live.'
      - alert: QuorumMQPushFailing
        expr: max by (job) (quorummq_push_endpoints_failing) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $value }} HTTP endpoints take no messages'
          description: 'The log of the leader names the subscriptions.'
      - alert: QuorumMQQueuesOmitted
        expr: max by (job) (quorummq_queues_omitted) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: '{{ $value }} queues have no metrics'
          description: 'No alert covers them; "quorummq queue list" shows all.'
