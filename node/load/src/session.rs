//! Serves one load: admits it, receives its files, and locks, plans and loads its tables.

mod confirm;
mod empty_exports;
mod grants;

use std::collections::{BTreeMap, HashMap, HashSet};
use std::sync::{Arc, Weak};

use lakewright_actors::packs::infer::{distinct, stream_table_name};
use lakewright_actors::repair::Retry;
use lakewright_actors::services::in_progress::Work;
use lakewright_actors::transaction::Transaction;
use lakewright_api::admin::load_files_response::Event;
use lakewright_api::admin::{LoadFilesRequest, LoadOptions, LoadResult, LoadedTable};
use lakewright_catalog::records::OperationKind;
use lakewright_proto::{Error, ErrorCode, Layer, Step, TenantId};
use parking_lot::Mutex;
use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use tonic::Streaming;

use crate::client::{Client, Events};
use crate::decide::{Examination, Job, Plan};
use crate::decode::documents::{self, Collection};
use crate::decode::groups::{self, Group};
use crate::destination::{Destination, stream};
use crate::find::listing::Listing;
use crate::find::spool::Spool;
use crate::find::{LocalFile, incomplete_replacement, no_records};
use crate::host::Lake;
use crate::upload::Uploads;
use crate::{commit, internal, invalid, options, search};

/// The loads that a node works on at a time. Each occupies a blocking thread.
const NODE_LOADS: usize = 16;
/// The part of them that one tenant may use.
const TENANT_LOADS: usize = 4;
/// A tenant's loads on a node, including those that are received or queued.
const MAX_ADMITTED: usize = 64;
/// How often tables are locked again because another load changed which ones the files belong to.
const MAX_ROUNDS: usize = 5;

/// The open transactions by table. A dry run has none.
type Locks = BTreeMap<String, Transaction>;

/// The loads of a node.
pub struct Loads {
    node: Semaphore,
    tenants: Mutex<HashMap<TenantId, Weak<Semaphore>>>,
}

impl Default for Loads {
    fn default() -> Self {
        Self { node: Semaphore::new(NODE_LOADS), tenants: Mutex::default() }
    }
}

impl Loads {
    /// Starts an authorized load. Dropping its events cancels it.
    pub fn start(
        self: &Arc<Self>,
        lake: Lake,
        first: LoadFilesRequest,
        rest: Streaming<LoadFilesRequest>,
    ) -> Events {
        let loads = Arc::clone(self);
        let services = Arc::clone(&lake.services);
        let share = services.work.shares().of(lake.tenant);
        let (client, events) = Client::remote(rest, share, services.stop_fetching.child_token());
        let busy = services.in_progress.begin(Work::Load);
        services.work.spawn(async move {
            let _busy = busy;
            let result = loads.run(lake, client.clone(), first).await;
            client.finish(result).await;
        });
        events
    }

    fn turns_of(&self, tenant: TenantId) -> Arc<Semaphore> {
        let mut tenants = self.tenants.lock();
        tenants.retain(|_, turns| turns.strong_count() > 0);
        let turns = tenants.get(&tenant).and_then(Weak::upgrade);
        let turns = turns.unwrap_or_else(|| Arc::new(Semaphore::new(TENANT_LOADS)));
        tenants.insert(tenant, Arc::downgrade(&turns));
        turns
    }

    async fn run(
        &self,
        lake: Lake,
        client: Client,
        mut first: LoadFilesRequest,
    ) -> Result<LoadResult, Error> {
        let options = first.options.take().unwrap_or_default();
        let turns = self.turns_of(lake.tenant);
        options::validate(&options)?;
        if Arc::strong_count(&turns) > MAX_ADMITTED {
            let message =
                format!("the tenant already has {MAX_ADMITTED} loads on this node; retry later");
            return Err(Error::new(ErrorCode::ResourceExhausted, message));
        }
        let spool = Spool::new(&lake.services.options.spill_dir)?;
        // The unread data of a queued load would block others on the same connection.
        let files = tokio::select! {
            files = Box::pin(spool.receive(&client, first)) => files?,
            e = client.gone() => return Err(e),
        };
        let turn = async { (turns.acquire().await, self.node.acquire().await) };
        let _turn = tokio::select! {
            turn = client.queued("other loads", turn) => turn,
            e = client.gone() => return Err(e),
        };
        let work = move || {
            Handle::current().block_on(Box::pin(serve(&lake, &client, &options, spool, files)))
        };
        tokio::task::spawn_blocking(work).await.map_err(internal)?
    }
}

