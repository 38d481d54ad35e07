//! Adopts Bronze files by revalidating their records and committing them with their source
//! position. Quality results and dead letters are regenerated.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use futures::TryStreamExt as _;
use lakewright_actors::error::WorkError;
use lakewright_actors::maintenance::repack_bronze::follow;
use lakewright_actors::pipeline::Pipeline;
use lakewright_actors::pipeline::pack_cache;
use lakewright_actors::runs::resolve_bronze_table;
use lakewright_actors::services::Services;
use lakewright_actors::supervision::shard::intake::siblings;
use lakewright_catalog::command::{AdoptRun, Command, CommitBronze, Reply};
use lakewright_catalog::keyspace::{Connectors, Packs, Runs, Shards};
use lakewright_catalog::records::{Run, Shard};
use lakewright_catalog::{Read as _, written_at};
use lakewright_proto::{Error, ErrorCode, Layer, ShardEpoch, ShardId};
use lakewright_server::backup::inventory::{UnreferencedFile, shard_of};
use lakewright_storage::StorageError;
use lakewright_storage::parquet::{FileReader, Footer, Origin, OriginRun};

use super::draft::{CommitBuilder, Target};
use super::plan::Step;

/// Why a file was not adopted.
#[derive(Debug, thiserror::Error)]
pub enum Failure {
    /// Only this file is affected, and the restore continues.
    #[error("{0}")]
    Refused(String),
    /// The store, disk or catalog failed, and the restore must be restarted.
    #[error("{0}")]
    Fatal(Error),
}

fn refused<T>(why: impl Into<String>) -> Result<T, Failure> {
    Err(Failure::Refused(why.into()))
}

impl From<Error> for Failure {
    fn from(e: Error) -> Self {
        match e.code {
            ErrorCode::NotFound
            | ErrorCode::DataLoss
            | ErrorCode::Conflict
            | ErrorCode::AlreadyExists
            | ErrorCode::InvalidArgument
            | ErrorCode::PermissionDenied => Self::Refused(e.message),
            _ => Self::Fatal(e),
        }
    }
}

impl From<StorageError> for Failure {
    fn from(e: StorageError) -> Self {
        Error::from(e).into()
    }
}

impl From<WorkError> for Failure {
    fn from(e: WorkError) -> Self {
        match e {
            WorkError::Restart(why) => Self::Fatal(Error::new(ErrorCode::Unavailable, why)),
            WorkError::Source(why) | WorkError::CatalogUnavailable(why) | WorkError::Lake(why) => {
                Self::Fatal(Error::new(ErrorCode::Unavailable, why))
            }
            WorkError::Broken(why) => Self::Refused(why.text),
            WorkError::Superseded(why) => Self::Refused(why),
        }
    }
}

/// Adopts files sequentially. Requires exclusive access to the restored catalog.
pub struct Adopter {
    services: Arc<Services>,
    epochs: HashMap<ShardId, ShardEpoch>,
    /// Maps pack versions that are unavailable in the backup to the versions used instead.
    pub replaced_packs: BTreeMap<String, String>,
}

impl Adopter {
    /// Creates an adopter.
    pub fn new(services: Arc<Services>) -> Self {
        Self { services, epochs: HashMap::new(), replaced_packs: BTreeMap::new() }
    }

    /// Adopts a step's records. All I/O precedes the first commit, so a corrupt file changes
    /// nothing.
    pub async fn adopt(&mut self, file: &UnreferencedFile, step: &Step) -> Result<(), Failure> {
        let Some(id) = shard_of(&file.footer) else { return refused("it holds no records") };
        let origin = self.origin(&file.footer, id)?;
        for run in &origin.runs {
            self.register_run(&file.footer, id, &origin, run).await?;
        }
        let epoch = self.claim(id).await?;
        let Some(shard) = self.services.catalog.view().get::<Shards>(&id)? else {
            return refused(format!("shard {id} does not exist"));
        };
        let commits = self.write(file, step, &shard, epoch, &origin).await?;
        for (i, mut commit) in commits.into_iter().enumerate() {
            if commit.deliveries.iter().any(|part| part.compared.is_some()) {
                siblings::compare(&self.services.catalog.view(), &shard, &mut commit)?;
            }
            let done =
                self.services.catalog.propose("restore", Command::CommitBronze(commit)).await;
            match done.map_err(Error::from) {
                Ok(_) => {}
                // A partial commit would leave the position ahead of the committed records.
                Err(e) if i > 0 => return Err(Failure::Fatal(e)),
                Err(e) => return Err(e.into()),
            }
        }
        Ok(())
    }

    /// Returns the records' origin from the footer, or from the catalog for files of older
    /// releases.
    fn origin(&self, footer: &Footer, shard: ShardId) -> Result<Origin, Failure> {
        if let Some(origin) = footer.origin.clone().filter(|o| !o.runs.is_empty()) {
            return Ok(origin);
        }
        let view = self.services.catalog.view();
        let run = match footer.run {
            Some(run) => view.get::<Runs>(&(footer.tenant, run))?,
            None => None,
        };
        match (view.get::<Shards>(&shard)?, run, &footer.pack) {
            (Some(shard), Some(run), Some(pack)) => Ok(shard.origin(&run, pack)),
            _ => refused("its footer has no run details and the run is not in the backup"),
        }
    }

