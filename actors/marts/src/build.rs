//! Builds one mart: decides which rows the last build still has right, and prepares the commit.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt as _;
use futures::future::OptionFuture;
use lakewright_actors::services::Services;
use lakewright_catalog::command::{Command, CommitGold};
use lakewright_catalog::records::{GoldBuild, Refresh};
use lakewright_proto::{Error, ErrorCode, Layer};
use lakewright_query::QueryEngine;
use lakewright_query::marts::StagedMart;
use lakewright_storage::pack::Mart;

use crate::refresh::days::{self, FIRST_OF_DAY};
use crate::refresh::job::Job;
use crate::refresh::schema::spec_of;
use crate::refresh::stored::Stored;
use crate::refresh::verify::{self, Verified};
use crate::refresh::{Start, compute};
use crate::task::{Mode, Task};

/// The reason for a build in [`Mode::Unchecked`].
const UNCHECKED: &str = "the query reads metrics or definitions of other packs";

/// The result of a build.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Built {
    /// The row count.
    pub rows: u64,
    /// The catalog version that was read.
    pub snapshot: u64,
    /// The build duration.
    pub took: Duration,
}

impl Built {
    pub(crate) fn of(build: &GoldBuild) -> Self {
        let took = Duration::from_micros(build.took_us.unsigned_abs());
        Self { rows: build.rows, snapshot: build.snapshot, took }
    }
}

/// A build whose files are written.
pub(crate) struct Prepared {
    /// Repairs the previous day, if its verification found a difference.
    pub ended: Option<CommitGold>,
    pub commit: CommitGold,
    /// What downstream marts read before the commit. `None` if they must wait for it.
    pub staged: Option<Arc<StagedMart>>,
    /// Whether it has the rows and columns of the last build.
    pub is_unchanged: bool,
    /// The version of the table that it started from.
    pub continues: Option<u64>,
    /// The objects that only `staged` refers to.
    pub scratch: Vec<String>,
}

/// Computes a build.
pub(crate) async fn prepare(
    services: &Services,
    engine: &QueryEngine,
    task: &Task,
) -> Result<Prepared, Error> {
    task.traced(write(services, engine, task).boxed()).await
}

async fn write(services: &Services, engine: &QueryEngine, task: &Task) -> Result<Prepared, Error> {
    let mart = &task.mart;
    let table = services.catalog.view().table_by_name(task.tenant, mart.layer, &mart.name)?;
    let _held = OptionFuture::from(table.map(|table| services.rebuilds.hold(table.id))).await;
    services.outages.check().map_err(|why| Error::new(ErrorCode::Unavailable, why))?;
    let stored = Stored::last(&services.catalog.view(), task.tenant, mart)?;
    let (ended, verified) = match &stored {
        Some(last) if task.verifies && task.begins_day(&last.build) => {
            verify_last_day(services, engine, task, last).boxed().await
        }
        _ => (None, Verified::No),
    };
    let start = start(services, task, stored.as_ref(), verified)?;
    let mut commit = match start {
        Start::Changes(last) if task.inputs_known.are_unchanged => unchanged(task, last),
        _ => query(services, engine, task, stored.as_ref(), verified).boxed().await?,
    };
    verify::note(&mut commit.build, stored.as_ref().map(|last| &last.build), verified);
    let Some(last) = stored.filter(|_| commit.build.supersedes().is_none()) else {
        let scratch = Vec::new();
        return Ok(Prepared {
            ended,
            commit,
            staged: None,
            is_unchanged: false,
            continues: None,
            scratch,
        });
    };
    let files = days::files_of(&commit, &last);
    let is_unchanged = days::keeps_rows(&commit, &last)
        && commit.spec.schema_ipc == last.table.schema_ipc
        && commit.build.pack == last.build.pack;
    let mut table = last.table.clone();
    table.schema_ipc.clone_from(&commit.spec.schema_ipc);
    let staged = StagedMart {
        table,
        version: services.catalog.view().version()?,
        date: commit.build.date,
        files: files.clone(),
    };
    let scratch = days::place(services, &last, &files, &mut commit).boxed().await?;
    Ok(Prepared {
        ended,
        commit,
        staged: (mart.layer == Layer::Gold).then(|| Arc::new(staged)),
        is_unchanged,
        continues: Some(last.table.version),
        scratch,
    })
}

