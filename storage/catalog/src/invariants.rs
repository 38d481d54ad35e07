//! Catalog invariants for tests and runtime checks. Each check reads one view and reports the first
//! violation.

use std::collections::{HashMap, HashSet};

use lakewright_proto::{CommitSeq, FileId, ShardEpoch, TableId};
use lakewright_storage::error::{Result, StorageError};

use crate::keyspace::*;
use crate::records::{BronzeCommit, BronzeSource, Manifest, RunStatus};
use crate::{Direction, Read, View};

fn broken(invariant: &str, why: String) -> StorageError {
    StorageError::corrupt(format!("invariant {invariant}"), why)
}

fn named_or_folded(
    view: &View<'_>,
    manifests: &[Manifest],
    table: TableId,
    id: FileId,
) -> Result<bool> {
    Ok(view.get::<Files>(&(table, 0, id))?.is_some() || manifests.iter().any(|m| m.table == table))
}

/// Invariant 1: a shard's offsets are contiguous, each belongs to a Bronze commit whose files are
/// referenced, and only commits set positions.
pub fn positions_move_with_files(view: &View<'_>) -> Result<()> {
    let manifests: Vec<Manifest> = view.all::<Manifests>()?.into_iter().map(|(_, m)| m).collect();
    for (id, shard) in view.all::<Shards>()? {
        let mut next = view.first_retained(id)?;
        for ((_, at), seq) in view.between::<Offsets>(&(id, next), &(id, u64::MAX), usize::MAX)? {
            let commit = view.bronze_commit(seq)?;
            let BronzeSource::Read { first_offset, count, .. } = commit.source else {
                return Err(broken("1", format!("offset {at} of shard {id} resolves to a replay")));
            };
            if at != next || first_offset != next {
                return Err(broken("1", format!("shard {id} has a gap at offset {next}")));
            }
            for file in view.commit_files(&commit)? {
                if !named_or_folded(view, &manifests, shard.bronze_table, file)? {
                    return Err(broken(
                        "1",
                        format!("file {file} of commit {seq} is not referenced"),
                    ));
                }
            }
            next += count;
        }
        let mut packed_to = 0;
        for ((_, first), packed) in view.scan::<Packed>(&id)? {
            if first < packed_to || first + packed.count > next {
                return Err(broken(
                    "1",
                    format!("packed file {} of shard {id} overlaps another", packed.file),
                ));
            }
            packed_to = first + packed.count;
        }
        if next != shard.next_offset {
            return Err(broken(
                "1",
                format!(
                    "the next offset of shard {id} is {}, but its commits end at {next}",
                    shard.next_offset
                ),
            ));
        }
        if shard.position.is_some() && shard.position_no == 0 {
            return Err(broken("1", format!("shard {id} has a position without a commit")));
        }
    }
    Ok(())
}

/// Invariant 1: repacking and folding preserve the rows of append-only tables.
pub fn appended_rows_stay(view: &View<'_>) -> Result<()> {
    for (_, table) in view.all::<Tables>()?.into_iter().filter(|(_, t)| t.is_append_only()) {
        let files = view
            .scan::<Files>(&table.id)?
            .into_iter()
            .filter(|(_, f)| f.removed.is_none())
            .map(|(_, f)| f.file.visible_rows());
        let folded = view
            .scan::<Manifests>(&table.id)?
            .into_iter()
            .filter(|(_, m)| m.ended.is_none())
            .map(|(_, m)| m.rows);
        let file_rows: u64 = files.chain(folded).sum();
        if file_rows != table.rows {
            return Err(broken(
                "1",
                format!(
                    "the files of {} hold {file_rows} rows, expected {}",
                    table.name, table.rows
                ),
            ));
        }
    }
    Ok(())
}

/// Invariant 2: live rows equal inserts minus deletes and match the live files.
pub fn live_rows_add_up(view: &View<'_>) -> Result<()> {
    for (key, bucket) in view.all::<Buckets>()? {
        if view.get::<DroppedTables>(&key.0)?.is_some() {
            continue;
        }
        // A rebuild resets the baseline.
        let base =
            view.table(key.0)?.last_rebuild.map_or((CommitSeq(0), 0), |r| (r.upto, r.live_rows));
        let commits =
            view.scan::<SilverCommits>(&key)?.into_iter().filter(|((.., to), _)| *to > base.0);
        let counted: i128 = i128::from(base.1) - i128::from(bucket.removed_rows)
            + commits
                .map(|(_, c)| i128::from(c.outcomes.inserted) - i128::from(c.outcomes.deleted))
                .sum::<i128>();
        let state = view.bucket_state(key.0, key.1)?;
        let rows: i128 = state.files.iter().map(|f| i128::from(f.rows)).sum::<i128>();
        let deleted: i128 =
            state.deletion_vectors.iter().map(|v| i128::from(v.cardinality)).sum::<i128>();
        let live = i128::from(bucket.live_rows);
        // Retention drops the commit records that hold the outcomes.
        let is_counted = view.get::<Expiries>(&key.0)?.is_none() && bucket.history_from.is_none();
        if live != counted && is_counted || live != rows - deleted {
            return Err(broken(
                "2",
                format!(
                    "{live} live rows, {counted} by outcomes, {rows} - {deleted} in files, in bucket {key:?}"
                ),
            ));
        }
        let vectors: HashSet<FileId> = state.deletion_vectors.iter().map(|v| v.data_file).collect();
        if vectors.len() != state.deletion_vectors.len() {
            return Err(broken("2", format!("a file of bucket {key:?} has two deletion vectors")));
        }
    }
    Ok(())
}

