//! The session in which a statement computes rows. Its queries have the meaning of a model's.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use arrow::compute::concat_batches;
use arrow_array::{ArrayRef, NullArray, RecordBatch};
use datafusion::sql::parser::Statement;
use datafusion::sql::sqlparser::ast::{Ident, ObjectNamePart};
use futures::{FutureExt as _, TryStreamExt as _};
use lakewright_proto::{Error, TenantId, quote};
use lakewright_sql::dialect;
use lakewright_sql::statement::Sql;

use super::columns::{numbered, select_list};
use crate::execution::failure::query_error;
use crate::planning::catalog;
use crate::planning::client::visit_tables;
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::marts::days;
use crate::relations::names::normalized;
use crate::relations::relation::Relation;
use crate::relations::resources::{RESTRICTED, Resources, SessionRequest};
use crate::relations::scope::{Scope, search};
use crate::relations::tables::SavedTable;
use crate::relations::tables::files::{batch_of, failed};
use crate::relations::tables::host::WriteHost;
use crate::relations::views::names::{TEMPORARY, key};
use crate::relations::views::tokens::offset;
use crate::relations::views::{INSERTED, SavedRelation, Views, invalid};
use crate::statements::marts_read;
use crate::statements::views::check;
use crate::statements::views::edit::{self, Author};

/// A planned query of a statement.
pub(crate) struct Query {
    pub planner: Planner,
    pub planned: Planned,
    /// The relations that it names, as `schema.name`.
    pub reads: BTreeSet<String>,
}

/// Returns the session for a statement's queries, which use the default search path.
pub(super) fn writing(scope: &Scope) -> Result<Planner, Error> {
    let mut scope = scope.clone();
    // Every analyst can read the stored rows.
    scope.hidden = RESTRICTED.into();
    scope.search = search(None);
    scope.views.is_writing = true;
    let session = Arc::make_mut(&mut scope.session_settings);
    session.is_postgres = false;
    session.settings.retain(|name, _| name != "search_path");
    Planner::of(&scope)
}

/// Like [`writing`], for the work of a commit, which does not depend on the session.
pub(super) fn in_utc(scope: &Scope) -> Result<Planner, Error> {
    let mut scope = scope.clone();
    Arc::make_mut(&mut scope.session_settings).zone = None;
    writing(&scope)
}

/// Opens a session that reads a transaction's relations, and the latest rows of all others.
pub(super) fn of_draft(
    resources: &Resources,
    tenant: TenantId,
    views: Views,
) -> Result<Planner, Error> {
    let mut scope = resources.scope(tenant, SessionRequest::default())?;
    scope.views.unsaved = Some(Arc::new(views));
    Planner::of(&scope)
}

/// Like [`of_draft`], for the checks and the files of a commit.
pub(super) fn of_commit(
    resources: &Resources,
    tenant: TenantId,
    views: Views,
) -> Result<Planner, Error> {
    let mut scope = resources.scope(tenant, SessionRequest::default())?;
    scope.views.unsaved = Some(Arc::new(views));
    writing(&scope)
}

/// Makes the session read a relation in this state. Returns its name in SQL.
pub(super) fn show(
    planner: &mut Planner,
    key: &str,
    relation: impl Into<SavedRelation>,
) -> Result<String, Error> {
    let mut views = Views::clone(&*planner.scope.saved_views()?);
    views.put(key, relation);
    *planner = planner.among(views);
    Ok(format!("gold.{}", quote::identifier(key)))
}

/// Like [`show`] for rows that exist only during the statement.
pub(super) fn show_as(
    planner: &mut Planner,
    purpose: &str,
    table: SavedTable,
) -> Result<String, Error> {
    let (key, table) = temporary(purpose, table);
    show(planner, &key, table)
}

/// Makes a table temporary, with a name that is reserved for a purpose. Returns its key.
pub(super) fn temporary(purpose: &str, mut table: SavedTable) -> (String, SavedTable) {
    let name = format!("lakewright_{purpose}");
    let key = key(Some(TEMPORARY), &name);
    table.model = Some((TEMPORARY.to_owned(), name));
    (key, table)
}

/// Returns whether a query means with the default search path what it means with the user's.
async fn has_default_meaning(planner: &Planner, sql: &Sql, by: &Author) -> Result<bool, Error> {
    let is_default =
        by.first.is_none() && planner.scope.session_settings.listed_schemas().next().is_none();
    let views = planner.scope.saved_views()?;
    Ok(is_default || edit::default_reads(planner, &views, sql, by).await.is_ok())
}

