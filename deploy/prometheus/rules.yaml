# Recording and alert rules for mokv. docs/running/monitoring.md has the scrape configuration, docs/running/alerts.md the remedies.
#
# A cluster is all targets with the same labels `job` and `namespace`; the second may be missing. The name of the job
# must contain "mokv". The rules need a scrape at least once a minute.
groups:
  - name: mokv-recording
    rules:
      # A watch is counted when it ends, which says nothing about load or health.
      - record: job_outcome:mokv_operations:rate5m
        expr: sum by (job, namespace, outcome) (rate(mokv_operations_total{operation!="watch"}[5m]))

      - record: job:mokv_operations_failed:ratio_rate5m
        expr: |
          sum by (job, namespace) (job_outcome:mokv_operations:rate5m{outcome="failed"})
            / (sum by (job, namespace) (job_outcome:mokv_operations:rate5m) > 0)

      # A range takes as long as its caller reads.
      - record: instance:mokv_operation_duration_seconds:p99_5m
        expr: |
          histogram_quantile(0.99,
            sum without (operation) (rate(mokv_operation_duration_seconds_bucket{operation!="range"}[5m])))

      - record: instance:mokv_log_sync_duration_seconds:p99_5m
        expr: histogram_quantile(0.99, rate(mokv_log_sync_duration_seconds_bucket[5m]))

  - name: mokv-cluster
    rules:
      - alert: MokvQuorumLost
        expr: |
          count by (job, namespace) (up{job=~".*mokv.*"})
            unless on (job, namespace) mokv_raft_leader_known == 1
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: No node of {{ $labels.job }} answers and knows a leader, so nothing is read or written.
          runbook: docs/running/alerts.md#mokvquorumlost

      # One or two voters never tolerate a failure.
      - alert: MokvQuorumAtRisk
        expr: max by (job, namespace) (mokv_raft_failure_tolerance and mokv_raft_voters >= 3) == 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} stops if one more voter fails."
          runbook: docs/running/alerts.md#mokvquorumatrisk

      - alert: MokvNodeDown
        expr: up{job=~".*mokv.*"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }} of {{ $labels.job }}.
          runbook: docs/running/alerts.md#mokvnodedown

      - alert: MokvMemberUnreachable
        expr: max by (job, namespace, peer) (mokv_raft_peer_reachable) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The leader of {{ $labels.job }} gets no answer from the member {{ $labels.peer }}.
          runbook: docs/running/alerts.md#mokvmemberunreachable

      - alert: MokvNoLeader
        expr: mokv_raft_leader_known == 0 and on (job, namespace) mokv_raft_leader_known == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} knows no leader, although {{ $labels.job }} has one."
          runbook: docs/running/alerts.md#mokvnoleader

      - alert: MokvFrequentFailovers
        expr: sum by (job, namespace) (increase(mokv_raft_elections_won_total{cause="failover"}[15m])) >= 3
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.job }} lost its leader {{ $value | printf "%.0f" }} times in 15 minutes.'
          runbook: docs/running/alerts.md#mokvfrequentfailovers

      - alert: MokvMemberLagging
        expr: mokv_raft_current == 0 and mokv_raft_leader_known == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} knows the leader of {{ $labels.job }}, and is behind."
          runbook: docs/running/alerts.md#mokvmemberlagging

      # The severity is that of the alarm.
      - alert: MokvNoProgress
        expr: mokv_alarms{kind=~"nothing-committed|disk-hangs|entries-not-delivered"} > 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} has the alarm {{ $labels.kind }}."
          runbook: docs/running/alerts.md#mokvnoprogress

      # The severity is that of the alarm.
      - alert: MokvDamageFound
        expr: mokv_alarms{kind=~"contents-differ|damaged-file|mended-file"} > 0
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} has the alarm {{ $labels.kind }}."
          runbook: docs/running/alerts.md#mokvdamagefound

  - name: mokv-service
    rules:
      - alert: MokvOperationsFailing
        expr: job:mokv_operations_failed:ratio_rate5m > 0.05
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of the operations of {{ $labels.job }} fail by the fault of the cluster."
          runbook: docs/running/alerts.md#mokvoperationsfailing

      - alert: MokvOperationsSlow
        expr: instance:mokv_operation_duration_seconds:p99_5m > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: One operation in a hundred takes {{ $value | humanizeDuration }} or more on {{ $labels.instance }}.
          runbook: docs/running/alerts.md#mokvoperationsslow

      - alert: MokvDiskSlow
        expr: instance:mokv_log_sync_duration_seconds:p99_5m > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: One write to the log in a hundred takes {{ $value | humanizeDuration }} or more on {{ $labels.instance }}.
          runbook: docs/running/alerts.md#mokvdiskslow

  - name: mokv-limits
    rules:
      - alert: MokvStoreNearlyFull
        expr: max by (job, namespace) (mokv_store_bytes / mokv_store_max_bytes) > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The store of {{ $labels.job }} holds {{ $value | humanizePercentage }} of its limit.
          runbook: docs/running/alerts.md#mokvstorenearlyfull

      - alert: MokvStoreFull
        expr: max by (job, namespace) (mokv_store_bytes / mokv_store_max_bytes) >= 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The store of {{ $labels.job }} has reached its limit, and nothing more can be set.
          runbook: docs/running/alerts.md#mokvstorefull

      # The lowest value is the one with the least garbage.
      - alert: MokvHeapNearlyFull
        expr: |
          min_over_time(nodejs_heap_size_used_bytes[5m]) / mokv_heap_max_bytes > 0.75
            or (min_over_time(nodejs_heap_size_used_bytes[5m]) + min_over_time(nodejs_external_memory_bytes[5m]))
            / mokv_memory_max_bytes > 0.75
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its heap or its memory."
          runbook: docs/running/alerts.md#mokvheapnearlyfull

      # Less than a tenth of the disk and less than 5 GiB, or too little for a snapshot and the log until then.
      - alert: MokvDiskNearlyFull
        expr: |
          mokv_disk_available_bytes < clamp_max(mokv_disk_size_bytes / 10, 5 * 1024 ^ 3)
            or mokv_disk_available_bytes < 2 * mokv_store_bytes
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B left for its data, and stops when a write fails."
          runbook: docs/running/alerts.md#mokvdisknearlyfull

      - alert: MokvConnectionsNearLimit
        expr: mokv_connections / mokv_connections_max > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanizePercentage }} of {{ $labels.limit }} open."
          runbook: docs/running/alerts.md#mokvconnectionsnearlimit

      - alert: MokvOpenFilesNearLimit
        expr: process_open_fds{job=~".*mokv.*"} / process_max_fds > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has opened {{ $value | humanizePercentage }} of the files that it may."
          runbook: docs/running/alerts.md#mokvopenfilesnearlimit

  - name: mokv-access
    rules:
      # Certificates are usually renewed when a third of their life is left, whether that is days or years.
      - alert: MokvCertificateExpiring
        expr: mokv_tls_expiry_timestamp_seconds - time() < clamp_max(mokv_tls_lifetime_seconds / 4, 30 * 86400)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}.
          runbook: docs/running/alerts.md#mokvcertificateexpiring

      - alert: MokvCertificateAboutToExpire
        expr: mokv_tls_expiry_timestamp_seconds - time() < clamp_max(mokv_tls_lifetime_seconds / 10, 7 * 86400)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The {{ $labels.certificate }} certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}.
          runbook: docs/running/alerts.md#mokvcertificateabouttoexpire

      - alert: MokvCertificateRefused
        expr: mokv_tls_files_refused == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses the files of its {{ $labels.certificate }} certificate, and a restart would fail or put them in force."
          runbook: docs/running/alerts.md#mokvcertificaterefused

      - alert: MokvRevocationListOverdue
        expr: time() - mokv_crl_expiry_timestamp_seconds > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A new revocation list was due on {{ $labels.instance }} {{ $value | humanizeDuration }} ago.
          runbook: docs/running/alerts.md#mokvrevocationlistoverdue

      - alert: MokvAccessRulesDiffer
        expr: max by (job, namespace) (mokv_acl_rules_hash) != min by (job, namespace) (mokv_acl_rules_hash)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The nodes of {{ $labels.job }} decide by different access rules.
          runbook: docs/running/alerts.md#mokvaccessrulesdiffer

      - alert: MokvAccessRulesRefused
        expr: mokv_acl_files_refused == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses the access rules on its disk, and a restart would fail or put them in force."
          runbook: docs/running/alerts.md#mokvaccessrulesrefused

      - alert: MokvAuditRecordsLost
        expr: increase(mokv_audit_records_lost_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} lost about {{ $value | printf "%.0f" }} audit records in 15 minutes.'
          runbook: docs/running/alerts.md#mokvauditrecordslost

      # The severity is that of the alarm.
      - alert: MokvFileFails
        expr: mokv_alarms{kind=~"file-hangs|log-not-written"} > 0
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} of {{ $labels.job }} has the alarm {{ $labels.kind }}."
          runbook: docs/running/alerts.md#mokvfilefails

  # Any node may make the next backup, so the cluster is judged by the newest one.
  - name: mokv-backups
    rules:
      - alert: MokvBackupFailing
        expr: mokv_backup_last_attempt_failed == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The last backup of {{ $labels.instance }} has failed.
          runbook: docs/running/alerts.md#mokvbackupfailing

      - alert: MokvBackupTooOld
        expr: |
          time() - (max by (job, namespace) (mokv_backup_last_success_timestamp_seconds) > 0)
            > 2 * max by (job, namespace) (mokv_backup_interval_seconds)
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: The newest backup of {{ $labels.job }} is {{ $value | humanizeDuration }} old.
          runbook: docs/running/alerts.md#mokvbackuptooold

      - alert: MokvBackupMissing
        expr: max by (job, namespace) (mokv_backup_last_success_timestamp_seconds) == 0
        for: 30m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} is set to make backups, and has none."
          runbook: docs/running/alerts.md#mokvbackupmissing
