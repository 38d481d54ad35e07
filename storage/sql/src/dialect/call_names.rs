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
    Expr, Ident, OrderByKind, Query, SelectItem, SetExpr, Statement, VisitorMut,
};

use crate::rewrite::precedence::take_expr;
use crate::walk::{visit_expressions, Walk as _};

/// Resolves references to the calls in select lists.
pub(super) fn resolve(statement: &mut Statement) {
    let mut used = HashSet::new();
    let _: ControlFlow<()> = visit_expressions(&*statement, |expr| {
        used.extend(column(expr));
        ControlFlow::Continue(())
    });
    let _: ControlFlow<()> = statement.walk_mut(&mut Calls { used, depth: 0 });
}

struct Calls {
    /// The column names that occur anywhere in the statement.
    used: HashSet<String>,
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
        let SetExpr::Select(select) = query.body.as_mut() else { return ControlFlow::Continue(()) };
        // A wildcard may include a column of the same name.
        let names: Option<Vec<String>> = select.projection.iter().map(output_name).collect();
        let names = names.unwrap_or_default();
        for (item, name) in select.projection.iter_mut().zip(&names) {
            let SelectItem::UnnamedExpr(call @ Expr::Function(_)) = item else { continue };
            if !self.used.contains(name) || names.iter().filter(|other| *other == name).count() > 1
            {
                continue;
            }
            if self.depth > 0 {
                let alias = Ident::with_quote('"', name);
                *item = SelectItem::ExprWithAlias { expr: take_expr(call), alias };
            } else if let Some(OrderByKind::Expressions(keys)) =
                query.order_by.as_mut().map(|order| &mut order.kind)
            {
                for key in keys.iter_mut().map(|key| &mut key.expr) {
                    if matches!(key, Expr::Identifier(_)) && column(key).as_ref() == Some(name) {
                        *key = call.clone();
                    }
                }
            }
        }
        ControlFlow::Continue(())
    }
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
        SelectItem::UnnamedExpr(Expr::Function(call)) => Some(call.name.to_string().to_lowercase()),
        SelectItem::UnnamedExpr(other) => Some(column(other).unwrap_or_default()),
        _ => None,
    }
}
