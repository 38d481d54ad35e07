//! Shards and Bronze commits. Data and position are committed atomically under the owner's epoch.

use lakewright_proto::{
    CommitSeq, ErrorCode, Feature, NodeId, ShardEpoch, ShardId, SourcePosition, TableId, TenantId,
};
use lakewright_storage::table::{DataFile, StreamCounts};
use xxhash_rust::xxh3::xxh3_64;

use super::shard_epochs::{fence, next_epoch};
use super::tables::{add_file, system_table, table_by_id, touch};
use crate::command::{CommitBronze, CommitReplay, Reply};
use crate::keyspace::*;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

type Done = Result<Reply, ApplyError>;

/// Longest position that lineage stores in full, and the prefix kept of longer ones, in bytes.
const WHOLE_POSITION: usize = 1 << 10;
const POSITION_BEGINNING: usize = 128;

pub(super) fn claim_shard(tx: &mut Tx<'_>, id: ShardId, node: NodeId) -> Done {
    let mut shard = tx.need::<Shards>(&id, || format!("shard {id}"))?;
    super::claims::may_claim(shard.assigned, node, || format!("shard {id}"))?;
    let epoch = next_epoch(tx)?;
    shard.owner = Some(node);
    shard.epoch = epoch;
    tx.put::<Shards>(&id, &shard)?;
    Ok(Reply::Epoch(epoch))
}

pub(super) fn end_shard(
    tx: &mut Tx<'_>,
    id: ShardId,
    epoch: ShardEpoch,
    next: &[(String, Vec<String>)],
) -> Done {
    let mut shard = tx.need::<Shards>(&id, || format!("shard {id}"))?;
    fence(&shard, epoch)?;
    shard.status = ShardStatus::Ended;
    tx.put::<Shards>(&id, &shard)?;
    if !next.is_empty() {
        super::runs::shards(
            tx,
            (shard.tenant_id, shard.connector_id),
            &shard.stream,
            shard.bronze_table,
            next,
            false,
        )?;
    }
    super::claims::touch_tenant(tx, shard.tenant_id)?;
    Ok(Reply::Done)
}

/// Shortens a long position to a prefix and a hash. Commit records are kept forever, and large
/// values push sled's cache far beyond its limit.
fn for_lineage(tx: &Tx<'_>, position: &SourcePosition) -> Result<SourcePosition, ApplyError> {
    let text = position.0.as_str();
    if text.len() <= WHOLE_POSITION || !tx.supports(Feature::ShortPositions)? {
        return Ok(position.clone());
    }
    let beginning = &text[..text.floor_char_boundary(POSITION_BEGINNING)];
    Ok(SourcePosition(format!("{beginning}…{:016x}", xxh3_64(text.as_bytes()))))
}

pub(super) fn commit_bronze(tx: &mut Tx<'_>, c: &CommitBronze) -> Done {
    let mut shard = tx.need::<Shards>(&c.shard, || format!("shard {}", c.shard))?;
    fence(&shard, c.epoch)?;
    let is_released = shard.owner.is_none() && shard.epoch > ShardEpoch(0);
    if is_released && tx.supports(Feature::Undelete)? {
        return crate::Rejection::ShardReleased.refuse(&[&shard.id]);
    }
    if shard.next_offset != c.first_offset {
        return refuse(
            ErrorCode::Conflict,
            format!(
                "shard {} goes on at offset {}, not at {}",
                shard.id, shard.next_offset, c.first_offset
            ),
        );
    }
    let named = c.files.iter().try_fold(0u64, |sum, f| sum.checked_add(f.rows)).unwrap_or(u64::MAX);
    if c.first_offset.checked_add(c.count).is_none() || named != c.count || c.counts.read != c.count
    {
        return refuse(
            ErrorCode::InvalidArgument,
            format!(
                "the commit names {named} rows and counts {} read for {} records",
                c.counts.read, c.count
            ),
        );
    }
    if c.count == 0 && !(c.files.is_empty() && c.quality.is_empty() && c.dead_letters.is_empty()) {
        return refuse(
            ErrorCode::InvalidArgument,
            "a commit that moves the position alone names no files",
        );
    }
    open_run(tx, &shard, c.run)?;
    let previous = shard.position.replace(c.position.clone());
    shard.former_position = None;
    shard.position_no += 1;
    let seq = if c.count == 0 {
        CommitSeq(0)
    } else {
        let source = BronzeSource::Read {
            first_offset: c.first_offset,
            count: c.count,
            files: c.files.iter().map(|f| f.id).collect(),
            previous: previous.map(|before| for_lineage(tx, &before)).transpose()?,
            position: for_lineage(tx, &c.position)?,
        };
        let seq =
            record(tx, &shard, c.run, &c.pack, c.ingested_at, &c.counts, &c.entities, source)?;
        let run = tx.need::<Runs>(&(shard.tenant_id, c.run), || format!("run {}", c.run))?;
        for (table, profile) in &c.profiles {
            let silver = table_by_id(tx, *table)?;
            super::anomalies::gather(tx, &run, &silver.subject, profile)?;
        }
        let mut bronze = table_by_id(tx, shard.bronze_table)?;
        let mut first = c.first_offset;
        for file in &c.files {
            add_file(
                tx,
                &mut bronze,
                0,
                file,
                FileRange::Offsets { shard: shard.id, first, count: file.rows },
            )?;
            first += file.rows;
        }
        touch(tx, bronze)?;
        tx.put::<Offsets>(&(shard.id, c.first_offset), &seq)?;
        add_system_files(tx, shard.tenant_id, seq, &c.quality, &c.dead_letters)?;
        super::deliveries::add(tx, &mut shard, &c.deliveries)?;
        shard.next_offset += c.count;
        seq
    };
    tx.put::<Shards>(&shard.id, &shard)?;
    Ok(Reply::Bronze(seq))
}

