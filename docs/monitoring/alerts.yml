# Alert rules for Prometheus. docs/metrics.md describes the metrics.
groups:
  - name: mosaik
    rules:
      - alert: MosaikNodeDown
        expr: up{job="mosaik"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not respond"
          description: Check whether the process runs. The other nodes continue without it.
      - alert: MosaikNodeUnhealthy
        expr: mosaik_node_healthy == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Node {{ $labels.peer }} of {{ $labels.network }} has a problem"
          description: "`mosaik doctor {{ $labels.peer }}` shows the cause and a remedy."
      - alert: MosaikGroupWithoutLeader
        expr: sum by (network, group) (mosaik_groups_leader) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          summary: "Group {{ $labels.group }} of {{ $labels.network }} has no leader"
          description: Commands and strong queries wait. `mosaik groups` shows which members are missing.
      - alert: MosaikGroupMemberUnhealthy
        expr: mosaik_groups_healthy == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Member {{ $labels.peer }} of group {{ $labels.group }} has a problem"
          description: "It may have failed, or its disk may be full. `mosaik doctor {{ $labels.peer }}` shows the cause and a remedy."
      # Prometheus reads the members at different times. Without the offset, that difference would count as lag.
      - alert: MosaikGroupMemberBehind
        expr: max by (network, group) (mosaik_groups_committed offset 1m) - on (network, group) group_right mosaik_groups_applied > 10000
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "Member {{ $labels.peer }} of group {{ $labels.group }} is {{ $value }} entries behind"
          description: Check the load and the disk of its machine.
      - alert: MosaikGroupDamaged
        expr: mosaik_groups_logs_damaged_total > 0 or mosaik_groups_divergences_total > 0
        labels: { severity: critical }
        annotations:
          summary: "Node {{ $labels.peer }} found a damaged log or a different state"
          description: Check the disk of the machine. If the states differ, the state machine is not deterministic.
      - alert: MosaikConsumersTooSlow
        expr: increase(mosaik_streams_too_slow_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "Consumers of {{ $labels.stream }} are too slow and miss data"
          description: Start more consumers, or raise `bufferBytes` of the producer.
      - alert: MosaikCallsFail
        expr: sum by (network, function, code) (rate(mosaik_functions_failed_total[5m])) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Calls of {{ $labels.function }} fail with {{ $labels.code }}"
          description: ERR_CALL_TIMEOUT means that there are too few handlers, or slow ones.
      - alert: MosaikJobsFail
        # The number of failed jobs stops growing when a queue keeps no more of them.
        expr: >-
          max by (network, queue) (delta(mosaik_queues_jobs{state="failed"}[10m])) > 0
          or sum by (network, queue) (increase(mosaik_queues_attempts_seconds_count{outcome="failed"}[10m])) > 0
        labels: { severity: warning }
        annotations:
          summary: "Jobs of the queue {{ $labels.queue }} have failed"
          description: "`mosaik queue list` prints their errors, and `mosaik queue retry` runs them again."
      - alert: MosaikEventLoopBlocked
        expr: nodejs_eventloop_lag_p99_seconds{job="mosaik"} > 0.5
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The event loop of {{ $labels.instance }} is blocked"
          description: Other nodes may consider this one failed. Move long computations to a worker thread.
