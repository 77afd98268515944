# Unit tests for promtool. MonitoringQueriesIT replaces panel(TITLE) with the first query of that panel of the dashboard,
# and the call of keda with the query of the manual's ScaledObject.
rule_files: [prometheus-rules.yaml]
tests:
  - name: one shard of three loses its leader
    interval: 1m
    input_series:
      - {series: 'quorummq_raft_leader{job="quorummq", instance="n1", shard="0"}', values: 1x5}
      - {series: 'quorummq_raft_leader{job="quorummq", instance="n1", shard="1"}', values: 0x5}
      - {series: 'quorummq_raft_leader{job="quorummq", instance="n1", shard="2"}', values: 0x5}
      - {series: 'quorummq_raft_leader{job="quorummq", instance="n2", shard="0"}', values: 0x5}
      - {series: 'quorummq_raft_leader{job="quorummq", instance="n2", shard="1"}', values: 1 1 1 0 0 0}
      - {series: 'quorummq_raft_leader{job="quorummq", instance="n2", shard="2"}', values: 1x5}
    alert_rule_test:
      - {eval_time: 2m, alertname: QuorumMQNoLeader, exp_alerts: []}
      - eval_time: 5m
        alertname: QuorumMQNoLeader
        exp_alerts:
          - exp_labels: {job: quorummq, shard: "1", severity: critical}
            exp_annotations:
              summary: Shard 1 of cluster quorummq has no leader
              description: A majority of the replicas must be running. Run "quorummq cluster status" to see what each node is waiting for.

  - name: all replicas of shard 1 are down, a replica of shard 2 has moved, and another cluster is down altogether
    interval: 1m
    input_series:
      - {series: 'quorummq_raft_leader{job="quorummq", instance="n1", shard="0"}', values: 1x20}
      - {series: 'quorummq_raft_leader{job="quorummq", instance="n4", shard="1"}', values: 1 1 stale}
      - {series: 'quorummq_raft_leader{job="quorummq", instance="n1", shard="2"}', values: 1 1 stale}
      - {series: 'quorummq_raft_leader{job="quorummq", instance="n2", shard="2"}', values: _ _ 1x18}
      - {series: 'quorummq_raft_leader{job="quorummq-other", instance="m1", shard="0"}', values: 1 1 stale}
    promql_expr_test:
      - expr: count by (alertname, job, shard) (ALERTS{alertstate="firing"})
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="QuorumMQNoLeader", job="quorummq", shard="1"}', value: 1}

  - name: the newest backup of a cluster is too old, is missing, or has no running node
    interval: 1m
    input_series:
      - {series: 'quorummq_backup_interval_seconds{job="aging", instance="n1"}', values: 3600x130}
      - {series: 'quorummq_backup_age_seconds{job="aging", instance="n1"}', values: 0+60x130}
      - {series: 'quorummq_backup_interval_seconds{job="never", instance="n1"}', values: 3600x130}
      - {series: 'quorummq_backup_age_seconds{job="never", instance="n1"}', values: NaN+0x130}
      - {series: 'quorummq_backup_interval_seconds{job="down", instance="n1"}', values: 3600 3600 stale}
      - {series: 'quorummq_backup_age_seconds{job="down", instance="n1"}', values: 0 60 stale}
      - {series: 'quorummq_backup_interval_seconds{job="turned-off", instance="n1"}', values: 3600 0x130}
      - {series: 'quorummq_backup_age_seconds{job="turned-off", instance="n1"}', values: NaN+0x130}
      - {series: 'quorummq_backup_interval_seconds{job="quorummq", instance="n1"}', values: 0x130}
      - {series: 'quorummq_backup_age_seconds{job="quorummq", instance="n1"}', values: NaN+0x130}
      - {series: 'quorummq_backup_interval_seconds{job="quorummq", instance="n2"}', values: 3600x130}
      - {series: 'quorummq_backup_age_seconds{job="quorummq", instance="n2"}', values: 0+60x59 0+60x59 0+60x10}
    promql_expr_test:
      - expr: count by (job) (ALERTS{alertname="QuorumMQBackupOld", alertstate="firing"})
        eval_time: 110m
        exp_samples:
          - {labels: '{job="down"}', value: 1}
          - {labels: '{job="never"}', value: 1}
      - expr: count by (job) (ALERTS{alertname="QuorumMQBackupOld", alertstate="firing"})
        eval_time: 125m
        exp_samples:
          - {labels: '{job="aging"}', value: 1}
          - {labels: '{job="down"}', value: 1}
          - {labels: '{job="never"}', value: 1}
      - {expr: 'panel(Age of the last backup)', eval_time: 70m, exp_samples: [{labels: '{}', value: 600}]}

  - name: a failed backup raises an alert unless a retry succeeds soon
    interval: 1m
    input_series:
      - {series: 'quorummq_backup_failed{job="quorummq", instance="n1"}', values: 1x40}
      - {series: 'quorummq_backup_failed{job="quorummq", instance="n2"}', values: 1x5 0x35}
    alert_rule_test:
      - eval_time: 35m
        alertname: QuorumMQBackupFailed
        exp_alerts:
          - exp_labels: {job: quorummq, instance: n1, severity: warning}
            exp_annotations:
              summary: Scheduled backups fail on n1
              description: Run "quorummq cluster status" to see the cause.

  - name: an archive and a standby stay behind, while one node that cannot reach its standby raises nothing
    interval: 1m
    input_series:
      - {series: 'quorummq_archive_lag_seconds{job="quorummq", instance="n1"}', values: 0+60x30}
      - {series: 'quorummq_archive_lag_seconds{job="quorummq", instance="n2"}', values: NaN}
      - {series: 'quorummq_standby_lag_seconds{job="quorummq", instance="n1"}', values: 0+60x30}
      - {series: 'quorummq_standby_missing_nodes{job="quorummq", instance="n1"}', values: 3x30}
      - {series: 'quorummq_standby_lag_seconds{job="other", instance="n1"}', values: 0+60x30}
      - {series: 'quorummq_standby_lag_seconds{job="other", instance="n2"}', values: 0.4x30}
      - {series: 'quorummq_standby_missing_nodes{job="other", instance="n1"}', values: 3x30}
      - {series: 'quorummq_standby_missing_nodes{job="other", instance="n2"}', values: 0x30}
      - {series: 'quorummq_standby_unverified_copies{job="quorummq", instance="n1"}', values: 1x30}
      - {series: 'quorummq_standby_unverified_copies{job="other", instance="n1"}', values: 0x30}
    alert_rule_test:
      - eval_time: 10m
        alertname: QuorumMQStandbyUnverifiedCopy
        exp_alerts:
          - exp_labels: {job: quorummq, severity: warning}
            exp_annotations:
              summary: A standby node has kept a copy with writes that the primary may lack
              description: Run "quorummq standby status" to find it, and see "Unverified copies" in the manual.
      - eval_time: 10m
        alertname: QuorumMQArchiveLagging
        exp_alerts:
          - exp_labels: {job: quorummq, instance: n1, severity: warning}
            exp_annotations:
              summary: The log archive of n1 is behind
              description: Run "quorummq cluster status" to see the cause.
      - eval_time: 10m
        alertname: QuorumMQStandbyLagging
        exp_alerts:
          - exp_labels: {job: quorummq, severity: critical}
            exp_annotations:
              summary: The standby site is more than a minute behind
              description: A promotion would lose that much. Run "quorummq standby status" to see the cause.
      - {eval_time: 10m, alertname: QuorumMQStandbyNodeMissing, exp_alerts: []}
      - eval_time: 20m
        alertname: QuorumMQStandbyNodeMissing
        exp_alerts:
          - exp_labels: {job: quorummq, severity: warning}
            exp_annotations:
              summary: A node of the standby site does not follow the primary
              description: Run "quorummq standby status" to see the cause.

  - name: one consumer stays stuck and another recovers, a timeout expires once, and a pause outlasts a failover
    interval: 1m
    input_series:
      - {series: 'quorummq_queue_stuck_consumers{job="quorummq", instance="n1", queue="orders"}', values: 2x70}
      - {series: 'quorummq_queue_stuck_consumers{job="quorummq", instance="n1", queue="mail"}', values: 1 1 1 0x67}
      - {series: 'quorummq_queue_ack_timeouts_total{job="quorummq", instance="n1", queue="jobs"}', values: 0 0 0 1x67}
      - {series: 'quorummq_queue_paused{job="quorummq", instance="n1", queue="bills"}', values: 1x29 stale}
      - {series: 'quorummq_queue_paused{job="quorummq", instance="n2", queue="bills"}', values: _x30 1x40}
    alert_rule_test:
      - {eval_time: 2m, alertname: QuorumMQConsumerStuck, exp_alerts: []}
      - eval_time: 6m
        alertname: QuorumMQConsumerStuck
        exp_alerts:
          - exp_labels: {job: quorummq, queue: orders, severity: warning}
            exp_annotations:
              summary: 2 consumers of orders hold messages without acknowledging them
              description: Run "quorummq queue consumers" to find them, and close them with its option --close.
    promql_expr_test:
      - expr: count by (alertname, queue) (ALERTS{alertstate="firing", queue=~"jobs|bills"})
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="QuorumMQAckTimeouts", queue="jobs"}', value: 1}
      - expr: count by (alertname, queue) (ALERTS{alertstate="firing", queue=~"jobs|bills"})
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="QuorumMQQueuePaused", queue="bills"}', value: 1}

  - name: only a queue whose deliveries mostly fail raises an alert
    interval: 1m
    input_series:
      - {series: 'quorummq_queue_retries_total{job="quorummq", instance="n1", queue="broken"}', values: 0+60x20}
      - {series: 'quorummq_queue_acknowledged_total{job="quorummq", instance="n1", queue="broken"}', values: 0+30x20}
      - {series: 'quorummq_queue_retries_total{job="quorummq", instance="n1", queue="flaky"}', values: 0+30x20}
      - {series: 'quorummq_queue_acknowledged_total{job="quorummq", instance="n1", queue="flaky"}', values: 0+60x20}
    promql_expr_test:
      - expr: count by (alertname, queue) (ALERTS{alertstate="firing", queue=~"broken|flaky"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="QuorumMQDeliveriesFailing", queue="broken"}', value: 1}

  - name: only a queue that deletes old messages warns before it does
    interval: 1m
    input_series:
      - {series: 'quorummq_queue_oldest_message_age_seconds{job="quorummq", instance="n1", queue="tasks"}', values: 0+60x20}
      - {series: 'quorummq_queue_retention_seconds{job="quorummq", instance="n1", queue="tasks"}', values: 1200x20}
      - {series: 'quorummq_queue_oldest_message_age_seconds{job="quorummq", instance="n1", queue="kept"}', values: 0+60x20}
      - {series: 'quorummq_queue_retention_seconds{job="quorummq", instance="n1", queue="kept"}', values: 0x20}
    alert_rule_test:
      - {eval_time: 14m, alertname: QuorumMQRetentionEnding, exp_alerts: []}
      - eval_time: 16m
        alertname: QuorumMQRetentionEnding
        exp_alerts:
          - exp_labels: {job: quorummq, queue: tasks, severity: warning}
            exp_annotations:
              summary: An unconsumed message in tasks has used 80% of its retention
              description: The queue will delete it. Consume its messages, or raise retentionSeconds with "quorummq queue set".

  - name: shards stay under-replicated while the leader of shard 0 changes
    interval: 1m
    input_series:
      - {series: 'quorummq_placement_under_replicated_shards{job="quorummq", instance="n1"}', values: 2x9 stale}
      - {series: 'quorummq_placement_under_replicated_shards{job="quorummq", instance="n2"}', values: _x11 2x9}
    promql_expr_test:
      - {expr: 'panel(Under-replicated shards)', eval_time: 12m, exp_samples: [{labels: '{}', value: 2}]}
    alert_rule_test:
      - {eval_time: 14m, alertname: QuorumMQShardsUnderReplicated, exp_alerts: []}
      - eval_time: 16m
        alertname: QuorumMQShardsUnderReplicated
        exp_alerts:
          - exp_labels: {job: quorummq, severity: warning}
            exp_annotations:
              summary: 2 shards of quorummq have too few working replicas
              description: Run "quorummq cluster plan" to see whether they are being rebuilt. Do not stop another node.

  - name: obstacles raise an alert unless a move is running or the cluster is in maintenance
    interval: 1m
    input_series:
      - {series: 'quorummq_placement_obstacles{job="blocked", instance="n1"}', values: 1x400}
      - {series: 'quorummq_placement_moves{job="blocked", instance="n1"}', values: 0x400}
      - {series: 'quorummq_placement_maintenance{job="blocked", instance="n1"}', values: 0x400}
      - {series: 'quorummq_placement_obstacles{job="quorummq", instance="n1"}', values: 1x400}
      - {series: 'quorummq_placement_moves{job="quorummq", instance="n1"}', values: 2x400}
      - {series: 'quorummq_placement_obstacles{job="paused", instance="n1"}', values: 1x400}
      - {series: 'quorummq_placement_maintenance{job="paused", instance="n1"}', values: 1x400}
    promql_expr_test:
      - {expr: 'panel(Replica moves)', eval_time: 1m, exp_samples: [{labels: '{}', value: 2}]}
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 370m
        exp_samples:
          - {labels: '{alertname="QuorumMQPlacementBlocked", job="blocked"}', value: 1}
          - {labels: '{alertname="QuorumMQMaintenanceLong", job="paused"}', value: 1}

  - name: a wrong clock raises one alert, and a slow disk one for each shard that it delays
    interval: 1m
    input_series:
      - {series: 'quorummq_clock_ahead_seconds{job="quorummq", instance="n1", shard="0"}', values: 5x15}
      - {series: 'quorummq_clock_ahead_seconds{job="quorummq", instance="n1", shard="1"}', values: 5x15}
      - {series: 'quorummq_raft_fsync_seconds_p99{job="quorummq", instance="n2", shard="0"}', values: 0x15}
      - {series: 'quorummq_raft_fsync_seconds_p99{job="quorummq", instance="n2", shard="1"}', values: 2x15}
    promql_expr_test:
      - expr: count by (alertname, instance, shard) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="QuorumMQClockWrong", instance="n1", shard="0"}', value: 1}
          - {labels: '{alertname="QuorumMQDiskSlow", instance="n2", shard="1"}', value: 1}

  # Both the old and the new leader of shard 2 have a sample, as they do briefly after a failover.
  - name: totals cover the leaders of all shards, and each shard once
    interval: 1m
    input_series:
      - {series: 'quorummq_queues{job="quorummq", instance="n1", shard="0"}', values: 1x20}
      - {series: 'quorummq_queues{job="quorummq", instance="n1", shard="2"}', values: 100x20}
      - {series: 'quorummq_queues{job="quorummq", instance="n2", shard="1"}', values: 10x20}
      - {series: 'quorummq_queues{job="quorummq", instance="n2", shard="2"}', values: 100x20}
      - {series: 'quorummq_connections{job="quorummq", instance="n1", shard="0"}', values: 2x20}
      - {series: 'quorummq_connections{job="quorummq", instance="n2", shard="1"}', values: 20x20}
      - {series: 'quorummq_queues_omitted{job="quorummq", instance="n1", shard="0"}', values: 3x20}
      - {series: 'quorummq_queues_omitted{job="quorummq", instance="n2", shard="1"}', values: 30x20}
      - {series: 'quorummq_push_endpoints_failing{job="quorummq", instance="n1"}', values: 4x20}
      - {series: 'quorummq_push_endpoints_failing{job="quorummq", instance="n2"}', values: 40x20}
    promql_expr_test:
      - {expr: 'panel(Queues)', eval_time: 1m, exp_samples: [{labels: '{}', value: 111}]}
      - {expr: 'panel(Connections)', eval_time: 1m, exp_samples: [{labels: '{}', value: 22}]}
      - {expr: 'panel(Queues without metrics)', eval_time: 1m, exp_samples: [{labels: '{}', value: 33}]}
    alert_rule_test:
      - eval_time: 20m
        alertname: QuorumMQQueuesOmitted
        exp_alerts:
          - exp_labels: {job: quorummq, severity: info}
            exp_annotations:
              summary: 33 queues have no metrics
              description: Alerts do not cover these queues. Run "quorummq queue list" to see all queues.
      - eval_time: 20m
        alertname: QuorumMQPushFailing
        exp_alerts:
          - exp_labels: {job: quorummq, severity: warning}
            exp_annotations:
              summary: Pushes to 44 HTTP endpoints are failing
              description: See the logs of the leaders for the affected subscriptions.

  - name: totals of a single shard, whose series have no shard label, count it once
    interval: 1m
    input_series:
      - {series: 'quorummq_queues{job="quorummq", instance="n1"}', values: 7x1}
      - {series: 'quorummq_queues{job="quorummq", instance="n2"}', values: 7x1}
    promql_expr_test:
      - {expr: 'panel(Queues)', eval_time: 1m, exp_samples: [{labels: '{}', value: 7}]}

  - name: a new leader has dropped a message before its first scrape, and a busy queue is never balanced
    interval: 1m
    input_series:
      - {series: 'quorummq_messages_dropped_total{job="quorummq", instance="n1", expected="false", reason="unroutable"}', values: 1x20}
      - {series: 'quorummq_messages_dropped_total{job="quorummq", instance="n1", expected="true", reason="purged"}', values: 0+5x20}
      - {series: 'quorummq_unbalanced_queues{job="quorummq", instance="n1", state="changing"}', values: 1x20}
    alert_rule_test:
      - eval_time: 2m
        alertname: QuorumMQUnexpectedDrops
        exp_alerts:
          - exp_labels: {job: quorummq, reason: unroutable, severity: critical}
            exp_annotations:
              summary: Confirmed messages were dropped as unroutable
              description: Search the logs of the leaders for the reason to find the queue or address.
      - {eval_time: 20m, alertname: QuorumMQUnexpectedDrops, exp_alerts: []}
      - {eval_time: 20m, alertname: QuorumMQMessagesMissing, exp_alerts: []}

  - name: a queue has unreadable messages, and a tenant whose queues are not scraped has unreadable filters
    interval: 1m
    input_series:
      - {series: 'quorummq_queue_unreadable_items{job="quorummq", instance="n1", kind="message", queue="orders", id="17"}', values: 3x2}
      - {series: 'quorummq_unreadable_items{job="quorummq", instance="n1", shard="0", kind="message"}', values: 3x2}
      - {series: 'quorummq_unreadable_items{job="quorummq", instance="n2", shard="1", kind="filter"}', values: 2x2}
      - {series: 'quorummq_unreadable_items{job="quorummq", instance="n2", shard="1", kind="record"}', values: 0x2}
    alert_rule_test:
      - eval_time: 1m
        alertname: QuorumMQUnreadableItems
        exp_alerts:
          - exp_labels: {job: quorummq, kind: message, queue: orders, id: "17", severity: warning}
            exp_annotations:
              summary: 3 stored items of kind message cannot be read in orders, first 17
              description: Run "quorummq cluster status" to see the cause. For messages, run "quorummq quarantine list" with the name of the queue.
          - exp_labels: {job: quorummq, kind: filter, severity: warning}
            exp_annotations:
              summary: 2 stored items of kind filter cannot be read
              description: Run "quorummq cluster status" to see the cause. For messages, run "quorummq quarantine list" with the name of the queue.

  - name: workers have received every message, and the former leader is still scraped
    interval: 1m
    input_series:
      - {series: 'quorummq_queue_messages{job="quorummq/mq/quorummq", instance="n1", queue="orders", state="visible"}', values: "0"}
      - {series: 'quorummq_queue_messages{job="quorummq/mq/quorummq", instance="n1", queue="orders", state="leased"}', values: "160"}
      - {series: 'quorummq_queue_messages{job="quorummq/mq/quorummq", instance="n1", queue="orders", state="delayed"}', values: "7"}
      - {series: 'quorummq_queue_messages{job="quorummq/mq/quorummq", instance="n2", queue="orders", state="leased"}', values: "160"}
    promql_expr_test:
      - eval_time: 0m
        expr: keda()
        exp_samples: [{labels: "{}", value: 160}]
