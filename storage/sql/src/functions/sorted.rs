//! Resolves the names in ORDER BY and DISTINCT ON as PostgreSQL does: a bare name is an output
//! column, and a name in an expression is an input column.
//!
//! A DataFusion schema cannot hold an input and an output column of one name, and its DISTINCT ON
//! supports neither groups nor windows. A subquery therefore computes the outputs and the keys.
//!
//! ```text
//! Before: SELECT -a AS a FROM t ORDER BY a + 1
//! After:  SELECT a FROM (SELECT -a AS a, a + 1 AS <key> FROM t) ORDER BY <key>
//! ```

use std::ops::ControlFlow;

use datafusion::common::{DFSchema, ScalarValue};
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::planner::{ExprPlanner, PlannerResult, RawBinaryExpr};
use datafusion::sql::planner::IdentNormalizer;
use datafusion::sql::sqlparser::ast::{
    BinaryOperator, Distinct, Expr, GroupByExpr, Ident, OrderByExpr, OrderByKind, Query, Select,
    SelectItem, SetExpr, Statement, TableFactor, Value, VisitorMut,
};
use datafusion::sql::sqlparser::dialect::GenericDialect;
use datafusion::sql::sqlparser::parser::Parser;

use super::forms::text;
use crate::rewrite::names::aggregates::is_aggregate;
use crate::rewrite::names::columns::has_single_table;
use crate::rewrite::syntax::take_expr;
use crate::walk::{Walk, visit_expressions};

/// An internal operator: `'x' OR OUTPUT e` is the input column `x` if there is one, and else `e`.
pub(crate) const OR_OUTPUT: &str = "OR OUTPUT";

/// Rewrites queries whose keys DataFusion would resolve differently.
pub(crate) fn rewrite(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Keys);
}

/// Plans [`OR_OUTPUT`].
#[derive(Debug)]
pub(super) struct InputsFirst;

impl ExprPlanner for InputsFirst {
    fn plan_binary_op(
        &self,
        e: RawBinaryExpr,
        schema: &DFSchema,
    ) -> DfResult<PlannerResult<RawBinaryExpr>> {
        if !matches!(&e.op, BinaryOperator::Custom(name) if name == OR_OUTPUT) {
            return Ok(PlannerResult::Original(e));
        }
        Ok(PlannerResult::Planned(match e.left.as_literal() {
            Some(ScalarValue::Utf8(Some(name))) => {
                schema.qualified_field_with_unqualified_name(name).map_or(e.right, Into::into)
            }
            _ => e.right,
        }))
    }
}

struct Keys;

impl VisitorMut for Keys {
    type Break = ();

    fn post_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        let order: &mut [OrderByExpr] = match query.order_by.as_mut().map(|order| &mut order.kind) {
            Some(OrderByKind::Expressions(order)) => order,
            _ => &mut [],
        };
        if let SetExpr::Select(select) = query.body.as_mut() {
            resolve(select, order);
        }
        resolve_branches(&mut query.body);
        ControlFlow::Continue(())
    }
}

fn resolve_branches(body: &mut SetExpr) {
    let SetExpr::SetOperation { left, right, .. } = body else { return };
    for branch in [left, right] {
        match branch.as_mut() {
            SetExpr::Select(select) => resolve(select, &mut []),
            other => resolve_branches(other),
        }
    }
}

fn resolve(select: &mut Select, order: &mut [OrderByExpr]) {
    for by in order.iter_mut() {
        while let Expr::Nested(inner) = &mut by.expr {
            by.expr = take_expr(inner);
        }
    }
    let needs_subquery = match &select.distinct {
        Some(Distinct::On(on)) => {
            let is_window = |e: &Expr| matches!(e, Expr::Function(f) if f.over.is_some());
            let is_renamed = |e: &Expr| match e {
                Expr::Identifier(name) => renamed(select, name).is_some(),
                other => position(other).is_some(),
            };
            is_grouped(select)
                || contains(&select.projection, is_window)
                || on.iter().chain(order.iter().map(|by| &by.expr)).any(|key| {
                    is_renamed(key)
                        || is_computed_output(select, key)
                        || is_shadowed(select, key)
                        || contains(key, is_window)
                })
        }
        distinct => {
            let mut remains = false;
            for by in order.iter_mut().filter(|by| is_shadowed(select, &by.expr)) {
                match aliased(select).find(|(expr, _)| **expr == by.expr) {
                    Some((_, alias)) => by.expr = Expr::Identifier(alias.clone()),
                    None => remains = true,
                }
            }
            remains && *distinct != Some(Distinct::Distinct)
        }
    };
    if let Some(whole) = needs_subquery.then(|| wrap_in_subquery(select, order)).flatten() {
        *select = whole;
    }
}

