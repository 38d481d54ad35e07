//! Lists tables, views and metric models for the metadata calls of Flight SQL.

use std::collections::BTreeSet;
use std::sync::Arc;

use arrow_schema::{FieldRef, Schema};
use futures::FutureExt as _;
use lakewright_proto::Error;
use lakewright_storage::table::stored_schema::query_schema;

use crate::execution::stream::client_schema;
use crate::planning::client::relations::{METRICS, Relation, plan_models, relations, schemas};
use crate::planning::client::table::SCHEMAS;
use crate::planning::planner::Planner;
use crate::relations::scope::Scope;
use crate::relations::system::pages::in_catalog;

/// An entry in a table listing.
#[derive(Clone, Debug)]
pub struct TableListing {
    /// The table's schema.
    pub schema: String,
    /// The table's name.
    pub name: String,
    /// `TABLE`, `VIEW` or `SYSTEM TABLE`.
    pub kind: &'static str,
    /// Whether SQL statements write it.
    pub is_sql_table: bool,
    /// The columns with their descriptions, if they were requested.
    pub columns: Schema,
}

/// Returns the schemas that hold the tenant's data, in alphabetical order.
pub(crate) fn schema_names(scope: &Scope) -> Result<Vec<String>, Error> {
    let mut names = schemas(scope)?;
    names.retain(|name| !SCHEMAS.contains(&name.as_str()));
    names.sort_unstable();
    Ok(names)
}

/// Lists the tenant's tables, with the columns of those whose schema and name are selected.
pub(crate) async fn tables(
    planner: &Planner,
    with_columns: impl Fn(&str, &str) -> bool + Send + Sync + 'static,
) -> Result<Vec<TableListing>, Error> {
    let scope = planner.scope.clone();
    let list = async move {
        let listed = scope.clone();
        let mut all = in_catalog(move || relations(&listed)).await?;
        all.retain(|r| !SCHEMAS.contains(&r.schema.as_str()) && r.sequence().is_none());
        plan_models(&scope, &mut all, &|model| with_columns(METRICS, &model.name)).await?;
        all.iter().map(|r| listing(&scope, r, with_columns(&r.schema, &r.name))).collect()
    };
    planner.run_on_query_pool(list.boxed()).await
}

fn listing(scope: &Scope, relation: &Relation, with_columns: bool) -> Result<TableListing, Error> {
    let mut fields: Vec<FieldRef> = Vec::new();
    if with_columns {
        let described = relation.columns(scope)?;
        let typed = client_schema(&query_schema(&described));
        let required = match (&relation.view, &relation.stored) {
            (Some(_), Some((_, key))) => scope.saved_views()?.constraints_of(key).not_null,
            _ => BTreeSet::new(),
        };
        for (field, described) in typed.fields().iter().zip(described.fields()) {
            let listed_field =
                field.as_ref().clone().with_nullable(!required.contains(field.name()));
            fields.push(Arc::new(listed_field.with_metadata(described.metadata().clone())));
        }
    }
    let kind = match relation.schema.as_str() {
        "system" => "SYSTEM TABLE",
        _ if relation.query().is_some() => "VIEW",
        _ => "TABLE",
    };
    let schema = relation.schema.clone();
    let name = relation.name.clone();
    let is_sql_table = relation.view.as_ref().is_some_and(|view| view.is_table());
    Ok(TableListing { schema, name, kind, is_sql_table, columns: Schema::new(fields) })
}
