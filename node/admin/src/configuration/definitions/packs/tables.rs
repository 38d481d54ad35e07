//! Matches the entities of a declared pack with stored tables that have other names or types, and
//! refuses the changes that would leave rows or values behind.

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_actors::packs::alter;
use lakewright_actors::packs::renames::Renaming;
use lakewright_actors::packs::tables::{entity_of, plan_renamed, renamed_columns};
use lakewright_actors::transaction::losses;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Tables;
use lakewright_catalog::reads::lake::renamed::Renamed;
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, Layer, invalid};
use lakewright_query::LoadedPack;
use lakewright_server::auth::Action;
use lakewright_storage::pack::{Entity, EntityChange, KeyRepair, OF_RECORD, Pack};
use lakewright_storage::table::adapt::{former_names, user_id};
use lakewright_storage::table::stored_schema::decode_schema;

use super::renamed_from::Stated;
use crate::configuration::change::Context;
use crate::configuration::renames::{Predecessors, RenamedFrom, Stored};

/// A tenant's Silver tables, while its changed packs are matched with them.
pub(super) struct StoredTables<'a> {
    cx: Context<'a>,
    predecessors: Predecessors<Table>,
    /// The entities that have no table yet.
    created: Vec<Entity>,
}

/// Returns the pack version that last defined a table.
fn pack_of(cx: Context<'_>, table: &Table) -> Result<Arc<Pack>, Error> {
    let services = cx.handler.base.services();
    Ok(services.packs.pack(&services.catalog, table.pack.as_deref().unwrap_or_default())?)
}

fn has_expired(cx: Context<'_>, table: &Table) -> Result<bool, Error> {
    Ok(cx.handler.base.services().catalog.view().retained_offsets(table)?.is_some())
}

fn shares_stream(table: &Table, entity: &Entity) -> bool {
    table.streams.iter().any(|stream| entity.streams().contains(stream))
}

impl<'a> StoredTables<'a> {
    /// `defined` has the tables of all packs as they will be.
    pub(super) fn read(cx: Context<'a>, defined: &BTreeSet<&str>) -> Result<Self, Error> {
        let view = cx.handler.base.services().catalog.view();
        let mut all = Vec::new();
        for (_, table) in view.scan::<Tables>(&(cx.id(), Layer::Silver))? {
            if table.buckets > 0 {
                let mut former_names = view.former_names(cx.id(), Renamed::Table(table.id))?;
                former_names.extend(view.former_names(cx.id(), Renamed::Entity(table.id))?);
                former_names.push(table.subject.clone());
                let name = table.name.clone();
                let is_declared = defined.contains(name.as_str());
                all.push(Stored { object: table, name, former_names, is_declared });
            }
        }
        Ok(Self { cx, predecessors: Predecessors::new("table", all), created: Vec::new() })
    }

    /// Returns what must be renamed or retyped so that the stored tables are those of a pack.
    pub(super) fn renamings(
        &mut self,
        pack: &LoadedPack,
        stated: &Stated,
    ) -> Result<Vec<Renaming>, Error> {
        let mut all = Vec::new();
        for entity in pack.pack.entities() {
            let renamed_from = stated.entities.get(entity.name()).cloned().unwrap_or_default();
            let Some(table) = self.table_of(entity, &renamed_from)? else { continue };
            if table.subject != entity.name() {
                check_new_entity_name(self.cx, &table, pack)?;
            }
            let columns = column_renames(self.cx, &table, entity, stated)?;
            let entity = entity.name().to_owned();
            all.push(Renaming { table, entity, columns, retyped: Vec::new() });
        }
        let (_, plans) =
            plan_renamed(self.cx.handler.base.services(), self.cx.id(), &pack.pack, &all)?;
        for (entity, plan) in pack.pack.entities().iter().zip(plans) {
            let renaming = all.iter_mut().find(|renaming| renaming.entity == entity.name());
            let Some((renaming, evolution)) = renaming.zip(plan.evolution) else { continue };
            if !evolution.refused.is_empty() && may_retype(self.cx, &renaming.table, entity)? {
                renaming.retyped.extend(evolution.refused.into_iter().map(|change| change.column));
            }
        }
        all.retain(|renaming| {
            let is_renamed = |entity: &Entity| {
                entity.name() == renaming.entity && entity.table() != renaming.table.name
            };
            renaming.reshapes() || pack.pack.entities().iter().any(is_renamed)
        });
        Ok(all)
    }