fn last(expr: &Expr) -> Option<&Ident> {
    match expr {
        Expr::CompoundIdentifier(parts) => parts.last(),
        Expr::Identifier(name) => Some(name),
        _ => None,
    }
}

fn folded(name: &Ident) -> String {
    IdentNormalizer::default().normalize(name.clone())
}

fn is_column(expr: &Expr, name: &Ident) -> bool {
    last(expr).is_some_and(|column| folded(column) == folded(name))
}

pub(super) fn position(key: &Expr) -> Option<usize> {
    let Expr::Value(value) = key else { return None };
    let Value::Number(place, _) = &value.value else { return None };
    place.parse().ok()
}

pub(crate) fn contains(node: &impl Walk, wanted: impl Fn(&Expr) -> bool) -> bool {
    let visit =
        |part: &Expr| if wanted(part) { ControlFlow::Break(()) } else { ControlFlow::Continue(()) };
    visit_expressions(node, visit).is_break()
}

fn is_aggregate_call(expr: &Expr) -> bool {
    matches!(expr, Expr::Function(f) if f.over.is_none() && is_aggregate(f))
}

fn has_group_by(select: &Select) -> bool {
    !matches!(&select.group_by, GroupByExpr::Expressions(keys, _) if keys.is_empty())
}

fn is_grouped(select: &Select) -> bool {
    has_group_by(select) || contains(&select.projection, is_aggregate_call)
}

fn aliased(select: &Select) -> impl Iterator<Item = (&Expr, &Ident)> {
    select.projection.iter().filter_map(|item| match item {
        SelectItem::ExprWithAlias { expr, alias } => Some((expr, alias)),
        _ => None,
    })
}

/// Returns the expression with an alias, unless it is the column of that name.
fn renamed<'a>(select: &'a Select, name: &Ident) -> Option<&'a Expr> {
    let (expr, _) = aliased(select).find(|(_, alias)| folded(alias) == folded(name))?;
    Some(expr).filter(|expr| !is_column(expr, name))
}

/// Returns whether a key is also an output, other than a column under its own name.
fn is_computed_output(select: &Select, key: &Expr) -> bool {
    select.projection.iter().any(|item| match item {
        SelectItem::ExprWithAlias { expr, .. } => expr == key,
        SelectItem::UnnamedExpr(expr) => expr == key && last(expr).is_none(),
        _ => false,
    })
}

/// Returns whether an input column of this name would be valid outside an aggregate.
fn may_be_input(select: &Select, name: &Ident) -> bool {
    match &select.group_by {
        GroupByExpr::Expressions(keys, _) if !keys.is_empty() => {
            keys.iter().any(|key| is_column(key, name))
                && (contains(&select.projection, |e| is_column(e, name))
                    || renamed(select, name).is_some_and(|e| contains(e, is_aggregate_call)))
        }
        // Repeating these calls in a key would change their values.
        _ => {
            !has_group_by(select)
                && !renamed(select, name).is_some_and(|output| {
                    contains(output, |e| match e {
                        Expr::Function(f) => {
                            ["random", "uuid", "unnest"]
                                .contains(&&*f.name.to_string().to_lowercase())
                                || is_aggregate_call(e)
                        }
                        _ => false,
                    })
                })
        }
    }
}

/// Returns whether a key may refer to an input column that has the name of another output.
fn is_shadowed(select: &Select, key: &Expr) -> bool {
    let is_alias = |e: &Expr| last(e).is_some_and(|name| renamed(select, name).is_some());
    let is_of_other_table = |e: &Expr| {
        aliased(select).any(|(aliased_expr, alias)| {
            is_column(e, alias)
                && matches!(aliased_expr, Expr::CompoundIdentifier(_))
                && aliased_expr != e
        })
    };
    !matches!(key, Expr::Identifier(_))
        && contains(key, |part| match part {
            Expr::CompoundIdentifier(_) => is_alias(part) || is_of_other_table(part),
            Expr::Identifier(name) => is_alias(part) && may_be_input(select, name),
            call => is_aggregate_call(call) && contains(call, is_alias),
        })
}

/// Replaces the output names in a key, so that it can be computed in the select list.
struct Outputs<'a> {
    select: &'a Select,
    subqueries: usize,
    aggregates: usize,
}

