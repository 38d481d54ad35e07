//! Caches compiled packs and creates shard pipelines from them.

use std::sync::Arc;

use lakewright_catalog::keyspace::{Connectors, PackPins, Packs};
use lakewright_catalog::records::{OperationKind, Run, Shard};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::{Advise as _, Error, ErrorCode, Feature, Step, TenantId};
use lakewright_storage::cache::Cache;
use lakewright_storage::pack::Pack;

use crate::error::WorkError;
use crate::pipeline::{Context, Pipeline};

/// Maximum bytes of cached matchers.
const ERASED_BYTES: u64 = 128 << 20;

/// A matcher with the erasure generation and the pack versions that it was built from.
type Erased = ((u64, Vec<String>), Arc<super::subject::Subject>);

/// Compiled packs by content hash, weighted by the size of their files.
pub struct PackCache {
    packs: Cache<String, Arc<Pack>>,
    /// One matcher per tenant for all of its erased people.
    pub(crate) erased: Cache<TenantId, Erased>,
}

impl Default for PackCache {
    fn default() -> Self {
        Self::new(8 << 20)
    }
}

impl PackCache {
    /// Creates a cache with a budget in bytes.
    pub fn new(budget: u64) -> Self {
        Self { packs: Cache::new(budget), erased: Cache::new(ERASED_BYTES) }
    }

    /// Returns the bytes used and the limit.
    pub fn budget(&self) -> (u64, u64) {
        (self.packs.used(), self.packs.budget())
    }

    /// Returns the pack version with this hash.
    pub fn pack(&self, catalog: &Catalog, hash: &str) -> Result<Arc<Pack>, WorkError> {
        let hash = hash.to_owned();
        if let Some(pack) = self.packs.get(&hash) {
            return Ok(pack);
        }
        let record = catalog.view().get::<Packs>(&hash)?;
        let record = record
            .ok_or_else(|| WorkError::broken(format!("pack {hash} is not in the catalog")))?;
        let files: Vec<(String, Vec<u8>)> =
            record.files.into_iter().map(|f| (f.path, f.content)).collect();
        let pack = Arc::new(
            Pack::parse(&files).map_err(|e| WorkError::broken(format!("pack {hash}: {e}")))?,
        );
        let bytes = files.iter().map(|(_, content)| content.len()).sum();
        self.packs.force_put(hash, Arc::clone(&pack), bytes);
        Ok(pack)
    }

    /// Returns the pinned version that reads a stream, or any if none maps it.
    pub(crate) fn of_stream(
        &self,
        catalog: &Catalog,
        tenant: TenantId,
        stream: &str,
    ) -> Result<Option<Arc<Pack>>, WorkError> {
        let pins = catalog.view().scan::<PackPins>(&tenant)?;
        let mut chosen: Option<Arc<Pack>> = None;
        for (_, hash) in &pins {
            let pack = self.pack(catalog, hash)?;
            if pack.entities_for(stream).next().is_some() {
                let is_final = !pack.settings().is_fallback(stream);
                chosen = Some(pack);
                if is_final {
                    break;
                }
            } else {
                chosen.get_or_insert(pack);
            }
        }
        Ok(chosen)
    }

    /// Creates a shard's pipeline from the tenant's pinned pack version.
    pub fn pipeline(
        &self,
        catalog: &Catalog,
        shard: &Shard,
        run: &Run,
    ) -> Result<Pipeline, WorkError> {
        let load = catalog.view().transaction_of(run)?.map(|open| open.operation);
        if let Some(hash) =
            load.filter(|of| of.kind == OperationKind::Replace).and_then(|of| of.pack_after)
        {
            // The pack of a replacement is pinned only when it commits.
            return pipeline(catalog, shard, run, self.pack(catalog, &hash)?.as_ref());
        }
        let pack = self.of_stream(catalog, shard.tenant_id, &shard.stream)?.ok_or_else(|| {
            WorkError::from(Error::new(
                ErrorCode::InvalidArgument,
                "the tenant has no pack to map its records"
                    .advise("; run `{} --tenant SLUG`", [Step::LoadPack.on("DIR")]),
            ))
        })?;
        pipeline(catalog, shard, run, &pack)
    }
}

/// Creates a shard's pipeline from any pack version, stored or not.
pub fn pipeline(
    catalog: &Catalog,
    shard: &Shard,
    run: &Run,
    pack: &Pack,
) -> Result<Pipeline, WorkError> {
    let connector = catalog.view().get::<Connectors>(&(shard.tenant_id, shard.connector_id))?;
    let connector =
        connector.ok_or_else(|| WorkError::Superseded("the connector no longer exists".into()))?;
    let config: serde_json::Value =
        serde_json::from_str(&connector.config_json).unwrap_or_default();
    let configured = config.get("key_scope").and_then(|v| v.as_str());
    // A connector that replaces another must produce the same keys.
    let earlier = configured
        .and_then(|t| t.parse().ok())
        .map(|id| catalog.view().get::<Connectors>(&(shard.tenant_id, id)))
        .transpose()?;
    let key_scope_is_explicit = configured.is_some() && earlier.flatten().is_none();
    let key_scope = catalog.view().key_scope(shard)?;
    // A replayed dead letter keeps the scan number of its original run as its version.
    let scan = match run.replay_of {
        Some(first) => catalog.view().run(shard.tenant_id, first)?.map_or(run.scan, |r| r.scan),
        None => run.scan,
    };
    let context = Context {
        tenant: shard.tenant_id,
        connector: shard.connector_id,
        run: run.id,
        key_scope: key_scope.clone(),
        key_scope_is_explicit,
        scan: scan as i64,
    };
    let mut pipeline = Pipeline::new(pack, &shard.stream, context)
        .map_err(|e| WorkError::broken(e.to_string()))?;
    let load = catalog.view().operation_run(shard.tenant_id, run.replay_of.unwrap_or(run.id))?;
    pipeline.set_key_rules(|entity| {
        super::keys::KeyRule::of(catalog, &connector, &key_scope, run, entity)
    })?;
    pipeline.is_lossy = !catalog.supports(Feature::Version2)?;
    pipeline.has_positional_keys = load.map_or(config["row_keys"] == true, |load| load.row_keys);
    Ok(pipeline)
}
