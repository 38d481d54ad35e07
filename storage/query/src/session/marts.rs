//! The methods of a session that plan and trace marts.

use std::sync::Arc;

use arrow_array::RecordBatch;
use futures::future::BoxFuture;
use lakewright_catalog::records::GoldBuild;
use lakewright_proto::{Error, Layer, Message, TableId, boxed};
use lakewright_sql::statement::Sql;
use lakewright_storage::pack::Mart;

use crate::planning::marts::columns::{self, ColumnLineage};
use crate::planning::marts::{replay, reuse, shape, unbuilt};
use crate::planning::planned::Planned;
use crate::relations::marts::{LoadedPack, MartShape, Replay};
use crate::session::QuerySession;
use crate::statements::coupling::{self, Coupling};
use crate::statements::keyed::KeyedQuery;
use crate::statements::trace::collected::TracedRows;
use crate::statements::trace::{self, sources};
use crate::statements::typed_uses;

impl QuerySession {
    /// Returns the column lineage of a query.
    #[boxed]
    pub async fn column_lineage(&self, planned: &Planned) -> Result<ColumnLineage, Error> {
        columns::column_lineage(&self.planner, planned).await
    }

    /// Returns whether a mart has no `requires`, or one of those tables has had rows.
    pub fn is_required(&self, pack: &Arc<LoadedPack>, mart: &Mart) -> Result<bool, Error> {
        self.planner.scope.is_required(pack, mart).map_err(Error::from)
    }

    /// Returns whether `requires` can name a table in this session.
    pub fn can_require(&self, name: &str) -> Result<bool, Error> {
        self.planner.scope.can_require(name)
    }

    /// Returns the tenant's pinned packs, ordered by name.
    pub fn packs(&self) -> Result<Arc<[Arc<LoadedPack>]>, Error> {
        self.planner.scope.packs().map_err(Error::from)
    }

    /// Returns the mart that fills a table, with its pack.
    pub fn mart(&self, layer: Layer, name: &str) -> Result<Option<(Arc<LoadedPack>, Mart)>, Error> {
        self.planner.scope.definition(layer, name).map_err(Error::from)
    }

    /// Returns the tenant's marts with their packs, except those that another pack supersedes.
    pub fn marts(&self) -> Result<Vec<(Arc<LoadedPack>, Mart)>, Error> {
        self.planner.scope.marts()
    }

    /// Returns whether the exchange rates that were known at two instants differ.
    pub fn rates_differ(&self, since: i64, until: i64) -> Result<bool, Error> {
        self.planner.scope.rates_differ(since, until)
    }

    /// Plans the query of a build in its session, which must compute marts. The mart and those that
    /// it reads are taken from `replay` or added to it. Plan one build at a time.
    #[boxed]
    pub async fn plan_replayed(
        &self,
        replay: &Arc<Replay>,
        build: &GoldBuild,
        mart: &Mart,
    ) -> Result<Planned, Error> {
        replay::plan_replayed(&self.planner.scope, replay, build, mart).await
    }

    /// Plans a mart's query, or reuses the plan of an earlier build. The session must be the mart's.
    #[boxed]
    pub async fn plan_mart(
        &self,
        pack: &Arc<LoadedPack>,
        mart: &Mart,
        sql: &str,
    ) -> Result<Planned, Error> {
        reuse::plan(&self.planner, pack, mart, sql).await
    }

    /// Returns the columns and inputs of a mart. Fails if its query is invalid or part of a cycle.
    #[boxed]
    pub async fn mart_shape(
        &self,
        pack: &Arc<LoadedPack>,
        mart: &Mart,
    ) -> Result<Arc<MartShape>, Error> {
        shape::mart_shape(&self.planner.scope, pack, mart).await
    }

    /// Returns whether `gold.NAME` is a built-in mart in the SQL of the session's pack.
    pub fn means_builtin_mart(&self, name: &str) -> Result<bool, Error> {
        self.planner.scope.means_builtin_mart(name)
    }

    /// Returns the table of a built-in mart that the first build of a tenant's mart drops. A table
    /// with earlier days is never dropped, because they cannot be computed again.
    pub fn superseded_table(
        &self,
        pack: &LoadedPack,
        mart: &Mart,
    ) -> Result<Option<TableId>, Error> {
        self.planner.scope.superseded_table(pack, mart)
    }

    /// Returns at most `limit` stored rows behind some rows of a query, and the reasons why others
    /// may be missing. `rows` has enough of the query's columns to identify them.
    pub fn trace<'a>(
        &'a self,
        planned: &'a Planned,
        rows: &'a RecordBatch,
        limit: usize,
    ) -> BoxFuture<'a, Result<TracedRows, Error>> {
        trace::trace(&self.planner, planned, rows, limit)
    }

    /// Like [`Self::trace`], but prefers the rows with the largest inputs of one column. With
    /// `counts`, it also follows rows beyond the limit, to rank and count them.
    pub fn trace_column<'a>(
        &'a self,
        planned: &'a Planned,
        rows: &'a RecordBatch,
        column: &'a str,
        limit: usize,
        counts: bool,
    ) -> BoxFuture<'a, Result<TracedRows, Error>> {
        trace::trace_column(&self.planner, planned, rows, column, limit, counts)
    }

    /// Like [`Self::trace`] for one complete row of a result, whose column names may repeat.
    pub fn trace_row<'a>(
        &'a self,
        planned: &'a Planned,
        row: &'a RecordBatch,
        column: usize,
        limit: usize,
    ) -> BoxFuture<'a, Result<TracedRows, Error>> {
        trace::trace_row(&self.planner, planned, row, column, limit)
    }

    /// Traces rows that are in descending order. If their sources exceed the limit, those of the
    /// largest rows come first.
    ///
    /// A trace of many rows follows a mart's whole query, in which it reaches lookup tables before
    /// the amounts. Few rows use the mart's explain query, which names the records that count.
    #[boxed]
    pub async fn trace_largest(
        &self,
        planned: &Planned,
        rows: &RecordBatch,
        column: &str,
        limit: usize,
    ) -> Result<TracedRows, Error> {
        sources::trace_largest(&self.planner, planned, rows, column, limit).await
    }

    /// Returns a query's lineage without the uses that work for any type, such as counting.
    #[boxed]
    pub async fn typed_uses(&self, sql: &str) -> Result<ColumnLineage, Error> {
        typed_uses::typed_uses(&self.planner, sql).await
    }
    /// Returns the marts that a query reads directly or through views and metrics, built or not.
    #[boxed]
    pub async fn marts_read(&self, sql: &Sql) -> Result<Vec<(Layer, String)>, Error> {
        crate::statements::marts_read::of_query(&self.planner, sql).await
    }

    /// Returns why a mart has never been built.
    #[boxed]
    pub async fn why_unbuilt(&self, pack: &Arc<LoadedPack>, mart: &Mart) -> Result<Message, Error> {
        unbuilt::why_unbuilt(&self.planner.scope, pack, mart).await
    }

    /// Prepares a query to be run for the keys that changes affect.
    pub fn keyed(&self, planned: &Planned) -> Result<KeyedQuery, Error> {
        KeyedQuery::new(&self.planner, planned)
    }

    /// Examines a query, including the marts and views that it computes.
    #[boxed]
    pub async fn coupling(&self, planned: &Planned) -> Result<Coupling, Error> {
        coupling::coupling(&self.planner, planned).await
    }
}
