//! Plans and runs a tenant's SQL at one catalog version.

mod bind;
mod derived;
mod run;
mod template;

use arrow_schema::SchemaRef;
use datafusion::error::DataFusionError;
use datafusion::execution::SessionState;
use datafusion::logical_expr::LogicalPlan;
use datafusion::sql::parser::Statement as DfStatement;
use datafusion::sql::sqlparser::ast::{ObjectName, Statement};
use futures::FutureExt;
use futures::future::BoxFuture;
use lakewright_proto::{Error, ErrorCode, Layer, boxed};
use lakewright_sql::dialect;
use lakewright_sql::rewrite::limits;
use lakewright_sql::rewrite::names::duplicates::{keep_name, mark_result};
use lakewright_sql::rewrite::names::star::{Hidden, has_column_aliases, omit_hidden};
use lakewright_sql::rewrite::read_only::{read_only, read_only_error};
use lakewright_sql::rewrite::relations::Tables;
use lakewright_sql::statement::Sql;
use lakewright_storage::shares::TenantShare;
use tokio::task::JoinSet;
use tracing::Instrument as _;

use crate::execution::failure::{duplicate_name, planning_error, query_error, with_tables};
use crate::execution::memory::budget::DiskShare;
use crate::execution::opaque::Opaque;
use crate::execution::physical_plan;
use crate::execution::stream::timeout_error;
use crate::planning::metrics::guard::refusal;
use crate::planning::planned::Planned;
use crate::planning::{
    client, estimates, history, locks, metrics, public, result_types, search, stored_text, views,
};
use crate::relations::names::normalized;
use crate::relations::scope::{SEARCH, Scope};
use crate::relations::tables::ctid;

pub use bind::may_need_values;

/// The column that holds unmapped fields.
const EXTRA: &str = "_extra";

/// Plans and runs SQL in one scope. Cheap to create.
#[derive(Clone)]
pub(crate) struct Planner {
    pub(crate) state: Opaque<SessionState>,
    /// The tenant's runtime and caches, for work that resolves no names and has no settings.
    pub(crate) template: Opaque<SessionState>,
    pub(crate) scope: Scope,
    pub(crate) disk: DiskShare,
}

