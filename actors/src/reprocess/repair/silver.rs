//! Reproduces a damaged Silver table from Bronze.
//!
//! Unlike a rebuild, this validates each commit with the pack version that produced its rows, as a
//! verification does. The rows are therefore the same, and the table's history remains valid.
//! Withdrawn records are skipped, and an erasure fences the commit by raising the bucket's epoch.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;

use lakewright_catalog::command::{Command, CommitRebuild, DamageCommand};
use lakewright_catalog::keyspace::{Damages, ErasureCounters, TableIds};
use lakewright_catalog::records::{Alert, Contents, Damage, ErasureStep, RECORDS_CHANGED, Table};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Advise as _, CommitSeq, Error, ErrorCode, Step, TableId, boxed};
use lakewright_storage::crash;
use lakewright_storage::damage::check;
use lakewright_storage::retry::Backoff;
use lakewright_storage::silver::SilverContext;
use lakewright_storage::silver::rebuild::Rebuild;
use lakewright_storage::silver::rebuild::carry::{Carry, Retained};
use lakewright_storage::silver::rebuild::remains::Remains;
use lakewright_storage::table::BucketState;
use tokio::time::Instant;

use super::locate::locate;
use super::{MAX_ATTEMPTS, Retry, examine, propose, review_sources};
use crate::error::WorkError;
use crate::reprocess::commits::{Commits, feeds};
use crate::reprocess::rebuild::read;
use crate::reprocess::selection::Selection;
use crate::reprocess::verify::apply_original;
use crate::services::Services;
use crate::supervision::merge::context::{silver_context, silver_context_over};

const INTERVAL: Duration = Duration::from_millis(200);
/// The delays after failed attempts.
const BACKOFF: Backoff = Backoff::new(Duration::from_secs(2), Duration::from_secs(60));

/// Returns the path and size of each of a bucket's objects.
pub(crate) fn objects(state: &BucketState) -> BTreeMap<String, u64> {
    let files = state.files.iter().map(|of| (of.path.clone(), of.size));
    let vectors = state.deletion_vectors.iter().map(|of| (of.path.clone(), of.size));
    files.chain(vectors).chain(state.index.iter().map(|of| (of.path.clone(), of.size))).collect()
}

fn damaged(services: &Services, table: &Table) -> Result<Vec<Damage>, Error> {
    let mut damages = services.catalog.view().damage_to(table)?;
    damages.retain(|damage| damage.contents == Contents::Silver);
    Ok(damages)
}

/// Returns the damaged tables that this node merges, since the table lock is local.
fn wanted(services: &Services, view: &View<'_>) -> Result<Option<Vec<Table>>, Error> {
    let mut tables: Vec<Table> = Vec::new();
    for ((_, id, _), damage) in view.all::<Damages>()? {
        if damage.is_repairing_silver()
            && tables.last().is_none_or(|last| last.id != id)
            && view.get::<TableIds>(&id)?.is_some()
            && view.merges(services.node, id)?
        {
            tables.push(view.table(id)?);
        }
    }
    Ok((!tables.is_empty()).then_some(tables))
}

/// Repairs one table at a time.
#[boxed]
pub(super) async fn watch(services: &Arc<Services>) {
    let mut delayed: HashMap<TableId, Instant> = HashMap::new();
    loop {
        let tables = services.wait_for(|view| wanted(services, view)).await.unwrap_or_default();
        delayed.retain(|_, until| Instant::now() < *until);
        for table in tables {
            if delayed.contains_key(&table.id) {
                continue;
            }
            let delay = attempt(services, &table).await.unwrap_or_else(|e| {
                tracing::info!(table = table.name, why = %e, "a repair was interrupted");
                BACKOFF.delay(0)
            });
            delayed.insert(table.id, Instant::now() + delay);
        }
        tokio::time::sleep(INTERVAL).await;
    }
}

/// Returns the delay before the next attempt. An error does not count against the budget.
async fn attempt(services: &Arc<Services>, table: &Table) -> Result<Duration, Error> {
    let mut retry = Retry::new(services);
    let shared = Arc::clone(services);
    let id = table.id;
    let work = Box::pin(async move { repair(&shared, id).await });
    let Err(e) = services.work.clone().of_tenant(table.tenant_id, work).await else {
        return Ok(Duration::ZERO);
    };
    if retry.has_found_damage().await {
        return Ok(Duration::ZERO);
    }
    if !matches!(e, WorkError::Broken(_) | WorkError::Restart(_)) {
        return Err(e.into());
    }
    services.check_store().await?;
    tracing::warn!(table = table.name, error = %e, "a repair failed");
    let all = damaged(services, table)?;
    let failures = all.iter().map(|damage| damage.failures).max().unwrap_or(0);
    let is_final = matches!(e, WorkError::Broken(_)) || failures + 1 >= MAX_ATTEMPTS;
    if is_final && all.iter().any(Damage::is_index) && !all.iter().all(Damage::is_index) {
        let shared = Arc::clone(services);
        let work = Box::pin(async move { reindex(&shared, id).await });
        if let Err(e) = services.work.clone().of_tenant(table.tenant_id, work).await {
            tracing::warn!(table = table.name, error = %e, "cannot index the remaining rows");
        }
    }
    for damage in all {
        let command = match is_final {
            true => DamageCommand::Lose(
                damage.key(),
                format!("silver.{} cannot be repaired: {e}", table.name),
            ),
            false => DamageCommand::Repeat(damage.key()),
        };
        propose(services, command).await?;
    }
    Ok(if is_final { Duration::ZERO } else { BACKOFF.delay(failures) })
}

