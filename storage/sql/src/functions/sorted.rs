//! Supports ordering by a column that an output alias shadows, as in `SELECT s.sold_at::date FROM
//! sale s ORDER BY s.sold_at`.
//!
//! A DataFusion schema cannot hold both names, so a subquery computes the output columns and sort
//! keys under generated names.

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    visit_expressions, Expr, Ident, OrderByExpr, OrderByKind, Query, Select, SelectItem, SetExpr,
    Statement, TableFactor, Value, VisitMut, VisitorMut,
};
use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::parser::Parser;

use crate::rewrite::names::aggregates::is_aggregate;
use crate::rewrite::precedence::take_expr;

/// Rewrites queries whose sort keys are shadowed.
pub(super) fn rewrite(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.visit(&mut ShadowedSortKeys);
}

struct ShadowedSortKeys;

impl VisitorMut for ShadowedSortKeys {
    type Break = ();

    fn post_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        let Some(OrderByKind::Expressions(order)) =
            query.order_by.as_mut().map(|order| &mut order.kind)
        else {
            return ControlFlow::Continue(());
        };
        if let SetExpr::Select(select) = query.body.as_mut() {
            let has_shadowed_call = name_shadowed_calls(select, order);
            if select.distinct.is_none() && (has_shadowed_call || has_shadowed_key(select, order)) {
                if let Some(whole) = wrap_in_subquery(select, order) {
                    **select = whole;
                }
            }
        }
        ControlFlow::Continue(())
    }
}

fn last(expr: &Expr) -> Option<&Ident> {
    match expr {
        Expr::CompoundIdentifier(parts) => parts.last(),
        Expr::Identifier(name) => Some(name),
        _ => None,
    }
}

fn is_same(a: &Ident, b: &Ident) -> bool {
    a.value.eq_ignore_ascii_case(&b.value)
}

fn contains(expr: &Expr, wanted: impl Fn(&Expr) -> bool) -> bool {
    let visit =
        |part: &Expr| if wanted(part) { ControlFlow::Break(()) } else { ControlFlow::Continue(()) };
    visit_expressions(expr, visit).is_break()
}

/// Returns whether an expression aggregates an unqualified column.
fn aggregates(expr: &Expr, column: &Ident) -> bool {
    contains(expr, |call| {
        matches!(call, Expr::Function(f) if f.over.is_none() && is_aggregate(f))
            && contains(call, |e| matches!(e, Expr::Identifier(name) if is_same(name, column)))
    })
}

/// Replaces the key in `sum(v) AS v ... ORDER BY sum(v)` with the alias, because DataFusion would
/// take the alias for the argument. Returns whether such a key differs from the output column.
fn name_shadowed_calls(select: &Select, order: &mut [OrderByExpr]) -> bool {
    let aliased = || {
        select.projection.iter().filter_map(|item| match item {
            SelectItem::ExprWithAlias { expr, alias } => Some((expr, alias)),
            _ => None,
        })
    };
    let mut remains = false;
    for by in order {
        if aliased().any(|(expr, alias)| aggregates(&by.expr, alias) && aggregates(expr, alias)) {
            match aliased().find(|(expr, _)| **expr == by.expr) {
                Some((_, alias)) => by.expr = Expr::Identifier(alias.clone()),
                None => remains = true,
            }
        }
    }
    remains
}

/// Returns whether ORDER BY references a qualified column that an output alias shadows.
fn has_shadowed_key(select: &Select, order: &[OrderByExpr]) -> bool {
    let hides = |name: &Ident| {
        select
            .projection
            .iter()
            .any(|item| matches!(item, SelectItem::ExprWithAlias { expr, alias } if last(expr).is_none() && is_same(alias, name)))
    };
    let is_shadowed = |part: &Expr| matches!(part, Expr::CompoundIdentifier(parts) if parts.last().is_some_and(hides));
    order.iter().any(|by| contains(&by.expr, is_shadowed))
}

/// Moves the output columns and sort keys into a subquery and returns the outer SELECT.
fn wrap_in_subquery(select: &mut Select, order: &mut [OrderByExpr]) -> Option<Select> {
    let name = |item: &SelectItem| match item {
        SelectItem::ExprWithAlias { alias, .. } => Some(alias.clone()),
        SelectItem::UnnamedExpr(expr) => Some(
            last(expr)
                .cloned()
                .unwrap_or_else(|| Ident::with_quote('"', expr.to_string().replace('"', ""))),
        ),
        _ => None,
    };
    let names: Vec<Ident> = select.projection.iter().map(name).collect::<Option<_>>()?;
    let query = Parser::new(&GenericDialect {})
        .try_with_sql("SELECT 1 FROM (SELECT 1) AS answered")
        .ok()?
        .parse_query()
        .ok()?;
    let SetExpr::Select(mut whole) = *query.body else { return None };
    let Some(TableFactor::Derived { subquery, .. }) =
        whole.from.first_mut().map(|from| &mut from.relation)
    else {
        return None;
    };
    let SetExpr::Select(inner) = subquery.body.as_mut() else { return None };
    let column = |kind: &str, at: usize| Ident::with_quote('"', format!("__{kind}_{at}"));
    let mut items = Vec::new();
    for (at, item) in select.projection.iter_mut().enumerate() {
        let (SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. }) = item else {
            return None;
        };
        items.push(SelectItem::ExprWithAlias { expr: take_expr(expr), alias: column("shown", at) });
    }
    whole.projection = (0..items.len())
        .map(|at| SelectItem::ExprWithAlias {
            expr: Expr::Identifier(column("shown", at)),
            alias: names[at].clone(),
        })
        .collect();
    for (at, by) in order.iter_mut().enumerate() {
        // Output names and positions remain valid in the outer query.
        let is_output = match &by.expr {
            Expr::Identifier(name) => names.iter().any(|known| is_same(known, name)),
            Expr::Value(value) => matches!(value.value, Value::Number(..)),
            _ => false,
        };
        if !is_output {
            items.push(SelectItem::ExprWithAlias {
                expr: take_expr(&mut by.expr),
                alias: column("order", at),
            });
            by.expr = Expr::Identifier(column("order", at));
        }
    }
    select.projection = items;
    std::mem::swap(select, inner);
    Some(*whole)
}
