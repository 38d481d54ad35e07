//! Adds the entries of a commit to the index, and executes background merges.

use futures::FutureExt as _;
use lakewright_proto::boxed;

use super::entry::Entry;
use super::layer::{IndexTarget, LayerWriter, next_order};
use super::lookup::KeyIndex;
use super::ordinals::Ordinals;
use super::plan::{self, LIMITS, MergePlan, hull, plan_merge};
use super::range;
use super::scan::Merged;
use crate::error::Result;
use crate::table::{BucketState, IndexRun, SilverDelta};

/// Writes sorted entries as a layer above `runs`, and merges the small newest layers into it.
/// `ordinals` must cover the source keys of the entries.
#[boxed]
pub async fn add_run(
    target: &IndexTarget,
    runs: &[IndexRun],
    entries: Vec<Entry>,
    ordinals: Ordinals,
    delta: &mut SilverDelta,
) -> Result<()> {
    let sorted = plan::of_kind(runs, false);
    let replaced = LIMITS.inline(&sorted, entries.len() as u64);
    add_layer(target, runs, replaced, entries, ordinals, delta).boxed().await
}

/// Like [`add_run`], but merges nothing. Calls with the same `runs` and disjoint key ranges write
/// one layer, and must be committed together.
pub async fn add_partial_run(
    target: &IndexTarget,
    runs: &[IndexRun],
    entries: Vec<Entry>,
    ordinals: Ordinals,
    delta: &mut SilverDelta,
) -> Result<()> {
    add_layer(target, runs, &[], entries, ordinals, delta).boxed().await
}

pub(super) async fn add_layer(
    target: &IndexTarget,
    runs: &[IndexRun],
    replaced: &[IndexRun],
    entries: Vec<Entry>,
    ordinals: Ordinals,
    delta: &mut SilverDelta,
) -> Result<()> {
    let (Some(first), Some(last)) = (entries.first(), entries.last()) else { return Ok(()) };
    let range = (u128::from_be_bytes(first.key), u128::from_be_bytes(last.key));
    let range = hull(replaced.iter().map(IndexRun::range).chain([range]));
    let order = next_order(runs);
    let expected = entries.len() as u64 + plan::entries(replaced);
    // An empty range cannot cover any entries.
    let ordinals = if ordinals == Ordinals::NONE { Ordinals::ANY } else { ordinals };
    let ordinals = ordinals.union(Ordinals::of_runs(replaced));
    let mut writer = LayerWriter::new(target, order, expected, ordinals);
    writer.prefix_bits = LIMITS.prefix_bits(expected, range);
    let older = KeyIndex::open(&target.store, replaced, &target.cache).await?;
    delta.index_added.extend(write(target, entries, &older, writer, &mut Vec::new()).await?);
    delta.index_removed.extend(replaced.iter().map(|run| run.id));
    Ok(())
}

/// Executes a plan and returns the runs that replace its inputs.
/// `written` receives each path before its upload, so that a cancelled merge can be cleaned up.
#[boxed]
pub async fn run_merge(
    target: &IndexTarget,
    plan: &MergePlan,
    written: &mut Vec<String>,
) -> Result<Vec<IndexRun>> {
    let inputs = plan.inputs.as_slice();
    if inputs.iter().any(IndexRun::is_range) {
        return range::merge::merge(target, inputs, range::merge::RUN_ROWS, written).boxed().await;
    }
    let order = inputs.last().map_or(0, |run| run.level_order);
    let mut writer =
        LayerWriter::new(target, order, plan::entries(inputs), Ordinals::of_runs(inputs));
    writer.prefix_bits = plan.prefix_bits;
    let index = KeyIndex::open(&target.store, inputs, &target.cache).await?;
    for run in index.runs() {
        writer.age = writer.age.max(Some(run.age().boxed().await?));
    }
    write(target, Vec::new(), &index, writer, written).boxed().await
}

/// Runs all due merges of a bucket that has no background job. Returns the replaced runs.
#[boxed]
pub async fn settle(target: &IndexTarget, state: &mut BucketState) -> Result<Vec<IndexRun>> {
    let mut replaced = Vec::new();
    while let Some(plan) = plan_merge(state) {
        let index_added = run_merge(target, &plan, &mut Vec::new()).boxed().await?;
        let index_removed = plan.inputs.iter().map(|run| run.id).collect();
        state.advance(&SilverDelta { index_added, index_removed, ..SilverDelta::default() })?;
        replaced.extend(plan.inputs);
    }
    Ok(replaced)
}

async fn write(
    target: &IndexTarget,
    fresh: Vec<Entry>,
    older: &KeyIndex,
    mut writer: LayerWriter,
    written: &mut Vec<String>,
) -> Result<Vec<IndexRun>> {
    if let Err(error) = copy(fresh, older, &mut writer, written).await {
        writer.abort().await;
        return Err(error);
    }
    let runs = writer.finish().await?;
    older.runs().iter().for_each(|reader| target.cache.forget(reader.run().id));
    Ok(runs)
}

async fn copy(
    fresh: Vec<Entry>,
    older: &KeyIndex,
    writer: &mut LayerWriter,
    written: &mut Vec<String>,
) -> Result<()> {
    // Large commits usually merge with nothing, and need no heap.
    if older.runs().is_empty() {
        for entry in &fresh {
            writer.add(entry).await?;
            if let Some(path) = writer.started.take() {
                written.push(path);
            }
        }
        return Ok(());
    }
    let mut entries = Merged::over(fresh, older.runs());
    while let Some(entry) = entries.next().await? {
        writer.add(&entry).await?;
        if let Some(path) = writer.started.take() {
            written.push(path);
        }
    }
    Ok(())
}
