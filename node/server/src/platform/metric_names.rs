//! The name, type, labels and description of every metric.

/// A Prometheus metric type.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// A value that only increases.
    Counter,
    /// A value that can increase or decrease.
    Gauge,
    /// A distribution, in seconds.
    Histogram,
}

/// A metric's definition.
#[derive(Debug)]
pub struct Metric {
    /// Metric name.
    pub name: &'static str,
    /// Metric type.
    pub kind: Kind,
    /// Help text.
    pub help: &'static str,
}

macro_rules! metrics {
    ($($(#[doc = $help:literal])+ $name:ident = $text:literal $kind:ident;)+) => {
        $($(#[doc = $help])+ pub const $name: &str = $text;)+

        /// All metrics.
        pub static METRICS: &[Metric] = &[$(Metric { name: $text, kind: Kind::$kind, help: concat!($($help),+) }),+];
    };
}

metrics! {
    /// Records committed to Bronze. Labels: tenant, connector.
    RECORDS = "lakewright_records_total" Counter;
    /// Payload bytes committed to Bronze. Labels: tenant, connector.
    BYTES = "lakewright_bytes_total" Counter;
    /// Records merged into Silver. Labels: tenant, table.
    MERGED_RECORDS = "lakewright_merged_records_total" Counter;
    /// Bronze commits reread and revalidated because their rows did not reach the merge in time.
    /// Labels: tenant, table.
    READ_AGAIN = "lakewright_merge_read_again_total" Counter;
    /// Time to merge one Bronze commit into Silver, in seconds. Labels: tenant, table.
    MERGE_SECONDS = "lakewright_merge_seconds" Histogram;
    /// Key buckets of large merges, counted by the table's owner. Labels: tenant, table, outcome
    /// (local, remote, failed).
    KEY_BUCKET_MERGES = "lakewright_key_bucket_merges_total" Counter;
    /// Splits of large inputs, counted by the node that reads them. Labels: tenant, stage
    /// (examine, ingest, rebuild, index), outcome (local, remote, failed).
    SPLITS = "lakewright_splits_total" Counter;
    /// Commits to Silver. Labels: tenant, table.
    SILVER_COMMITS = "lakewright_silver_commits_total" Counter;
    /// File entries moved from the catalog into manifests in the object store. Labels: tenant.
    FOLDED_FILES = "lakewright_folded_files_total" Counter;
    /// Orphaned objects deleted after being unreferenced for a day. Labels: tenant, table.
    ORPHANS_DELETED = "lakewright_orphans_deleted_total" Counter;
    /// Small Bronze files compacted into larger files. Labels: tenant, table.
    REPACKED_FILES = "lakewright_repacked_files_total" Counter;
    /// Bronze commits waiting to be merged into a Silver table, reported by the merging node.
    /// Labels: tenant, table.
    SILVER_LAG_COMMITS = "lakewright_silver_lag_commits" Gauge;
    /// Seconds since the last accepted record, for tables with a freshness rule. Labels: tenant,
    /// table.
    TABLE_AGE = "lakewright_table_age_seconds" Gauge;
    /// Fetched but uncommitted bytes on this node.
    CREDIT_IN_USE = "lakewright_credit_in_use_bytes" Gauge;
    /// Fetched but uncommitted bytes per tenant. Labels: tenant.
    TENANT_CREDIT_IN_USE = "lakewright_tenant_credit_in_use_bytes" Gauge;
    /// Bytes used of a node resource budget, such as query memory, spill space, ingestion credit or
    /// a cache. Labels: budget.
    BUDGET_USED = "lakewright_budget_used_bytes" Gauge;
    /// Size of a node resource budget, in bytes. Labels: budget.
    BUDGET_LIMIT = "lakewright_budget_limit_bytes" Gauge;
    /// Tenants currently running each kind of heavy job on this node. Labels: work (marts, indexes,
    /// vectors, probes, sinks, verify).
    TURNS_USED = "lakewright_turns_used" Gauge;
    /// Maximum tenants that can run each kind of heavy job concurrently on this node. Labels: work.
    TURNS_LIMIT = "lakewright_turns_limit" Gauge;
    /// Number of tenants, or the highest per-tenant count of another resource. Labels: kind
    /// (tenants, users, tokens, runs, packs, tables).
    COUNT_USED = "lakewright_count_used" Gauge;
    /// Maximum number of tenants, or the per-tenant limit of another resource. Labels: kind.
    COUNT_LIMIT = "lakewright_count_limit" Gauge;
    /// Object store bytes per tenant, measured hourly. Replaced files are kept for a day. Labels:
    /// tenant, layer, state (current, replaced).
    STORAGE = "lakewright_tenant_storage_bytes" Gauge;
    /// Resident memory of the node process, in bytes.
    MEMORY = "lakewright_memory_bytes" Gauge;
    /// Catalog latency of a Bronze or Silver commit, in seconds. Labels: tenant, layer, connector
    /// (bronze) or table (silver).
    COMMIT_SECONDS = "lakewright_commit_seconds" Histogram;
    /// Restarts of a supervised actor, or of a background task under the tenant `system`. Labels:
    /// tenant, what (tenant, connector, shard, merge or the task), connector.
    RESTARTS = "lakewright_restarts_total" Counter;
    /// Supervised actors marked broken after too many failures. Labels: tenant, what, connector.
    BROKEN = "lakewright_broken_total" Counter;
    /// Latency of a catalog command from proposal to result, in seconds.
    CATALOG_COMMIT_SECONDS = "lakewright_catalog_commit_seconds" Histogram;
    /// Time to create a catalog snapshot, in seconds.
    CATALOG_SNAPSHOT_SECONDS = "lakewright_catalog_snapshot_seconds" Histogram;
    /// Catalog snapshots received because this node was too far behind to catch up from the log.
    CATALOG_SNAPSHOTS_RECEIVED = "lakewright_catalog_snapshots_received_total" Counter;
    /// Unix time of the latest catalog backup, in seconds. Reported by current and former leaders.
    CATALOG_BACKUP = "lakewright_catalog_backup_written_at" Gauge;
    /// Failed catalog backups.
    CATALOG_BACKUP_FAILURES = "lakewright_catalog_backup_failures_total" Counter;
    /// Commands queued for the catalog.
    CATALOG_QUEUE = "lakewright_catalog_queue_length" Gauge;
    /// Flushes of the catalog's log to disk.
    CATALOG_FSYNCS = "lakewright_catalog_log_fsyncs_total" Counter;
    /// ID of the leader as seen by this node, or 0 if there is none.
    CLUSTER_LEADER = "lakewright_cluster_leader" Gauge;
    /// Number of cluster nodes as seen by this node. Labels: state (active, draining, dead).
    CLUSTER_NODES = "lakewright_cluster_nodes" Gauge;
    /// Replication lag in catalog log entries. Always 0 on nodes other than the leader. Labels:
    /// node.
    CLUSTER_BEHIND = "lakewright_cluster_behind_entries" Gauge;
    /// Shards and Silver tables with no eligible node. Always 0 on nodes other than the leader.
    CLUSTER_UNPLACED = "lakewright_cluster_unplaced_units" Gauge;
    /// Batches sent to other nodes for merging. Batches that are not accepted are reread from
    /// Bronze. Labels: outcome (taken, refused, lost, late).
    EXCHANGE_PARCELS = "lakewright_exchange_parcels_total" Counter;
    /// In-memory bytes of batches sent to other nodes for merging. Labels: outcome.
    EXCHANGE_BYTES = "lakewright_exchange_bytes_total" Counter;
    /// Alerts sent to webhooks. Labels: tenant, webhook, outcome (delivered, failed, given_up).
    WEBHOOK_DELIVERIES = "lakewright_webhook_deliveries_total" Counter;
    /// Unix time at which a loaded certificate expires, in seconds. Labels: file.
    CERTIFICATE_END = "lakewright_certificate_expiration_timestamp_seconds" Gauge;
    /// Days until a loaded certificate expires. Labels: file.
    CERTIFICATE_DAYS = "lakewright_certificate_days_left" Gauge;
    /// Queries started. Labels: tenant.
    QUERIES = "lakewright_queries_total" Counter;
    /// Queries that failed. Labels: tenant.
    QUERY_FAILURES = "lakewright_query_failures_total" Counter;
    /// Rows returned by queries. Labels: tenant.
    QUERY_ROWS = "lakewright_query_rows_total" Counter;
    /// In-memory bytes returned by queries. Labels: tenant.
    QUERY_BYTES = "lakewright_query_bytes_total" Counter;
    /// Query duration in seconds. Labels: tenant.
    QUERY_SECONDS = "lakewright_query_seconds" Histogram;
    /// Constants and lookups by key that ran without being planned again.
    SHORT_QUERIES = "lakewright_short_queries_total" Counter;
    /// Attempts to distribute a query from this node. Labels: outcome (started, retried, local).
    DISTRIBUTED_QUERIES = "lakewright_distributed_queries_total" Counter;
    /// Tasks of distributed queries that this node started as a worker.
    QUERY_TASKS = "lakewright_query_tasks_total" Counter;
    /// Object store requests. Labels: op, outcome.
    OBJECT_STORE_CALLS = "lakewright_object_store_calls_total" Counter;
    /// Bytes transferred to and from the object store. Labels: op.
    OBJECT_STORE_BYTES = "lakewright_object_store_bytes_total" Counter;
    /// Object store request duration in seconds. Labels: op.
    OBJECT_STORE_SECONDS = "lakewright_object_store_seconds" Histogram;
    /// Records stored as dead letters, once for each entity that rejects them. Replays are not
    /// counted. Labels: tenant, connector, reason.
    REJECTED = "lakewright_rejected_records_total" Counter;
    /// Unresolved dead letters of a Silver table. Labels: tenant, table.
    DEAD_LETTERS = "lakewright_open_dead_letters" Gauge;
    /// Fraction of valid records in a Silver table's last run that had records. Labels: tenant,
    /// table.
    QUALITY_SCORE = "lakewright_quality_score" Gauge;
    /// The `max_age` of a table's strictest freshness rule. Labels: tenant, table.
    TABLE_MAX_AGE = "lakewright_table_max_age_seconds" Gauge;
    /// Finished runs. Labels: tenant, connector, status (succeeded, failed, cancelled).
    RUNS = "lakewright_runs_total" Counter;
    /// Unix time of a connector's last successful run other than a replay, in seconds. Labels:
    /// tenant, connector.
    RUN_SUCCEEDED = "lakewright_run_succeeded_at" Gauge;
    /// Unix time of an active connector's last failed run, in seconds. Absent once each stream has
    /// recovered. Labels: tenant, connector.
    RUN_FAILED = "lakewright_run_failed_at" Gauge;
    /// How long a run has been waiting for its source or a quota. Absent if no run waits. Labels:
    /// tenant, connector.
    RUN_WAITING = "lakewright_run_waiting_seconds" Gauge;
    /// 1 if a connector is broken, otherwise 0. Labels: tenant, connector.
    CONNECTOR_BROKEN = "lakewright_connector_broken" Gauge;
    /// How long an active connector's scheduled start is overdue, or 0. Labels: tenant, connector.
    SCHEDULE_OVERDUE = "lakewright_schedule_overdue_seconds" Gauge;
    /// Starts skipped since the schedule was set. Labels: tenant, connector.
    SCHEDULE_MISSED = "lakewright_schedule_missed_total" Counter;
    /// Unix time of a mart's last build, in seconds. Labels: tenant, mart.
    MART_BUILT = "lakewright_mart_built_at" Gauge;
    /// 1 if a mart's inputs, pack or date have changed since its last build, otherwise 0. Labels:
    /// tenant, mart.
    MART_STALE = "lakewright_mart_stale" Gauge;
    /// 1 if a mart's last build attempt failed, otherwise 0. Labels: tenant, mart.
    MART_FAILED = "lakewright_mart_failed" Gauge;
    /// Plans that builds of marts took from an earlier build. Labels: stage (planned, optimized, keyed).
    MART_PLANS_REUSED = "lakewright_mart_plans_reused_total" Counter;
    /// Rows that a mart's queries have read from their inputs on this node. Labels: tenant, mart.
    MART_ROWS_SCANNED = "lakewright_mart_rows_scanned_total" Counter;
    /// Alerts raised. Labels: tenant, kind.
    ALERTS = "lakewright_alerts_total" Counter;
    /// Unix time of the last alert of a kind, in seconds. Labels: tenant, kind.
    ALERT_RAISED = "lakewright_alert_raised_at" Gauge;
    /// Alert conditions that have not ended. Labels: tenant, kind (freshness, lake_away,
    /// clock_differs, backup_old and others).
    ALERTS_ACTIVE = "lakewright_alerts_active" Gauge;
    /// Source API calls reserved in the last 24 hours. Labels: quota.
    QUOTA_USED = "lakewright_source_quota_used" Gauge;
    /// Source API calls allowed in 24 hours. Labels: quota.
    QUOTA_LIMIT = "lakewright_source_quota_limit" Gauge;
    /// Tenants whose catalog metrics exceed a series limit or could not be read.
    INCOMPLETE_TENANTS = "lakewright_metrics_incomplete_tenants" Gauge;
    /// Queries running on this node. Labels: tenant.
    QUERIES_RUNNING = "lakewright_queries_running" Gauge;
    /// Queries that wait because of `flight.max_queries` or the tenant's plan. Labels: tenant.
    QUERIES_QUEUED = "lakewright_queries_queued" Gauge;
    /// Idle cursors and unread results on this node. Labels: tenant.
    QUERIES_IDLE = "lakewright_queries_idle" Gauge;
    /// Maximum concurrent queries per tenant on this node (`flight.max_queries`).
    QUERIES_LIMIT = "lakewright_queries_limit" Gauge;
    /// Entries of the access log that were not stored, because of a limit or a full disk.
    ACCESS_LOG_DROPPED = "lakewright_access_log_dropped_total" Counter;
    /// Queries refused because the tenant's queue was full or they waited too long. Labels: tenant.
    QUERIES_REFUSED = "lakewright_queries_refused_total" Counter;
    /// The value of `catalog.backup_every`, which is 0 if scheduled backups are off.
    CATALOG_BACKUP_INTERVAL = "lakewright_catalog_backup_interval_seconds" Gauge;
    /// Always 1. Labels: version.
    BUILD_INFO = "lakewright_build_info" Gauge;
    /// The machine's memory or the node's cgroup limit, whichever is lower.
    MEMORY_LIMIT = "lakewright_memory_limit_bytes" Gauge;
    /// Available space on the file system of `node.data_dir`.
    DISK_FREE = "lakewright_disk_free_bytes" Gauge;
    /// Size of the file system of `node.data_dir`.
    DISK_SIZE = "lakewright_disk_size_bytes" Gauge;
    /// Unix time at which the node started, in seconds.
    PROCESS_START = "process_start_time_seconds" Gauge;
    /// User and system CPU time of the node process.
    PROCESS_CPU = "process_cpu_seconds_total" Counter;
    /// Resident memory of the node process, under its standard name.
    PROCESS_MEMORY = "process_resident_memory_bytes" Gauge;
    /// Open file descriptors.
    PROCESS_FILES = "process_open_fds" Gauge;
    /// Maximum number of open file descriptors.
    PROCESS_MAX_FILES = "process_max_fds" Gauge;
}

#[cfg(test)]
mod tests {
    //! Tests for metric definitions.

    use std::collections::HashSet;

    use super::*;

    #[test]
    fn names_are_unique_and_follow_prometheus() {
        let mut seen = HashSet::new();
        for m in METRICS {
            assert!(seen.insert(m.name), "{} is defined twice", m.name);
            assert!(
                (m.name.starts_with("lakewright_") || m.name.starts_with("process_"))
                    && m.name.bytes().all(|b| b.is_ascii_lowercase() || b == b'_'),
                "{}",
                m.name
            );
            assert_eq!(m.name.ends_with("_total"), m.kind == Kind::Counter, "{}", m.name);
            assert!(m.kind != Kind::Histogram || m.name.ends_with("_seconds"), "{}", m.name);
            assert!(!m.help.trim().is_empty());
        }
    }
}
