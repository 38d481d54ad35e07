//! The derivation of a table that SQL created. It is stored with the rows, and follows the Silver
//! columns by ID.

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{TableEvents, TableIds, TenantRules};
use lakewright_catalog::records::{GoldBuild, Table, TableEvent};
use lakewright_proto::{Error, Layer, TableId};
use lakewright_storage::pack::{Path, marks};
use lakewright_storage::table::evolve::id_of;
use lakewright_storage::table::stored_schema::decode_schema;
use serde::{Deserialize, Serialize};

use super::derivation::{ANY_COLUMN, ANY_TABLE, Derivation, Source};
use super::masks::entity;
use crate::relations::marts::last_build;
use crate::relations::scope::Scope;
use crate::relations::tables::lineage::Provenance;

/// A Silver column when a table was built from it.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct InputColumn {
    table: TableId,
    name: String,
    id: i32,
    /// Its source field, which decides about the mask once the column is dropped.
    path: Option<String>,
}

impl Derivation {
    /// Returns whether this has all origins of `other`.
    fn covers(&self, other: &Self) -> bool {
        (self.is_incomplete || !other.is_incomplete)
            && other.tables.is_subset(&self.tables)
            && other.columns.iter().all(|(name, origins)| {
                self.columns.get(name).is_some_and(|recorded| origins.is_subset(recorded))
            })
    }

    fn silver_tables(&self) -> Vec<TableId> {
        let id = |source: &Source| if let Source::Silver(id) = source { Some(*id) } else { None };
        self.tables.iter().filter_map(id).collect()
    }

    fn reads(&self, table: TableId, column: &str) -> bool {
        let origin = (Source::Silver(table), column.to_owned());
        self.columns.values().any(|origins| origins.contains(&origin))
    }

    /// Returns the columns of an encoded schema that are among the origins.
    fn inputs_in(&self, table: &Table, schema: &[u8]) -> Result<Vec<InputColumn>, Error> {
        let schema = decode_schema(&table.name, schema)?;
        let read = schema.fields().iter().filter(|field| self.reads(table.id, field.name()));
        let inputs = read.filter_map(|field| {
            Some(InputColumn {
                table: table.id,
                name: field.name().clone(),
                id: id_of(field)?,
                path: None,
            })
        });
        Ok(inputs.collect())
    }
}

impl Scope {
    fn table_with_id(&self, id: TableId) -> Result<Option<Table>, Error> {
        let view = self.catalog.view();
        let Some(name) = view.get::<TableIds>(&id)? else { return Ok(None) };
        Ok(view.table_by_name(self.tenant, name.layer, &name.name)?)
    }

    pub(crate) fn newest_build(&self, key: &str) -> Result<Option<GoldBuild>, Error> {
        let Some(table) = self.find(Layer::Gold, key)? else { return Ok(None) };
        let view = self.catalog.view();
        Ok(last_build(&view, table.id)?.filter(GoldBuild::is_frozen))
    }

    /// Returns the time from which the derivation of a build also explains the table's earlier rows.
    pub(crate) fn covered_since(&self, build: &GoldBuild) -> Result<i64, Error> {
        let lineage = self.resources.lineage(build)?;
        Ok(lineage.and_then(|lineage| lineage.provenance.covers_since).unwrap_or(build.built_at))
    }

    /// Returns the stored derivation of a build, with the present names of the Silver columns. A
    /// dropped column becomes the path of its source field, or else a name that nothing has.
    pub(crate) fn recorded(&self, build: &GoldBuild) -> Result<Option<Derivation>, Error> {
        let Some(lineage) = self.resources.lineage(build)? else { return Ok(None) };
        let Provenance { derivation, inputs, traces_tables, table, .. } = &lineage.provenance;
        let Some(mut completed) = derivation.clone() else { return Ok(None) };
        if !traces_tables {
            self.assume_any_column(&mut completed, table.as_ref())?;
        }
        for id in completed.silver_tables() {
            let Some(table) = self.table_with_id(id)? else { continue };
            let mut table_inputs =
                Vec::from_iter(inputs.iter().filter(|input| input.table == id).cloned());
            if table_inputs.is_empty() {
                table_inputs =
                    completed.inputs_in(&table, &self.schema_at(&table, build.snapshot)?)?;
            }
            let schema = decode_schema(&table.name, &table.schema_ipc)?;
            let mut names = Vec::new();
            for input in table_inputs {
                let name = match schema.fields().iter().find(|f| id_of(f) == Some(input.id)) {
                    Some(field) => field.name().clone(),
                    None => self.dropped_origin(&input)?,
                };
                names.push(((Source::Silver(id), input.name), name));
            }
            for origins in completed.columns.values_mut() {
                let renamed = origins.iter().map(|origin| {
                    let new = names.iter().find(|(old, _)| old == origin);
                    (origin.0.clone(), new.map_or(&origin.1, |(_, name)| name).clone())
                });
                *origins = renamed.collect();
            }
        }
        Ok(Some(completed))
    }

