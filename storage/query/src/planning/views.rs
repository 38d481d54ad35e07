//! Expands views. Each is planned on its own, with the reader's rights, so the enclosing statement
//! cannot change what its names refer to. DataFusion then inlines the plan.

use std::collections::BTreeMap;
use std::sync::Arc;

use arrow_schema::{DataType, Field, Schema};
use datafusion::catalog::{
    CatalogProvider, CatalogProviderList as _, MemoryCatalogProviderList, MemorySchemaProvider,
    SchemaProvider, TableProvider,
};
use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::common::{Column, DFSchema};
use datafusion::datasource::{MemTable, ViewTable};
use datafusion::error::Result as DfResult;
use datafusion::execution::SessionState;
use datafusion::logical_expr::{Expr, LogicalPlan, Projection};
use datafusion::sql::parser::Statement;
use datafusion::sql::sqlparser::ast::ObjectName;
use lakewright_proto::{Error, ErrorCode, Layer, async_impl, reasons};
use lakewright_sql::rewrite::limits;
use lakewright_storage::table::schemas::gold_columns;
use lakewright_storage::table::stored_schema::query_schema;

use crate::execution::failure::{SEARCH_PATH, query_error};
use crate::execution::opaque::Opaque;
use crate::planning::catalog::TenantCatalog;
use crate::planning::client::sequences::sequence_rows;
use crate::planning::planner::Planner;
use crate::relations::marts::days::has_build_day;
use crate::relations::names::normalized;
use crate::relations::scope::{Scope, search};
use crate::relations::tables::scan::{ADDRESS, hidden_columns};
use crate::relations::views::{DAY_COLUMN, INSERTED, SavedRelation, SavedView, Views, invalid};

/// Maximum nesting of views.
const MAX_VIEW_DEPTH: usize = 32;
/// Maximum plan nodes of an expanded view. Each level of nesting can multiply them.
const MAX_VIEW_NODES: usize = 2_000;

type Provider = Arc<dyn TableProvider>;
/// Providers by schema and name.
type Providers = BTreeMap<String, BTreeMap<String, Provider>>;

/// Returns a state in which the statement's views resolve, or `state` if it reads none.
pub(crate) async fn with_views(
    planner: &Planner,
    statement: &Statement,
    state: Option<Opaque<SessionState>>,
) -> Result<Option<Opaque<SessionState>>, Error> {
    let views = planner.scope.saved_views()?;
    if planner.scope.views.enclosing.len() > MAX_VIEW_DEPTH {
        let message = format!("views can be nested at most {MAX_VIEW_DEPTH} deep");
        return Err(invalid(message).because(NAMES_VIEW, &[]));
    }
    if views.all.is_empty() && views.project.is_none() && planner.scope.views.unsaved.is_none() {
        return Ok(state);
    }
    let mut providers = Providers::new();
    for named in planner.state.resolve_table_references(statement).map_err(|e| query_error(&e))? {
        if let Some(provider) =
            view_provider(planner, &views, named.schema(), named.table()).await?
        {
            let schema = named.schema().unwrap_or(SEARCH_PATH).to_owned();
            providers.entry(schema).or_default().insert(named.table().to_owned(), provider);
        }
    }
    if providers.is_empty() {
        return Ok(state);
    }
    Ok(Some(state_with(
        &planner.scope,
        state.as_ref().unwrap_or(&planner.state),
        &Arc::new(providers),
    )))
}

