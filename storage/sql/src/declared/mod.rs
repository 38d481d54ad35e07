//! Finds the `sql_type` that a pack declares for a column, such as `integer` or `char(4)`.
//!
//! A table reports it on the column's default, a null of that type. Field metadata would not do,
//! because DataFusion copies that to casts and requires logical and physical plans to agree on it.

pub mod dates;
pub(crate) mod enums;
pub(crate) mod modifiers;
mod padding;
mod rule;

use std::collections::{BTreeMap, HashMap};

use arrow_schema::Schema;
use datafusion::common::ScalarValue;
use datafusion::logical_expr::{Expr, LogicalPlan, TableScan};
use lakewright_proto::sql_type::SqlType;

pub use self::padding::padded;
pub(crate) use self::rule::DeclaredTypes;
use crate::functions::numeric::notes;
pub use crate::walk::columns::type_named;
use crate::walk::columns::{Source, declared_name, declared_type, locate, sources};

/// Aggregate and window functions that return one of the values of their only argument.
const SELECTORS: [&str; 6] = ["min", "max", "first_value", "last_value", "lag", "lead"];

/// The length of a `char` whose values come from several sources. It is not padded.
const ANY_LENGTH: u32 = 0;

/// The declared type of a `numeric` without a precision, whose values all have the stored scale.
pub const UNIFORM_NUMERIC: &str = "decimal";

/// The declared type of the catalog's object identifiers, which are held as `bigint`.
pub const OID: &str = "oid";

/// Returns the default that reports a type.
pub fn default_of(of: &impl ToString) -> Expr {
    let metadata = BTreeMap::from([(SqlType::KEY.to_owned(), of.to_string())]);
    Expr::Literal(ScalarValue::Null, Some(metadata.into()))
}

/// Returns the defaults of a stored table's columns, by name.
pub fn defaults(stored: &Schema) -> HashMap<String, Expr> {
    let columns = stored.fields().iter().filter_map(|field| {
        Some((field.name().clone(), default_of(field.metadata().get(SqlType::KEY)?)))
    });
    columns.collect()
}

/// Returns the type of a scanned column.
pub fn of_scan(scan: &TableScan, column: &str) -> Option<SqlType> {
    declared_type(scan.source.get_column_default(column)?)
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
    types.try_fold(first, |all, next| common(all, next?))
}

/// Returns whether an output column only passes on values that are declared with this type.
pub(crate) fn is_named(plan: &LogicalPlan, at: usize, name: &str) -> bool {
    if let LogicalPlan::TableScan(scan) = plan {
        let default = scan.source.get_column_default(plan.schema().field(at).name());
        return default.and_then(declared_name) == Some(name);
    }
    let inputs = plan.inputs();
    let all = sources(plan, at);
    !all.is_empty()
        && all.into_iter().all(|source| match source {
            Source::Computed(value) => passes_on(value, &inputs, name),
            Source::Input(input, at) => {
                inputs.get(input).is_some_and(|plan| is_named(plan, at, name))
            }
            Source::Unnested(_) => false,
        })
}

fn passes_on(value: &Expr, inputs: &[&LogicalPlan], name: &str) -> bool {
    match value {
        Expr::Alias(alias) => passes_on(&alias.expr, inputs, name),
        Expr::Column(column) => {
            locate(column, inputs).is_some_and(|(plan, at)| is_named(plan, at, name))
        }
        Expr::ScalarSubquery(query) => is_named(&query.subquery, 0, name),
        Expr::AggregateFunction(call) if SELECTORS.contains(&call.func.name()) => {
            call.params.args.iter().all(|arg| passes_on(arg, inputs, name))
        }
        _ => false,
    }
}

fn common(a: SqlType, b: SqlType) -> Option<SqlType> {
    match (a, b) {
        (a, b) if a == b => Some(a),
        (SqlType::Char(_), SqlType::Char(_)) => Some(SqlType::Char(ANY_LENGTH)),
        _ => None,
    }
}

/// Returns a quoted literal or bound parameter, which drivers may cast to a string type.
fn constant_text(value: &Expr) -> Option<&str> {
    match value {
        Expr::Cast(cast) if cast.field.data_type().is_string() => constant_text(&cast.expr),
        _ => value.as_literal()?.try_as_str()?,
    }
}

/// Returns the type of a choice between values, if it is `char` or an enum.
fn of_choice(values: Vec<&Expr>, inputs: &[&LogicalPlan]) -> Option<SqlType> {
    let is_null = |value: &Expr| value.as_literal().is_some_and(ScalarValue::is_null);
    let values = values.into_iter().filter(|value| !is_null(value));
    let (constants, others): (Vec<&Expr>, Vec<&Expr>) =
        values.partition(|value| constant_text(value).is_some());
    let mut types = others.into_iter().map(|value| of_value(value, inputs));
    let first = match types.next()?? {
        SqlType::Char(_) if !constants.is_empty() => SqlType::Char(ANY_LENGTH),
        char_type @ SqlType::Char(_) => char_type,
        // Any other constant makes the result text.
        SqlType::Enum(labels) => {
            let is_label =
                |value: &&Expr| labels.iter().any(|l| Some(l.as_str()) == constant_text(value));
            constants.iter().all(is_label).then_some(SqlType::Enum(labels))?
        }
        _ => return None,
    };
    types.try_fold(first, |all, next| common(all, next?))
}

/// Returns the declared type of an expression over the columns of some plans.
pub fn of_value(value: &Expr, inputs: &[&LogicalPlan]) -> Option<SqlType> {
    let selected = |name: &str, args: &[Expr]| match args {
        [only] if SELECTORS.contains(&name) => of_value(only, inputs),
        _ => None,
    };
    match value {
        Expr::Alias(alias) => of_value(&alias.expr, inputs),
        Expr::Column(column) => locate(column, inputs).and_then(|(plan, at)| of_column(plan, at)),
        Expr::Cast(cast) if notes::split(value).0 == Some(notes::LISTED) => {
            of_value(&cast.expr, inputs)
        }
        Expr::Case(case) => {
            let results = case.when_then_expr.iter().map(|(_, then)| &**then);
            of_choice(results.chain(case.else_expr.as_deref()).collect(), inputs)
        }
        Expr::ScalarFunction(call) => match call.name() {
            "bpchar" => SqlType::parse(&format!("char({})", call.args.get(1)?.as_literal()?)),
            "coalesce" | "greatest" | "least" => of_choice(call.args.iter().collect(), inputs),
            "nullif" => of_choice(vec![call.args.first()?], inputs),
            _ => None,
        },
        Expr::ScalarSubquery(query) => of_column(&query.subquery, 0),
        Expr::AggregateFunction(call) => selected(call.func.name(), &call.params.args),
        Expr::WindowFunction(call) => selected(call.fun.name(), &call.params.args),
        _ => None,
    }
}