pub(super) fn commit_replay(tx: &mut Tx<'_>, c: &CommitReplay) -> Done {
    let shard = tx.need::<Shards>(&c.shard, || format!("shard {}", c.shard))?;
    if c.offsets.is_empty() || c.counts.read != c.offsets.len() as u64 {
        return refuse(
            ErrorCode::InvalidArgument,
            format!("a replay of {} offsets counts {} read", c.offsets.len(), c.counts.read),
        );
    }
    if c.offsets.windows(2).any(|w| w[0] >= w[1])
        || c.offsets.last().is_some_and(|o| *o >= shard.next_offset)
    {
        return refuse(
            ErrorCode::InvalidArgument,
            "the offsets of a replay ascend and exist in Bronze",
        );
    }
    if open_run(tx, &shard, c.run)?.replay_of.is_none() {
        return refuse(
            ErrorCode::InvalidArgument,
            format!("run {} is no replay: start one with `replay_of`", c.run),
        );
    }
    let source = BronzeSource::Replay { offsets: c.offsets.clone() };
    let seq = record(tx, &shard, c.run, &c.pack, c.ingested_at, &c.counts, &c.entities, source)?;
    tx.put::<Replays>(&(shard.id, seq), &())?;
    add_system_files(tx, shard.tenant_id, seq, &c.quality, &c.dead_letters)?;
    Ok(Reply::Bronze(seq))
}

/// Returns the run if it reads this shard and is still running.
fn open_run(tx: &Tx<'_>, shard: &Shard, id: lakewright_proto::RunId) -> Result<Run, ApplyError> {
    let run = tx.need::<Runs>(&(shard.tenant_id, id), || format!("run {id}"))?;
    if run.connector_id != shard.connector_id || run.entity != shard.stream {
        return refuse(
            ErrorCode::InvalidArgument,
            format!("run {id} is not one of shard {}", shard.id),
        );
    }
    if run.is_over() {
        return refuse(
            ErrorCode::Conflict,
            format!("run {id} is over ({:?}); start another", run.status),
        );
    }
    Ok(run)
}

