//! Multiset semantics for `INTERSECT ALL` and `EXCEPT ALL`. Removing one row from three equal rows
//! leaves two, whereas DataFusion keeps all or none.
//!
//! ```text
//! Before: SELECT x FROM a EXCEPT ALL SELECT x FROM b
//! After:  Anti join on x and n
//!           SELECT x, row_number() OVER (PARTITION BY x) AS n FROM a
//!           SELECT x, row_number() OVER (PARTITION BY x) AS n FROM b
//! ```

use std::sync::Arc;

use datafusion::common::tree_node::{Transformed, TransformedResult as _};
use datafusion::common::{Column, JoinType, NullEquality};
use datafusion::error::Result as DfResult;
use datafusion::functions_window::row_number::row_number;
use datafusion::logical_expr::{
    Distinct, Expr, ExprFunctionExt as _, Join, LogicalPlan, Projection, Window,
};

use crate::walk::RewritePlan as _;

/// Numbers duplicate rows on both sides, so that each row has at most one match.
pub(crate) fn rewrite_multiset_operations(plan: LogicalPlan) -> DfResult<LogicalPlan> {
    plan.rewrite_all_up(|node| match node {
        // Without ALL the left side's rows are distinct.
        LogicalPlan::Join(join)
            if is_set_operation(&join)
                && !matches!(*join.left, LogicalPlan::Distinct(Distinct::All(_))) =>
        {
            match_by_row_number(join).map(Transformed::yes)
        }
        other => Ok(Transformed::no(other)),
    })
    .data()
}

/// Before optimization, only set operations produce null-safe semi and anti joins.
pub(crate) fn is_set_operation(join: &Join) -> bool {
    matches!(join.join_type, JoinType::LeftSemi | JoinType::LeftAnti)
        && join.null_equality == NullEquality::NullEqualsNull
}

fn match_by_row_number(join: Join) -> DfResult<LogicalPlan> {
    let Join {
        left,
        right,
        on,
        filter,
        join_type,
        join_constraint,
        null_equality,
        null_aware,
        schema,
    } = join;
    let (left_keys, right_keys): (Vec<Expr>, Vec<Expr>) = on.into_iter().unzip();
    let count = left_keys.len();
    let left = number_duplicates(left, left_keys, "left")?;
    let right = number_duplicates(right, right_keys, "right")?;
    let on = (0..=count).map(|i| (column("left", i), column("right", i))).collect();
    let join = Join::try_new(
        left,
        right,
        on,
        filter,
        join_type,
        join_constraint,
        null_equality,
        null_aware,
    )?;
    let columns = schema
        .columns()
        .into_iter()
        .enumerate()
        .map(|(i, c)| column("left", i).alias_qualified(c.relation, c.name))
        .collect();
    Ok(LogicalPlan::Projection(Projection::try_new(columns, Arc::new(LogicalPlan::Join(join)))?))
}

fn column(side: &str, i: usize) -> Expr {
    Expr::Column(Column::new_unqualified(format!("__{side}_{i}")))
}

/// Gives one side's columns generated names and numbers each row among its duplicates.
fn number_duplicates(
    side: Arc<LogicalPlan>,
    keys: Vec<Expr>,
    name: &str,
) -> DfResult<Arc<LogicalPlan>> {
    let count = keys.len();
    let keys =
        keys.into_iter().enumerate().map(|(i, key)| key.alias(format!("__{name}_{i}"))).collect();
    let side = LogicalPlan::Projection(Projection::try_new(keys, side)?);
    let number = row_number()
        .partition_by((0..count).map(|i| column(name, i)).collect())
        .build()?
        .alias(format!("__{name}_{count}"));
    Ok(Arc::new(LogicalPlan::Window(Window::try_new(vec![number], Arc::new(side))?)))
}
