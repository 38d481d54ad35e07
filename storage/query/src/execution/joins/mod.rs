//! Physical join planning: the order of joins, their build sides, key filters and spilling.

mod blocks;
mod key_filter;
mod key_pushdown;
mod nested_loop;
mod order;
mod partitions;
mod spilling;

use std::sync::Arc;

use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::{
    Transformed, TransformedResult as _, TreeNode as _, TreeNodeRecursion,
};
use datafusion::error::Result as DfResult;
use datafusion::physical_optimizer::PhysicalOptimizerRule;
use datafusion::physical_plan::ExecutionPlan;
use datafusion::physical_plan::joins::{HashJoinExec, PartitionMode};
use datafusion::physical_plan::recursive_query::RecursiveQueryExec;

use crate::execution::statistics::{Estimate, Estimator};

pub(crate) use blocks::{Batches, Once};
pub(crate) use key_filter::{JoinKeysExec, Role, SharedKeys};
pub(crate) use nested_loop::with_blocks;
pub(crate) use spilling::SpillingJoinExec;

type Plan = Arc<dyn ExecutionPlan>;
type Rule = Arc<dyn PhysicalOptimizerRule + Send + Sync>;

/// Queries whose tables are all smaller are not worth estimating.
const MIN_ROWS: f64 = 5_000.0;
/// The bytes that a hash table needs per row, in addition to the row.
const HASH_ENTRY: usize = 48;
/// One core builds a shared hash table, so larger ones are partitioned.
const MAX_SHARED_ROWS: f64 = 2_000_000.0;
/// A shared hash table cannot spill, so it may use only this fraction of the tenant's memory.
const SHARED_MEMORY: f64 = 1.0 / 16.0;

/// Adds the join rules for a tenant with `memory` bytes.
pub(crate) fn with_rules(mut rules: Vec<Rule>, memory: usize) -> Vec<Rule> {
    let mut add_after = |name: &str, rule: Rule| {
        let at = rules.iter().position(|r| r.name() == name).map_or(0, |at| at + 1);
        rules.insert(at, rule);
    };
    add_after("join_selection", Arc::new(PlanJoins { memory }));
    // Only DataFusion's own joins get co-partitioned inputs. Sorts are placed later, because a join
    // that spills does not preserve row order.
    add_after("EnforceDistribution", Arc::new(SpillJoins { memory }));
    rules.push(Arc::new(key_pushdown::PushDownKeys));
    // Must be last, because other rules would rebuild the join that it wraps.
    rules.push(Arc::new(nested_loop::SpillLoops));
    rules
}

/// Adds key filters to a plan that was optimized without dynamic filters.
pub(crate) fn push_down_keys(plan: Plan, config: &ConfigOptions) -> DfResult<Plan> {
    key_pushdown::PushDownKeys.optimize(plan, config)
}

/// Rewrites a plan from the top. Recursive queries run their joins repeatedly and are left as is.
fn rewrite(plan: Plan, mut f: impl FnMut(&Plan) -> DfResult<Option<Plan>>) -> DfResult<Plan> {
    let step = |node: Plan| {
        if node.is::<RecursiveQueryExec>() {
            return Ok(Transformed::new(node, false, TreeNodeRecursion::Jump));
        }
        Ok(f(&node)?.map_or(Transformed::no(node), Transformed::yes))
    };
    plan.transform_down(step).data()
}

/// Orders inner joins, and chooses the build side and mode of each hash join.
#[derive(Debug)]
struct PlanJoins {
    memory: usize,
}

impl PhysicalOptimizerRule for PlanJoins {
    fn name(&self) -> &'static str {
        "plan_joins"
    }

    fn schema_check(&self) -> bool {
        false
    }

    fn optimize(&self, plan: Plan, config: &ConfigOptions) -> DfResult<Plan> {
        let mut estimator = Estimator::default();
        let is_large = |node: &Plan| {
            Ok(node.children().is_empty() && estimator.estimate(node).rows >= MIN_ROWS)
        };
        if !(config.optimizer.join_reordering
            && plan.exists(|node| Ok(node.is::<HashJoinExec>()))?
            && plan.exists(is_large)?)
        {
            return Ok(plan);
        }
        let plan = order::reorder(plan, &mut estimator)?;
        rewrite(plan, |node| {
            let join = node.downcast_ref::<HashJoinExec>().filter(|join| !join.null_aware);
            let Some(join) = join else { return Ok(None) };
            let left = estimator.estimate(&join.left);
            let right = estimator.estimate(&join.right);
            let bytes = |side: &Estimate| side.rows * (side.width() + HASH_ENTRY as f64);
            let swaps = bytes(&right) < bytes(&left) && join.join_type.supports_swap();
            let build = if swaps { &right } else { &left };
            let is_shared = config.execution.target_partitions == 1
                || build.rows < MAX_SHARED_ROWS
                    && bytes(build) < self.memory as f64 * SHARED_MEMORY;
            let mode =
                if is_shared { PartitionMode::CollectLeft } else { PartitionMode::Partitioned };
            match swaps {
                true => swapped(join, mode).map(Some),
                false => join.builder().with_partition_mode(mode).build_exec().map(Some),
            }
        })
    }
}

/// Returns a hash join with the inputs exchanged and the same output columns.
fn swapped(join: &HashJoinExec, mode: PartitionMode) -> DfResult<Plan> {
    // Without a projection of its own, the join would be wrapped in one.
    join.with_projection(Some((0..join.schema().fields().len()).collect()))?.swap_inputs(mode)
}

/// Lets partitioned hash joins spill, and all hash joins in a query that runs on one core.
#[derive(Debug)]
struct SpillJoins {
    memory: usize,
}

impl PhysicalOptimizerRule for SpillJoins {
    fn name(&self) -> &'static str {
        "spill_joins"
    }

    fn schema_check(&self) -> bool {
        false
    }

    fn optimize(&self, plan: Plan, config: &ConfigOptions) -> DfResult<Plan> {
        let partitions = config.execution.target_partitions.max(1);
        let spills =
            |join: &&HashJoinExec| join.mode == PartitionMode::Partitioned || partitions == 1;
        let mut joins = 0;
        plan.apply(|node| {
            joins += usize::from(node.downcast_ref::<HashJoinExec>().filter(spills).is_some());
            Ok(TreeNodeRecursion::Continue)
        })?;
        // Half of the memory remains for sorts and aggregates.
        let Some(limit) = (self.memory / 2).checked_div(joins * partitions) else {
            return Ok(plan);
        };
        rewrite(plan, |node| {
            let join = node.downcast_ref::<HashJoinExec>().filter(spills);
            join.map(|join| SpillingJoinExec::replace(join, limit)).transpose()
        })
    }
}