/// Returns the rows of a name, unless the tenant's catalog resolves it correctly.
async fn view_provider(
    planner: &Planner,
    views: &Views,
    schema: Option<&str>,
    name: &str,
) -> Result<Option<Provider>, Error> {
    let view_state = &planner.scope.views;
    if let Some(rows) = view_state.inserted.as_ref().filter(|_| name == INSERTED) {
        return Ok(Some(rows.provider()));
    }
    let is_gold = schema.is_none_or(|schema| schema == "gold");
    let Some((key, view)) = planner.scope.view_named(schema, name)? else {
        if let Some(row) = sequence_rows(&planner.scope, views, schema, name)? {
            return Ok(Some(row));
        }
        // The table of a dropped view exists until the commit.
        let is_dropped = view_state.unsaved.as_ref().is_some_and(|new| !new.all.contains_key(name))
            && Views::of(&planner.scope.packs()?).all.contains_key(name)
            && (schema.is_some() || planner.scope.layer_of(name, None)? == Some(Layer::Gold));
        return match is_gold && is_dropped {
            true => Err(invalid(format!("relation {name} does not exist"))
                .because(reasons::UNDEFINED_TABLE, &[])),
            false => Ok(None),
        };
    };
    // A build reads materialized views at the versions of its round.
    let is_current = view.is_table() || !planner.scope.overlay.is_in_mart();
    if !view_state.is_checking && is_current && view.is_stored() && view.is_model() {
        require_in_snapshot(&planner.scope, &key)?;
    }
    match (view.as_ref(), view.rows()) {
        _ if view_state.is_checking && view.stores_rows() => {
            stand_in(&planner.scope, &key, &view).map(Some)
        }
        (SavedRelation::Table(table), Some(rows)) => {
            Box::pin(rows.provider(&planner.scope, &key, table)).await.map(Some)
        }
        (SavedRelation::View(query), _) if !view.is_stored() => {
            require_readable(views, &key, &planner.scope.hidden)?;
            expand_view(planner, &key, query).await.map(Some).map_err(|e| within(&key, &e))
        }
        _ if is_gold && key == name && !view_state.shows_ctid => Ok(None),
        _ => {
            let Some(gold) = TenantCatalog(planner.scope.clone()).schema("gold") else {
                return Ok(None);
            };
            gold.table(&key).await.map_err(|e| query_error(&e))
        }
    }
}

/// Fails if a model's table is newer than the snapshot, in which it would appear to be empty.
fn require_in_snapshot(scope: &Scope, name: &str) -> Result<(), Error> {
    let Some(table) = scope.find(Layer::Gold, name)? else { return Ok(()) };
    let version = scope.overlay.version_of(&table, scope.version);
    if table.version > version
        && scope.catalog.view().table_snapshot(&table, Some(version))?.files.is_empty()
    {
        let message = format!("{name} was created after this transaction's snapshot; try again");
        return Err(Error::new(ErrorCode::Conflict, message));
    }
    Ok(())
}

/// Returns the columns that `*` omits, if a name refers to a view.
pub(crate) fn hidden_in_view(
    scope: &Scope,
    name: &ObjectName,
    extra: Option<&str>,
) -> Result<Option<Vec<String>>, Error> {
    let parts: Vec<_> = name.0.iter().filter_map(|part| part.as_ident()).map(normalized).collect();
    let Some((name, qualifiers)) = parts.split_last() else { return Ok(None) };
    let saved = scope.view_named(qualifiers.last().map(String::as_str), name)?;
    let Some((key, view)) = saved else { return Ok(None) };
    let extra = extra.filter(|extra| view.position(extra).is_some());
    // The rows that a statement returns store their addresses.
    let address = view.columns.last().map(|(name, _)| name.as_str()).filter(|n| *n == ADDRESS);
    let added = build_columns(scope, &key, &view)?.into_iter().map(|field| field.name().clone());
    Ok(Some(added.chain(extra.into_iter().chain(address).map(str::to_owned)).collect()))
}

async fn expand_view(
    planner: &Planner,
    name: &str,
    view: &SavedView,
) -> Result<Arc<dyn TableProvider>, Error> {
    let inner = inside_view(&planner.scope, name)?;
    let plan = inner.logical_plan(&view.sql).await?;
    check_size(&plan)?;
    let column = |(at, (query_name, name)): (usize, (&String, &String))| {
        let column = Expr::Column(Column::from(plan.schema().qualified_field(at)));
        if query_name == name { column } else { column.alias(name) }
    };
    let columns = positions(view, plan.schema())?.into_iter().zip(view.names()).map(column);
    let columns: Vec<Expr> = columns.collect();
    let plan = Projection::try_new(columns, Arc::new(plan)).map_err(|e| query_error(&e))?;
    Ok(Arc::new(ViewTable::new(LogicalPlan::Projection(plan), None)))
}