/// Runs a load until it ends or is cancelled, and deletes its files.
async fn serve(
    lake: &Lake,
    client: &Client,
    options: &LoadOptions,
    spool: Spool,
    files: Vec<LocalFile>,
) -> Result<LoadResult, Error> {
    let uploads = Uploads::default();
    let listing = Listing::of(&files);
    let job = Job {
        lake,
        client,
        options,
        uploads: &uploads,
        listing: &listing,
        has_other_tables: false,
        examination: Examination::Full,
    };
    let result = tokio::select! {
        result = Box::pin(job.run(&spool, files)) => result,
        e = client.gone() => Err(e),
    };
    uploads.clear(lake).await;
    result
}

async fn release(locks: &mut Locks) -> Result<(), Error> {
    for transaction in std::mem::take(locks).into_values() {
        transaction.finish().await?;
    }
    Ok(())
}

/// The files of a load, by table.
#[derive(Clone)]
struct Tables {
    groups: Vec<Group>,
    collections: Vec<Collection>,
    /// Why other files are not loaded.
    skipped: Vec<String>,
}

impl Tables {
    /// Describes the load of each table, in the order in which they must be locked.
    fn summaries(&self) -> BTreeMap<String, String> {
        let data = self.groups.iter().map(|group| {
            let summary = match (group.inputs[0].shown(), group.inputs.len() - 1) {
                (only, 0) => only.to_owned(),
                (first, more) => format!("{first} and {more} more"),
            };
            (group.name.clone(), summary)
        });
        let documents = self
            .collections
            .iter()
            .map(|c| (c.name.clone(), format!("{} documents", c.files.len())));
        data.chain(documents).collect()
    }
}

