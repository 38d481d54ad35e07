//! The pack version and settings with which a shard validates its batches.

use std::collections::HashSet;
use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Packs, StreamStates, Tables};
use lakewright_catalog::records::{Run, Shard, StreamChange, StreamKey, StreamState};
use lakewright_connector::SourceNotice;
use lakewright_proto::Layer;
use lakewright_storage::pack::draft::Draft;
use lakewright_storage::pack::{Entity, Pack};
use lakewright_storage::silver::COLUMN_NAME_SEPARATOR;

use super::midnights::DatedColumn;
use super::zoned_keys::ZonedKey;
use crate::error::WorkError;
use crate::packs::infer::follow::Presence;
use crate::packs::infer::forecast::Forecast;
use crate::packs::masks::Extension;
use crate::pipeline::{Pipeline, PipelineOutput};
use crate::services::Services;

/// The delay between attempts to pin an update, and between checks of its rebuild.
pub(super) const POLL: Duration = Duration::from_millis(200);

/// How long a batch run waits for a rebuild, which continues without it.
const REBUILD_WAIT: Duration = Duration::from_secs(600);

/// Validates a shard's batches with one pack version.
pub(super) struct Validator {
    pub services: Arc<Services>,
    pub shard: Shard,
    pub run: Run,
    pub pipeline: Pipeline,
    pub pack: Arc<Pack>,
    /// The pack's entities, if one of the stream follows the source.
    pub draft: Option<Draft>,
    /// Whether the run belongs to a load, which has already fitted the pack to its files.
    pub is_load: bool,
    /// What such a load expects, if it has examined only the beginning of its file.
    pub forecast: Option<Forecast>,
    pub dated: Vec<DatedColumn>,
    pub zoned: Vec<ZonedKey>,
}

impl Validator {
    /// Creates a validator for the run's current pack version.
    pub fn new(services: &Arc<Services>, shard: &Shard, run: &Run) -> Result<Arc<Self>, WorkError> {
        let pipeline = services.packs.pipeline(&services.catalog, shard, run)?;
        let pack = services.packs.pack(&services.catalog, pipeline.pack_hash())?;
        let is_load = services.catalog.view().operation_run(run.tenant_id, run.id)?.is_some();
        let config = services.catalog.view().transaction_of(run)?.and_then(|open| open.config);
        let forecast = config.as_deref().and_then(Forecast::in_config);
        let dated = DatedColumn::all(services, shard, &pack)?;
        let zoned = ZonedKey::all(services, shard, &pack)?;
        let follows = !is_load && pack.entities_for(&shard.stream).any(Entity::follows);
        let mut validator = Self {
            services: Arc::clone(services),
            shard: shard.clone(),
            run: run.clone(),
            pipeline,
            pack,
            draft: None,
            is_load,
            forecast,
            dated,
            zoned,
        };
        if follows {
            validator.draft = Draft::read(&validator.files()?).ok();
        }
        Ok(Arc::new(validator))
    }

    pub(super) fn files(&self) -> Result<Vec<(String, Vec<u8>)>, WorkError> {
        let record = self.services.catalog.view().get::<Packs>(&self.pack.hash().to_owned())?;
        Ok(record.into_iter().flat_map(|pack| pack.files).map(|f| (f.path, f.content)).collect())
    }

    /// Returns a table's entity if its key is `unique`.
    pub fn unique_entity(&self, table: &str) -> Option<&Entity> {
        self.pack.entities().iter().find(|entity| entity.table() == table && entity.is_unique())
    }

    /// Returns whether the run should use another pack version.
    pub fn is_replaced(&self) -> Result<bool, WorkError> {
        if self.is_load {
            return Ok(false);
        }
        let Services { packs, catalog, .. } = &*self.services;
        let current = packs.of_stream(catalog, self.shard.tenant_id, &self.shard.stream)?;
        Ok(current.is_none_or(|current| current.hash() != self.pack.hash()))
    }

    /// Waits for the rebuilds that following the source has caused. Until they end, earlier rows
    /// show casts of their old values.
    pub async fn await_rebuilds(&self) {
        let catalog = &self.services.catalog;
        let is_pending = || {
            let tables = catalog.view().scan::<Tables>(&(self.shard.tenant_id, Layer::Silver));
            tables.unwrap_or_default().iter().any(|(_, table)| {
                let requested_at = table.pending_rebuild.as_ref().map(|wanted| wanted.requested_at);
                requested_at >= Some(self.run.started_at)
                    && table.streams.contains(&self.shard.stream)
            })
        };
        let until = tokio::time::Instant::now() + REBUILD_WAIT;
        while self.draft.is_some() && is_pending() && tokio::time::Instant::now() < until {
            tokio::time::sleep(POLL).await;
        }
    }

    /// Returns the stream's state. A recreated connector starts with its predecessor's schema.
    pub fn state(&self) -> Result<StreamState, WorkError> {
        let view = self.services.catalog.view();
        if let Some(state) = view.get::<StreamStates>(&key(&self.shard))? {
            return Ok(state);
        }
        let last = view.replaced_shards(self.shard.id)?.into_iter().max_by_key(|shard| shard.id);
        let state = last.map(|shard| view.get::<StreamStates>(&key(&shard))).transpose()?;
        Ok(StreamState {
            schema: state.flatten().unwrap_or_default().schema,
            ..StreamState::default()
        })
    }

    /// Changes the stream's state.
    pub async fn note(&self, change: StreamChange) -> Result<(), WorkError> {
        let command = Command::NoteStream(key(&self.shard), change);
        self.services.catalog.propose("node", command).await?;
        Ok(())
    }

    /// Masks the columns of a new pack version that may hold the values of a masked one.
    pub(super) async fn pass_on_masks(
        &self,
        files: &[(String, Vec<u8>)],
        presence: &Presence,
        output: &PipelineOutput,
    ) -> Result<(), WorkError> {
        // The pin reports an invalid version.
        let Ok(next) = Pack::parse(files) else { return Ok(()) };
        for rows in &output.entities {
            let both = [&*self.pack, &next]
                .map(|pack| pack.entities().iter().find(|entity| entity.table() == rows.table));
            let [Some(old), Some(new)] = both else { continue };
            let lists: HashSet<&str> = rows.missing.iter().flatten().flatten().collect();
            let mut lacking = Vec::from_iter(
                lists.iter().flat_map(|list| list.split(COLUMN_NAME_SEPARATOR)).map(str::to_owned),
            );
            lacking.extend(
                old.fields()
                    .iter()
                    .filter(|def| presence.has_ended(def))
                    .map(|def| def.name.clone()),
            );
            let change = Extension { old, new, lacking };
            let catalog = &self.services.catalog;
            if let Some(message) =
                change.pass_on_masks(catalog, self.shard.tenant_id, false).await?
            {
                self.alert(&SourceNotice::new("schema_changed", message)).await?;
            }
        }
        Ok(())
    }
}

fn key(shard: &Shard) -> StreamKey {
    (shard.tenant_id, shard.connector_id, shard.stream.clone())
}