/// Returns the session that plans a view's query, which uses the default search path.
pub(crate) fn inside_view(caller: &Scope, name: &str) -> Result<Planner, Error> {
    let mut scope = caller.clone();
    if let Some(view) = caller.saved_views()?.all.get(name) {
        let (schema, name) = view.address(name);
        scope.access.enter(schema, name)?;
        scope.access.require_no_mask((schema, name), view)?;
    }
    scope.views.enclosing.push(name.to_owned());
    // A view has the same columns for every protocol.
    Arc::make_mut(&mut scope.session_settings).is_postgres = false;
    scope.search = search(None);
    scope.overlay.pack.take_if(|_| caller.is_in_other_pack());
    Planner::of(&scope)
}

/// Copies a state and adds views to the tenant's catalog in it.
fn state_with(scope: &Scope, state: &SessionState, views: &Arc<Providers>) -> Opaque<SessionState> {
    let catalogs = MemoryCatalogProviderList::new();
    for name in state.catalog_list().catalog_names() {
        let Some(mut catalog) = state.catalog_list().catalog(&name) else { continue };
        if name == scope.slug {
            catalog = Arc::new(WithViews { inner: catalog, views: Arc::clone(views) });
        }
        catalogs.register_catalog(name, catalog);
    }
    let mut state = state.clone();
    state.register_catalog_list(Arc::new(catalogs));
    Opaque::new(state)
}

/// Returns the columns that a relation has besides its own.
fn build_columns(scope: &Scope, key: &str, view: &SavedRelation) -> Result<Vec<Field>, Error> {
    let mut all = Vec::new();
    if view.is_stored() {
        let has_day = match view.is_table() {
            true => {
                scope.find(Layer::Gold, key)?.map_or(Ok(false), |table| has_build_day(&table))?
            }
            false => true,
        };
        all = gold_columns();
        if has_day && !view.has_own_day() {
            all.push(Field::new(DAY_COLUMN, DataType::Date32, true));
        }
    }
    all.extend(view.as_table().into_iter().flat_map(|table| hidden_columns(scope, table)));
    Ok(all)
}

/// Returns an empty table that represents a materialized view while a change is checked, because
/// its stored columns may be outdated.
fn stand_in(scope: &Scope, key: &str, view: &SavedRelation) -> Result<Provider, Error> {
    let mut fields = build_columns(scope, key, view)?;
    fields.extend(view.schema().fields().iter().map(|field| field.as_ref().clone()));
    let schema = Schema::new(fields);
    let table =
        MemTable::try_new(query_schema(&schema), vec![vec![]]).map_err(|e| query_error(&e))?;
    Ok(Arc::new(table.with_column_defaults(lakewright_sql::declared::defaults(&schema))))
}

/// The reason of an error that needs no further view name.
const NAMES_VIEW: &str = "in_view";

/// Adds the innermost view's name to an error.
fn within(name: &str, error: &Error) -> Error {
    match error.is(NAMES_VIEW) {
        true => error.clone(),
        false => Error::new(error.code, format!("view {name}: {}", error.message))
            .because(NAMES_VIEW, &[]),
    }
}

/// Returns the first of these `system` tables that a view reads.
pub(crate) fn system_source(views: &Views, name: &str, tables: &[&str]) -> Option<String> {
    let sources = views.sources(name);
    tables.iter().map(|table| format!("system.{table}")).find(|table| sources.contains(table))
}

/// Fails if a view reads a table that is hidden from the user.
pub(crate) fn require_readable(views: &Views, name: &str, hidden: &[&str]) -> Result<(), Error> {
    let Some(table) = system_source(views, name, hidden) else { return Ok(()) };
    let message = format!("view {name} reads {table}, which requires the admin role");
    Err(Error::new(ErrorCode::PermissionDenied, message).because(NAMES_VIEW, &[]))
}