impl Job<'_> {
    async fn run(self, spool: &Spool, mut files: Vec<LocalFile>) -> Result<LoadResult, Error> {
        let Self { lake, client, options, .. } = self;
        let mut result = LoadResult::default();
        let sets_rule = !options.mode.is_empty() || !options.slice.is_empty();
        if sets_rule && !lake.host.may_edit_packs() {
            let why = "setting the rule of a table needs the role engineer";
            return Err(Error::new(ErrorCode::PermissionDenied, why));
        }
        if lake.host.is_granted() {
            grants::require_plain(options, &files)?;
        }
        self.require_nested_options()?;
        let is_data = |file: &LocalFile| file.path.is_some() && file.origin.directory.is_empty();
        if !options.replace_file.is_empty() && (files.is_empty() || !files.iter().all(is_data)) {
            return Err(invalid("only local data files can take the place of an earlier file"));
        }
        if files.is_empty() && !options.records_path.is_empty() {
            result.tables.push(Box::pin(self.change_path()).await?);
        } else if files.is_empty() {
            result.tables.push(Box::pin(self.change_rule()).await?);
        } else {
            let mut skipped = self.follow_manifests(&mut files)?;
            if let Some(why) = skipped.first().filter(|_| options.replace) {
                return Err(incomplete_replacement(why));
            }
            let (collections, mut rest) = documents::separate(files, options)?;
            Box::pin(self.sign(&mut rest)).await?;
            let groups::Found { groups, skipped: unread, has_empty_page, empty_parts } =
                groups::find(Some(lake), client, &rest, options).await?;
            skipped.extend(unread);
            if !options.replace_file.is_empty() && !collections.is_empty() {
                return Err(invalid("documents cannot take the place of an earlier file"));
            }
            if lake.host.is_granted() {
                grants::require_one_table(options, &groups, &collections)?;
            }
            let emptied = Box::pin(self.load_empty_exports(&empty_parts, &groups)).await?;
            if groups.is_empty() && collections.is_empty() && emptied.is_empty() {
                if has_empty_page && skipped.is_empty() {
                    return Ok(result);
                }
                return Err(no_records(&rest, &skipped));
            }
            for why in &skipped {
                client.notice(why).await;
            }
            let tables = Tables { groups, collections, skipped };
            let mut locks = Locks::new();
            let loaded = Box::pin(self.load_all(&tables, spool, &mut locks)).await;
            if let Err(e) = release(&mut locks).await {
                tracing::warn!(error = %e, "a load's locks are released in the background");
            }
            result = LoadResult { tables: loaded?, skipped: tables.skipped, ..result };
            for outcome in emptied {
                match result.tables.iter_mut().find(|listed| listed.table == outcome.table) {
                    Some(listed) => listed.deleted += outcome.deleted,
                    None => result.tables.push(outcome),
                }
            }
        }
        if !options.dry_run {
            Box::pin(search::enable(lake, client, options, &mut result.tables)).await?;
        }
        Ok(result)
    }

    async fn load_all(
        self,
        tables: &Tables,
        spool: &Spool,
        locks: &mut Locks,
    ) -> Result<Vec<LoadedTable>, Error> {
        let examination = match tables.groups.len() == 1 && tables.collections.is_empty() {
            true => Examination::Beginning,
            false => Examination::Full,
        };
        match Box::pin(Self { examination, ..self }.plan_and_load(tables, spool, locks)).await {
            Err(e) if e.is(commit::FORECAST_MISSED) => {
                let again = Self { examination: Examination::Repeated, ..self };
                Box::pin(again.plan_and_load(tables, spool, locks)).await
            }
            loaded => loaded,
        }
    }

    async fn plan_and_load(
        self,
        tables: &Tables,
        spool: &Spool,
        locks: &mut Locks,
    ) -> Result<Vec<LoadedTable>, Error> {
        let mut retry = Retry::new(&self.lake.services);
        let plans = loop {
            let planned = Box::pin(self.plan_all(tables, spool, locks)).await;
            if planned.is_ok() || !retry.is_due(self.lake.tenant).await {
                break planned?;
            }
        };
        let mut loaded = Vec::new();
        for plan in &plans {
            let planned = |read: u64| Event::Plan(LoadedTable { read, ..plan.summary.clone() });
            if plan.forecast.is_none() {
                self.client.send(planned(plan.summary.read + plan.records)).await;
            }
            let outcome = match locks.remove(&plan.to.name) {
                Some(transaction) => {
                    let span = commit::span(self.lake, &plan.to.name, &transaction);
                    commit::traced(span, Box::pin(self.load(plan, transaction))).await?
                }
                None if self.options.dry_run => Box::pin(self.rehearse(plan)).await?,
                None => return Err(internal(format!("table {} is not locked", plan.to.name))),
            };
            // Only now is such a plan certain.
            if plan.forecast.is_some() {
                self.client.send(planned(outcome.read)).await;
            }
            if outcome.error.is_empty() {
                self.confirm_rule(&plan.to, plan.target.identity).await?;
                self.record_path(&plan.to).await?;
                self.record_encoding(&plan.to).await?;
            }
            self.client.send(Event::Outcome(outcome.clone())).await;
            loaded.push(outcome);
        }
        Ok(loaded)
    }

    /// Plans every table first, so that a refusal changes none of them.
    async fn plan_all(
        self,
        tables: &Tables,
        spool: &Spool,
        locks: &mut Locks,
    ) -> Result<Vec<Plan>, Error> {
        for group in &tables.groups {
            // With `--name`, the files go into the built-in table.
            if !self.options.dry_run
                && self.options.name != group.name
                && let Some(notice) = self.lake.host.free_name(&group.name).await?
            {
                self.client.notice(notice).await;
            }
        }
        let Tables { groups, collections, skipped } = self.lock(tables, locks).await?;
        let mut plans = Vec::new();
        let has_data = !groups.is_empty();
        let job = Self { has_other_tables: groups.len() > 1, ..self };
        for group in groups {
            let is_chosen = self.options.name == group.name;
            let input = group.inputs[0].shown();
            let mut to = Destination::for_input(self.lake, &group.name, is_chosen, Some(input))?;
            if self.examination == Examination::Repeated {
                to.hide_first_attempt();
            }
            if !is_chosen {
                to.require_own(self.lake)?;
            }
            plans.push(Box::pin(job.plan_by_rule(group, to, &skipped)).await?);
        }
        for collection in &collections {
            let plan = Box::pin(self.plan_documents(collection, spool)).await?;
            if plan.is_none() && !has_data {
                let table = &collection.name;
                return Err(invalid(format!(
                    "none of the documents for table {table} could be read"
                )));
            }
            plans.extend(plan);
        }
        Ok(plans)
    }

    /// Names and locks the tables. Locking them in the order of their names prevents deadlocks.
    async fn lock(self, tables: &Tables, locks: &mut Locks) -> Result<Tables, Error> {
        for _ in 0..MAX_ROUNDS {
            let named = self.resolve(tables.clone()).await?;
            let summaries = named.summaries();
            if self.options.dry_run || summaries.keys().eq(locks.keys()) {
                return Ok(named);
            }
            release(locks).await?;
            for (table, summary) in summaries {
                let begin = self.lake.begin(&table, OperationKind::Load, summary);
                let transaction = self.client.queued(&format!("table {table}"), begin).await?;
                locks.insert(table, transaction);
            }
        }
        let error = Error::new(ErrorCode::Conflict, "other loads keep changing these tables");
        Err(error.advise("; pass {}", [Step::ChooseTable]))
    }

    /// Loads a workbook into the tables of an earlier one if the user has named one of those.
    fn join_siblings(self, groups: &mut [Group]) -> Result<(), Error> {
        let view = self.lake.services.catalog.view();
        let exists = |name: &str| {
            view.table_by_name(self.lake.tenant, Layer::Silver, name).map(|table| table.is_some())
        };
        let chosen = &self.options.name;
        let stem = groups.iter().find_map(|group| chosen.strip_suffix(&group.suffix()?));
        let Some(stem) = stem else { return Ok(()) };
        let mut is_meant = exists(chosen)?;
        for group in groups.iter() {
            is_meant &= !exists(&group.name)?;
        }
        for group in groups.iter_mut().filter(|_| is_meant) {
            if let Some(suffix) = group.suffix() {
                group.name = stream_table_name(&format!("{stem}{suffix}"));
            }
        }
        Ok(())
    }

    /// Settles the names that depend on the existing tables.
    async fn resolve(self, mut tables: Tables) -> Result<Tables, Error> {
        let lake = self.lake;
        self.join_siblings(&mut tables.groups)?;
        let stems: Vec<String> = tables
            .groups
            .iter()
            .map(|g| g.short_name().unwrap_or_else(|| g.name.clone()))
            .collect();
        let mut taken: HashSet<String> = tables.groups.iter().map(|g| g.name.clone()).collect();
        for group in tables.groups.iter_mut().filter(|_| self.options.name.is_empty()) {
            // As in earlier releases, `a.b.csv` loads into `a`, unless other files use that name.
            let Some(short) = group.short_name().filter(|short| !taken.contains(short)) else {
                continue;
            };
            let to = Destination::find(lake, &short, false);
            let is_own = match to.and_then(|to| to.check_source(None).map(|()| to.stored)) {
                Ok(None) => stems.iter().filter(|stem| **stem == short).count() == 1,
                Ok(Some(old)) => group.continues(lake, &short, stream(&old.entity, None)).await?,
                Err(e) if e.code == ErrorCode::InvalidArgument => false,
                Err(e) => return Err(e),
            };
            if is_own && Destination::find(lake, &group.name, false)?.table.is_none() {
                taken.insert(short.clone());
                group.name = short;
            }
        }
        for collection in &mut tables.collections {
            if !taken.insert(collection.name.clone()) {
                collection.name = distinct(format!("{}_documents", collection.name), &mut taken);
            }
        }
        Ok(tables)
    }
}
