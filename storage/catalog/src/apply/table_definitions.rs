//! Creates a table, or brings an existing one to a new definition.

use lakewright_proto::{CommitSeq, ErrorCode, Feature, Layer, TableId, TenantId};
use lakewright_storage::table::evolve;

use super::tables::columns;
use crate::command::TableSpec;
use crate::keyspace::{Buckets, TableIds, Tables};
use crate::records::{Bucket, Table, TableEvent, TableName};
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

type Done = Result<(), ApplyError>;

/// Refuses a new table that would share the directory or the records of a renamed one.
pub(super) fn check_new(tx: &Tx<'_>, tenant: TenantId, spec: &TableSpec) -> Done {
    if spec.changes.is_none() || !tx.supports(Feature::AlterTable)? {
        return Ok(());
    }
    for (_, other) in tx.scan::<Tables>(&(tenant, Layer::Silver))? {
        let is_same_entity = other.subject == spec.subject
            && other.streams.iter().any(|stream| spec.streams.contains(stream));
        let is_renamed = other.buckets > 0 && other.directory() != other.name;
        if is_renamed && (is_same_entity || other.root == spec.root) {
            let message = format!(
                "the table of entity {} is now named {}; use that name in the pack, or give \
                 table {} another entity name and stream",
                other.subject, other.name, spec.name
            );
            return refuse(ErrorCode::AlreadyExists, message);
        }
    }
    Ok(())
}

/// Creates a table or updates it to a newer pack version.
pub(super) fn ensure_table(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    spec: &TableSpec,
    pack: Option<&str>,
) -> Result<TableId, ApplyError> {
    let key = (tenant, spec.layer, spec.name.clone());
    if let Some(mut table) = tx.get::<Tables>(&key)? {
        if table.subject != spec.subject {
            return refuse(
                ErrorCode::AlreadyExists,
                format!(
                    "table {}.{} belongs to {:?}; give {:?} another name",
                    spec.layer, spec.name, table.subject, spec.subject
                ),
            );
        }
        if table.schema_ipc != spec.schema_ipc {
            let old = columns(&table.name, &table.schema_ipc)?;
            let new = columns(&spec.name, &spec.schema_ipc)?;
            let is_derived = matches!(spec.layer, Layer::Gold | Layer::Platinum);
            let widens = match (tx.supports(Feature::Floats)?, tx.supports(Feature::WideningAt3)?) {
                _ if is_derived && tx.supports(Feature::Version2)? => evolve::widened_in_marts,
                (true, _) if tx.supports(Feature::SqlTypes)? => evolve::widened_at_15,
                (true, _) if tx.supports(Feature::WideningAt9)? => evolve::widens,
                (true, _) => evolve::widened_at_8,
                (_, true) => evolve::widened_at_3,
                _ => evolve::widened_at_2,
            };
            match evolve::check(&old, table.last_field_id, &new, table.files == 0, widens) {
                Ok(last) => table.last_field_id = last,
                Err(why) => {
                    let what = format!(
                        "table {}.{} cannot get these columns: {why}; plan the pack again",
                        spec.layer, spec.name
                    );
                    return refuse(ErrorCode::Conflict, what);
                }
            }
            super::table_events::record_added(tx, &table, spec, (old.as_ref(), new.as_ref()))?;
            table.schema_ipc = spec.schema_ipc.clone();
        }
        super::lookups::redefine(tx, &mut table, spec)?;
        table.streams = spec.streams.clone();
        table.parent.clone_from(&spec.parent);
        table.pack = pack.map(str::to_owned).or(table.pack);
        super::rebuild_requests::request_if_needed(tx, &mut table, spec)?;
        tx.put::<Tables>(&key, &table)?;
        return Ok(table.id);
    }
    super::unique_ids::require_unused_id(
        tx.get::<TableIds>(&spec.id)?.is_none(),
        "table",
        &spec.id,
    )?;
    super::limits::admit_table(tx, tenant)?;
    check_new(tx, tenant, spec)?;
    let changes = match &spec.changes {
        Some(name) => Some(
            tx.need::<Tables>(&(tenant, spec.layer, name.clone()), || {
                format!("the change table {name}")
            })?
            .id,
        ),
        None => None,
    };
    let buckets = u32::from(spec.changes.is_some());
    let mut table = Table {
        id: spec.id,
        tenant_id: tenant,
        layer: spec.layer,
        name: spec.name.clone(),
        subject: spec.subject.clone(),
        root: spec.root.clone(),
        schema_ipc: spec.schema_ipc.clone(),
        last_field_id: evolve::largest_id(&*columns(&spec.name, &spec.schema_ipc)?),
        pack: pack.map(str::to_owned),
        streams: spec.streams.clone(),
        changes,
        buckets,
        version: tx.version,
        created_at: tx.now,
        updated_at: tx.now,
        files: 0,
        rows: 0,
        bytes: 0,
        lookups: spec.lookups.clone(),
        pending_rebuild: None,
        last_rebuild: None,
        disposition: None,
        slice: None,
        mixed_midnights: Vec::new(),
        key_types: spec.key_types.clone(),
        parent: spec.parent.clone(),
        records_path: None,
        encoding: None,
    };
    super::rebuild_requests::request_if_needed(tx, &mut table, spec)?;
    tx.put::<TableIds>(
        &table.id,
        &TableName { tenant_id: tenant, layer: table.layer, name: table.name.clone() },
    )?;
    if buckets > 0 {
        // A new table consumes only future commits. A rebuild loads earlier ones.
        let watermark = CommitSeq(tx.cluster()?.last_commit_seq);
        tx.put::<Buckets>(&(table.id, 0), &Bucket { watermark, ..Bucket::default() })?;
    }
    if spec.rebuild.is_some() {
        super::table_events::record(tx, &table, &TableEvent::CreatedLate)?;
    }
    let id = table.id;
    tx.put::<Tables>(&key, &table)?;
    Ok(id)
}
