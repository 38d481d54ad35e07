//! Finds the subplans that must run once although the plan contains several copies of them.
//!
//! Each reference to a WITH query copies its plan, and so does decorrelation with the outer rows.
//! The copies return different rows if they call `random()` or have a LIMIT that leaves a choice.
//!
//! ```text
//! Before: WITH q AS (SELECT random()) SELECT * FROM q a, q b
//! After:  SELECT * FROM <Shared q> a, <Shared q> b
//! ```

use std::collections::HashMap;
use std::fmt;
use std::sync::Arc;

use datafusion::catalog::cte_worktable::CteWorkTable;
use datafusion::common::tree_node::{
    Transformed, TransformedResult as _, TreeNode as _, TreeNodeRecursion,
};
use datafusion::common::{internal_err, Column, DFSchemaRef};
use datafusion::datasource::source_as_provider;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    Expr, Extension, LogicalPlan, TableSource, UserDefinedLogicalNodeCore,
};

use super::deferred::varies;
use crate::walk::RewritePlan as _;

/// One copy of a subplan. All copies with the same ID return the rows of one execution.
#[derive(Debug, PartialEq, Eq, PartialOrd, Hash)]
pub(super) struct Shared {
    pub(super) id: usize,
    input: LogicalPlan,
}

impl UserDefinedLogicalNodeCore for Shared {
    fn name(&self) -> &'static str {
        "Shared"
    }

    fn inputs(&self) -> Vec<&LogicalPlan> {
        vec![&self.input]
    }

    fn schema(&self) -> &DFSchemaRef {
        self.input.schema()
    }

    fn expressions(&self) -> Vec<Expr> {
        Vec::new()
    }

    fn fmt_for_explain(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Shared: id={}", self.id)
    }

    fn with_exprs_and_inputs(&self, _: Vec<Expr>, mut inputs: Vec<LogicalPlan>) -> DfResult<Self> {
        match inputs.pop() {
            Some(input) => Ok(Self { id: self.id, input }),
            None => internal_err!("Shared requires an input"),
        }
    }
}

fn as_shared(node: &LogicalPlan) -> Option<&Shared> {
    let LogicalPlan::Extension(extension) = node else { return None };
    extension.node.as_any().downcast_ref()
}

/// The distinct subplans of a query that cannot be repeated. Their positions are their IDs.
#[derive(Default)]
pub(crate) struct Sharing {
    plans: Vec<LogicalPlan>,
}

impl Sharing {
    /// Shares the WITH queries that are referenced more than once.
    pub(crate) fn references(&mut self, plan: LogicalPlan) -> DfResult<LogicalPlan> {
        let marked = plan.rewrite_all_up(|node| {
            if !matches!(node, LogicalPlan::SubqueryAlias(_)) || !needs_sharing(&node)? {
                return Ok(Transformed::no(node));
            }
            let id = self.plans.iter().position(|known| is_copy(known, &node));
            Ok(Transformed::yes(self.mark(node, id)))
        })?;
        if marked.transformed {
            return unmark_single(marked.data);
        }
        Ok(marked.data)
    }

    /// Shares the subplans that `rewrite` copies.
    pub(crate) fn across(
        mut self,
        plan: LogicalPlan,
        rewrite: fn(LogicalPlan, Self) -> DfResult<LogicalPlan>,
    ) -> DfResult<LogicalPlan> {
        let marked = plan.rewrite_all_up(|node| {
            let is_input = matches!(node, LogicalPlan::SubqueryAlias(_) | LogicalPlan::Filter(_));
            Ok(match is_input && needs_sharing(&node)? {
                true => Transformed::yes(self.mark(node, None)),
                false => Transformed::no(node),
            })
        });
        unmark_single(rewrite(marked.data()?, self)?)
    }

    /// Shares a plan that is about to be copied. Returns `None` if it must run repeatedly.
    pub(crate) fn share(&mut self, plan: LogicalPlan) -> DfResult<Option<LogicalPlan>> {
        Ok(can_share(&plan)?.then(|| self.mark(plan, None)))
    }