/// Decides how much of the last build can be used.
fn start<'a>(
    services: &Services,
    task: &Task,
    stored: Option<&'a Stored>,
    verified: Verified,
) -> Result<Start<'a>, Error> {
    let Some(last) = stored else {
        // That reason also applies to later builds, so it is the more useful one.
        let is_unchecked = task.mode == Mode::Unchecked;
        return Ok(Start::Full(if is_unchecked { UNCHECKED } else { "the first build" }));
    };
    let view = services.catalog.view();
    let inputs = &task.inputs_known;
    let is_new_day = task.begins_day(&last.build);
    let is_dated = inputs.has_date || !task.is_repeatable;
    Ok(match task.mode {
        Mode::Full => Start::Full("a rebuild was requested"),
        _ if last.build.pack != task.pack.pack.hash() => Start::Full("the pack changed"),
        _ if last.build.snapshot < view.erasure_floor(&task.tenant)? => {
            Start::Full("a person was erased")
        }
        _ if !last.is_intact(&view) => Start::Full("a file of the last build is damaged"),
        _ if last.build.snapshot > task.snapshot => Start::Full("another build was ahead"),
        _ if verified == Verified::Different => Start::Full("the last build was wrong"),
        // A restore has recovered or emptied the build, which then has no time.
        _ if last.build.refresh.as_ref().is_some_and(|refresh| refresh.now == 0) => {
            Start::Full("the first build after a restore")
        }
        _ if task.mart.layer == Layer::Gold && last.files.is_empty() => {
            Start::Full("the last build has no file")
        }
        // Shared files would give the rows the wrong day.
        _ if is_new_day && task.has_own_day => Start::Full(FIRST_OF_DAY),
        _ if is_new_day && last.build.refresh.is_none() => Start::Full(FIRST_OF_DAY),
        _ if is_new_day && is_dated => Start::AllKeys(last, FIRST_OF_DAY),
        Mode::Unchecked => Start::AllKeys(last, UNCHECKED),
        Mode::Auto if is_dated && inputs.has_moved_day => {
            Start::AllKeys(last, "an input changed for the first time today")
        }
        Mode::Auto => Start::Changes(last),
    })
}

/// Returns the empty difference, which needs no plan.
fn unchanged(task: &Task, last: &Stored) -> CommitGold {
    let refresh = last.build.refresh.as_deref().map(|refresh| Refresh {
        now: task.now,
        base: Some(last.table.version),
        reason: String::new(),
        changed_keys: 0,
        supersedes: None,
        ..refresh.clone()
    });
    let build = GoldBuild {
        date: crate::plan::day(task.now),
        snapshot: task.snapshot,
        inputs: task.inputs.clone(),
        took_us: 0,
        refresh: refresh.map(Box::new),
        ..last.build.clone()
    };
    let spec = spec_of(task.tenant, &task.mart, last.table.schema_ipc.clone());
    CommitGold { tenant: task.tenant, spec, build, files: Vec::new(), vectors: Vec::new() }
}

async fn query(
    services: &Services,
    engine: &QueryEngine,
    task: &Task,
    stored: Option<&Stored>,
    verified: Verified,
) -> Result<CommitGold, Error> {
    let attempt = |partitions| async move {
        let job = Job::plan(services, engine, task, partitions).boxed().await?;
        let start = start(services, task, stored, verified)?;
        compute(&job, start).boxed().await
    };
    match attempt(None).await {
        // One partition is slower, but keeps only one copy of each aggregate and sort.
        Err(e) if e.code == ErrorCode::ResourceExhausted => {
            let mart = task.mart.name.as_str();
            tracing::info!(mart, error = %e, "retrying mart build with one partition");
            await_release(engine, task).await?;
            attempt(Some(1)).await
        }
        computed => computed,
    }
}

/// Gives the tasks of a failed build time to release their memory.
pub(crate) async fn await_release(engine: &QueryEngine, task: &Task) -> Result<(), Error> {
    engine.session(task.tenant, None)?.await_release(0).boxed().await;
    Ok(())
}

/// Verifies the previous day, and returns the commit that repairs it. The new day does not depend on
/// either.
async fn verify_last_day(
    services: &Services,
    engine: &QueryEngine,
    task: &Task,
    last: &Stored,
) -> (Option<CommitGold>, Verified) {
    match verify::last_day(services, engine, task, last).boxed().await {
        Ok((_, Verified::No)) => {}
        Ok(verified) => return verified,
        Err(e) => {
            let mart = task.mart.name.as_str();
            tracing::warn!(mart, error = e.redacted(), "cannot verify the mart's previous day");
        }
    }
    // A turn that failed is over too, so that the other marts get theirs.
    (None, Verified::Skipped)
}

/// Commits a build. If another node already committed the same or a newer one, returns that.
pub(crate) async fn commit(
    services: &Services,
    mart: &Mart,
    commit: CommitGold,
) -> Result<Built, Error> {
    let tenant = commit.tenant;
    let attempted_build = commit.build.clone();
    let committed = services.catalog.propose("node", Command::CommitGold(commit)).await;
    let build = match committed.map_err(Error::from) {
        Ok(_) => attempted_build,
        Err(e) if e.code == ErrorCode::Conflict => {
            let covers = |last: &GoldBuild| {
                last.snapshot > attempted_build.snapshot
                    || attempted_build.is_incremental()
                        && (last.date, &last.inputs)
                            == (attempted_build.date, &attempted_build.inputs)
            };
            let last = crate::last(&services.catalog.view(), tenant, mart)?;
            last.filter(|last| last.pack == attempted_build.pack && covers(last)).ok_or(e)?
        }
        Err(e) => return Err(e),
    };
    Ok(Built::of(&build))
}
