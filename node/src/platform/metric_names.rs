//! Every metric once: its name, its kind, its labels and what it says. Code that records uses these
//! constants.

/// What a metric is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// Only rises.
    Counter,
    /// Goes up and down.
    Gauge,
    /// A distribution, in seconds.
    Histogram,
}

/// A metric as it is told to Prometheus.
#[derive(Debug)]
pub struct Metric {
    /// Its name.
    pub name: &'static str,
    /// What it is.
    pub kind: Kind,
    /// What it says.
    pub help: &'static str,
}

macro_rules! metrics {
    ($($(#[doc = $help:literal])+ $name:ident = $text:literal $kind:ident;)+) => {
        $($(#[doc = $help])+ pub const $name: &str = $text;)+

        /// All of them.
        pub static METRICS: &[Metric] = &[$(Metric { name: $text, kind: Kind::$kind, help: concat!($($help),+) }),+];
    };
}

metrics! {
    /// Records committed to Bronze. Labels: tenant, connector.
    RECORDS = "lakewright_records_total" Counter;
    /// Bytes of payload committed to Bronze. Labels: tenant, connector.
    BYTES = "lakewright_bytes_total" Counter;
    /// Records merged into Silver. Labels: tenant, table.
    MERGED_RECORDS = "lakewright_merged_records_total" Counter;
    /// Bronze commits whose rows did not come to their merge in time, and were read and checked a
    /// second time. Labels: tenant, table.
    READ_AGAIN = "lakewright_merge_read_again_total" Counter;
    /// Seconds that merging one Bronze commit into Silver took. Labels: tenant, table.
    MERGE_SECONDS = "lakewright_merge_seconds" Histogram;
    /// Commits to Silver. Labels: tenant, table.
    SILVER_COMMITS = "lakewright_silver_commits_total" Counter;
    /// File entries moved from the catalog into manifests in the object store. Labels: tenant.
    FOLDED_FILES = "lakewright_folded_files_total" Counter;
    /// Objects deleted from the object store that no commit had named for a day. Labels: tenant,
    /// table.
    ORPHANS_DELETED = "lakewright_orphans_deleted_total" Counter;
    /// Small Bronze files that became part of a larger one. Labels: tenant, table.
    REPACKED_FILES = "lakewright_repacked_files_total" Counter;
    /// Bronze commits that wait for a Silver table, on the node that merges them. Labels: tenant,
    /// table.
    SILVER_LAG_COMMITS = "lakewright_silver_lag_commits" Gauge;
    /// Seconds since accepted records last came, for tables with a freshness rule. Labels: tenant,
    /// table.
    TABLE_AGE = "lakewright_table_age_seconds" Gauge;
    /// Fetched bytes that wait for their commit, on this node.
    CREDIT_IN_USE = "lakewright_credit_in_use_bytes" Gauge;
    /// Fetched bytes that wait for their commit. Labels: tenant.
    TENANT_CREDIT_IN_USE = "lakewright_tenant_credit_in_use_bytes" Gauge;
    /// Bytes in use of what there is so much of on the node: memory of queries and the disk where
    /// they lay data aside, credit for fetched records, caches. Labels: budget.
    BUDGET_USED = "lakewright_budget_used_bytes" Gauge;
    /// Bytes that there are of it. Labels: budget.
    BUDGET_LIMIT = "lakewright_budget_limit_bytes" Gauge;
    /// Tenants that do a kind of heavy work on this node now. Labels: work (marts, indexes, vectors,
    /// probes, sinks, verify).
    TURNS_USED = "lakewright_turns_used" Gauge;
    /// Tenants that may do it at once. Labels: work.
    TURNS_LIMIT = "lakewright_turns_limit" Gauge;
    /// Tenants of the installation, and what the tenant with most of a kind has. Labels: kind
    /// (tenants, users, tokens, runs, packs, tables).
    COUNT_USED = "lakewright_count_used" Gauge;
    /// How many of a kind there may be. Labels: kind.
    COUNT_LIMIT = "lakewright_count_limit" Gauge;
    /// Bytes that a tenant takes in the object store, counted each hour. Labels: tenant, layer,
    /// state (current; replaced: they stay for a day).
    STORAGE = "lakewright_tenant_storage_bytes" Gauge;
    /// Memory of this node's process.
    MEMORY = "lakewright_memory_bytes" Gauge;
    /// Seconds from handing a commit to the catalog to its answer. Labels: tenant, layer, connector
    /// (bronze) or table (silver).
    COMMIT_SECONDS = "lakewright_commit_seconds" Histogram;
    /// Restarts of a supervised actor. Labels: tenant, what (tenant, connector, shard, merge),
    /// connector.
    RESTARTS = "lakewright_restarts_total" Counter;
    /// Supervised actors given up after too many failures. Labels: tenant, what, connector.
    BROKEN = "lakewright_broken_total" Counter;
    /// Seconds from proposing a command to the catalog to its answer.
    CATALOG_COMMIT_SECONDS = "lakewright_catalog_commit_seconds" Histogram;
    /// Seconds that a snapshot of the catalog took.
    CATALOG_SNAPSHOT_SECONDS = "lakewright_catalog_snapshot_seconds" Histogram;
    /// Snapshots that this node took from another one, being too far behind to go on from the log.
    CATALOG_SNAPSHOTS_RECEIVED = "lakewright_catalog_snapshots_received_total" Counter;
    /// When the newest backup of the catalog was written, in seconds since 1970; on nodes that lead
    /// or have led.
    CATALOG_BACKUP = "lakewright_catalog_backup_written_at" Gauge;
    /// Backups of the catalog that could not be written.
    CATALOG_BACKUP_FAILURES = "lakewright_catalog_backup_failures_total" Counter;
    /// Commands that wait for the catalog.
    CATALOG_QUEUE = "lakewright_catalog_queue_length" Gauge;
    /// Flushes of the catalog's log to disk.
    CATALOG_FSYNCS = "lakewright_catalog_log_fsyncs_total" Counter;
    /// The node that leads the cluster, as this one knows it; 0: none.
    CLUSTER_LEADER = "lakewright_cluster_leader" Gauge;
    /// Nodes of the cluster, as this one knows it. Labels: state (active, draining, dead).
    CLUSTER_NODES = "lakewright_cluster_nodes" Gauge;
    /// Entries of the catalog's log that a node has still to get; on the leader, 0 elsewhere.
    /// Labels: node.
    CLUSTER_BEHIND = "lakewright_cluster_behind_entries" Gauge;
    /// Shards and buckets of Silver tables that no node may take; on the leader, 0 elsewhere.
    CLUSTER_UNPLACED = "lakewright_cluster_unplaced_units" Gauge;
    /// Batches sent to the nodes that merge them, which read Bronze instead of those that they have
    /// not taken. Labels: outcome (taken, refused, lost, late).
    EXCHANGE_PARCELS = "lakewright_exchange_parcels_total" Counter;
    /// Bytes of these batches, as in memory. Labels: outcome.
    EXCHANGE_BYTES = "lakewright_exchange_bytes_total" Counter;
    /// Alerts sent to webhooks. Labels: tenant, webhook, outcome (delivered, failed, given_up).
    WEBHOOK_DELIVERIES = "lakewright_webhook_deliveries_total" Counter;
    /// When a certificate in use ends, in seconds since 1970. Labels: file.
    CERTIFICATE_END = "lakewright_certificate_expiration_timestamp_seconds" Gauge;
    /// Days until a certificate in use ends. Labels: file.
    CERTIFICATE_DAYS = "lakewright_certificate_days_left" Gauge;
    /// Queries begun. Labels: tenant.
    QUERIES = "lakewright_queries_total" Counter;
    /// Queries that failed. Labels: tenant.
    QUERY_FAILURES = "lakewright_query_failures_total" Counter;
    /// Rows answered. Labels: tenant.
    QUERY_ROWS = "lakewright_query_rows_total" Counter;
    /// Bytes answered, as in memory. Labels: tenant.
    QUERY_BYTES = "lakewright_query_bytes_total" Counter;
    /// Seconds that a query took. Labels: tenant.
    QUERY_SECONDS = "lakewright_query_seconds" Histogram;
    /// Calls to the object store by their end. Labels: op, outcome.
    OBJECT_STORE_CALLS = "lakewright_object_store_calls_total" Counter;
    /// Bytes to and from the object store. Labels: op.
    OBJECT_STORE_BYTES = "lakewright_object_store_bytes_total" Counter;
    /// Seconds that a call to the object store took. Labels: op.
    OBJECT_STORE_SECONDS = "lakewright_object_store_seconds" Histogram;
}

#[cfg(test)]
mod tests {
    //! Tests of the list of metrics.

    use std::collections::HashSet;

    use super::*;

    #[test]
    fn names_are_unique_and_follow_prometheus() {
        let mut seen = HashSet::new();
        for m in METRICS {
            assert!(seen.insert(m.name), "{} stands twice", m.name);
            assert!(
                m.name.starts_with("lakewright_")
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
