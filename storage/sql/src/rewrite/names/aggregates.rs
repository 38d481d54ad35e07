//! Disambiguates aggregates such as `sum(v), sum(v::int)`. DataFusion omits casts from aggregate
//! names and rejects duplicates, so conflicting arguments are wrapped in a no-op `coalesce`. It names
//! a subquery after its column, and takes calls of `unnest` with one name for the same call.
//!
//! ```text
//! Before: sum(v), sum(v::int)
//! After:  sum(v), sum(coalesce(v::int))
//! ```

use std::collections::{HashMap, HashSet};
use std::ops::ControlFlow;
use std::sync::LazyLock;

use datafusion::functions_aggregate::all_default_aggregate_functions;
use datafusion::sql::sqlparser::ast::{
    Expr, Function, FunctionArg, FunctionArgExpr, FunctionArguments, Ident, OrderByKind, Query,
    Select, SelectItem, SetExpr, Statement, Visitor, VisitorMut, WindowType,
};

use super::columns::{default_name, has_single_table};
use crate::rewrite::precedence::call;
use crate::rewrite::syntax::take_expr;
use crate::walk::{Walk as _, visit_expressions_mut};

static AGGREGATES: LazyLock<HashSet<String>> = LazyLock::new(|| {
    let names = all_default_aggregate_functions()
        .into_iter()
        .flat_map(|f| [vec![f.name().to_owned()], f.aliases().to_vec()].concat());
    names.chain(["measure".to_owned()]).collect()
});

/// Returns whether a function has the name of an aggregate.
pub(crate) fn is_aggregate(function: &Function) -> bool {
    AGGREGATES.contains(&function.name.to_string().to_ascii_lowercase())
}

/// Gives each aggregate and window call in a SELECT a unique name.
pub(crate) fn dedupe_names(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Selects);
}

struct Selects;

impl VisitorMut for Selects {
    type Break = ();

    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        if let SetExpr::Select(select) = query.body.as_mut() {
            let order = query.order_by.iter_mut().flat_map(|order| match &mut order.kind {
                OrderByKind::Expressions(exprs) => exprs.iter_mut().map(|e| &mut e.expr).collect(),
                OrderByKind::All(_) => vec![],
            });
            rename(select, order.collect());
        }
        ControlFlow::Continue(())
    }

    /// Handles UNION branches, which have no `Query` node. Other SELECTs are already rewritten.
    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        rename(select, vec![]);
        ControlFlow::Continue(())
    }
}

/// Disambiguates the calls in a SELECT and in its sort keys, `order`.
fn rename(select: &mut Select, mut order: Vec<&mut Expr>) {
    separate_random(select);
    let mut calls = Calls {
        has_single_table: has_single_table(select),
        depth: 0,
        known: HashMap::new(),
        is_known: false,
    };
    for is_known in [false, true] {
        calls.is_known = is_known;
        if is_known && calls.known.values().all(|written| written.len() < 2) {
            return;
        }
        for item in &mut select.projection {
            match item {
                SelectItem::UnnamedExpr(expr) => {
                    let written = is_known.then(|| expr.to_string());
                    let _: ControlFlow<()> = expr.walk_mut(&mut calls);
                    // Preserve the original column name.
                    if let Some(alias) = written.filter(|written| expr.to_string() != *written) {
                        let alias = Ident::with_quote('"', alias.replace('"', ""));
                        *item = SelectItem::ExprWithAlias { expr: take_expr(expr), alias };
                    }
                }
                SelectItem::ExprWithAlias { expr, .. } => {
                    let _: ControlFlow<()> = expr.walk_mut(&mut calls);
                }
                _ => {}
            }
        }
        for expr in select
            .having
            .iter_mut()
            .chain(select.qualify.iter_mut())
            .chain(order.iter_mut().map(|e| &mut **e))
        {
            let _: ControlFlow<()> = expr.walk_mut(&mut calls);
        }
    }
}

/// Makes each `sum(random())` of a select list draw its own values. DataFusion merges equal calls.
fn separate_random(select: &mut Select) {
    let is_random: fn(&Expr) -> bool =
        |e| matches!(e, Expr::Function(f) if f.name.to_string().eq_ignore_ascii_case("random"));
    let mut seen = HashSet::new();
    for item in &mut select.projection {
        let (SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. }) = item else {
            continue;
        };
        let _: ControlFlow<()> = visit_expressions_mut(expr, |expr| {
            let Expr::Function(function) = expr else { return ControlFlow::Continue(()) };
            if is_aggregate(function) {
                let name = function.name.to_string();
                for value in values(function) {
                    while value.walk(&mut Any(is_random)).is_break()
                        && !seen.insert(format!("{name}({value})").to_lowercase())
                    {
                        *value = call("coalesce", vec![take_expr(value)]);
                    }
                }
            }
            ControlFlow::Continue(())
        });
    }
}

/// Visits the aggregate and window calls of one SELECT, excluding subqueries.
struct Calls {
    has_single_table: bool,
    depth: usize,
    /// The distinct SQL spellings that share each name.
    known: HashMap<String, Vec<String>>,
    /// False in the collecting pass and true in the renaming pass.
    is_known: bool,
}

impl VisitorMut for Calls {
    type Break = ();

