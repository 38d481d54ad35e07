//! Verifies a Silver table against Bronze. Each commit is revalidated with its own pack version and
//! merged into a scratch table, which is then compared with the live table row by row.

use std::collections::BTreeMap;
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{BronzeCommits, Buckets, SilverCommits};
use lakewright_catalog::records::{BronzeCommit, SilverCommit, Table};
use lakewright_proto::{Advise as _, CommitSeq, NodeId, ShardEpoch, Step, TableId, boxed};
use lakewright_storage::damage::check;
use lakewright_storage::keyindex::BlockCache;
use lakewright_storage::object::Store;
use lakewright_storage::silver::rebuild::carry::Carry;
use lakewright_storage::silver::rebuild::compare::{Comparison, Side, compare};
use lakewright_storage::silver::rebuild::verify as index;
use lakewright_storage::silver::rebuild::verify::Report as IndexReport;
use lakewright_storage::silver::rebuild::{Rebuild, Scratch};
use lakewright_storage::silver::{MergeBatch, SilverContext};
use lakewright_storage::table::{BucketState, OutcomeCounts};
use tokio::sync::watch;

use super::commits::{feeds, missed, rebuild_pack};
use super::rebuild::read;
use super::repair;
use super::selection::Selection;
use crate::error::WorkError;
use crate::services::Services;
use crate::supervision::merge::context::silver_context;
use crate::supervision::merge::from_bronze::Revalidation;

/// Commits read from the catalog at a time.
const PAGE: usize = 64;
/// The size of the scratch table's block cache, which is separate to protect live merges.
const BLOCKS: usize = 16 << 20;

/// The progress of a verification.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Progress {
    /// The last Bronze commit processed.
    pub commit: CommitSeq,
    /// The final commit to process.
    pub watermark: CommitSeq,
    /// Records processed.
    pub records: u64,
    /// Rows compared, counting both tables.
    pub compared: u64,
    /// Rows to compare; 0 while it is not known.
    pub to_compare: u64,
}

/// The result of a verification.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Report {
    /// The watermark of the verified snapshot.
    pub watermark: CommitSeq,
    /// Bronze commits processed.
    pub commits: u64,
    /// Records that they hold for the table.
    pub records: u64,
    /// The differences.
    pub comparison: Comparison,
}

/// A table snapshot. Its files are retained for a day after they are replaced.
struct Pinned {
    table: Table,
    state: BucketState,
    looked_up: BTreeMap<TableId, u64>,
}

/// Verifies a table, reporting to `progress`. Fails with `Superseded` if the receiver is dropped or
/// the node shuts down. The scratch table is always deleted.
#[boxed]
pub async fn verify_from_bronze(
    services: &Arc<Services>,
    table: TableId,
    progress: &watch::Sender<Progress>,
) -> Result<Report, WorkError> {
    let scratch = Scratch::new(&services.store, services.node);
    let outcome = tokio::select! {
        outcome = Box::pin(rebuild_and_compare(services, table, &scratch, progress)) => outcome,
        () = services.stop_merging.cancelled() => Err(WorkError::Superseded("the node is shutting down".into())),
        () = progress.closed() => Err(WorkError::Superseded("the client disconnected".into())),
    };
    clear_scratch(&scratch).await;
    outcome
}

/// Reads every object of a bucket. Describes the missing and damaged ones, and reports them.
async fn lost_objects(services: &Services, state: &BucketState) -> Result<Vec<String>, WorkError> {
    let mut faults = Vec::new();
    for (path, size) in repair::objects(state) {
        if let Some(fault) = check(&services.store, &path, Some(size)).await? {
            faults.push(format!("{path}: {fault}"));
            if let Err(e) = repair::report(services, &path).await {
                tracing::warn!(path, error = %e, "cannot record a damaged object");
            }
        }
    }
    Ok(faults)
}

/// Verifies each bucket's checksums, and compares its live rows with its key index. Fails with
/// `Superseded` if the node shuts down or `cancelled` completes.
pub async fn verify_index(
    services: &Arc<Services>,
    table: TableId,
    cancelled: impl Future<Output = ()>,
) -> Result<IndexReport, WorkError> {
    let scratch = Scratch::new(&services.store, services.node);
    let work = async {
        let table = services.catalog.view().table(table)?;
        let mut report = IndexReport::default();
        for bucket in 0..table.buckets {
            let state = services.catalog.view().bucket_state(table.id, bucket)?;
            let faults = lost_objects(services, &state).await?;
            if !faults.is_empty() {
                report.add(IndexReport {
                    files: state.files.len() as u64,
                    faults,
                    ..Default::default()
                });
                continue;
            }
            let live = silver_context(services, &table, bucket, state.epoch)?;
            let sorted = SilverContext {
                store: scratch.store()?,
                blocks: Arc::new(BlockCache::new(BLOCKS)),
                ..live.clone()
            };
            report.add(index::verify(&live, &sorted, &state).await?);
        }
        Ok(report)
    };
    let outcome = tokio::select! {
        outcome = Box::pin(work) => outcome,
        () = services.stop_merging.cancelled() => Err(WorkError::Superseded("the node is shutting down".into())),
        () = cancelled => Err(WorkError::Superseded("the client disconnected".into())),
    };
    clear_scratch(&scratch).await;
    outcome
}

