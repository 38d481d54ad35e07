//! Computes the outcome of a load or a revision on a scratch copy of the table.

use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use futures::TryStreamExt as _;
use lakewright_catalog::records::{Effect, RecordSet, Revision, Table};
use lakewright_proto::{boxed, CommitSeq, Error, ErrorCode, Layer, ShardEpoch, TableId, TenantId};
use lakewright_storage::clock::now_us;
use lakewright_storage::keyindex::{record_id, BlockCache, Key, KeyIndex};
use lakewright_storage::pack::{Entity, Pack};
use lakewright_storage::silver::rebuild::carry::Carry;
use lakewright_storage::silver::rebuild::compare::Side;
use lakewright_storage::silver::rebuild::differences::write_differences;
use lakewright_storage::silver::rebuild::{Rebuild, Scratch};
use lakewright_storage::silver::{live_keys, MergeBatch, SilverContext};
use lakewright_storage::table::stored_schema::decode_schema;
use lakewright_storage::table::{BucketState, OutcomeCounts};

use super::history::Commits;
use crate::packs::tables::{plan_for, plan_revision};
use crate::pipeline::PipelineOutput;
use crate::reprocess::rebuild::{read, rebuild_context};
use crate::reprocess::selection::Selection;
use crate::reprocess::verify::clear_scratch;
use crate::services::Services;
use crate::supervision::merge::from_bronze::revalidate_all;

/// The size of the trial's block cache, which is separate to protect live merges.
const BLOCKS: usize = 16 << 20;

/// A scratch area that is deleted when it is dropped.
struct Area(Arc<Services>, Arc<Scratch>);

impl Drop for Area {
    fn drop(&mut self) {
        let scratch = Arc::clone(&self.1);
        self.0.work.spawn(async move { clear_scratch(&scratch).await });
    }
}

/// A table that nobody else sees.
pub struct Trial {
    context: SilverContext,
    rebuild: Box<Rebuild>,
    /// The live table, which also pins its index.
    live: BucketState,
    replaces: bool,
    /// The last real commit, and the last one of the trial.
    commits: (CommitSeq, CommitSeq),
    counts: OutcomeCounts,
    area: Area,
}

impl Trial {
    fn new(
        services: &Arc<Services>,
        context: SilverContext,
        live: BucketState,
    ) -> Result<Self, Error> {
        let area =
            Area(Arc::clone(services), Arc::new(Scratch::new(&services.store, services.node)));
        let context = SilverContext {
            store: area.1.overlay()?,
            blocks: Arc::new(BlockCache::new(BLOCKS)),
            ..context
        };
        let (rebuild, last) =
            (Box::new(Rebuild::new(context.clone())), services.catalog.view().last_commit()?);
        Ok(Self {
            context,
            rebuild,
            live,
            replaces: false,
            commits: (last, last),
            counts: OutcomeCounts::default(),
            area,
        })
    }

    /// Starts from the table as it would be with `pack`, and without the `replaced` records.
    #[boxed]
    pub async fn start(
        services: &Arc<Services>,
        tenant: TenantId,
        table: &str,
        pack: &Arc<Pack>,
        replaced: Option<&RecordSet>,
    ) -> Result<Self, Error> {
        Box::pin(Self::open(services, (tenant, table), pack, replaced.is_some(), replaced)).await
    }

    async fn open(
        services: &Arc<Services>,
        (tenant, table): (TenantId, &str),
        pack: &Arc<Pack>,
        revises: bool,
        replaced: Option<&RecordSet>,
    ) -> Result<Self, Error> {
        let entity =
            pack.entities().iter().find(|entity| entity.table() == table).ok_or_else(|| {
                Error::new(
                    ErrorCode::InvalidArgument,
                    format!("pack {} has no table {table}", pack.name()),
                )
            })?;
        let mut context = new_context(services, tenant, entity);
        let found = services.catalog.view().table_by_name(tenant, Layer::Silver, table)?;
        let Some(found) = found else {
            return Self::new(services, context, BucketState::default());
        };
        let (table, live) = read(services, found.id)?;
        let (specs, plans) = plan_for(services, tenant, pack)?;
        let revises = revises || plans.iter().any(|plan| !plan.refused().is_empty());
        let specs = match revises {
            true => plan_revision(services, &table, pack, &[])?,
            false => specs,
        };
        let mut rebuilds = revises;
        for spec in specs.iter().filter(|spec| spec.subject == table.subject) {
            let schema = if spec.changes.is_some() {
                &mut context.schema
            } else {
                &mut context.changes_schema
            };
            *schema = decode_schema(&spec.name, &spec.schema_ipc)?;
            rebuilds |= spec.rebuild.is_some();
        }
        let mut trial = Self::new(services, context, live)?;
        if !rebuilds {
            *trial.rebuild = Rebuild::resume(trial.context.clone(), trial.live.clone());
            return Ok(trial);
        }
        let mut selection = Selection::of(services, &table, pack, None).await?;
        if let Some(own) = replaced {
            (selection.withdrawn, trial.replaces) = (selection.withdrawn.with(own), true);
        }
        Box::pin(trial.build(&table, pack, &selection)).await?;
        Ok(trial)
    }

    /// Returns the effect that a revision would have.
    pub(super) async fn effect_of(
        services: &Arc<Services>,
        table: TableId,
        revision: &Revision,
    ) -> Result<Effect, Error> {
        let (table, live) = read(services, table)?;
        let pack = services.packs.pack(&services.catalog, &revision.pack)?;
        let selection = Selection::of(services, &table, &pack, Some(revision)).await?;
        let mut trial =
            Self::new(services, rebuild_context(services, &table, &live, Some(revision))?, live)?;
        Box::pin(trial.build(&table, &pack, &selection)).await?;
        Box::pin(trial.compare()).await
    }

