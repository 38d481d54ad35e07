//! Translates formulas to aggregate calls and to arithmetic over their results.

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::common::{ScalarValue, plan_datafusion_err};
use datafusion::error::Result as DfResult;
use datafusion::execution::FunctionRegistry as _;
use datafusion::functions::expr_fn::{abs, coalesce, nullif};
use datafusion::logical_expr::expr::AggregateFunction;
use datafusion::logical_expr::utils::conjunction;
use datafusion::logical_expr::{
    self, Expr, ExprSchemable as _, LogicalPlan, cast, ident, lit, when,
};
use lakewright_metrics::{
    Aggregate, Formula, Function, LACKS_RATE, MISSING, Metric, Model, Operator, Part, Timing,
};

use super::functions::single_match;
use super::plans::{intern, outputs};
use super::rows::{self, Rows};
use crate::planning::planner::Planner;

/// Followed by a position, refers to the result of an aggregate call until [`resolve`] replaces it.
const RESULT: &str = "__result";

/// What a column says about its metric.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Aspect {
    Value,
    /// The number of rows that lack a value or a rate.
    Missing,
    /// A currency for lack of whose rate the value is null.
    LacksRate,
}

impl Aspect {
    fn suffix(self) -> &'static str {
        match self {
            Self::Value => "",
            Self::Missing => MISSING,
            Self::LacksRate => LACKS_RATE,
        }
    }
}

/// A metric, or one of the columns that accompany it.
#[derive(Clone, Copy)]
pub(super) struct Measure<'a> {
    pub(super) metric: &'a Metric,
    pub(super) aspect: Aspect,
}

impl<'a> Measure<'a> {
    pub(super) fn named(model: &'a Model, column: &str) -> Option<Self> {
        [Aspect::Value, Aspect::Missing, Aspect::LacksRate].into_iter().find_map(|aspect| {
            let metric = model.metric(column.strip_suffix(aspect.suffix())?)?;
            let exists = aspect != Aspect::LacksRate || metric.lacks_rate.is_some();
            exists.then_some(Self { metric, aspect })
        })
    }

    pub(super) fn name(self) -> String {
        format!("{}{}", self.metric.name, self.aspect.suffix())
    }

    pub(super) fn formula(self) -> &'a Formula {
        match (self.aspect, &self.metric.lacks_rate) {
            (Aspect::Missing, _) => &self.metric.missing,
            (Aspect::LacksRate, Some(formula)) => formula,
            _ => &self.metric.formula,
        }
    }

    /// Returns the formula that is not null where the measure is unknown.
    pub(super) fn lacks_rate(self) -> Option<&'a Formula> {
        self.metric.lacks_rate.as_ref().filter(|_| self.aspect == Aspect::Value)
    }

    /// Returns whether an SQL aggregate of the metric stands for `MEASURE`. A ratio excludes `SUM`,
    /// because clients add up such results themselves.
    pub(super) fn accepts(self, function: &str) -> bool {
        function == self.formula().builder_aggregate()
            || function == "sum" && !self.formula().is_quotient()
    }

    /// Returns whether its values for the groups within one period add up.
    pub(super) fn adds_up(self) -> bool {
        self.formula().is_sum() && self.formula().parts().iter().all(|part| part.joined.is_none())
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
        if self.formula().is_quotient() {
            return Some("a ratio");
        }
        let formula = self.formula();
        let of_parts = formula.parts().into_iter().find_map(of_part);
        of_parts.or((!self.adds_up()).then_some("not additive"))
    }
}

/// Returns the operands of an addition or subtraction of aggregates.
fn summands(formula: &Formula) -> Option<[&Formula; 2]> {
    let Formula::Binary(left, Operator::Add | Operator::Subtract, right) = formula else {
        return None;
    };
    (!left.parts().is_empty() && !right.parts().is_empty())
        .then_some([left.as_ref(), right.as_ref()])
}

/// Returns whether a formula is an amount, for which no rows means zero rather than unknown.
fn is_amount(formula: &Formula) -> bool {
    match formula {
        Formula::Call(Function::Round | Function::Abs, operands) => {
            operands.first().is_some_and(is_amount)
        }
        _ => summands(formula)
            .map_or_else(|| formula.is_sum(), |both| both.into_iter().all(is_amount)),
    }
}

/// An aggregate call and the rows that belong to each of its periods.
#[derive(Clone, PartialEq)]
pub(super) struct Call {
    pub(super) function: AggregateFunction,
    pub(super) timing: Timing,
    /// The model whose rows it reads, unless that is the queried one.
    pub(super) model: Option<String>,
    /// The models of its metric, if there are several and their time must end together.
    pub(super) peers: Vec<Option<String>>,
}

