//! The table functions `search('index', 'words', 10)` and `similar('index', 'key', 10)`.
//!
//! [`call`] parses the arguments, and the scope opens the index at its catalog version. Each call
//! becomes a [`table`] that searches when scanned, so a prepared statement is planned only once.
//! [`searcher`] checks the hits against the snapshot and drops rows that were deleted or whose text
//! has changed.

mod call;
mod searcher;
pub(crate) mod table;

use std::ops::ControlFlow;
use std::sync::Arc;

use datafusion::catalog::{
    CatalogProvider as _, CatalogProviderList as _, MemoryCatalogProvider,
    MemoryCatalogProviderList, MemorySchemaProvider, SchemaProvider as _,
};
use datafusion::execution::SessionState;
use datafusion::sql::sqlparser::ast::{
    Ident, ObjectName, Statement, TableAlias, TableFactor, VisitorMut,
};
use lakewright_proto::{Error, ErrorCode};
use lakewright_sql::walk::Walk as _;

use crate::execution::failure::query_error;
use crate::execution::opaque::Opaque;
use crate::planning::catalog::TenantCatalog;
use crate::planning::planner::Planner;
use call::{Call, Function};
use table::SearchTable;

/// Maximum searches per statement.
const MAX_SEARCHES: usize = 8;
/// The catalog and schema name of a statement's search tables. No tenant can have this slug.
const SEARCH_CATALOG: &str = "_search";

fn invalid(message: impl Into<String>) -> Error {
    Error::new(ErrorCode::InvalidArgument, message)
}

/// Returns a unique table name, because DataFusion distinguishes scans only by name.
fn table_name(view: &str, number: usize) -> String {
    format!("call_{number}{view}")
}

/// Collects the search calls in a statement and replaces them with table names.
struct Calls<'a>(Vec<Call>, &'a str);

impl VisitorMut for Calls<'_> {
    type Break = Error;

    fn pre_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<Error> {
        let TableFactor::Table { name, args, alias, .. } = factor else {
            return ControlFlow::Continue(());
        };
        let Some(function) = Function::named(name) else { return ControlFlow::Continue(()) };
        let Some(args) = args.take() else { return ControlFlow::Continue(()) };
        *name = ObjectName::from(
            [SEARCH_CATALOG, SEARCH_CATALOG, &table_name(self.1, self.0.len())]
                .map(Ident::new)
                .to_vec(),
        );
        alias.get_or_insert_with(|| TableAlias {
            explicit: true,
            name: Ident::new(function.name()),
            columns: Vec::new(),
            at: None,
        });
        match Call::read(function, &args.args) {
            Ok(call) => self.0.push(call),
            Err(e) => return ControlFlow::Break(e),
        }
        ControlFlow::Continue(())
    }
}

/// Converts search calls to tables. Returns a session state that contains them, or `None` if
/// there are no calls.
pub(super) async fn expand_searches(
    planner: &Planner,
    statement: &mut Statement,
) -> Result<Option<Opaque<SessionState>>, Error> {
    let view = planner.scope.views.suffix();
    let mut calls = Calls(Vec::new(), &view);
    if let ControlFlow::Break(e) = statement.walk_mut(&mut calls) {
        return Err(e);
    }
    if calls.0.is_empty() {
        return Ok(None);
    }
    if calls.0.len() > MAX_SEARCHES {
        return Err(invalid(format!("a statement can contain at most {MAX_SEARCHES} searches")));
    }
    let tables = MemorySchemaProvider::new();
    let catalog = MemoryCatalogProvider::new();
    for (number, call) in calls.0.into_iter().enumerate() {
        let index = planner.scope.required_index(&call.index).await?;
        let table = Arc::new(Box::pin(SearchTable::new(planner, index, call)).await?);
        tables.register_table(table_name(&view, number), table).map_err(|e| query_error(&e))?;
    }
    catalog.register_schema(SEARCH_CATALOG, Arc::new(tables)).map_err(|e| query_error(&e))?;
    let catalogs = MemoryCatalogProviderList::new();
    catalogs.register_catalog(
        planner.scope.slug.clone(),
        Arc::new(TenantCatalog(planner.scope.clone())),
    );
    catalogs.register_catalog(SEARCH_CATALOG.to_owned(), Arc::new(catalog));
    let mut state = SessionState::clone(&planner.state);
    state.register_catalog_list(Arc::new(catalogs));
    Ok(Some(Opaque::new(state)))
}
