//! Defines and records this crate's metrics.

use std::time::Duration;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Connectors, Tenants};
use lakewright_catalog::records::{Shard, Table, Webhook, WebhookOutcome};
use lakewright_catalog::usage::Usage;
use lakewright_proto::{ConnectorId, TenantId};
use metrics::{Label, counter, gauge, histogram};

use crate::pipeline::verdict::reject::{Reason, ReasonCounts};
use crate::services::Services;

/// Records committed to Bronze.
pub const RECORDS: &str = "lakewright_records_total";
/// Payload bytes committed to Bronze.
pub const BYTES: &str = "lakewright_bytes_total";
/// Dead letters committed, by reason.
pub const REJECTED: &str = "lakewright_rejected_records_total";
/// Commit latency in seconds.
pub const COMMIT_SECONDS: &str = "lakewright_commit_seconds";
/// Records merged into Silver.
pub const MERGED: &str = "lakewright_merged_records_total";
/// Bronze commits that a merge had to reread because the handover was lost.
pub const READ_AGAIN: &str = "lakewright_merge_read_again_total";
/// Seconds to merge one Bronze commit.
pub const MERGE_SECONDS: &str = "lakewright_merge_seconds";
/// Key buckets merged, by outcome.
pub const KEY_BUCKETS: &str = "lakewright_key_bucket_merges_total";
/// Splits of large inputs, by stage and outcome.
pub const SPLITS: &str = "lakewright_splits_total";
/// Silver commits.
pub const SILVER_COMMITS: &str = "lakewright_silver_commits_total";
/// Children restarted after a failure.
pub const RESTARTS: &str = "lakewright_restarts_total";
/// Children that failed permanently or exceeded the restart limit.
pub const BROKEN: &str = "lakewright_broken_total";
/// Bytes of credit in use on the node.
pub const CREDIT: &str = "lakewright_credit_in_use_bytes";
/// Bytes of credit in use by a tenant.
pub const TENANT_CREDIT: &str = "lakewright_tenant_credit_in_use_bytes";
/// Bronze commits waiting to be merged.
pub const LAG: &str = "lakewright_silver_lag_commits";
/// Running heavy jobs of one kind.
pub const TURNS_USED: &str = "lakewright_turns_used";
/// The limit on concurrent heavy jobs of one kind.
pub const TURNS_LIMIT: &str = "lakewright_turns_limit";

/// Webhook delivery attempts, by outcome.
pub const DELIVERIES: &str = "lakewright_webhook_deliveries_total";

/// File entries moved from the catalog into manifests.
pub const FOLDED: &str = "lakewright_folded_files_total";

/// Orphaned objects deleted.
pub const ORPHANS: &str = "lakewright_orphans_deleted_total";

/// Small files of append-only tables replaced by repacking.
pub const REPACKED: &str = "lakewright_repacked_files_total";

/// A tenant's object store usage in bytes, by layer.
pub const STORAGE: &str = "lakewright_tenant_storage_bytes";

/// Labels a tenant by slug, which is easier to query, or by ID if it was deleted.
fn tenant(services: &Services, id: TenantId) -> Label {
    let tenant = services.catalog.view().get::<Tenants>(&id).ok().flatten();
    Label::new("tenant", tenant.map_or_else(|| id.to_string(), |t| t.slug))
}

fn connector(services: &Services, tenant: TenantId, id: ConnectorId) -> Label {
    let connector = services.catalog.view().get::<Connectors>(&(tenant, id)).ok().flatten();
    Label::new("connector", connector.map_or_else(|| id.to_string(), |c| c.name))
}

fn of_table(services: &Services, table: &Table) -> Vec<Label> {
    vec![tenant(services, table.tenant_id), Label::new("table", table.name.clone())]
}

pub(crate) fn bronze_commit(
    services: &Services,
    shard: &Shard,
    records: u64,
    bytes: u64,
    reasons: ReasonCounts,
    took: Duration,
) {
    let mut labels = vec![
        tenant(services, shard.tenant_id),
        connector(services, shard.tenant_id, shard.connector_id),
    ];
    counter!(RECORDS, labels.clone()).increment(records);
    counter!(BYTES, labels.clone()).increment(bytes);
    rejected(&labels, reasons);
    labels.push(Label::new("layer", "bronze"));
    histogram!(COMMIT_SECONDS, labels).record(took.as_secs_f64());
    credit(services);
    tenant_credit(services, shard.tenant_id);
}

fn rejected(connector: &[Label], counts: ReasonCounts) {
    for (reason, count) in Reason::ALL.into_iter().zip(counts.0) {
        let mut labels = connector.to_vec();
        labels.push(Label::new("reason", reason.as_str()));
        counter!(REJECTED, labels).increment(count);
    }
}

pub(crate) fn silver_commit(services: &Services, table: &Table, took: Duration) {
    let mut labels = of_table(services, table);
    counter!(SILVER_COMMITS, labels.clone()).increment(1);
    labels.push(Label::new("layer", "silver"));
    histogram!(COMMIT_SECONDS, labels).record(took.as_secs_f64());
    tenant_credit(services, table.tenant_id);
}