/// Numbers a Bronze commit, queues it for its Silver tables and adds it to the run's ledger.
#[expect(clippy::too_many_arguments, reason = "two commits share these parts and nothing else")]
fn record(
    tx: &mut Tx<'_>,
    shard: &Shard,
    run_id: lakewright_proto::RunId,
    pack: &str,
    ingested_at: i64,
    counts: &StreamCounts,
    entities: &[(TableId, EntityCounts)],
    source: BronzeSource,
) -> Result<CommitSeq, ApplyError> {
    let mut run = open_run(tx, shard, run_id)?;
    // The merge may need this pack to validate the records again.
    if !tx.has::<Packs>(&pack.to_owned())? && tx.supports(Feature::Deletions)? {
        return refuse(
            ErrorCode::Conflict,
            format!("pack {pack} was deleted meanwhile: check the records by the one that is used"),
        );
    }
    let mut cluster = tx.cluster()?;
    cluster.last_commit_seq += 1;
    let seq = CommitSeq(cluster.last_commit_seq);
    if cluster.revised_from.is_none() && tx.supports(Feature::RevisedMerges)? {
        cluster.revised_from = Some(seq.0);
    }
    tx.put_cluster(&cluster)?;
    let load = super::open_operations::add_records(tx, shard, run_id, &source)?;
    let is_staged = load.as_ref().is_some_and(OpenOperation::is_staged);
    let mut feeds = Vec::with_capacity(entities.len());
    for (table, checked) in entities {
        let silver = table_by_id(tx, *table)?;
        if silver.tenant_id != shard.tenant_id {
            return refuse(
                ErrorCode::PermissionDenied,
                format!("table {table} is another tenant's"),
            );
        }
        if silver.buckets == 0 || feeds.contains(table) {
            return refuse(
                ErrorCode::InvalidArgument,
                format!("table {} takes no merges, or is named twice", silver.name),
            );
        }
        let ledger = run.ledger.entry(silver.subject.clone()).or_default();
        ledger.checked.add(checked);
        // The merge skips staged records.
        if !is_staged {
            super::loading::before_records(tx, &silver, load.as_ref().map(|open| open.id))?;
        }
        tx.put::<Queue>(&(*table, seq), &())?;
        if checked.accepted > 0 && matches!(source, BronzeSource::Read { .. }) {
            let now = tx.now;
            tx.put::<TableFreshness>(
                &(silver.tenant_id, silver.name.clone()),
                &Arrival { seq, at: now },
            )?;
        }
        let key = (silver.tenant_id, silver.name.clone());
        let mut standing =
            tx.get::<TableQuality>(&key)?.unwrap_or_else(|| QualitySummary::new(run_id));
        match source {
            BronzeSource::Read { .. } if checked.total() > 0 => {
                standing.record_commit(run_id, checked)
            }
            BronzeSource::Read { .. } => {}
            BronzeSource::Replay { .. } => standing.record_replay(run.replay_of, checked),
        }
        tx.put::<TableQuality>(&key, &standing)?;
        if !is_staged {
            super::rebuild_requests::request_if_late(tx, &silver, pack)?;
        }
        feeds.push(*table);
        if !run.feeds.contains(table) {
            run.feeds.push(*table);
        }
        run.awaits.insert(*table, seq);
    }
    if !is_staged && matches!(source, BronzeSource::Read { .. }) {
        super::rebuild_requests::request_if_missed(tx, shard, pack, &feeds)?;
    }
    // Older nodes would store these counts without it.
    let plain = if tx.supports(Feature::PartialRebuilds)? { counts.plain } else { 0 };
    let counts = &StreamCounts { plain, ..*counts };
    run.counts.add(counts);
    run.commits += 1;
    run.last_commit = seq;
    tx.put::<Runs>(&(shard.tenant_id, run_id), &run)?;
    let commit = BronzeCommit {
        seq,
        tenant_id: shard.tenant_id,
        connector_id: shard.connector_id,
        stream: shard.stream.clone(),
        shard: shard.id,
        run: run_id,
        pack: pack.to_owned(),
        source,
        ingested_at,
        feeds,
        counts: *counts,
        committed_at: tx.now,
        version: tx.supports(Feature::TableHistory)?.then_some(tx.version),
    };
    tx.put::<BronzeCommits>(&seq, &commit)?;
    Ok(seq)
}

pub(super) fn note_resolved(tx: &mut Tx<'_>, table: TableId, resolved: u64) -> Done {
    let table = table_by_id(tx, table)?;
    let key = (table.tenant_id, table.name);
    if let Some(summary) = tx.get::<TableQuality>(&key)? {
        tx.put::<TableQuality>(&key, &QualitySummary { resolved: Some(resolved), ..summary })?;
    }
    Ok(Reply::Done)
}

pub(super) fn add_system_files(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    seq: CommitSeq,
    quality: &[DataFile],
    dead: &[DataFile],
) -> Result<(), ApplyError> {
    for (name, files) in [("data_quality_results", quality), ("dead_letters", dead)] {
        if files.is_empty() {
            continue;
        }
        let mut table = system_table(tx, tenant, name)?;
        for file in files {
            add_file(tx, &mut table, 0, file, FileRange::Commit(seq))?;
        }
        touch(tx, table)?;
    }
    Ok(())
}
