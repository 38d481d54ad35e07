//! Finds a view that still plans after a change, although a name has moved between its queries.

use std::collections::BTreeSet;

use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::logical_expr::LogicalPlan;
use lakewright_proto::{boxed, Error};

use super::names::{base, key};
use crate::failure::query_error;
use crate::session::QuerySession;

impl QuerySession {
    /// Returns the columns of outer queries that subqueries use in the expansion of a view.
    async fn outer_columns(&self, name: &str) -> Result<BTreeSet<String>, Error> {
        let view = self.views()?.all.get(name).filter(|view| !view.is_table()).cloned();
        let Some(view) = view else { return Ok(BTreeSet::new()) };
        let session = self.inside_view(name)?;
        self.run_on_query_pool(Box::pin(async move {
            let (plan, mut found) = (session.logical_plan(&view.sql).await?, BTreeSet::new());
            let walk = plan.apply_with_subqueries(|node| {
                if let LogicalPlan::Subquery(subquery) = node {
                    found.extend(subquery.outer_ref_columns.iter().map(ToString::to_string));
                }
                Ok(TreeNodeRecursion::Continue)
            });
            walk.map(|_| found).map_err(|e| query_error(&e))
        }))
        .await
    }

    /// Returns such a view among some `schema.name` and their sources, if `after` keeps its text.
    #[boxed]
    pub(crate) async fn captured_view(
        &self,
        after: &Self,
        relations: &[String],
    ) -> Result<Option<String>, Error> {
        let (old, new, mut keys) = (self.views()?, after.views()?, BTreeSet::new());
        for (schema, name) in relations.iter().filter_map(|read| read.split_once('.')) {
            let key = key(Some(schema), base(name));
            let sources = new.sources(&key);
            keys.extend(sources.iter().filter_map(|s| s.strip_prefix("gold.")).map(str::to_owned));
            keys.insert(key);
        }
        // The differences of a redefined view are intended, and appear in its readers too.
        let mut intended = BTreeSet::new();
        for key in new.in_order(keys) {
            let moved = &self.outer_columns(&key).await? ^ &after.outer_columns(&key).await?;
            let [was, now] =
                [&old, &new].map(|views| views.all.get(&key).map(|v| (&v.sql, v.materialized)));
            if was != now {
                intended.extend(self.outer_columns(&key).await?);
                intended.extend(moved);
            } else if !moved.is_subset(&intended) {
                return Ok(Some(key));
            }
        }
        Ok(None)
    }
}
