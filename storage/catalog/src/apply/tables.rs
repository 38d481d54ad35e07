//! Finds tables, and records the lifecycle of their files.

use arrow_schema::SchemaRef;
use lakewright_proto::{ErrorCode, FileId, Layer, TableId, TenantId};
use lakewright_storage::paths::Part;
use lakewright_storage::table::DataFile;
use lakewright_storage::table::stored_schema::decode_schema;

use crate::command::Reply;
use crate::keyspace::*;
use crate::reads::deletable::written_at;
use crate::reads::lake::damage::repairing_since;
use crate::records::*;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

/// Age above which an uncommitted file may have been deleted as an orphan.
const MAX_FILE_AGE: i64 = 12 * 3_600 * 1_000_000;

pub(super) fn columns(table: &str, schema_ipc: &[u8]) -> Result<SchemaRef, ApplyError> {
    match decode_schema(table, schema_ipc) {
        Ok(schema) => Ok(schema),
        Err(e) => refuse(
            ErrorCode::InvalidArgument,
            format!("the columns of table {table} cannot be read: {e}"),
        ),
    }
}

/// The table with this id.
pub(super) fn table_by_id(tx: &Tx<'_>, id: TableId) -> Result<Table, ApplyError> {
    let n = tx.need::<TableIds>(&id, || format!("table {id}"))?;
    tx.need::<Tables>(&(n.tenant_id, n.layer, n.name), || format!("table {id}"))
}

/// A tenant's system table.
pub(super) fn system_table(tx: &Tx<'_>, tenant: TenantId, name: &str) -> Result<Table, ApplyError> {
    tx.need::<Tables>(&(tenant, Layer::System, name.to_owned()), || format!("table system.{name}"))
}

/// Stores a table with a new version and update time.
pub(super) fn touch(tx: &mut Tx<'_>, mut table: Table) -> Result<(), ApplyError> {
    table.version = tx.version;
    table.updated_at = tx.now;
    tx.put::<Tables>(&(table.tenant_id, table.layer, table.name.clone()), &table)?;
    Ok(())
}

/// Adds a file, unless it is outside the table's root or may have been garbage-collected.
pub(super) fn add_file(
    tx: &mut Tx<'_>,
    table: &mut Table,
    bucket: u32,
    file: &DataFile,
    range: FileRange,
) -> Result<(), ApplyError> {
    if may_be_swept(tx, table, file.created_at)? {
        return refuse(
            ErrorCode::Conflict,
            format!(
                "file {} was written over 12 hours ago and may be swept; write it again",
                file.path
            ),
        );
    }
    check_object(tx, table, &file.path)?;
    if tx.has::<BannedFiles>(&(table.tenant_id, file.id))? {
        let why = format!("an erasure deleted the uncommitted file {}; write it again", file.path);
        return refuse(ErrorCode::Conflict, why);
    }
    let key = (table.id, bucket, file.id);
    if tx.get::<Files>(&key)?.is_some() {
        return refuse(ErrorCode::Conflict, format!("file {} is in the table already", file.path));
    }
    table.files += 1;
    table.rows = table.rows.saturating_add(file.visible_rows());
    table.bytes = table.bytes.saturating_add(file.size);
    tx.put::<Files>(
        &key,
        &FileEntry { file: file.clone(), range, added: tx.version, removed: None },
    )?;
    Ok(())
}

/// Rejects an object that is outside the table's root or too old according to its UUIDv7 name.
pub(super) fn check_object(tx: &Tx<'_>, table: &Table, path: &str) -> Result<(), ApplyError> {
    let below = path
        .strip_prefix(table.root.as_str())
        .is_some_and(|rest| table.root.ends_with('/') || rest.starts_with('/'));
    if !below || path.split('/').any(|part| part == "..") {
        return refuse(
            ErrorCode::InvalidArgument,
            format!("file {path} is not below {}", table.root),
        );
    }
    check_age(tx, table, path)
}

/// Rejects an object that may have been deleted as an orphan.
pub(super) fn check_age(tx: &Tx<'_>, table: &Table, path: &str) -> Result<(), ApplyError> {
    // A bundle is swept even during a rebuild, which writes no parts.
    let is_late_part = |at: i64| -> Result<bool, ApplyError> {
        Ok(at < tx.now - MAX_FILE_AGE
            && Part::of(path).is_some()
            && !tx.cluster()?.holds_objects(tx.now))
    };
    match written_at(path) {
        Some(at) if may_be_swept(tx, table, at)? || is_late_part(at)? => refuse(
            ErrorCode::Conflict,
            format!("file {path} was written over 12 hours ago and may be swept; write it again"),
        ),
        _ => Ok(()),
    }
}

/// Returns whether an object of this age may have been deleted as an orphan. Objects are protected
/// during a restore hold and during a rebuild or repair, which can take days.
fn may_be_swept(tx: &Tx<'_>, table: &Table, written_at: i64) -> Result<bool, ApplyError> {
    if written_at >= tx.now - MAX_FILE_AGE {
        return Ok(false);
    }
    let requested = table.pending_rebuild.iter().map(|wanted| wanted.requested_at);
    let kept = requested.chain(repairing_since(tx, table)?).any(|since| written_at >= since);
    Ok(!kept && !tx.cluster()?.holds_objects(tx.now))
}

