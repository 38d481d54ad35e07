//! The stored lineage of a SQL table, which masks, `explain` and erasures read.
//!
//! A table's build names a catalog record with this content. Releases before 2.0 stored the same
//! content as a version of the pack of views, which is read until the table's next commit.

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Packs, TableLineages};
use lakewright_catalog::records::{GoldBuild, LineageKey};
use lakewright_proto::Error;
use lakewright_storage::error::StorageError;
use serde::{Deserialize, Serialize};

use super::origins::{SourceQuery, Supply};
use crate::relations::access::{Derivation, InputColumn};
use crate::relations::marts::LoadedPack;
use crate::relations::resources::Resources;
use crate::relations::views::{Project, SavedRelation, SavedView, Views};

/// How a table got its rows and values.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Provenance {
    /// The key of the table.
    #[serde(rename = "builds")]
    pub table: Option<String>,
    /// The queries that supplied the rows, unless these are exactly the result of one.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) queries: Option<Vec<SourceQuery>>,
    /// Early releases do not record it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) supply: Option<Supply>,
    /// The time zone in which the queries are repeated, unless it is UTC.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) zone: Option<String>,
    /// Where the values come from.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) derivation: Option<Derivation>,
    /// Whether the derivation names the columns of the SQL tables that it reads.
    pub(crate) traces_tables: bool,
    /// The Silver columns that the derivation names.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub(crate) inputs: Vec<InputColumn>,
    /// The time of the earliest build since which the derivation covers all rows of the table.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) covers_since: Option<i64>,
}

impl Provenance {
    pub(crate) fn supply(&self) -> Supply {
        self.supply.unwrap_or(if self.queries.is_some() { Supply::Mixed } else { Supply::Queried })
    }
}

#[derive(Clone, Debug, Serialize, Deserialize)]
pub(crate) struct TableLineage {
    pub provenance: Provenance,
    /// A query of all supplied rows under the table's key, and the definitions that it needs.
    pub definitions: BTreeMap<String, SavedRelation>,
}

impl TableLineage {
    fn of_pack(pack: &LoadedPack) -> Self {
        let views = Views::parse(&pack.files).ok().flatten().unwrap_or_default();
        let definitions =
            views.all.into_iter().map(|(key, view)| (key, Arc::unwrap_or_clone(view)));
        Self {
            provenance: views.provenance.map(Arc::unwrap_or_clone).unwrap_or_default(),
            definitions: definitions.collect(),
        }
    }

    /// Returns the query of all rows that were supplied to the table with this key.
    pub fn query(&self, key: &str) -> Option<&SavedView> {
        self.definitions.get(key)?.as_view()
    }

    /// Returns the definitions in the form in which the planner reads those of a mart.
    pub fn as_pack(&self) -> Result<Arc<LoadedPack>, Error> {
        let provenance = Some(Arc::new(self.provenance.clone()));
        Views { provenance, project: Some(Project::default()), ..self.views() }.load()
    }

    pub fn views(&self) -> Views {
        let all = self.definitions.iter().map(|(key, view)| (key.clone(), Arc::new(view.clone())));
        Views { all: all.collect(), ..Views::default() }
    }
}

impl Resources {
    /// Returns the lineage of a build, unless it is a mart's or a later one has replaced it.
    pub(crate) fn lineage(&self, build: &GoldBuild) -> Result<Option<Arc<TableLineage>>, Error> {
        match build.lineage() {
            Some(key) => self.lineage_with_key(key),
            None if build.is_frozen() => {
                Ok(self.pack(&build.pack)?.map(|pack| pack.derived(TableLineage::of_pack)))
            }
            None => Ok(None),
        }
    }

    fn lineage_with_key(&self, key: &LineageKey) -> Result<Option<Arc<TableLineage>>, Error> {
        if let Some(cached) = self.lineages.get(key) {
            return Ok(Some(cached));
        }
        let Some(record) = self.catalog().view().get::<TableLineages>(key)? else {
            return Ok(None);
        };
        let lineage: TableLineage = serde_json::from_str(&record.content).map_err(|e| {
            StorageError::corrupt(format!("the lineage of table {}", key.0), e.to_string())
        })?;
        let lineage = Arc::new(lineage);
        self.lineages.put(key.clone(), Arc::clone(&lineage), record.content.len());
        Ok(Some(lineage))
    }

    /// Returns the catalog time at which the lineage or the pack version of a build was stored.
    pub(crate) fn defined_at(&self, build: &GoldBuild) -> Result<Option<i64>, Error> {
        let view = self.catalog().view();
        Ok(match build.lineage() {
            Some(key) => view.get::<TableLineages>(key)?.map(|record| record.created_at),
            None => view.get::<Packs>(&build.pack)?.map(|pack| pack.created_at),
        })
    }

    /// Returns the definitions among which the planner can repeat the queries of a lineage.
    pub(crate) fn repeatable(&self, key: &LineageKey) -> Result<Option<Arc<LoadedPack>>, Error> {
        self.lineage_with_key(key)?.map(|lineage| lineage.as_pack()).transpose()
    }

    /// Returns the definitions with which a build computed its rows.
    pub(crate) fn definitions_of(
        &self,
        build: &GoldBuild,
    ) -> Result<Option<Arc<LoadedPack>>, Error> {
        build.lineage().map_or_else(|| self.pack(&build.pack), |key| self.repeatable(key))
    }
}
