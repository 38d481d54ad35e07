//! Compares, sorts and groups intervals as PostgreSQL does, where `1 month` equals `30 days` and `1
//! day` equals `24 hours`. Arrow compares field by field, so 40 days would be less than a month.
//!
//! ```text
//! Before: term > interval '1 month'
//! After:  <length>(term) > <length>(interval '1 month')
//! ```

use std::sync::Arc;

use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::Transformed;
use datafusion::common::{Column, DFSchema};
use datafusion::error::Result as DfResult;
use datafusion::functions_aggregate::first_last::first_value_udaf;
use datafusion::logical_expr::expr::{AggregateFunction, AggregateFunctionParams, InList, Sort};
use datafusion::logical_expr::utils::merge_schema;
use datafusion::logical_expr::{
    Aggregate, Between, BinaryExpr, Distinct, Expr, ExprSchemable as _, LogicalPlan, Operator,
    Projection,
};
use datafusion::optimizer::AnalyzerRule;
use datafusion::optimizer::utils::NamePreserver;

use super::{INTERVAL, LENGTH, LONGEST, SHORTEST};
use crate::walk::{Rewrite as _, RewritePlan as _};

/// Replaces compared intervals with their lengths. Runs after type coercion.
#[derive(Debug)]
pub(crate) struct CompareIntervals;

impl AnalyzerRule for CompareIntervals {
    fn name(&self) -> &'static str {
        "spans_compared"
    }

    fn analyze(&self, plan: LogicalPlan, _: &ConfigOptions) -> DfResult<LogicalPlan> {
        plan.rewrite_all_up(node).map(|plan| plan.data)
    }
}

fn node(plan: LogicalPlan) -> DfResult<Transformed<LogicalPlan>> {
    let schema = merge_schema(&plan.inputs());
    let names = NamePreserver::new(&plan);
    let plan = plan.map_expressions(|expr| {
        let name = names.save(&expr);
        let changed = expr.rewrite_up(|expr| compare_by_length(expr, &schema))?;
        Ok(changed.update_data(|expr| name.restore(expr)))
    })?;
    plan.transform_data(|plan| match plan {
        LogicalPlan::Sort(mut sort) => {
            let changes = sort
                .expr
                .iter_mut()
                .map(|by| measure(&mut by.expr, &schema))
                .fold(false, |a, b| a | b);
            Ok(Transformed::new_transformed(LogicalPlan::Sort(sort), changes))
        }
        LogicalPlan::Join(mut join) if !join.on.is_empty() => {
            let pair =
                |(left, right): &mut (Expr, Expr)| measure(left, &schema) | measure(right, &schema);
            let changes = join.on.iter_mut().map(pair).fold(false, |a, b| a | b);
            Ok(Transformed::new_transformed(LogicalPlan::Join(join), changes))
        }
        LogicalPlan::Distinct(Distinct::All(input))
            if input.schema().fields().iter().any(|f| *f.data_type() == INTERVAL) =>
        {
            let columns =
                input.schema().iter().map(|(of, field)| Expr::from((of, field))).collect();
            group_by_length(Aggregate::try_new(input, columns, Vec::new())?, &schema)
                .map(Transformed::yes)
        }
        LogicalPlan::Aggregate(all) if all.group_expr.iter().any(|by| is_interval(by, &schema)) => {
            group_by_length(all, &schema).map(Transformed::yes)
        }
        other => Ok(Transformed::no(other)),
    })
}

/// Returns whether a value is a month-day-nanosecond interval. Skips type inference for predicates.
fn is_interval(value: &Expr, schema: &DFSchema) -> bool {
    match value {
        Expr::Literal(value, _) => value.data_type() == INTERVAL,
        Expr::Cast(cast) => *cast.field.data_type() == INTERVAL,
        Expr::BinaryExpr(both) if both.op.is_logic_operator() || compares(both.op) => false,
        Expr::GroupingSet(_) => false,
        other => other.get_type(schema).is_ok_and(|data_type| data_type == INTERVAL),
    }
}

fn length(span: Expr) -> Expr {
    LENGTH.call(vec![span])
}

/// Replaces an interval with its length. Returns whether the value was an interval.
fn measure(value: &mut Expr, schema: &DFSchema) -> bool {
    let is_interval = is_interval(value, schema);
    if is_interval {
        *value = length(std::mem::take(value));
    }
    is_interval
}

