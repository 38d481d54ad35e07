//! Silver commits. Rows and watermark are committed atomically under the bucket's epoch.

use lakewright_proto::{CommitSeq, ErrorCode, NodeId, TableId};
use lakewright_storage::table::OutcomeCounts;

use super::deltas::{add_changes, apply_delta, fence};
use super::runs::settle;
use super::shard_epochs::next_epoch;
use super::tables::{current_vector, table_by_id, touch};
use crate::command::{CommitCompaction, CommitSilver, Reply};
use crate::keyspace::*;
use crate::reads::lake::damage::has_lost_records;
use crate::reads::lake::operations::is_withdrawn;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

type Done = Result<Reply, ApplyError>;

pub(super) fn claim_bucket(tx: &mut Tx<'_>, table: TableId, bucket: u32, node: NodeId) -> Done {
    let key = (table, bucket);
    let mut state = tx.need::<Buckets>(&key, || format!("bucket {bucket} of table {table}"))?;
    super::claims::may_claim(state.assigned, node, || format!("bucket {bucket} of table {table}"))?;
    let epoch = next_epoch(tx)?;
    state.owner = Some(node);
    state.epoch = epoch;
    tx.put::<Buckets>(&key, &state)?;
    Ok(Reply::Epoch(epoch))
}

pub(super) fn commit(tx: &mut Tx<'_>, c: &CommitSilver) -> Done {
    let mut table = table_by_id(tx, c.table)?;
    let key = (c.table, c.bucket);
    let mut state =
        tx.need::<Buckets>(&key, || format!("bucket {} of table {}", c.bucket, table.name))?;
    fence(&state, &table, c.bucket, c.epoch)?;
    if state.watermark != c.from || c.to <= c.from {
        return refuse(
            ErrorCode::Conflict,
            format!(
                "the watermark of {} is {}, not {}; read the state again",
                table.name, state.watermark, c.from
            ),
        );
    }
    // One extra entry is enough to detect a mismatch.
    let queue = tx.between::<Queue>(
        &(c.table, CommitSeq(c.from.0 + 1)),
        &(c.table, c.to),
        c.delta.outcomes.len() + 1,
    )?;
    let queued: Vec<CommitSeq> = queue.into_iter().map(|((_, seq), ())| seq).collect();
    let merged: Vec<CommitSeq> = c.delta.outcomes.iter().map(|(seq, _)| *seq).collect();
    if queued != merged || queued.last() != Some(&c.to) {
        return refuse(
            ErrorCode::Conflict,
            format!(
                "the queue of {} up to {} holds {} commits, and the merge took {}",
                table.name,
                c.to,
                queued.len(),
                merged.len()
            ),
        );
    }
    let mut outcomes = OutcomeCounts::default();
    for (seq, o) in &c.delta.outcomes {
        outcomes.add(o);
        record_outcomes(tx, &table, *seq, o)?;
        tx.remove::<Queue>(&(c.table, *seq));
    }
    let rows = table.rows;
    let moved = apply_delta(tx, &mut table, c.bucket, &c.delta, c.to)?;
    add_changes(tx, &table, &c.delta, c.to)?;
    state.watermark = c.to;
    let delta = c.delta.live_rows_delta();
    let (Some(live), true) =
        (state.live_rows.checked_add_signed(delta), i128::from(delta) == moved)
    else {
        return refuse(
            ErrorCode::InvalidArgument,
            format!(
                "the merge into {} counts {delta} live rows more on {}, and its files hold {moved} more",
                table.name, state.live_rows
            ),
        );
    };
    state.live_rows = live;
    table.rows = rows.saturating_add_signed(delta);
    tx.put::<Buckets>(&key, &state)?;
    let silver = SilverCommit {
        from: c.from,
        to: c.to,
        ranges: SilverCommit::ranges_of(c.from, &merged),
        version: tx.version,
        added: c.delta.added.iter().map(|f| f.id).collect(),
        changes: c.delta.changes.iter().map(|f| f.id).collect(),
        job: format!("merge/{}", c.epoch),
        outcomes,
        committed_at: tx.now,
    };
    tx.put::<SilverCommits>(&(c.table, c.bucket, c.to), &silver)?;
    super::damage::after_changes(tx, &table)?;
    touch(tx, table)?;
    settle(tx, &merged)?;
    Ok(Reply::Silver(tx.version))
}

pub(super) fn commit_compaction(tx: &mut Tx<'_>, c: &CommitCompaction) -> Done {
    let mut table = table_by_id(tx, c.table)?;
    let state = tx.need::<Buckets>(&(c.table, c.bucket), || {
        format!("bucket {} of table {}", c.bucket, table.name)
    })?;
    fence(&state, &table, c.bucket, c.epoch)?;
    for (file, read_version) in &c.inputs {
        if tx.get::<Files>(&(c.table, c.bucket, *file))?.is_none_or(|f| f.removed.is_some()) {
            return refuse(
                ErrorCode::Conflict,
                format!("file {file} of {} is not live; read the state again", table.name),
            );
        }
        let current = current_vector(tx, c.table, c.bucket, *file)?.map_or(0, |v| v.vector.version);
        if current != *read_version {
            return refuse(
                ErrorCode::Conflict,
                format!(
                    "rows of file {file} were deleted meanwhile (vector {current}, read {read_version}); carry them over and try again"
                ),
            );
        }
    }
    let inputs_cover =
        c.delta.removed.iter().all(|id| c.inputs.iter().any(|(input, _)| input == id));
    if !inputs_cover || !c.delta.outcomes.is_empty() || !c.delta.changes.is_empty() {
        return refuse(
            ErrorCode::InvalidArgument,
            "a compaction removes only files that it read, and changes no row",
        );
    }
    let rows = table.rows;
    let moved = apply_delta(tx, &mut table, c.bucket, &c.delta, state.watermark)?;
    if moved != 0 {
        return refuse(
            ErrorCode::InvalidArgument,
            format!("the compaction of {} would change its live rows by {moved}", table.name),
        );
    }
    table.rows = rows;
    touch(tx, table)?;
    Ok(Reply::Silver(tx.version))
}

/// Returns whether the records of a run that have no outcome after a commit are withdrawn.
fn has_skipped(
    tx: &Tx<'_>,
    run: &Run,
    table: &Table,
    commit: &BronzeCommit,
) -> Result<bool, ApplyError> {
    if !run.has_held {
        return Ok(is_withdrawn(tx, commit)?);
    }
    // The deliveries after a held one are merged, so they must be counted first.
    Ok(run.awaits.get(&table.id).is_none_or(|last| *last <= commit.seq))
}

/// Adds a Bronze commit's outcomes to its run's ledger.
fn record_outcomes(
    tx: &mut Tx<'_>,
    table: &Table,
    seq: CommitSeq,
    outcomes: &OutcomeCounts,
) -> Result<(), ApplyError> {
    let commit = tx.need::<BronzeCommits>(&seq, || format!("Bronze commit {seq}"))?;
    let key = (commit.tenant_id, commit.run);
    let mut run = tx.need::<Runs>(&key, || format!("run {}", commit.run))?;
    let is_skipped = has_skipped(tx, &run, table, &commit)? || has_lost_records(tx, &commit)?;
    let ledger = run.ledger.entry(table.subject.clone()).or_default();
    ledger.outcomes.add(outcomes);
    if is_skipped {
        // The merge skips these records. If they are a replacement, its swap counts them again.
        ledger.outcomes.stale += ledger.residue().max(0) as u64;
    }
    tx.put::<Runs>(&key, &run)?;
    Ok(())
}
