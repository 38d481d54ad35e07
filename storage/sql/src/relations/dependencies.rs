//! Corrects functional dependencies, which DataFusion uses to drop DISTINCT and redundant ORDER BY
//! and GROUP BY keys, and to choose window frames.
//!
//! DataFusion maps dependencies through a projection by position but skips computed columns. In
//! `SELECT count(*), customer ... GROUP BY customer`, the count would then determine the customer.
//! This module recomputes the dependencies before they are used.
//!
//! ```text
//! Before: Projection: count(*), customer      -- count(*) determines the row
//! After:  Projection: count(*), customer      -- customer determines the row
//! ```

use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TransformedResult as _};
use datafusion::common::{DFSchemaRef, Dependency, FunctionalDependence, FunctionalDependencies};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{Aggregate, Distinct, Expr, LogicalPlan, Projection};

use crate::walk::RewritePlan as _;

/// Recomputes the functional dependencies of a plan.
pub(crate) fn corrected(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    replace(plan, of_node)
}

/// Removes the functional dependencies of a plan.
pub(crate) fn cleared(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    replace(plan, |_| FunctionalDependencies::empty())
}

fn replace(
    plan: LogicalPlan,
    derive: fn(&LogicalPlan) -> FunctionalDependencies,
) -> DfResult<LogicalPlan> {
    plan.rewrite_all_up(|mut node| {
        let dependencies = derive(&node);
        let schema = match &mut node {
            LogicalPlan::Projection(node) => &mut node.schema,
            LogicalPlan::SubqueryAlias(node) => &mut node.schema,
            LogicalPlan::Join(node) => &mut node.schema,
            LogicalPlan::Aggregate(node) => &mut node.schema,
            LogicalPlan::Window(node) => &mut node.schema,
            LogicalPlan::Unnest(node) => &mut node.schema,
            LogicalPlan::Union(node) => &mut node.schema,
            LogicalPlan::Distinct(Distinct::On(node)) => &mut node.schema,
            _ => return Ok(Transformed::no(node)),
        };
        set(schema, dependencies)?;
        Ok(Transformed::no(node))
    })
    .data()
}

fn of_node(node: &LogicalPlan) -> FunctionalDependencies {
    match node {
        LogicalPlan::Projection(node) => of_projection(node),
        LogicalPlan::Aggregate(node) => of_aggregate(node),
        // A recursion reports the dependencies of its first term.
        LogicalPlan::SubqueryAlias(node)
            if !matches!(*node.input, LogicalPlan::RecursiveQuery(_)) =>
        {
            node.input.schema().functional_dependencies().clone()
        }
        LogicalPlan::Join(node) => {
            let left = node.left.schema();
            let right = node.right.schema();
            left.functional_dependencies().join(
                right.functional_dependencies(),
                &node.join_type,
                left.fields().len(),
            )
        }
        LogicalPlan::Window(node) => {
            let mut dependencies = node.input.schema().functional_dependencies().clone();
            dependencies.extend_target_indices(node.schema.fields().len());
            dependencies
        }
        // #25892: a key is no longer unique after UNNEST.
        _ => FunctionalDependencies::empty(),
    }
}

fn set(schema: &mut DFSchemaRef, dependencies: FunctionalDependencies) -> DfResult<()> {
    if *schema.functional_dependencies() != dependencies {
        *schema = Arc::new(schema.as_ref().clone().with_functional_dependencies(dependencies)?);
    }
    Ok(())
}

fn of_projection(all: &Projection) -> FunctionalDependencies {
    let input = all.input.schema();
    let column = |mut expr: &Expr| {
        while let Expr::Alias(alias) = expr {
            expr = &alias.expr;
        }
        match expr {
            Expr::Column(column) => input.maybe_index_of_column(column),
            _ => None,
        }
    };
    let columns: Vec<Option<usize>> = all.expr.iter().map(column).collect();
    let dependencies = input.functional_dependencies().iter().filter_map(|dependency| {
        let place = |at: &usize| columns.iter().position(|column| *column == Some(*at));
        let from = dependency.source_indices.iter().map(place).collect::<Option<Vec<usize>>>()?;
        let is_determined = |column: &Option<usize>| {
            dependency.mode == Dependency::Single
                || column.is_some_and(|at| dependency.target_indices.contains(&at))
        };
        let to = columns
            .iter()
            .enumerate()
            .filter(|(_, column)| is_determined(column))
            .map(|(at, _)| at)
            .collect();
        Some(FunctionalDependence::new(from, to, dependency.nullable).with_mode(dependency.mode))
    });
    FunctionalDependencies::new(dependencies.collect())
}

/// Only all keys together determine a group. DataFusion also accepts a key that a join repeats.
fn of_aggregate(all: &Aggregate) -> FunctionalDependencies {
    if matches!(all.group_expr[..], [] | [Expr::GroupingSet(_), ..]) {
        return FunctionalDependencies::empty();
    }
    let fields = all.schema.fields();
    let keys = fields.len().saturating_sub(all.aggr_expr.len());
    let nullable = fields.iter().take(keys).any(|field| field.is_nullable());
    let dependency =
        FunctionalDependence::new((0..keys).collect(), (0..fields.len()).collect(), nullable);
    FunctionalDependencies::new(vec![dependency.with_mode(Dependency::Single)])
}
