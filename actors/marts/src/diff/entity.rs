//! Diffs one entity by validating its records with both pack versions and rebuilding its table.

use std::sync::Arc;

use lakewright_actors::error::WorkError;
use lakewright_actors::packs::tables::EntityPlan;
use lakewright_actors::pipeline::PipelineOutput;
use lakewright_actors::supervision::merge::from_bronze::revalidate;
use lakewright_catalog::command::TableSpec;
use lakewright_catalog::records::{BronzeCommit, BronzeSource};
use lakewright_proto::CommitSeq;
use lakewright_storage::pack::{Entity, Pack};
use lakewright_storage::silver::MergeBatch;
use lakewright_storage::silver::rebuild::Rebuild;
use lakewright_storage::silver::rebuild::compare::Side;
use lakewright_storage::silver::rebuild::differences::{Differences, write_differences};
use lakewright_storage::silver::rebuild::samples::{Sampled, Samples};
use lakewright_storage::table::BucketState;

use super::rule_outcomes::RuleOutcomes;
use super::tables::context;
use super::window::Window;
use super::{Job, Progress, Versions};
use crate::proposal::planned;

/// The effect of a pack version on one entity.
#[derive(Clone, Debug, Default)]
pub struct EntityDiff {
    /// The entity.
    pub entity: String,
    /// Its Silver table.
    pub table: String,
    /// The reasons that the change is not allowed, if any.
    pub refused: Vec<String>,
    /// Whether pinning the version rebuilds the table. Otherwise existing rows are unchanged until
    /// `table rebuild`.
    pub is_rebuilt: bool,
    /// Whether pinning the version recomputes lookup columns.
    pub lookups_changed: bool,
    /// Records that were checked.
    pub records: u64,
    /// The total number of Bronze records in the entity's streams.
    pub of: u64,
    /// Row counts before and after, for the checked records.
    pub rows: (u64, u64),
    /// Counts of inserted, deleted and updated rows.
    pub differences: Differences,
    /// A sample of the differing rows.
    pub sampled: Sampled,
    /// Changes in rule outcomes.
    pub judged: RuleOutcomes,
}

impl EntityDiff {
    pub(super) fn refused(entity: &Entity, plan: &EntityPlan) -> Self {
        let name = entity.name().to_owned();
        let table = entity.table().to_owned();
        Self {
            entity: name,
            table,
            refused: plan.refused(),
            of: plan.history.records,
            ..Self::default()
        }
    }
}

/// The trial rebuilds of both sides, with their rule outcomes.
struct TrialBuild<'a> {
    entity: &'a str,
    /// The new version, then the old one, if it has the entity.
    packs: Vec<Arc<Pack>>,
    after: Rebuild,
    /// `None` if the live table serves as the baseline.
    before: Option<Rebuild>,
    judged: RuleOutcomes,
    records: u64,
}