/// Returns a query that means with the default search path what `sql` means with the user's.
pub(super) async fn resolved(planner: &Planner, sql: Sql, by: &Author) -> Result<Sql, Error> {
    if has_default_meaning(planner, &sql, by).await? {
        return Ok(sql);
    }
    let scope = planner.scope.clone();
    let rewrite = async move {
        let mut tree = sql.tree().map_err(|e| query_error(&e))?;
        if let Statement::Statement(statement) = &mut tree {
            visit_tables(statement, &mut |name| {
                let [ObjectNamePart::Identifier(only)] = name.0.as_slice() else { return };
                if let Ok(Some(schema)) = scope.listed_schema_of(&normalized(only)) {
                    name.0.insert(0, ObjectNamePart::Identifier(Ident::with_quote('"', schema)));
                }
            });
        }
        Ok(sql.with_tree(tree))
    };
    let sql: Sql = planner.run_on_query_pool(rewrite.boxed()).await?;
    edit::default_reads(planner, &*planner.scope.saved_views()?, &sql, by).await?;
    Ok(sql)
}

/// Like [`resolved`], for the text of a definition that is stored.
pub(super) async fn qualified(planner: &Planner, sql: &str, by: &Author) -> Result<String, Error> {
    if has_default_meaning(planner, &Sql::new(sql), by).await? {
        return Ok(sql.to_owned());
    }
    let views = planner.scope.saved_views()?;
    // This reports the errors and limits of the text.
    check::relations_in(planner, sql, by.first).await?;
    let scope = planner.scope.clone();
    let mut sql = sql.to_owned();
    let rewrite = async move {
        let Ok(Statement::Statement(mut statement)) = dialect::parse(&sql) else { return Ok(sql) };
        let mut schemas = BTreeMap::new();
        visit_tables(&mut statement, &mut |name| {
            let [ObjectNamePart::Identifier(only)] = name.0.as_slice() else { return };
            if let Ok(Some(schema)) = scope.listed_schema_of(&normalized(only)) {
                schemas.insert(offset(&sql, only.span.start), quote::identifier(schema));
            }
        });
        // A syntax tree would not print every string correctly.
        for (at, schema) in schemas.into_iter().rev() {
            sql.insert_str(at, &format!("{schema}."));
        }
        Ok(sql)
    };
    let sql: String = planner.run_on_query_pool(rewrite.boxed()).await?;
    edit::default_reads(planner, &views, &sql, by).await?;
    Ok(sql)
}

/// Plans a query whose rows are stored. Like a mart, it reads the current rows of other marts.
pub(super) async fn plan_stored(
    caller: &Planner,
    host: &dyn WriteHost,
    sql: &Sql,
) -> Result<Query, Error> {
    let views = caller.scope.saved_views()?;
    let reads = check::relations_in(caller, sql, None).await?;
    let mut planner = caller.clone();
    if marts_read::may_be_among(&caller.scope, &reads)? {
        let planned = caller.with_empty_marts()?.plan_statement(sql).await?;
        for (layer, name) in catalog::tables_read(planned.plan())? {
            let is_table = views.all.get(&name).is_some_and(|view| view.is_table());
            let definition =
                caller.scope.definition(layer, days::base(layer, &name))?.filter(|_| !is_table);
            let Some((pack, mart)) = definition else { continue };
            if caller.scope.is_required(&pack, &mart)? {
                host.refresh(caller.scope.tenant, layer, mart.name.clone()).await?;
            }
        }
        planner.scope.version = caller.scope.latest_consistent_version()?;
        planner = Planner::of(&planner.scope)?;
    }
    let planned = planner.plan_statement(sql).await?;
    Ok(Query { planner, planned, reads })
}

/// Evaluates expressions on each of `count` rows, whose columns are `c0`, `c1` and so on.
pub(super) async fn compute(
    scope: &Scope,
    values: &[String],
    mut inputs: Vec<ArrayRef>,
    count: usize,
) -> Result<RecordBatch, Error> {
    inputs.push(Arc::new(NullArray::new(count)));
    let mut scope = scope.clone();
    let rows = batch_of(&numbered(inputs.len()), inputs, count)?;
    scope.views.inserted = Some(Relation::from_batches(rows.schema(), vec![rows])?);
    // Several partitions would change the order.
    scope.overlay.partitions = Some(1);
    let planner = Planner::of(&scope)?;
    let planned = planner.plan(&format!("SELECT {} FROM {INSERTED}", select_list(values))).await?;
    one_batch(&planner, planned, count).await
}

/// Runs a query that must return `count` rows.
pub(super) async fn one_batch(
    planner: &Planner,
    planned: Planned,
    count: usize,
) -> Result<RecordBatch, Error> {
    let all: Vec<RecordBatch> = planner.run(planned).await?.try_collect().await?;
    match all.first().filter(|_| all.iter().map(RecordBatch::num_rows).sum::<usize>() == count) {
        Some(first) => concat_batches(first.schema_ref(), &all).map_err(failed),
        None => {
            Err(invalid("a set-returning function is not supported here; use INSERT ... SELECT"))
        }
    }
}
