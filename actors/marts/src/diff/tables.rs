//! The live and trial Silver tables of a diff.

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_actors::error::WorkError;
use lakewright_actors::services::Services;
use lakewright_actors::supervision::merge::context::late_lookup;
use lakewright_catalog::records::Table;
use lakewright_catalog::{SilverFile, TableSnapshot};
use lakewright_proto::{CommitSeq, Layer, ShardEpoch, TenantId};
use lakewright_query::TableOverrides;
use lakewright_storage::clock::now_us;
use lakewright_storage::keyindex::BlockCache;
use lakewright_storage::object::Store;
use lakewright_storage::pack::Entity;
use lakewright_storage::silver::{Lookups, SilverContext};
use lakewright_storage::table::stored_schema::decode_schema;
use lakewright_storage::table::{BucketState, DataFile};

use super::window::head;

/// The size of a separate index block cache, so that a diff does not evict the blocks of merges.
const BLOCKS: usize = 16 << 20;

/// A snapshot of a live table. Its files are retained for a day after they are replaced.
pub struct Live {
    /// The table's catalog entry.
    pub table: Table,
    /// The table's files.
    pub state: BucketState,
    /// The change table.
    pub changes: TableSnapshot,
    /// Whether the lookup columns are up to date in this snapshot.
    pub settled: bool,
}

/// The tenant's Silver tables of one catalog version.
pub struct Pinned {
    /// The version.
    pub version: u64,
    /// The newest Bronze commit.
    pub head: CommitSeq,
    /// The pack's tables, by name.
    pub tables: BTreeMap<String, Live>,
}

impl Pinned {
    /// Captures the current state of the tables.
    pub async fn now(
        services: &Services,
        tenant: TenantId,
        entities: &[&Entity],
    ) -> Result<Self, WorkError> {
        let mut pinned = {
            let view = services.catalog.view();
            let mut out =
                Self { version: view.version()?, head: head(&view)?, tables: BTreeMap::new() };
            for entity in entities {
                let Some(table) = view.table_by_name(tenant, Layer::Silver, entity.table())? else {
                    continue;
                };
                let Some(changes) = table.changes else { continue };
                if table.buckets != 1 {
                    let why = format!(
                        "{} has {} buckets; only single-bucket tables can be rebuilt from Bronze",
                        table.name, table.buckets
                    );
                    return Err(WorkError::broken(why));
                }
                let changes = view.table_snapshot(&view.table(changes)?, None)?;
                let live = Live {
                    state: view.bucket_state(table.id, 0)?,
                    settled: !view.lookups_are_due(&table)?,
                    table,
                    changes,
                };
                out.tables.insert(entity.table().to_owned(), live);
            }
            out
        };
        for live in pinned.tables.values_mut() {
            live.changes = live
                .changes
                .clone()
                .with_folded(services.store.inner().as_ref(), &services.manifests)
                .await?;
        }
        Ok(pinned)
    }
}

/// The tables that override the live ones on one side of a diff.
#[derive(Default)]
pub struct Tables {
    states: BTreeMap<String, BucketState>,
    /// The overrides for query sessions, including change tables.
    pub overrides: TableOverrides,
}

impl Tables {
    /// Adds a table and its change table.
    pub fn put(
        &mut self,
        version: u64,
        rows: Table,
        state: BucketState,
        changes: Table,
        change_files: Vec<DataFile>,
    ) {
        let vector = |file: &DataFile| {
            state.deletion_vectors.iter().find(|v| v.data_file == file.id).cloned()
        };
        let files =
            state.files.iter().map(|f| SilverFile { vector: vector(f), file: f.clone() }).collect();
        let changed = change_files
            .into_iter()
            .map(|file| SilverFile { vector: file.hidden_vector(), file })
            .collect();
        self.states.insert(rows.name.clone(), state);
        self.overrides.insert(
            rows.name.clone(),
            TableSnapshot { table: rows, version, files, manifests: Vec::new() },
        );
        self.overrides.insert(
            changes.name.clone(),
            TableSnapshot { table: changes, version, files: changed, manifests: Vec::new() },
        );
    }

    /// Resolves an entity's lookups against this side's tables, falling back to the live ones.
    pub fn lookups(
        &self,
        store: &Store,
        pinned: &Pinned,
        entity: &Entity,
        settled: bool,
    ) -> Option<Arc<Lookups>> {
        let tables = entity.lookups().iter().flat_map(|l| &l.steps).map(|s| &s.table);
        let state = |name: &String| {
            self.states.get(name).or_else(|| pinned.tables.get(name).map(|l| &l.state)).cloned()
        };
        // This side's own files have the current column names.
        let schema = |name: &String| {
            let live = pinned.tables.get(name).filter(|_| !self.states.contains_key(name))?;
            Some((name.clone(), decode_schema(name, &live.table.schema_ipc).ok()?))
        };
        let schemas = tables.clone().filter_map(schema).collect();
        let states = tables.filter_map(|name| Some((name.clone(), state(name)?))).collect();
        Lookups::new(store.clone(), entity, states, schemas, settled).map(Arc::new)
    }
}

/// Builds the merge context for a trial table in scratch space.
pub fn context(
    services: &Services,
    store: &Store,
    entity: &Entity,
    (rows, changes): (&Table, &Table),
    lookups: Option<Arc<Lookups>>,
) -> Result<SilverContext, WorkError> {
    Ok(SilverContext {
        keeps_versions: entity.keeps_versions(),
        store: store.clone(),
        blocks: Arc::new(BlockCache::new(BLOCKS)),
        cluster: services.cluster.id,
        incarnation: u64::from(services.cluster.incarnation),
        tenant: rows.tenant_id,
        entity: entity.name().to_owned(),
        table: rows.id,
        name: rows.name.clone(),
        changes: changes.id,
        bucket: 0,
        epoch: ShardEpoch(0),
        pack: rows.pack.clone(),
        schema: decode_schema(&rows.name, &rows.schema_ipc)?,
        changes_schema: decode_schema(&changes.name, &changes.schema_ipc)?,
        by_content: entity.version().is_none(),
        late: Some(late_lookup(services, rows)),
        revised_from: lakewright_proto::CommitSeq(0),
        kept_upto: None,
        lost_files: Vec::new(),
        min_range_rows: None,
        hashes_alike: None,
        lookups,
        now_us: now_us(),
    })
}