/// Indexes the readable rows of a table that cannot be repaired, so that its loads continue.
#[boxed]
async fn reindex(services: &Arc<Services>, id: TableId) -> Result<(), WorkError> {
    let _held = services.rebuilds.hold(id).await;
    let (table, live) = read(services, id)?;
    let context = silver_context(services, &table, 0, live.epoch)?;
    let paths: HashSet<String> = damaged(services, &table)?.into_iter().map(|of| of.path).collect();
    let remains = Remains::of(&context, &live, &paths, &paths, &Retained::new()).await?;
    let runs = remains.state.index;
    let omitted = Vec::from_iter(paths);
    let command = DamageCommand::Reindex { table: id, version: table.version, runs, omitted };
    Ok(propose(services, command).await?)
}

#[boxed]
async fn repair(services: &Arc<Services>, id: TableId) -> Result<(), WorkError> {
    services.outages.check().map_err(WorkError::Lake)?;
    let _held = services.rebuilds.hold(id).await;
    let (table, live) = read(services, id)?;
    let is_accepted = damaged(services, &table)?.iter().any(|damage| damage.is_accepted);
    // Never commit with the epoch of another node, whose merge still uses the old files.
    if !services.catalog.view().merges(services.node, id)? {
        return Err(WorkError::Superseded("the table was reassigned".into()));
    }
    review_sources(services, table.tenant_id).await?;
    let sources = lookup_sources(services, &table).await?;
    let context = silver_context_over(services, &table, 0, live.epoch, &sources)?;
    let Reproduction { made, mut doubt, lacks_records } =
        reproduce(services, &table, &live, &context).await?;
    // Both change Bronze's records before the rows.
    let erasures = services.catalog.view().get::<ErasureCounters>(&table.tenant_id)?;
    let is_behind = erasures
        .is_some_and(|of| of.open.values().any(|step| *step == ErasureStep::Rewrite))
        && made.live_rows < live.live_rows
        || table.pending_rebuild.as_ref().is_some_and(|request| request.reason == RECORDS_CHANGED);
    // An unindexed row counts twice if its key was loaded again.
    let may_differ = is_behind || damaged(services, &table)?.iter().any(|of| of.is_unindexed);
    if made.live_rows != live.live_rows && !may_differ {
        doubt.get_or_insert(format!(
            "it has {} rows, but Bronze gives {}",
            live.live_rows, made.live_rows
        ));
    }
    if let Some(why) = doubt.as_ref().filter(|_| !is_accepted) {
        return Err(WorkError::broken(
            format!(
                "{why}; put the file back from a copy, load the table again, or accept the loss"
            )
            .advise(" with `{}`", [Step::AcceptLoss.on(format_args!("silver.{}", table.name))]),
        ));
    }
    // A store that damages whatever it receives must exhaust the budget.
    for (path, size) in objects(&made) {
        if let Some(fault) = check(&services.store, &path, Some(size)).await? {
            return Err(WorkError::restart(format!("the new file {path}: {fault}")));
        }
    }
    let is_exact =
        doubt.is_none() && !may_differ && context.lookups.iter().all(|of| of.is_settled());
    if lacks_records && damaged(services, &table)?.iter().any(Damage::is_index) {
        let message = "the key index is rebuilt without the deletions whose Bronze records have \
                       expired or are lost; if a source sends such a key again, even with an old \
                       version, its row returns";
        let alert = Alert::new(
            table.tenant_id,
            "deletions_forgotten",
            format!("silver.{}", table.name),
            message,
        );
        services.catalog.propose("node", Command::RaiseAlert(alert)).await.map_err(Error::from)?;
    }
    let commit = CommitRebuild {
        table: id,
        bucket: 0,
        epoch: live.epoch,
        watermark: live.watermark,
        version: table.version,
        pack: table.pack.clone().unwrap_or_default(),
        made,
        changes: Vec::new(),
        quality: Vec::new(),
        dead_letters: Vec::new(),
        revised: false,
        partial: None,
    };
    crash::point("rebuild.swap.before");
    for step in commit.into_stages()? {
        let step = DamageCommand::Replace { step: Box::new(step), is_exact };
        propose(services, step).await.map_err(|e| match e.code {
            ErrorCode::InvalidArgument => WorkError::restart(e),
            _ => WorkError::Superseded(e.message),
        })?;
    }
    tracing::info!(table = table.name, is_exact, "table repaired");
    Ok(())
}

