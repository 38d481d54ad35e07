//! Translates formulas to aggregate calls and to arithmetic over their results.

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::common::{plan_datafusion_err, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::execution::FunctionRegistry as _;
use datafusion::functions::expr_fn::{abs, coalesce};
use datafusion::logical_expr::expr::AggregateFunction;
use datafusion::logical_expr::utils::conjunction;
use datafusion::logical_expr::{
    self, cast, ident, lit, when, Expr, ExprSchemable as _, LogicalPlan,
};
use lakewright_metrics::{Aggregate, Formula, Metric, Model, Operator, Part, Timing, MISSING};

use super::plans::{intern, outputs};
use super::rows::{self, Rows};
use crate::session::QuerySession;

/// Followed by a position, refers to the result of an aggregate call until [`resolve`] replaces it.
const RESULT: &str = "__result";

/// A metric or its `__missing` column.
#[derive(Clone, Copy)]
pub(super) struct Measure<'a> {
    pub(super) metric: &'a Metric,
    pub(super) is_missing: bool,
}

impl<'a> Measure<'a> {
    pub(super) fn named(model: &'a Model, column: &str) -> Option<Self> {
        let name = column.strip_suffix(MISSING).unwrap_or(column);
        Some(Self { metric: model.metric(name)?, is_missing: name != column })
    }

    pub(super) fn name(self) -> String {
        format!("{}{}", self.metric.name, if self.is_missing { MISSING } else { "" })
    }

    pub(super) fn formula(self) -> &'a Formula {
        if self.is_missing {
            &self.metric.missing
        } else {
            &self.metric.formula
        }
    }

    /// Returns whether the metric divides by an aggregate.
    pub(super) fn is_quotient(self) -> bool {
        is_quotient(self.formula())
    }

    /// Describes the metric if its values for separate groups do not add up to its total.
    pub(super) fn non_additive(self) -> Option<&'static str> {
        let of_part = |part: &Part| match part.aggregate {
            _ if part.timing.at.is_some() => Some("a balance"),
            _ if part.timing.window.is_some() => Some("computed over a window"),
            Aggregate::Count if part.distinct => Some("a distinct count"),
            Aggregate::Sum | Aggregate::Count if !part.distinct => None,
            _ => Some("not additive"),
        };
        if self.is_quotient() {
            return Some("a ratio");
        }
        let formula = self.formula();
        let of_parts = formula.parts().into_iter().find_map(of_part);
        of_parts.or((!is_linear(formula)).then_some("not additive"))
    }
}

fn is_quotient(formula: &Formula) -> bool {
    match formula {
        Formula::Number(_) => false,
        Formula::Part(part) => part.aggregate == Aggregate::Avg,
        Formula::Binary(_, Operator::Divide, right) if !right.parts().is_empty() => true,
        Formula::Binary(left, _, right) => is_quotient(left) || is_quotient(right),
    }
}

/// Returns whether a formula is a sum of multiples of its parts.
fn is_linear(formula: &Formula) -> bool {
    match formula {
        Formula::Number(text) => text.parse() == Ok(0.0),
        Formula::Part(_) => true,
        Formula::Binary(left, Operator::Add | Operator::Subtract, right) => {
            is_linear(left) && is_linear(right)
        }
        Formula::Binary(left, Operator::Multiply, right) if left.parts().is_empty() => {
            is_linear(right)
        }
        Formula::Binary(left, _, right) => right.parts().is_empty() && is_linear(left),
    }
}

/// An aggregate call and the rows that belong to each of its periods.
#[derive(Clone, PartialEq)]
pub(super) struct Call {
    pub(super) function: AggregateFunction,
    pub(super) timing: Timing,
}

/// Collects the distinct aggregate calls of a query.
pub(super) struct Calls<'a> {
    session: &'a QuerySession,
    rows: &'a Rows,
    pub(super) list: Vec<Call>,
}

/// An expression, and whether its type is floating point.
type Operand = (Expr, bool);

impl<'a> Calls<'a> {
    pub(super) fn new(session: &'a QuerySession, rows: &'a Rows) -> Self {
        Self { session, rows, list: Vec::new() }
    }

    /// Adds a call and returns a reference to its result.
    pub(super) fn add(&mut self, function: AggregateFunction, timing: Timing) -> Expr {
        ident(format!("{RESULT}{}", intern(&mut self.list, Call { function, timing })))
    }

    /// Adds a metric's calls and returns its value. `filter` further limits the rows.
    pub(super) fn measure(
        &mut self,
        measure: Measure<'_>,
        filter: Option<&Expr>,
    ) -> DfResult<Expr> {
        Ok(self.formula(measure.formula(), measure.is_missing, filter)?.0)
    }