    /// Returns the stored table of an entity, under whichever name it has.
    fn table_of(
        &mut self,
        entity: &Entity,
        renamed_from: &RenamedFrom,
    ) -> Result<Option<Table>, Error> {
        let tenant = self.cx.id();
        let view = self.cx.handler.base.services().catalog.view();
        let is_or_was_entity = |table: &Table| {
            let former = view.former_names(tenant, Renamed::Entity(table.id)).unwrap_or_default();
            table.subject == entity.name()
                || former.iter().any(|name| name == entity.name() || renamed_from.has(name))
        };
        if let Some(table) = view.table_by_name(tenant, Layer::Silver, entity.table())? {
            self.predecessors.require_free(entity.table(), renamed_from, |namesake, other| {
                let is_left_behind =
                    !other.is_declared && !view.is_defined(&namesake.object).unwrap_or(true);
                shares_stream(&other.object, entity)
                    && (is_left_behind || !shares_stream(&namesake.object, entity))
            })?;
            // Otherwise the plan refuses to give the table to another entity.
            let is_same = is_or_was_entity(&table) || renamed_from.has(&table.subject);
            return Ok((table.buckets > 0 && is_same).then_some(table));
        }
        let table = self.predecessors.claim(entity.table(), renamed_from, is_or_was_entity)?;
        if table.is_none() {
            self.created.push(entity.clone());
        }
        Ok(table.cloned())
    }

    /// Fails if a new table would get the rows of one that leaves its pack.
    pub(super) fn require_no_copies(&self) -> Result<(), Error> {
        let catalog = &self.cx.handler.base.services().catalog;
        for table in self.predecessors.omitted().filter(|table| table.rows > 0) {
            for entity in self.created.iter().filter(|entity| shares_stream(table, entity)) {
                let old = pack_of(self.cx, table)?;
                let change = EntityChange::between(entity_of(&old, table)?, entity);
                let has_other_rows = !change.refused.is_empty()
                    || change.other.iter().any(|what| what == "only" || what == "key");
                if (table.subject == entity.name() || !has_other_rows)
                    && catalog.view().is_defined(table)?
                {
                    return Err(invalid(format!(
                        "table {new} would copy the rows of {old}, and leave that table behind; add \
                         `renamed_from: {old}` to entity {}, or remove {old} in an earlier apply",
                        entity.name(),
                        new = entity.table(),
                        old = table.name
                    )));
                }
            }
        }
        Ok(())
    }
}

/// Fails if something depends on the row IDs, which change with the entity's name.
fn check_new_entity_name(cx: Context<'_>, table: &Table, pack: &LoadedPack) -> Result<(), Error> {
    let repairs = KeyRepair::read(&pack.files).unwrap_or_default();
    let cause = if has_expired(cx, table)? {
        "source records of its table have expired from Bronze"
    } else if cx.handler.base.services().catalog.view().erasure_generation(&table.tenant_id)? > 0 {
        "erasures recognize rows by their IDs"
    } else if repairs.contains_key(&table.subject) {
        "the keys of its table have been repaired"
    } else {
        return Ok(());
    };
    Err(invalid(format!(
        "entity {} cannot get another name, because {cause}; keep its `name`, and change only its \
         `table`",
        table.subject
    )))
}

