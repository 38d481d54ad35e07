//! Adds aliases so that column names and positions resolve as in PostgreSQL.
//!
//! - In `SELECT status, sum(amount) * 2 … GROUP BY 1 ORDER BY 2`, DataFusion can resolve a column
//!   of the grouped query only by name.
//! - In `GROUP BY ROLLUP (1, 2)`, DataFusion takes the positions for constants.
//!
//! ```text
//! Before: SELECT a, b, count(*) FROM t GROUP BY ROLLUP (1, 2)
//! After:  SELECT a, b, count(*) FROM t GROUP BY ROLLUP (a, b)
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    Expr, GroupByExpr, Ident, OrderByKind, Query, Select, SelectItem, SetExpr, Statement, Value,
    VisitorMut,
};

use crate::rewrite::syntax::take_expr;
use crate::walk::Walk as _;

/// Adds the column aliases to a statement.
pub(super) fn name_columns(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Names);
}

struct Names;

impl VisitorMut for Names {
    type Break = ();

    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        name_ordered(query);
        ControlFlow::Continue(())
    }

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        resolve_set_positions(select);
        ControlFlow::Continue(())
    }
}

/// Returns the index of the output column that a number refers to.
fn position(key: &Expr) -> Option<usize> {
    let Expr::Value(value) = key else { return None };
    let Value::Number(place, _) = &value.value else { return None };
    place.parse::<usize>().ok()?.checked_sub(1)
}

fn resolve_set_positions(select: &mut Select) {
    let GroupByExpr::Expressions(groups, _) = &mut select.group_by else { return };
    for group in groups {
        let (Expr::Rollup(sets) | Expr::Cube(sets) | Expr::GroupingSets(sets)) = group else {
            continue;
        };
        // Positions after a wildcard are not known yet.
        let outputs = select.projection.iter().map_while(|item| match item {
            SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. } => Some(expr),
            _ => None,
        });
        for key in sets.iter_mut().flatten() {
            if let Some(output) = position(key).and_then(|place| outputs.clone().nth(place)) {
                *key = output.clone();
            }
        }
    }
}

fn name_ordered(query: &mut Query) {
    let Some(OrderByKind::Expressions(keys)) = query.order_by.as_ref().map(|order| &order.kind)
    else {
        return;
    };
    let SetExpr::Select(select) = query.body.as_mut() else { return };
    for key in keys {
        let Some(place) = position(&key.expr) else { continue };
        let Some(SelectItem::UnnamedExpr(expr)) = select.projection.get(place) else { continue };
        if matches!(expr, Expr::Identifier(_) | Expr::CompoundIdentifier(_) | Expr::Value(_)) {
            continue;
        }
        let written = expr.to_string();
        let is_alone =
            select.projection.iter().filter(|item| item.to_string() == written).count() == 1;
        let name = if is_alone { written } else { format!("{written} {}", place + 1) };
        if let Some(SelectItem::UnnamedExpr(expr)) = select.projection.get_mut(place) {
            select.projection[place] = SelectItem::ExprWithAlias {
                expr: take_expr(expr),
                alias: Ident::with_quote('"', name.replace('"', "")),
            };
        }
    }
}
