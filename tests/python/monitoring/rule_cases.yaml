# Scenarios for the alert rules, without the prefixes "Lakewright" and "lakewright_".
#   series: values per minute in promtool's notation, or a pair [faulty, healthy]. A number is a
#           constant, and null omits the series. All get job="lakewright" and, by default, instance="a".
#   fires:  the first minute in which the faulty values raise the alert
#   ends:   a minute by which the alert has ended
#   labels: the alert's labels other than job and severity

- alert: NodeDown
  series:
    up: [0, 1 0 0 1x300]
  fires: 2
  labels: {instance: a}

- alert: NoTargets
  series:
    up: [null, 0]
  fires: 5
  labels: {job: null}

- alert: NodeRestarting
  series:
    process_start_time_seconds: [1 2 3 4x300, 1 2 3x300]
  fires: 3
  ends: 35
  labels: {instance: a}

- alert: DiskLow
  series:
    disk_free_bytes: [9, 11]
    disk_size_bytes: 100
  fires: 5
  labels: {instance: a}

- alert: MemoryHigh
  series:
    memory_bytes: [91, 89]
    memory_limit_bytes: 100
  fires: 10
  labels: {instance: a}

- alert: OpenFilesHigh
  series:
    process_open_fds: [81, 79]
    process_max_fds: 100
  fires: 5
  labels: {instance: a}

- alert: BudgetHigh
  series:
    budget_used_bytes{budget="credit"}: [91, 89]
    budget_limit_bytes{budget="credit"}: 100
    budget_used_bytes{budget="disk_cache"}: 100
    budget_limit_bytes{budget="disk_cache"}: 100
  fires: 15
  labels: {instance: a, budget: credit}

- alert: CertificateExpiring
  series:
    certificate_days_left{file="f"}: [13, 14]
  fires: 0
  labels: {instance: a, file: f}

- alert: MetricsIncomplete
  series:
    metrics_incomplete_tenants: [1, 0]
  fires: 15
  labels: {instance: a}

- alert: NoLeader
  series:
    cluster_leader: [0, 1 0 2x300]
  fires: 1
  labels: {instance: a}

- alert: NodeDead
  series:
    cluster_nodes{state="dead"}: [1, 0]
    cluster_nodes{state="dead",instance="b"}: [1, 0]
    cluster_nodes{state="active"}: 2
  fires: 1

- alert: WorkUnplaced
  series:
    # The leader changes.
    cluster_unplaced_units: 1 1 1 0x300
    cluster_unplaced_units{instance="b"}: [0 0 0 1x300, 0]
  fires: 5

- alert: ReplicationLag
  series:
    cluster_behind_entries{node="2"}: [1001, 1000]
  fires: 10
  labels: {node: "2"}

- alert: MixedVersions
  series:
    build_info{version="1"}: 1
    build_info{version="1",instance="b"}: 1
    build_info{version="2",instance="c"}: [1, null]
  fires: 60

- alert: ClockSkew
  series:
    alerts_active{kind="clock_differs"}: [1, null]
    alerts_active{kind="freshness"}: 1
  fires: 5

- alert: BackupOld
  series:
    catalog_backup_written_at: [0, 0+60x300]
    catalog_backup_written_at{instance="former-leader"}: 0
    catalog_backup_interval_seconds: 3600
    process_start_time_seconds: 0
  fires: 186

- alert: BackupOld
  series:
    # No backup was ever written, which is expected only if backups are off.
    catalog_backup_interval_seconds: [60, 0]
    process_start_time_seconds: 0
  fires: 9

- alert: CatalogSlow
  series:
    catalog_commit_seconds_bucket{le="1"}: [0+980x300, 0+995x300]
    catalog_commit_seconds_bucket{le="2.5"}: 0+1000x300
    catalog_commit_seconds_bucket{le="+Inf"}: 0+1000x300
  fires: 11
  labels: {instance: a}

- alert: CountLimitNear
  series:
    count_used{kind="runs"}: [91, 89]
    count_limit{kind="runs"}: 100
  fires: 15
  labels: {kind: runs}

- alert: ObjectStoreErrors
  series:
    object_store_calls_total{outcome="error"}: [0+3x300, 0+1x300]
    object_store_calls_total{outcome="not_found"}: 0+200x300
  fires: 11
  labels: {instance: a}

- alert: LakeUnavailable
  series:
    alerts_active{kind="lake_away"}: [1, null]
    alerts_active{kind="freshness"}: 1
  fires: 2

