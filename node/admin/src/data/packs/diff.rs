//! Pack diff and schema drift RPCs.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_marts::diff::{
    ColumnDiff, DiffRequest, EntityDiff, MartDiff, MetricDiff, Numbers, Progress, Report,
    RuleChange, Verdict, diff,
};
use lakewright_marts::drift::{Drift, drift};
use lakewright_marts::{Candidate, Proposal};
use lakewright_proto::{Error, ErrorCode, boxed};
use lakewright_server::auth::Action;
use lakewright_storage::silver::rebuild::samples::RowChange;
use tokio::sync::{mpsc, oneshot, watch};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Request;

use super::PackHandler;
use super::review::Requested;
use crate::access::not_found;
use crate::convert;
use crate::follow::{StreamItem, failure, follow};

/// Default records per entity for a diff.
const RECORDS: u64 = 1_000_000;
/// Default records per entity for a drift check.
const DRIFT_RECORDS: u64 = 20_000;

impl PackHandler {
    pub(crate) async fn diff_pack(
        &self,
        request: Request<pb::DiffPackRequest>,
    ) -> Result<ReceiverStream<StreamItem<pb::DiffPackProgress>>, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManagePacks)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let Requested { hash, pack, notices } = self.requested(tenant, &r.pack, r.files)?;
        let turn = self.verifications.acquire_verify_permit(tenant).await?;
        let proposal = Proposal::of(tenant, &Candidate::new(self.base.services(), tenant, &pack)?);
        let definitions = self.definition_changes(&proposal).await?;
        let ask =
            DiffRequest { proposal, records: if r.records == 0 { RECORDS } else { r.records } };
        let (sender, updates) = mpsc::channel(4);
        let services = Arc::clone(self.base.services());
        let options = self.base.engine().options().clone();
        self.base.services().work.spawn(async move {
            let work =
                |progress: Arc<_>| async move { diff(&services, &options, &ask, &progress).await };
            let last = |update, report| pb::DiffPackProgress {
                report: Some(pb::DiffPackReport {
                    pack: hash,
                    definitions,
                    notices,
                    ..message(report)
                }),
                ..update
            };
            follow("comparison", turn, sender, progress, work, last).await;
        });
        Ok(ReceiverStream::new(updates))
    }

    /// Runs a diff without reporting its progress.
    #[boxed]
    pub(crate) async fn diff_quietly(
        &self,
        proposal: &Proposal,
    ) -> Result<pb::DiffPackReport, Error> {
        let turn = self.verifications.acquire_verify_permit(proposal.tenant).await?;
        let ask = DiffRequest { proposal: proposal.clone(), records: RECORDS };
        let services = Arc::clone(self.base.services());
        let options = self.base.engine().options().clone();
        // Dropping the receiver stops the diff, which then deletes its scratch files.
        let (progress, _receiver) = watch::channel(Progress::default());
        let (sender, result) = oneshot::channel();
        self.base.services().work.spawn(async move {
            let report = diff(&services, &options, &ask, &progress).await;
            drop(turn);
            // The caller may have disconnected.
            let _ = sender.send(report);
        });
        let report = result
            .await
            .map_err(|_| Error::new(ErrorCode::Unavailable, "the comparison was interrupted"))?;
        report.map(message).map_err(|e| failure("comparison", e))
    }

    pub(crate) async fn get_pack_drift(
        &self,
        request: Request<pb::GetPackDriftRequest>,
    ) -> Result<pb::GetPackDriftResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManagePacks)?;
        let r = request.into_inner();
        let entity = Some(r.entity.as_str()).filter(|e| !e.is_empty());
        let records = if r.records == 0 { DRIFT_RECORDS } else { r.records };
        let drifts =
            drift(self.base.services(), self.base.engine(), caller.tenant.id, entity, records)
                .await;
        let drifts = drifts.map_err(|e| failure("drift check", e))?;
        if let Some(name) = entity.filter(|_| drifts.is_empty()) {
            return Err(not_found(format_args!("entity {name:?} in the tenant's packs")));
        }
        Ok(pb::GetPackDriftResponse { entities: drifts.into_iter().map(drift_message).collect() })
    }
}

