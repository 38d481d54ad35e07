# Prometheus alert rules for Lakewright. Use one scrape job per cluster, with "lakewright" in its
# name. Rules about tenants drop the instance label, because tenants move between nodes.
groups:
  - name: lakewright-nodes
    rules:
      - alert: LakewrightNodeDown
        expr: up{job=~".*lakewright.*"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            Node {{ $labels.instance }} cannot be scraped.
          description: >-
            Check the node's service and log, and that Prometheus can reach `metrics.listen`.

      - alert: LakewrightNoTargets
        expr: absent(up{job=~".*lakewright.*"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: >-
            Prometheus has no Lakewright target.
          description: >-
            Add the nodes to a scrape job whose name contains `lakewright`.

      - alert: LakewrightNodeRestarting
        expr: changes(process_start_time_seconds{job=~".*lakewright.*"}[30m]) >= 3
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.instance }} keeps restarting.
          description: >-
            Look for the cause in the node's log, and for out-of-memory kills in the kernel log.

      - alert: LakewrightDiskLow
        expr: lakewright_disk_free_bytes / lakewright_disk_size_bytes < 0.1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: >-
            Node {{ $labels.instance }} has less than 10% of its disk free.
          description: >-
            Enlarge the disk or lower the disk budgets.

      - alert: LakewrightMemoryHigh
        expr: lakewright_memory_bytes / lakewright_memory_limit_bytes > 0.9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.instance }} uses over 90% of its memory.
          description: >-
            Add memory or lower the memory budgets.

      - alert: LakewrightOpenFilesHigh
        expr: process_open_fds{job=~".*lakewright.*"} / process_max_fds > 0.8
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.instance }} uses over 80% of its file descriptors.
          description: >-
            Raise `LimitNOFILE` in the systemd unit, or find the client that leaves connections
            open.

      - alert: LakewrightBudgetHigh
        expr: |
          lakewright_budget_used_bytes{budget=~"credit.*|query_.*"}
          / lakewright_budget_limit_bytes > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            Budget {{ $labels.budget }} of node {{ $labels.instance }} is over 90% full.
          description: >-
            Raise the budget or add a node.

      - alert: LakewrightCertificateExpiring
        expr: lakewright_certificate_days_left < 14
        labels: {severity: warning}
        annotations:
          summary: >-
            Certificate {{ $labels.file }} of node {{ $labels.instance }} expires within 14 days.
          description: >-
            Replace the certificate's files. No restart is needed.

      - alert: LakewrightMetricsIncomplete
        expr: lakewright_metrics_incomplete_tenants > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.instance }} omits metrics of some tenants.
          description: >-
            Check the node's log for a read error. Otherwise a series limit is reached: delete
            unused connectors or add a node.

  - name: lakewright-cluster
    rules:
      - alert: LakewrightNoLeader
        expr: lakewright_cluster_leader == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: >-
            Node {{ $labels.instance }} has no leader, so its writes fail.
          description: >-
            Restart the missing nodes or repair the network. If most nodes are lost, restore from a
            survivor.

      - alert: LakewrightNodeDead
        expr: max by (job) (lakewright_cluster_nodes{state="dead"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: >-
            A node of {{ $labels.job }} is unreachable or not replicating.
          description: >-
            Find it with `lakewright cluster status`, then restart or replace it.

      - alert: LakewrightWorkUnplaced
        expr: max by (job) (lakewright_cluster_unplaced_units) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: >-
            Some shards or merges of {{ $labels.job }} have no eligible node.
          description: >-
            `lakewright cluster status` gives the reason. Add a node that meets the placement
            constraints.

      - alert: LakewrightReplicationLag
        expr: max by (job, node) (lakewright_cluster_behind_entries) > 1000
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Node {{ $labels.node }} is over 1,000 catalog entries behind.
          description: >-
            Check the node's disk and its connection to the leader.

      - alert: LakewrightMixedVersions
        expr: count by (job) (count by (job, version) (lakewright_build_info)) > 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: >-
            The nodes of {{ $labels.job }} run different versions.
          description: >-
            Finish the rolling upgrade.

      - alert: LakewrightClockSkew
        expr: max by (job) (lakewright_alerts_active{kind="clock_differs"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            A node's clock in {{ $labels.job }} differs from the leader's.
          description: >-
            Find the node with `lakewright cluster status`, and synchronize its clock with NTP.

      - alert: LakewrightBackupOld
        expr: |
          time() - (
            max by (job) (lakewright_catalog_backup_written_at)
            or min by (job) (process_start_time_seconds)
          ) > 3 * max by (job) (lakewright_catalog_backup_interval_seconds > 0)
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: >-
            Catalog backups of {{ $labels.job }} have stopped.
          description: >-
            Run `lakewright backup create` and fix the error that it reports.

      - alert: LakewrightCatalogSlow
        expr: histogram_quantile(0.99, rate(lakewright_catalog_commit_seconds_bucket[5m])) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Catalog commits on node {{ $labels.instance }} are slow.
          description: >-
            Check the voters' disk latency, CPU load and network.

      - alert: LakewrightCountLimitNear
        expr: max by (job, kind) (lakewright_count_used / lakewright_count_limit) > 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            The number of {{ $labels.kind }} is over 90% of its limit.
          description: >-
            Delete unused objects of that kind.

      - alert: LakewrightObjectStoreErrors
        expr: |
          sum by (job, instance) (rate(lakewright_object_store_calls_total{outcome="error"}[5m]))
          / sum by (job, instance) (rate(lakewright_object_store_calls_total[5m])) > 0.01
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Over 1% of the object store requests of node {{ $labels.instance }} fail.
          description: >-
            The node's log has the errors. Check credentials, throttling and the network.

      - alert: LakewrightLakeUnavailable
        expr: max by (job) (lakewright_alerts_active{kind="lake_away"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: >-
            The lake of {{ $labels.job }} is full or unreachable.
          description: >-
            Free space or restore access. Runs resume automatically.

  - name: lakewright-ingestion
    rules:
      - alert: LakewrightConnectorBroken
        expr: max by (job, tenant, connector) (lakewright_connector_broken) == 1
        labels: {severity: critical}
        annotations:
          summary: >-
            Connector {{ $labels.connector }} of {{ $labels.tenant }} is broken.
          description: >-
            Fix the cause shown by `lakewright quality alerts`, then run `lakewright connector
            clear-broken`.

      - alert: LakewrightRunFailed
        expr: time() - max by (job, tenant, connector) (lakewright_run_failed_at) < 86400
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            A run of connector {{ $labels.connector }} of {{ $labels.tenant }} failed.
          description: >-
            Fix the error shown by `lakewright run show`, then start another run.

      - alert: LakewrightRunWaiting
        expr: max by (job, tenant, connector) (lakewright_run_waiting_seconds) > 3600
        labels: {severity: warning}
        annotations:
          summary: >-
            A run of connector {{ $labels.connector }} of {{ $labels.tenant }} has waited for an
            hour.
          description: >-
            `lakewright run show` gives the reason. Restore access to the source or wait for its
            quota.

      - alert: LakewrightScheduleOverdue
        expr: max by (job, tenant, connector) (lakewright_schedule_overdue_seconds) > 1800
        labels: {severity: warning}
        annotations:
          summary: >-
            Connector {{ $labels.connector }} of {{ $labels.tenant }} did not start on schedule.
          description: >-
            Check `lakewright schedule list` for an error. If the previous run is still open, cancel
            it or lengthen the interval.

      - alert: LakewrightSourceQuotaLow
        expr: |
          max by (job, quota) (lakewright_source_quota_used / lakewright_source_quota_limit) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Quota {{ $labels.quota }} is over 90% used.
          description: >-
            Poll less often or postpone backfills. `lakewright connector plan` estimates the calls.

      - alert: LakewrightMergeLag
        expr: |
          lakewright_silver_lag_commits > 100 and delta(lakewright_silver_lag_commits[10m]) > 0
          or lakewright_silver_lag_commits >= 1000 # The gauge stops at 1,000.
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            Table {{ $labels.table }} of {{ $labels.tenant }} is falling behind Bronze.
          description: >-
            Check the node's log for merge errors. Otherwise add CPU or pause a connector.

      - alert: LakewrightActorBroken
        expr: |
          sum by (job, tenant, what) (increase(lakewright_broken_total{what=~"tenant|merge"}[1h])) > 0
        labels: {severity: critical}
        annotations:
          summary: >-
            A {{ $labels.what }} actor of {{ $labels.tenant }} keeps failing.
          description: >-
            Fix the cause shown in the node's log. If the work does not resume, restart the node.

  - name: lakewright-data
    rules:
      - alert: LakewrightTableStale
        expr: |
          max by (job, tenant, table) (
            lakewright_table_age_seconds > lakewright_table_max_age_seconds
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Table {{ $labels.table }} of {{ $labels.tenant }} violates its freshness rule.
          description: >-
            Check its source with `lakewright run list`, or raise the rule's `max_age`.

      - alert: LakewrightDeadLettersGrowing
        expr: |
          max by (job, tenant, table) (lakewright_open_dead_letters) > (
            max by (job, tenant, table) (last_over_time(lakewright_open_dead_letters[1d] offset 1h))
            or 0 * max by (job, tenant, table) (lakewright_open_dead_letters)
          )
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: >-
            Table {{ $labels.table }} of {{ $labels.tenant }} has new dead letters.
          description: >-
            Inspect them with `lakewright deadletter list --open`, then fix and replay them.

      - alert: LakewrightQualityLow
        expr: min by (job, tenant, table) (lakewright_quality_score) < 0.9
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: >-
            Table {{ $labels.table }} of {{ $labels.tenant }} has a quality score below 90%.
          description: >-
            Find the failing rules in `system.data_quality_results`, then correct the source or the
            pack.

      - alert: LakewrightMartFailed
        expr: max by (job, tenant, mart) (lakewright_mart_failed) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Mart {{ $labels.mart }} of {{ $labels.tenant }} cannot be built.
          description: >-
            Fix the error shown by `lakewright mart list`, then run `lakewright mart rebuild`.

      - alert: LakewrightMartStale
        expr: |
          max by (job, tenant, mart) (
            lakewright_mart_stale == 1
            and time() - lakewright_mart_built_at > 1800
            and lakewright_mart_failed == 0
          )
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: >-
            Mart {{ $labels.mart }} of {{ $labels.tenant }} is out of date.
          description: >-
            Check `lakewright mart list` for a failed upstream mart, or make a slow mart
            incremental.

      - alert: LakewrightIntegrityAlert
        expr: |
          time() - max by (job, tenant, kind) (lakewright_alert_raised_at{
            kind=~"ledger_residue|source_gap|catalog_differs|mart_differs"
          }) < 3600
        labels: {severity: critical}
        annotations:
          summary: >-
            Tenant {{ $labels.tenant }} has a new {{ $labels.kind }} alert.
          description: >-
            Data may be missing or wrong. `lakewright quality alerts` identifies the affected run,
            node or mart.

      - alert: LakewrightTenantAlert
        expr: |
          time() - max by (job, tenant, kind) (
            lakewright_alert_raised_at{kind=~"anomaly_.*|bad_.*|.*_failed|.*_refused", kind!="run_failed"}
            or lakewright_alert_raised_at{kind=~"publish_.*|index_late|index_recall|metric_restated"}
            or lakewright_alert_raised_at{kind=~"slot_lost|wal_retained|file_unreadable|webhook_gone"}
          ) < 3600
        labels: {severity: warning}
        annotations:
          summary: >-
            Tenant {{ $labels.tenant }} has a new {{ $labels.kind }} alert.
          description: >-
            Follow the message in `lakewright quality alerts`.

      - alert: LakewrightWebhookGaveUp
        expr: |
          sum by (job, tenant, webhook) (
            increase(lakewright_webhook_deliveries_total{outcome="given_up"}[1h])
          ) > 0
        labels: {severity: warning}
        annotations:
          summary: >-
            Webhook {{ $labels.webhook }} of {{ $labels.tenant }} skipped an alert.
          description: >-
            Repair the receiver and run `lakewright webhook test`. The skipped alerts remain in
            `system.alerts`.

      - alert: LakewrightQueriesRefused
        expr: sum by (job, tenant) (rate(lakewright_queries_refused_total[5m])) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: >-
            Tenant {{ $labels.tenant }} keeps reaching its limit of concurrent queries.
          description: >-
            Reduce the clients' concurrency or raise `flight.max_queries`.