/// Returns the old and new names of a table's renamed columns.
fn column_renames(
    cx: Context<'_>,
    table: &Table,
    entity: &Entity,
    stated: &Stated,
) -> Result<Vec<(String, String)>, Error> {
    let schema = decode_schema(&table.name, &table.schema_ipc)?;
    let former = former_names(&schema)?;
    let stored = schema.fields().iter().filter_map(|field| {
        let id = user_id(field)?;
        let earlier = former.iter().filter(|former| former.id == id);
        Some(Stored {
            object: field.name().clone(),
            name: field.name().clone(),
            former_names: earlier.map(|former| former.name.clone()).collect(),
            is_declared: entity.fields().iter().any(|declared| declared.name == *field.name()),
        })
    });
    let mut predecessors = Predecessors::new("column", stored);
    let is_new = |name: &str| !name.starts_with(OF_RECORD) && schema.index_of(name).is_err();
    let mut renames = Vec::new();
    for field in entity.fields().iter().filter(|field| is_new(&field.name)) {
        let key = (entity.name().to_owned(), field.name.clone());
        let renamed_from = stated.columns.get(&key).cloned().unwrap_or_default();
        let old = predecessors.claim(&field.name, &renamed_from, |_| true)?;
        renames.extend(old.map(|old| (old.clone(), field.name.clone())));
    }
    // A rebuild moves the values between columns, unless their records have expired.
    if table.rows == 0 || !has_expired(cx, table)? {
        return Ok(renames);
    }
    let old = pack_of(cx, table)?;
    let was = entity_of(&old, table)?;
    let source_of = |name: &str| {
        let field = was.fields().iter().find(|field| field.name == name);
        field.map(|field| format!("{:?}", field.source))
    };
    for field in entity.fields() {
        let key = (entity.name().to_owned(), field.name.clone());
        let Some(renamed_from) = stated.columns.get(&key) else { continue };
        let source = Some(format!("{:?}", field.source));
        predecessors.require_free(&field.name, renamed_from, |namesake, other| {
            source_of(&other.name) == source && source_of(&namesake.name) != source
        })?;
    }
    let mut moved = renamed_columns(was, entity);
    moved.retain(|(_, new)| {
        !new.starts_with(OF_RECORD) && renames.iter().all(|(_, renamed)| renamed != new)
    });
    match moved.first() {
        Some((old, new)) => Err(invalid(format!(
            "column {}.{new} would lack the values of {old} whose records have expired from Bronze; \
             add `renamed_from: {old}` to it",
            entity.table()
        ))),
        None => Ok(renames),
    }
}

/// Returns whether a rebuild can read all values again, and gives the rows the same keys.
fn may_retype(cx: Context<'_>, table: &Table, entity: &Entity) -> Result<bool, Error> {
    let old = pack_of(cx, table)?;
    let keeps_keys = table.key_types.as_deref() == Some(entity.key_types())
        || entity_of(&old, table)?.key_types() == entity.key_types();
    Ok(keeps_keys && !has_expired(cx, table)?)
}

/// Fails if a retyped column has values that its new type does not hold.
pub(super) async fn require_fit(
    cx: Context<'_>,
    pack: &LoadedPack,
    renaming: &Renaming,
) -> Result<(), Error> {
    let Renaming { table, entity, columns, retyped } = renaming;
    if retyped.is_empty() {
        return Ok(());
    }
    // Versions of an entity are compared under one name.
    let new = Arc::new(alter::parse(&alter::rename_entity(&pack.files, entity, &table.subject)?)?);
    for loss in losses(cx.handler.base.services(), table, &pack_of(cx, table)?, &new).await? {
        let renamed = columns.iter().find(|(old, _)| *old == loss.column);
        if retyped.contains(renamed.map_or(&loss.column, |(_, new)| new)) {
            let count = match cx.caller.can(Action::QueryData) {
                true => loss.count.to_string(),
                false => "some".to_owned(),
            };
            // A plan is printed in the log of a CI job, where no value belongs.
            return Err(invalid(format!(
                "cannot change the type of {0}.{1}, because {count} of its values do not fit; \
                 `lakewright table retype-column {0} {1} TYPE` shows them",
                table.name, loss.column
            )));
        }
    }
    Ok(())
}