impl VisitorMut for Outputs<'_> {
    type Break = ();

    fn pre_visit_query(&mut self, _: &mut Query) -> ControlFlow<()> {
        self.subqueries += 1;
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &mut Query) -> ControlFlow<()> {
        self.subqueries -= 1;
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        self.aggregates += usize::from(is_aggregate_call(expr));
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        self.aggregates -= usize::from(is_aggregate_call(expr));
        let (Expr::Identifier(name), 0) = (&*expr, self.subqueries) else {
            return ControlFlow::Continue(());
        };
        let Some(output) = renamed(self.select, name) else { return ControlFlow::Continue(()) };
        let may_be_input = self.aggregates > 0 || may_be_input(self.select, name);
        let is_read = contains(output, |e| e == &*expr)
            && !contains(output, |e| matches!(e, Expr::Subquery(_)));
        let output = Expr::Nested(Box::new(output.clone()));
        if !may_be_input {
            *expr = output;
        } else if !is_read {
            *expr = Expr::BinaryOp {
                left: Box::new(text(&folded(name))),
                op: BinaryOperator::Custom(OR_OUTPUT.to_owned()),
                right: Box::new(output),
            };
        }
        ControlFlow::Continue(())
    }
}

/// Moves the output columns and keys into a subquery and returns the outer SELECT.
fn wrap_in_subquery(select: &mut Select, order: &mut [OrderByExpr]) -> Option<Select> {
    let mut parser = Parser::new(&GenericDialect {})
        .try_with_sql("SELECT 1 FROM (SELECT 1) AS answered")
        .ok()?;
    let mut whole = parser.parse_select().ok()?;
    let generated = |at: usize| Ident::with_quote('"', format!("__column_{at}"));
    let mut names = Vec::<Ident>::new();
    let mut columns = Vec::<(Expr, Ident)>::new();
    whole.projection.clear();
    for (at, item) in select.projection.iter().enumerate() {
        let (expr, alias) = match item {
            SelectItem::ExprWithAlias { expr, alias } => (expr, Some(alias)),
            SelectItem::UnnamedExpr(expr) => (expr, None),
            _ => return None,
        };
        let written = || Ident::with_quote('"', expr.to_string().replace('"', ""));
        let name = alias.or(last(expr)).cloned().unwrap_or_else(written);
        // Aliases stay, because GROUP BY and HAVING may use them.
        if alias.is_some() && names.iter().all(|listed| folded(listed) != folded(&name)) {
            columns.push((expr.clone(), name.clone()));
            whole.projection.push(SelectItem::UnnamedExpr(Expr::Identifier(name.clone())));
        } else {
            columns.push((expr.clone(), generated(at)));
            let expr = Expr::Identifier(generated(at));
            whole.projection.push(SelectItem::ExprWithAlias { expr, alias: name.clone() });
        }
        names.push(name);
    }
    whole.distinct = select.distinct.take();
    let on: &mut [Expr] = match &mut whole.distinct {
        Some(Distinct::On(on)) => on,
        _ => &mut [],
    };
    let is_distinct = !on.is_empty();
    for key in on.iter_mut().chain(order.iter_mut().map(|by| &mut by.expr)) {
        let output = match (&*key, position(key)) {
            (_, Some(place)) if (1..=names.len()).contains(&place) => Some(place - 1),
            // The planner reports an invalid position.
            (_, Some(_)) => continue,
            (Expr::Identifier(_), _) => names.iter().position(|name| is_column(key, name)),
            _ => None,
        };
        let at = output.unwrap_or_else(|| {
            let _ = key.walk_mut(&mut Outputs { select, subqueries: 0, aggregates: 0 });
            let name = last(key).filter(|_| has_single_table(select));
            let is_same =
                |selected: &Expr| selected == key || name.is_some_and(|n| is_column(selected, n));
            columns.iter().position(|(selected, _)| is_same(selected)).unwrap_or(columns.len())
        });
        if at == columns.len() {
            columns.push((key.clone(), generated(at)));
        }
        let column = columns[at].1.clone();
        *key = match is_distinct {
            // DISTINCT ON sorts its input, so the key must not be taken for an output.
            true => Expr::CompoundIdentifier(vec![Ident::new("answered"), column]),
            false => Expr::Identifier(column),
        };
    }
    select.projection = columns
        .into_iter()
        .map(|(expr, alias)| SelectItem::ExprWithAlias { expr, alias })
        .collect();
    let TableFactor::Derived { subquery, .. } = &mut whole.from.first_mut()?.relation else {
        return None;
    };
    let SetExpr::Select(inner) = subquery.body.as_mut() else { return None };
    std::mem::swap(select, inner);
    Some(whole)
}
