# Unit tests for promtool. MonitoringQueriesIT replaces panel(TITLE) with the first query of that panel of the dashboard.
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
              description: A majority of the nodes must be running. Run "quorummq cluster status" to see what each node is waiting for.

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