/// Finds a view's columns in its query's output, which grows with the tables behind a `*`.
pub(crate) fn positions(view: &SavedView, output: &DFSchema) -> Result<Vec<usize>, Error> {
    let fields = output.fields();
    if fields.iter().map(|f| f.name()).eq(view.names().map(|(query_name, _)| query_name)) {
        return Ok((0..fields.len()).collect());
    }
    let has_same_width = view.names().count() == fields.len();
    let position = |(place, (query_name, _)): (usize, (&String, &String))| {
        let mut same = (0..fields.len()).filter(|at| fields[*at].name() == query_name);
        match (same.next(), same.next()) {
            (Some(at), None) => Ok(at),
            // The name of an expression shows how it was rewritten, which varies by release.
            (None, _)
                if has_same_width
                    && query_name.contains(['(', '['])
                    && output.qualified_field(place).0.is_none() =>
            {
                Ok(place)
            }
            (None, _) => Err(invalid(format!("its query no longer returns column {query_name}"))),
            _ => Err(invalid(format!("its query now returns column {query_name} more than once"))),
        }
    };
    view.names().enumerate().map(position).collect()
}

/// Applies the limits of one statement to a view together with the views that it expands.
pub(crate) fn check_text(views: &Views, name: &str) -> Result<(), Error> {
    let mut expanded = BTreeMap::new();
    let mut pending = vec![name];
    while let Some(key) = pending.pop() {
        let view = views.all.get(key).filter(|view| key == name || !view.is_stored());
        let view = view.and_then(|view| view.as_view());
        if let Some(view) = view.filter(|view| expanded.insert(key, view.sql.as_str()).is_none()) {
            pending.extend(view.reads.iter().filter_map(|read| read.strip_prefix("gold.")));
        }
    }
    let texts: Vec<&str> = expanded.into_values().collect();
    limits::check_text(&texts.join("\n"))
        .map_err(|e| invalid(format!("including the views that it reads, {}", e.message)))
}

/// Rejects a plan that is too large to be a view.
pub(crate) fn check_size(plan: &LogicalPlan) -> Result<(), Error> {
    let mut nodes = 0;
    let walk = plan.apply_with_subqueries(|_| {
        nodes += 1;
        Ok(if nodes > MAX_VIEW_NODES {
            TreeNodeRecursion::Stop
        } else {
            TreeNodeRecursion::Continue
        })
    });
    if walk.map_err(|e| query_error(&e))? == TreeNodeRecursion::Stop {
        return Err(invalid(format!(
            "the query expands to more than {MAX_VIEW_NODES} plan nodes; materialize a view that \
             it reads"
        )));
    }
    Ok(())
}

/// A catalog or schema to which a statement's views are added.
#[derive(Debug)]
struct WithViews<T, V> {
    inner: T,
    views: V,
}

impl CatalogProvider for WithViews<Arc<dyn CatalogProvider>, Arc<Providers>> {
    fn schema_names(&self) -> Vec<String> {
        self.inner.schema_names()
    }

    fn schema(&self, name: &str) -> Option<Arc<dyn SchemaProvider>> {
        let inner = self.inner.schema(name);
        let Some(views) = self.views.get(name).cloned() else { return inner };
        let inner = inner.unwrap_or_else(|| Arc::new(MemorySchemaProvider::new()));
        Some(Arc::new(WithViews { inner, views }))
    }
}

#[async_impl]
impl SchemaProvider for WithViews<Arc<dyn SchemaProvider>, BTreeMap<String, Provider>> {
    fn table_names(&self) -> Vec<String> {
        self.inner.table_names().into_iter().chain(self.views.keys().cloned()).collect()
    }

    async fn table(&self, name: &str) -> DfResult<Option<Arc<dyn TableProvider>>> {
        match self.views.get(name) {
            Some(view) => Ok(Some(Arc::clone(view))),
            None => self.inner.table(name).await,
        }
    }

    fn table_exist(&self, name: &str) -> bool {
        self.views.contains_key(name) || self.inner.table_exist(name)
    }
}
