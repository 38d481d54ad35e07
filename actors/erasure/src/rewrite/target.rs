//! Describes the Silver tables that a search reads.

use std::collections::BTreeMap;

use lakewright_actors::services::Services;
use lakewright_actors::supervision::merge::context::silver_context;
use lakewright_catalog::records::Table;
use lakewright_proto::ShardEpoch;
use lakewright_storage::error::Result;
use lakewright_storage::pack::{FieldSource, Path};
use lakewright_storage::silver::Copies;
use lakewright_storage::table::BucketState;
use lakewright_storage::table::stored_schema::decode_schema;

use super::bucket::payloads;
use super::files::{self, unavailable};
use super::search::Search;

/// A Silver table and its change table.
pub(super) struct Target {
    pub table: Table,
    pub changes: Table,
    /// The paths of its key.
    pub key: Vec<String>,
    /// For a child table, the table whose keys say whose rows these are.
    pub parent: Option<String>,
    /// Its payload columns.
    pub payloads: Vec<String>,
    /// Its lookup columns, which describe the rows of other tables.
    pub looked_up: Vec<String>,
    /// Whether its records can also have rows with a different key in another table.
    pub is_shared: bool,
    /// Whether lookups read it.
    pub is_source: bool,
}

fn reads(table: &Table, source: &Table) -> bool {
    table.lookups.as_ref().is_some_and(|lookups| lookups.tables.contains(&source.name))
}

impl Target {
    /// Returns the Silver tables among `tables`, each after the tables that it looks up.
    pub fn all(services: &Services, tables: &[Table]) -> Result<Vec<Self>> {
        let mut rest: Vec<&Table> = tables.iter().filter(|table| table.buckets > 0).collect();
        let mut targets = Vec::new();
        while !rest.is_empty() {
            let ready = rest.iter().position(|table| !rest.iter().any(|other| reads(table, other)));
            let table = rest.remove(ready.unwrap_or(0));
            let Some(changes) = tables.iter().find(|t| Some(t.id) == table.changes) else {
                continue;
            };
            let mut key = Vec::new();
            let mut looked_up = Vec::new();
            let mut payloads = payloads(&decode_schema(&table.name, &table.schema_ipc)?);
            let pack = table.pack.as_ref().map(|hash| services.packs.pack(&services.catalog, hash));
            let pack = pack.transpose().map_err(unavailable)?;
            let mut entities = pack.iter().flat_map(|pack| pack.entities());
            if let Some(entity) = entities.find(|entity| entity.name() == table.subject) {
                let paths = [entity.key()].into_iter().chain(entity.key_and());
                key.extend(paths.map(Path::primary_text));
                for field in entity.fields() {
                    match field.source {
                        FieldSource::Lookup(..) => looked_up.push(field.name.clone()),
                        FieldSource::Payload => payloads.push(field.name.clone()),
                        _ => {}
                    }
                }
            }
            targets.push(Self {
                table: table.clone(),
                changes: changes.clone(),
                key,
                parent: tables
                    .iter()
                    .find(|t| t.buckets > 0 && table.is_child_of(t))
                    .map(|t| t.name.clone()),
                payloads,
                looked_up,
                is_shared: false,
                is_source: tables.iter().any(|other| reads(other, table)),
            });
        }
        for at in 0..targets.len() {
            let target = &targets[at];
            targets[at].is_shared = targets.iter().any(|other| {
                other.key != target.key
                    && other
                        .table
                        .streams
                        .iter()
                        .any(|stream| target.table.streams.contains(stream))
            });
        }
        Ok(targets)
    }

    /// Returns whether a column's value comes from the row's record.
    pub fn is_own(&self, column: &str) -> bool {
        !self.looked_up.iter().any(|name| name == column)
    }

    /// Returns whether a column describes this entity rather than the rest of its record.
    pub fn is_mapped(&self, column: &str) -> bool {
        self.is_own(column) && column != "_extra" && !self.payloads.iter().any(|p| p == column)
    }

    /// Identifies the table's copies of the subject's rows, if it can have any.
    pub async fn copies(&self, search: &Search) -> Result<Option<Copies>> {
        let services = &search.services;
        let sources = services.catalog.view().lookup_sources(&self.table, 0)?;
        if !sources.iter().any(|source| search.origins.contains_key(&source.table.name)) {
            return Ok(None);
        }
        let context = silver_context(services, &self.table, 0, ShardEpoch(0));
        let Some(lookups) = context.map_err(unavailable)?.lookups else { return Ok(None) };
        let mut history = BTreeMap::new();
        for source in sources {
            let mut state = BucketState::default();
            for entry in files::live(services, source.changes.id).await? {
                state.files.push(entry.file);
            }
            for bucket in 0..source.table.buckets {
                let current = services.catalog.view().bucket_state(source.table.id, bucket)?;
                state.files.extend(current.files);
            }
            history.insert(source.table.name, state);
        }
        Copies::find(lookups, history, &search.origins).await
    }
}
