//! Reads the facts that a lineage event records.

use lakewright_proto::{Layer, TableId};
use lakewright_storage::error::Result;

use crate::keyspace::{Connectors, Shards, SourceShards, TableIds, Tables};
use crate::records::{LineageFact, LineageTable, Run, RunFact};
use crate::state::view::Read;

impl LineageTable {
    /// Returns a table's present state, unless it was deleted.
    pub(crate) fn read(catalog: &impl Read, id: TableId) -> Result<Option<Self>> {
        let Some(name) = catalog.get::<TableIds>(&id)? else { return Ok(None) };
        Ok(catalog.get::<Tables>(&(name.tenant_id, name.layer, name.name))?.map(Self::from))
    }
}

impl LineageFact {
    /// Describes the present state of a run.
    pub fn of_run(catalog: &impl Read, run: &Run) -> Result<Self> {
        let tenant = run.tenant_id;
        let connector = catalog.get::<Connectors>(&(tenant, run.connector_id))?;
        let key = |shard: String| (tenant, run.connector_id, run.entity.clone(), shard);
        let mut bronze = None;
        for (_, id) in
            catalog.between::<SourceShards>(&key(String::new()), &key(char::MAX.into()), 1)?
        {
            if let Some(shard) = catalog.get::<Shards>(&id)? {
                bronze = LineageTable::read(catalog, shard.bronze_table)?;
            }
        }
        let silver = catalog.scan::<Tables>(&(tenant, Layer::Silver))?.into_iter().map(|(_, t)| t);
        let silver = silver.filter(|t| {
            t.buckets > 0 && (t.streams.contains(&run.entity) || run.feeds.contains(&t.id))
        });
        Ok(Self::Run(Box::new(RunFact {
            run: run.clone(),
            connector: connector.map_or_else(|| run.connector_id.to_string(), |c| c.name),
            bronze,
            silver: silver.map(LineageTable::from).collect(),
        })))
    }
}
