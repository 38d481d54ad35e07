//! Output columns that share a name, as in `SELECT a AS x, b AS x`. DataFusion requires unique names,
//! so later columns get a suffix, which is removed from the result.
//!
//! ```text
//! Before: SELECT a AS x, b AS x
//! After:  SELECT a AS x, b AS "x__duplicate:1"
//! ```

use std::collections::HashMap;
use std::ops::ControlFlow;

use datafusion::sql::planner::IdentNormalizer;
use datafusion::sql::sqlparser::ast::{
    Expr, Ident, Select, SelectItem, SetExpr, Statement, VisitorMut,
};

use crate::rewrite::syntax::take_expr;
use crate::walk::Walk as _;

/// Followed by the column's position.
const SUFFIX: &str = "__duplicate:";

/// Returns a column name without its suffix.
pub fn shown_name(name: &str) -> &str {
    name.split_once(SUFFIX).map_or(name, |(shown, _)| shown)
}

/// Adds the suffix to each column that has the name of an earlier one.
pub(super) fn mark_repeated(select: &mut Select) {
    let mut seen = HashMap::new();
    for (at, item) in select.projection.iter_mut().enumerate() {
        let Some(name) = name_of(item) else { continue };
        let is_alias = matches!(item, SelectItem::ExprWithAlias { .. });
        match seen.get(&name) {
            // Columns of different tables are distinguished by their qualifiers.
            Some(was_alias) if *was_alias || is_alias => mark(item, &name, at),
            _ => _ = seen.insert(name, is_alias),
        }
    }
}

/// Adds the suffix to the result columns that only the planner can find to be duplicates: those
/// without an alias, and those whose alias is in `taken` by a wildcard.
pub fn mark_result(statement: &mut Statement, taken: &[String]) {
    let Statement::Query(query) = statement else { return };
    let SetExpr::Select(select) = query.body.as_mut() else { return };
    let has_wildcard = select
        .projection
        .iter()
        .any(|item| matches!(item, SelectItem::Wildcard(_) | SelectItem::QualifiedWildcard(..)));
    for (at, item) in select.projection.iter_mut().enumerate() {
        let is_unnamed = matches!(item, SelectItem::UnnamedExpr(_));
        match name_of(item) {
            Some(name) if has_wildcard && (is_unnamed || taken.contains(&name)) => {
                mark(item, &name, at);
            }
            Some(_) => {}
            None => mark(item, &item.to_string().replace('"', ""), at),
        }
    }
}

/// Keeps a column that wildcards omit from being renamed as their duplicate in `SELECT *, column`.
pub fn keep_name(statement: &mut Statement, column: &str) {
    struct Keep<'a>(&'a str);
    impl VisitorMut for Keep<'_> {
        type Break = ();

        fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
            for item in
                select.projection.iter_mut().filter(|i| name_of(i).as_deref() == Some(self.0))
            {
                if let SelectItem::UnnamedExpr(expr) = item {
                    *item =
                        SelectItem::ExprWithAlias { expr: take_expr(expr), alias: self.0.into() };
                }
            }
            ControlFlow::Continue(())
        }
    }
    let _: ControlFlow<()> = statement.walk_mut(&mut Keep(column));
}

fn name_of(item: &SelectItem) -> Option<String> {
    let name = match item {
        SelectItem::ExprWithAlias { alias: name, .. }
        | SelectItem::UnnamedExpr(Expr::Identifier(name)) => name,
        SelectItem::UnnamedExpr(Expr::CompoundIdentifier(parts)) => parts.last()?,
        _ => return None,
    };
    Some(IdentNormalizer::default().normalize(name.clone()))
}

fn mark(item: &mut SelectItem, name: &str, at: usize) {
    if let SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. } = item {
        let alias = Ident::with_quote('"', format!("{name}{SUFFIX}{at}"));
        *item = SelectItem::ExprWithAlias { expr: take_expr(expr), alias };
    }
}
