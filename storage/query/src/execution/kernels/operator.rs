//! Inserts kernels into the filters, projections, aggregates and windows of a finished plan, and
//! delays the scans that a join's keys filter.

use std::fmt;
use std::sync::Arc;

use datafusion::common::tree_node::Transformed;
use datafusion::error::Result as DfResult;
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_expr::aggregate::AggregateFunctionExpr;
use datafusion::physical_plan::aggregates::{AggregateExec, AggregateMode, PhysicalGroupBy};
use datafusion::physical_plan::coalesce_partitions::CoalescePartitionsExec;
use datafusion::physical_plan::filter::{FilterExec, FilterExecBuilder};
use datafusion::physical_plan::metrics::{ExecutionPlanMetricsSet, MetricsSet};
use datafusion::physical_plan::projection::ProjectionExec;
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::{
    DisplayAs, DisplayFormatType, ExecutionPlan, InputOrderMode, PlanProperties,
};
use futures::{TryFutureExt as _, future};
use lakewright_sql::walk::Rewrite as _;

use super::windows::SortedWindow;
use super::{accelerate, grouping};
use crate::execution::Plan;
use crate::execution::joins::{JoinKeysExec, Role};

/// Returns a plan with the same rows and properties.
pub(crate) fn with_kernels(plan: Plan) -> DfResult<Plan> {
    let rewritten = plan.rewrite_up(|node| {
        Ok(match rebuilt(&node)?.filter(|operator| operator.schema() == node.schema()) {
            Some(operator) => {
                let properties = Arc::clone(node.properties());
                Transformed::yes(Rebuilt::plan(operator, properties))
            }
            None => Transformed::no(node),
        })
    });
    Ok(rewritten?.data)
}

fn rebuilt(node: &Plan) -> DfResult<Option<Plan>> {
    let [input] = node.children()[..] else { return Ok(None) };
    let mut is_changed = false;
    let mut convert = |expr: PhysicalExprRef| {
        let expr = accelerate(expr, &input.schema())?;
        is_changed |= expr.transformed;
        DfResult::Ok(expr.data)
    };
    let input = Arc::clone(input);
    if let Some(filter) = node.downcast_ref::<FilterExec>() {
        let predicate = convert(Arc::clone(filter.predicate()))?;
        if is_changed {
            let filter = FilterExecBuilder::from(filter).with_predicate(predicate);
            return Ok(Some(Arc::new(filter.build()?)));
        }
    } else if let Some(projection) = node.downcast_ref::<ProjectionExec>() {
        let columns = projection.projection_expr().clone().try_map_exprs(convert)?;
        if is_changed {
            return Ok(Some(Arc::new(ProjectionExec::try_new(columns.iter().cloned(), input)?)));
        }
    } else if let Some(aggregate) = node.downcast_ref().filter(|node| is_hashed(node)) {
        let mut keys = Vec::new();
        for (key, name) in aggregate.group_expr().expr() {
            keys.push((convert(Arc::clone(key))?, name.clone()));
        }
        let calls = accelerated_calls(aggregate)?;
        if is_changed {
            return Ok(Some(Arc::new(AggregateExec::try_new(
                *aggregate.mode(),
                PhysicalGroupBy::new_single(keys),
                calls.data,
                aggregate.filter_expr().to_vec(),
                input,
                aggregate.input_schema(),
            )?)));
        }
        if calls.transformed {
            return Ok(Some(Arc::new(aggregate.with_new_aggr_exprs(calls.data))));
        }
        return Ok(grouping::accepts(aggregate).then(|| Arc::clone(node)));
    } else if node.is::<CoalescePartitionsExec>() && has_key_filter(&input) {
        return Ok(Some(Arc::clone(node)));
    }
    Ok(SortedWindow::replacing(node))
}