/// Deletes scratch files, logging any failure.
#[boxed]
pub async fn clear_scratch(scratch: &Scratch) {
    if let Err(e) = scratch.clear().await {
        tracing::warn!(error = %e, "failed to delete a scratch table; will retry at the next startup");
    }
}

/// Deletes this node's leftover scratch files. Call this at startup, before any verification.
#[boxed]
pub async fn clear_left_behind(store: &Store, node: NodeId) {
    match Scratch::left_behind(store, node).clear().await {
        Ok(0) => {}
        Ok(objects) => tracing::info!(objects, "scratch tables of an earlier process were deleted"),
        Err(e) => {
            tracing::warn!(error = %e, "scratch tables of an earlier process could not be deleted")
        }
    }
}

async fn rebuild_and_compare(
    services: &Arc<Services>,
    table: TableId,
    scratch: &Scratch,
    progress: &watch::Sender<Progress>,
) -> Result<Report, WorkError> {
    let (pinned, live) = loop {
        let pinned = pin(services, table)?;
        let live = silver_context(services, &pinned.table, 0, pinned.state.epoch)?;
        // Lookup columns can be compared only if the rows and lookup tables are consistent.
        if services.catalog.view().looked_up(table, 0)? == pinned.looked_up {
            break (pinned, live);
        }
    };
    let retained = services.catalog.view().retained_offsets(&pinned.table)?;
    let rebuilt = SilverContext {
        store: if retained.is_some() { scratch.overlay()? } else { scratch.store()? },
        blocks: Arc::new(BlockCache::new(BLOCKS)),
        epoch: ShardEpoch(0),
        ..live.clone()
    };
    let watermark = pinned.state.watermark;
    let mut report = Report { watermark, ..Report::default() };
    let mut rebuild = Rebuild::new(rebuilt.clone());
    let pack =
        services.packs.pack(&services.catalog, pinned.table.pack.as_deref().unwrap_or_default())?;
    let selection = Selection::of(services, &pinned.table, &pack, None).await?;
    if let Some(retained) = &retained {
        rebuild
            .carry(Carry {
                live: &pinned.state,
                retained,
                withdrawn: &selection.withdrawn,
                verifies: true,
            })
            .await?;
    }
    let mut from = CommitSeq(0);
    loop {
        let (page, next) = commits(services, &pinned.table, from, watermark)?;
        for commit in page {
            report.commits += 1;
            let count = |batch: &MergeBatch| report.records += batch.rows.num_rows() as u64;
            apply_original(services, &pinned.table, &commit, &selection, &mut rebuild, count)
                .await?;
            progress.send_replace(Progress {
                commit: commit.seq,
                watermark,
                records: report.records,
                ..Progress::default()
            });
        }
        match next {
            Some(next) => from = next,
            None => break,
        }
    }
    let (state, outcomes) = rebuild.finish().await?;
    let read = AtomicU64::new(0);
    let base = Progress {
        commit: watermark,
        watermark,
        records: report.records,
        compared: 0,
        to_compare: pinned.state.live_rows + state.live_rows,
    };
    let on_read = |rows: u64| {
        let compared = read.fetch_add(rows, Ordering::Relaxed) + rows;
        progress.send_replace(Progress { compared, ..base });
    };
    let live_side = Side { context: &live, state: &pinned.state };
    let rebuilt_side = Side { context: &rebuilt, state: &state };
    report.comparison = compare(live_side, rebuilt_side, &on_read).await?;
    // Outcomes depend on all earlier records.
    if retained.is_none() {
        compare_outcomes(services, &pinned, &outcomes, &mut report.comparison)?;
    }
    if pinned.table.pending_rebuild.is_none()
        && let Some(missed) = missed(services, &pinned.table, CommitSeq(0)).await?
        && services.catalog.view().table(table)?.pending_rebuild.is_none()
    {
        report.comparison.fault(format!(
            "the table lacks {} records of its streams, which arrived while no pinned pack defined \
             it", missed.records).advise("; run `{}`", [Step::RebuildTable.on(&pinned.table.name)]).text);
    }
    if report.comparison.fault_count > 0
        && services.catalog.view().table(table)?.last_rebuild != pinned.table.last_rebuild
    {
        return Err(WorkError::Superseded(
            "the table was rebuilt during the verification; retry".into(),
        ));
    }
    if services.catalog.view().retained_offsets(&pinned.table)? != retained {
        return Err(WorkError::Superseded("records expired during the verification; retry".into()));
    }
    Ok(report)
}