/// Invariant 4: only the holder of the current epoch writes.
pub fn may_write(current: ShardEpoch, offered: ShardEpoch) -> bool {
    current == offered && offered > ShardEpoch(0)
}

/// Invariant 4: the owner of a shard or bucket is its assigned node.
pub fn owners_are_assigned(view: &View<'_>) -> Result<()> {
    let shards = view
        .all::<Shards>()?
        .into_iter()
        .map(|(id, s)| (format!("shard {id}"), s.owner, s.assigned));
    let buckets = view
        .all::<Buckets>()?
        .into_iter()
        .map(|(key, b)| (format!("bucket {key:?}"), b.owner, b.assigned));
    match shards
        .chain(buckets)
        .find(|(_, owner, assigned)| owner.is_some() && assigned.is_some() && owner != assigned)
    {
        Some((what, owner, assigned)) => {
            Err(broken("4", format!("{what} is owned by {owner:?} and assigned to {assigned:?}")))
        }
        None => Ok(()),
    }
}

/// Invariant 5: every record of a finalized run has an outcome.
pub fn finalized_runs_are_exact(view: &View<'_>) -> Result<()> {
    for ((_, id), run) in view.all::<Runs>()? {
        if run.status == RunStatus::Succeeded && !run.is_exact() {
            return Err(broken(
                "5",
                format!(
                    "finalized run {id} has inconsistent counts {:?} and ledger {:?}",
                    run.counts, run.ledger
                ),
            ));
        }
    }
    Ok(())
}

/// Invariant 7: no referenced object is scheduled for deletion.
pub fn no_live_file_is_dropped(view: &View<'_>) -> Result<()> {
    let dropped: HashSet<String> =
        view.all::<Dropped>()?.into_iter().map(|(_, d)| d.path).collect();
    let files = view
        .all::<Files>()?
        .into_iter()
        .filter(|(_, f)| f.removed.is_none())
        .map(|(_, f)| f.file.path);
    let vectors = view
        .all::<DeletionVectors>()?
        .into_iter()
        .filter(|(_, v)| v.removed.is_none())
        .map(|(_, v)| v.vector.path);
    let runs = view.all::<IndexRuns>()?.into_iter().map(|(_, r)| r.run.path);
    let manifests = view
        .all::<Manifests>()?
        .into_iter()
        .filter(|(_, m)| m.ended.is_none())
        .map(|(_, m)| m.path);
    match files.chain(vectors).chain(runs).chain(manifests).find(|path| dropped.contains(path)) {
        Some(path) => Err(broken("7", format!("{path} is referenced but scheduled for deletion"))),
        None => Ok(()),
    }
}

/// Invariant 8: every Silver commit's inputs exist, and every Bronze commit is either queued for a
/// table that it feeds or consumed by exactly one of its Silver commits.
pub fn lineage_is_closed(view: &View<'_>) -> Result<()> {
    let commits: HashMap<CommitSeq, BronzeCommit> =
        view.all::<BronzeCommits>()?.into_iter().collect();
    let tables: HashSet<TableId> = view.all::<TableIds>()?.into_iter().map(|(id, _)| id).collect();
    let queued: HashSet<(TableId, CommitSeq)> =
        view.all::<Queue>()?.into_iter().map(|(k, ())| k).collect();
    for ((table, bucket, to), commit) in view.all::<SilverCommits>()? {
        if view.get::<DroppedTables>(&table)?.is_some() {
            continue;
        }
        let inputs = view.all_edges(&view.silver_node(table, bucket, &commit), Direction::Up)?;
        if inputs.is_empty()
            && view.retained_without(&view.table(table)?, &Default::default())?.is_none()
        {
            return Err(broken("8", format!("Silver commit {to} of table {table} has no input")));
        }
    }
    for (seq, commit) in &commits {
        // Lineage ends where retention has dropped commit records.
        let mut is_cut = view.first_retained(commit.shard)? > 0;
        for table in &commit.feeds {
            is_cut |= view.expiry(*table)?.before > commit.committed_at;
        }
        if is_cut {
            continue;
        }
        let node = view.bronze_node(commit)?;
        if view.all_edges(&node, Direction::Up)?.is_empty() {
            return Err(broken("8", format!("Bronze commit {seq} has no source")));
        }
        // Deleted tables have no lineage.
        let mut feeds = commit.feeds.clone();
        feeds.retain(|table| tables.contains(table));
        let waiting = feeds.iter().filter(|t| queued.contains(&(**t, *seq))).count();
        if view.all_edges(&node, Direction::Down)?.len() + waiting != feeds.len() {
            return Err(broken(
                "8",
                format!("a target table has neither queued nor merged Bronze commit {seq}"),
            ));
        }
    }
    match queued.iter().find(|(_, seq)| !commits.contains_key(seq)) {
        Some((table, seq)) => {
            Err(broken("8", format!("table {table} waits for commit {seq}, which does not exist")))
        }
        None => Ok(()),
    }
}

/// Runs all checks. This scans the whole catalog, so use it only in tests and on operator request.
pub fn check_all(view: &View<'_>) -> Result<()> {
    positions_move_with_files(view)?;
    appended_rows_stay(view)?;
    live_rows_add_up(view)?;
    owners_are_assigned(view)?;
    finalized_runs_are_exact(view)?;
    no_live_file_is_dropped(view)?;
    lineage_is_closed(view)
}
