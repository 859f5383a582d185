# Recording and alerting rules for mokv. See docs/running/monitoring.md for the scrape configuration and
# docs/running/alerts.md for the runbooks.
#
# Targets with the same `job` and (optional) `namespace` labels form one cluster. The job name must contain "mokv",
# and the scrape interval must be one minute or less.
groups:
  - name: mokv-recording
    rules:
      # Exclude watches: they are counted only when they close, so they do not reflect load or health.
      - record: job_outcome:mokv_operations:rate5m
        expr: sum by (job, namespace, outcome) (rate(mokv_operations_total{operation!="watch"}[5m]))

      - record: job:mokv_operations_failed:ratio_rate5m
        expr: |
          sum by (job, namespace) (job_outcome:mokv_operations:rate5m{outcome="failed"})
            / (sum by (job, namespace) (job_outcome:mokv_operations:rate5m) > 0)

      # Exclude range reads, whose duration depends on how fast the client consumes them.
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
          summary: No reachable node in {{ $labels.job }} has a leader, so reads and writes are unavailable.
          runbook: docs/running/alerts.md#mokvquorumlost

      # Skip clusters with one or two voters, which can never tolerate a failure.
      - alert: MokvQuorumAtRisk
        expr: max by (job, namespace) (mokv_raft_failure_tolerance and mokv_raft_voters >= 3) == 0
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} will lose quorum if one more voter fails."
          runbook: docs/running/alerts.md#mokvquorumatrisk

      - alert: MokvNodeDown
        expr: up{job=~".*mokv.*"} == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }} in {{ $labels.job }}.
          runbook: docs/running/alerts.md#mokvnodedown

      - alert: MokvMemberUnreachable
        expr: max by (job, namespace, peer) (mokv_raft_peer_reachable) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The leader of {{ $labels.job }} cannot reach member {{ $labels.peer }}.
          runbook: docs/running/alerts.md#mokvmemberunreachable

      - alert: MokvNoLeader
        expr: mokv_raft_leader_known == 0 and on (job, namespace) mokv_raft_leader_known == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no leader, but other nodes in {{ $labels.job }} do."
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
          summary: "{{ $labels.instance }} is lagging behind the leader of {{ $labels.job }}."
          runbook: docs/running/alerts.md#mokvmemberlagging

      # The severity label is inherited from the alarm.
      - alert: MokvNoProgress
        expr: mokv_alarms{kind=~"nothing-committed|disk-hangs|entries-not-delivered"} > 0
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} in {{ $labels.job }} has raised the {{ $labels.kind }} alarm."
          runbook: docs/running/alerts.md#mokvnoprogress

      # The severity label is inherited from the alarm.
      - alert: MokvDamageFound
        expr: mokv_alarms{kind=~"contents-differ|damaged-file|mended-file|only-copy"} > 0
        annotations:
          summary: "{{ $labels.instance }} in {{ $labels.job }} has raised the {{ $labels.kind }} alarm."
          runbook: docs/running/alerts.md#mokvdamagefound

      # The severity label is inherited from the alarm.
      - alert: MokvClusterMisconfigured
        expr: mokv_alarms{kind=~"second-cluster|gossip-blocked"} > 0
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} in {{ $labels.job }} has raised the {{ $labels.kind }} alarm."
          runbook: docs/running/alerts.md#mokvclustermisconfigured

  - name: mokv-service
    rules:
      - alert: MokvOperationsFailing
        expr: job:mokv_operations_failed:ratio_rate5m > 0.05
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: "{{ $value | humanizePercentage }} of operations in {{ $labels.job }} are failing with server errors."
          runbook: docs/running/alerts.md#mokvoperationsfailing

      - alert: MokvOperationsSlow
        expr: instance:mokv_operation_duration_seconds:p99_5m > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The p99 operation latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}.
          runbook: docs/running/alerts.md#mokvoperationsslow

      - alert: MokvDiskSlow
        expr: instance:mokv_log_sync_duration_seconds:p99_5m > 0.5
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: The p99 log fsync latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}.
          runbook: docs/running/alerts.md#mokvdiskslow

  - name: mokv-limits
    rules:
      - alert: MokvStoreNearlyFull
        expr: max by (job, namespace) (mokv_store_bytes / mokv_store_max_bytes) > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.job }} store is at {{ $value | humanizePercentage }} of its size limit.
          runbook: docs/running/alerts.md#mokvstorenearlyfull

      - alert: MokvStoreFull
        expr: max by (job, namespace) (mokv_store_bytes / mokv_store_max_bytes) >= 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The {{ $labels.job }} store has reached its size limit and is rejecting new data.
          runbook: docs/running/alerts.md#mokvstorefull

      - alert: MokvQuotaNearlyFull
        expr: max by (job, namespace, prefix) (mokv_quota_used_bytes / mokv_quota_max_bytes) >= 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.prefix }} in {{ $labels.job }} is at {{ $value | humanizePercentage }} of its quota."
          runbook: docs/running/alerts.md#mokvquotanearlyfull

      # Use the 5-minute minimum, which includes the least uncollected garbage.
      - alert: MokvHeapNearlyFull
        expr: |
          min_over_time(nodejs_heap_size_used_bytes[5m]) / mokv_heap_max_bytes > 0.75
            or (min_over_time(nodejs_heap_size_used_bytes[5m]) + min_over_time(nodejs_external_memory_bytes[5m]))
            / mokv_memory_max_bytes > 0.75
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is using {{ $value | humanizePercentage }} of its heap or memory limit."
          runbook: docs/running/alerts.md#mokvheapnearlyfull

      # Fires if free space is below both 10% and 5 GiB, or cannot hold the next snapshot and the log leading up to it.
      # The alarm also counts history and inodes.
      - alert: MokvDiskNearlyFull
        expr: |
          mokv_disk_available_bytes < clamp_max(mokv_disk_size_bytes / 10, 5 * 1024 ^ 3)
            or mokv_disk_available_bytes < 2 * mokv_store_bytes
            or mokv_disk_available_bytes and ignoring (kind, severity) mokv_alarms{kind="disk-full"} > 0
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of disk space left and will shut down if a write fails."
          runbook: docs/running/alerts.md#mokvdisknearlyfull

      - alert: MokvConnectionsNearLimit
        expr: mokv_connections / mokv_connections_max > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is at {{ $value | humanizePercentage }} of its {{ $labels.limit }} limit."
          runbook: docs/running/alerts.md#mokvconnectionsnearlimit

      - alert: MokvOpenFilesNearLimit
        expr: process_open_fds{job=~".*mokv.*"} / process_max_fds > 0.8
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is at {{ $value | humanizePercentage }} of its open file limit."
          runbook: docs/running/alerts.md#mokvopenfilesnearlimit

  - name: mokv-access
    rules:
      # The threshold scales with the lifetime, because certificates are usually renewed with a third of it remaining.
      - alert: MokvCertificateExpiring
        expr: mokv_tls_expiry_timestamp_seconds - time() < clamp_max(mokv_tls_lifetime_seconds / 4, 30 * 86400)
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The {{ $labels.certificate }} certificate on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          runbook: docs/running/alerts.md#mokvcertificateexpiring

      - alert: MokvCertificateAboutToExpire
        expr: mokv_tls_expiry_timestamp_seconds - time() < clamp_max(mokv_tls_lifetime_seconds / 10, 7 * 86400)
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: The {{ $labels.certificate }} certificate on {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.
          runbook: docs/running/alerts.md#mokvcertificateabouttoexpire

      - alert: MokvCertificateRefused
        expr: mokv_tls_files_refused == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejected its new {{ $labels.certificate }} certificate files. A restart would either fail or activate them."
          runbook: docs/running/alerts.md#mokvcertificaterefused

      - alert: MokvRevocationListOverdue
        expr: time() - mokv_crl_expiry_timestamp_seconds > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: The CRL update on {{ $labels.instance }} is overdue by {{ $value | humanizeDuration }}.
          runbook: docs/running/alerts.md#mokvrevocationlistoverdue

      # Use the minimum, because a disconnected node doesn't learn that a credential was replaced.
      - alert: MokvUserCredentialsExpiring
        expr: min by (job, namespace) (sum without (kind, state) (mokv_user_credentials_due)) > 0
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: Access files or tokens in {{ $labels.job }} expire soon or have expired ({{ $value }} affected).
          runbook: docs/running/alerts.md#mokvusercredentialsexpiring

      - alert: MokvAccessRulesDiffer
        expr: max by (job, namespace) (mokv_acl_rules_hash) != min by (job, namespace) (mokv_acl_rules_hash)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: Nodes in {{ $labels.job }} are enforcing different access rules.
          runbook: docs/running/alerts.md#mokvaccessrulesdiffer

      - alert: MokvAccessRulesRefused
        expr: mokv_acl_files_refused == 1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejected the access rules on disk. A restart would either fail or activate them."
          runbook: docs/running/alerts.md#mokvaccessrulesrefused

      - alert: MokvAuditRecordsLost
        expr: increase(mokv_audit_records_lost_total[15m]) > 0
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} lost about {{ $value | printf "%.0f" }} audit records in 15 minutes.'
          runbook: docs/running/alerts.md#mokvauditrecordslost

      # The severity label is inherited from the alarm.
      - alert: MokvFileFails
        expr: mokv_alarms{kind=~"file-hangs|log-not-written|renewal-failed"} > 0
        for: 5m
        annotations:
          summary: "{{ $labels.instance }} in {{ $labels.job }} has raised the {{ $labels.kind }} alarm."
          runbook: docs/running/alerts.md#mokvfilefails

  # Any node may take the next backup, so backup age is based on the newest backup in the cluster.
  - name: mokv-backups
    rules:
      - alert: MokvBackupFailing
        expr: mokv_backup_last_attempt_failed == 1
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: The last backup on {{ $labels.instance }} failed.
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
          summary: "{{ $labels.job }} has scheduled backups enabled, but no backup exists."
          runbook: docs/running/alerts.md#mokvbackupmissing

      - alert: MokvBackupStopped
        expr: max by (job, namespace) (mokv_backup_members) == 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.job }} had scheduled backups, but no running member has backup-dir."
          runbook: docs/running/alerts.md#mokvbackupstopped
