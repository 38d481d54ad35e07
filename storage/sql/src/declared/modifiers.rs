//! Finds the declared precision or length of a result column. As in PostgreSQL, only a cast or a
//! table declares one, and any computation loses it.

use arrow_schema::DataType;
use datafusion::common::utils::base_type;
use datafusion::logical_expr::{Expr, LogicalPlan};

use crate::functions::numeric::notes;
use crate::walk::columns::{Source, declared_name, locate, sources};

/// Returns a type such as `numeric(8, 2)` or `varchar(7)`, if all values are declared with it.
pub(crate) fn of_column(plan: &LogicalPlan, at: usize) -> Option<String> {
    if let LogicalPlan::TableScan(scan) = plan {
        let field = plan.schema().field(at);
        return match scan.source.get_column_default(field.name()).and_then(declared_name) {
            Some(name) => name.ends_with(')').then(|| name.to_owned()),
            None => of_decimal(field.data_type()),
        };
    }
    let inputs = plan.inputs();
    common(sources(plan, at).into_iter().map(|source| match source {
        Source::Computed(value) => of_value(value, &inputs),
        Source::Input(input, at) => of_column(inputs.get(input)?, at),
        Source::Unnested(_) => None,
    }))
}

fn common(mut all: impl Iterator<Item = Option<String>>) -> Option<String> {
    let first = all.next()??;
    all.all(|other| other.as_ref() == Some(&first)).then_some(first)
}

fn of_decimal(data_type: &DataType) -> Option<String> {
    match base_type(data_type) {
        // The planner's type for a plain `numeric`.
        DataType::Decimal128(38, 10) => None,
        DataType::Decimal128(precision, scale) => Some(format!("numeric({precision}, {scale})")),
        _ => None,
    }
}

fn of_value(value: &Expr, inputs: &[&LogicalPlan]) -> Option<String> {
    match value {
        Expr::Alias(alias) => of_value(&alias.expr, inputs),
        Expr::Column(column) => locate(column, inputs).and_then(|(plan, at)| of_column(plan, at)),
        Expr::Cast(cast) => match notes::split(value).0 {
            Some(note) if note.ends_with(')') => Some(note.to_owned()),
            Some(_) => of_value(&cast.expr, inputs),
            None => of_decimal(cast.field.data_type()),
        },
        Expr::Case(case) => {
            let results = case.when_then_expr.iter().map(|(_, then)| then);
            common(results.chain([case.else_expr.as_ref()?]).map(|branch| of_value(branch, inputs)))
        }
        Expr::ScalarFunction(call) => match call.name() {
            "bpchar" => Some(format!("char({})", call.args.get(1)?.as_literal()?)),
            "coalesce" | "greatest" | "least" => {
                common(call.args.iter().map(|arg| of_value(arg, inputs)))
            }
            "nullif" => of_value(call.args.first()?, inputs),
            _ => None,
        },
        Expr::ScalarSubquery(query) => of_column(&query.subquery, 0),
        _ => None,
    }
}