/// Collects the distinct aggregate calls of a query.
pub(super) struct Calls<'a> {
    planner: &'a Planner,
    rows: &'a Rows,
    /// The peers of the metric that is being added.
    peers: Vec<Option<String>>,
    pub(super) list: Vec<Call>,
}

/// An expression, and whether its type is floating point.
type Operand = (Expr, bool);

impl<'a> Calls<'a> {
    pub(super) fn new(planner: &'a Planner, rows: &'a Rows) -> Self {
        Self { planner, rows, peers: Vec::new(), list: Vec::new() }
    }

    /// Adds a call and returns a reference to its result.
    pub(super) fn add(&mut self, function: AggregateFunction, part: Option<&Part>) -> Expr {
        let (timing, model) =
            part.map(|part| (part.timing, part.model.clone())).unwrap_or_default();
        let call = Call { function, timing, model, peers: self.peers.clone() };
        ident(format!("{RESULT}{}", intern(&mut self.list, call)))
    }

    /// Adds a metric's calls and returns its value. `filter` further limits the rows.
    pub(super) fn measure(
        &mut self,
        measure: Measure<'_>,
        filter: Option<&Expr>,
    ) -> DfResult<Expr> {
        let is_count = measure.aspect == Aspect::Missing;
        let timed = if is_count { measure.formula() } else { &measure.metric.formula };
        let parts = timed.parts();
        let mut models: Vec<_> = parts.iter().map(|part| part.model.clone()).collect();
        models.sort();
        models.dedup();
        if models.len() > 1 && parts.iter().any(|part| !part.timing.is_plain()) {
            self.peers = models;
        }
        let mut value = self.formula(measure.formula(), is_count, filter)?.0;
        if let Some(formula) = measure.lacks_rate() {
            let currency = self.formula(formula, false, filter)?.0;
            value = when(currency.is_null(), value).end()?;
        }
        self.peers.clear();
        Ok(value)
    }

    /// Like [`Self::measure`], but the value fails where it is unknown for lack of a rate.
    pub(super) fn known_measure(
        &mut self,
        measure: Measure<'_>,
        filter: Option<&Expr>,
    ) -> DfResult<Expr> {
        let value = self.measure(measure, filter)?;
        if measure.lacks_rate().is_none() {
            return Ok(value);
        }
        let currency = self.measure(Measure { aspect: Aspect::LacksRate, ..measure }, filter)?;
        let message = format!(
            "an outer aggregate would omit the groups in which {0} is unknown without an exchange \
             rate; add the rates, or compute {0} at the grouping that you need. \
             MEASURE({0}{LACKS_RATE}) names the currency",
            measure.metric.name
        );
        let matches = when(currency.is_null(), lit(1_i64)).otherwise(lit(2_i64))?;
        Ok(single_match(value, matches, message))
    }

    /// With `or_zero`, an empty sum is zero.
    fn formula(
        &mut self,
        formula: &Formula,
        or_zero: bool,
        filter: Option<&Expr>,
    ) -> DfResult<Operand> {
        let (left, operator, right) = match formula {
            Formula::Number(text) => return number(text),
            Formula::Part(part) => return self.part(part, or_zero, filter),
            Formula::Call(function, operands) => {
                return self.call(*function, operands, or_zero, filter);
            }
            Formula::Binary(left, operator, right) => (left, operator, right),
        };
        // A group without refunds still has a net total. Only a group without any amount has none.
        let is_summed = summands(formula).is_some();
        if is_summed && !or_zero && is_amount(formula) {
            let (value, is_float) = self.formula(formula, true, filter)?;
            return Ok((when(self.has_summand(formula, filter)?, value).end()?, is_float));
        }
        let left = self.formula(left, or_zero || is_summed && is_amount(left), filter)?;
        let right = self.formula(right, or_zero || is_summed && is_amount(right), filter)?;
        let is_float = left.1 || right.1;
        let [left, right] = [left.0, right.0].map(|e| if is_float { float(e) } else { e });
        Ok(match operator {
            Operator::Add => (left + right, is_float),
            Operator::Subtract => (left - right, is_float),
            Operator::Multiply => (left * right, is_float),
            Operator::Divide => (divide(left, right)?, true),
        })
    }

    fn has_summand(&mut self, formula: &Formula, filter: Option<&Expr>) -> DfResult<Expr> {
        Ok(match summands(formula) {
            Some([left, right]) => {
                self.has_summand(left, filter)?.or(self.has_summand(right, filter)?)
            }
            None => self.formula(formula, false, filter)?.0.is_not_null(),
        })
    }

