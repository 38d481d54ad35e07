//! Drops the catalog's records of expired commits.

use lakewright_catalog::Read as _;
use lakewright_catalog::command::Expired;
use lakewright_catalog::keyspace::{
    LookupCommits, Offsets, Replays, Shards, SilverCommits, SourceShards,
};
use lakewright_catalog::reads::lake::lifecycle::first_needed;
use lakewright_catalog::records::{BronzeSource, Table};
use lakewright_proto::{CommitSeq, Layer, ShardId};
use lakewright_storage::error::Result;

use crate::pass::Pass;

/// Commits per command.
const STEP: usize = 500;

/// Drops the commits of a Bronze table's expired records.
pub(super) async fn drop_bronze(pass: &Pass, table: &Table, before: i64) -> Result<()> {
    let shards = pass.services.catalog.view().scan::<SourceShards>(&pass.tenant)?;
    for (_, shard) in shards {
        while let Some(step) = bronze_step(pass, table, shard)? {
            pass.expire(table, before, step).await?;
        }
    }
    Ok(())
}

fn bronze_step(pass: &Pass, table: &Table, id: ShardId) -> Result<Option<Expired>> {
    let view = pass.services.catalog.view();
    let shard = view.get::<Shards>(&id)?.filter(|shard| shard.bronze_table == table.id);
    let Some((shard, last)) = shard.zip(view.first_retained(id)?.checked_sub(1)) else {
        return Ok(None);
    };
    let offsets = view.between::<Offsets>(&(id, 0), &(id, last), STEP)?;
    let offsets: Vec<u64> = offsets.into_iter().map(|((_, offset), _)| offset).collect();
    // A replay marks dead letters as resolved, so its record must outlive them.
    let gone = match view.table_by_name(pass.tenant, Layer::System, "dead_letters")? {
        Some(letters) if letters.files > 0 => view.expiry(letters.id)?.version,
        _ => u64::MAX,
    };
    let merged = CommitSeq(first_needed(&view, &shard)?.0.saturating_sub(1));
    let mut replays = Vec::new();
    for ((_, seq), ()) in view.between::<Replays>(&(id, CommitSeq(0)), &(id, merged), STEP)? {
        let commit = view.bronze_commit(seq)?;
        let BronzeSource::Replay { offsets } = &commit.source else { continue };
        if offsets.last() <= Some(&last) && commit.version.unwrap_or(u64::MAX) <= gone {
            replays.push(seq);
        }
    }
    let is_done = offsets.is_empty() && replays.is_empty();
    Ok((!is_done).then_some(Expired::BronzeCommits { shard: id, offsets, replays }))
}

/// Drops a bucket's commits before an instant, except for the last of each kind. These record how
/// far the bucket had progressed.
pub(super) async fn drop_silver(
    pass: &Pass,
    table: &Table,
    bucket: u32,
    before: i64,
) -> Result<()> {
    while let Some(step) = silver_step(pass, table, bucket, before)? {
        pass.expire(table, before, step).await?;
    }
    Ok(())
}

fn silver_step(pass: &Pass, table: &Table, bucket: u32, before: i64) -> Result<Option<Expired>> {
    let view = pass.services.catalog.view();
    let merge = |n| (table.id, bucket, CommitSeq(n));
    let refresh = |n: u64| (table.id, bucket, n);
    let merges = view.between::<SilverCommits>(&merge(0), &merge(u64::MAX), STEP)?.into_iter();
    let mut merges: Vec<_> =
        merges.take_while(|(_, c)| c.committed_at < before).map(|(key, _)| key.2).collect();
    let all = view.between::<LookupCommits>(&refresh(0), &refresh(u64::MAX), STEP)?.into_iter();
    let mut refreshes: Vec<_> =
        all.take_while(|(_, c)| c.committed_at < before).map(|(key, _)| key.2).collect();
    merges.pop();
    refreshes.pop();
    let is_done = merges.is_empty() && refreshes.is_empty();
    Ok((!is_done).then_some(Expired::SilverCommits { bucket, merges, refreshes }))
}
