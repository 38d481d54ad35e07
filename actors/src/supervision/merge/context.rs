//! Builds the context for merging or compacting a Silver table.

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_catalog::keyspace::{Deliveries, LateDeliveries, Packs};
use lakewright_catalog::records::Table;
use lakewright_catalog::{LookupSource, Read as _, View};
use lakewright_proto::{CommitSeq, Error, Feature, ShardEpoch, TableId};
use lakewright_storage::clock::now_us;
use lakewright_storage::pack::Entity;
use lakewright_storage::silver::{
    HashesAlike, LateLookup, LateRecords, Lookups, MIN_RANGE_ROWS, SilverContext,
};
use lakewright_storage::table::BucketState;
use lakewright_storage::table::stored_schema::decode_schema;
use parking_lot::Mutex;

use crate::error::WorkError;
use crate::services::Services;

/// Returns the context for a bucket's owner.
pub fn silver_context(
    services: &Arc<Services>,
    table: &Table,
    bucket: u32,
    epoch: ShardEpoch,
) -> Result<SilverContext, WorkError> {
    silver_context_over(services, table, bucket, epoch, &BTreeMap::new())
}

/// Like [`silver_context`], but lookups read the given states instead of those tables' files.
pub(crate) fn silver_context_over(
    services: &Arc<Services>,
    table: &Table,
    bucket: u32,
    epoch: ShardEpoch,
    substitutes: &BTreeMap<TableId, BucketState>,
) -> Result<SilverContext, WorkError> {
    let changes = match table.changes {
        Some(id) => Some(services.catalog.view().table(id)?),
        None => None,
    };
    let changes = changes
        .ok_or_else(|| WorkError::broken(format!("table {} has no change table", table.name)))?;
    let pack =
        table.pack.as_ref().map(|hash| services.packs.pack(&services.catalog, hash)).transpose()?;
    let entity =
        pack.as_ref().and_then(|p| p.entities().iter().find(|e| e.name() == table.subject));
    let lookups =
        entity.map(|e| lookups(services, table, bucket, e, substitutes)).transpose()?.flatten();
    let revised_from = services.catalog.view().revised_from(table)?;
    let lost_files = services.catalog.view().lost_files(table)?;
    Ok(SilverContext {
        store: services.store.clone(),
        blocks: Arc::clone(&services.blocks),
        cluster: services.cluster.id,
        incarnation: u64::from(services.cluster.incarnation),
        tenant: table.tenant_id,
        entity: table.subject.clone(),
        table: table.id,
        name: table.directory().to_owned(),
        changes: changes.id,
        bucket,
        epoch,
        pack: table.pack.clone(),
        schema: decode_schema(&table.name, &table.schema_ipc)?,
        changes_schema: decode_schema(&changes.name, &changes.schema_ipc)?,
        by_content: entity.is_some_and(|e| e.version().is_none()),
        late: Some(late_lookup(services, table)),
        revised_from,
        kept_upto: table.last_rebuild.as_ref().and_then(|rebuilt| rebuilt.kept_upto),
        lost_files,
        keeps_versions: entity.is_some_and(Entity::keeps_versions),
        min_range_rows: services.catalog.supports(Feature::Version2)?.then_some(MIN_RANGE_ROWS),
        hashes_alike: Some(hashes_alike(services, table)),
        lookups: lookups.map(Arc::new),
        now_us: now_us(),
    })
}

fn hashes_alike(services: &Arc<Services>, table: &Table) -> HashesAlike {
    let services = Arc::clone(services);
    let entity = table.subject.clone();
    Arc::new(move |first: &str, second: &str| -> lakewright_storage::error::Result<bool> {
        // An erasure can delete a pack. No replay can then use it either.
        if services.catalog.view().get::<Packs>(&first.to_owned())?.is_none() {
            return Ok(true);
        }
        let hashed = |hash: &str| -> Result<Vec<String>, Error> {
            let pack = services.packs.pack(&services.catalog, hash)?;
            let definitions = pack.entities().iter().filter(|defined| defined.name() == entity);
            let fields = definitions.flat_map(Entity::fields).filter(|field| field.is_hashed());
            Ok(fields.map(|field| field.name.clone()).collect())
        };
        Ok(hashed(first)? == hashed(second)?)
    })
}

/// Returns the lookup of a table's late records. A merge can outlast the arrival of more.
pub fn late_lookup(services: &Services, table: &Table) -> LateLookup {
    let catalog = services.catalog.clone();
    let tenant = table.tenant_id;
    let streams = table.streams.clone();
    let cache = Mutex::new((CommitSeq(0), Arc::<LateRecords>::default()));
    Arc::new(move |commit: CommitSeq| -> lakewright_storage::error::Result<Arc<LateRecords>> {
        let mut cache = cache.lock();
        let (upto, cached) = &mut *cache;
        if commit > *upto {
            let view = catalog.view();
            let mut late = LateRecords::default();
            for stream in &streams {
                for ((.., shard, number), ()) in
                    view.scan::<LateDeliveries>(&(tenant, stream.clone()))?
                {
                    if let Some(delivery) = view.get::<Deliveries>(&(shard, number))? {
                        late.insert(shard, &delivery.offsets, delivery.yields_to);
                    }
                }
            }
            *upto = view.last_commit()?;
            *cached = Arc::new(late);
        }
        Ok(Arc::clone(cached))
    })
}

/// Binds an entity's lookups to the current state of their tables.
fn lookups(
    services: &Arc<Services>,
    table: &Table,
    bucket: u32,
    entity: &Entity,
    substitutes: &BTreeMap<TableId, BucketState>,
) -> Result<Option<Lookups>, WorkError> {
    if entity.lookups().is_empty() {
        return Ok(None);
    }
    let view = services.catalog.view();
    let sources = view.lookup_sources(table, bucket)?;
    let settled = !sources.iter().any(LookupSource::has_changed);
    let mut states = BTreeMap::new();
    let mut schemas = BTreeMap::new();
    for source in sources {
        let Table { name, schema_ipc, .. } = &source.table;
        schemas.insert(name.clone(), decode_schema(name, schema_ipc)?);
        let state = match substitutes.get(&source.table.id) {
            Some(state) => state.clone(),
            None => whole_state(&view, &source.table)?,
        };
        states.insert(name.clone(), state);
    }
    Ok(Lookups::new(services.store.clone(), entity, states, schemas, settled))
}

/// Returns the files of all of a table's buckets, without the rows of an unfinished load.
fn whole_state(view: &View<'_>, table: &Table) -> Result<BucketState, WorkError> {
    let mut whole = BucketState::default();
    if view.loading(table)?.is_some() {
        let version = view.readable_version(table, view.version()?)?;
        for entry in view.table_snapshot(table, Some(version))?.files {
            whole.files.push(entry.file);
            whole.deletion_vectors.extend(entry.vector);
        }
        return Ok(whole);
    }
    for bucket in 0..table.buckets {
        let state = view.bucket_state(table.id, bucket)?;
        whole.files.extend(state.files);
        whole.deletion_vectors.extend(state.deletion_vectors);
    }
    Ok(whole)
}