/// Inserts kernels into the arguments of an aggregate that reads rows rather than partial states.
fn accelerated_calls(
    aggregate: &AggregateExec,
) -> DfResult<Transformed<Vec<Arc<AggregateFunctionExpr>>>> {
    use AggregateMode::{Partial, Single, SinglePartitioned};
    let reads_rows = matches!(aggregate.mode(), Partial | Single | SinglePartitioned);
    let mut calls = Transformed::no(aggregate.aggr_expr().to_vec());
    for call in &mut calls.data {
        if !(reads_rows && grouping::FUNCTIONS.contains(&call.fun().name())) {
            continue;
        }
        let Ok([argument]) = <[PhysicalExprRef; 1]>::try_from(call.expressions()) else { continue };
        let argument = accelerate(argument, &aggregate.input().schema())?;
        if argument.transformed
            && let Some(faster) = call.with_new_expressions(vec![argument.data], Vec::new())
        {
            *call = Arc::new(faster);
            calls.transformed = true;
        }
    }
    Ok(calls)
}

fn has_key_filter(plan: &Plan) -> bool {
    plan.downcast_ref::<JoinKeysExec>().is_some_and(|keys| matches!(keys.role, Role::Filter { .. }))
        || plan.children().into_iter().any(has_key_filter)
}

/// Returns whether an aggregate relies on no order, which it would derive from its keys.
fn is_hashed(aggregate: &AggregateExec) -> bool {
    *aggregate.input_order_mode() == InputOrderMode::Linear
        && !aggregate.group_expr().has_grouping_set()
        && aggregate.limit_options().is_none()
        && aggregate.aggr_expr().iter().all(|call| call.order_bys().is_empty())
}

/// An operator with the properties of the one that it replaces. Its parents rely on orders and
/// constants that DataFusion cannot derive from a kernel.
#[derive(Debug)]
struct Rebuilt {
    operator: Plan,
    properties: Arc<PlanProperties>,
    /// The metrics of an aggregate that [`grouping`] runs.
    grouped: Option<ExecutionPlanMetricsSet>,
}

impl Rebuilt {
    fn plan(operator: Plan, properties: Arc<PlanProperties>) -> Plan {
        let is_grouped = (operator.downcast_ref::<AggregateExec>())
            .is_some_and(|aggregate| is_hashed(aggregate) && grouping::accepts(aggregate));
        let grouped = is_grouped.then(ExecutionPlanMetricsSet::new);
        Arc::new(Self { operator, properties, grouped })
    }
}

impl DisplayAs for Rebuilt {
    fn fmt_as(&self, format: DisplayFormatType, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.operator.fmt_as(format, f)
    }
}

impl ExecutionPlan for Rebuilt {
    fn name(&self) -> &str {
        self.operator.name()
    }

    fn properties(&self) -> &Arc<PlanProperties> {
        &self.properties
    }

    fn children(&self) -> Vec<&Plan> {
        self.operator.children()
    }

    fn with_new_children(self: Arc<Self>, children: Vec<Plan>) -> DfResult<Plan> {
        let operator = Arc::clone(&self.operator).with_new_children(children)?;
        Ok(Self::plan(operator, Arc::clone(&self.properties)))
    }

    fn metrics(&self) -> Option<MetricsSet> {
        match &self.grouped {
            Some(metrics) => Some(metrics.clone_inner()),
            None => self.operator.metrics(),
        }
    }

    fn execute(
        &self,
        partition: usize,
        context: Arc<TaskContext>,
    ) -> DfResult<SendableRecordBatchStream> {
        // This operator starts its inputs before it is polled. A key filter among them would then
        // run before the join above has read its keys, and would drop no row.
        if self.operator.is::<CoalescePartitionsExec>() {
            let operator = Arc::clone(&self.operator);
            let rows = future::lazy(move |_| operator.execute(partition, context));
            let rows = RecordBatchStreamAdapter::new(self.schema(), rows.try_flatten_stream());
            return Ok(Box::pin(rows));
        }
        match self.operator.downcast_ref::<AggregateExec>().zip(self.grouped.as_ref()) {
            Some((aggregate, metrics)) => grouping::execute(aggregate, partition, context, metrics),
            None => self.operator.execute(partition, context),
        }
    }
}
