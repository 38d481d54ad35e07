//! Gives every input of a union the union's column names.
//!
//! DataFusion renames only the inputs that are projections. When it then removes an empty input or
//! flattens nested unions, it selects columns by name, which swaps them or fails.
//!
//! ```text
//! Before: Union(a, b) of Scan(a, b) and Scan(b, a)
//! After:  Union(a, b) of Scan(a, b) and Projection(b AS a, a AS b)
//! ```

use std::sync::Arc;

use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::Transformed;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlan, Projection};
use datafusion::optimizer::AnalyzerRule;

use super::Rewritten;
use crate::walk::RewritePlan as _;

/// Must run after type coercion, which renames the projections.
#[derive(Debug)]
pub(super) struct UnionColumns;

impl AnalyzerRule for UnionColumns {
    fn name(&self) -> &'static str {
        "union_columns"
    }

    fn analyze(&self, plan: LogicalPlan, _: &ConfigOptions) -> DfResult<LogicalPlan> {
        Ok(plan.rewrite_all_up(rename_inputs)?.data)
    }
}

fn rename_inputs(plan: LogicalPlan) -> Rewritten {
    let LogicalPlan::Union(mut union) = plan else { return Ok(Transformed::no(plan)) };
    let mut is_renamed = false;
    for input in &mut union.inputs {
        let columns = input.schema().columns().into_iter().zip(union.schema.columns());
        if columns.clone().all(|(from, to)| from.name == to.name) {
            continue;
        }
        let renamed = columns
            .map(|(from, to)| Expr::Column(from).alias_qualified(to.relation, to.name))
            .collect();
        let projection = Projection::try_new(renamed, Arc::clone(input))?;
        *input = Arc::new(LogicalPlan::Projection(projection));
        is_renamed = true;
    }
    Ok(Transformed::new_transformed(LogicalPlan::Union(union), is_renamed))
}
