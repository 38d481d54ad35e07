//! Filters the scans below a join's probe side by the keys of its build side, so that the
//! aggregates and joins in between skip rows that cannot match.
//!
//! DataFusion's dynamic filters remove single rows only inside the Parquet decoder, which most
//! scans avoid.
//!
//! ```text
//! Before: customer JOIN Aggregate(Scan sale)
//! After:  customer JOIN Aggregate(<filter by the customers' keys>(Scan sale))
//! ```

use std::sync::Arc;

use arrow_schema::DataType;
use datafusion::common::config::ConfigOptions;
use datafusion::common::{JoinType, NullEquality};
use datafusion::error::Result as DfResult;
use datafusion::physical_expr::PhysicalExprRef;
use datafusion::physical_expr::expressions::Column;
use datafusion::physical_optimizer::PhysicalOptimizerRule;
use datafusion::physical_plan::aggregates::AggregateExec;
use datafusion::physical_plan::coalesce_partitions::CoalescePartitionsExec;
use datafusion::physical_plan::coop::CooperativeExec;
use datafusion::physical_plan::filter::FilterExec;
use datafusion::physical_plan::joins::{HashJoinExec, PartitionMode};
use datafusion::physical_plan::projection::ProjectionExec;
use datafusion::physical_plan::repartition::RepartitionExec;
use datafusion::physical_plan::{ExecutionPlanProperties as _, with_new_children_if_necessary};
use lakewright_sql::upstream::Barrier;

use super::key_filter::{JoinKeysExec, Role, SharedKeys};
use super::spilling::SpillingJoinExec;
use super::{MIN_ROWS, Plan, rewrite};
use crate::execution::statistics::Estimator;

/// The bounds of a bitmap in 64-bit words: 8 KiB and 1 MiB.
const WORDS: (usize, usize) = (1 << 10, 1 << 17);

#[derive(Debug)]
pub(super) struct PushDownKeys;

impl PhysicalOptimizerRule for PushDownKeys {
    fn name(&self) -> &'static str {
        "push_down_join_keys"
    }

    fn schema_check(&self) -> bool {
        false
    }

    fn optimize(&self, plan: Plan, config: &ConfigOptions) -> DfResult<Plan> {
        if !config.optimizer.enable_join_dynamic_filter_pushdown {
            return Ok(plan);
        }
        let mut estimator = Estimator::default();
        rewrite(plan, |node| {
            let join = as_hash_join(node).filter(|j| ignores_unmatched_probes(j));
            let Some(join) = join else { return Ok(None) };
            let mut build = Arc::clone(&join.left);
            let mut probe = Arc::clone(&join.right);
            let build_rows = estimator.estimate(&build).rows;
            let words = (build_rows as usize).clamp(WORDS.0, WORDS.1).next_power_of_two();
            // A bitmap cannot spill, so it must be small next to the join's own memory.
            let spilling = node.downcast_ref::<SpillingJoinExec>();
            if spilling.is_some_and(|join| words * size_of::<u64>() > join.limit / 16) {
                return Ok(None);
            }
            for [left, right] in key_columns(join) {
                let keys = SharedKeys::default();
                let filtered = push(&probe, right, &mut |input, column| {
                    let estimate = estimator.estimate(input);
                    let distinct = estimate.columns[column].distinct.unwrap_or(estimate.rows);
                    let role = Role::Filter { distinct };
                    (estimate.rows >= MIN_ROWS.max(build_rows))
                        .then(|| JoinKeysExec::plan(input, column, role, &keys))
                })?;
                if !Arc::ptr_eq(&filtered, &probe) {
                    build = JoinKeysExec::plan(&build, left, Role::Collect { words }, &keys);
                    probe = filtered;
                }
            }
            with_new_children_if_necessary(Arc::clone(node), vec![build, probe]).map(Some)
        })
    }
}

fn as_hash_join(plan: &Plan) -> Option<&HashJoinExec> {
    let spilling = plan.downcast_ref::<SpillingJoinExec>().map(|spilling| spilling.join.as_ref());
    plan.downcast_ref::<HashJoinExec>().or(spilling)
}