pub(crate) fn merged(services: &Services, table: &Table, records: u64, took: Duration) {
    let labels = of_table(services, table);
    counter!(MERGED, labels.clone()).increment(records);
    // Initialize to zero, or `increase()` would miss the first event.
    counter!(READ_AGAIN, labels.clone()).increment(0);
    counter!(ORPHANS, labels.clone()).increment(0);
    histogram!(MERGE_SECONDS, labels).record(took.as_secs_f64());
}

pub(crate) fn key_bucket(services: &Services, table: &Table, outcome: &'static str) {
    let mut labels = of_table(services, table);
    labels.push(Label::new("outcome", outcome));
    counter!(KEY_BUCKETS, labels).increment(1);
}

pub(crate) fn split(services: &Services, of: TenantId, stage: &'static str, outcome: &'static str) {
    let labels = [tenant(services, of), Label::new("stage", stage), Label::new("outcome", outcome)];
    counter!(SPLITS, labels.to_vec()).increment(1);
}

pub(crate) fn read_again(services: &Services, table: &Table) {
    counter!(READ_AGAIN, of_table(services, table)).increment(1);
}

pub(crate) fn restarted(
    services: &Services,
    what: &'static str,
    of: TenantId,
    id: Option<ConnectorId>,
) {
    counter!(RESTARTS, child(services, what, of, id)).increment(1);
}

pub(crate) fn broken(
    services: &Services,
    what: &'static str,
    of: TenantId,
    id: Option<ConnectorId>,
) {
    counter!(BROKEN, child(services, what, of, id)).increment(1);
}

/// Initializes a connector's counters to zero, since rates need a first sample.
pub(crate) fn announce(services: &Services, of: TenantId, id: ConnectorId) {
    let labels = vec![tenant(services, of), connector(services, of, id)];
    counter!(RECORDS, labels.clone()).increment(0);
    rejected(&labels, ReasonCounts::default());
    counter!(BYTES, labels).increment(0);
    for what in ["connector", "shard"] {
        announce_child(services, what, of, Some(id));
    }
}

/// Initializes an actor's failure counters to zero.
pub(crate) fn announce_child(
    services: &Services,
    what: &'static str,
    of: TenantId,
    id: Option<ConnectorId>,
) {
    let labels = child(services, what, of, id);
    counter!(RESTARTS, labels.clone()).increment(0);
    counter!(BROKEN, labels).increment(0);
}

/// Initializes a webhook's counters to zero.
pub(crate) fn announce_webhook(services: &Services, webhook: &Webhook) {
    for outcome in ["delivered", "failed", "given_up"] {
        counter!(DELIVERIES, of_webhook(services, webhook, outcome)).increment(0);
    }
}

fn of_webhook(services: &Services, webhook: &Webhook, outcome: &'static str) -> Vec<Label> {
    vec![
        tenant(services, webhook.tenant_id),
        Label::new("webhook", webhook.name.clone()),
        Label::new("outcome", outcome),
    ]
}

fn child(
    services: &Services,
    what: &'static str,
    of: TenantId,
    id: Option<ConnectorId>,
) -> Vec<Label> {
    let mut labels = vec![tenant(services, of), Label::new("what", what)];
    labels.extend(id.map(|id| connector(services, of, id)));
    labels
}

pub(crate) fn credit(services: &Services) {
    gauge!(CREDIT).set(services.credit.in_use() as f64);
}

/// Records the running jobs of one kind and their limit.
pub fn turns(work: &'static str, (used, limit): (usize, usize)) {
    gauge!(TURNS_USED, "work" => work).set(used as f64);
    gauge!(TURNS_LIMIT, "work" => work).set(limit as f64);
}

/// Records a tenant's credit usage.
pub(crate) fn tenant_credit(services: &Services, of: TenantId) {
    gauge!(TENANT_CREDIT, vec![tenant(services, of)]).set(services.credit.in_use_by(of) as f64);
}

pub(crate) fn delivery(services: &Services, webhook: &Webhook, what: &WebhookOutcome) {
    let outcome = match what {
        WebhookOutcome::Delivered => "delivered",
        WebhookOutcome::Passed => return,
        WebhookOutcome::GivenUp { .. } => "given_up",
        WebhookOutcome::Failed { .. } => "failed",
    };
    counter!(DELIVERIES, of_webhook(services, webhook, outcome)).increment(1);
}

pub(crate) fn lag(services: &Services, table: &Table, commits: usize) {
    gauge!(LAG, of_table(services, table)).set(commits as f64);
    tenant_credit(services, table.tenant_id);
}

pub(crate) fn storage(services: &Services, of: TenantId, usage: &Usage) {
    let labels = |state| {
        vec![
            tenant(services, of),
            Label::new("layer", usage.layer.clone()),
            Label::new("state", state),
        ]
    };
    gauge!(STORAGE, labels("current")).set(usage.bytes.saturating_sub(usage.replaced_bytes) as f64);
    gauge!(STORAGE, labels("replaced")).set(usage.replaced_bytes as f64);
}

pub(crate) fn folded(services: &Services, of: TenantId, files: u64) {
    counter!(FOLDED, vec![tenant(services, of)]).increment(files);
}

pub(crate) fn orphans(services: &Services, table: &Table, deleted: u64) {
    counter!(ORPHANS, of_table(services, table)).increment(deleted);
}

pub(crate) fn repacked(services: &Services, table: &Table, files: u64) {
    counter!(REPACKED, of_table(services, table)).increment(files);
}