    async fn build(
        &mut self,
        table: &Table,
        pack: &Arc<Pack>,
        selection: &Selection,
    ) -> Result<(), Error> {
        let (services, withdrawn) = (&self.area.0, &selection.withdrawn);
        let retained = services.catalog.view().retained_without(table, withdrawn)?;
        if let Some(retained) = &retained {
            self.rebuild
                .carry(Carry { live: &self.live, retained, withdrawn, verifies: false })
                .await?;
        }
        let mut commits = Commits::of(services, table)?;
        while let Some(commit) = commits.next().await?.filter(|commit| commit.seq <= self.commits.0)
        {
            let mut batches = Vec::new();
            let take = |outputs: Vec<PipelineOutput>| {
                let all = outputs.into_iter().flat_map(|output| output.entities);
                batches
                    .extend(all.filter(|rows| rows.entity == table.subject).map(MergeBatch::from));
            };
            revalidate_all(
                services,
                &commit,
                &selection.offsets(&commit),
                std::slice::from_ref(pack),
                take,
            )
            .await?;
            selection.supersede(commit.shard, &mut batches);
            self.rebuild.apply(commit.seq, batches).await?;
        }
        self.rebuild.checkpoint().await?;
        Ok(())
    }

    /// Merges rows as if they were the next commit.
    #[boxed]
    pub async fn apply(&mut self, batches: Vec<MergeBatch>) -> Result<(), Error> {
        self.commits.1 .0 += 1;
        Ok(Box::pin(self.rebuild.apply(self.commits.1, batches)).await?)
    }

    /// Counts as deleted the rows with these source key prefixes that the trial has not listed.
    /// Call this after the last batch.
    #[boxed]
    pub async fn remove_unlisted(&mut self, prefixes: &[String]) -> Result<(), Error> {
        let (state, counts) = Box::pin(self.rebuild.checkpoint()).await?;
        self.counts.add(&counts);
        let (c, mut buffer) = (&self.context, Vec::new());
        let index = KeyIndex::open(&c.store, &state.index, &c.blocks).await?;
        for file in &state.files {
            let vector = state.deletion_vectors.iter().find(|vector| vector.data_file == file.id);
            let mut batches = Box::pin(live_keys(&c.store, file, vector)).await?;
            while let Some(batch) = batches.try_next().await? {
                let (scopes, names) = (
                    batch["_key_scope"].as_string::<i32>(),
                    batch["_source_key"].as_string::<i32>(),
                );
                let mut keys: Vec<Key> = (0..batch.num_rows())
                    .filter(|row| {
                        prefixes.iter().any(|prefix| names.value(*row).starts_with(prefix))
                    })
                    .map(|row| {
                        record_id(
                            c.tenant,
                            &c.entity,
                            scopes.value(row),
                            names.value(row),
                            &mut buffer,
                        )
                    })
                    .collect();
                keys.sort_unstable();
                index
                    .lookup(&keys, |entry| {
                        self.counts.deleted += u64::from(entry.commit <= self.commits.0)
                    })
                    .await?;
            }
        }
        Ok(())
    }

    /// Returns the outcomes of the rows, or for a replacement the differences from the live table.
    #[boxed]
    pub async fn finish(mut self) -> Result<OutcomeCounts, Error> {
        if self.replaces {
            let Effect { inserted, updated, deleted, unchanged } = Box::pin(self.compare()).await?;
            return Ok(OutcomeCounts { inserted, updated, deleted, unchanged, stale: 0 });
        }
        self.counts.add(&Box::pin(self.rebuild.checkpoint()).await?.1);
        Ok(self.counts)
    }

    async fn compare(self) -> Result<Effect, Error> {
        let (made, _) = Box::pin(self.rebuild.finish()).await?;
        let context = &SilverContext { lookups: None, ..self.context };
        let sides = (Side { context, state: &self.live }, Side { context, state: &made });
        let (differences, _) = write_differences(sides.0, sides.1, context, &mut |_, _| ()).await?;
        Ok(differences.effect(made.live_rows))
    }
}

/// Returns the effect of altering a table to a pack version, which need not be stored.
#[boxed]
pub async fn preview(
    services: &Arc<Services>,
    table: &Table,
    pack: &Arc<Pack>,
) -> Result<Effect, Error> {
    let trial =
        Box::pin(Trial::open(services, (table.tenant_id, &table.name), pack, true, None)).await?;
    Box::pin(trial.compare()).await
}

/// Returns the context of a table that the catalog does not have.
fn new_context(services: &Services, tenant: TenantId, entity: &Entity) -> SilverContext {
    SilverContext {
        store: services.store.clone(),
        blocks: Arc::clone(&services.blocks),
        compact_index: true,
        cluster: services.cluster.id,
        incarnation: u64::from(services.cluster.incarnation),
        tenant,
        entity: entity.name().to_owned(),
        table: TableId::generate(),
        name: entity.table().to_owned(),
        changes: TableId::generate(),
        bucket: 0,
        epoch: ShardEpoch(0),
        pack: None,
        schema: entity.silver_schema(),
        changes_schema: entity.changes_schema(),
        by_content: entity.version().is_none(),
        revised_from: CommitSeq(0),
        keeps_versions: false,
        lookups: None,
        now_us: now_us(),
    }
}
