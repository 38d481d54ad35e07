//! Makes a subquery call `setval` even if no outer query uses the result.
//!
//! ```text
//! Before: SELECT count(*) FROM (SELECT setval('s', 30)) q
//! After:  SELECT count(*) FROM <Effects (SELECT setval('s', 30))> q
//! ```

use std::fmt;
use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TransformedResult as _, TreeNode as _};
use datafusion::common::{DFSchemaRef, internal_err};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, Extension, LogicalPlan, UserDefinedLogicalNodeCore};

use crate::walk::RewritePlan as _;

/// Passes its input on, and needs all its columns, so that the optimizer removes none.
#[derive(Debug, PartialEq, Eq, PartialOrd, Hash)]
pub(super) struct Effects(LogicalPlan);

impl UserDefinedLogicalNodeCore for Effects {
    fn name(&self) -> &'static str {
        "Effects"
    }

    fn inputs(&self) -> Vec<&LogicalPlan> {
        vec![&self.0]
    }

    fn schema(&self) -> &DFSchemaRef {
        self.0.schema()
    }

    fn expressions(&self) -> Vec<Expr> {
        Vec::new()
    }

    fn necessary_children_exprs(&self, _: &[usize]) -> Option<Vec<Vec<usize>>> {
        Some(vec![(0..self.0.schema().fields().len()).collect()])
    }

    fn supports_limit_pushdown(&self) -> bool {
        true
    }

    fn fmt_for_explain(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Effects")
    }

    fn with_exprs_and_inputs(&self, _: Vec<Expr>, mut inputs: Vec<LogicalPlan>) -> DfResult<Self> {
        inputs
            .pop()
            .map_or_else(|| internal_err!("Effects requires an input"), |input| Ok(Self(input)))
    }
}

/// Marks the select lists that have an effect.
pub(crate) fn keep(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    let is_assignment =
        |expr: &Expr| Ok(matches!(expr, Expr::ScalarFunction(call) if call.name() == "setval"));
    let has_effect = |expr: &Expr| expr.exists(is_assignment).unwrap_or(false);
    plan.rewrite_all_up(|node| {
        Ok(match &node {
            LogicalPlan::Projection(select) if select.expr.iter().any(has_effect) => {
                let node = Arc::new(Effects(node));
                Transformed::yes(LogicalPlan::Extension(Extension { node }))
            }
            _ => Transformed::no(node),
        })
    })
    .data()
}