/// Returns whether a join reads one build partition, and no unmatched probe row affects its result.
fn ignores_unmatched_probes(join: &HashJoinExec) -> bool {
    use JoinType::{Inner, Left, LeftAnti, LeftSemi, RightSemi};
    matches!(join.join_type, Inner | Left | LeftAnti | LeftSemi | RightSemi)
        && join.mode == PartitionMode::CollectLeft
        && join.left.output_partitioning().partition_count() == 1
        && join.null_equality == NullEquality::NullEqualsNothing
        && !join.null_aware
}

fn index(expr: &PhysicalExprRef) -> Option<usize> {
    expr.downcast_ref::<Column>().map(Column::index)
}

/// Returns the pairs of key columns whose equal values have equal bytes.
fn key_columns(join: &HashJoinExec) -> Vec<[usize; 2]> {
    let left = join.left.schema();
    let right = join.right.schema();
    let pairs = join.on.iter().filter_map(|(l, r)| Some([index(l)?, index(r)?]));
    let is_exact = |[l, r]: &[usize; 2]| {
        let data_type = left.field(*l).data_type();
        data_type == right.field(*r).data_type()
            && (data_type.is_integer() || matches!(data_type, DataType::Utf8 | DataType::Date32))
    };
    pairs.filter(is_exact).collect()
}

/// Offers `filter` the lowest operators that produce a column.
fn push(
    plan: &Plan,
    column: usize,
    filter: &mut dyn FnMut(&Plan, usize) -> Option<Plan>,
) -> DfResult<Plan> {
    let Some(origins) = origins(plan, column) else {
        return Ok(filter(plan, column).unwrap_or_else(|| Arc::clone(plan)));
    };
    let mut children: Vec<Plan> = plan.children().into_iter().cloned().collect();
    for (child, column) in origins {
        children[child] = push(&children[child], column, filter)?;
    }
    with_new_children_if_necessary(Arc::clone(plan), children)
}

/// Returns the inputs and their columns where dropping the rows with one value drops exactly the
/// output rows that have this value in `column`.
fn origins(plan: &Plan, column: usize) -> Option<Vec<(usize, usize)>> {
    if plan.fetch().is_some() {
        return None;
    }
    let column = if let Some(join) = as_hash_join(plan) {
        return join_origins(join, join.projection.as_ref().map_or(column, |p| p[column]));
    } else if let Some(projection) = plan.downcast_ref::<ProjectionExec>() {
        index(&projection.expr()[column].expr)?
    } else if let Some(filter) = plan.downcast_ref::<FilterExec>() {
        filter.projection().as_ref().map_or(column, |p| p[column])
    } else if let Some(aggregate) = plan.downcast_ref::<AggregateExec>() {
        let groups = aggregate.group_expr();
        let is_plain = !groups.has_grouping_set() && aggregate.limit_options().is_none();
        index(&groups.expr().get(column).filter(|_| is_plain)?.0)?
    } else if plan.is::<RepartitionExec>()
        || plan.is::<CoalescePartitionsExec>()
        || plan.is::<CooperativeExec>()
        || plan.is::<JoinKeysExec>()
        || plan.is::<Barrier>()
    {
        column
    } else {
        return None;
    };
    Some(vec![(0, column)])
}

fn join_origins(join: &HashJoinExec, column: usize) -> Option<Vec<(usize, usize)>> {
    use JoinType::{Inner, Left, LeftAnti, LeftSemi, Right, RightAnti, RightSemi};
    let (side, column) =
        match (join.join_type, column.checked_sub(join.left.schema().fields().len())) {
            (RightSemi | RightAnti, _) => (1, column),
            (Inner | Left | LeftSemi | LeftAnti, None) => (0, column),
            (Inner | Right, Some(column)) => (1, column),
            _ => return None,
        };
    // Only where rows must match does a filter on one key column hold for the other.
    let must_match = matches!(join.join_type, Inner | LeftSemi | RightSemi);
    let pair = key_columns(join).into_iter().find(|pair| must_match && pair[side] == column);
    Some(pair.map_or(vec![(side, column)], |[left, right]| vec![(0, left), (1, right)]))
}
