//! Finds the table column that each result column repeats. Drivers use it to look up the table's
//! name and the column's nullability.

use std::collections::hash_map::{Entry, HashMap};
use std::sync::Arc;

use arrow_schema::{DataType, Field, Schema, SchemaRef};
use datafusion::logical_expr::{Expr, LogicalPlan};
use lakewright_proto::{Error, Layer, boxed};
use lakewright_sql::walk::columns::{Source, locate, sources};

use crate::planning::catalog::table_of;
use crate::planning::client::pg_type_named;
use crate::planning::client::relations::{oid_of, visible};
use crate::planning::planned::Planned;
use crate::planning::planner::Planner;
use crate::relations::tables::files::PLAIN_SCALE;
use crate::relations::views::Views;

/// The key in a field's metadata.
const ORIGIN: &str = "pg_origin";
/// The key that marks a plain `numeric` column of a SQL table.
const PADDED: &str = "pg_padded";

/// Returns the table OID and column number of a field of [`schema_with_origins`].
pub fn origin(field: &Field) -> Option<(i32, i16)> {
    let (table, column) = field.metadata().get(ORIGIN)?.split_once(' ')?;
    table.parse().ok().zip(column.parse().ok())
}

/// Returns whether a field of [`schema_with_origins`] has trailing zeros that only its storage adds.
pub fn is_padded(field: &Field) -> bool {
    field.metadata().contains_key(PADDED)
}

/// A column of a table or view.
struct SourceColumn<'a> {
    relation: (Layer, String),
    columns: SchemaRef,
    name: &'a str,
}

/// Like [`Planner::schema`], but records the [`origin`] of each column that has one.
#[boxed]
pub(crate) async fn schema_with_origins(
    planner: &Planner,
    planned: &Planned,
) -> Result<SchemaRef, Error> {
    let schema = planner.schema(planned).await?;
    let plan = planned.plan();
    if planned.reads_nothing()? || plan.schema().fields().len() != schema.fields().len() {
        return Ok(schema);
    }
    let views = planner.scope.saved_views()?;
    let mut listed = HashMap::new();
    let mut fields: Vec<Field> = schema.fields().iter().map(|f| f.as_ref().clone()).collect();
    for (at, field) in fields.iter_mut().enumerate() {
        let Some(SourceColumn { relation, columns, name }) = trace(plan, at, &views) else {
            continue;
        };
        let layer = relation.0;
        let key = relation.1.as_str();
        let view = views.all.get(key).filter(|_| layer == Layer::Gold);
        let (within, table) = view.map_or((layer.as_str(), key), |view| view.address(key));
        let oid = oid_of(within, table);
        let declared =
            view.filter(|view| view.is_table()).and_then(|view| view.type_names.get(name));
        if declared.is_some_and(|of| pg_type_named(of) == pg_type_named("numeric"))
            && *field.data_type() == DataType::Decimal128(38, PLAIN_SCALE)
        {
            field.metadata_mut().insert(PADDED.to_owned(), String::new());
        }
        let columns = match (listed.entry(oid), view) {
            (Entry::Occupied(cached), _) => cached.into_mut(),
            (Entry::Vacant(new), Some(view)) => {
                new.insert(visible(&planner.scope, None, &view.schema())?)
            }
            (Entry::Vacant(new), None) => {
                new.insert(visible(&planner.scope, Some(&relation), &columns)?)
            }
        };
        if let Some((position, _)) = columns.column_with_name(name) {
            field.metadata_mut().insert(ORIGIN.to_owned(), format!("{oid} {}", position + 1));
        }
    }
    Ok(Arc::new(Schema::new(fields)))
}

fn trace<'a>(mut plan: &'a LogicalPlan, mut at: usize, views: &Views) -> Option<SourceColumn<'a>> {
    loop {
        let fields = plan.schema().fields();
        let name = fields.get(at)?.name().as_str();
        match plan {
            LogicalPlan::TableScan(scan) => {
                return Some(SourceColumn {
                    relation: table_of(scan)?,
                    columns: scan.source.schema(),
                    name,
                });
            }
            // A view is inlined under its name.
            LogicalPlan::SubqueryAlias(node) => {
                let key = node.alias.table();
                let names = fields.iter().map(|field| field.name());
                if views.all.get(key).is_some_and(|v| v.columns.iter().map(|c| &c.0).eq(names)) {
                    let columns = Arc::clone(node.schema.inner());
                    return Some(SourceColumn {
                        relation: (Layer::Gold, key.to_owned()),
                        columns,
                        name,
                    });
                }
            }
            _ => {}
        }
        let inputs = plan.inputs();
        (plan, at) = match sources(plan, at)[..] {
            [Source::Input(input, at)] => (*inputs.get(input)?, at),
            [Source::Computed(mut value)] => {
                while let Expr::Alias(alias) = value {
                    value = &alias.expr;
                }
                locate(value.try_as_col()?, &inputs)?
            }
            _ => return None,
        };
    }
}
