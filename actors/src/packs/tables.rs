//! Plans the creation and migration of a pack's tables.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use arrow_schema::Schema;
use lakewright_catalog::command::{OperationStep, TableRename, TableSpec};
use lakewright_catalog::keyspace::{Buckets, ExpiredRanges, Shards, SourceShards, TableEvents};
use lakewright_catalog::records::{OffsetSet, Run, Shard, Table, TableEvent, TableLookups};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, ErrorCode, Layer, RecordAddress, TableId, TenantId, boxed};
use lakewright_storage::pack::{Entity, EntityChange, FieldSource, Pack};
use lakewright_storage::paths;
use lakewright_storage::table::adapt::{ALTERED, note_dropped, note_former_names, preserves};
use lakewright_storage::table::evolve::{Evolution, evolve, follow, revise};
use lakewright_storage::table::schemas::FIELD_ID;
use lakewright_storage::table::stored_schema::{decode_schema, encode_schema};

use super::renames::Renaming;
use crate::services::Services;

/// The reason for rebuilding a table that a pinned pack defines again.
const RETURNED: &str = "it catches up on the records since it left its pack";
/// The same, if some of those records may have expired.
pub(crate) const RETURNED_LATE: &str =
    "it catches up on the records since it left its pack, unless they have expired";

/// The changes of an entity that alter how its records are identified or ordered.
pub(crate) const ORDERING: [&str; 4] =
    ["key", "version", "version of those without one", "order within a version"];

/// The planned changes to one entity's tables.
pub struct EntityPlan {
    /// The entity.
    pub entity: String,
    /// The schema change, or `None` for a new table.
    pub evolution: Option<Evolution>,
    /// The mapping change, or `None` if it is unknown or the table is new.
    pub change: Option<EntityChange>,
    /// The reason to rebuild from Bronze, if any.
    pub rebuild: Option<String>,
    /// Whether the lookup definitions changed.
    pub lookups_changed: bool,
    /// Live rows of the table.
    pub rows: u64,
    /// The amount of Bronze data that a rebuild would read.
    pub history: History,
    /// What must be renamed before the tables can take their specifications.
    pub rename: Option<TableRename>,
    /// The renames, and warnings about records that a rebuild cannot read.
    pub notices: Vec<String>,
}

/// Records of some streams in Bronze.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct History {
    /// The number of records.
    pub records: u64,
    /// Bytes of the Bronze tables that hold them.
    pub bytes: u64,
}

impl EntityPlan {
    /// Returns the reasons why the change is not allowed, if any.
    pub fn refused(&self) -> Vec<String> {
        let columns = self.evolution.iter().flat_map(|e| &e.refused).map(|r| {
            format!(
                "cannot change column {} from {} to {} while the table has rows; give the field \
                 another name, or change the column's type first",
                r.column, r.is, r.wanted
            )
        });
        self.change.iter().flat_map(|c| c.refused.iter().cloned()).chain(columns).collect()
    }

    /// Returns true if the schema, mapping, rules and lookups are all unchanged.
    pub fn is_unchanged(&self) -> bool {
        let same = self.change.as_ref().is_some_and(|c| *c == EntityChange::default());
        same && !self.lookups_changed
            && self.rebuild.is_none()
            && self.rename.is_none()
            && self.evolution.as_ref().is_some_and(Evolution::is_unchanged)
    }
}

/// Runs [`plan`] against the tenant's current tables and packs.
pub fn plan_for(
    services: &Services,
    tenant: TenantId,
    pack: &Pack,
) -> Result<(Vec<TableSpec>, Vec<EntityPlan>), Error> {
    plan_renamed(services, tenant, pack, &[])
}

/// Like [`plan_for`], but some entities take over stored tables that have other names.
pub fn plan_renamed(
    services: &Services,
    tenant: TenantId,
    pack: &Pack,
    renamings: &[Renaming],
) -> Result<(Vec<TableSpec>, Vec<EntityPlan>), Error> {
    let hashes: BTreeSet<String> = {
        let tables = services.catalog.view().tables(tenant)?;
        tables.into_iter().filter(|t| t.layer == Layer::Silver).filter_map(|t| t.pack).collect()
    };
    let mut old = HashMap::new();
    for hash in hashes {
        let pack = services
            .packs
            .pack(&services.catalog, &hash)
            .map_err(|e| Error::new(ErrorCode::Unavailable, e.to_string()))?;
        old.insert(hash, pack);
    }
    plan_entities(&services.catalog.view(), tenant, pack, &old, renamings)
}

