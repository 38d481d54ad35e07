//! Finds the subplans that must run once although the plan contains several copies of them.
//!
//! Each reference to a WITH query copies its plan, and so does decorrelation with the outer rows.
//! The copies return different rows if they call `random()` or depend on the order of their input.
//!
//! ```text
//! Before: WITH q AS (SELECT random()) SELECT * FROM q a, q b
//! After:  SELECT * FROM <Shared q> a, <Shared q> b
//! ```

use std::collections::{BTreeSet, HashMap};
use std::fmt;
use std::sync::Arc;

use datafusion::catalog::cte_worktable::CteWorkTable;
use datafusion::common::tree_node::{
    Transformed, TransformedResult as _, TreeNode as _, TreeNodeRecursion,
};
use datafusion::common::{Column, DFSchemaRef, internal_err};
use datafusion::datasource::source_as_provider;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    Expr, Extension, LogicalPlan, TableSource, UserDefinedLogicalNodeCore,
};

use super::deferred::varies;
use super::input_order::depends_on_input_order;
use crate::walk::RewritePlan as _;

/// One copy of a subplan. All copies with the same ID return the rows of one execution.
#[derive(Debug, PartialEq, Eq, PartialOrd, Hash)]
pub(super) struct Shared {
    pub(super) id: usize,
    input: LogicalPlan,
    /// The columns that other copies need, or `None` to keep every column.
    keep: Option<BTreeSet<Column>>,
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

    fn necessary_children_exprs(&self, requested: &[usize]) -> Option<Vec<Vec<usize>>> {
        let keep = self.keep.as_ref()?;
        let columns = self.input.schema().columns();
        let is_needed = |i: &usize| requested.contains(i) || keep.contains(&columns[*i]);
        Some(vec![(0..columns.len()).filter(is_needed).collect()])
    }

    fn fmt_for_explain(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Shared: id={}", self.id)
    }

    fn with_exprs_and_inputs(&self, _: Vec<Expr>, mut inputs: Vec<LogicalPlan>) -> DfResult<Self> {
        match inputs.pop() {
            Some(input) => Ok(Self { id: self.id, input, keep: self.keep.clone() }),
            None => internal_err!("Shared requires an input"),
        }
    }
}

impl From<Shared> for LogicalPlan {
    fn from(shared: Shared) -> Self {
        Self::Extension(Extension { node: Arc::new(shared) })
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
        let marked = plan.rewrite_all_up(|node| match node {
            LogicalPlan::SubqueryAlias(_) if needs_sharing(&node)? => self.reference(node),
            _ => Ok(Transformed::no(node)),
        })?;
        if marked.transformed {
            return unmark_single(marked.data);
        }
        Ok(marked.data)
    }

    /// Marks a WITH query. Its ORDER BY stays above the mark, where `order` can find it.
    fn reference(&mut self, node: LogicalPlan) -> DfResult<Transformed<LogicalPlan>> {
        if only_sorts(&node)? {
            return node.map_children(|input| self.reference(input));
        }
        let id = self.plans.iter().position(|listed| is_copy(listed, &node));
        Ok(Transformed::yes(self.mark(node, id)))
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
        Shared { id, input, keep: None }.into()
    }
}

/// Returns whether a plan ends with a sort that can be repeated.
fn only_sorts(plan: &LogicalPlan) -> DfResult<bool> {
    let has_subquery = plan.apply_subqueries(|_| Ok(TreeNodeRecursion::Stop))?;
    Ok(has_subquery != TreeNodeRecursion::Stop
        && match plan {
            LogicalPlan::Sort(sort) => sort.fetch.is_none() && !is_volatile(plan)?,
            LogicalPlan::SubqueryAlias(alias) => only_sorts(&alias.input)?,
            LogicalPlan::Projection(node) => only_sorts(&node.input)? && !is_volatile(plan)?,
            _ => false,
        })
}

/// Applies `prune`, which removes unused columns, so that all copies keep the same columns.
pub(crate) fn prune_together(
    plan: LogicalPlan,
    prune: &dyn Fn(LogicalPlan) -> DfResult<Transformed<LogicalPlan>>,
) -> DfResult<Transformed<LogicalPlan>> {
    if columns_of_copies(&plan)?.is_empty() {
        return prune(plan);
    }
    // The first round finds what each copy needs, and the second gives each of them the union.
    let mut used_columns = ColumnsOfCopies::new();
    for _ in 0..2 {
        let pruned = prune(keeping(plan.clone(), Some(&used_columns))?)?;
        used_columns = columns_of_copies(&pruned.data)?;
        if used_columns.values().all(|lists| lists.len() == 1) {
            return pruned.map_data(|plan| keeping(plan, None));
        }
    }
    // DataFusion does not reach the copies in some recursive queries.
    prune(plan)
}

/// The distinct column lists among the copies of each subplan.
type ColumnsOfCopies = HashMap<usize, BTreeSet<Vec<Column>>>;

fn columns_of_copies(plan: &LogicalPlan) -> DfResult<ColumnsOfCopies> {
    let mut used_columns = ColumnsOfCopies::new();
    plan.apply_with_subqueries(|node| {
        if let Some(shared) = as_shared(node) {
            used_columns.entry(shared.id).or_default().insert(node.schema().columns());
        }
        Ok(TreeNodeRecursion::Continue)
    })?;
    Ok(used_columns)
}

fn keeping(plan: LogicalPlan, columns: Option<&ColumnsOfCopies>) -> DfResult<LogicalPlan> {
    plan.rewrite_all_up(|node| {
        let Some(Shared { id, input, .. }) = as_shared(&node) else {
            return Ok(Transformed::no(node));
        };
        let keep =
            columns.map(|all| all.get(id).into_iter().flatten().flatten().cloned().collect());
        Ok(Transformed::yes(Shared { id: *id, input: input.clone(), keep }.into()))
    })
    .data()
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
    let mut can_vary = false;
    plan.apply_with_subqueries(|node| match as_shared(node) {
        Some(_) => Ok(TreeNodeRecursion::Jump),
        None => node.apply_expressions(|expr| {
            can_vary |= expr.exists(|e| Ok(varies(e)))?;
            Ok(TreeNodeRecursion::Continue)
        }),
    })?;
    Ok(can_vary)
}

fn needs_sharing(plan: &LogicalPlan) -> DfResult<bool> {
    let mut can_differ = false;
    plan.apply_with_subqueries(|node| {
        can_differ = can_differ || depends_on_input_order(node);
        Ok(as_shared(node).map_or(TreeNodeRecursion::Continue, |_| TreeNodeRecursion::Jump))
    })?;
    Ok((can_differ || is_volatile(plan)?) && can_share(plan)?)
}

pub(crate) fn can_share(plan: &LogicalPlan) -> DfResult<bool> {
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
    let mut sources = Vec::new();
    let _infallible = plan.apply_with_subqueries(|node| {
        if let LogicalPlan::TableScan(scan) = node {
            sources.push(Arc::clone(&scan.source));
        }
        Ok(TreeNodeRecursion::Continue)
    });
    sources
}