/// Removes a file as of this version. The object is deleted once no reader can need it.
pub(super) fn remove_file(
    tx: &mut Tx<'_>,
    table: &mut Table,
    bucket: u32,
    id: FileId,
) -> Result<FileEntry, ApplyError> {
    let key = (table.id, bucket, id);
    let Some(mut entry) = tx.get::<Files>(&key)?.filter(|e| e.removed.is_none()) else {
        return refuse(
            ErrorCode::Conflict,
            format!("file {id} of {} was removed already, or never added", table.name),
        );
    };
    entry.removed = Some(tx.version);
    table.files = table.files.saturating_sub(1);
    table.bytes = table.bytes.saturating_sub(entry.file.size);
    let mut dropped = DroppedFile {
        path: entry.file.path.clone(),
        table: table.id,
        bucket,
        vector: None,
        ended: 0,
    };
    if table.is_append_only() {
        // Folding will move the entry to a manifest.
        tx.put::<Files>(&key, &entry)?;
    } else {
        tx.remove::<Files>(&key);
        tx.put::<EndedFiles>(&(table.id, tx.version, bucket, id), &entry)?;
        dropped.ended = tx.version;
    }
    tx.put::<Dropped>(&(tx.now as u64, id), &dropped)?;
    Ok(entry)
}

/// Retires and returns a file's deletion vector, if any.
pub(super) fn end_vector(
    tx: &mut Tx<'_>,
    table: TableId,
    bucket: u32,
    file: FileId,
) -> Result<Option<DeletionVectorEntry>, ApplyError> {
    let current = current_vector(tx, table, bucket, file)?;
    if let Some(mut old) = current.clone() {
        let version = old.vector.version;
        old.removed = Some(tx.version);
        tx.remove::<DeletionVectors>(&(table, bucket, file, version));
        tx.put::<EndedVectors>(&(table, tx.version, file, version), &old)?;
        // Deletion vectors have no ID, so derive one from the file ID and the version.
        let id = FileId(uuid::Uuid::new_v5(&file.0, &version.to_be_bytes()));
        let dropped = DroppedFile {
            path: old.vector.path,
            table,
            bucket,
            vector: Some((file, version)),
            ended: tx.version,
        };
        tx.put::<Dropped>(&(tx.now as u64, id), &dropped)?;
    }
    Ok(current)
}

pub(super) fn current_vector(
    tx: &Tx<'_>,
    table: TableId,
    bucket: u32,
    file: FileId,
) -> Result<Option<DeletionVectorEntry>, ApplyError> {
    let all = tx.scan::<DeletionVectors>(&(table, bucket, file))?;
    Ok(all.into_iter().map(|(_, v)| v).find(|v| v.removed.is_none()))
}

/// Schedules an object without a file entry for deletion.
pub(super) fn drop_object(
    tx: &mut Tx<'_>,
    table: TableId,
    bucket: u32,
    id: FileId,
    path: &str,
) -> Result<(), ApplyError> {
    tx.put::<Dropped>(
        &(tx.now as u64, id),
        &DroppedFile { path: path.to_owned(), table, bucket, vector: None, ended: 0 },
    )?;
    Ok(())
}

pub(super) fn forget_files(tx: &mut Tx<'_>, files: &[(u64, FileId)]) -> Result<Reply, ApplyError> {
    // Older versions become unreadable, as they would lack files or show deleted rows.
    let mut oldest = 0;
    for key in files {
        let Some(dropped) = tx.get::<Dropped>(key)? else {
            continue;
        };
        tx.remove::<Dropped>(key);
        if tx.has::<ReplacedRuns>(key)? {
            tx.remove::<ReplacedRuns>(key);
        }
        if tx.has::<FileTiers>(&(dropped.table, key.1))? {
            tx.remove::<FileTiers>(&(dropped.table, key.1));
        }
        oldest = oldest.max(forget(tx, key.1, &dropped)?);
    }
    let mut cluster = tx.cluster()?;
    if oldest > cluster.oldest_readable {
        cluster.oldest_readable = oldest;
        tx.put_cluster(&cluster)?;
    }
    Ok(Reply::Done)
}

/// An archived entry needs no removal, because only versions before the oldest readable one see it.
fn remove_resident<S: KeySpace>(tx: &mut Tx<'_>, key: &S::Key) -> Result<(), ApplyError> {
    if tx.has::<S>(key)? {
        tx.remove::<S>(key);
    }
    Ok(())
}

/// Removes a dropped object's records and returns the first version that excludes it.
fn forget(tx: &mut Tx<'_>, id: FileId, dropped: &DroppedFile) -> Result<u64, ApplyError> {
    let table = dropped.table;
    let bucket = dropped.bucket;
    if let Some((file, version)) = dropped.vector {
        if dropped.ended > 0 {
            remove_resident::<EndedVectors>(tx, &(table, dropped.ended, file, version))?;
            return Ok(dropped.ended);
        }
        // This vector was retired before `EndedVectors` existed.
        let vector = (table, bucket, file, version);
        let ended = tx.get::<DeletionVectors>(&vector)?.and_then(|v| v.removed).unwrap_or(0);
        tx.remove::<DeletionVectors>(&vector);
        return Ok(ended);
    }
    if dropped.ended > 0 {
        remove_resident::<EndedFiles>(tx, &(table, dropped.ended, bucket, id))?;
        return Ok(dropped.ended);
    }
    let key = (table, bucket, id);
    let mut ended = 0;
    if let Some(removed) = tx.get::<Files>(&key)?.and_then(|f| f.removed) {
        ended = removed;
        tx.remove::<Files>(&key);
    }
    if let Some(removed) = tx.get::<Manifests>(&key)?.and_then(|m| m.ended) {
        ended = ended.max(removed);
        tx.remove::<Manifests>(&key);
    }
    Ok(ended)
}