/// Returns the specifications of a pack's Silver tables, each preceded by its change table, and the
/// changes to existing tables. `old` holds the packs of the existing tables.
pub fn plan(
    view: &View<'_>,
    tenant: TenantId,
    pack: &Pack,
    old: &HashMap<String, Arc<Pack>>,
) -> Result<(Vec<TableSpec>, Vec<EntityPlan>), Error> {
    plan_entities(view, tenant, pack, old, &[])
}

/// Returns an entity's table and change table, as they are after its renaming.
fn stored_tables(
    view: &View<'_>,
    tenant: TenantId,
    entity: &Entity,
    renaming: Option<&Renaming>,
) -> Result<[Option<Table>; 2], Error> {
    let Some(renaming) = renaming else {
        let named = |name: &str| view.table_by_name(tenant, Layer::Silver, name);
        return Ok([named(entity.table())?, named(&changes_name(entity))?]);
    };
    let changes = view.table(renaming.table.changes.unwrap_or(renaming.table.id))?;
    Ok(renaming.apply(entity, &changes)?.map(Some))
}

fn plan_entities(
    view: &View<'_>,
    tenant: TenantId,
    pack: &Pack,
    old: &HashMap<String, Arc<Pack>>,
    renamings: &[Renaming],
) -> Result<(Vec<TableSpec>, Vec<EntityPlan>), Error> {
    let mut specs = Vec::new();
    let mut plans = Vec::new();
    for entity in pack.entities() {
        let renaming = renamings.iter().find(|renaming| renaming.entity == entity.name());
        let [table, changes] = stored_tables(view, tenant, entity, renaming)?;
        let former_entity = renaming.map_or(entity.name(), |renaming| &renaming.table.subject);
        let mut rows = entity.silver_schema().as_ref().clone();
        let mut changed = entity.changes_schema().as_ref().clone();
        let mut evolution = None;
        if let Some(table) = &table {
            let empty = table.files == 0 && changes.as_ref().is_none_or(|c| c.files == 0);
            let new = evolve(&schema(table)?, table.last_field_id, &rows, empty);
            rows = new.schema.clone();
            let before = changes.as_ref().map(schema).transpose()?;
            changed = follow(before.as_ref().filter(|_| !empty), &changed, &rows);
            evolution = Some(new);
        }
        let was = table
            .as_ref()
            .and_then(|t| old.get(t.pack.as_ref()?))
            .and_then(|p| p.entities().iter().find(|e| e.name() == former_entity));
        let mut change = was.map(|was| EntityChange::between(was, entity));
        if let Some((change, renaming)) = change.as_mut().zip(renaming) {
            change.added.retain(|name| renaming.columns.iter().all(|(_, new)| new != name));
        }
        if table.as_ref().is_some_and(|t| t.files == 0) {
            // An empty table can change its key.
            change.iter_mut().for_each(|c| c.refused.clear());
        }
        if let Some((table, change)) = table.as_ref().filter(|t| t.files > 0).zip(change.as_mut()) {
            let refusal = needs_expired_records(view, table, entity, change)?;
            change.refused.extend(refusal);
        }
        if let Some(other) = table.as_ref().filter(|t| t.subject != entity.name()) {
            let why = format!(
                "table {} belongs to entity {}; choose a different table for {}, or apply \
                 configuration files in which it has `renamed_from`",
                other.name,
                other.subject,
                entity.name()
            );
            change.get_or_insert_default().refused.push(why);
        }
        let widened = evolution.as_ref().filter(|e| !e.widened.is_empty()).map(|e| {
            let names: Vec<&str> = e.widened.iter().map(|w| w.column.as_str()).collect();
            format!("wider: {}", names.join(", "))
        });
        let mut notices = renaming.map(|renaming| renaming.describe(entity)).unwrap_or_default();
        let reshaped = renaming.filter(|renaming| renaming.reshapes()).map(|_| notices.join("; "));
        let has_left =
            table.as_ref().map(|table| view.is_defined(table)).transpose()? == Some(false);
        let lacks_expired = (has_left || table.is_none())
            && may_lack_expired(view, tenant, entity, table.as_ref())?;
        if lacks_expired {
            notices.push(format!(
                "table {} may lack records that have expired from Bronze; a full run reads a source again",
                entity.table()
            ));
        }
        // A table receives only the commits after its pin, so earlier records need a rebuild.
        let reason = match &table {
            None => Some("a new entity".to_owned()),
            Some(_) if lacks_expired => Some(RETURNED_LATE.to_owned()),
            Some(_) => (reshaped.or(widened))
                .or_else(|| change.as_ref().and_then(EntityChange::reason))
                .or_else(|| has_left.then(|| RETURNED.to_owned())),
        };
        let history = history(view, tenant, entity)?;
        // All rows can come from a stream that the entity no longer reads.
        let loses_rows = table.as_ref().is_some_and(|table| {
            table.rows > 0 && table.streams.iter().any(|stream| !entity.streams().contains(stream))
        });
        let rebuild = reason.filter(|_| history.records > 0 || loses_rows);
        let directory = match &table {
            Some(table) => table.directory().to_owned(),
            None => super::naming::directory(view, tenant, entity.table())?,
        };
        // The change table comes first, so that its owner finds it.
        specs.push(spec(tenant, &directory, entity, changes_name(entity), &changed, None)?);
        let rows = spec(
            tenant,
            &directory,
            entity,
            entity.table().to_owned(),
            &rows,
            Some(changes_name(entity)),
        )?;
        let key_types = Some(entity.key_types().to_vec());
        specs.push(TableSpec { rebuild: rebuild.clone(), key_types, ..rows });
        let mut rename = None;
        if let Some(renaming) = renaming {
            let mut reshaped = Vec::new();
            let stored = table.iter().chain(&changes);
            for (spec, stored) in specs.iter_mut().rev().zip(stored) {
                // A trial session recognizes the table by its ID.
                spec.id = stored.id;
                reshaped.push(TableSpec { schema_ipc: stored.schema_ipc.clone(), ..spec.clone() });
            }
            rename = Some(TableRename {
                table: renaming.table.id,
                pack: renaming.table.pack.clone(),
                name: entity.table().to_owned(),
                entity: renaming.entity.clone(),
                columns: renaming.columns.clone(),
                reshaped: if renaming.reshapes() { reshaped } else { Vec::new() },
            });
        }
        plans.push(EntityPlan {
            rename,
            notices,
            entity: entity.name().to_owned(),
            evolution,
            change,
            rebuild,
            lookups_changed: table.as_ref().is_some_and(|t| t.lookups != lookups(entity)),
            rows: table.map_or(0, |t| t.rows),
            history,
        });
    }
    Ok((specs, plans))
}

