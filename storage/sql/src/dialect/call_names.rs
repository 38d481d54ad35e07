//! Lets a query refer to an unnamed call by its function, as in `SELECT count(*) … ORDER BY count`.
//! DataFusion names such a column after the whole expression, and results keep that name.
//!
//! ```text
//! Before: SELECT count(*) FROM t GROUP BY a ORDER BY count
//! After:  SELECT count(*) FROM t GROUP BY a ORDER BY count(*)
//! ```

use std::collections::HashSet;
use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    BinaryOperator, Expr, GroupByExpr, Ident, OrderByKind, Query, SelectItem, SetExpr, Statement,
    VisitorMut,
};

use crate::functions::forms::text;
use crate::functions::sorted::{OR_OUTPUT, contains};
use crate::rewrite::names::aggregates::is_aggregate;
use crate::rewrite::names::columns::has_single_table;
use crate::rewrite::syntax::take_expr;
use crate::walk::{Walk as _, visit_expressions};

/// Resolves references to the calls in select lists.
pub(super) fn resolve(statement: &mut Statement) {
    let mut used = HashSet::new();
    let mut uses_all = false;
    let _: ControlFlow<()> = visit_expressions(&*statement, |expr| {
        used.extend(column(expr));
        uses_all |= function(expr).is_some_and(|name| {
            name.contains("to_json") || name.starts_with("json") && name.ends_with("_agg")
        });
        ControlFlow::Continue(())
    });
    let renamed = renamed_columns(statement);
    let _: ControlFlow<()> = statement.walk_mut(&mut Calls { used, uses_all, renamed, depth: 0 });
}

/// Returns the columns that a statement selects, if it only renames those of one subquery.
fn renamed_columns(statement: &Statement) -> Option<HashSet<String>> {
    let Statement::Query(query) = statement else { return None };
    let select = query.body.as_select()?;
    let only_selects = query.with.is_none()
        && query.order_by.is_none()
        && has_single_table(select)
        && select.selection.is_none()
        && matches!(&select.group_by, GroupByExpr::Expressions(keys, _) if keys.is_empty());
    let columns = select.projection.iter().map(|item| match item {
        SelectItem::ExprWithAlias { expr, .. } if only_selects => column(expr),
        _ => None,
    });
    columns.collect()
}

struct Calls {
    /// The column names that occur anywhere in the statement.
    used: HashSet<String>,
    /// Whether a whole row may become a JSON object, which shows its names.
    uses_all: bool,
    /// A stored view's query is wrapped in one that selects its columns by their result names.
    renamed: Option<HashSet<String>>,
    depth: usize,
}

impl VisitorMut for Calls {
    type Break = ();

    fn pre_visit_query(&mut self, _: &mut Query) -> ControlFlow<()> {
        self.depth += 1;
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        self.depth -= 1;
        let is_union = matches!(*query.body, SetExpr::SetOperation { .. });
        let mut body = query.body.as_mut();
        while let SetExpr::SetOperation { left, .. } = body {
            body = left;
        }
        let SetExpr::Select(select) = body else { return ControlFlow::Continue(()) };
        let names: Vec<Option<String>> = select.projection.iter().map(output_name).collect();
        for (item, call_name) in select.projection.iter_mut().zip(&names) {
            let (SelectItem::UnnamedExpr(call), Some(name)) = (&mut *item, call_name) else {
                continue;
            };
            let is_used = self.uses_all || self.used.contains(name);
            if !is_used
                || function(call).is_none()
                || names.iter().filter(|other| *other == call_name).count() > 1
            {
                continue;
            }
            let is_name =
                |key: &Expr| matches!(key, Expr::Identifier(_)) && column(key) == *call_name;
            let reads_name = contains(call, |e| column(e) == *call_name);
            let is_window = contains(call, |e| matches!(e, Expr::Function(f) if f.over.is_some()));
            // A wildcard may include a column of the same name.
            if names.contains(&None) && (reads_name || !is_window) {
                continue;
            }
            let is_key = !reads_name
                && !is_window
                && !contains(call, |e| matches!(e, Expr::Function(f) if is_aggregate(f)));
            if let (GroupByExpr::Expressions(keys, _), true) = (&mut select.group_by, is_key) {
                for key in keys.iter_mut().filter(|key| is_name(key)) {
                    *key = Expr::BinaryOp {
                        left: Box::new(text(name)),
                        op: BinaryOperator::Custom(OR_OUTPUT.to_owned()),
                        right: Box::new(call.clone()),
                    };
                }
            }
            let sorts_union =
                is_union && query.order_by.as_ref().is_some_and(|order| contains(order, is_name));
            let is_result = self.depth == 0
                || self.depth == 1 && self.renamed.as_ref().is_some_and(|all| !all.contains(name));
            if !is_result || sorts_union {
                let alias = Ident::with_quote('"', name);
                *item = SelectItem::ExprWithAlias { expr: take_expr(call), alias };
            } else if let Some(OrderByKind::Expressions(keys)) =
                query.order_by.as_mut().map(|order| &mut order.kind)
            {
                for key in keys.iter_mut().map(|key| &mut key.expr) {
                    if is_name(key) {
                        *key = call.clone();
                    }
                }
            }
        }
        ControlFlow::Continue(())
    }
}

/// Returns PostgreSQL's name for a call, an operation or a constant, beneath any casts.
fn function(expr: &Expr) -> Option<String> {
    let keyword = match expr {
        Expr::Function(call) => return Some(call.name.to_string().to_lowercase()),
        Expr::Cast { expr: inner, .. } | Expr::Nested(inner) => return function(inner),
        Expr::BinaryOp { .. } | Expr::Value(_) => "?column?",
        Expr::Ceil { .. } => "ceil",
        Expr::Extract { .. } => "extract",
        Expr::Floor { .. } => "floor",
        Expr::Substring { shorthand: true, .. } => "substr",
        Expr::Substring { .. } => "substring",
        _ => return None,
    };
    Some(keyword.to_owned())
}

fn column(expr: &Expr) -> Option<String> {
    match expr {
        Expr::Identifier(name) => Some(name.value.to_lowercase()),
        Expr::CompoundIdentifier(parts) => Some(parts.last()?.value.to_lowercase()),
        _ => None,
    }
}

fn output_name(item: &SelectItem) -> Option<String> {
    match item {
        SelectItem::ExprWithAlias { alias, .. } => Some(alias.value.to_lowercase()),
        SelectItem::UnnamedExpr(other) => {
            Some(function(other).or_else(|| column(other)).unwrap_or_default())
        }
        _ => None,
    }
}