- alert: ConnectorBroken
  series:
    connector_broken{tenant="t",connector="c"}: [0 1 1 0x300, 0]
  fires: 1
  ends: 3
  labels: {tenant: t, connector: c}

- alert: RunFailed
  series:
    # The tenant moves to another node.
    run_failed_at{tenant="t",connector="c"}: 0x5 stale
    run_failed_at{tenant="t",connector="c",instance="b"}: [_x6 0x300, null]
  fires: 15
  labels: {tenant: t, connector: c}

- alert: RunFailed
  series:
    run_failed_at{tenant="t",connector="c"}: [-80000, -86400]
  fires: 15
  labels: {tenant: t, connector: c}

- alert: RunWaiting
  series:
    run_waiting_seconds{tenant="t",connector="c"}: [0+60x300, 0+60x50 stale]
  fires: 61
  labels: {tenant: t, connector: c}

- alert: ScheduleOverdue
  series:
    schedule_overdue_seconds{tenant="t",connector="c"}: [0+60x300, 0+60x20 0x300]
  fires: 31
  labels: {tenant: t, connector: c}

- alert: SourceQuotaLow
  series:
    source_quota_used{quota="q"}: [91, 89]
    source_quota_limit{quota="q"}: 100
  fires: 5
  labels: {quota: q}

- alert: MergeLag
  series:
    silver_lag_commits{tenant="t",table="x"}: [101+1x300, 900-1x300]
  fires: 16
  labels: {instance: a, tenant: t, table: x}

- alert: MergeLag
  series:
    silver_lag_commits{tenant="t",table="x"}: [1000, 0+1x100]
  fires: 15
  labels: {instance: a, tenant: t, table: x}

- alert: ActorBroken
  series:
    broken_total{tenant="t",what="merge"}: [0 1x300, 1 0x300]
    broken_total{tenant="t",what="connector"}: 0 1x300
  fires: 1
  ends: 62
  labels: {tenant: t, what: merge}

- alert: TableStale
  series:
    table_age_seconds{tenant="t",table="x"}: 0+60x300
    table_max_age_seconds{tenant="t",table="x"}: [600, 86400]
  fires: 16
  labels: {tenant: t, table: x}

- alert: DeadLettersGrowing
  series:
    # A new table's first sample already has dead letters.
    open_dead_letters{tenant="t",table="x"}: [3, 0]
  fires: 5
  ends: 61
  labels: {tenant: t, table: x}

- alert: DeadLettersGrowing
  series:
    open_dead_letters{tenant="t",table="x"}: 0x70 stale
    open_dead_letters{tenant="t",table="x",instance="b"}: [_x71 1x300, _x71 1 1 0x300]
  fires: 76
  labels: {tenant: t, table: x}

- alert: QualityLow
  series:
    quality_score{tenant="t",table="x"}: [0.89, 0.9]
  fires: 15
  labels: {tenant: t, table: x}

- alert: MartFailed
  series:
    mart_failed{tenant="t",mart="m"}: [1, 1x5 0x300]
  fires: 10
  labels: {tenant: t, mart: m}

- alert: MartStale
  series:
    # Under continuous ingestion, a mart is always stale but keeps being built.
    mart_stale{tenant="t",mart="m"}: 1
    mart_built_at{tenant="t",mart="m"}: [0, 0+60x300]
    mart_failed{tenant="t",mart="m"}: 0
  fires: 91
  labels: {tenant: t, mart: m}

- alert: IntegrityAlert
  series:
    alert_raised_at{tenant="t",kind="ledger_residue"}: [0, -3600]
    alert_raised_at{tenant="t",kind="anomaly_volume"}: 0
  fires: 0
  ends: 60
  labels: {tenant: t, kind: ledger_residue}

- alert: TenantAlert
  series:
    alert_raised_at{tenant="t",kind="anomaly_volume"}: [0, -3600]
    alert_raised_at{tenant="t",kind="index_recall_restored"}: 0
  fires: 0
  ends: 60
  labels: {tenant: t, kind: anomaly_volume}

- alert: WebhookGaveUp
  series:
    webhook_deliveries_total{tenant="t",webhook="w",outcome="given_up"}: [0 1x300, 1 0x300]
    webhook_deliveries_total{tenant="t",webhook="w",outcome="failed"}: 0+1x300
  fires: 1
  ends: 62
  labels: {tenant: t, webhook: w}

- alert: QueriesRefused
  series:
    queries_refused_total{tenant="t"}: [0+1x300, 0 50x300]
  fires: 11
  labels: {tenant: t}
