# Alert rules for Prometheus. Thresholds are a beginning: set them to what is normal for you.
groups:
  - name: meshmq
    rules:
      - alert: MeshmqNodeDown
        expr: up{job="meshmq"} == 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is not responding"
          description: "Prometheus cannot read /metrics of this node."
      - alert: MeshmqMemberStopped
        expr: max by (node) (meshmq_cluster_nodes{state="stopped"}) > 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} cannot reach all members of its cluster"
          description: "{{ $value }} members are down. `meshmq_ctl cluster status` lists them."
      - alert: MeshmqClusterSplit
        expr: meshmq_cluster_partitions > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} reports a network partition"
          description: "All sides keep serving, and merge when they reconnect. `meshmq_ctl cluster status` shows the views."
      - alert: MeshmqMemberMissing
        expr: meshmq_cluster_nodes_missing > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} reports nodes that vanished without leaving the cluster"
          description: "{{ $value }} nodes have crashed or are unreachable. Restart them, or remove them with `meshmq_ctl cluster force-leave`."
      - alert: MeshmqNotReady
        expr: meshmq_ready == 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} is running but not ready"
          description: "`meshmq_ctl status ready` gives the reason."
      - alert: MeshmqConfigDrift
        expr: meshmq_cluster_config_drift > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The configuration of {{ $labels.node }} differs from that of other nodes"
          description: "{{ $value }} keys differ. `meshmq_ctl cluster verify` names them."
      - alert: MeshmqCertificateExpiring
        expr: meshmq_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "A certificate of {{ $labels.node }} expires within 14 days"
          description: "Renew {{ $labels.file }} ({{ $labels.setting }})."
      - alert: MeshmqCertificateExpired
        expr: meshmq_certificate_expiry_timestamp_seconds < time()
        labels:
          severity: critical
        annotations:
          summary: "A certificate of {{ $labels.node }} has expired"
          description: "New TLS connections that rely on {{ $labels.file }} ({{ $labels.setting }}) fail."
      - alert: MeshmqRevocationListExpired
        expr: meshmq_crl_expiry_timestamp_seconds < time()
        labels:
          severity: critical
        annotations:
          summary: "A revocation list of {{ $labels.node }} has expired"
          description: "Certificates of its CA are rejected until {{ $labels.file }} is replaced."
      - alert: MeshmqStoreFailing
        expr: meshmq_store_failing == 1
        labels:
          severity: critical
        annotations:
          summary: "Disk writes fail on {{ $labels.node }}"
          description: "Unwritten data is lost if the node stops. The node's log has the cause."
      - alert: MeshmqStoreBehind
        expr: meshmq_store_waiting_rows > 100000
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Disk writes are lagging on {{ $labels.node }}"
          description: "{{ $value }} changed rows are waiting to be written."
      - alert: MeshmqListenerNearlyFull
        expr: meshmq_listener_connections / meshmq_listener_connections_limit > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.listener }} of {{ $labels.node }} is nearly full"
          description: "{{ $value | humanizePercentage }} of its max_connections are in use."
      - alert: MeshmqDescriptorsNearlyExhausted
        expr: meshmq_open_fds / meshmq_max_fds > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} is running out of file descriptors"
          description: "{{ $value | humanizePercentage }} are open; raise its limit of open files."
      - alert: MeshmqQueuesOverflow
        expr: rate(meshmq_delivery_dropped_queue_full_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Sessions on {{ $labels.node }} lose messages"
          description: "{{ $value | humanize }} messages per second are dropped because queues are full (zone.*.max_mqueue_len)."
      - alert: MeshmqForwardsDropped
        expr: rate(meshmq_messages_forward_dropped_total[5m]) > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.node }} drops messages for other nodes"
          description: "{{ $value | humanize }} messages per second: a node is unreachable for longer than cluster.forward_keep allows, or its link is full."
      - alert: MeshmqLogins
        expr: rate(meshmq_client_auth_failure_total[5m]) > 10
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Many clients are refused on {{ $labels.node }}"
          description: "{{ $value | humanize }} clients per second fail authentication."
      - alert: MeshmqSlow
        expr: histogram_quantile(0.99, sum by (node, le) (rate(meshmq_publish_to_deliver_seconds_bucket[5m]))) > 1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Delivery latency is high on {{ $labels.node }}"
          description: "The 99th percentile from publish to delivery is {{ $value | humanizeDuration }}. `meshmq_ctl slow_subs list` shows slow subscribers."
      - alert: MeshmqLoopStalls
        expr: histogram_quantile(0.99, sum by (node, le) (rate(meshmq_loop_turn_seconds_bucket[5m]))) > 0.2
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "An event loop of {{ $labels.node }} is stalling"
          description: "Iterations take up to {{ $value | humanizeDuration }}, during which the worker's other clients wait."
      - alert: MeshmqSinkStalled
        expr: meshmq_sink_oldest_record_age_seconds > 300 or (meshmq_sink_backlog_records > 0 and meshmq_sink_failing == 1)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Records wait for the sink {{ $labels.sink }} on {{ $labels.node }}"
          description: "`meshmq_ctl sinks show {{ $labels.sink }}` has the backlog and the last error. Publishers are refused once it reaches max_backlog_bytes."
      - alert: MeshmqAlarm
        expr: meshmq_alarms_active > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.node }} has an alarm"
          description: "`meshmq_ctl alarms list activated` shows which."
