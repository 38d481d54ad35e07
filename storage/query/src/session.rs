//! Plans and runs a tenant's SQL at one catalog version.

use arrow_array::RecordBatch;
use arrow_schema::SchemaRef;
use datafusion::error::DataFusionError;
use datafusion::execution::{SendableRecordBatchStream, SessionState};
use datafusion::logical_expr::LogicalPlan;
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::sql::parser::Statement as DfStatement;
use datafusion::sql::sqlparser::ast::{ObjectName, Statement};
use futures::future::BoxFuture;
use futures::{FutureExt, StreamExt, TryStreamExt};
use lakewright_proto::{boxed, Error, ErrorCode, Layer, TenantId};
use lakewright_sql::cancel::{CancelGuard, CancelToken};
use lakewright_sql::dialect;
use lakewright_sql::rewrite::limits;
use lakewright_sql::rewrite::names::duplicates::{keep_name, mark_result};
use lakewright_sql::rewrite::names::star::{
    has_column_aliases, number_placeholders, omit_hidden, Hidden,
};
use lakewright_sql::rewrite::read_only::{read_only, read_only_error};
use lakewright_sql::rewrite::relations::Tables;
use lakewright_storage::shares::TenantShare;
use tokio::task::JoinSet;
use tracing::Instrument as _;

use super::client;
use super::failure::{duplicate_name, planning_error, query_error, with_tables};
use super::memory::budget::DiskShare;
use super::memory::check_literals;
use super::opaque::Opaque;
use super::planned::Planned;
use super::stream::{
    client_batch, client_schema, coalesce_batches, spawn_stream, timeout_error, QueryStream,
};
use super::system::SystemTable;
use super::table::keys::ForeignKey;
use super::table::resolve::{Scope, SEARCH};

/// The column that holds unmapped fields.
const EXTRA: &str = "_extra";

/// A tenant's session, pinned to one catalog version. Cheap to create.
#[derive(Clone)]
pub struct QuerySession {
    pub(super) state: Opaque<SessionState>,
    pub(super) scope: Scope,
    pub(super) slug: String,
    pub(super) disk: DiskShare,
}

impl QuerySession {
    /// Returns the session's catalog version.
    pub fn version(&self) -> u64 {
        self.scope.version
    }

    /// Returns the session's tenant.
    pub fn tenant(&self) -> TenantId {
        self.scope.tenant
    }

    /// Returns the `system` tables that are hidden from the caller.
    pub fn withheld(&self) -> &[&'static str] {
        &self.scope.hidden
    }

    /// Returns the SQL catalog name, which is the tenant's slug.
    pub fn catalog_name(&self) -> &str {
        &self.slug
    }

    /// Parses, resolves and validates a query without running it.
    pub fn plan<'a>(&'a self, sql: &'a str) -> BoxFuture<'a, Result<Planned, Error>> {
        let (session, sql) = (self.clone(), sql.to_owned());
        // Boxed to keep the AST out of the callers' future types.
        self.run_on_query_pool(async move { session.plan_sql(&sql).await }.boxed()).boxed()
    }

    pub(crate) fn share(&self) -> TenantShare {
        self.scope.options.shares.of(self.scope.tenant)
    }

