//! Rewrites sort keys and conditions that DataFusion fails to resolve as columns.
//!
//! Covers `ORDER BY 2` on a constant column, `array_agg(name ORDER BY 1.5)`, `HAVING true` and
//! `SELECT DISTINCT upper(name) ... ORDER BY upper(name)`.
//!
//! ```text
//! Before: array_agg(name ORDER BY 1.5)
//! After:  array_agg(name)
//! ```

use std::ops::ControlFlow;

use datafusion::sql::planner::IdentNormalizer;
use datafusion::sql::sqlparser::ast::{
    BinaryOperator, Expr, FunctionArgumentClause, FunctionArguments, GroupByExpr, Ident,
    OrderByKind, Query, Select, SelectItem, SetExpr, Statement, Value, Visitor, VisitorMut,
};

use super::precedence::call;
use super::syntax::take_expr;
use crate::walk::Walk as _;

/// Removes constant sort keys.
pub(crate) fn remove(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Orders);
}

struct Orders;

impl VisitorMut for Orders {
    type Break = ();

    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        let SetExpr::Select(select) = query.body.as_ref() else { return ControlFlow::Continue(()) };
        let places = places(&select.projection);
        let is_constant = |key: &Expr| {
            let item = position(key).and_then(|at| places.get(at.checked_sub(1)?));
            item.is_some_and(|item| is_literal(item))
        };
        if let Some(order) = &mut query.order_by
            && let OrderByKind::Expressions(keys) = &mut order.kind
        {
            keys.retain(|key| !is_constant(&key.expr));
            // With DISTINCT, sort keys must resolve to output columns, so refer to them by
            // position. A number is a position already, and an alias hides an input column.
            let is_unresolved = |key: &Expr| {
                select.distinct.is_some() && position(key).is_none() && !is_alias(key, select)
            };
            for key in keys.iter_mut().filter(|key| is_unresolved(&key.expr)) {
                if let Some(at) = places.iter().position(|item| **item == key.expr) {
                    key.expr = Expr::value(Value::Number((at + 1).to_string(), false));
                }
            }
            if keys.is_empty() {
                query.order_by = None;
            }
        }
        ControlFlow::Continue(())
    }

    /// HAVING makes a query an aggregate query even if its condition is constant.
    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        if let GroupByExpr::Expressions(keys, _) = &mut select.group_by {
            let was_grouped = !keys.is_empty();
            let parts = |key| if let Expr::Tuple(parts) = key { parts } else { vec![key] };
            // A row that is also selected must remain one key.
            if !places(&select.projection).iter().any(|item| matches!(item, Expr::Tuple(_))) {
                *keys = std::mem::take(keys).into_iter().flat_map(parts).collect();
            }
            // `GROUP BY ()` forms one group, as HAVING does.
            if was_grouped && keys.is_empty() {
                select.having.get_or_insert_with(|| Expr::value(Value::Boolean(true)));
            }
        }
        if let Some(condition) = select
            .having
            .as_mut()
            .filter(|condition| condition.walk(&mut FindNonConstant).is_continue())
        {
            let there_is_one = Expr::IsNotNull(Box::new(call(
                "count",
                vec![Expr::value(Value::Number("1".to_owned(), false))],
            )));
            let condition = Box::new(Expr::Nested(Box::new(take_expr(condition))));
            select.having = Some(Expr::BinaryOp {
                left: Box::new(there_is_one),
                op: BinaryOperator::And,
                right: condition,
            });
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        if let Expr::Function(function) = expr
            && let FunctionArguments::List(list) = &mut function.args
        {
            list.clauses.retain_mut(|clause| match clause {
                FunctionArgumentClause::OrderBy(keys) => {
                    keys.retain(|key| !is_literal(&key.expr));
                    !keys.is_empty()
                }
                _ => true,
            });
        }
        ControlFlow::Continue(())
    }
}

/// Returns the position, counted from 1, that a sort key refers to.
fn position(key: &Expr) -> Option<usize> {
    let Expr::Value(value) = key else { return None };
    let Value::Number(at, _) = &value.value else { return None };
    at.parse().ok()
}

fn is_alias(key: &Expr, select: &Select) -> bool {
    let Expr::Identifier(name) = key else { return false };
    let fold = |name: &Ident| IdentNormalizer::default().normalize(name.clone());
    select.projection.iter().any(
        |item| matches!(item, SelectItem::ExprWithAlias { alias, .. } if fold(alias) == fold(name)),
    )
}

/// Returns the output expressions before the first wildcard, after which positions are unknown.
fn places<'a>(projection: &'a [SelectItem]) -> Vec<&'a Expr> {
    let expr = |item: &'a SelectItem| match item {
        SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. } => Some(expr),
        _ => None,
    };
    projection.iter().map_while(expr).collect()
}

/// Finds expressions that may vary between rows or groups.
struct FindNonConstant;

impl Visitor for FindNonConstant {
    type Break = ();

    fn pre_visit_expr(&mut self, expr: &Expr) -> ControlFlow<()> {
        match expr {
            Expr::Identifier(_)
            | Expr::CompoundIdentifier(_)
            | Expr::Function(_)
            | Expr::Subquery(_)
            | Expr::Exists { .. } => ControlFlow::Break(()),
            _ => ControlFlow::Continue(()),
        }
    }
}

/// Returns whether an expression is a literal.
fn is_literal(expr: &Expr) -> bool {
    match expr {
        Expr::Value(value) => !matches!(value.value, Value::Placeholder(_)),
        Expr::TypedString(_) => true,
        Expr::Nested(inner)
        | Expr::UnaryOp { expr: inner, .. }
        | Expr::Cast { expr: inner, .. } => is_literal(inner),
        _ => false,
    }
}