fn compare_by_length(expr: Expr, schema: &DFSchema) -> DfResult<Transformed<Expr>> {
    let mut expr = expr;
    let changes = match &mut expr {
        Expr::BinaryExpr(BinaryExpr { left, op, right }) if compares(*op) => {
            let both = is_interval(left, schema) && is_interval(right, schema);
            both && (measure(left, schema) | measure(right, schema))
        }
        Expr::Between(Between { expr, low, high, .. }) if is_interval(expr, schema) => {
            measure(low, schema) | measure(high, schema) | measure(expr, schema)
        }
        Expr::InList(InList { expr, list, .. }) if is_interval(expr, schema) => {
            list.iter_mut().for_each(|value| {
                measure(value, schema);
            });
            measure(expr, schema)
        }
        Expr::ScalarFunction(call)
            if ["greatest", "least"].contains(&call.func.name())
                && call.args.iter().any(|arg| is_interval(arg, schema)) =>
        {
            call.func =
                Arc::clone(if call.func.name() == "greatest" { &LONGEST } else { &SHORTEST });
            true
        }
        Expr::WindowFunction(call) => {
            let by = call
                .params
                .order_by
                .iter_mut()
                .map(|by| &mut by.expr)
                .chain(&mut call.params.partition_by);
            by.map(|by| measure(by, schema)).fold(false, |a, b| a | b)
        }
        Expr::AggregateFunction(call) => {
            let is_extreme = ["min", "max"].contains(&call.func.name())
                && call.params.args.iter().any(|arg| is_interval(arg, schema));
            if is_extreme {
                return Ok(Transformed::yes(extreme(
                    call.params.clone(),
                    call.func.name() == "min",
                )));
            }
            let counts = call.params.distinct && call.func.name() == "count";
            let args = call.params.args.iter_mut().filter(|_| counts);
            let by = call.params.order_by.iter_mut().map(|by| &mut by.expr).chain(args);
            by.map(|by| measure(by, schema)).fold(false, |a, b| a | b)
        }
        _ => false,
    };
    Ok(Transformed::new_transformed(expr, changes))
}

fn compares(op: Operator) -> bool {
    use Operator::{Eq, Gt, GtEq, IsDistinctFrom, IsNotDistinctFrom, Lt, LtEq, NotEq};
    matches!(op, Eq | NotEq | Lt | LtEq | Gt | GtEq | IsDistinctFrom | IsNotDistinctFrom)
}

/// Rewrites `min` or `max` of intervals to `first_value` ordered by length.
fn extreme(params: AggregateFunctionParams, is_shortest: bool) -> Expr {
    let AggregateFunctionParams { args, filter, .. } = params;
    let order_by =
        args.iter().cloned().map(|span| Sort::new(length(span), is_shortest, false)).collect();
    Expr::AggregateFunction(AggregateFunction::new_udf(
        first_value_udaf(),
        args,
        false,
        filter,
        order_by,
        None,
    ))
}

/// Groups by interval length and outputs the first interval of each group.
fn group_by_length(all: Aggregate, schema: &DFSchema) -> DfResult<LogicalPlan> {
    let Aggregate { input, mut group_expr, mut aggr_expr, schema: output, .. } = all;
    let mut shown: Vec<Option<String>> = vec![None; output.fields().len()];
    for (at, by) in group_expr.iter_mut().enumerate() {
        let span = by.clone();
        if measure(by, schema) {
            let name = format!("span_{at}");
            let first = AggregateFunction::new_udf(
                first_value_udaf(),
                vec![span],
                false,
                None,
                Vec::new(),
                None,
            );
            aggr_expr.push(Expr::AggregateFunction(first).alias(&name));
            shown[at] = Some(name);
        }
    }
    let by_length = Aggregate::try_new(input, group_expr, aggr_expr)?;
    let column = |at: usize| {
        let (of, field) = output.qualified_field(at);
        let column = match &shown[at] {
            Some(name) => Expr::Column(Column::new_unqualified(name)),
            None => Expr::from(by_length.schema.qualified_field(at)),
        };
        column.alias_qualified(of.cloned(), field.name())
    };
    let columns = (0..output.fields().len()).map(column).collect();
    Ok(LogicalPlan::Projection(Projection::try_new(
        columns,
        Arc::new(LogicalPlan::Aggregate(by_length)),
    )?))
}
