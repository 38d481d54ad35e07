//! Computes the outcome of a load or a revision on a scratch copy of the table.

use std::sync::Arc;

use lakewright_catalog::records::{Effect, RecordSet, Revision, Table};
use lakewright_proto::{CommitSeq, Error, ErrorCode, Layer, ShardEpoch, TableId, TenantId, boxed};
use lakewright_storage::clock::now_us;
use lakewright_storage::keyindex::BlockCache;
use lakewright_storage::pack::{Entity, Pack};
use lakewright_storage::silver::rebuild::carry::Carry;
use lakewright_storage::silver::rebuild::{Rebuild, Scratch};
use lakewright_storage::silver::{MergeBatch, SilverContext};
use lakewright_storage::table::stored_schema::decode_schema;
use lakewright_storage::table::{BucketState, OutcomeCounts};

use crate::packs::tables::{plan_for, plan_revision};
use crate::reprocess::rebuild::{Reader, differences, read, rebuild_context};
use crate::reprocess::repair::has_losses;
use crate::reprocess::scope::{Change, Scope};
use crate::reprocess::selection::Selection;
use crate::reprocess::verify::clear_scratch;
use crate::services::Services;
use crate::supervision::merge::context::late_lookup;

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
    /// Its record, once the trial has rebuilt it.
    table: Option<Table>,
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
        let rebuild = Box::new(Rebuild::new(context.clone()));
        let last = services.catalog.view().last_commit()?;
        Ok(Self {
            context,
            rebuild,
            live,
            table: None,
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
        let stored_table = services.catalog.view().table_by_name(tenant, Layer::Silver, table)?;
        let Some(stored_table) = stored_table else {
            return Self::new(services, context, BucketState::default());
        };
        let (table, live) = read(services, stored_table.id)?;
        context.late = Some(late_lookup(services, &table));
        context.lost_files = services.catalog.view().lost_files(&table)?;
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
            return Ok(trial.resumed(table.last_rebuild.and_then(|rebuilt| rebuilt.kept_upto)));
        }
        let mut selection = Selection::readable(services, &table, pack, None).await?;
        if !revises && !has_losses(services, tenant)? {
            let scope = trial.change(&table, pack, &selection).scope().await?;
            if let Some(scope) = scope.filter(Scope::is_empty) {
                return Ok(trial.resumed(scope.kept_upto));
            }
        }
        if let Some(replaced_records) = replaced {
            selection.withdrawn = selection.withdrawn.with(replaced_records);
            trial.replaces = true;
        }
        Box::pin(trial.build(&table, pack, &selection)).await?;
        Ok(trial)
    }

    /// Continues from the live rows.
    fn resumed(mut self, kept_upto: Option<CommitSeq>) -> Self {
        self.context.kept_upto = kept_upto;
        *self.rebuild = Rebuild::resume(self.context.clone(), self.live.clone());
        self
    }

    fn change<'a>(
        &'a self,
        table: &'a Table,
        pack: &'a Arc<Pack>,
        selection: &'a Selection,
    ) -> Change<'a> {
        Change {
            services: &self.area.0,
            table,
            live: &self.live,
            pack,
            schema: &self.context.schema,
            selection,
            replaces_slice: false,
        }
    }

    /// Returns the effect that a revision would have.
    pub(super) async fn effect_of(
        services: &Arc<Services>,
        table: TableId,
        revision: &Revision,
    ) -> Result<Effect, Error> {
        let (table, live) = read(services, table)?;
        let pack = services.packs.pack(&services.catalog, &revision.pack)?;
        let mut trial =
            Self::new(services, rebuild_context(services, &table, &live, Some(revision))?, live)?;
        match Box::pin(trial.effect_on_some_keys(&table, &pack, revision)).await {
            Ok(Some(effect)) => return Ok(effect),
            Err(e) if !has_losses(services, table.tenant_id)? => return Err(e),
            _ => {}
        }
        let selection = Selection::readable(services, &table, &pack, Some(revision)).await?;
        Box::pin(trial.build(&table, &pack, &selection)).await?;
        Box::pin(trial.compare()).await
    }

    /// Rebuilds only the keys that a revision affects. Returns `None` if it needs all rows.
    async fn effect_on_some_keys(
        &mut self,
        table: &Table,
        pack: &Arc<Pack>,
        revision: &Revision,
    ) -> Result<Option<Effect>, Error> {
        let selection = &Selection::of(&self.area.0, table, pack, Some(revision)).await?;
        let change = self.change(table, pack, selection);
        let Some(scope) = change.scope().await? else { return Ok(None) };
        let context = SilverContext { kept_upto: scope.kept_upto, ..self.context.clone() };
        let live = &self.live;
        let mut rebuild = Box::new(Rebuild::new(context.clone()));
        let mut reader = Reader::new(
            &self.area.0,
            table,
            pack,
            selection,
            Some(&scope),
            CommitSeq(0),
            live.watermark,
        );
        while let Some(validated) = reader.next().await? {
            if !scope.covers(&validated.batches) {
                return Ok(None);
            }
            rebuild.apply(validated.commit.seq, validated.batches).await?;
        }
        let (rebuilt, _) = rebuild.finish().await?;
        let Some(patch) = scope.patch(&context, live, &rebuilt).await? else { return Ok(None) };
        let (changes, _) =
            differences(Some(table), &context, (live, &rebuilt), Some(&patch), &context).await?;
        Ok(Some(changes.effect(patch.live_rows)))
    }

    async fn build(
        &mut self,
        table: &Table,
        pack: &Arc<Pack>,
        selection: &Selection,
    ) -> Result<(), Error> {
        let services = &self.area.0;
        let withdrawn = &selection.withdrawn;
        let retained = selection.retained(&services.catalog.view(), table)?;
        if let Some(retained) = &retained {
            self.rebuild
                .carry(Carry { live: &self.live, retained, withdrawn, verifies: false })
                .await?;
        }
        self.table = Some(table.clone());
        let mut reader = Reader::new(
            services,
            table,
            pack,
            selection,
            None,
            selection.unreadable.commit,
            self.commits.0,
        );
        while let Some(validated) = reader.next().await? {
            self.rebuild.apply(validated.commit.seq, validated.batches).await?;
        }
        self.rebuild.checkpoint().await?;
        Ok(())
    }

    /// Merges rows as if they were the next commit.
    #[boxed]
    pub async fn apply(&mut self, batches: Vec<MergeBatch>) -> Result<(), Error> {
        self.commits.1.0 += 1;
        Ok(Box::pin(self.rebuild.apply(self.commits.1, batches)).await?)
    }

    /// Returns the outcomes of the rows, or for a replacement the differences from the live table.
    #[boxed]
    pub async fn finish(mut self) -> Result<OutcomeCounts, Error> {
        if self.replaces {
            let Effect { inserted, updated, deleted, unchanged } = Box::pin(self.compare()).await?;
            return Ok(OutcomeCounts {
                inserted,
                updated,
                deleted,
                unchanged,
                ..Default::default()
            });
        }
        self.counts.add(&Box::pin(self.rebuild.checkpoint()).await?.1);
        Ok(self.counts)
    }

    async fn compare(self) -> Result<Effect, Error> {
        let (rebuilt, _) = Box::pin(self.rebuild.finish()).await?;
        let table = self.table.as_ref();
        let context = &self.context;
        let (changes, _) =
            differences(table, context, (&self.live, &rebuilt), None, context).await?;
        Ok(changes.effect(rebuilt.live_rows))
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
        late: None,
        revised_from: CommitSeq(0),
        kept_upto: None,
        lost_files: Vec::new(),
        keeps_versions: false,
        min_range_rows: None,
        hashes_alike: None,
        lookups: None,
        now_us: now_us(),
    }
}
