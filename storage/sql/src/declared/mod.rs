//! Finds the `sql_type` that a pack declares for a column, such as `integer` or `char(4)`.
//!
//! A table reports it on the column's default, a null of that type. Field metadata would not do,
//! because DataFusion copies that to casts and requires logical and physical plans to agree on it.

mod padding;

use std::collections::{BTreeMap, HashMap};

use arrow_schema::Schema;
use datafusion::common::ScalarValue;
use datafusion::logical_expr::{Expr, LogicalPlan, TableScan};
use lakewright_proto::sql_type::SqlType;

pub use self::padding::padded;
pub(crate) use self::padding::Padding;
use crate::walk::columns::{locate, sources, Source};

/// Aggregate and window functions that return one of the values of their only argument.
const SELECTORS: [&str; 6] = ["min", "max", "first_value", "last_value", "lag", "lead"];

/// Returns the defaults of a stored table's columns, by name.
pub fn defaults(stored: &Schema) -> HashMap<String, Expr> {
    let columns = stored.fields().iter().filter_map(|field| {
        let name = field.metadata().get(SqlType::KEY)?.clone();
        let metadata = BTreeMap::from([(SqlType::KEY.to_owned(), name)]);
        Some((field.name().clone(), Expr::Literal(ScalarValue::Null, Some(metadata.into()))))
    });
    columns.collect()
}

/// Returns the type of a scanned column.
pub fn of_scan(scan: &TableScan, column: &str) -> Option<SqlType> {
    let Expr::Literal(_, Some(metadata)) = scan.source.get_column_default(column)? else {
        return None;
    };
    SqlType::parse(metadata.inner().get(SqlType::KEY)?)
}

/// Returns the type of an output column, if all its values come from columns of that type.
pub fn of_column(plan: &LogicalPlan, at: usize) -> Option<SqlType> {
    if let LogicalPlan::TableScan(scan) = plan {
        return of_scan(scan, plan.schema().field(at).name());
    }
    let inputs = plan.inputs();
    let mut types = sources(plan, at).into_iter().map(|source| match source {
        Source::Computed(value) => of_value(value, &inputs),
        Source::Input(input, at) => of_column(inputs.get(input)?, at),
        Source::Unnested(_) => None,
    });
    let first = types.next()??;
    types.all(|other| other == Some(first)).then_some(first)
}

fn of_value(value: &Expr, inputs: &[&LogicalPlan]) -> Option<SqlType> {
    let selected = |name: &str, args: &[Expr]| match args {
        [only] if SELECTORS.contains(&name) => of_value(only, inputs),
        _ => None,
    };
    match value {
        Expr::Alias(alias) => of_value(&alias.expr, inputs),
        Expr::Column(column) => locate(column, inputs).and_then(|(plan, at)| of_column(plan, at)),
        Expr::ScalarSubquery(query) => of_column(&query.subquery, 0),
        Expr::AggregateFunction(call) => selected(call.func.name(), &call.params.args),
        Expr::WindowFunction(call) => selected(call.fun.name(), &call.params.args),
        _ => None,
    }
}