fn progress(p: &Progress) -> pb::DiffPackProgress {
    pb::DiffPackProgress { entity: p.entity.clone(), records: p.records, of: p.of, report: None }
}

fn message(report: Report) -> pb::DiffPackReport {
    pb::DiffPackReport {
        pinned: report.pinned.unwrap_or_default(),
        entities: report.entities.into_iter().map(entity).collect(),
        marts: report.marts.into_iter().map(mart).collect(),
        metrics: report.metrics.into_iter().map(metric).collect(),
        ..Default::default()
    }
}

fn metric(MetricDiff { metric, month, before, after, failed }: MetricDiff) -> pb::MetricDiff {
    let before = before.unwrap_or_default();
    let after = after.unwrap_or_default();
    pb::MetricDiff { metric, month, before, after, failed }
}

fn entity(d: EntityDiff) -> pb::EntityDiff {
    let mut columns: Vec<_> = d
        .sampled
        .columns
        .into_iter()
        .map(|(column, rows)| pb::ColumnCount { column, rows })
        .collect();
    columns.sort_by_key(|c| std::cmp::Reverse(c.rows));
    pb::EntityDiff {
        entity: d.entity,
        table: d.table,
        refused: d.refused.join("; "),
        rebuilt: d.is_rebuilt,
        looked_up: d.lookups_changed,
        records: d.records,
        of: d.of,
        rows_before: d.rows.0,
        rows_after: d.rows.1,
        added: d.differences.inserted,
        vanished: d.differences.deleted,
        changed: d.differences.updated,
        compared: d.sampled.compared,
        columns,
        rows: d.sampled.rows.into_iter().map(row).collect(),
        rules: d.judged.changes().map(rule).collect(),
        accepted_before: d.judged.before.accepted,
        accepted_after: d.judged.after.accepted,
        rejected_before: d.judged.before.rejected,
        rejected_after: d.judged.after.rejected,
    }
}

fn row(r: RowChange) -> pb::RowDiff {
    let values = r
        .columns
        .into_iter()
        .map(|c| pb::ValueDiff { column: c.column, before: c.before, after: c.after })
        .collect();
    pb::RowDiff { kind: r.kind.to_owned(), key: r.key, key_scope: r.scope, values }
}

fn rule((verdict, rule, change): (Verdict, &str, &RuleChange)) -> pb::RuleDiff {
    let verdict = match verdict {
        Verdict::Rejected => "rejected",
        Verdict::Flagged => "flagged",
        Verdict::Warned => "warned",
    };
    pb::RuleDiff {
        verdict: verdict.to_owned(),
        rule: rule.to_owned(),
        before: change.before,
        after: change.after,
        newly: change.newly,
        newly_keys: change.newly_keys.clone(),
        no_longer: change.no_longer,
        no_longer_keys: change.no_longer_keys.clone(),
    }
}

fn mart(m: MartDiff) -> pb::MartDiff {
    let numbers = |n: Numbers| pb::ColumnNumbers {
        filled: n.filled,
        sum: n.sum,
        least: n.least,
        largest: n.largest,
    };
    let column = |c: ColumnDiff| pb::MartColumnDiff {
        column: c.column,
        before: c.before.map(numbers),
        after: c.after.map(numbers),
    };
    pb::MartDiff {
        mart: m.mart,
        failed: m.failed,
        rows_before: m.rows.0,
        rows_after: m.rows.1,
        columns: m.columns.into_iter().map(column).collect(),
    }
}

fn drift_message(d: Drift) -> pb::EntityDrift {
    let unnamed = d.unnamed.into_iter().map(|f| pb::UnnamedField {
        path: f.path,
        records: f.records,
        first_seen: Some(convert::time(f.first_seen)),
        last_seen: Some(convert::time(f.last_seen)),
        example: f.example,
    });
    let missing = d.missing.into_iter().map(|f| pb::MissingField {
        column: f.column,
        path: f.path,
        last_seen: f.last_seen.map(convert::time),
        records_since: f.records_since,
    });
    pb::EntityDrift {
        entity: d.entity,
        table: d.table,
        records: d.records,
        of: d.of,
        since: d.since.map(convert::time),
        unnamed: unnamed.collect(),
        more: d.is_cut,
        missing: missing.collect(),
    }
}
