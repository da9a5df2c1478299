# Prometheus alert rules for raftkv. docs/operate/monitoring.md explains the setup.
# They work with any job name, and with scrape intervals of up to a minute.
groups:
  - name: raftkv
    rules:
      # A dead or starting host does not say what it is. This series remembers each raftkv target with its
      # newest cluster_id, until you remove the target. The value is the time at which the target last
      # reported that id. It is 0 for a target without an id: a new host, an older version, a gateway of etcd.
      - record: instance:raftkv_seen:timestamp
        expr: |
          topk by (job, instance) (1,
            timestamp(raftkv_cluster_info)
            or last_over_time(instance:raftkv_seen:timestamp[1d])
            or raftkv_has_leader * 0
          )
          and on (job, instance) up

      # For targets without an id, any leader in their job counts.
      - alert: RaftkvNoLeader
        expr: |
          group without (instance) (
            (
              instance:raftkv_seen:timestamp{cluster_id!=""}
              unless on (cluster_id) (raftkv_cluster_info and on (job, instance) raftkv_has_leader == 1)
            )
            or (instance:raftkv_seen:timestamp{cluster_id=""} unless on (job) raftkv_has_leader == 1)
          )
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No host of cluster {{ or $labels.cluster_id $labels.job }} reports a leader."
          description: Reads and writes fail. Start or reconnect a majority of the nodes.

      - alert: RaftkvNodeUnhealthy
        expr: raftkv_node_health{state!~"ok|down"} == 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Node {{ or $labels.exported_node $labels.node }} on {{ $labels.instance }} is in the state {{ $labels.state }}."
          description: The node refuses writes, or does not answer. `raftkv status` names the cause.

      - alert: RaftkvHostDown
        expr: up == 0 and on (job, instance) instance:raftkv_seen:timestamp
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Prometheus cannot scrape {{ $labels.instance }}."
          description: Start the server. If the host has left the cluster, remove it from the targets.

      - alert: RaftkvNodeDown
        expr: raftkv_node_up == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ or $labels.exported_node $labels.node }} on {{ $labels.instance }} is down."
          description: "`raftkv status` names the cause, and says whether another node may stop."

      - alert: RaftkvHostUnreachable
        expr: raftkv_host_reached == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no link to host {{ or $labels.exported_host $labels.host }}."
          description: If both servers run, check the firewall, the link secret and the certificates.

      - alert: RaftkvHostWithoutLeader
        expr: raftkv_has_leader == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} knows no leader."
          description: The host is cut off from a majority, or is still starting. Read its log.

      # The host compares the indexes itself. Scrapes of two hosts are seconds apart, and so would differ under load.
      - alert: RaftkvFollowerLagging
        expr: raftkv_node_is_behind == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ or $labels.exported_node $labels.node }} on {{ $labels.instance }} stays behind the leader."
          description: Check its disk, its CPU and its links.

      - alert: RaftkvCrashLoop
        expr: |
          (changes(process_start_time_seconds[15m]) >= 3 and on (job, instance) instance:raftkv_seen:timestamp)
          or increase(raftkv_node_restarts_total[15m]) >= 3
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} or one of its nodes keeps restarting."
          description: Read the log of the server, and look for the OOM killer in that of the kernel.

      - alert: RaftkvDiskSlow
        expr: histogram_quantile(0.99, rate(raftkv_disk_sync_duration_seconds_bucket[5m])) > 0.1
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The p99 of fsync is {{ $value | humanizeDuration }} for node {{ or $labels.exported_node $labels.node }} on {{ $labels.instance }}."
          description: Writes wait for the disk. Give the data directory a local SSD of its own.

      - alert: RaftkvDiskFilling
        expr: raftkv_disk_free_bytes / raftkv_disk_size_bytes < 0.2
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Only {{ $value | humanizePercentage }} of the disk of {{ $labels.instance }} is free."
          description: Free some space. A node needs room for a second snapshot to shorten its log.

      - alert: RaftkvStoreFilling
        expr: raftkv_store_used_ratio > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Node {{ or $labels.exported_node $labels.node }} on {{ $labels.instance }} uses {{ $value | humanizePercentage }} of the data limit."
          description: Writes get -OOM at the limit. Delete keys, add memory, or raise data_limit_mb.

      - alert: RaftkvCertificateExpiring
        expr: |
          raftkv_tls_certificate_expiry_timestamp_seconds - time() < 14 * 86400
          or raftkv_link_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        labels:
          severity: warning
        annotations:
          summary: "A certificate of {{ $labels.instance }}, or its authority, expires in {{ $value | humanizeDuration }}."
          description: Replace the file that the log names. The server loads it without a restart.

      - alert: RaftkvCommandsFailing
        expr: rate(raftkv_gateway_refused_commands_total[5m]) + rate(raftkv_gateway_unknown_outcomes_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Commands at {{ $labels.instance }} keep being refused, or time out."
          description: "`INFO errorstats` counts the errors by code."

      - alert: RaftkvLoginsFailing
        expr: sum without (node) (rate(raftkv_gateway_auth_failures_total[5m])) > 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} gets {{ $value | humanize }} wrong passwords per second."
          description: A client has an old password, or somebody is guessing.

      # A gateway in front of your own etcd has no nodes, so the alerts for nodes do not cover it.
      - alert: RaftkvEtcdAlarm
        expr: raftkv_etcd_alarms > 0
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The etcd behind {{ $labels.instance }} is full or corrupt, and refuses writes."
          description: The log of the gateway names the alarm and its remedy.

      - alert: RaftkvEtcdMemberDown
        expr: raftkv_etcd_member_up == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot reach the etcd member {{ or $labels.exported_endpoint $labels.endpoint }}."
          description: Start the member, or correct --endpoints.