impl Planner {
    /// Plans a query that the engine has generated or stored.
    pub(crate) fn plan(&self, sql: &str) -> BoxFuture<'_, Result<Planned, Error>> {
        self.plan_statement(&Sql::new(sql))
    }

    /// Resolves and validates a query without running it.
    pub(crate) fn plan_statement(&self, sql: &Sql) -> BoxFuture<'_, Result<Planned, Error>> {
        let planner = self.clone();
        let sql = sql.clone();
        let work = async move {
            let planned = planner.plan_unoptimized(&sql).await?;
            // Optimize on the query pool, because it can be slow. Errors are reported when the plan
            // is used. The plan of a mart is often only inspected, or changed before it runs.
            if !planner.scope.overlay.is_in_mart() {
                let _ = planned.optimized(&planner.state);
            }
            Ok(planned)
        };
        // Boxed to keep the AST out of the callers' future types.
        self.run_on_query_pool(work.boxed()).boxed()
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

    async fn plan_unoptimized(&self, sql: &Sql) -> Result<Planned, Error> {
        let plan = match self.resolve_sql(sql, true).boxed().await {
            Ok(plan) => plan,
            Err(error) => return Err(refusal::explain_bare_metric(self, sql, error).await),
        };
        let plan = match estimates::explained(&self.scope, &plan) {
            Some(query) => self.estimate(query.clone()).boxed().await?,
            None => plan,
        };
        let planned = metrics::expand_metrics(self, plan)
            .await?
            .returning(result_types::result_types(&self.scope));
        Ok(planned)
    }

    /// Returns a plan whose rows give the estimates of the operators that would run `query`.
    async fn estimate(&self, query: LogicalPlan) -> Result<LogicalPlan, Error> {
        let planned = metrics::expand_metrics(self, query)
            .await?
            .returning(result_types::result_types(&self.scope));
        let physical = physical_plan(planned.optimized(&self.state)?, &self.state).await;
        physical.and_then(|plan| estimates::report(&plan)).map_err(|e| query_error(&e))
    }

    /// Returns the plan of a query as written, in which metrics have not been expanded.
    pub(crate) fn logical_plan(&self, sql: &str) -> BoxFuture<'_, Result<LogicalPlan, Error>> {
        self.logical_plan_of(Sql::new(sql))
    }

    /// Like [`Self::logical_plan`], for a parsed statement.
    pub(crate) fn logical_plan_of(&self, sql: Sql) -> BoxFuture<'_, Result<LogicalPlan, Error>> {
        // Boxed, because views and models are planned recursively.
        async move { self.resolve_sql(&sql, false).await }.boxed()
    }

    /// `is_result` is false for views and models, whose columns must not depend on the session.
    async fn resolve_sql(&self, sql: &Sql, is_result: bool) -> Result<LogicalPlan, Error> {
        let upgraded = stored_text::upgraded(self, sql).await?.map(Sql::new);
        let sql = upgraded.as_ref().unwrap_or(sql);
        if self.scope.views.shows_ctid || !ctid::is_named(sql) {
            return self.resolve_tree(sql, is_result).boxed().await;
        }
        let mut planner = Box::new(self.clone());
        planner.scope.views.shows_ctid = true;
        match planner.resolve_tree(sql, is_result).boxed().await {
            // The name can also mean an ordinary column, which it must not make ambiguous.
            Err(error) => self.resolve_tree(sql, is_result).boxed().await.map_err(|_| error),
            plan => plan,
        }
    }

    async fn resolve_tree(&self, sql: &Sql, is_result: bool) -> Result<LogicalPlan, Error> {
        let mut statement = sql.tree().map_err(|e| query_error(&e))?;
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
                return Err(read_only_error("CREATE EXTERNAL TABLE"));
            }
            DfStatement::Reset(_) => return Err(read_only_error("RESET")),
        };
        let mut state = None;
        let mut tables = Tables::default();
        if let Some(s) = written {
            limits::check_relations(s)?;
            refuse_updates(s)?;
            locks::note_locks(&self.scope, s);
            client::sequences::remove_casts(s, sql);
            if is_result {
                client::qualify(s, &self.scope)?;
            }
            // Searches and history tables are expanded before the general rewrites.
            public::resolve_public(self, s)?;
            let with_searches = search::expand_searches(self, s).await?;
            history::expand_history_tables(&self.scope, s)?;
            limits::check_relations(s)?;
            let is_model = self.scope.is_in_model()?;
            client::rewrite(s, &self.state, is_postgres || is_model)
                .map_err(|e| query_error(&e))?;
            dialect::disable_extensions(s);
            let resolved = DfStatement::Statement(s.clone());
            state = views::with_views(self, &resolved, with_searches).await?;
            let hides_extra =
                is_model || is_result && !self.scope.session_settings.is_on("select_extra");
            tables =
                self.rewrite(s, sql, state.as_ref().unwrap_or(&self.state), hides_extra).await?;
        }
        let plan = plan_tree(state.as_ref().unwrap_or(&self.state), statement)
            .await
            .map_err(|e| with_tables(planning_error(&e), || self.table_names()))?;
        // Dropping them earlier would double the planning at each mart of a computed chain.
        drop(tables);
        read_only(&plan)?;
        let plan = result_types::keep_stored_types(self, plan)?;
        columns.apply(plan, &self.state).map_err(|e| query_error(&e))
    }

    /// Applies the rewrites that give a statement PostgreSQL's meaning. `EXPLAIN` uses the same path.
    async fn rewrite(
        &self,
        statement: &mut Statement,
        sql: &str,
        state: &SessionState,
        hides_extra: bool,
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
        lakewright_sql::normalize(statement, &tables).map_err(|e| query_error(&e))?;
        self.omit_hidden(statement, sql, hides_extra)?;
        Ok(tables)
    }

    fn table_names(&self) -> Vec<(Layer, String)> {
        let views = self.scope.saved_views().unwrap_or_default();
        SEARCH
            .iter()
            .flat_map(|l| {
                self.scope.names(*l).unwrap_or_default().into_iter().map(|name| (*l, name))
            })
            .chain(
                views.all.iter().filter(|v| !v.1.stores_rows()).map(|v| (Layer::Gold, v.0.clone())),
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
            if let Some(columns) =
                views::hidden_in_view(&self.scope, &name, hides_extra.then_some(EXTRA))?
            {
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
            [catalog, schema] if *catalog == self.scope.slug => Some((layer(schema), table)),
            _ => None,
        }
    }

    /// Returns the business key of the table that a name refers to.
    fn key_of(&self, name: &ObjectName) -> Result<Vec<String>, Error> {
        if views::hidden_in_view(&self.scope, name, None)?.is_some() {
            return Ok(Vec::new());
        }
        match self.candidates(name) {
            Some((layers, table)) if self.scope.locate(&layers, &table)? == Some(Layer::Silver) => {
                self.scope.business_key(Layer::Silver, &table)
            }
            _ => Ok(Vec::new()),
        }
    }

    /// Returns whether a table has the column `_extra`.
    fn has_extra(&self, layers: &[Layer], name: &str) -> Result<bool, Error> {
        Ok(match self.scope.locate(layers, name)? {
            Some(layer) => {
                self.scope.table_schema(layer, name).is_ok_and(|s| s.index_of(EXTRA).is_ok())
            }
            None => false,
        })
    }

    /// Returns the result schema of a query without running it.
    #[boxed]
    pub(crate) async fn schema(&self, planned: &Planned) -> Result<SchemaRef, Error> {
        if let Some(cached) = planned.cached_schema() {
            return Ok(cached);
        }
        let planner = self.clone();
        let planned = planned.clone();
        self.run_on_query_pool(async move { planned.schema(&planner.state) }.boxed()).await
    }
}

/// Plans a statement, and plans it again if renaming result columns removes a duplicate name.
async fn plan_tree(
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
