//! Previews the effect of a [`Proposal`] on a tenant's definitions and records.
//!
//! Both versions validate the Bronze records, and the new one rebuilds the tables in a scratch
//! overlay of the lake. Rows, rule outcomes and marts are then compared. A diff never changes the
//! catalog or calls a source, and it deletes its scratch files.
//!
//! - [`mod@definitions`] compares what the versions define, which reads no records.
//! - [`window`] selects the Bronze records, and [`tables`] holds the tables of both sides.
//! - [`entity`] compares the rows and rule outcomes of one entity.
//! - [`marts`] compares mart results, and [`metrics`] the figures of metrics.

mod definitions;
mod entity;
mod marts;
mod metrics;
mod rule_outcomes;
mod tables;
pub mod window;

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::PackPins;
use lakewright_proto::boxed;
use lakewright_query::QueryOptions;
use lakewright_storage::object::Store;
use lakewright_storage::pack::{Entity, Pack};
use lakewright_storage::silver::rebuild::Scratch;
use tokio::sync::watch;

pub use self::definitions::{DefinitionChange, Outcome, definitions};
pub use self::metrics::MetricDiff;
pub use entity::EntityDiff;
pub use marts::{ColumnDiff, MartDiff, Numbers};
pub use rule_outcomes::{RuleChange, RuleOutcomes, Verdict};

use crate::proposal::Proposal;
use lakewright_actors::error::WorkError;
use lakewright_actors::reprocess::verify::clear_scratch;
use lakewright_actors::services::Services;
use tables::{Pinned, Tables};

/// A diff request.
#[derive(Clone)]
pub struct DiffRequest {
    /// The versions that are compared with the pinned ones.
    pub proposal: Proposal,
    /// The maximum number of recent records to check per entity.
    pub records: u64,
}

/// The progress of a diff.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The current entity, or empty while comparing marts.
    pub entity: String,
    /// The number of records checked so far.
    pub records: u64,
    /// The number of records to check.
    pub of: u64,
}

/// The result of a diff.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// The first of the pinned versions that are replaced, if any.
    pub pinned: Option<String>,
    /// Entities whose mappings or rules change.
    pub entities: Vec<EntityDiff>,
    /// Marts whose query or inputs change.
    pub marts: Vec<MartDiff>,
    /// Figures of metrics that change.
    pub metrics: Vec<MetricDiff>,
}

/// The pinned and the proposed version of a pack.
struct Versions {
    old: Option<Arc<Pack>>,
    new: Arc<Pack>,
}

/// The state of a running diff.
struct Job<'a> {
    services: &'a Arc<Services>,
    ask: &'a DiffRequest,
    progress_tx: &'a watch::Sender<Progress>,
    /// Reads from the lake and writes to scratch space.
    store: Store,
    pinned: Pinned,
    before: Tables,
    after: Tables,
}

/// Runs a diff and publishes its progress. Returns `Superseded` if all progress receivers are
/// dropped or the node stops. Scratch files are always deleted.
#[boxed]
pub async fn diff(
    services: &Arc<Services>,
    options: &QueryOptions,
    ask: &DiffRequest,
    progress_tx: &watch::Sender<Progress>,
) -> Result<Report, WorkError> {
    let scratch = Scratch::new(&services.store, services.node);
    let outcome = tokio::select! {
        outcome = Box::pin(compare(services, options, ask, &scratch, progress_tx)) => outcome,
        () = services.stop_merging.cancelled() => Err(WorkError::Superseded("the node is shutting down".into())),
        () = progress_tx.closed() => Err(WorkError::Superseded("the caller cancelled the request".into())),
    };
    clear_scratch(&scratch).await;
    outcome
}

async fn compare(
    services: &Arc<Services>,
    options: &QueryOptions,
    ask: &DiffRequest,
    scratch: &Scratch,
    progress_tx: &watch::Sender<Progress>,
) -> Result<Report, WorkError> {
    let Proposal { tenant, packs, .. } = &ask.proposal;
    let all = Vec::from_iter(packs.iter().flat_map(|proposed| proposed.pack.pack.entities()));
    let pinned = Pinned::now(services, *tenant, &all).await?;
    let before = Tables::default();
    let after = Tables::default();
    let mut job =
        Job { services, ask, progress_tx, store: scratch.overlay()?, pinned, before, after };
    let mut report = Report::default();
    let mut moved = BTreeSet::new();
    for candidate in packs {
        let pack = &candidate.pack.pack;
        let entities = candidate.pack.pack.entities();
        let hash = services.catalog.view().get::<PackPins>(&(*tenant, pack.name().to_owned()))?;
        let old = hash.as_ref().map(|hash| services.packs.pack(&services.catalog, hash));
        let versions = Versions { old: old.transpose()?, new: Arc::new(pack.clone()) };
        report.pinned = report.pinned.or(hash);
        // Each entity has two specs: its change table and its table. Lookup targets go first.
        let plans = &candidate.entities;
        let (specs, _) = candidate.tables.as_chunks::<2>();
        let mut all: Vec<_> = entities.iter().zip(plans).zip(specs).enumerate().collect();
        all.sort_by_key(|(_, ((entity, _), _))| depth(entities, entity));
        let mut diffs = Vec::new();
        for (place, ((entity, plan), specs)) in all {
            if !plan.refused().is_empty() {
                diffs.push((place, EntityDiff::refused(entity, plan)));
            } else if !plan.is_unchanged() || has_lookup_into(entity, &moved) {
                let specs = (&specs[0], &specs[1]);
                let diff = Box::pin(job.entity(&versions, entity, plan, specs)).await?;
                if diff.differences != Default::default() {
                    moved.insert(entity.table());
                }
                diffs.push((place, diff));
            }
        }
        diffs.sort_by_key(|(place, _)| *place);
        report.entities.extend(diffs.into_iter().map(|(_, diff)| diff));
    }
    (report.marts, report.metrics) = Box::pin(job.marts(options, &moved)).await?;
    Ok(report)
}

/// Returns the length of an entity's longest lookup chain. Lookups are acyclic.
fn depth(entities: &[Entity], entity: &Entity) -> usize {
    let steps = entity.lookups().iter().flat_map(|l| &l.steps);
    let into = steps.filter_map(|s| entities.iter().find(|e| e.table() == s.table));
    into.map(|e| 1 + depth(entities, e)).max().unwrap_or_default()
}

/// Returns whether an entity has a lookup into a changed table.
fn has_lookup_into(entity: &Entity, moved: &BTreeSet<&str>) -> bool {
    entity.lookups().iter().flat_map(|l| &l.steps).any(|s| moved.contains(s.table.as_str()))
}

#[cfg(test)]
mod tests;