    fn call(
        &mut self,
        function: Function,
        operands: &[Formula],
        or_zero: bool,
        filter: Option<&Expr>,
    ) -> DfResult<Operand> {
        let mut arguments = Vec::new();
        let mut is_float = false;
        for operand in operands {
            let operand = self.formula(operand, or_zero, filter)?;
            arguments.push(operand.0);
            is_float |= operand.1;
        }
        if function == Function::Round {
            // Without places, floats would round half to even.
            arguments.resize(2, lit(0_i64));
        } else if is_float {
            arguments = arguments.into_iter().map(float).collect();
        }
        Ok((self.planner.state.udf(function.name())?.call(arguments), is_float))
    }

    fn part(&mut self, part: &Part, or_zero: bool, filter: Option<&Expr>) -> DfResult<Operand> {
        let rows = self.rows.of(part.model.as_deref())?;
        let value = rows::argument(part).map_or(Ok(lit(1_i64)), |sql| rows.value(&sql))?;
        let condition = rows::condition(part).map(|sql| rows.value(&sql)).transpose()?;
        let filter = conjunction(condition.into_iter().chain(filter.cloned().map(Expr::is_true)));
        let of = value.get_type(rows.plan.schema().as_ref())?;
        let mut add = |name: &str, arguments: Vec<Expr>, distinct: bool| -> DfResult<Expr> {
            let function = self.planner.state.udaf(name)?;
            let filter = filter.clone().map(Box::new);
            let call =
                AggregateFunction::new_udf(function, arguments, distinct, filter, Vec::new(), None);
            Ok(self.add(call, Some(part)))
        };
        let mut call = |name: &str, value: Expr| add(name, vec![value], part.distinct);
        // DataFusion truncates the average of decimals and the median of integers.
        let (mut result, is_float) = match part.aggregate {
            Aggregate::Avg if of.is_numeric() => {
                (divide(call("sum", value.clone())?, call("count", value)?)?, true)
            }
            Aggregate::Median if of.is_numeric() => (call("median", float(value))?, true),
            Aggregate::Count => (call("count", value)?, false),
            Aggregate::Sum | Aggregate::Avg | Aggregate::Median | Aggregate::Percentile(_)
                if !of.is_numeric() && !matches!(of, DataType::Duration(_)) =>
            {
                return Err(plan_datafusion_err!(
                    "{part} requires a number, but its argument is {of}"
                ));
            }
            Aggregate::Percentile(_) => {
                let fraction = lit(ScalarValue::Float64(part.aggregate.fraction()));
                (add("percentile_cont", vec![value, fraction], false)?, of.is_numeric())
            }
            other => (call(other.name(), value)?, of.is_floating()),
        };
        if let Some((joined, sql)) = part.joined.as_ref().zip(rows::joined_row(part)) {
            let row = rows.value(&sql)?;
            let repeats = add("count", vec![row.clone()], false)? - add("count", vec![row], true)?;
            let message = format!(
                "{part} would count a row of the joined table {} more than once. {}",
                joined.table,
                joined.advice()
            );
            result = single_match(result, cast(repeats + lit(1_i64), DataType::Int64), message);
        }
        if or_zero && part.aggregate == Aggregate::Sum {
            result = coalesce(vec![result, lit(ScalarValue::new_zero(&of)?)]);
        }
        Ok((result, is_float))
    }
}

/// Returns a call of one of the session's aggregates.
pub(super) fn function(planner: &Planner, name: &str, value: Expr) -> DfResult<AggregateFunction> {
    let function = planner.state.udaf(name)?;
    Ok(AggregateFunction::new_udf(function, vec![value], false, None, Vec::new(), None))
}

fn float(value: Expr) -> Expr {
    cast(value, DataType::Float64)
}

fn divide(left: Expr, right: Expr) -> DfResult<Expr> {
    let right = float(right);
    // Arrow does not consider -0 equal to 0.
    let divisor = when(abs(right.clone()).gt(lit(0.0_f64)), right).end()?;
    // Without `nullif`, a condition on the metric would get the notice of a division by zero.
    Ok(float(left) / nullif(divisor, lit(0.0_f64)))
}

/// Converts a number to an exact literal if possible.
fn number(text: &str) -> DfResult<Operand> {
    if let Ok(integer) = text.parse::<i64>() {
        return Ok((lit(integer), false));
    }
    if let Some((whole, fraction)) = text.split_once('.').filter(|_| text.len() <= 18)
        && let Ok(digits) = format!("{whole}{fraction}").parse::<i128>()
    {
        let exact = ScalarValue::Decimal128(Some(digits), text.len() as u8, fraction.len() as i8);
        return Ok((lit(exact), false));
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
