//! Helpers for building and inspecting logical plans.

use std::sync::Arc;

use datafusion::common::tree_node::{TreeNode as _, TreeNodeRecursion};
use datafusion::common::{Column, DFSchema, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::utils::conjunction;
use datafusion::logical_expr::{
    Expr, ExprSchemable as _, Filter, LogicalPlan, Projection, Subquery, Union, ident,
};
use lakewright_sql::functions::numeric::notes::{self, noted};
use lakewright_sql::functions::total::TOTAL;

/// A plan and the result columns that are computed from it.
pub(super) type Branch = (LogicalPlan, Vec<Expr>);

pub(super) fn project(input: LogicalPlan, columns: Vec<Expr>) -> DfResult<LogicalPlan> {
    Projection::try_new(columns, Arc::new(input)).map(LogicalPlan::Projection)
}

pub(super) fn filter(input: LogicalPlan, conditions: Vec<Expr>) -> DfResult<LogicalPlan> {
    match conjunction(conditions) {
        Some(condition) => Filter::try_new(condition, Arc::new(input)).map(LogicalPlan::Filter),
        None => Ok(input),
    }
}

/// Returns a reference to each column of a plan.
pub(super) fn outputs(plan: &LogicalPlan) -> Vec<Expr> {
    plan.schema().columns().into_iter().map(Expr::Column).collect()
}

/// Returns the position of an item, after appending it if it is new.
pub(super) fn intern<T: PartialEq>(items: &mut Vec<T>, item: T) -> usize {
    items.iter().position(|listed| *listed == item).unwrap_or_else(|| {
        items.push(item);
        items.len() - 1
    })
}

pub(super) fn unaliased(expr: &Expr) -> &Expr {
    match expr {
        Expr::Alias(alias) => unaliased(&alias.expr),
        other => other,
    }
}

/// Removes the numeric casts and the `coalesce(x, 0)` that query builders put around a column.
pub(super) fn unconverted(expr: &Expr) -> &Expr {
    let is_zero = |e: &Expr| {
        unconverted(e)
            .as_literal()
            .is_some_and(|n| ScalarValue::new_zero(&n.data_type()).is_ok_and(|zero| zero == *n))
    };
    match unaliased(expr) {
        Expr::Cast(cast) if cast.field.data_type().is_numeric() => unconverted(&cast.expr),
        other @ Expr::ScalarFunction(call) if call.name() == "coalesce" => match &call.args[..] {
            [value, rest @ ..] if rest.iter().all(is_zero) => unconverted(value),
            _ => other,
        },
        other => other,
    }
}

pub(super) fn subquery(expr: &Expr) -> Option<&Subquery> {
    match expr {
        Expr::Exists(e) => Some(&e.subquery),
        Expr::InSubquery(e) => Some(&e.subquery),
        Expr::SetComparison(e) => Some(&e.subquery),
        Expr::ScalarSubquery(query) => Some(query),
        _ => None,
    }
}

/// Returns the columns that an expression reads, including the outer references of its subqueries.
pub(super) fn columns_of(expr: &Expr) -> Vec<Column> {
    let mut columns = Vec::new();
    // The visitors cannot fail.
    let _ = expr.apply(|e| {
        if let Expr::Column(column) = e {
            columns.push(column.clone());
        }
        let Some(query) = subquery(e) else { return Ok(TreeNodeRecursion::Continue) };
        query.subquery.apply_with_subqueries(|node| {
            node.apply_expressions(|inner| {
                inner.apply(|inner| {
                    if let Expr::OuterReferenceColumn(_, column) = inner {
                        columns.push(column.clone());
                    }
                    Ok(TreeNodeRecursion::Continue)
                })
            })
        })
    });
    columns
}

/// Concatenates the branches under the column names and types of `schema`.
pub(super) fn conform(mut branches: Vec<Branch>, schema: &DFSchema) -> DfResult<LogicalPlan> {
    for (plan, columns) in &mut branches {
        for (column, field) in columns.iter_mut().zip(schema.fields()) {
            *column = std::mem::take(column).cast_to(field.data_type(), plan.schema().as_ref())?;
        }
    }
    let (plan, columns) = if branches.len() == 1 {
        branches.remove(0)
    } else {
        let name = |at: usize| format!("__column{at}");
        let mut inputs = Vec::new();
        for (plan, columns) in branches {
            let columns = columns.into_iter().enumerate().map(|(at, e)| e.alias(name(at)));
            inputs.push(Arc::new(project(plan, columns.collect())?));
        }
        let columns = (0..schema.fields().len()).map(|at| ident(name(at))).collect();
        (LogicalPlan::Union(Union::try_new_with_loose_types(inputs)?), columns)
    };
    let columns = columns.into_iter().zip(schema.fields()).map(|(mut column, field)| {
        let data_type = field.data_type();
        if field.metadata().contains_key(TOTAL) {
            column = noted(column, data_type.clone(), notes::NUMERIC);
        }
        if data_type.is_numeric() {
            noted(column, data_type.clone(), notes::LISTED)
        } else {
            column
        }
    });
    let columns = columns.zip(schema.columns());
    project(plan, columns.map(|(e, name)| e.alias_qualified(name.relation, name.name)).collect())
}
