//! Lists tables, views and metric models for the metadata calls of Flight SQL.

use std::sync::Arc;

use arrow_schema::{FieldRef, Schema};
use futures::FutureExt as _;
use lakewright_proto::Error;

use super::relations::{plan_models, relations, Relation, METRICS};
use crate::session::QuerySession;
use crate::stream::client_schema;
use crate::system::pages::in_catalog;

/// The schemas that hold a tenant's data, in alphabetical order.
pub const SCHEMA_NAMES: [&str; 6] = ["bronze", "gold", METRICS, "platinum", "silver", "system"];

/// An entry in a table listing.
#[derive(Clone, Debug)]
pub struct TableListing {
    /// The table's schema.
    pub schema: &'static str,
    /// The table's name.
    pub name: String,
    /// `TABLE`, `VIEW` or `SYSTEM TABLE`.
    pub kind: &'static str,
    /// The columns with their descriptions, if they were requested.
    pub columns: Schema,
}

impl QuerySession {
    /// Lists the tenant's tables, with the columns of those whose schema and name are selected.
    pub async fn tables(
        &self,
        with_columns: impl Fn(&str, &str) -> bool + Send + Sync + 'static,
    ) -> Result<Vec<TableListing>, Error> {
        let scope = self.scope.clone();
        let list = async move {
            let listed = scope.clone();
            let mut all = in_catalog(move || relations(&listed)).await?;
            all.retain(|r| SCHEMA_NAMES.contains(&r.schema));
            plan_models(&scope, &mut all, &|model| with_columns(METRICS, &model.name)).await?;
            all.iter().map(|r| listing(r, with_columns(r.schema, &r.name))).collect()
        };
        self.run_on_query_pool(list.boxed()).await
    }
}

fn listing(relation: &Relation, with_columns: bool) -> Result<TableListing, Error> {
    let mut fields: Vec<FieldRef> = Vec::new();
    if with_columns {
        let (typed, described) = (client_schema(relation.types()?.as_ref()), relation.columns()?);
        for (field, described) in typed.fields().iter().zip(described.fields()) {
            fields
                .push(Arc::new(field.as_ref().clone().with_metadata(described.metadata().clone())));
        }
    }
    let kind = match relation.schema {
        "system" => "SYSTEM TABLE",
        _ if relation.view.is_some() => "VIEW",
        _ => "TABLE",
    };
    let (schema, name) = (relation.schema, relation.name.clone());
    Ok(TableListing { schema, name, kind, columns: Schema::new(fields) })
}
