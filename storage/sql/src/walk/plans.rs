//! DataFusion's plan and expression rewrites with dynamic dispatch.

use datafusion::common::tree_node::{Transformed, TreeNode, TreeNodeRecursion};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::LogicalPlan;

type Rewritten<T> = DfResult<Transformed<T>>;
type Step<'a, T> = &'a mut dyn FnMut(T) -> Rewritten<T>;

/// Rewrites of any DataFusion tree.
pub trait Rewrite: TreeNode {
    /// Equivalent to [`TreeNode::transform_up`].
    fn rewrite_up(self, mut step: impl FnMut(Self) -> Rewritten<Self>) -> Rewritten<Self> {
        self.transform_up::<Step<'_, Self>>(&mut step)
    }
}

impl<T: TreeNode> Rewrite for T {}

/// Rewrites of a logical plan and its subqueries.
pub trait RewritePlan: Sized {
    /// Equivalent to [`LogicalPlan::transform_up_with_subqueries`].
    fn rewrite_all_up(self, step: impl FnMut(Self) -> Rewritten<Self>) -> Rewritten<Self>;

    /// Equivalent to [`LogicalPlan::transform_down_with_subqueries`].
    fn rewrite_all_down(self, step: impl FnMut(Self) -> Rewritten<Self>) -> Rewritten<Self>;
}

/// Returns whether no expression has a subquery. A rewrite that looks for subqueries rebuilds every
/// expression, which costs several times as much as this check.
pub(crate) fn is_flat(plan: &LogicalPlan) -> DfResult<bool> {
    let end = plan.apply(|node| node.apply_subqueries(|_| Ok(TreeNodeRecursion::Stop)))?;
    Ok(end != TreeNodeRecursion::Stop)
}

impl RewritePlan for LogicalPlan {
    fn rewrite_all_up(self, mut step: impl FnMut(Self) -> Rewritten<Self>) -> Rewritten<Self> {
        match is_flat(&self)? {
            true => self.rewrite_up(step),
            false => self.transform_up_with_subqueries::<Step<'_, Self>>(&mut step),
        }
    }

    fn rewrite_all_down(self, mut step: impl FnMut(Self) -> Rewritten<Self>) -> Rewritten<Self> {
        self.transform_down_with_subqueries::<Step<'_, Self>>(&mut step)
    }
}
