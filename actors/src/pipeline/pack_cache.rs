//! Packs compiled once per version, and the pipeline of a shard made of them.

use std::sync::Arc;

use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::cache::Cache;
use lakewright_storage::catalog::keyspace::{Connectors, Packs};
use lakewright_storage::catalog::records::{Run, Shard};
use lakewright_storage::catalog::{Catalog, Read as _};
use lakewright_storage::pack::Pack;

use crate::error::WorkError;
use crate::pipeline::{Context, Pipeline};

/// Compiled packs by content hash. Each counts with the bytes of its files.
pub struct PackCache {
    packs: Cache<String, Arc<Pack>>,
}

impl Default for PackCache {
    fn default() -> Self {
        Self::new(8 << 20)
    }
}

impl PackCache {
    /// For so many bytes.
    pub fn new(budget: u64) -> Self {
        Self { packs: Cache::new(budget) }
    }

    /// Bytes that it holds, and their limit.
    pub fn budget(&self) -> (u64, u64) {
        (self.packs.used(), self.packs.budget())
    }

    /// The pack version with this hash.
    pub fn pack(&self, catalog: &Catalog, hash: &str) -> Result<Arc<Pack>, WorkError> {
        let hash = hash.to_owned();
        if let Some(pack) = self.packs.get(&hash) {
            return Ok(pack);
        }
        let record = catalog.view().get::<Packs>(&hash)?;
        let record = record
            .ok_or_else(|| WorkError::Broken(format!("pack {hash} is not in the catalog")))?;
        let files: Vec<(String, Vec<u8>)> =
            record.files.into_iter().map(|f| (f.path, f.content)).collect();
        let pack = Arc::new(
            Pack::parse(&files).map_err(|e| WorkError::Broken(format!("pack {hash}: {e}")))?,
        );
        let bytes = files.iter().map(|(_, content)| content.len()).sum();
        self.packs.put_anyway(hash, Arc::clone(&pack), bytes);
        Ok(pack)
    }

    /// The pipeline that checks a shard's records by the pack version that the tenant uses now.
    pub fn pipeline(
        &self,
        catalog: &Catalog,
        shard: &Shard,
        run: &Run,
    ) -> Result<Pipeline, WorkError> {
        let hashes: Vec<String> =
            catalog.view().pinned_packs(shard.tenant_id)?.into_iter().map(|p| p.hash).collect();
        let mut chosen: Option<Arc<Pack>> = None;
        for hash in &hashes {
            let pack = self.pack(catalog, hash)?;
            if pack.entities_for(&shard.stream).next().is_some() {
                chosen = Some(pack);
                break;
            }
            chosen.get_or_insert(pack);
        }
        let pack = chosen.ok_or_else(|| {
            WorkError::from(Error::new(
                ErrorCode::InvalidArgument,
                "the tenant uses no pack, so nothing says what its records mean; `lakewright pack load DIR --pin --tenant SLUG`",
            ))
        })?;
        pipeline(catalog, shard, run, &pack)
    }
}

/// The scope of a shard's keys, where records tell none.
pub fn key_scope(catalog: &Catalog, shard: &Shard) -> Result<String, WorkError> {
    let connector = catalog.view().get::<Connectors>(&(shard.tenant_id, shard.connector_id))?;
    let config = connector.map(|c| c.config_json).unwrap_or_default();
    let config: serde_json::Value = serde_json::from_str(&config).unwrap_or_default();
    let told = config.get("key_scope").and_then(|v| v.as_str());
    Ok(told.map_or_else(|| shard.connector_id.to_string(), str::to_owned))
}

/// The pipeline that checks a shard's records by a pack version, be it stored or not.
pub fn pipeline(
    catalog: &Catalog,
    shard: &Shard,
    run: &Run,
    pack: &Pack,
) -> Result<Pipeline, WorkError> {
    let connector = catalog.view().get::<Connectors>(&(shard.tenant_id, shard.connector_id))?;
    let connector = connector
        .ok_or_else(|| WorkError::Superseded("the connector does not exist any more".into()))?;
    let config: serde_json::Value =
        serde_json::from_str(&connector.config_json).unwrap_or_default();
    let told = config.get("key_scope").and_then(|v| v.as_str());
    // One that takes over from an earlier connector makes the keys that that one made.
    let earlier = told
        .and_then(|t| t.parse().ok())
        .map(|id| catalog.view().get::<Connectors>(&(shard.tenant_id, id)))
        .transpose()?;
    let key_scope_told = told.is_some() && earlier.flatten().is_none();
    let key_scope = told.map_or_else(|| connector.id.to_string(), str::to_owned);
    // A dead letter that is checked again is as old as it was: its version is the number of the run
    // that read it.
    let scan = match run.replay_of {
        Some(first) => catalog.view().run(shard.tenant_id, first)?.map_or(run.scan, |r| r.scan),
        None => run.scan,
    };
    let context = Context {
        tenant: shard.tenant_id,
        connector: shard.connector_id,
        run: run.id,
        key_scope,
        key_scope_told,
        scan: scan as i64,
    };
    Pipeline::new(pack, &shard.stream, context).map_err(|e| WorkError::Broken(e.to_string()))
}