    /// Runs `work` on the query thread pool, if there is one, subject to the query timeout.
    pub(crate) async fn run_on_query_pool<T: Send + 'static>(
        &self,
        work: BoxFuture<'static, Result<T, Error>>,
    ) -> Result<T, Error> {
        let timeout = self.scope.options.timeout;
        let done = match self.scope.options.threads_for(self.share().is_busy()) {
            Some(threads) => {
                let mut set = JoinSet::new();
                set.spawn_on(work.in_current_span(), threads);
                // Dropping the set aborts the task.
                tokio::time::timeout(timeout, async move { set.join_next().await }).await.map(
                    |done| match done {
                        Some(Ok(done)) => done,
                        Some(Err(e)) => Err(Error::new(
                            ErrorCode::Internal,
                            format!("the query task failed: {e}"),
                        )),
                        None => {
                            Err(Error::new(ErrorCode::Internal, "the query task was not started"))
                        }
                    },
                )
            }
            None => tokio::time::timeout(timeout, work).await,
        };
        done.map_err(|_| timeout_error(timeout))?
    }

    async fn plan_sql(&self, sql: &str) -> Result<Planned, Error> {
        let plan = match self.resolve_sql(sql, true).boxed().await {
            Ok(plan) => plan,
            Err(error) => return Err(self.explain_bare_metric(sql, error).await),
        };
        let planned = self.expand_metrics(plan).await?.returning(self.result_types());
        // Optimize on the query pool, because it can be slow. Errors are reported when the plan is
        // used. The plan of a mart is often only inspected, or changed before it runs.
        if !self.scope.overlay.is_in_mart() {
            let _ = planned.optimized(&self.state);
        }
        Ok(planned)
    }

    /// Returns the plan of a query as written, in which metrics have not been expanded.
    pub(crate) fn logical_plan<'a>(
        &'a self,
        sql: &'a str,
    ) -> BoxFuture<'a, Result<LogicalPlan, Error>> {
        // Boxed, because views and models are planned recursively.
        self.resolve_sql(sql, false).boxed()
    }

    /// `is_result` is false for views and models, whose columns must not depend on the session.
    async fn resolve_sql(&self, sql: &str, is_result: bool) -> Result<LogicalPlan, Error> {
        let sql_dialect = self.state.config().options().sql_parser.dialect;
        limits::check_text(sql, sql_dialect.as_ref())?;
        let mut statement = dialect::parse(sql).map_err(|e| query_error(&e))?;
        let is_postgres = is_result && self.scope.session_settings.is_postgres;
        let columns = match &statement {
            DfStatement::Statement(s) if is_postgres => client::ResultColumns::of(s),
            _ => client::ResultColumns::default(),
        };
        let written = match &mut statement {
            DfStatement::Statement(s) => Some(s),
            DfStatement::Explain(e) => match e.statement.as_mut() {
                DfStatement::Statement(s) => Some(s),
                _ => None,
            },
            DfStatement::CopyTo(_) => return Err(read_only_error("COPY")),
            DfStatement::CreateExternalTable(_) => {
                return Err(read_only_error("CREATE EXTERNAL TABLE"))
            }
            DfStatement::Reset(_) => return Err(read_only_error("RESET")),
        };
        let (mut state, mut tables) = (None, Tables::default());
        if let Some(s) = written {
            limits::check_relations(s)?;
            refuse_updates(s)?;
            if !self.has_postgres_expressions()? {
                lakewright_sql::typing::earlier::keep_syntax(s);
            }
            if is_result {
                client::qualify(s, &self.scope)?;
            }
            // Number the parameters before the search rewrite removes some from the statement.
            // Searches and history tables are expanded before the general rewrites.
            number_placeholders(s);
            self.resolve_public(s)?;
            let with_searches = self.search(s).await?;
            self.expand_history_tables(s)?;
            limits::check_relations(s)?;
            let is_model = self.is_in_model()?;
            client::rewrite(s, &self.state, is_postgres || is_model)
                .map_err(|e| query_error(&e))?;
            let is_strict =
                is_model || is_postgres && self.scope.session_settings.has_postgres_types();
            if is_strict {
                dialect::disable_extensions(s);
            }
            let resolved = DfStatement::Statement(s.clone());
            state = self.with_views(&resolved, with_searches).await?;
            let hides_extra =
                is_model || is_result && !self.scope.session_settings.is_on("select_extra");
            tables = self
                .rewrite(s, sql, state.as_ref().unwrap_or(&self.state), hides_extra, is_strict)
                .await?;
        }
        let plan = plan_statement(state.as_ref().unwrap_or(&self.state), statement)
            .await
            .map_err(|e| with_tables(planning_error(&e), || self.table_names()))?;
        // Dropping them earlier would double the planning at each mart of a computed chain.
        drop(tables);
        read_only(&plan)?;
        let plan = self.keep_stored_types(plan)?;
        columns.apply(plan, &self.state).map_err(|e| query_error(&e))
    }

    /// Applies the compatibility rewrites. `EXPLAIN` uses the same path.
    async fn rewrite(
        &self,
        statement: &mut Statement,
        sql: &str,
        state: &SessionState,
        hides_extra: bool,
        is_strict: bool,
    ) -> Result<Tables, Error> {
        let tables = match Tables::are_needed(statement) {
            true => Tables::of(statement, state, &self.hidden(statement, hides_extra)?).await,
            false => Ok(Tables::default()),
        };
        let mut tables =
            tables.map_err(|e| with_tables(planning_error(&e), || self.table_names()))?;
        if sql.to_ascii_lowercase().contains("group") {
            tables = tables.with_keys(|name| self.key_of(name))?;
        }
        if hides_extra {
            keep_name(statement, EXTRA);
        }
        dialect::rewrite(statement).map_err(|e| query_error(&e))?;
        lakewright_sql::normalize(statement, &tables, is_strict).map_err(|e| query_error(&e))?;
        self.omit_hidden(statement, sql, hides_extra)?;
        Ok(tables)
    }

    fn table_names(&self) -> Vec<(Layer, String)> {
        let views = self.views().unwrap_or_default();
        SEARCH
            .iter()
            .flat_map(|l| {
                self.scope.names(*l).unwrap_or_default().into_iter().map(|name| (*l, name))
            })
            .chain(
                views.all.iter().filter(|v| !v.1.materialized).map(|v| (Layer::Gold, v.0.clone())),
            )
            .collect()
    }

    /// Excludes system columns from `SELECT *`, natural joins and column alias lists.
    fn omit_hidden(
        &self,
        statement: &mut Statement,
        sql: &str,
        hides_extra: bool,
    ) -> Result<(), Error> {
        let sql = sql.to_ascii_lowercase();
        if ["*", "natural", "table"].iter().any(|word| sql.contains(word))
            || has_column_aliases(statement)
        {
            omit_hidden(statement, &self.hidden(statement, hides_extra)?);
        }
        Ok(())
    }

    /// Returns the hidden columns of each table that the statement references.
    fn hidden(&self, statement: &Statement, hides_extra: bool) -> Result<Hidden, Error> {
        let mut hidden = Hidden::new();
        let mut names = Vec::new();
        let _ = lakewright_sql::walk::visit_relations(statement, |name| {
            names.push(name.clone());
            std::ops::ControlFlow::<()>::Continue(())
        });
        for name in names {
            let parts: Vec<String> =
                name.0.iter().filter_map(|p| p.as_ident()).map(normalized).collect();
            if let Some(columns) = client::system_columns(&self.scope, &parts) {
                hidden.insert(name.to_string(), columns);
                continue;
            }
            if let Some(columns) = self.hidden_in_view(&name, hides_extra.then_some(EXTRA))? {
                if !columns.is_empty() {
                    hidden.insert(name.to_string(), columns);
                }
                continue;
            }
            let Some((layers, table)) = self.candidates(&name) else { continue };
            let table = &table;
            if let Some(columns) = self.scope.hidden_columns(&layers, table).map_err(Error::from)? {
                hidden.insert(name.to_string(), columns.into_iter().collect());
            }
            if hides_extra && self.has_extra(&layers, table)? {
                hidden.entry(name.to_string()).or_default().push(EXTRA.to_owned());
            }
        }
        Ok(hidden)
    }

    /// Returns the layers in which a name is looked up, and its last part.
    fn candidates(&self, name: &ObjectName) -> Option<(Vec<Layer>, String)> {
        let mut parts: Vec<String> =
            name.0.iter().filter_map(|p| p.as_ident()).map(normalized).collect();
        let table = parts.pop()?;
        match parts.as_slice() {
            [] => Some((self.scope.search.to_vec(), table)),
            [schema] => Some((layer(schema), table)),
            [catalog, schema] if *catalog == self.slug => Some((layer(schema), table)),
            _ => None,
        }
    }

    /// Returns the business key of the table that a name refers to.
    fn key_of(&self, name: &ObjectName) -> Result<Vec<String>, Error> {
        if self.hidden_in_view(name, None)?.is_some() {
            return Ok(Vec::new());
        }
        match self.candidates(name) {
            Some((layers, table)) if self.scope.locate(&layers, &table)? == Some(Layer::Silver) => {
                self.business_key(Layer::Silver, &table)
            }
            _ => Ok(Vec::new()),
        }
    }

    /// Returns whether a table has the column `_extra`.
    fn has_extra(&self, layers: &[Layer], name: &str) -> Result<bool, Error> {
        Ok(match self.scope.locate(layers, name)? {
            Some(layer) => self.table_schema(layer, name).is_ok_and(|s| s.index_of(EXTRA).is_ok()),
            None => false,
        })
    }

    /// Returns the result schema of a query without running it.
    #[boxed]
    pub async fn schema(&self, planned: &Planned) -> Result<SchemaRef, Error> {
        if let Some(known) = planned.cached_schema() {
            return Ok(known);
        }
        let (session, planned) = (self.clone(), planned.clone());
        self.run_on_query_pool(async move { planned.schema(&session.state) }.boxed()).await
    }

    /// Returns a table's primary key columns in order. Empty if it has no key or does not exist.
    pub fn primary_key(&self, layer: Layer, table: &str) -> Result<Vec<String>, Error> {
        if layer != Layer::Silver {
            return Ok(Vec::new());
        }
        self.scope.keys.primary(&self.scope.catalog, self.scope.tenant, table).map_err(Error::from)
    }

    /// Returns the foreign keys between the tenant's Silver tables.
    pub fn foreign_keys(&self) -> Result<Vec<ForeignKey>, Error> {
        self.scope.keys.foreign(&self.scope.catalog, self.scope.tenant).map_err(Error::from)
    }

    /// Creates the physical plan and starts it on the thread pool for its priority.
    async fn execute(
        &self,
        planned: &Planned,
        cancel: &CancelToken,
    ) -> Result<SendableRecordBatchStream, Error> {
        let expanded = match planned.deferred() {
            Some(plan) => {
                Some(self.expand_metrics(plan.clone()).await?.returning(self.result_types()))
            }
            None => None,
        };
        let plan = expanded.as_ref().unwrap_or(planned).optimized(&self.state)?;
        // A plain search needs no physical plan.
        if let Some((search, columns)) = super::search::table::as_plain_search(plan) {
            let rows = search.rows(Some(&columns)).await.map_err(|e| query_error(&e))?;
            let schema = rows.schema();
            let rows = futures::stream::iter([Ok(rows)]);
            return Ok(Box::pin(RecordBatchStreamAdapter::new(schema, rows)));
        }
        check_literals(plan).map_err(|e| query_error(&e))?;
        let plan = cancel.guard_joins(plan.clone()).map_err(|e| query_error(&e))?;
        self.start(plan, cancel).boxed().await.map_err(|e| query_error(&e))
    }

    /// Runs a query once, or once per parameter row, subject to the memory and time limits.
    /// Dropping the stream cancels it.
    #[boxed]
    pub async fn run(&self, planned: Planned) -> Result<QueryStream, Error> {
        let (session, stop) = (self.clone(), CancelGuard::default());
        let watch = stop.watch();
        let begun = async move {
            match planned.runs() {
                None => session.execute(&planned, &watch).await,
                Some(runs) => {
                    let stream = session.execute_each(planned, runs, watch)?;
                    // Each execution is planned after the previous one finishes.
                    Ok(match &session.scope.options.threads {
                        Some(threads) => spawn_stream(stream, threads, None),
                        None => stream,
                    })
                }
            }
        };
        let stream = self.run_on_query_pool(begun.boxed()).await?;
        Ok(QueryStream::new(stream, self.scope.options.timeout, self.disk.clone(), stop))
    }

    /// Runs the query for each parameter row in turn and coalesces the result batches.
    fn execute_each(
        &self,
        planned: Planned,
        runs: usize,
        watch: CancelToken,
    ) -> Result<SendableRecordBatchStream, Error> {
        let schema = client_schema(planned.optimized(&self.state)?.schema().as_arrow());
        let (session, result_schema) = (self.clone(), schema.clone());
        let run = move |row| {
            let (session, planned, watch) = (session.clone(), planned.clone(), watch.clone());
            async move {
                // A search may never yield, so allow other tasks and cancellation to run.
                tokio::task::yield_now().await;
                let failed = |e: Error| DataFusionError::External(Box::new(e));
                let planned = planned.run_of(row).map_err(failed)?;
                session.execute(&planned, &watch).await.map_err(failed)
            }
            .boxed()
        };
        let results = futures::stream::iter(0..runs).then(run).try_flatten();
        let results = results
            .map(move |batch| client_batch(&result_schema, &batch?).map_err(DataFusionError::from));
        let size = self.scope.options.batch_rows;
        Ok(Box::pin(RecordBatchStreamAdapter::new(
            schema.clone(),
            coalesce_batches(schema, size, results),
        )))
    }

    /// Plans and runs a query and collects its result, which must be small.
    #[boxed]
    pub async fn collect(&self, sql: &str) -> Result<Vec<RecordBatch>, Error> {
        let planned = self.plan(sql).await?;
        self.run(planned).await?.try_collect().await
    }

    /// Returns a table's schema.
    pub fn table_schema(&self, layer: Layer, name: &str) -> Result<SchemaRef, Error> {
        let missing =
            || Error::new(ErrorCode::NotFound, format!("table {layer}.{name} does not exist"));
        if layer == Layer::System && !self.scope.hidden.contains(&name) {
            if let Some(table) = SystemTable::by_name(name) {
                return Ok(client_schema(&super::system::cells::schema(table.columns())));
            }
        }
        // The table record suffices, so avoid reading file lists.
        let table = self.scope.find(layer, name).map_err(Error::from)?.ok_or_else(missing)?;
        let schema =
            lakewright_storage::table::stored_schema::decode_schema(&table.name, &table.schema_ipc)
                .map_err(Error::from)?;
        Ok(client_schema(&lakewright_storage::table::stored_schema::query_schema(&schema)))
    }
}

