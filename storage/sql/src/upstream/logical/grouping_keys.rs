//! Precomputes expression keys of grouping sets, as in `GROUP BY ROLLUP (qty + 1, region)`.
//!
//! Rules that rewrite an expression add an alias to preserve its name. An alias around a grouping
//! set would hide it from the planner (#25891).
//!
//! ```text
//! Before: FROM t GROUP BY ROLLUP (qty + 1, region)
//! After:  FROM (SELECT *, qty + 1 AS <key> FROM t) GROUP BY ROLLUP (<key>, region)
//! ```

use std::sync::Arc;

use datafusion::common::Column;
use datafusion::common::config::ConfigOptions;
use datafusion::common::tree_node::Transformed;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Aggregate, Expr, GroupingSet, LogicalPlan, Projection};
use datafusion::optimizer::AnalyzerRule;

use crate::walk::{Rewrite as _, RewritePlan as _};

/// Computes grouping set keys in a projection below the aggregate.
#[derive(Debug)]
pub(crate) struct GroupingKeys;

impl AnalyzerRule for GroupingKeys {
    fn name(&self) -> &'static str {
        "grouping_keys"
    }

    fn analyze(&self, plan: LogicalPlan, _: &ConfigOptions) -> DfResult<LogicalPlan> {
        let node = |plan| match plan {
            LogicalPlan::Aggregate(all)
                if all.group_expr.iter().any(|by| matches!(by, Expr::GroupingSet(_))) =>
            {
                project_keys(all)
            }
            other => Ok(Transformed::no(other)),
        };
        plan.rewrite_all_up(node).map(|plan| plan.data)
    }
}

fn project_keys(all: Aggregate) -> DfResult<Transformed<LogicalPlan>> {
    let mut distinct_keys: Vec<Expr> = Vec::new();
    let mut by_column = |key: &mut Expr| {
        let name = key.schema_name().to_string();
        // A cast has the same name as its column.
        let is_taken = all.input.schema().fields().iter().any(|field| *field.name() == name);
        if matches!(key, Expr::Column(_) | Expr::Literal(..)) || is_taken {
            return;
        }
        let column = Expr::Column(Column::new_unqualified(name.clone()));
        let key = std::mem::replace(key, column).alias(name);
        if !distinct_keys.contains(&key) {
            distinct_keys.push(key);
        }
    };
    let mut group = all.group_expr.clone();
    for by in &mut group {
        match by {
            Expr::GroupingSet(GroupingSet::Rollup(keys) | GroupingSet::Cube(keys)) => {
                keys.iter_mut().for_each(&mut by_column)
            }
            Expr::GroupingSet(GroupingSet::GroupingSets(sets)) => {
                sets.iter_mut().flatten().for_each(&mut by_column)
            }
            _ => {}
        }
    }
    if distinct_keys.is_empty() {
        return Ok(Transformed::no(LogicalPlan::Aggregate(all)));
    }
    // `grouping(qty + 1)` must reference the projected key.
    let is_made = |e: Expr| match distinct_keys
        .iter()
        .find(|key| matches!(key, Expr::Alias(key) if *key.expr == e))
    {
        Some(Expr::Alias(key)) => {
            Transformed::yes(Expr::Column(Column::new_unqualified(key.name.clone())))
        }
        _ => Transformed::no(e),
    };
    let of_group = |e: Expr| match e {
        Expr::AggregateFunction(mut call) if call.func.name() == "grouping" => {
            let args =
                std::mem::take(&mut call.params.args).into_iter().map(|arg| is_made(arg).data);
            call.params.args = args.collect();
            Ok(Transformed::yes(Expr::AggregateFunction(call)))
        }
        other => Ok(Transformed::no(other)),
    };
    let names = all.aggr_expr.iter().map(|call| call.schema_name().to_string());
    let calls = names.zip(all.aggr_expr.iter().cloned()).map(|(name, call)| {
        let changed = call.rewrite_up(of_group)?.data;
        Ok(if changed.schema_name().to_string() == name { changed } else { changed.alias(name) })
    });
    let calls = calls.collect::<DfResult<Vec<Expr>>>()?;
    let columns = all.input.schema().iter().map(|(of, field)| Expr::from((of, field)));
    let below = Projection::try_new(
        columns.chain(distinct_keys.iter().cloned()).collect(),
        Arc::clone(&all.input),
    )?;
    Aggregate::try_new(Arc::new(LogicalPlan::Projection(below)), group, calls)
        .map(|all| Transformed::yes(LogicalPlan::Aggregate(all)))
}