/// Like [`plan_for`], but `table` gets exactly the pack's columns, whatever it has now. A column
/// that reads the same source field under a new name counts as renamed, as do those in `renames`.
pub fn plan_revision(
    services: &Services,
    table: &Table,
    pack: &Pack,
    renames: &[(String, String)],
) -> Result<Vec<TableSpec>, Error> {
    let entity = entity_of(pack, table)?;
    let (mut specs, mut plans) = plan_for(services, table.tenant_id, pack)?;
    plans.retain(|plan| plan.entity != table.subject);
    require_allowed(&plans)?;
    let old = services.packs.pack(&services.catalog, table.pack.as_deref().unwrap_or_default())?;
    let renames = [renames, &renamed_columns(entity_of(&old, table)?, entity)].concat();
    let stored_schema = with_dropped_columns(&services.catalog.view(), table)?;
    let mut rows = revise(&stored_schema, table.last_field_id, &entity.silver_schema(), &renames);
    note_former_names(&schema(table)?, &mut rows)?;
    let before = schema(&services.catalog.view().table(table.changes.unwrap_or(table.id))?)?;
    let mut changes = follow(None, &entity.changes_schema(), &rows);
    note_dropped(&rows, &mut changes)?;
    if before.metadata().contains_key(ALTERED) || !preserves(&before, &changes) {
        changes.metadata.insert(ALTERED.to_owned(), true.to_string());
    }
    for spec in specs.iter_mut().filter(|spec| spec.subject == table.subject) {
        spec.schema_ipc = encode_schema(if spec.changes.is_some() { &rows } else { &changes })?;
        spec.rebuild = None;
    }
    Ok(specs)
}

