//! Keeps all columns of a recursive query (#22476).
//!
//! DataFusion removes those that the outer query does not use, even if the recursion reads them or
//! `UNION` compares them. It leaves a recursive query alone if it contains an aliased subquery.
//!
//! ```text
//! Before: WITH RECURSIVE r AS (SELECT a, b FROM t UNION …)
//! After:  WITH RECURSIVE r AS (SELECT * FROM (SELECT a, b FROM t) AS <alias> UNION …)
//! ```

use std::sync::Arc;

use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::Transformed;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Expr, LogicalPlan, Projection, SubqueryAlias};
use datafusion::optimizer::AnalyzerRule;

use crate::walk::RewritePlan as _;

/// Wraps the first term of each recursive query in an aliased subquery.
#[derive(Debug)]
pub(crate) struct RecursiveColumns;

impl AnalyzerRule for RecursiveColumns {
    fn name(&self) -> &'static str {
        "recursive_columns"
    }

    fn analyze(&self, plan: LogicalPlan, _: &ConfigOptions) -> DfResult<LogicalPlan> {
        plan.rewrite_all_up(wrap).map(|plan| plan.data)
    }
}

fn wrap(plan: LogicalPlan) -> DfResult<Transformed<LogicalPlan>> {
    let LogicalPlan::RecursiveQuery(mut query) = plan else { return Ok(Transformed::no(plan)) };
    let first = SubqueryAlias::try_new(Arc::clone(&query.static_term), "__first_term")?;
    let mut columns = Vec::new();
    for (new, (table, field)) in first.schema.iter().zip(query.static_term.schema().iter()) {
        columns.push(Expr::from(new).alias_qualified(table.cloned(), field.name()));
    }
    let first = Projection::try_new(columns, Arc::new(LogicalPlan::SubqueryAlias(first)))?;
    query.static_term = Arc::new(LogicalPlan::Projection(first));
    Ok(Transformed::yes(LogicalPlan::RecursiveQuery(query)))
}
