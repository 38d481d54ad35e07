//! Qualifies the columns that a projection reads.
//!
//! `UNION BY NAME` selects its inputs' columns without a qualifier. A condition that is pushed down
//! through it is then applied to another table's column of the same name.
//!
//! ```text
//! Before: Projection(x) of Projection(b.x) of Join(a, b)
//! After:  Projection(b.x AS x) of Projection(b.x) of Join(a, b)
//! ```

use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::{Transformed, TreeNode as _};
use datafusion::common::{Column, DFSchema};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::expr_rewriter::NamePreserver;
use datafusion::logical_expr::{Expr, LogicalPlan};
use datafusion::optimizer::AnalyzerRule;

use super::Rewritten;
use crate::walk::RewritePlan as _;

#[derive(Debug)]
pub(super) struct QualifiedColumns;

impl AnalyzerRule for QualifiedColumns {
    fn name(&self) -> &'static str {
        "qualified_columns"
    }

    fn analyze(&self, plan: LogicalPlan, _: &ConfigOptions) -> DfResult<LogicalPlan> {
        Ok(plan.rewrite_all_up(qualify)?.data)
    }
}

fn qualify(plan: LogicalPlan) -> Rewritten {
    let LogicalPlan::Projection(mut projection) = plan else { return Ok(Transformed::no(plan)) };
    let input = projection.input.schema();
    let mut is_changed = false;
    for expr in &mut projection.expr {
        if !expr.exists(|part| Ok(qualified(part, input).is_some()))? {
            continue;
        }
        let name = NamePreserver::new_for_projection().save(expr);
        let rewritten = std::mem::take(expr).transform_up(|part| {
            Ok(qualified(&part, input).map_or(Transformed::no(part), Transformed::yes))
        })?;
        *expr = name.restore(rewritten.data);
        is_changed = true;
    }
    Ok(Transformed::new_transformed(LogicalPlan::Projection(projection), is_changed))
}

/// Returns the qualified form of a column that lacks its qualifier.
fn qualified(expr: &Expr, input: &DFSchema) -> Option<Expr> {
    let Expr::Column(Column { relation: None, name, .. }) = expr else { return None };
    let (table, _) = input.qualified_field_with_unqualified_name(name).ok()?;
    Some(Expr::Column(Column::new(Some(table?.clone()), name)))
}
