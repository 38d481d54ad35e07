//! Expands views. Each is planned on its own, with the reader's rights, so the enclosing statement
//! cannot change what its names refer to. DataFusion then inlines the plan.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow_schema::{DataType, Field, Schema};
use async_trait::async_trait;
use datafusion::catalog::{
    CatalogProvider, CatalogProviderList as _, MemoryCatalogProviderList, SchemaProvider,
    TableProvider,
};
use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::common::{Column, DFSchema};
use datafusion::datasource::empty::EmptyTable;
use datafusion::datasource::ViewTable;
use datafusion::error::Result as DfResult;
use datafusion::execution::SessionState;
use datafusion::logical_expr::{Expr, LogicalPlan, Projection};
use datafusion::sql::parser::Statement;
use lakewright_catalog::command::PinViews;
use lakewright_proto::{Error, ErrorCode, Layer};
use lakewright_sql::rewrite::limits;
use lakewright_storage::table::schemas::gold_columns;
use lakewright_storage::table::stored_schema::query_schema;

use super::invalid;
use super::saved::{SavedView, Views, DAY_COLUMN};
use crate::failure::query_error;
use crate::opaque::Opaque;
use crate::session::QuerySession;
use crate::table::resolve::{search, SEARCH_PATH};

/// Maximum nesting of views.
const MAX_VIEW_DEPTH: usize = 32;
/// Maximum plan nodes of an expanded view. Each level of nesting can multiply them.
const MAX_VIEW_NODES: usize = 2_000;

type Providers = BTreeMap<String, Arc<dyn TableProvider>>;

impl QuerySession {
    /// Returns a state in which the statement's views resolve, or `state` if it reads none.
    pub(crate) async fn with_views(
        &self,
        statement: &Statement,
        state: Option<Opaque<SessionState>>,
    ) -> Result<Option<Opaque<SessionState>>, Error> {
        let views = self.views()?;
        if self.scope.views.enclosing.len() > MAX_VIEW_DEPTH {
            let message = format!("views can be nested at most {MAX_VIEW_DEPTH} deep");
            return Err(invalid(message).because(NAMES_VIEW, &[]));
        }
        let mut providers = Providers::new();
        for name in self.views_in(&views, statement)? {
            let Some(view) = views.all.get(&name) else { continue };
            if let Some(empty) = self.stand_in(&name, view)? {
                providers.insert(name, empty);
            } else if !view.materialized {
                require_readable(&views, &name, &self.scope.hidden)?;
                let plan = self.expand(&name, view).await.map_err(|e| within(&name, &e))?;
                providers.insert(name, plan);
            }
        }
        if providers.is_empty() {
            return Ok(state);
        }
        Ok(Some(self.state_with(state.as_ref().unwrap_or(&self.state), &Arc::new(providers))))
    }

    /// Returns the views that a statement names.
    fn views_in(&self, views: &Views, statement: &Statement) -> Result<BTreeSet<String>, Error> {
        // Analysts must not be able to change the marts and metrics of other packs.
        let own = self.scope.overlay.pack.as_ref();
        if views.all.is_empty() || own.is_some_and(|own| own.pack.name() != PinViews::PACK) {
            return Ok(BTreeSet::new());
        }
        let named = self.state.resolve_table_references(statement).map_err(|e| query_error(&e))?;
        let in_gold = named.iter().filter(|r| r.schema().is_none_or(|schema| schema == "gold"));
        Ok(in_gold.map(|r| r.table().to_owned()).filter(|n| views.all.contains_key(n)).collect())
    }

    async fn expand(&self, name: &str, view: &SavedView) -> Result<Arc<dyn TableProvider>, Error> {
        let inner = self.inside_view(name)?;
        let plan = inner.logical_plan(&view.sql).await?;
        check_size(&plan)?;
        let column = |(at, (own, name)): (usize, (&String, &String))| {
            let column = Expr::Column(Column::from(plan.schema().qualified_field(at)));
            if own == name {
                column
            } else {
                column.alias(name)
            }
        };
        let columns = positions(view, plan.schema())?.into_iter().zip(view.names()).map(column);
        let columns: Vec<Expr> = columns.collect();
        let plan = Projection::try_new(columns, Arc::new(plan)).map_err(|e| query_error(&e))?;
        Ok(Arc::new(ViewTable::new(LogicalPlan::Projection(plan), None)))
    }

