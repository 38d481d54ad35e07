//! `system.runs` and `system.audit`, streamed newest first.

use std::collections::HashMap;
use std::sync::Arc;

use arrow_array::RecordBatch;
use datafusion::error::Result as DfResult;
use datafusion::physical_plan::ExecutionPlan;
use lakewright_catalog::keyspace::{Connectors, Runs};
use lakewright_catalog::records::{AuditEntry, Run, RunStatus};
use lakewright_catalog::{Read, WaitReason};
use lakewright_proto::{ConnectorId, RunId};
use lakewright_storage::error::Result;
use lakewright_storage::table::OutcomeCounts;
use uuid::Uuid;

use super::cells::Kind::{Flag, Number, Text, Time};
use super::cells::{Cell, Kind, batch, maybe, maybe_number, number, text, word};
use super::pages::{ROWS, ScanRequest, of_catalog, plan};
use crate::execution::table::prune::{Bounds, equal};
use crate::relations::scope::Scope;

pub(crate) const RUN_COLUMNS: &[(&str, Kind)] = &[
    ("run_id", Text),
    ("connector_id", Text),
    ("connector", Text),
    ("entity", Text),
    ("mode", Text),
    ("status", Text),
    ("trigger", Text),
    ("replay_of", Text),
    ("started_at", Time),
    ("ended_at", Time),
    ("commits", Number),
    ("read", Number),
    ("accepted", Number),
    ("rejected", Number),
    ("unmapped", Number),
    ("flagged", Number),
    ("warned", Number),
    ("bytes", Number),
    ("inserted", Number),
    ("updated", Number),
    ("deleted", Number),
    ("unchanged", Number),
    ("stale", Number),
    ("exact", Flag),
    ("error", Text),
    ("waits_for", Text),
    ("waits_since", Time),
];

pub(crate) const AUDIT_COLUMNS: &[(&str, Kind)] = &[
    ("at", Time),
    ("principal", Text),
    ("action", Text),
    ("done", Flag),
    ("refused", Text),
    ("command_id", Text),
    ("changes", Text),
];

/// Returns the scan plan for runs, whose IDs increase with request time.
pub(crate) fn runs(scope: Scope, request: &ScanRequest<'_>) -> DfResult<Arc<dyn ExecutionPlan>> {
    let only = equal("run_id", request.filters);
    plan(request, None, move || {
        let scope = scope.clone();
        let only = only.clone();
        let begin = move || {
            let names = scope
                .catalog
                .view()
                .scan::<Connectors>(&scope.tenant)?
                .into_iter()
                .map(|((_, id), c)| (id, c.name))
                .collect();
            // A malformed ID matches no run.
            let range = match only {
                Some(id) => id.parse::<RunId>().ok().map(|id| (id, id)),
                None => Some((RunId(Uuid::nil()), RunId(Uuid::max()))),
            };
            Ok(RunReader { scope, names, range })
        };
        of_catalog(begin, RunReader::page)
    })
}

struct RunReader {
    scope: Scope,
    names: HashMap<ConnectorId, String>,
    /// The inclusive range of unread IDs.
    range: Option<(RunId, RunId)>,
}

impl RunReader {
    fn page(&mut self) -> Result<Option<RecordBatch>> {
        let catalog = self.scope.catalog.clone();
        let view = catalog.view();
        let tenant = self.scope.tenant;
        let mut rows = Vec::new();
        while let (true, Some((lowest, highest))) = (rows.len() < ROWS, self.range) {
            let previous = view
                .previous::<Runs>(&tenant, &(tenant, highest))?
                .filter(|((_, id), _)| *id >= lowest);
            let Some(((_, id), run)) = previous else {
                self.range = None;
                break;
            };
            self.range =
                id.0.as_u128()
                    .checked_sub(1)
                    .map(|before| (lowest, RunId(Uuid::from_u128(before))));
            let waits = view.wait_reason(&run)?;
            rows.push(self.row(run, waits.as_ref()));
        }
        if rows.is_empty() {
            return Ok(None);
        }
        batch(RUN_COLUMNS, &rows).map(Some)
    }

    fn row(&self, r: Run, waits: Option<&WaitReason>) -> Vec<Cell> {
        let mut o = OutcomeCounts::default();
        r.ledger.values().for_each(|l| o.add(&l.outcomes));
        let exact = matches!(r.status, RunStatus::Succeeded).then(|| r.is_exact());
        let c = r.counts;
        vec![
            text(r.id),
            text(r.connector_id),
            maybe(self.names.get(&r.connector_id)),
            text(&r.entity),
            word(&r.mode),
            word(&r.status),
            text(&r.trigger),
            maybe(r.replay_of),
            number(r.started_at),
            maybe_number(r.ended_at),
            number(r.commits),
            number(c.read),
            number(c.accepted),
            number(c.rejected),
            number(c.unmapped),
            number(c.flagged),
            number(c.warned),
            number(c.bytes),
            number(o.inserted),
            number(o.updated),
            number(o.deleted),
            number(o.unchanged),
            number(o.stale),
            exact.map_or(Cell::Null, Cell::Flag),
            maybe(r.error.as_ref()),
            maybe(waits.map(|w| &w.why)),
            maybe_number(waits.and_then(|w| w.since)),
        ]
    }
}

/// Returns the scan plan for the audit log, bounded by any filters on `at`.
pub(crate) fn audit(scope: Scope, request: &ScanRequest<'_>) -> DfResult<Arc<dyn ExecutionPlan>> {
    let (low, high) = Bounds::of("at", request.filters).range();
    plan(request, Some("at"), move || {
        let entries = AuditReader {
            scope: scope.clone(),
            low,
            before: u64::try_from(high).map_or(0, |high| high.saturating_add(1)),
        };
        of_catalog(move || Ok(entries), AuditReader::page)
    })
}

struct AuditReader {
    scope: Scope,
    low: i64,
    before: u64,
}

impl AuditReader {
    fn page(&mut self) -> Result<Option<RecordBatch>> {
        let mut entries =
            self.scope.catalog.view().audit(Some(self.scope.tenant), self.before, ROWS)?;
        // Resume before the oldest entry. An empty page ends the scan.
        self.before = entries.last().map_or(0, |a| a.at as u64);
        entries.retain(|a| a.at >= self.low);
        let row = |a: AuditEntry| {
            let refusal = a.refusal();
            let done = Cell::Flag(refusal.is_none());
            vec![
                number(a.at),
                text(a.principal),
                text(a.action),
                done,
                maybe(refusal),
                text(a.command),
                maybe(Some(a.changes).filter(|changes| !changes.is_empty())),
            ]
        };
        let rows: Vec<Vec<Cell>> = entries.into_iter().map(row).collect();
        if rows.is_empty() {
            return Ok(None);
        }
        batch(AUDIT_COLUMNS, &rows).map(Some)
    }
}
