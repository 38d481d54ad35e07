//! Chooses the direction of `AT TIME ZONE` from the type that its operand has in PostgreSQL.
//!
//! `day + interval '1 day'` is a date here and a local timestamp there, and the two convert in
//! opposite directions. Result types are kept, so a second conversion needs the same correction.
//!
//! ```text
//! Before: (day + interval '1 day') AT TIME ZONE z
//! After:  local_to_utc(z, day + interval '1 day')
//! ```

use std::collections::HashMap;

use arrow_schema::DataType;
use datafusion::common::DFSchema;
use datafusion::common::tree_node::Transformed;
use datafusion::logical_expr::utils::merge_schema;
use datafusion::logical_expr::{Expr, ExprSchemable as _, LogicalPlan};

use crate::functions::time::zones;
use crate::walk::columns::{Source, locate, sources};

/// A PostgreSQL type. The common type of several values is the greatest.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Kind {
    Date,
    Local,
    Absolute,
}

impl Kind {
    fn of(data_type: &DataType) -> Option<Self> {
        match data_type {
            DataType::Date32 | DataType::Date64 => Some(Self::Date),
            DataType::Timestamp(_, None) => Some(Self::Local),
            DataType::Timestamp(_, Some(_)) => Some(Self::Absolute),
            DataType::List(item) => Self::of(item.data_type()),
            _ => None,
        }
    }
}

/// Sets the direction of a conversion whose operand's type implies the wrong one.
pub(in crate::dialect) fn correct(
    expr: Expr,
    schema: &DFSchema,
    inputs: &[LogicalPlan],
) -> Transformed<Expr> {
    corrected(&expr, schema, inputs).map_or(Transformed::no(expr), Transformed::yes)
}

fn corrected(expr: &Expr, schema: &DFSchema, inputs: &[LogicalPlan]) -> Option<Expr> {
    let Expr::ScalarFunction(call) = expr else { return None };
    let ("timezone", [_, time]) = (call.name(), call.args.as_slice()) else { return None };
    let declared = Kind::of(&time.get_type(schema).ok()?)?;
    let actual = Search::default().expression(time, schema, &inputs.iter().collect::<Vec<_>>())?;
    let function = match (declared, actual) {
        (Kind::Date | Kind::Absolute, Kind::Local) => zones::local_to_utc(),
        (Kind::Local, Kind::Absolute) => zones::utc_to_local(),
        _ => return None,
    };
    Some(function.udf().call(call.args.clone()))
}

#[derive(Default)]
struct Search {
    known: HashMap<(*const LogicalPlan, usize), Kind>,
}

impl Search {
    fn expression(
        &mut self,
        expr: &Expr,
        schema: &DFSchema,
        inputs: &[&LogicalPlan],
    ) -> Option<Kind> {
        let declared = Kind::of(&expr.get_type(schema).ok()?)?;
        let is_interval = |e: &Expr| {
            matches!(e.get_type(schema), Ok(DataType::Interval(_) | DataType::Duration(_)))
        };
        let (least, operands): (Kind, Vec<&Expr>) = match expr {
            Expr::Column(column) => {
                return locate(column, inputs).map_or(Some(declared), |(p, at)| self.output(p, at));
            }
            Expr::ScalarSubquery(query) => return self.output(&query.subquery, 0),
            Expr::Alias(e) => return self.expression(&e.expr, schema, inputs),
            Expr::BinaryExpr(e) if is_interval(&e.right) || is_interval(&e.left) => {
                (Kind::Local, vec![e.left.as_ref(), e.right.as_ref()])
            }
            Expr::Case(case) => {
                let results = case.when_then_expr.iter().map(|(_, result)| &**result);
                (Kind::Date, results.chain(case.else_expr.as_deref()).collect())
            }
            Expr::ScalarFunction(call) => match call.name() {
                zones::LOCAL_TO_UTC => return Some(Kind::Absolute),
                zones::UTC_TO_LOCAL => return Some(Kind::Local),
                "coalesce" | "greatest" | "least" | "make_array" => {
                    (Kind::Date, call.args.iter().collect())
                }
                "nullif" | "only_row" => (Kind::Date, call.args.iter().take(1).collect()),
                "date_trunc" | "date_bin" => (Kind::Local, call.args.iter().take(2).collect()),
                _ => return Some(declared),
            },
            Expr::AggregateFunction(call) => {
                (Kind::Date, call.params.args.iter().take(1).collect())
            }
            Expr::WindowFunction(call) => (Kind::Date, call.params.args.iter().take(1).collect()),
            _ => return Some(declared),
        };
        let common = operands.into_iter().filter_map(|e| self.expression(e, schema, inputs)).max();
        Some(common.map_or(declared, |kind| kind.max(least)))
    }

    fn output(&mut self, plan: &LogicalPlan, at: usize) -> Option<Kind> {
        let key = (std::ptr::from_ref(plan), at);
        if let Some(kind) = self.known.get(&key) {
            return Some(*kind);
        }
        let declared = Kind::of(plan.schema().fields().get(at)?.data_type())?;
        let inputs = plan.inputs();
        let kinds = sources(plan, at).into_iter().filter_map(|source| match source {
            Source::Computed(expr) => self.expression(expr, &merge_schema(&inputs), &inputs),
            Source::Input(input, at) => self.output(inputs[input], at),
            Source::Unnested(at) => self.output(inputs[0], at),
        });
        let kind = kinds.max().unwrap_or(declared);
        self.known.insert(key, kind);
        Some(kind)
    }
}
