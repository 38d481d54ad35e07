//! Replaces files with copies that lack some rows, and fences the work that has read the originals.

use lakewright_proto::{ErrorCode, FileId, Layer, ShardEpoch, TableId};
use sha2::{Digest, Sha256};

use super::deltas::{apply_delta, fence};
use super::shard_epochs::next_epoch;
use super::tables::{add_file, remove_file, table_by_id};
use crate::command::{Reply, RewriteAppended, RewriteCommand, RewriteReceipt, RewriteSilver};
use crate::keyspace::*;
use crate::reads::manifests::encode_entries;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

/// How long an unfolded manifest is kept. Backups list files through it, and it holds no rows.
const KEEP_MANIFEST_US: u64 = 400 * 24 * 3_600 * 1_000_000;

type Done = Result<Reply, ApplyError>;

pub(super) fn apply(tx: &mut Tx<'_>, c: &RewriteCommand) -> Done {
    match c {
        RewriteCommand::Unfold { table, manifest, entries } => {
            unfold(tx, *table, *manifest, entries)
        }
        RewriteCommand::Pause { table, bucket } => {
            let epoch = supersede(tx, (*table, *bucket))?;
            set_paused(tx, (*table, *bucket), epoch, true)?;
            Ok(Reply::Epoch(epoch))
        }
        RewriteCommand::Renew { table, bucket, epoch } => {
            set_paused(tx, (*table, *bucket), *epoch, true)
        }
        RewriteCommand::Resume { table, bucket, epoch } => {
            set_paused(tx, (*table, *bucket), *epoch, false)
        }
        RewriteCommand::Appended(c) => appended(tx, c),
        RewriteCommand::Silver(c) => silver(tx, c),
    }
}

fn unfold(tx: &mut Tx<'_>, table: TableId, id: FileId, entries: &[FileEntry]) -> Done {
    let key = (table, 0, id);
    let content = <[u8; 32]>::from(Sha256::digest(encode_entries(entries)?));
    let manifest = tx.get::<Manifests>(&key)?.filter(|m| m.ended.is_none() && m.content == content);
    let Some(manifest) = manifest else {
        return refuse(
            ErrorCode::Conflict,
            format!("manifest {id} is not current or has different entries"),
        );
    };
    for entry in entries {
        tx.put::<Files>(&(table, 0, entry.file.id), entry)?;
    }
    tx.remove::<Manifests>(&key);
    let dropped = DroppedFile { path: manifest.path, table, bucket: 0, vector: None, ended: 0 };
    tx.put::<Dropped>(&(tx.now as u64 + KEEP_MANIFEST_US, id), &dropped)?;
    Ok(Reply::Done)
}

fn bucket(tx: &Tx<'_>, key: (TableId, u32)) -> Result<Bucket, ApplyError> {
    tx.need::<Buckets>(&key, || format!("bucket {} of table {}", key.1, key.0))
}

/// Starts a new epoch, so that work in progress on the bucket cannot commit.
fn supersede(tx: &mut Tx<'_>, key: (TableId, u32)) -> Result<ShardEpoch, ApplyError> {
    let mut state = bucket(tx, key)?;
    state.epoch = next_epoch(tx)?;
    tx.put::<Buckets>(&key, &state)?;
    Ok(state.epoch)
}

fn set_paused(tx: &mut Tx<'_>, key: (TableId, u32), epoch: ShardEpoch, paused: bool) -> Done {
    let mut state = bucket(tx, key)?;
    fence(&state, &table_by_id(tx, key.0)?, key.1, epoch)?;
    state.pause = paused.then_some(Pause { epoch, renewed: tx.version });
    tx.put::<Buckets>(&key, &state)?;
    Ok(Reply::Done)
}