    /// Registers a run and shard that were created after the backup.
    async fn register_run(
        &self,
        footer: &Footer,
        shard: ShardId,
        origin: &Origin,
        run: &OriginRun,
    ) -> Result<(), Failure> {
        let connector = {
            let view = self.services.catalog.view();
            if view.get::<Shards>(&shard)?.is_some()
                && view.get::<Runs>(&(footer.tenant, run.run))?.is_some()
            {
                return Ok(());
            }
            view.get::<Connectors>(&(footer.tenant, origin.connector))?
        };
        let Some(connector) = connector else {
            return refused(format!("connector {} is not in the backup", origin.connector));
        };
        let mut bronze =
            resolve_bronze_table(&self.services, footer.tenant, &connector.kind, &origin.stream)?;
        bronze.id = footer.table;
        let adopt = AdoptRun {
            tenant: footer.tenant,
            connector: origin.connector,
            stream: origin.stream.clone(),
            shard,
            key: origin.shard.clone(),
            parents: origin.parents.clone(),
            bronze,
            run: run.run,
            scan: run.scan,
            mode: run.mode,
            scope: run.scope,
            // Run IDs embed a timestamp, as file IDs do.
            started_at: written_at(&run.run.to_string()).unwrap_or_default(),
        };
        self.services
            .catalog
            .propose("restore", Command::AdoptRun(adopt))
            .await
            .map_err(Error::from)?;
        Ok(())
    }

    async fn claim(&mut self, shard: ShardId) -> Result<ShardEpoch, Failure> {
        if let Some(epoch) = self.epochs.get(&shard) {
            return Ok(*epoch);
        }
        let claim = Command::ClaimShard { shard, node: self.services.node };
        let Reply::Epoch(epoch) =
            self.services.catalog.propose("restore", claim).await.map_err(Error::from)?
        else {
            return refused("unexpected catalog reply to a shard claim");
        };
        self.epochs.insert(shard, epoch);
        Ok(epoch)
    }

    /// Validates the records and writes the files for their commits. An original file is reused in
    /// one commit. A repacked file is rewritten into normal-sized commits of one run each.
    async fn write(
        &mut self,
        file: &UnreferencedFile,
        step: &Step,
        shard: &Shard,
        epoch: ShardEpoch,
        origin: &Origin,
    ) -> Result<Vec<CommitBronze>, Failure> {
        let services = Arc::clone(&self.services);
        let target = Target {
            services: &services,
            unreferenced: file,
            origin,
            shard,
            epoch,
            position: &step.position,
            end: step.to,
        };
        let reader = FileReader::open(&services.store, &file.path, file.size).await?;
        let mut rows = reader.read_range(step.from..step.to, None).await?;
        let mut at = step.from;
        let mut draft = None::<CommitBuilder<'_>>;
        let mut commits = Vec::new();
        while let Some(batch) = rows.try_next().await? {
            let end = follow(&batch, shard, at, &file.path)?;
            let first = at;
            while at < end {
                let Some((run, next)) = origin.run_at(at) else {
                    return refused(format!("its footer does not identify the run of record {at}"));
                };
                let until = next.unwrap_or(end).min(end);
                if let Some(full) = draft.take_if(|d| !d.accepts(run)) {
                    commits.push(full.finish().await?);
                }
                let into = match &mut draft {
                    Some(draft) => draft,
                    None => draft.insert(CommitBuilder::new(
                        &target,
                        run.clone(),
                        self.checks(shard, run)?,
                        at,
                    )),
                };
                into.add(batch.slice((at - first) as usize, (until - at) as usize)).await?;
                at = until;
            }
        }
        if at != step.to {
            return refused(format!(
                "its records end at offset {at}, but its footer specifies {}",
                step.to
            ));
        }
        if let Some(last) = draft {
            commits.push(last.finish().await?);
        }
        Ok(commits)
    }

    /// Returns the pipeline of the records' original pack version. Falls back to the tenant's
    /// version if the backup lacks that pack or its tables.
    fn checks(&mut self, shard: &Shard, run: &OriginRun) -> Result<Arc<Pipeline>, Failure> {
        let record: Option<Run> =
            self.services.catalog.view().get::<Runs>(&(shard.tenant_id, run.run))?;
        let Some(record) = record else {
            return refused(format!("run {} is not in the backup", run.run));
        };
        let is_used = self.is_used(shard, &run.pack)?;
        let catalog = &self.services.catalog;
        let packs = &self.services.packs;
        let pipeline = match is_used {
            true => {
                let pack = packs.pack(catalog, &run.pack)?;
                pack_cache::pipeline(catalog, shard, &record, &pack)?
            }
            false => packs.pipeline(catalog, shard, &record)?,
        };
        if !is_used {
            self.replaced_packs.insert(run.pack.clone(), pipeline.pack_hash().to_owned());
        }
        Ok(Arc::new(pipeline))
    }

    fn is_used(&self, shard: &Shard, pack: &str) -> Result<bool, Failure> {
        if self.services.catalog.view().get::<Packs>(&pack.to_owned())?.is_none() {
            return Ok(false);
        }
        let pack = self.services.packs.pack(&self.services.catalog, pack)?;
        let view = self.services.catalog.view();
        for entity in pack.readers_of(&shard.stream) {
            if view.table_by_name(shard.tenant_id, Layer::Silver, entity.table())?.is_none() {
                return Ok(false);
            }
        }
        Ok(true)
    }
}
