//! Recognizes the operators whose result depends on the order in which rows reach them.

use datafusion::common::DFSchema;
use datafusion::logical_expr::{
    Distinct, Expr, ExprSchemable as _, LogicalPlan, WindowFrameUnits, WindowFunctionDefinition,
};

/// Returns whether two executions of one node can return different rows for the same set of rows.
pub(super) fn depends_on_input_order(node: &LogicalPlan) -> bool {
    let (calls, input) = match node {
        LogicalPlan::Limit(_) | LogicalPlan::Distinct(Distinct::On(_)) => return true,
        LogicalPlan::Aggregate(node) => (&node.aggr_expr, &node.input),
        LogicalPlan::Window(node) => (&node.window_expr, &node.input),
        _ => return false,
    };
    !calls.iter().all(|call| is_repeatable(call, input.schema()))
}

fn is_repeatable(call: &Expr, schema: &DFSchema) -> bool {
    match call {
        Expr::Alias(alias) => is_repeatable(&alias.expr, schema),
        Expr::AggregateFunction(call) => ignores_order(call.func.name(), &call.params.args, schema),
        Expr::WindowFunction(call) => {
            let frame = &call.params.window_frame;
            let includes_peers = frame.units != WindowFrameUnits::Rows
                || (frame.start_bound.is_unbounded() && frame.end_bound.is_unbounded());
            (includes_peers || matches!(call.fun, WindowFunctionDefinition::WindowUDF(_)))
                && ignores_order(call.fun.name(), &call.params.args, schema)
        }
        _ => false,
    }
}

fn ignores_order(function: &str, args: &[Expr], schema: &DFSchema) -> bool {
    match function {
        "count" | "min" | "max" | "bool_and" | "bool_or" | "grouping" => true,
        // Floating-point addition rounds differently in another order.
        "sum" | "avg" => {
            args.iter().all(|arg| arg.get_type(schema).is_ok_and(|t| !t.is_floating()))
        }
        other => super::order::RANKS.contains(&other),
    }
}
