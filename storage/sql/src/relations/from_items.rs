//! Plans FROM items: applies column alias lists and corrects what the enclosing query relies on.
//!
//! ```text
//! Before: FROM sale AS s (a)
//! After:  FROM (SELECT id AS a, <the other columns> FROM sale) AS s
//! ```

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use datafusion::common::tree_node::TreeNodeRecursion;
use datafusion::common::{TableReference, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::functions::math::expr_fn::random;
use datafusion::logical_expr::planner::{
    PlannedRelation, RelationPlanner, RelationPlannerContext, RelationPlanning,
};
use datafusion::logical_expr::utils::find_out_reference_exprs;
use datafusion::logical_expr::{Expr, Filter, LogicalPlan, Projection, SubqueryAlias, lit};
use datafusion::sql::sqlparser::ast::{
    TableAlias, TableFactor, TableSample, TableSampleKind, TableSampleModifier,
};

use super::dependencies;
use super::shared::is_volatile;
use crate::rewrite::names::star::{is_extra, is_hidden};
use crate::rewrite::relations::alias_of;

/// The relation planner for tables, subqueries and anything that has column aliases.
#[derive(Debug)]
pub struct FromItems;

impl RelationPlanner for FromItems {
    fn plan_relation(
        &self,
        mut relation: TableFactor,
        context: &mut dyn RelationPlannerContext,
    ) -> DfResult<RelationPlanning> {
        if !matches!(relation, TableFactor::Pivot { .. } | TableFactor::Unpivot { .. }) {
            let alias = alias_of(&mut relation).and_then(|a| a.take_if(|a| !a.columns.is_empty()));
            if let Some(alias) = alias {
                let plan = rename(context.plan(relation)?, &alias, context)?;
                return planned(plan, Some(TableAlias { columns: Vec::new(), ..alias }));
            }
        }
        let is_subquery = matches!(relation, TableFactor::Derived { .. });
        let is_lateral = matches!(relation, TableFactor::Derived { lateral: true, .. });
        let is_function = matches!(relation, TableFactor::Table { args: Some(_), .. });
        let (TableFactor::Table { sample, alias, .. } | TableFactor::Derived { sample, alias, .. }) =
            &mut relation
        else {
            return Ok(RelationPlanning::Original(Box::new(relation)));
        };
        let share = take_share(sample);
        if !is_first_visit(sample)? {
            return Ok(RelationPlanning::Original(Box::new(relation)));
        }
        let alias = alias.take_if(|_| is_subquery || is_function);
        let call = is_function.then(|| relation.to_string());
        let mut plan = context.plan(relation)?;
        // Scans are compared by name, so subqueries that differ only in the arguments of a table
        // function would be evaluated once.
        if let (Some(call), LogicalPlan::TableScan(scan)) = (call, &plan) {
            let name = scan.table_name.clone();
            plan = aliased(aliased(plan, TableReference::bare(call))?, name)?;
        }
        if is_lateral {
            plan = expose_reference(plan)?;
        }
        if let Some(share) = share {
            plan = LogicalPlan::Filter(Filter::try_new(random().lt(lit(share)), Arc::new(plan))?);
        }
        match is_subquery && is_volatile(&plan)? {
            true => planned(made_unique(plan)?, alias),
            false => planned(plan, alias),
        }
    }
}

fn planned(plan: LogicalPlan, alias: Option<TableAlias>) -> DfResult<RelationPlanning> {
    let relation = PlannedRelation::new(dependencies::corrected(plan)?, alias);
    Ok(RelationPlanning::Planned(Box::new(relation)))
}

/// DataFusion ignores LATERAL if only nested subqueries reference the preceding tables. A condition
/// that is always true shows it one of those references.
fn expose_reference(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    if !plan.all_out_ref_exprs().is_empty() {
        return Ok(plan);
    }
    let mut references = Vec::new();
    let mut schemas = Vec::new();
    plan.apply_with_subqueries(|node| {
        schemas.push(Arc::clone(node.schema()));
        node.apply_expressions(|expr| {
            references.extend(find_out_reference_exprs(expr));
            Ok(TreeNodeRecursion::Continue)
        })
    })?;
    let is_outside = |reference: &Expr| match reference {
        Expr::OuterReferenceColumn(_, column) => {
            !schemas.iter().any(|schema| schema.has_column(column))
        }
        _ => false,
    };
    let Some(reference) = references.into_iter().find(is_outside) else { return Ok(plan) };
    Filter::try_new(lit(true).or(reference.is_null()), Arc::new(plan)).map(LogicalPlan::Filter)
}

/// Removes `TABLESAMPLE method (percentage)`, and returns the share of the rows that it keeps.
fn take_share(sample: &mut Option<TableSampleKind>) -> Option<f64> {
    let Some(TableSampleKind::AfterTableAlias(clause)) = sample else { return None };
    let quantity = clause.quantity.as_ref().filter(|quantity| {
        quantity.unit.is_none() && clause.name.is_some() && clause.seed.is_none()
    })?;
    let percentage =
        quantity.value.to_string().parse::<f64>().ok().filter(|n| (0.0..=100.0).contains(n))?;
    *sample = None;
    Some(percentage / 100.0)
}

/// `context.plan` calls this planner again. An empty TABLESAMPLE, which SQL cannot express, marks
/// the relation as visited.
fn is_first_visit(sample: &mut Option<TableSampleKind>) -> DfResult<bool> {
    use TableSampleKind::{AfterTableAlias, BeforeTableAlias};
    if let Some(BeforeTableAlias(sample) | AfterTableAlias(sample)) = sample.take() {
        if sample.quantity.is_some() || sample.bucket.is_some() {
            return plan_err!(
                "this form of {} is not supported; use TABLESAMPLE BERNOULLI (percentage)",
                sample.modifier
            );
        }
        return Ok(false);
    }
    *sample = Some(AfterTableAlias(Box::new(TableSample {
        modifier: TableSampleModifier::Sample,
        name: None,
        quantity: None,
        seed: None,
        bucket: None,
        offset: None,
    })));
    Ok(true)
}

/// Keeps subqueries with the same text from being taken for references to one WITH query.
fn made_unique(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    static NEXT: AtomicU64 = AtomicU64::new(0);
    let name = TableReference::bare(format!("__volatile_{}", NEXT.fetch_add(1, Ordering::Relaxed)));
    aliased(plan, name)
}

fn aliased(plan: LogicalPlan, name: TableReference) -> DfResult<LogicalPlan> {
    SubqueryAlias::try_new(Arc::new(plan), name).map(LogicalPlan::SubqueryAlias)
}

/// Renames the leading columns. A list that does not cover all columns skips the system columns.
fn rename(
    plan: LogicalPlan,
    alias: &TableAlias,
    context: &dyn RelationPlannerContext,
) -> DfResult<LogicalPlan> {
    let is_partial = alias.columns.len() < plan.schema().fields().len();
    let is_table = matches!(plan, LogicalPlan::TableScan(_));
    let mut names = alias.columns.iter().map(|column| context.normalize_ident(column.name.clone()));
    let mut exprs = Vec::new();
    for column in plan.schema().columns() {
        let is_system = is_extra(&column.name) || (is_table && is_hidden(&column.name));
        let name = if is_partial && is_system { None } else { names.next() };
        exprs.push(match name {
            Some(name) => Expr::Column(column).alias(name),
            None => Expr::Column(column),
        });
    }
    if names.len() > 0 {
        let alias_count = alias.columns.len();
        let available = alias_count - names.len();
        return plan_err!(
            "table {} has {available} columns, but {alias_count} column aliases were given",
            alias.name
        );
    }
    Projection::try_new(exprs, Arc::new(plan)).map(LogicalPlan::Projection)
}