/// Adds the columns that revisions have dropped, so that a restored one finds its history by ID.
fn with_dropped_columns(view: &View<'_>, table: &Table) -> Result<Schema, Error> {
    let mut fields = schema(table)?.fields().to_vec();
    for (_, event) in view.scan::<TableEvents>(&table.id)?.into_iter().rev() {
        let TableEvent::Altered { schema_ipc, .. } = event else { continue };
        let earlier = decode_schema(&table.name, &schema_ipc)?;
        for old in earlier.fields() {
            let id = old.metadata().get(FIELD_ID);
            if fields.iter().all(|f| f.name() != old.name() && f.metadata().get(FIELD_ID) != id) {
                fields.push(Arc::clone(old));
            }
        }
    }
    Ok(Schema::new(fields))
}

/// Returns the entity of a pack that defines a table.
pub fn entity_of<'a>(pack: &'a Pack, table: &Table) -> Result<&'a Entity, Error> {
    pack.entities().iter().find(|entity| entity.name() == table.subject).ok_or_else(|| {
        let message = format!(
            "pack {} has no entity {} for table {}",
            pack.name(),
            table.subject,
            table.name
        );
        Error::new(ErrorCode::InvalidArgument, message)
    })
}

/// Returns the old and new names of the columns that differ in name but not in their source.
pub fn renamed_columns(old: &Entity, new: &Entity) -> Vec<(String, String)> {
    let only_in = |entity: &Entity, other: &Entity| -> BTreeMap<String, String> {
        let fields =
            entity.fields().iter().filter(|f| other.fields().iter().all(|o| o.name != f.name));
        let source = |source: &FieldSource| match source {
            FieldSource::Path(path, _) => path.primary_text(),
            other => format!("{other:?}"),
        };
        fields.map(|field| (source(&field.source), field.name.clone())).collect()
    };
    let mut added = only_in(new, old);
    only_in(old, new)
        .into_iter()
        .filter_map(|(source, was)| Some((was, added.remove(&source)?)))
        .collect()
}

/// Returns the tables of a stored pack version, if it can be pinned.
pub(crate) fn pinned_tables(
    services: &Services,
    tenant: TenantId,
    hash: &str,
) -> Result<Vec<TableSpec>, Error> {
    let pack = services.packs.pack(&services.catalog, hash)?;
    let (specs, plans) = plan_for(services, tenant, &pack)?;
    require_allowed(&plans).map(|()| specs)
}

fn require_allowed(plans: &[EntityPlan]) -> Result<(), Error> {
    let refused: Vec<String> = plans.iter().flat_map(EntityPlan::refused).collect();
    match refused.is_empty() {
        true => Ok(()),
        false => Err(Error::new(ErrorCode::InvalidArgument, refused.join("; "))),
    }
}

/// Pins the pack version `new` in place of `old` as part of a run, so that undoing the run reverts it.
#[boxed]
pub async fn pin_for_run(
    services: &Services,
    run: &Run,
    old: &str,
    new: &str,
) -> Result<(), Error> {
    let tables = pinned_tables(services, run.tenant_id, new)?;
    let fed =
        tables.iter().find(|spec| spec.changes.is_some() && spec.streams.contains(&run.entity));
    let name = fed.map(|spec| spec.name.clone()).unwrap_or_default();
    let step = OperationStep::Follow(old.to_owned(), new.to_owned(), tables);
    Ok(services.propose_step("node", (run.tenant_id, &name, run.id), step).await?)
}

/// Returns why a change is refused, if applying or reverting it needs records that have expired.
fn needs_expired_records(
    view: &View<'_>,
    table: &Table,
    entity: &Entity,
    change: &EntityChange,
) -> Result<Option<String>, Error> {
    let reordered = change.other.iter().find(|what| ORDERING.contains(&what.as_str()));
    for shard in shards(view, table.tenant_id, &table.streams)? {
        let action = match reordered {
            Some(what) => format!("change the {what}"),
            None if entity.streams().contains(&shard.stream) => continue,
            None => format!("remove stream {}", shard.stream),
        };
        let expired = OffsetSet::from(0..view.first_retained(shard.id)?);
        if !expired.without(&view.withdrawn(shard.id)?).is_empty() {
            return Ok(Some(format!(
                "cannot {action}, because source records of the table have expired from Bronze; \
                 give the entity another name and table"
            )));
        }
    }
    Ok(None)
}