/// Reproduces the damaged tables that a table's lookups read, which can include the table itself.
/// No lookup reads a lookup column, so those stay empty.
async fn lookup_sources(
    services: &Arc<Services>,
    table: &Table,
) -> Result<BTreeMap<TableId, BucketState>, WorkError> {
    let sources = services.catalog.view().lookup_sources(table, 0)?;
    let mut states = BTreeMap::new();
    for source in sources {
        if damaged(services, &source.table)?.is_empty() {
            continue;
        }
        let (source, live) = read(services, source.table.id)?;
        let mut context = silver_context(services, &source, 0, live.epoch)?;
        context.lookups = context.lookups.map(|lookups| Arc::new(lookups.without_tables()));
        let Reproduction { made, doubt, .. } =
            reproduce(services, &source, &live, &context).await?;
        if doubt.is_some() && source.id != table.id {
            return Err(WorkError::broken(format!(
                "its lookups read lost rows of {}",
                source.name
            )));
        }
        states.insert(source.id, made);
    }
    Ok(states)
}

/// A table in uncommitted files.
struct Reproduction {
    made: BucketState,
    /// Why it may lack rows or values.
    doubt: Option<String>,
    /// Whether some of its records have expired or are lost.
    lacks_records: bool,
}

#[boxed]
async fn reproduce(
    services: &Arc<Services>,
    table: &Table,
    live: &BucketState,
    context: &SilverContext,
) -> Result<Reproduction, WorkError> {
    let pack = services.packs.pack(&services.catalog, table.pack.as_deref().unwrap_or_default())?;
    let selection = Selection::readable(services, table, &pack, None).await?;
    let retained = selection.retained(&services.catalog.view(), table)?;
    let replay = Replay { services, table, live, context, selection: &selection };
    let reproduction = match &retained {
        Some(retained) => Box::pin(replay.over_remains(retained)).await?,
        None => Box::pin(replay.run(None, false)).await?,
    };
    if selection.retained(&services.catalog.view(), table)? != retained {
        return Err(WorkError::Superseded("records expired during the repair".into()));
    }
    Ok(reproduction)
}

/// Merges a table's readable records again.
struct Replay<'a> {
    services: &'a Services,
    table: &'a Table,
    live: &'a BucketState,
    context: &'a SilverContext,
    selection: &'a Selection,
}

impl Replay<'_> {
    /// Takes the rows of the other records from the files that are intact.
    async fn over_remains(&self, retained: &Retained) -> Result<Reproduction, WorkError> {
        let Self { services, table, live, context, selection } = *self;
        examine(services, table.id).await?;
        let mut paths = HashSet::new();
        let mut unindexed = HashSet::new();
        for Damage { path, is_unindexed, .. } in damaged(services, table)? {
            if is_unindexed {
                unindexed.insert(path.clone());
                let Some(object) = locate(services, &path).await? else { continue };
                if object.fault(services).await?.is_none() {
                    continue;
                }
            }
            paths.insert(path);
        }
        let mut remains = Remains::of(context, live, &paths, &unindexed, retained).await?;
        let carry = Carry { live, retained, withdrawn: &selection.withdrawn, verifies: true };
        let mut result =
            self.run(Some(Carry { live: &remains.state, ..carry }), !remains.is_complete).await?;
        if remains.is_complete && (result.made.live_rows > live.live_rows || !unindexed.is_empty())
        {
            remains.bury_surplus(context, &result.made).await?;
            result = self.run(Some(Carry { live: &remains.state, ..carry }), false).await?;
        }
        if remains.lost_rows > 0 {
            result.doubt =
                Some(format!("Bronze no longer has the records of {} rows", remains.lost_rows));
        }
        Ok(result)
    }

    async fn run(
        &self,
        carry: Option<Carry<'_>>,
        lacks_rows: bool,
    ) -> Result<Reproduction, WorkError> {
        let Self { services, table, live, context, selection } = *self;
        let mut rebuild = Box::new(Rebuild::new(context.clone()));
        let mut doubt = None;
        let lacks_records = carry.is_some();
        if let Some(carry) = carry {
            rebuild.carry(carry).await?;
        }
        let skipped = selection.last_skipped(&services.catalog.view(), table)?;
        let mut commits =
            Commits::between(services, table, CommitSeq(skipped.0 + 1), live.watermark);
        while let Some(commit) = commits.next_where(feeds).await? {
            let mut has_gaps = false;
            apply_original(services, table, &commit, selection, &mut rebuild, |batch| {
                has_gaps |= batch.missing.is_some();
            })
            .await?;
            if lacks_rows && has_gaps {
                doubt = Some("rows may have values from records that Bronze no longer has".into());
            }
        }
        let (rebuilt, _) = rebuild.finish().await?;
        Ok(Reproduction {
            made: BucketState { watermark: live.watermark, ..rebuilt },
            doubt,
            lacks_records,
        })
    }
}
