//! The first layer: scans of stored files, operators, memory and result streams.
//!
//! It works on snapshots and physical plans, and knows nothing of names, users or SQL text.

pub(crate) mod cluster;
pub(crate) mod cpu_meter;
pub(crate) mod failure;
pub(crate) mod joins;
pub(crate) mod kernels;
pub(crate) mod log;
pub(crate) mod memory;
pub(crate) mod opaque;
pub(crate) mod pausing;
pub(crate) mod small;
pub(crate) mod statistics;
pub(crate) mod stream;
pub(crate) mod table;
mod top_rows;
pub(crate) mod verify;

use std::sync::Arc;

use datafusion::error::Result as DfResult;
use datafusion::execution::SessionState;
use datafusion::logical_expr::LogicalPlan;
use datafusion::physical_optimizer::PhysicalOptimizerRule;
use datafusion::physical_plan::ExecutionPlan;

pub(crate) type Plan = Arc<dyn ExecutionPlan>;
type Rule = Arc<dyn PhysicalOptimizerRule + Send + Sync>;

/// Returns the physical optimizer rules for a tenant with `memory` bytes.
pub(crate) fn physical_rules(memory: usize) -> Vec<Rule> {
    let mut rules = joins::with_rules(lakewright_sql::rules::physical(), memory);
    let pushdown = rules.iter().position(|rule| rule.name() == "FilterPushdown").unwrap_or(0);
    rules.insert(pushdown, Arc::new(top_rows::FilterTopRows));
    rules.into_iter().map(small::UnlessLookup::wrap).collect()
}

/// Creates the physical plan of an optimized logical plan.
pub(crate) async fn physical_plan(plan: &LogicalPlan, state: &SessionState) -> DfResult<Plan> {
    state.query_planner().create_physical_plan(plan, state).await
}