/// Plans a statement, and plans it again if renaming result columns removes a duplicate name.
async fn plan_statement(
    state: &SessionState,
    mut statement: DfStatement,
) -> Result<LogicalPlan, DataFusionError> {
    let mut taken = Vec::new();
    loop {
        let error = match state.statement_to_plan(statement.clone()).await {
            Ok(plan) => return Ok(plan),
            Err(error) => error,
        };
        match (duplicate_name(&error), &mut statement) {
            (Some(name), DfStatement::Statement(query)) if !taken.contains(&name) => {
                taken.push(name);
                mark_result(query, &taken);
            }
            _ => return Err(error),
        }
    }
}

/// Rejects writes before name resolution, which could report a misleading missing table.
fn refuse_updates(statement: &Statement) -> Result<(), Error> {
    match statement {
        Statement::Insert(_) => Err(read_only_error("INSERT")),
        Statement::Update { .. } => Err(read_only_error("UPDATE")),
        Statement::Delete(_) => Err(read_only_error("DELETE")),
        Statement::Merge { .. } => Err(read_only_error("MERGE")),
        Statement::Truncate { .. } => Err(read_only_error("TRUNCATE")),
        Statement::CreateTable(table) if table.temporary => {
            Err(read_only_error("temporary tables are not supported (use WITH or a subquery)"))
        }
        Statement::CreateTable(_) => Err(read_only_error("CREATE TABLE")),
        _ => Ok(()),
    }
}

fn layer(schema: &str) -> Vec<Layer> {
    SEARCH.into_iter().filter(|l| l.as_str() == schema).collect()
}

/// Folds an unquoted identifier to lower case, as DataFusion does.
pub(crate) fn normalized(ident: &datafusion::sql::sqlparser::ast::Ident) -> String {
    if ident.quote_style.is_some() {
        ident.value.clone()
    } else {
        ident.value.to_ascii_lowercase()
    }
}
