//! PostgreSQL semantics for literals, arithmetic and windows.
//!
//! [`parse`] and [`rewrite`] work on the statement. Two analyzer rules surround DataFusion's type
//! coercion: the first sees only the casts that the user wrote, and the second sees final types.

mod call_names;
mod dates;
mod expressions;
pub(crate) mod numbers;
mod operators;
mod patterns;
mod precision;
mod quoted;
mod row_count;
mod tokens;
pub(crate) mod windows;

use std::ops::ControlFlow;
use std::sync::Arc;

use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::TreeNode as _;
use datafusion::error::Result as DfResult;
use datafusion::execution::{FunctionRegistry as _, SessionState};
use datafusion::logical_expr::expr_rewriter::FunctionRewrite as _;
use datafusion::logical_expr::{LogicalPlan, ScalarUDF};
use datafusion::optimizer::AnalyzerRule;
use datafusion::sql::sqlparser::ast::Statement;

use crate::functions::rounding::RoundIntegerCasts;
use crate::walk::{visit_expressions_mut, Rewrite as _, RewritePlan as _};
use expressions::rewrite_expressions;
pub use tokens::parse;

/// Adds the expression planners to a session.
pub fn register(state: &mut SessionState) -> DfResult<()> {
    state.register_expr_planner(Arc::new(quoted::QuotedOperands))
}

/// Returns the functions that only rewrites can call.
pub(crate) fn unregistered() -> impl Iterator<Item = ScalarUDF> {
    numbers::kernels::all().chain(dates::functions())
}

/// Resolves precedence, named windows and literals. Must precede [`crate::normalize`].
pub fn rewrite(statement: &mut Statement) -> DfResult<()> {
    let _: ControlFlow<()> = visit_expressions_mut(statement, |expr| {
        operators::regroup(expr);
        ControlFlow::Continue(())
    });
    windows::named::inline(statement)?;
    call_names::resolve(statement);
    row_count::mark(statement);
    numbers::literals::keep_digits(statement);
    let _: ControlFlow<()> = visit_expressions_mut(statement, |expr| {
        quoted::decode_bytes(expr);
        quoted::pair_with_sibling(expr);
        ControlFlow::Continue(())
    });
    Ok(())
}

/// The rule that runs directly before type coercion.
#[derive(Debug)]
pub(crate) struct BeforeCoercion;

impl AnalyzerRule for BeforeCoercion {
    fn name(&self) -> &'static str {
        "before_coercion"
    }

    fn analyze(&self, plan: LogicalPlan, _: &ConfigOptions) -> DfResult<LogicalPlan> {
        let node = |plan: LogicalPlan| {
            let is_values = matches!(plan, LogicalPlan::Values(_));
            let inputs: Vec<LogicalPlan> = plan.inputs().into_iter().cloned().collect();
            let plan = rewrite_expressions(plan, |expr, schema| {
                expr.rewrite_up(|expr| {
                    quoted::resolve(expr, schema)
                        .transform_data(|expr| Ok(precision::widen(expr, schema)))?
                        .transform_data(|expr| Ok(dates::rewrite(expr, schema)))?
                        .transform_data(|expr| {
                            Ok(dates::direction::correct(expr, schema, &inputs))
                        })?
                        .transform_data(|expr| Ok(numbers::origin::mark_cast(expr, is_values)))?
                        .transform_data(|expr| Ok(numbers::negate_signed(expr, schema)))?
                        .transform_data(|expr| Ok(numbers::ranks::divide(expr, schema, &inputs)))?
                        .transform_data(|expr| Ok(patterns::rewrite(expr)))?
                        .transform_data(|expr| windows::prepare(expr, schema))
                })
            })?;
            plan.transform_data(quoted::resolve_union)?
                .transform_data(precision::widen_inputs)?
                .transform_data(row_count::resolve)
        };
        plan.rewrite_all_up(node).map(|plan| plan.data)
    }
}

/// The rule that runs directly after type coercion. It changes no types.
#[derive(Debug)]
pub(crate) struct AfterCoercion;

impl AnalyzerRule for AfterCoercion {
    fn name(&self) -> &'static str {
        "after_coercion"
    }

    fn analyze(&self, plan: LogicalPlan, config: &ConfigOptions) -> DfResult<LogicalPlan> {
        let casts = RoundIntegerCasts::default();
        // Top-down, because a node reads the marks on the casts below it.
        let node = |plan: LogicalPlan| {
            let inputs: Vec<LogicalPlan> = plan.inputs().into_iter().cloned().collect();
            rewrite_expressions(plan, |expr, schema| {
                expr.transform_down_up(
                    |expr| Ok(numbers::rewrite_floats(expr, schema, &inputs)),
                    |expr| {
                        numbers::round_decimals(expr, schema)
                            .transform_data(numbers::correct_aggregate)?
                            .transform_data(|expr| casts.rewrite(expr, schema, config))?
                            .transform_data(|expr| windows::choose_evaluator(expr, schema))
                    },
                )
            })
        };
        plan.rewrite_all_down(node).map(|plan| plan.data)
    }
}