impl Job<'_> {
    pub(super) async fn entity(
        &mut self,
        versions: &Versions,
        entity: &Entity,
        plan: &EntityPlan,
        (changes, rows): (&TableSpec, &TableSpec),
    ) -> Result<EntityDiff, WorkError> {
        let services = self.services;
        let store = &self.store;
        let tenant = self.ask.proposal.tenant;
        let hash = versions.new.hash();
        let live = self.pinned.tables.get(entity.table());
        let upto = live.map_or(self.pinned.head, |l| l.state.watermark);
        let window = Window::newest(services, tenant, entity.streams(), upto, self.ask.records)?;
        let old = versions.old.as_ref().and_then(|pack| {
            Some((pack, pack.entities().iter().find(|e| e.name() == entity.name())?))
        });
        // The live table is the baseline unless it covers more records or is being rebuilt.
        let is_live = window.is_whole() && live.is_some_and(|l| l.table.pending_rebuild.is_none());
        let settled = !is_live || live.is_some_and(|l| l.settled);

        let rows = planned(tenant, rows, hash, live.map(|l| &l.table));
        let changes = planned(tenant, changes, hash, live.map(|l| &l.changes.table));
        let lookups = self.after.lookups(store, &self.pinned, entity, settled);
        let new_context = context(services, store, entity, (&rows, &changes), lookups)?;
        let before = match (live, old) {
            (Some(live), Some((_, old))) if !is_live => {
                let lookups = self.before.lookups(store, &self.pinned, old, true);
                Some(Rebuild::with_changes(context(
                    services,
                    store,
                    old,
                    (&live.table, &live.changes.table),
                    lookups,
                )?))
            }
            _ => None,
        };
        let packs =
            std::iter::once(&versions.new).chain(old.map(|(pack, _)| pack)).cloned().collect();
        let after = Rebuild::new(new_context.clone());
        let mut trial = TrialBuild {
            entity: entity.name(),
            packs,
            after,
            before,
            judged: RuleOutcomes::default(),
            records: 0,
        };
        self.read(&window, &mut trial).await?;

        let (mut state, _) = trial.after.finish().await?;
        state.watermark = upto;
        let (old_state, old_changes) = match (trial.before, live) {
            (Some(before), _) => before.finish_with_changes().await?,
            (None, Some(live)) if is_live => {
                (live.state.clone(), live.changes.files.iter().map(|f| f.file.clone()).collect())
            }
            _ => (BucketState::default(), Vec::new()),
        };
        let sides = (
            Side { context: &new_context, state: &old_state },
            Side { context: &new_context, state: &state },
        );
        let mut samples = Samples::default();
        let (differences, files) =
            write_differences(sides.0, sides.1, &new_context, &mut |old, new| {
                samples.meet(old, new)
            })
            .await?;
        let diff = EntityDiff {
            entity: entity.name().to_owned(),
            table: entity.table().to_owned(),
            refused: Vec::new(),
            is_rebuilt: plan.rebuild.is_some(),
            lookups_changed: plan.lookups_changed,
            records: trial.records,
            of: window.of,
            rows: (old_state.live_rows, state.live_rows),
            differences,
            sampled: samples.read(sides.0, sides.1).await?,
            judged: trial.judged,
        };
        let version = self.pinned.version;
        if let Some(live) = live {
            self.before.put(
                version,
                live.table.clone(),
                old_state,
                live.changes.table.clone(),
                old_changes.clone(),
            );
        }
        self.after.put(
            version,
            rows,
            state,
            changes,
            old_changes.into_iter().chain(files).collect(),
        );
        Ok(diff)
    }

    /// Checks and merges all records of a window.
    async fn read(&self, window: &Window, trial: &mut TrialBuild<'_>) -> Result<(), WorkError> {
        let mut after = CommitSeq(0);
        while let Some((page, next)) = window.page(self.services, after)? {
            for commit in page {
                trial.take(self, window, &commit).await?;
                let of = window.of.min(self.ask.records);
                self.progress_tx.send_replace(Progress {
                    entity: trial.entity.to_owned(),
                    records: trial.records,
                    of,
                });
            }
            after = next;
        }
        Ok(())
    }
}

impl TrialBuild<'_> {
    async fn take(
        &mut self,
        job: &Job<'_>,
        window: &Window,
        commit: &BronzeCommit,
    ) -> Result<(), WorkError> {
        // Replayed dead letters are merged again, but were already counted when first read.
        let is_read = matches!(commit.source, BronzeSource::Read { .. });
        let mut new_batches = Vec::new();
        let mut old_batches = Vec::new();
        let entity = self.entity;
        let judged = &mut self.judged;
        let records = &mut self.records;
        let keeps = self.before.is_some();
        let take = |outputs: Vec<PipelineOutput>| {
            let mut outputs = outputs.into_iter();
            let Some(new) = outputs.next() else { return };
            let old = outputs.next();
            if is_read {
                judged.compare(entity, old.as_ref(), &new);
                *records += new.counts.read;
            }
            new_batches.extend(batches(entity, new));
            old_batches
                .extend(old.filter(|_| keeps).into_iter().flat_map(|old| batches(entity, old)));
        };
        revalidate(job.services, commit, &window.offsets(commit), &self.packs, take).await?;
        self.after.apply(commit.seq, new_batches).await?;
        if let Some(before) = &mut self.before {
            before.apply(commit.seq, old_batches).await?;
        }
        Ok(())
    }
}

fn batches(entity: &str, output: PipelineOutput) -> impl Iterator<Item = MergeBatch> + '_ {
    output.into_batches().filter(move |e| e.entity == entity).map(MergeBatch::from)
}