fn pin(services: &Services, table: TableId) -> Result<Pinned, WorkError> {
    // Read this before the rows, so that a concurrent refresh shows up as a changed position.
    let looked_up = services.catalog.view().looked_up(table, 0)?;
    let (table, state) = read(services, table)?;
    Ok(Pinned { table, state, looked_up })
}

/// Returns a page of the table's commits up to the watermark, and the start of the next page.
fn commits(
    services: &Services,
    table: &Table,
    from: CommitSeq,
    watermark: CommitSeq,
) -> Result<(Vec<BronzeCommit>, Option<CommitSeq>), WorkError> {
    let commits = services.catalog.view().between::<BronzeCommits>(&from, &watermark, PAGE)?;
    let next =
        commits.last().filter(|_| commits.len() == PAGE).map(|(seq, _)| CommitSeq(seq.0 + 1));
    Ok((commits.into_iter().map(|(_, c)| c).filter(|c| feeds(c, table)).collect(), next))
}

/// Applies a commit's rows under the pack version that produced the live ones.
pub(super) async fn apply_original(
    services: &Services,
    table: &Table,
    commit: &BronzeCommit,
    selection: &Selection,
    rebuild: &mut Rebuild,
    mut inspect: impl FnMut(&MergeBatch),
) -> Result<(), WorkError> {
    let pack = rebuild_pack(commit, table).unwrap_or(&commit.pack);
    let packs = [services.packs.pack(&services.catalog, pack)?];
    let offsets = selection.offsets(commit);
    let mut records = Revalidation::in_effect(services, commit, &offsets, &packs).await?;
    loop {
        let mut batches = Box::pin(records.next_part(&table.subject, |_| Ok(()))).await?;
        selection.supersede(commit.shard, &mut batches);
        batches.iter().for_each(&mut inspect);
        if records.is_done() {
            return Ok(rebuild.apply(commit.seq, batches).await?);
        }
        rebuild.apply_part(commit.seq, batches).await?;
    }
}

/// Compares each Silver commit's recorded outcomes with the recomputed ones.
fn compare_outcomes(
    services: &Services,
    pinned: &Pinned,
    outcomes: &[(CommitSeq, OutcomeCounts)],
    out: &mut Comparison,
) -> Result<(), WorkError> {
    let table = pinned.table.id;
    let bucket = pinned.state.bucket;
    let watermark = pinned.state.watermark;
    // A table starts at the commit that was current when it was created.
    let mut reached = None;
    // Outcomes recorded before the last rebuild no longer apply.
    let base = pinned.table.last_rebuild.as_ref().map_or(CommitSeq(0), |r| r.upto);
    let mut at = outcomes.partition_point(|(seq, _)| *seq <= base);
    let mut from = CommitSeq(base.0 + 1);
    let state = services.catalog.view().get::<Buckets>(&(table, bucket))?;
    let rewritten_at = state.and_then(|state| state.rewritten_at);
    loop {
        let page = services.catalog.view().between::<SilverCommits>(
            &(table, bucket, from),
            &(table, bucket, watermark),
            PAGE,
        )?;
        let Some(((.., last), _)) = page.last() else { break };
        from = CommitSeq(last.0 + 1);
        for (_, commit) in page {
            let end = outcomes.partition_point(|(seq, _)| *seq <= commit.to);
            let mut now = OutcomeCounts::default();
            outcomes[at.min(end)..end].iter().for_each(|(_, o)| now.add(o));
            // The recorded outcomes include records that were erased later.
            let is_erased =
                rewritten_at > Some(commit.committed_at) && now.total() < commit.outcomes.total();
            if reached.is_some_and(|r| r != commit.from) || now != commit.outcomes && !is_erased {
                out.fault(describe_outcome_mismatch(&commit, &now));
            }
            at = end;
            reached = Some(commit.to);
        }
    }
    if let Some(reached) = reached.filter(|r| *r != watermark) {
        out.fault(format!(
            "the table's watermark is commit {watermark}, but its Silver commits end at {reached}"
        ));
    }
    Ok(())
}

fn describe_outcome_mismatch(commit: &SilverCommit, now: &OutcomeCounts) -> String {
    let describe = |o: &OutcomeCounts| {
        format!(
            "{} inserted, {} updated, {} deleted, {} unchanged, {} stale",
            o.inserted, o.updated, o.deleted, o.unchanged, o.stale
        )
    };
    format!(
        "the merge of commits {} to {} recorded {}; recomputing from Bronze gives {}",
        commit.from,
        commit.to,
        describe(&commit.outcomes),
        describe(now)
    )
}

#[cfg(test)]
mod tests;