    fn mark(&mut self, input: LogicalPlan, id: Option<usize>) -> LogicalPlan {
        let id = id.unwrap_or_else(|| {
            self.plans.push(input.clone());
            self.plans.len() - 1
        });
        LogicalPlan::Extension(Extension { node: Arc::new(Shared { id, input }) })
    }
}

/// Removes the marks from subplans that occur once, so that they are optimized with their parents.
fn unmark_single(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    let mut copies: HashMap<usize, usize> = HashMap::new();
    plan.apply_with_subqueries(|node| {
        if let Some(shared) = as_shared(node) {
            *copies.entry(shared.id).or_default() += 1;
        }
        Ok(TreeNodeRecursion::Continue)
    })?;
    plan.rewrite_all_up(|node| match as_shared(&node) {
        Some(shared) if copies.get(&shared.id) == Some(&1) => {
            Ok(Transformed::yes(shared.input.clone()))
        }
        _ => Ok(Transformed::no(node)),
    })
    .data()
}

/// Returns whether a plan calls a volatile function outside its shared parts.
pub(crate) fn is_volatile(plan: &LogicalPlan) -> DfResult<bool> {
    let mut found = false;
    plan.apply_with_subqueries(|node| match as_shared(node) {
        Some(_) => Ok(TreeNodeRecursion::Jump),
        None => node.apply_expressions(|expr| {
            found |= expr.exists(|e| Ok(varies(e)))?;
            Ok(TreeNodeRecursion::Continue)
        }),
    })?;
    Ok(found)
}

fn has_limit(plan: &LogicalPlan) -> bool {
    match plan {
        LogicalPlan::Limit(_) => true,
        LogicalPlan::Extension(_) | LogicalPlan::Subquery(_) => false,
        _ => plan.inputs().into_iter().any(has_limit),
    }
}

fn needs_sharing(plan: &LogicalPlan) -> DfResult<bool> {
    Ok((has_limit(plan) || is_volatile(plan)?) && can_share(plan)?)
}

fn can_share(plan: &LogicalPlan) -> DfResult<bool> {
    Ok(!reads_work_table(plan) && !is_correlated(plan)?)
}

/// Returns whether a plan reads the rows of an enclosing recursion, which change in each iteration.
fn reads_work_table(plan: &LogicalPlan) -> bool {
    match plan {
        LogicalPlan::RecursiveQuery(query) => reads_work_table(&query.static_term),
        LogicalPlan::TableScan(scan) => source_as_provider(&scan.source)
            .is_ok_and(|table| table.downcast_ref::<CteWorkTable>().is_some()),
        _ => plan.inputs().into_iter().any(reads_work_table),
    }
}

/// Returns whether a plan references columns of an enclosing query.
fn is_correlated(plan: &LogicalPlan) -> DfResult<bool> {
    Ok(!free_references(plan)?.is_empty())
}

fn free_references(node: &LogicalPlan) -> DfResult<Vec<Column>> {
    let inputs = node.inputs();
    let mut free = Vec::new();
    node.apply_subqueries(|query| {
        free.extend(free_references(query)?);
        Ok(TreeNodeRecursion::Continue)
    })?;
    free.retain(|column| !inputs.iter().any(|input| input.schema().has_column(column)));
    for input in inputs {
        free.extend(free_references(input)?);
    }
    node.apply_expressions(|expr| {
        expr.apply(|expr| {
            if let Expr::OuterReferenceColumn(_, column) = expr {
                free.push(column.clone());
            }
            Ok(TreeNodeRecursion::Continue)
        })
    })?;
    Ok(free)
}

/// Plan equality ignores table sources, which hold the arguments of table functions.
fn is_copy(a: &LogicalPlan, b: &LogicalPlan) -> bool {
    a == b && sources(a).iter().zip(&sources(b)).all(|(a, b)| Arc::ptr_eq(a, b))
}

fn sources(plan: &LogicalPlan) -> Vec<Arc<dyn TableSource>> {
    let mut found = Vec::new();
    let _infallible = plan.apply_with_subqueries(|node| {
        if let LogicalPlan::TableScan(scan) = node {
            found.push(Arc::clone(&scan.source));
        }
        Ok(TreeNodeRecursion::Continue)
    });
    found
}
