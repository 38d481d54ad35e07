//! Integer division of values that derive from ranks.
//!
//! Ranks and array lengths are unsigned. Arithmetic, `coalesce`, `CASE` and `UNION` combine them with
//! signed integers as decimals, whose quotient would have a fraction.
//!
//! ```text
//! Before: (rank() OVER w - 1) / 2
//! After:  (rank() OVER w - 1)::bigint / 2::bigint
//! ```

use std::collections::HashMap;

use arrow_schema::DataType;
use datafusion::common::tree_node::Transformed;
use datafusion::common::{DFSchema, ScalarValue};
use datafusion::logical_expr::utils::merge_schema;
use datafusion::logical_expr::{cast, Expr, ExprSchemable as _, LogicalPlan, Operator};

use crate::walk::columns::{locate, sources, Source};

/// Functions whose result is one of their arguments, apart from its sign.
const SELECTING: [&str; 6] = ["abs", "coalesce", "greatest", "least", "nullif", "only_row"];

/// The kinds of integers from which a value is computed.
#[derive(Clone, Copy, Default)]
struct Integers {
    signed: bool,
    unsigned: bool,
}

impl Integers {
    fn of(own: &DataType) -> Option<Self> {
        let found = Self { signed: own.is_signed_integer(), unsigned: *own == DataType::UInt64 };
        (own.is_integer() || own.is_null()).then_some(found)
    }

    fn combine(mut parts: impl Iterator<Item = Option<Self>>) -> Option<Self> {
        parts.try_fold(Self::default(), |all, part| {
            let Self { signed, unsigned } = part?;
            Some(Self { signed: all.signed || signed, unsigned: all.unsigned || unsigned })
        })
    }
}

/// Casts the operands of a division to `bigint` if they mix signed and unsigned integers.
pub(in crate::dialect) fn divide(
    expr: Expr,
    schema: &DFSchema,
    inputs: &[LogicalPlan],
) -> Transformed<Expr> {
    quotient(&expr, schema, inputs).map_or(Transformed::no(expr), Transformed::yes)
}

fn quotient(expr: &Expr, schema: &DFSchema, inputs: &[LogicalPlan]) -> Option<Expr> {
    let Expr::BinaryExpr(e) = expr else { return None };
    if e.op != Operator::Divide {
        return None;
    }
    let is_decimal = |e: &Expr| e.get_type(schema).is_ok_and(|own| own.is_decimal());
    let operands: [&Expr; 2] = match (e.left.as_ref(), e.right.as_ref()) {
        // The planner converts both operands to floats when it divides a decimal by a column.
        (Expr::TryCast(a), Expr::TryCast(b)) if is_decimal(&a.expr) || is_decimal(&b.expr) => {
            [&a.expr, &b.expr]
        }
        (left, right) => [left, right],
    };
    let (mut search, inputs) = (Search::default(), inputs.iter().collect::<Vec<_>>());
    let found = Integers::combine(operands.iter().map(|e| search.expression(e, schema, &inputs)))?;
    (found.signed && found.unsigned).then(|| {
        let [left, right] = operands.map(|e| cast(e.clone(), DataType::Int64));
        left / right
    })
}

/// Its methods return `None` for a value that is not known to be an integer in PostgreSQL.
#[derive(Default)]
struct Search {
    known: HashMap<(*const LogicalPlan, usize), Integers>,
}

impl Search {
    fn expression(
        &mut self,
        expr: &Expr,
        schema: &DFSchema,
        inputs: &[&LogicalPlan],
    ) -> Option<Integers> {
        let operands: Vec<&Expr> = match expr {
            Expr::Column(column) => {
                return locate(column, inputs).and_then(|(plan, at)| self.output(plan, at))
            }
            Expr::ScalarSubquery(query) => return self.output(&query.subquery, 0),
            Expr::Alias(e) => vec![&e.expr],
            Expr::Negative(e) => vec![e],
            Expr::BinaryExpr(e) if e.op.is_numerical_operators() => vec![&e.right, &e.left],
            Expr::Case(case) => {
                let results = case.when_then_expr.iter().map(|(_, result)| &**result);
                results.chain(case.else_expr.as_deref()).collect()
            }
            Expr::ScalarFunction(call)
                if SELECTING.contains(&call.name()) || call.name() == "make_array" =>
            {
                call.args.iter().collect()
            }
            Expr::AggregateFunction(call) if matches!(call.func.name(), "min" | "max") => {
                call.params.args.iter().collect()
            }
            _ if has_final_type(expr) => return Integers::of(&expr.get_type(schema).ok()?),
            _ => return None,
        };
        Integers::combine(operands.into_iter().map(|e| self.expression(e, schema, inputs)))
    }

    fn output(&mut self, plan: &LogicalPlan, at: usize) -> Option<Integers> {
        let key = (std::ptr::from_ref(plan), at);
        if let Some(found) = self.known.get(&key) {
            return Some(*found);
        }
        let declared = plan.schema().fields().get(at)?.data_type();
        let (sources, inputs) = (sources(plan, at), plan.inputs());
        if sources.is_empty() {
            return Integers::of(declared);
        }
        let found = Integers::combine(sources.into_iter().map(|source| match source {
            Source::Computed(expr) => self.expression(expr, &merge_schema(&inputs), &inputs),
            Source::Input(input, at) => self.output(inputs[input], at),
            Source::Unnested(at) => self.output(inputs[0], at).or(Integers::of(declared)),
        }))?;
        self.known.insert(key, found);
        Some(found)
    }
}

/// Returns whether coercion keeps an expression's type. Until then, a column of a union has the type
/// of its first branch.
fn has_final_type(expr: &Expr) -> bool {
    match expr {
        // PostgreSQL reads a literal beyond `bigint` as a decimal.
        Expr::Literal(value, _) => !matches!(value, ScalarValue::UInt64(_)),
        Expr::Cast(_) => true,
        Expr::AggregateFunction(call) => matches!(call.func.name(), "count" | "regr_count"),
        Expr::WindowFunction(call) => {
            matches!(call.fun.name(), "count" | "dense_rank" | "ntile" | "rank" | "row_number")
        }
        Expr::ScalarFunction(call) => {
            matches!(call.name(), "array_length" | "array_position" | "cardinality")
        }
        _ => false,
    }
}
