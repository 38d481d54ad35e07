//! Evaluates sequence functions row by row if one reads the value that another takes.
//!
//! An operator evaluates one expression for a whole batch before the next, so `currval` would
//! return the last row's `nextval` for every row.

use std::fmt;
use std::sync::Arc;

use arrow_array::RecordBatch;
use datafusion::common::config::ConfigOptions;
use datafusion::common::internal_err;
use datafusion::common::tree_node::{Transformed, TreeNode as _, TreeNodeRecursion};
use datafusion::error::Result as DfResult;
use datafusion::execution::{SendableRecordBatchStream, TaskContext};
use datafusion::logical_expr::{Expr, LogicalPlan};
use datafusion::physical_expr::expressions::Literal;
use datafusion::physical_expr::{PhysicalExprRef, ScalarFunctionExpr};
use datafusion::physical_optimizer::PhysicalOptimizerRule;
use datafusion::physical_plan::filter::FilterExec;
use datafusion::physical_plan::projection::ProjectionExec;
use datafusion::physical_plan::stream::RecordBatchStreamAdapter;
use datafusion::physical_plan::{
    DisplayAs, DisplayFormatType, Distribution, ExecutionPlan, PlanProperties,
};
use futures::{TryStreamExt as _, stream};

use super::sequences::{CHANGERS, READERS, find_sequence};
use crate::execution::Plan;
use crate::relations::client::session_settings::SessionExtension;

/// Returns whether a plan calls `currval` or `lastval`. Its rows must then be computed on one core.
pub(crate) fn reads_sequence(plan: &LogicalPlan) -> DfResult<bool> {
    let reads = |e: &Expr| matches!(e, Expr::ScalarFunction(f) if READERS.contains(&f.name()));
    let mut is_found = false;
    plan.apply_with_subqueries(|node| {
        node.apply_expressions(|expr| {
            is_found |= expr.exists(|e| Ok(reads(e)))?;
            Ok(TreeNodeRecursion::Continue)
        })
    })?;
    Ok(is_found)
}

/// A call of a sequence function.
struct Call {
    is_reader: bool,
    /// The sequence's ID, if the argument is a constant.
    sequence: Option<String>,
}

impl Call {
    fn of(expr: &PhysicalExprRef, config: &ConfigOptions) -> Option<Self> {
        let call = expr.downcast_ref::<ScalarFunctionExpr>()?;
        let is_reader = READERS.contains(&call.name());
        let sequence = || {
            let name = call.args().first()?.downcast_ref::<Literal>()?.value().try_as_str()??;
            let SessionExtension(scope) = config.extensions.get::<SessionExtension>()?;
            let views = scope.saved_views().ok()?;
            Some(find_sequence(scope, &views, name).ok()?.sequence.id)
        };
        (is_reader || CHANGERS.contains(&call.name()))
            .then(|| Self { is_reader, sequence: sequence() })
    }

    /// Returns whether this call may return a value that the other sets.
    fn depends_on(&self, other: &Self) -> bool {
        let both = self.sequence.as_ref().zip(other.sequence.as_ref());
        self.is_reader && !other.is_reader && both.is_none_or(|(this, other)| this == other)
    }
}

/// Returns the calls that an operator evaluates.
fn calls_of(node: &Plan, config: &ConfigOptions) -> DfResult<Vec<Call>> {
    let mut expressions = Vec::new();
    if let Some(projection) = node.downcast_ref::<ProjectionExec>() {
        expressions.extend(projection.expr().iter().map(|item| &item.expr));
    } else if let Some(filter) = node.downcast_ref::<FilterExec>() {
        expressions.push(filter.predicate());
    }
    let mut calls = Vec::new();
    for expression in expressions {
        expression.apply(|part| {
            calls.extend(Call::of(part, config));
            Ok(TreeNodeRecursion::Continue)
        })?;
    }
    Ok(calls)
}

/// Passes single rows to the operators that call sequence functions. It must be the first rule,
/// because later ones move expressions into scans and joins.
#[derive(Debug)]
pub(crate) struct SequencesByRow;

impl PhysicalOptimizerRule for SequencesByRow {
    fn name(&self) -> &'static str {
        "sequences_by_row"
    }

    fn schema_check(&self) -> bool {
        true
    }

    fn optimize(&self, plan: Plan, config: &ConfigOptions) -> DfResult<Plan> {
        let mut calls = Vec::new();
        plan.apply(|node| {
            calls.extend(calls_of(node, config)?);
            Ok(TreeNodeRecursion::Continue)
        })?;
        if !calls.iter().any(|call| calls.iter().any(|other| call.depends_on(other))) {
            return Ok(plan);
        }
        let rewritten = plan.transform_up(|node| {
            if calls_of(&node, config)?.is_empty() {
                return Ok(Transformed::no(node));
            }
            let split =
                |input: &Plan| -> Plan { Arc::new(SingleRows { input: Arc::clone(input) }) };
            let inputs = node.children().into_iter().map(split).collect();
            node.with_new_children(inputs).map(Transformed::yes)
        })?;
        Ok(rewritten.data)
    }
}

/// Passes on each row as a batch of its own.
#[derive(Debug)]
struct SingleRows {
    input: Plan,
}

impl DisplayAs for SingleRows {
    fn fmt_as(&self, _: DisplayFormatType, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl ExecutionPlan for SingleRows {
    fn name(&self) -> &'static str {
        "SingleRowsExec"
    }

    fn properties(&self) -> &Arc<PlanProperties> {
        self.input.properties()
    }

    fn required_input_distribution(&self) -> Vec<Distribution> {
        vec![Distribution::SinglePartition]
    }

    fn maintains_input_order(&self) -> Vec<bool> {
        vec![true]
    }

    fn children(&self) -> Vec<&Plan> {
        vec![&self.input]
    }

    fn with_new_children(self: Arc<Self>, children: Vec<Plan>) -> DfResult<Plan> {
        match <[_; 1]>::try_from(children) {
            Ok([input]) => Ok(Arc::new(Self { input })),
            Err(_) => internal_err!("SingleRowsExec requires exactly one child"),
        }
    }

    fn execute(
        &self,
        partition: usize,
        context: Arc<TaskContext>,
    ) -> DfResult<SendableRecordBatchStream> {
        let split = |batch: RecordBatch| {
            stream::iter((0..batch.num_rows()).map(move |row| DfResult::Ok(batch.slice(row, 1))))
        };
        let rows = self.input.execute(partition, context)?.map_ok(split).try_flatten();
        Ok(Box::pin(RecordBatchStreamAdapter::new(self.input.schema(), rows)))
    }
}