    fn formula(
        &mut self,
        formula: &Formula,
        or_zero: bool,
        filter: Option<&Expr>,
    ) -> DfResult<Operand> {
        let (left, operator, right) = match formula {
            Formula::Number(text) => return number(text),
            Formula::Part(part) => {
                let (value, is_float) = self.part(part, filter)?;
                return Ok((
                    if or_zero { coalesce(vec![value, lit(0_i64)]) } else { value },
                    is_float,
                ));
            }
            Formula::Binary(left, operator, right) => (left, operator, right),
        };
        let left = self.formula(left, or_zero, filter)?;
        let right = self.formula(right, or_zero, filter)?;
        let is_float = left.1 || right.1;
        let [left, right] = [left.0, right.0].map(|e| if is_float { float(e) } else { e });
        Ok(match operator {
            Operator::Add => (left + right, is_float),
            Operator::Subtract => (left - right, is_float),
            Operator::Multiply => (left * right, is_float),
            Operator::Divide => (divide(left, right)?, true),
        })
    }

    fn part(&mut self, part: &Part, filter: Option<&Expr>) -> DfResult<Operand> {
        let value = rows::argument(part).map_or(Ok(lit(1_i64)), |sql| self.rows.value(&sql))?;
        let condition = rows::condition(part).map(|sql| self.rows.value(&sql)).transpose()?;
        let filter = conjunction(condition.into_iter().chain(filter.cloned().map(Expr::is_true)));
        let of = value.get_type(self.rows.plan.schema().as_ref())?;
        let mut call = |name: &str, value: Expr| -> DfResult<Expr> {
            let mut function = function(self.session, name, value)?;
            function.params.distinct = part.distinct;
            function.params.filter = filter.clone().map(Box::new);
            Ok(self.add(function, part.timing))
        };
        // DataFusion truncates the average of decimals and the median of integers.
        Ok(match part.aggregate {
            Aggregate::Avg if of.is_numeric() => {
                (divide(call("sum", value.clone())?, call("count", value)?)?, true)
            }
            Aggregate::Median if of.is_numeric() => (call("median", float(value))?, true),
            Aggregate::Count => (call("count", value)?, false),
            Aggregate::Sum | Aggregate::Avg | Aggregate::Median
                if !of.is_numeric() && !matches!(of, DataType::Duration(_)) =>
            {
                return Err(plan_datafusion_err!(
                    "{part} requires a number, but its argument is {of}"
                ))
            }
            other => (call(other.name(), value)?, of.is_floating()),
        })
    }
}

/// Returns a call of one of the session's aggregates.
pub(super) fn function(
    session: &QuerySession,
    name: &str,
    value: Expr,
) -> DfResult<AggregateFunction> {
    let function = session.state.udaf(name)?;
    Ok(AggregateFunction::new_udf(function, vec![value], false, None, Vec::new(), None))
}

fn float(value: Expr) -> Expr {
    cast(value, DataType::Float64)
}

fn divide(left: Expr, right: Expr) -> DfResult<Expr> {
    let right = float(right);
    // Arrow does not consider -0 equal to 0.
    when(abs(right.clone()).gt(lit(0.0_f64)), float(left) / right).end()
}

/// Converts a number to an exact literal if possible.
fn number(text: &str) -> DfResult<Operand> {
    if let Ok(integer) = text.parse::<i64>() {
        return Ok((lit(integer), false));
    }
    if let Some((whole, fraction)) = text.split_once('.').filter(|_| text.len() <= 18) {
        if let Ok(digits) = format!("{whole}{fraction}").parse::<i128>() {
            let exact =
                ScalarValue::Decimal128(Some(digits), text.len() as u8, fraction.len() as i8);
            return Ok((lit(exact), false));
        }
    }
    let value: f64 = text.parse().map_err(|_| plan_datafusion_err!("invalid number {text}"))?;
    Ok((lit(value), true))
}

/// Plans an aggregate, and returns it with a reference to the result of each function.
pub(super) fn aggregate(
    input: LogicalPlan,
    keys: Vec<Expr>,
    functions: Vec<AggregateFunction>,
) -> DfResult<(LogicalPlan, Vec<Expr>)> {
    let mut calls = Vec::new();
    let positions: Vec<usize> =
        functions.into_iter().map(|f| intern(&mut calls, Expr::AggregateFunction(f))).collect();
    // Some rules skip aliased calls, so only conflicting names are replaced.
    let mut names = std::collections::HashSet::new();
    for (at, call) in calls.iter_mut().enumerate() {
        if !names.insert(call.schema_name().to_string()) {
            *call = call.clone().alias(format!("__call{at}"));
        }
    }
    let count = calls.len();
    let plan =
        LogicalPlan::Aggregate(logical_expr::Aggregate::try_new(Arc::new(input), keys, calls)?);
    let columns = outputs(&plan);
    let results = positions.iter().map(|at| columns[columns.len() - count + at].clone()).collect();
    Ok((plan, results))
}

/// Replaces the references that [`Calls`] returned with the value of each call.
pub(super) fn resolve(results: &[Expr], values: &[Expr]) -> DfResult<Vec<Expr>> {
    let value = |e: &Expr| {
        let at: usize = e.try_as_col()?.name.strip_prefix(RESULT)?.parse().ok()?;
        values.get(at).cloned()
    };
    let replace = |e: Expr| Ok(value(&e).map_or(Transformed::no(e), Transformed::yes));
    results.iter().map(|e| Ok(e.clone().transform_up(replace)?.data)).collect()
}