fn appended(tx: &mut Tx<'_>, c: &RewriteAppended) -> Done {
    let mut table = table_by_id(tx, c.table)?;
    if !table.is_append_only() {
        return refuse(ErrorCode::InvalidArgument, format!("{} is not append-only", table.name));
    }
    let mut streams = Vec::new();
    for (input, output) in &c.files {
        let old = remove_file(tx, &mut table, 0, *input)?;
        table.rows = table.rows.saturating_sub(old.file.visible_rows());
        let rows = output.as_ref().map_or(0, |file| file.rows);
        if rows > old.file.visible_rows() || table.layer == Layer::Bronze && rows != old.file.rows {
            let why = format!("{rows} rows cannot replace the rows of {}", old.file.path);
            return refuse(ErrorCode::InvalidArgument, why);
        }
        let Some(output) = output else { continue };
        let range = if let FileRange::Offsets { shard, first, count } = old.range {
            tx.put::<Packed>(&(shard, first), &PackedFile { file: output.id, count })?;
            streams.push(tx.need::<Shards>(&shard, || format!("shard {shard}"))?.stream);
            old.range
        } else {
            let (first, last) = old.versions();
            FileRange::Versions { first, last }
        };
        add_file(tx, &mut table, 0, output, range)?;
    }
    for id in &c.rebuild {
        super::rebuild_requests::request(tx, table.tenant_id, *id, "records were erased")?;
    }
    restart(tx, &table, |other| {
        other.pending_rebuild.is_some() && other.streams.iter().any(|s| streams.contains(s))
    })?;
    store(tx, table, Some(&c.receipt))
}

pub(super) fn silver(tx: &mut Tx<'_>, c: &RewriteSilver) -> Done {
    let mut table = table_by_id(tx, c.table)?;
    let key = (c.table, c.bucket);
    let mut state = bucket(tx, key)?;
    fence(&state, &table, c.bucket, c.epoch)?;
    if table.version != c.version {
        return refuse(ErrorCode::Conflict, format!("{} changed during the rewrite", table.name));
    }
    let rows = table.rows;
    let moved = apply_delta(tx, &mut table, c.bucket, &c.delta, state.watermark)?;
    if moved != -i128::from(c.rows) || !c.delta.outcomes.is_empty() || !c.delta.changes.is_empty() {
        let why = format!("the rewrite of {} must remove exactly {} live rows", table.name, c.rows);
        return refuse(ErrorCode::InvalidArgument, why);
    }
    table.rows = rows.saturating_sub(c.rows);
    state.live_rows = state.live_rows.saturating_sub(c.rows);
    state.removed_rows += c.rows;
    state.rewritten_at = Some(tx.now);
    tx.put::<Buckets>(&key, &state)?;
    // A running rebuild may have copied the removed rows.
    if let Some(rebuild) = &mut table.pending_rebuild {
        rebuild.requested_at = tx.now;
    }
    restart(tx, &table, |other| {
        other.lookups.as_ref().is_some_and(|lookups| lookups.tables.contains(&table.name))
    })?;
    store(tx, table, c.receipt.as_ref())
}

/// Restarts the merges and rebuilds of the Silver tables that may have read the old files.
pub(super) fn restart(
    tx: &mut Tx<'_>,
    rewritten: &Table,
    is_reader: impl Fn(&Table) -> bool,
) -> Result<(), ApplyError> {
    for (key, mut table) in tx.scan::<Tables>(&(rewritten.tenant_id, Layer::Silver))? {
        if !is_reader(&table) {
            continue;
        }
        for bucket in 0..table.buckets {
            supersede(tx, (table.id, bucket))?;
        }
        if let Some(rebuild) = &mut table.pending_rebuild {
            rebuild.requested_at = tx.now;
            tx.put::<Tables>(&key, &table)?;
        }
    }
    Ok(())
}

/// Stores a new table version. Its update time is unchanged, because no data has arrived.
fn store(tx: &mut Tx<'_>, mut table: Table, receipt: Option<&RewriteReceipt>) -> Done {
    if let Some(receipt) = receipt {
        for file in &receipt.files {
            super::subject::record_rewrite(tx, table.tenant_id, receipt.request, file)?;
        }
    }
    table.version = tx.version;
    tx.put::<Tables>(&(table.tenant_id, table.layer, table.name.clone()), &table)?;
    Ok(Reply::Done)
}
