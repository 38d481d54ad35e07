//! Pack versions and views that would replace a tenant's own, and the sessions that have them.

use std::sync::Arc;

use lakewright_actors::packs::tables::{EntityPlan, plan_for};
use lakewright_actors::services::Services;
use lakewright_catalog::TableSnapshot;
use lakewright_catalog::command::TableSpec;
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, Layer, TableId, TenantId};
use lakewright_query::{LoadedPack, QueryEngine, QuerySession, SessionRequest, TableOverrides};
use lakewright_storage::pack::Entity;
use lakewright_storage::table::evolve::follow;
use lakewright_storage::table::stored_schema::{decode_schema, encode_schema};

/// A pack version with its effect on the Silver tables.
pub struct Candidate {
    /// The version; it need not be stored.
    pub pack: Arc<LoadedPack>,
    /// The change table and the table of each entity.
    pub tables: Vec<TableSpec>,
    /// The changes to the tables of each entity.
    pub entities: Vec<EntityPlan>,
    /// The name that the pack has had, if the proposal renames it.
    pub former_name: Option<String>,
}

impl Candidate {
    /// Plans a version against the tenant's current tables.
    pub fn new(
        services: &Services,
        tenant: TenantId,
        pack: &Arc<LoadedPack>,
    ) -> Result<Arc<Self>, Error> {
        let (tables, entities) = plan_for(services, tenant, &pack.pack)?;
        Ok(Arc::new(Self { pack: Arc::clone(pack), tables, entities, former_name: None }))
    }
}

/// Definitions that are checked and compared as if they all changed at once.
#[derive(Clone)]
pub struct Proposal {
    /// The tenant.
    pub tenant: TenantId,
    /// The versions that replace the pinned ones of the same names.
    pub packs: Vec<Arc<Candidate>>,
    /// The pack of views, if they change.
    pub views: Option<Arc<LoadedPack>>,
}

impl Proposal {
    /// Proposes one pack version.
    pub fn of(tenant: TenantId, candidate: &Arc<Candidate>) -> Self {
        Self { tenant, packs: vec![Arc::clone(candidate)], views: None }
    }

    /// Returns whether nothing changes.
    pub fn is_empty(&self) -> bool {
        self.packs.is_empty() && self.views.is_none()
    }

    /// Returns the name under which a proposed pack is pinned now.
    pub fn pinned_name<'a>(&'a self, name: &'a str) -> &'a str {
        let candidate = self.packs.iter().find(|candidate| candidate.pack.pack.name() == name);
        candidate.and_then(|candidate| candidate.former_name.as_deref()).unwrap_or(name)
    }

    /// Returns the proposal without its version of a pack.
    pub(crate) fn without(&self, pack: &LoadedPack) -> Self {
        let mut others = self.clone();
        others.packs.retain(|other| other.pack.pack.name() != pack.pack.name());
        others
    }

    /// Returns the proposed versions, including that of the views.
    pub(crate) fn versions(&self) -> impl Iterator<Item = &Arc<LoadedPack>> {
        self.packs.iter().map(|proposed| &proposed.pack).chain(&self.views)
    }

    pub(crate) fn files(&self) -> Vec<&[(String, Vec<u8>)]> {
        self.packs.iter().map(|proposed| proposed.pack.files.as_slice()).collect()
    }

    /// Returns a copy of a session in which the proposed versions are pinned.
    pub(crate) fn pinned_in(
        &self,
        engine: &QueryEngine,
        mut session: QuerySession,
    ) -> Result<QuerySession, Error> {
        for pack in self.versions() {
            session = session.with_pinned(pack)?;
        }
        if self.packs.is_empty() {
            return Ok(session);
        }
        let files = self.files();
        let metrics =
            lakewright_metrics::with_packs(&engine.catalog().view(), self.tenant, &files)?;
        session.with_definitions(metrics)
    }

    /// Opens a session in which the versions are pinned, and their tables and all marts are empty.
    /// Columns removed from a pack count as missing, because they would be null in all new rows.
    pub fn session(&self, engine: &QueryEngine) -> Result<QuerySession, Error> {
        let mut overrides = TableOverrides::new();
        for Candidate { pack, tables, entities: plans, .. } in self.packs.iter().map(Arc::as_ref) {
            for spec in tables {
                let entities = pack.pack.entities();
                let Some(entity) = entities.iter().find(|e| e.name() == spec.subject) else {
                    continue;
                };
                // Masks refer to a table by its ID.
                let live = engine.catalog().view().table_by_name(
                    self.tenant,
                    Layer::Silver,
                    &spec.name,
                )?;
                let mut renames = plans.iter().filter_map(|plan| plan.rename.as_ref());
                let renamed = renames.find(|rename| rename.name == spec.name).map(|of| of.table);
                let id = renamed.or(live.map(|live| live.id)).unwrap_or(spec.id);
                let spec = TableSpec { id, schema_ipc: own_columns(entity, spec)?, ..spec.clone() };
                let table = planned(self.tenant, &spec, pack.pack.hash(), None);
                overrides.insert(
                    spec.name,
                    TableSnapshot { table, version: 0, files: Vec::new(), manifests: Vec::new() },
                );
            }
        }
        let request =
            SessionRequest { overrides: Some(Arc::new(overrides)), ..SessionRequest::default() };
        self.pinned_in(engine, engine.open(self.tenant, request)?)?.with_empty_marts()
    }
}

fn own_columns(entity: &Entity, spec: &TableSpec) -> Result<Vec<u8>, Error> {
    let schema =
        if spec.changes.is_some() { entity.silver_schema() } else { entity.changes_schema() };
    // Masks refer to a column by the ID that the table gives it.
    let stored = decode_schema(&spec.name, &spec.schema_ipc)?;
    Ok(encode_schema(&follow(None, &schema, &stored))?)
}

/// Returns a table's catalog entry under a pack version, based on the live entry if there is one.
pub(crate) fn planned(
    tenant: TenantId,
    spec: &TableSpec,
    pack: &str,
    live: Option<&Table>,
) -> Table {
    let new_table = Table {
        id: spec.id,
        tenant_id: tenant,
        layer: spec.layer,
        name: spec.name.clone(),
        subject: spec.subject.clone(),
        root: spec.root.clone(),
        schema_ipc: Vec::new(),
        last_field_id: 0,
        pack: None,
        streams: Vec::new(),
        changes: None::<TableId>,
        buckets: u32::from(spec.changes.is_some()),
        version: 0,
        created_at: 0,
        updated_at: 0,
        files: 0,
        rows: 0,
        bytes: 0,
        lookups: None,
        pending_rebuild: None,
        last_rebuild: None,
        disposition: None,
        slice: None,
        mixed_midnights: Vec::new(),
        key_types: None,
        parent: spec.parent.clone(),
        records_path: None,
        encoding: None,
    };
    let table = live.cloned().unwrap_or(new_table);
    Table {
        schema_ipc: spec.schema_ipc.clone(),
        streams: spec.streams.clone(),
        pack: Some(pack.to_owned()),
        ..table
    }
}
