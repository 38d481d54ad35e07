//! A mart's query, planned for one snapshot and time.

use std::time::Instant;

use arrow_schema::ArrowError;
use lakewright_actors::services::Services;
use lakewright_catalog::records::{GoldBuild, GoldInput, Refresh, Table};
use lakewright_proto::{Error, Layer, TableId};
use lakewright_query::keyed::KeyedQuery;
use lakewright_query::{Planned, QueryEngine, QuerySession, QueryStream, SessionRequest};
use lakewright_storage::error::StorageError;
use lakewright_storage::pack::{Days, Mart};
use lakewright_storage::table::DataFile;

use crate::plan::day;
use crate::task::Task;

/// Maximum characters of an error in the reason for a full build.
const MAX_REASON: usize = 300;

/// Why a build cannot be incremental. An error is such a reason too, because the filtered query can
/// fail on rows that a full build never evaluates.
pub(crate) struct Fallback(pub String);

impl From<Error> for Fallback {
    fn from(e: Error) -> Self {
        let cause: String = e.message.chars().take(MAX_REASON).collect();
        Self(format!("the incremental build failed: {cause}"))
    }
}

impl From<StorageError> for Fallback {
    fn from(e: StorageError) -> Self {
        Error::from(e).into()
    }
}

impl From<ArrowError> for Fallback {
    fn from(e: ArrowError) -> Self {
        StorageError::from(e).into()
    }
}

/// Returns the mart's query. That of a feature table omits the rows that have expired.
fn retained_sql(services: &Services, task: &Task) -> Result<String, Error> {
    let mart = &task.mart;
    let view = services.catalog.view();
    let table =
        view.table_by_name(task.tenant, mart.layer, &mart.name)?.filter(|_| mart.is_features());
    Ok(match table.map(|table| view.expiry(table.id)).transpose()?.unwrap_or_default().before {
        0 => mart.sql.clone(),
        before => format!(
            "{} WHERE known_to IS NULL OR arrow_cast(known_to, 'Int64') >= {before}",
            mart.sql
        ),
    })
}

/// A planned build.
pub(crate) struct Job<'a> {
    pub(super) services: &'a Services,
    pub(super) mart: &'a Mart,
    pub(super) pack: &'a str,
    pub(super) inputs: &'a [GoldInput],
    pub(super) snapshot: u64,
    pub(super) now: i64,
    pub(super) session: QuerySession,
    pub(super) planned: Planned,
    /// An error if no change can be traced through the query.
    pub(super) keyed: Result<KeyedQuery, Error>,
    /// The rows that a query processes at a time.
    pub(super) batch_rows: u64,
    /// Whether the mart's table is dropped when the build commits.
    pub(crate) replaces_table: bool,
    /// The table of a built-in mart that the build drops.
    supersedes: Option<TableId>,
    begun: Instant,
}

impl<'a> Job<'a> {
    /// Plans a task.
    pub(crate) async fn plan(
        services: &'a Services,
        engine: &QueryEngine,
        task: &'a Task,
        partitions: Option<usize>,
    ) -> Result<Self, Error> {
        Self::in_session(services, engine, task, task.session(engine, partitions)?).await
    }

    /// Plans an earlier build again. Returns `None` if the mart's definition has changed since.
    pub(crate) async fn repeat(
        services: &'a Services,
        engine: &QueryEngine,
        task: &'a Task,
        build: &'a GoldBuild,
    ) -> Result<Option<Self>, Error> {
        let refresh = build.refresh.as_ref().filter(|_| build.pack == task.pack.pack.hash());
        let Some(refresh) = refresh else { return Ok(None) };
        let snapshot = build.snapshot;
        let now = refresh.now;
        // One partition needs the least memory.
        let request = SessionRequest {
            version: Some(snapshot),
            partitions: Some(1),
            ..SessionRequest::default()
        };
        let session = engine.open(task.tenant, request)?.with_inputs(&build.inputs)?;
        let session = session.at_time(now)?.for_mart(&task.pack, &task.mart)?;
        let job = Self::in_session(services, engine, task, session).await?;
        let is_same = job.definition() == refresh.definition;
        Ok(is_same.then_some(Self { inputs: &build.inputs, snapshot, now, ..job }))
    }

    /// Plans a task in a given session.
    pub(crate) async fn in_session(
        services: &'a Services,
        engine: &QueryEngine,
        task: &'a Task,
        session: QuerySession,
    ) -> Result<Self, Error> {
        let begun = Instant::now();
        let planned =
            session.plan_mart(&task.pack, &task.mart, &retained_sql(services, task)?).await?;
        Ok(Self {
            services,
            mart: &task.mart,
            pack: task.pack.pack.hash(),
            inputs: &task.inputs,
            snapshot: task.snapshot,
            now: task.now,
            supersedes: session.superseded_table(&task.pack, &task.mart)?,
            keyed: session.keyed(&planned),
            session,
            planned,
            batch_rows: engine.options().batch_rows as u64,
            replaces_table: false,
            begun,
        })
    }

    /// Starts a query of the build.
    pub(super) async fn run(&self, planned: Planned) -> Result<QueryStream, Error> {
        match &self.keyed {
            Ok(query) => query.run(planned).await,
            Err(_) => self.session.run(planned).await,
        }
    }

    /// Returns the existing table that the build is added to.
    pub(super) fn table(&self) -> Result<Option<Table>, Error> {
        let view = self.services.catalog.view();
        let table = view.table_by_name(self.session.tenant(), self.mart.layer, &self.mart.name)?;
        Ok(table.filter(|table| !self.replaces_table && self.supersedes != Some(table.id)))
    }

    /// Returns the build's day. Platinum tables are not partitioned by day.
    pub(super) fn date(&self) -> u32 {
        if self.mart.layer == Layer::Platinum { 0 } else { day(self.now) }
    }

    pub(super) fn definition(&self) -> u64 {
        self.keyed.as_ref().map_or(0, KeyedQuery::definition)
    }

    /// Returns the catalog record of the finished build.
    pub(super) fn record<'f>(
        &self,
        files: impl Iterator<Item = &'f DataFile>,
        rows: u64,
        refresh: Refresh,
    ) -> GoldBuild {
        let refresh = Refresh {
            latest: self.mart.days == Days::Latest,
            now: self.now,
            definition: self.definition(),
            supersedes: self.supersedes,
            ..refresh
        };
        GoldBuild {
            date: self.date(),
            snapshot: self.snapshot,
            inputs: self.inputs.to_vec(),
            files: files.map(|file| file.id).collect(),
            rows,
            pack: self.pack.to_owned(),
            took_us: i64::try_from(self.begun.elapsed().as_micros()).unwrap_or(i64::MAX),
            built_at: 0,
            refresh: (self.mart.layer == Layer::Gold).then(|| Box::new(refresh)),
        }
    }
}