    /// Completes a derivation of `table_key` that names its SQL inputs, but not their columns.
    fn assume_any_column(
        &self,
        derivation: &mut Derivation,
        table_key: Option<&String>,
    ) -> Result<(), Error> {
        let views = self.saved_views()?;
        let any_column = |key: &str| (Source::Table(key.to_owned()), ANY_COLUMN.to_owned());
        for source in &derivation.tables {
            match source {
                Source::Other(Layer::Gold, key) if table_key != Some(key) => {
                    if self.definition(Layer::Gold, key)?.is_some() {
                        continue;
                    }
                    // The release that made the copy did not record new names either.
                    let is_lost = !views.knows_key(key);
                    for origins in derivation.columns.values_mut() {
                        origins.insert(any_column(key));
                        origins.extend(is_lost.then(|| any_column(ANY_TABLE)));
                    }
                }
                Source::Silver(id) => {
                    let table = self.table_with_id(*id)?;
                    let seeded = table.and_then(|table| views.key_of_seed(&table.name));
                    let Some(key) =
                        seeded.filter(|key| table_key.is_none_or(|table_key| table_key != key))
                    else {
                        continue;
                    };
                    for origins in derivation.columns.values_mut() {
                        if origins.iter().any(|(from, _)| from == source) {
                            origins.insert(any_column(key));
                        }
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Returns a table's schema at a catalog version, for derivations that were stored without IDs.
    fn schema_at(&self, table: &Table, snapshot: u64) -> Result<Vec<u8>, Error> {
        let events = self.catalog.view().scan::<TableEvents>(&table.id)?;
        let earlier = events.into_iter().find_map(|(_, event)| match event {
            TableEvent::Altered { version, schema_ipc, .. } if version > snapshot => {
                Some(schema_ipc)
            }
            _ => None,
        });
        Ok(earlier.unwrap_or_else(|| table.schema_ipc.clone()))
    }

    fn dropped_origin(&self, input: &InputColumn) -> Result<String, Error> {
        let rules = self.catalog.view().get::<TenantRules>(&self.tenant)?.unwrap_or_default();
        let mut masks =
            rules.masks.iter().filter(|m| m.is_on(input.table, &input.name, Some(input.id)));
        let path = input.path.as_deref().and_then(|path| Path::parse(path).ok());
        let path = path.filter(|path| masks.all(|mask| !mask.is_raw && mask.overlaps(path)));
        Ok(path.map_or_else(|| format!("dropped column {}", input.name), |path| path.to_string()))
    }

    /// Stores the derivation of the table `key` in its provenance.
    pub(crate) fn record_derivation(
        &self,
        provenance: &mut Provenance,
        key: &str,
        mut derivation: Derivation,
    ) -> Result<(), Error> {
        let scope = self;
        derivation.remove_untraced(key);
        provenance.traces_tables = true;
        for id in derivation.silver_tables() {
            let Some(table) = scope.table_with_id(id)? else { continue };
            let pack = scope.marking_pack(&table.name)?;
            let entity = pack.as_ref().and_then(|pack| entity(pack, &table.name));
            for input in derivation.inputs_in(&table, &table.schema_ipc)? {
                let field =
                    entity.and_then(|entity| entity.fields().iter().find(|f| f.name == input.name));
                let path = field.filter(|field| !field.payload).and_then(marks::source_path);
                provenance.inputs.push(InputColumn { path: path.map(Path::to_string), ..input });
            }
        }
        // Materialized views have the previous rows until their next refresh.
        if let Some(previous) = scope.newest_build(key)?
            && scope.recorded(&previous)?.is_some_and(|earlier| derivation.covers(&earlier))
        {
            provenance.covers_since = Some(scope.covered_since(&previous)?);
        }
        provenance.derivation = Some(derivation);
        Ok(())
    }

    /// Names the SQL tables that were built from a Silver table, and its policies that read a column.
    pub(crate) fn column_dependents(
        &self,
        table: &Table,
        column: &str,
    ) -> Result<Vec<String>, Error> {
        let views = self.saved_views()?;
        let qualified_name = format!("silver.{}", table.name);
        let mut names = self.stored_rules()?.policies_where(|of, names| {
            of == qualified_name && names.own.columns.contains_key(column)
        });
        for (key, view) in views.tables() {
            let Some(build) = self.newest_build(key)? else { continue };
            if build.inputs.iter().any(|input| input.table == table.id)
                || self
                    .recorded(&build)?
                    .is_some_and(|derivation| derivation.reads(table.id, column))
            {
                let (schema, name) = view.address(key);
                names.push(format!("table {schema}.{name}"));
            }
        }
        Ok(names)
    }
}
