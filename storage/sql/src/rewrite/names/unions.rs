//! Prevents column name collisions in UNION, EXCEPT and INTERSECT.
//!
//! DataFusion applies the first branch's names to the other branches and can then confuse two
//! columns. The first branch therefore gets unique names, and the others get generated ones.
//!
//! ```text
//! Before: SELECT a.id, b.id … UNION SELECT x, y …
//! After:  SELECT a.id, b.id AS id_1 … UNION SELECT x AS __0, y AS __1 …
//! ```

use std::collections::HashMap;
use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    Expr, Ident, Query, Select, SelectItem, SetExpr, SetQuantifier, Statement, VisitorMut,
};

use super::columns::{default_name, has_single_table};
use crate::rewrite::relations::folded;
use crate::rewrite::syntax::take_expr;
use crate::walk::Walk as _;

/// Aliases the columns of each branch.
pub(crate) fn dedupe_names(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Unions::default());
}

#[derive(Default)]
struct Unions {
    /// Nesting depth of recursive queries, whose branches are matched by name and left unchanged.
    recursive: usize,
}

impl VisitorMut for Unions {
    type Break = ();

    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        self.recursive += usize::from(is_recursive(query));
        if let (0, SetExpr::SetOperation { .. }) = (self.recursive, query.body.as_ref()) {
            name(&mut query.body, true);
        }
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        self.recursive -= usize::from(is_recursive(query));
        ControlFlow::Continue(())
    }
}

fn is_recursive(query: &Query) -> bool {
    query.with.as_ref().is_some_and(|with| with.recursive)
}

fn name(part: &mut SetExpr, is_first: bool) {
    match part {
        SetExpr::Select(select) if is_first => name_once(select),
        SetExpr::Select(select) => {
            for (at, item) in select.projection.iter_mut().enumerate() {
                if let SelectItem::UnnamedExpr(expr) = item {
                    *item = aliased(expr, format!("__{at}"));
                }
            }
        }
        SetExpr::Query(query) => name(&mut query.body, is_first),
        SetExpr::SetOperation { left, right, set_quantifier, .. }
            if !is_by_name(*set_quantifier) =>
        {
            name(left, is_first);
            name(right, false);
        }
        _ => {}
    }
}

fn is_by_name(quantifier: SetQuantifier) -> bool {
    matches!(
        quantifier,
        SetQuantifier::ByName | SetQuantifier::AllByName | SetQuantifier::DistinctByName
    )
}

/// Aliases duplicates such as `SELECT a.id, b.id`, because set operations drop table qualifiers.
fn name_once(select: &mut Select) {
    let has_single_table = has_single_table(select);
    let mut counts: HashMap<String, usize> = HashMap::new();
    for item in &mut select.projection {
        let (expr, name) = match item {
            SelectItem::ExprWithAlias { alias, .. } => {
                *counts.entry(folded(alias)).or_default() += 1;
                continue;
            }
            SelectItem::UnnamedExpr(expr) => {
                let (name, column) = default_name(expr, has_single_table);
                (expr, column.unwrap_or(name))
            }
            _ => continue,
        };
        let times = counts.entry(name.clone()).or_default();
        *times += 1;
        if *times > 1 {
            *item = aliased(expr, format!("{name}_{}", *times - 1));
        }
    }
}

fn aliased(expr: &mut Expr, name: String) -> SelectItem {
    SelectItem::ExprWithAlias { expr: take_expr(expr), alias: Ident::with_quote('"', name) }
}
