//! Lets a query that groups by a table's primary key use the other columns of that table.
//!
//! ```text
//! Before: SELECT c.name, count(*) FROM customer c JOIN sale … GROUP BY c.id
//! After:  SELECT c.name, count(*) FROM customer c JOIN sale … GROUP BY c.id, c.name
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    Expr, GroupByExpr, Query, Select, SelectItem, SelectItemQualifiedWildcardKind, Visitor,
};

use super::namespace::{Namespace, Reference};
use super::syntax::{folded, last_name};
use crate::rewrite::names::aggregates::is_aggregate;
use crate::walk::Walk as _;

/// Adds the columns that the grouping keys determine and the query uses.
pub(super) fn complete(select: &mut Select, order: &[&Expr], scope: &Namespace) {
    let keys: Vec<_> = keys(select, scope).into_iter().filter_map(Reference::of).collect();
    let added = scope.determined(&keys, &ungrouped(select, order, scope));
    if let GroupByExpr::Expressions(keys, _) = &mut select.group_by {
        keys.extend(added);
    }
}

fn aliased<'a>(select: &'a Select, name: &Expr) -> Option<&'a Expr> {
    select.projection.iter().find_map(|item| match (item, name) {
        (SelectItem::ExprWithAlias { expr, alias }, Expr::Identifier(name))
            if folded(alias) == folded(name) =>
        {
            Some(expr)
        }
        _ => None,
    })
}

/// Returns the grouping keys, with positions and output names resolved.
fn keys<'a>(select: &'a Select, scope: &Namespace) -> Vec<&'a Expr> {
    let GroupByExpr::Expressions(keys, _) = &select.group_by else { return Vec::new() };
    // Adding a key would change the subtotals.
    if keys.iter().any(|key| matches!(key, Expr::Rollup(_) | Expr::Cube(_) | Expr::GroupingSets(_)))
    {
        return Vec::new();
    }
    let outputs = select.projection.iter().map_while(|item| match item {
        SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. } => Some(expr),
        _ => None,
    });
    let output = |key: &Expr| match key {
        Expr::Value(place) => {
            outputs.clone().nth(place.to_string().parse::<usize>().ok()?.checked_sub(1)?)
        }
        Expr::Identifier(name) if !scope.provides(&folded(name)) => aliased(select, key),
        _ => None,
    };
    keys.iter().map(|key| output(key).unwrap_or(key)).collect()
}

/// Returns the columns that a grouped query uses outside its keys and aggregates.
pub(super) fn ungrouped(select: &Select, order: &[&Expr], scope: &Namespace) -> Vec<Reference> {
    let mut search = Search { keys: keys(select, scope), ..Search::default() };
    if search.keys.is_empty() {
        return Vec::new();
    }
    for item in &select.projection {
        match item {
            SelectItem::Wildcard(_) => search.references.push(Reference(None, None)),
            SelectItem::QualifiedWildcard(
                SelectItemQualifiedWildcardKind::ObjectName(table),
                _,
            ) => {
                search.references.push(Reference(Some(last_name(table)), None));
            }
            other => _ = other.walk(&mut search),
        }
    }
    let order = order.iter().copied().filter(|key| aliased(select, key).is_none());
    for expr in order.chain(&select.having).chain(&select.qualify) {
        let _ = expr.walk(&mut search);
    }
    search.references
}

#[derive(Default)]
struct Search<'a> {
    keys: Vec<&'a Expr>,
    references: Vec<Reference>,
    /// The depth within a key or an aggregate.
    skipped: usize,
    subqueries: usize,
}

impl Visitor for Search<'_> {
    type Break = ();

    fn pre_visit_query(&mut self, _: &Query) -> ControlFlow<()> {
        self.subqueries += 1;
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &Query) -> ControlFlow<()> {
        self.subqueries -= 1;
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &Expr) -> ControlFlow<()> {
        let aggregates = matches!(expr, Expr::Function(f) if f.over.is_none() && is_aggregate(f));
        if self.skipped > 0 || aggregates || self.keys.contains(&expr) {
            self.skipped += 1;
        } else {
            self.references.extend(
                Reference::of(expr)
                    .filter(|reference| self.subqueries == 0 || reference.0.is_some()),
            );
        }
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, _: &Expr) -> ControlFlow<()> {
        self.skipped = self.skipped.saturating_sub(1);
        ControlFlow::Continue(())
    }
}
