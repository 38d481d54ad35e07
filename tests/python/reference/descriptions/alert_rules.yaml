# The condition of each rule in packaging/monitoring/rules.yml, in words.
LakewrightNodeDown: A node cannot be scraped.
LakewrightNoTargets: Prometheus has no Lakewright target.
LakewrightNodeRestarting: A node restarts three times in 30 minutes.
LakewrightDiskLow: Less than 10% of the [data disk](../operations/sizing.md#disk) is free.
LakewrightMemoryHigh: A node uses over 90% of its [memory](../operations/sizing.md#memory).
LakewrightOpenFilesHigh: Over 80% of the file descriptors are in use.
LakewrightBudgetHigh: An ingestion or query [budget](../operations/sizing.md) is over 90% full.
LakewrightCertificateExpiring: A certificate expires within 14 days.
LakewrightMetricsIncomplete: A node omits metrics of some tenants.
LakewrightNoLeader: A node has [no leader](../operations/health.md#a-node-without-a-leader).
LakewrightNodeDead: The cluster considers a node dead.
LakewrightWorkUnplaced: A shard or merge has no [eligible node](../operations/cluster.md#work-placement).
LakewrightReplicationLag: A node is over 1,000 catalog entries behind.
LakewrightMixedVersions: Nodes run different versions.
LakewrightClockSkew: A clock is more than 3 seconds off.
LakewrightBackupOld: The last backup is older than three times `catalog.backup_every`.
LakewrightCatalogSlow: The p99 catalog latency exceeds 1 second.
LakewrightCountLimitNear: An object count exceeds 90% of its [limit](limits.md).
LakewrightObjectStoreErrors: Over 1% of object store requests fail.
LakewrightLakeUnavailable: The lake is full or unreachable.
LakewrightConnectorBroken: A connector is broken.
LakewrightRunFailed: A stream that failed within the last day has not recovered.
LakewrightRunWaiting: A run has waited for an hour.
LakewrightScheduleOverdue: A scheduled start is 30 minutes late.
LakewrightSourceQuotaLow: Over 90% of a source's daily quota is used.
LakewrightMergeLag: A merge is over 100 commits behind and falling further back, or 1,000 behind.
LakewrightActorBroken: A tenant or merge actor exceeded its restart limit in the last hour.
LakewrightTableStale: A table violates its freshness rule.
LakewrightDeadLettersGrowing: A table has more open [dead letters](../guides/dead-letters.md) than an hour earlier.
LakewrightQualityLow: A table's quality score is below 90%.
LakewrightMartFailed: A mart cannot be built.
LakewrightMartStale: A mart is stale, with a build older than 30 minutes.
LakewrightIntegrityAlert: "`ledger_residue`, `source_gap`, `catalog_differs` or `mart_differs` was raised in the last hour."
LakewrightTenantAlert: An anomaly, an unreadable file or another failure was [reported](alerts.md) in the last hour.
LakewrightWebhookGaveUp: A webhook delivery was abandoned in the last hour.
LakewrightQueriesRefused: A tenant's queries keep finding its queue full, or wait too long in it.