    fn pre_visit_query(&mut self, _: &mut Query) -> ControlFlow<()> {
        self.depth += 1;
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &mut Query) -> ControlFlow<()> {
        self.depth -= 1;
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        if self.depth > 0
            || !matches!(&*expr, Expr::Function(f) if f.over.is_some() || is_aggregate(f) || is_unnest(f))
        {
            return ControlFlow::Continue(());
        }
        let name = default_name(&without_subqueries(expr), self.has_single_table).0;
        let written = expr.to_string();
        let others = self.known.entry(name).or_default();
        let place = others.iter().position(|other| *other == written);
        if !self.is_known {
            if place.is_none() {
                others.push(written);
            }
            return ControlFlow::Continue(());
        }
        if let (Expr::Function(function), Some(place), true) = (expr, place, others.len() > 1) {
            wrap(function, place + 1);
        }
        ControlFlow::Continue(())
    }
}

fn is_unnest(function: &Function) -> bool {
    function.name.to_string().eq_ignore_ascii_case("unnest")
}

/// Replaces each scalar subquery with what names its column.
fn without_subqueries(expr: &Expr) -> Expr {
    let mut named = expr.clone();
    let _: ControlFlow<()> = visit_expressions_mut(&mut named, |part| {
        if let Expr::Subquery(query) = part {
            *part = match query.body.as_select().and_then(|select| select.projection.first()) {
                Some(SelectItem::UnnamedExpr(column)) => column.clone(),
                Some(SelectItem::ExprWithAlias { alias, .. }) => Expr::Identifier(alias.clone()),
                _ => Expr::Identifier(Ident::new("subquery")),
            };
        }
        ControlFlow::Continue(())
    });
    named
}

/// Wraps arguments that contain casts or subqueries in `calls` levels of `coalesce`.
fn wrap(function: &mut Function, calls: usize) {
    if let Some(WindowType::WindowSpec(over)) = &mut function.over {
        for value in
            over.partition_by.iter_mut().chain(over.order_by.iter_mut().map(|key| &mut key.expr))
        {
            wrap_value(value, calls, false);
        }
    }
    let wraps_constants = is_unnest(function);
    values(function).into_iter().for_each(|value| wrap_value(value, calls, wraps_constants));
}

fn values(function: &mut Function) -> Vec<&mut Expr> {
    let FunctionArguments::List(list) = &mut function.args else { return Vec::new() };
    let values = list.args.iter_mut().filter_map(|arg| match arg {
        FunctionArg::Unnamed(FunctionArgExpr::Expr(value)) => Some(value),
        _ => None,
    });
    values.collect()
}

fn wrap_value(value: &mut Expr, calls: usize, wraps_constants: bool) {
    if hides_difference(value, wraps_constants) {
        for _ in 0..calls {
            *value = call("coalesce", vec![take_expr(value)]);
        }
    }
}

/// Returns whether a value contains a subquery or a cast. Constants count only on request, because
/// some functions require literals.
fn hides_difference(value: &Expr, with_constants: bool) -> bool {
    let has = |wanted: fn(&Expr) -> bool| value.walk(&mut Any(wanted)).is_break();
    let has_column = || has(|e| matches!(e, Expr::Identifier(_) | Expr::CompoundIdentifier(_)));
    has(|e| matches!(e, Expr::Subquery(_)))
        || has(|e| matches!(e, Expr::Cast { .. })) && (with_constants || has_column())
}

struct Any(fn(&Expr) -> bool);

impl Visitor for Any {
    type Break = ();

    fn pre_visit_expr(&mut self, expr: &Expr) -> ControlFlow<()> {
        match self.0(expr) {
            true => ControlFlow::Break(()),
            false => ControlFlow::Continue(()),
        }
    }
}

#[cfg(test)]
#[expect(clippy::unwrap_used, reason = "tests")]
mod tests {
    use datafusion::sql::sqlparser::dialect::GenericDialect;
    use datafusion::sql::sqlparser::parser::Parser;

    use super::*;

    #[test]
    fn only_conflicting_calls_are_renamed() {
        for (sql, expected) in [
            (
                "SELECT sum(v) AS a, sum(v::INT) AS b FROM t",
                "SELECT sum(v) AS a, sum(coalesce(coalesce(v::INT))) AS b FROM t",
            ),
            (
                "SELECT sum(v) + 1, sum(v::INT * 2), sum(v * 2) FROM t ORDER BY sum(v::INT * 2)",
                "SELECT sum(v) + 1, sum(coalesce(v::INT * 2)) AS \"sum(v::INT * 2)\", sum(v * 2) FROM t ORDER BY sum(coalesce(v::INT * 2))",
            ),
            (
                "SELECT 1 UNION ALL SELECT count(v::INT) FROM t HAVING count(v) > 0",
                "SELECT 1 UNION ALL SELECT count(coalesce(v::INT)) AS \"count(v::INT)\" FROM t HAVING count(v) > 0",
            ),
        ] {
            let mut parsed = Parser::parse_sql(&GenericDialect {}, sql).unwrap().remove(0);
            dedupe_names(&mut parsed);
            assert_eq!(parsed.to_string(), expected);
        }
        for sql in [
            "SELECT sum(v::INT), upper(v::TEXT), upper(v) FROM t",
            "SELECT sum(v::INT), (SELECT sum(v) FROM t) FROM t",
        ] {
            let mut parsed = Parser::parse_sql(&GenericDialect {}, sql).unwrap().remove(0);
            dedupe_names(&mut parsed);
            assert_eq!(parsed.to_string(), sql);
        }
    }
}
