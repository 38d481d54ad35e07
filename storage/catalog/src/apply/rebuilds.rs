//! Requests rebuilds from Bronze and swaps in the results under the bucket's epoch.

use lakewright_proto::{CommitSeq, ErrorCode, Feature};

use super::deltas::fence;
use super::rebuild_requests::follow_up_rebuild;
use super::stages::{assemble, discard_stages, swap_files};
use super::tables::{table_by_id, touch};
use crate::command::{CommitRebuild, RebuildCommand, Reply};
use crate::keyspace::*;
use crate::reads::lake::children::awaits_parent;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

/// Queued commits to check for an older pack version. Readers switch at their next batch.
const QUEUE_LOOKAHEAD: usize = 64;

pub(super) fn staged(tx: &mut Tx<'_>, command: &RebuildCommand) -> Result<Reply, ApplyError> {
    assemble(tx, command)?.map_or(Ok(Reply::Done), |whole| commit(tx, &whole))
}

/// Returns whether a rebuild may end after the watermark, because no merge awaits those commits.
fn catches_up(tx: &Tx<'_>, c: &CommitRebuild) -> Result<bool, ApplyError> {
    let upto = c.made.watermark;
    Ok(upto > c.watermark
        && upto.0 <= tx.cluster()?.last_commit_seq
        && c.partial.is_none()
        && tx.between::<Queue>(&(c.table, c.watermark), &(c.table, upto), 1)?.is_empty()
        && tx.supports(Feature::Version2)?)
}

pub(super) fn commit(tx: &mut Tx<'_>, c: &CommitRebuild) -> Result<Reply, ApplyError> {
    let mut table = table_by_id(tx, c.table)?;
    let key = (c.table, c.bucket);
    let mut state =
        tx.need::<Buckets>(&key, || format!("bucket {} of table {}", c.bucket, table.name))?;
    fence(&state, &table, c.bucket, c.epoch)?;
    if state.watermark != c.watermark || table.version != c.version || table.buckets != 1 {
        let why = format!(
            "{} is at watermark {} and version {}, and what was made takes the place of {} and {}; make it up to there",
            table.name, state.watermark, table.version, c.watermark, c.version
        );
        return refuse(ErrorCode::Conflict, why);
    }
    let Some(wanted) = table.pending_rebuild.clone().filter(|w| w.pack == c.pack) else {
        return refuse(
            ErrorCode::Conflict,
            format!("{} is not to be made again by pack {} any more", table.name, c.pack),
        );
    };
    let open = tx.get::<OpenOperations>(&(table.tenant_id, table.name.clone()))?;
    if open.is_some_and(|open| open.revision.is_some()) || awaits_parent(tx, &table)? {
        return refuse(ErrorCode::Conflict, format!("{} is being revised", table.name));
    }
    let upto = c.made.watermark;
    if upto != c.watermark && !catches_up(tx, c)? {
        return refuse(
            ErrorCode::InvalidArgument,
            format!("what was made of {} ends at commit {}", table.name, c.made.watermark),
        );
    }
    if c.partial.is_some() && !wanted.may_keep_rows {
        return refuse(ErrorCode::Conflict, format!("all rows of {} must be rebuilt", table.name));
    }
    swap_files(tx, &mut table, &state, c)?;
    super::ingest::add_system_files(tx, table.tenant_id, upto, &c.quality, &c.dead_letters)?;
    table.pending_rebuild = None;
    discard_stages(tx, c.table)?;
    state.watermark = upto;
    state.live_rows = c.made.live_rows;
    state.removed_rows = 0;
    let queue = tx.between::<Queue>(
        &(c.table, CommitSeq(c.watermark.0 + 1)),
        &(c.table, CommitSeq(u64::MAX)),
        QUEUE_LOOKAHEAD,
    )?;
    for ((_, seq), ()) in queue {
        let commit = tx.need::<BronzeCommits>(&seq, || format!("Bronze commit {seq}"))?;
        if commit.pack != wanted.pack {
            table.pending_rebuild = Some(follow_up_rebuild(wanted.pack.clone(), tx.now));
        }
    }
    // Lookups may have become stale during the rebuild.
    state.looked_up.clear();
    table.rows = c.made.live_rows;
    let previous = table.last_rebuild.as_ref().map(|rebuilt| rebuilt.at);
    let event = TableEvent::Rebuilt { version: tx.version, previous };
    super::table_events::record(tx, &table, &event)?;
    table.last_rebuild = Some(Rebuilt {
        pack: wanted.pack,
        upto,
        revised: c.revised,
        kept_upto: c.partial.as_ref().and_then(|partial| partial.kept_upto),
        live_rows: c.made.live_rows,
        at: tx.now,
    });
    tx.put::<Buckets>(&key, &state)?;
    touch(tx, table.clone())?;
    super::damage::after_changes(tx, &table)?;
    if c.partial.is_none() {
        super::damage::after_replacement(tx, &table)?;
    }
    super::loading::after_rebuild(tx, table.tenant_id, table.id)?;
    Ok(Reply::Silver(tx.version))
}
