//! The description of one build of a mart.

use std::future::Future;
use std::sync::Arc;

use lakewright_catalog::records::{GoldBuild, GoldInput};
use lakewright_proto::{Error, Layer, TenantId};
use lakewright_query::marts::StagedMart;
use lakewright_query::{LoadedPack, QueryEngine, QuerySession, SessionRequest};
use lakewright_storage::pack::Mart;
use tracing::Instrument as _;

/// Which rows a build computes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// All rows.
    Full,
    /// All rows, because the key was not checked against the SQL that other packs contribute.
    Unchecked,
    /// Those of changed keys if that is possible, and otherwise all.
    Auto,
}

/// What a round knows about the inputs of a mart without reading them.
#[derive(Clone, Copy, Debug, Default)]
pub struct KnownInputs {
    /// Whether the date is one of them.
    pub has_date: bool,
    /// Whether all tables have the rows that the last build read.
    pub are_unchanged: bool,
    /// Whether the files of changed rows have an earlier `as_of_date` than queries see.
    pub has_moved_day: bool,
}

/// A build to run.
#[derive(Clone, Debug)]
pub struct Task {
    pub tenant: TenantId,
    pub pack: Arc<LoadedPack>,
    pub mart: Mart,
    /// The value of `now()`, in microseconds since 1970.
    pub now: i64,
    /// The catalog version at which Silver is read.
    pub snapshot: u64,
    /// The state of the inputs at that version.
    pub inputs: Vec<GoldInput>,
    pub inputs_known: KnownInputs,
    /// The builds of upstream marts that will be committed with this one.
    pub staged: Vec<Arc<StagedMart>>,
    pub mode: Mode,
    /// Whether the same input rows give the same result all day.
    pub is_repeatable: bool,
    /// Whether `as_of_date` is a column of the query.
    pub has_own_day: bool,
    /// Whether it is the mart's turn to have its previous day verified.
    pub verifies: bool,
}

impl Task {
    /// Returns whether this is the first build of a day.
    pub(crate) fn begins_day(&self, last: &GoldBuild) -> bool {
        self.mart.layer == Layer::Gold && last.date < crate::plan::day(self.now)
    }

    /// Runs a build in its span, and logs its end.
    pub(crate) async fn traced<T>(
        &self,
        build: impl Future<Output = Result<T, Error>>,
    ) -> Result<T, Error> {
        let Self { tenant, mart, snapshot, .. } = self;
        let table = format!("{}.{}", mart.layer, mart.name);
        let span = tracing::info_span!("mart_build", %tenant, table, snapshot);
        let outcome = build.instrument(span.clone()).await;
        let code = outcome.as_ref().err().map(|e| tracing::field::debug(e.code));
        span.in_scope(|| tracing::debug!(code, "a mart build ended"));
        outcome
    }

    /// Returns whether the inputs fill too few batches for cores to share. A tenant's own query
    /// may multiply its rows.
    fn is_small(&self, engine: &QueryEngine) -> bool {
        let view = engine.catalog().view();
        let options = engine.options();
        let rows = self.inputs.iter().filter_map(|input| Some(view.table(input.table).ok()?.rows));
        self.pack.is_builtin(options.builtin) && rows.sum::<u64>() <= 2 * options.batch_rows as u64
    }

    /// Opens the session in which the mart's query runs.
    pub fn session(
        &self,
        engine: &QueryEngine,
        partitions: Option<usize>,
    ) -> Result<QuerySession, Error> {
        let version = Some(self.snapshot);
        let now_us = Some(self.now);
        let request = SessionRequest { version, now_us, partitions, ..SessionRequest::default() };
        let session = engine
            .open(self.tenant, request)?
            .with_inputs(&self.inputs)?
            .with_staged(&self.staged)?
            .for_mart(&self.pack, &self.mart)?;
        Ok(if self.is_small(engine) { session.for_few_rows() } else { session })
    }
}