/// Returns whether records may have expired that a new table, or one that has left its pack, never
/// received. Their commits are gone, so this can only be ruled out.
fn may_lack_expired(
    view: &View<'_>,
    tenant: TenantId,
    entity: &Entity,
    table: Option<&Table>,
) -> Result<bool, Error> {
    for shard in shards(view, tenant, entity.streams())? {
        let stubs = view.get::<ExpiredRanges>(&shard.id)?.unwrap_or_default();
        let Some(last) = stubs.last() else { continue };
        if OffsetSet::from(0..last.end).without(&view.withdrawn(shard.id)?).is_empty() {
            continue;
        }
        let Some(table) = table else { return Ok(true) };
        let watermark = view.get::<Buckets>(&(table.id, 0))?.unwrap_or_default().watermark;
        let next = view.find_commit(RecordAddress { shard: shard.id, offset: last.end })?;
        if next.is_none_or(|next| next.seq > watermark) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Measures the Bronze data of an entity's streams.
fn history(view: &View<'_>, tenant: TenantId, entity: &Entity) -> Result<History, Error> {
    let mut out = History::default();
    let mut tables = BTreeSet::new();
    for shard in shards(view, tenant, entity.streams())? {
        out.records += shard.next_offset;
        if shard.next_offset > 0 && tables.insert(shard.bronze_table) {
            out.bytes += view.table(shard.bronze_table)?.bytes;
        }
    }
    Ok(out)
}

/// Returns a tenant's shards for these streams.
pub fn shards(view: &View<'_>, tenant: TenantId, streams: &[String]) -> Result<Vec<Shard>, Error> {
    let mut out = Vec::new();
    for ((_, _, stream, _), id) in view.scan::<SourceShards>(&tenant)? {
        if streams.contains(&stream) {
            out.extend(view.get::<Shards>(&id)?);
        }
    }
    Ok(out)
}

/// Returns the entity's lookup dependencies, if any.
fn lookups(entity: &Entity) -> Option<TableLookups> {
    let columns: Vec<_> = entity
        .fields()
        .iter()
        .filter(|f| matches!(f.source, FieldSource::Lookup(..)))
        .map(|f| (&f.name, &f.source))
        .collect();
    if columns.is_empty() {
        return None;
    }
    let mut tables: Vec<String> =
        entity.lookups().iter().flat_map(|l| l.steps.iter().map(|s| s.table.clone())).collect();
    tables.sort();
    tables.dedup();
    let mut definition = format!("{:?}", (&columns, entity.lookups()));
    let record_fields = columns.iter().filter_map(|(name, _)| entity.of_record(name));
    record_fields.for_each(|f| definition.push_str(&f.name));
    Some(TableLookups {
        tables,
        definition: format!("{:032x}", xxhash_rust::xxh3::xxh3_128(definition.as_bytes())),
    })
}

fn changes_name(entity: &Entity) -> String {
    format!("{}__changes", entity.table())
}

fn schema(table: &Table) -> Result<Schema, Error> {
    Ok(decode_schema(&table.name, &table.schema_ipc)?.as_ref().clone())
}

fn spec(
    tenant: TenantId,
    directory: &str,
    entity: &Entity,
    name: String,
    schema: &Schema,
    changes: Option<String>,
) -> Result<TableSpec, Error> {
    let root = if changes.is_some() {
        paths::silver_root(tenant, directory)
    } else {
        paths::changes_root(tenant, directory)
    };
    Ok(TableSpec {
        id: TableId::generate(),
        layer: Layer::Silver,
        name,
        subject: entity.name().to_owned(),
        root,
        schema_ipc: encode_schema(schema)?,
        streams: entity.streams().to_vec(),
        rebuild: None,
        key_types: None,
        parent: entity.list().map(|_| entity.root().name().to_owned()),
        lookups: if changes.is_some() { lookups(entity) } else { None },
        changes,
    })
}