    /// Returns an empty table that represents a materialized view while a change is checked, because
    /// its stored columns may be outdated.
    fn stand_in(
        &self,
        name: &str,
        view: &SavedView,
    ) -> Result<Option<Arc<dyn TableProvider>>, Error> {
        if self.scope.views.candidate.is_none() {
            return Ok(None);
        }
        let hidden = self.scope.hidden_in_mart(Layer::Gold, name)?;
        if hidden.is_none() && !view.materialized {
            return Ok(None);
        }
        // `*` excludes a mart's own columns by name, so they must exist.
        let mut fields = gold_columns();
        fields.push(Field::new(DAY_COLUMN, DataType::Date32, true));
        fields.retain(|field| hidden.iter().flatten().any(|name| name == field.name()));
        fields.extend(view.schema().fields().iter().map(|field| field.as_ref().clone()));
        Ok(Some(Arc::new(EmptyTable::new(query_schema(&Schema::new(fields))))))
    }

    /// Returns the session that plans a view's query, which uses the default search path.
    pub(super) fn inside_view(&self, name: &str) -> Result<Self, Error> {
        let mut scope = self.scope.clone();
        scope.views.enclosing.push(name.to_owned());
        // A view has the same columns for every protocol.
        Arc::make_mut(&mut scope.session_settings).is_postgres = false;
        scope.search = search(None);
        scope.session()
    }

    /// Copies a state and adds views to the tenant's catalog in it.
    fn state_with(&self, state: &SessionState, views: &Arc<Providers>) -> Opaque<SessionState> {
        let catalogs = MemoryCatalogProviderList::new();
        for name in state.catalog_list().catalog_names() {
            let Some(mut catalog) = state.catalog_list().catalog(&name) else { continue };
            if name == self.slug {
                catalog = Arc::new(WithViews { inner: catalog, views: Arc::clone(views) });
            }
            catalogs.register_catalog(name, catalog);
        }
        let mut state = state.clone();
        state.register_catalog_list(Arc::new(catalogs));
        Opaque::new(state)
    }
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
pub(super) fn system_source(views: &Views, name: &str, tables: &[&str]) -> Option<String> {
    let sources = views.sources(name);
    tables.iter().map(|table| format!("system.{table}")).find(|table| sources.contains(table))
}

/// Fails if a view reads a table that is hidden from the user.
pub(super) fn require_readable(views: &Views, name: &str, hidden: &[&str]) -> Result<(), Error> {
    let Some(table) = system_source(views, name, hidden) else { return Ok(()) };
    let message = format!("view {name} reads {table}, which requires the admin role");
    Err(Error::new(ErrorCode::PermissionDenied, message).because(NAMES_VIEW, &[]))
}

/// Finds a view's columns in its query's output, which grows with the tables behind a `*`.
pub(super) fn positions(view: &SavedView, output: &DFSchema) -> Result<Vec<usize>, Error> {
    let fields = output.fields();
    if fields.iter().map(|f| f.name()).eq(view.names().map(|(own, _)| own)) {
        return Ok((0..fields.len()).collect());
    }
    let position = |(own, _): (&String, &String)| {
        let mut same = (0..fields.len()).filter(|at| fields[*at].name() == own);
        match (same.next(), same.next()) {
            (Some(at), None) => Ok(at),
            (None, _) => Err(invalid(format!("its query no longer returns column {own}"))),
            _ => Err(invalid(format!("its query now returns column {own} more than once"))),
        }
    };
    view.names().map(position).collect()
}

/// Applies the limits of one statement to a view together with the views that it expands.
pub(super) fn check_text(views: &Views, name: &str, dialect: &str) -> Result<(), Error> {
    let sources = views.sources(name);
    let inner = sources.iter().filter_map(|s| views.all.get(s.strip_prefix("gold.")?));
    let all = inner.filter(|view| !view.materialized).chain(views.all.get(name));
    let texts: Vec<&str> = all.map(|view| view.sql.as_str()).collect();
    limits::check_text(&texts.join("\n"), dialect)
        .map_err(|e| invalid(format!("including the views that it reads, {}", e.message)))
}

/// Rejects a plan that is too large to be a view.
pub(super) fn check_size(plan: &LogicalPlan) -> Result<(), Error> {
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
struct WithViews<T> {
    inner: T,
    views: Arc<Providers>,
}

impl CatalogProvider for WithViews<Arc<dyn CatalogProvider>> {
    fn schema_names(&self) -> Vec<String> {
        self.inner.schema_names()
    }

    fn schema(&self, name: &str) -> Option<Arc<dyn SchemaProvider>> {
        let inner = self.inner.schema(name)?;
        if name != "gold" && name != SEARCH_PATH {
            return Some(inner);
        }
        Some(Arc::new(WithViews { inner, views: Arc::clone(&self.views) }))
    }
}

#[async_trait]
impl SchemaProvider for WithViews<Arc<dyn SchemaProvider>> {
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
