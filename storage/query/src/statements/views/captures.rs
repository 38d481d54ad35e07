//! Finds a view that still plans after a change, although a name has moved between its queries.

use std::collections::BTreeSet;

use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::logical_expr::LogicalPlan;
use lakewright_proto::{Error, boxed};

use crate::execution::failure::query_error;
use crate::planning::planner::Planner;
use crate::planning::views;
use crate::relations::views::base;
use crate::relations::views::names::key;

/// Returns the columns of outer queries that subqueries use in the expansion of a view.
async fn outer_columns(caller: &Planner, name: &str) -> Result<BTreeSet<String>, Error> {
    let view = caller.scope.saved_views()?.view(name).cloned();
    let Some(view) = view else { return Ok(BTreeSet::new()) };
    let planner = views::inside_view(&caller.scope, name)?;
    caller
        .run_on_query_pool(Box::pin(async move {
            let plan = planner.logical_plan(&view.sql).await?;
            let mut captured = BTreeSet::new();
            let walk = plan.apply_with_subqueries(|node| {
                if let LogicalPlan::Subquery(subquery) = node {
                    captured.extend(subquery.outer_ref_columns.iter().map(ToString::to_string));
                }
                Ok(TreeNodeRecursion::Continue)
            });
            walk.map(|_| captured).map_err(|e| query_error(&e))
        }))
        .await
}

/// Returns such a view among some `schema.name` and their sources, if `after` keeps its text.
#[boxed]
pub(crate) async fn captured_view(
    planner: &Planner,
    after: &Planner,
    relations: &[String],
) -> Result<Option<String>, Error> {
    let old = planner.scope.saved_views()?;
    let new = after.scope.saved_views()?;
    let mut keys = BTreeSet::new();
    for (schema, name) in relations.iter().filter_map(|read| read.split_once('.')) {
        let key = key(Some(schema), base(name));
        let sources = new.sources(&key);
        keys.extend(sources.iter().filter_map(|s| s.strip_prefix("gold.")).map(str::to_owned));
        keys.insert(key);
    }
    // The differences of a redefined view are intended, and appear in its readers too.
    let mut intended = BTreeSet::new();
    for key in new.in_order(keys) {
        let moved = &outer_columns(planner, &key).await? ^ &outer_columns(after, &key).await?;
        let [was, now] =
            [&old, &new].map(|views| views.view(&key).map(|v| (&v.sql, v.materialized)));
        if was != now {
            intended.extend(outer_columns(planner, &key).await?);
            intended.extend(moved);
        } else if !moved.is_subset(&intended) {
            return Ok(Some(key));
        }
    }
    Ok(None)
}
