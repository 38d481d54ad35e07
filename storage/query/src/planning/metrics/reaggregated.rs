//! Finds the metrics that need exchange rates and whose values a query aggregates again.
//!
//! SQL's aggregates skip nulls, so an outer sum would omit the groups whose totals are unknown.

use std::collections::BTreeSet;

use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlan, WindowFunctionDefinition};
use lakewright_sql::walk::columns::{Source, sources};

use super::formula::Measure;
use super::functions::PLAIN;
use super::plans::unaliased;
use super::provider::ModelTable;
use super::selection::is_read;

/// The names of some metrics.
pub(super) type Names = BTreeSet<String>;

/// Examines a plan in which models have not been expanded.
pub(super) fn find(plan: &LogicalPlan) -> DfResult<Names> {
    let mut reaggregated = Names::new();
    trace(plan, &mut reaggregated)?;
    Ok(reaggregated)
}

/// Returns the metrics from which each column of a plan is computed.
fn trace(plan: &LogicalPlan, reaggregated: &mut Names) -> DfResult<Vec<Names>> {
    plan.apply_subqueries(|query| trace(query, reaggregated).map(|_| TreeNodeRecursion::Continue))?;
    if let LogicalPlan::TableScan(scan) = plan {
        let table = ModelTable::of(scan);
        let metric_of = |name: &String| {
            let measure = Measure::named(&table.as_ref()?.model, name)?;
            measure.lacks_rate().map(|_| name.clone())
        };
        let fields = plan.schema().fields().iter();
        return Ok(fields.map(|field| Names::from_iter(metric_of(field.name()))).collect());
    }
    let mut below = Vec::new();
    for input in plan.inputs() {
        below.push(trace(input, reaggregated)?);
    }
    let calls = match plan {
        LogicalPlan::Aggregate(aggregate) if !is_read(plan) => &aggregate.aggr_expr[..],
        LogicalPlan::Window(window) => &window.window_expr[..],
        _ => &[],
    };
    for argument in calls.iter().flat_map(aggregated) {
        reaggregated.extend(read(argument, plan, &below)?);
    }
    let mut columns = Vec::new();
    for at in 0..plan.schema().fields().len() {
        let mut names = Names::new();
        for source in sources(plan, at) {
            names.extend(match source {
                Source::Computed(expr) => read(expr, plan, &below)?,
                Source::Input(input, at) => column(&below, input, at),
                Source::Unnested(at) => column(&below, 0, at),
            });
        }
        columns.push(names);
    }
    Ok(columns)
}

fn column(below: &[Vec<Names>], input: usize, at: usize) -> Names {
    below.get(input).and_then(|columns| columns.get(at)).cloned().unwrap_or_default()
}

/// Returns the arguments of a call that would hide a null among them.
fn aggregated(call: &Expr) -> &[Expr] {
    let keeps_nulls = |name: &str| matches!(name, "count" | "array_agg");
    match unaliased(call) {
        Expr::AggregateFunction(call) if !keeps_nulls(call.func.name()) => &call.params.args,
        Expr::WindowFunction(call) => match &call.fun {
            WindowFunctionDefinition::AggregateUDF(of) if !keeps_nulls(of.name()) => {
                &call.params.args
            }
            _ => &[],
        },
        _ => &[],
    }
}

/// Returns the metrics that an expression of a node reads, other than through `plain`.
fn read(expr: &Expr, plan: &LogicalPlan, below: &[Vec<Names>]) -> DfResult<Names> {
    let mut names = Names::new();
    expr.apply(|part| {
        match part {
            Expr::ScalarFunction(call) if call.name() == PLAIN => {
                return Ok(TreeNodeRecursion::Jump);
            }
            Expr::Column(name) => {
                for (input, of) in plan.inputs().into_iter().enumerate() {
                    let at = of.schema().maybe_index_of_column(name);
                    names.extend(at.into_iter().flat_map(|at| column(below, input, at)));
                }
            }
            _ => {}
        }
        Ok(TreeNodeRecursion::Continue)
    })?;
    Ok(names)
}
