//! Finds the groups that a policy's condition names and that do not exist.

use std::collections::BTreeSet;
use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    BinaryOperator, Expr, FunctionArg, FunctionArgExpr, FunctionArguments, Query, Statement, Value,
};
use datafusion::sql::sqlparser::tokenizer::Span;
use lakewright_catalog::records::AccessRules;
use lakewright_sql::rewrite::limits;
use lakewright_sql::walk::visit_expressions;

use super::names::{PREFIX, parse, parts, select_of};
use crate::relations::access::privileges::is_role;
use crate::relations::names::normalized;

const HAS_ROLE: &str = "pg_has_role";

/// A constant argument of `pg_has_role` that names no group.
pub(crate) struct UnknownGroup {
    pub name: String,
    /// Whether the condition may hide rows from the members, who would then see them.
    pub may_restrict: bool,
}

pub(crate) fn unknown_groups(rules: &AccessRules, condition: &str) -> Vec<UnknownGroup> {
    unknown_roles(condition, &|name| is_role(rules, name))
}

pub(crate) fn unknown_roles(condition: &str, is_known: &dyn Fn(&str) -> bool) -> Vec<UnknownGroup> {
    let sql = format!("{PREFIX}{condition})");
    let mut unknown = Vec::new();
    let has_call = condition.to_ascii_lowercase().contains(HAS_ROLE);
    let is_parsed = has_call && limits::check_text(&sql).is_ok();
    let Some(Ok(statement)) = is_parsed.then(|| parse(&sql)) else { return unknown };
    let admitting = admitting_calls(&statement);
    let _: ControlFlow<()> = visit_expressions(statement.as_ref(), |expr| {
        if let Some((name, span)) = role_of(expr).filter(|(name, _)| !is_known(name)) {
            unknown.push(UnknownGroup { name, may_restrict: !admitting.contains(&span) });
        }
        ControlFlow::Continue(())
    });
    unknown
}

/// Returns the constant role of a call of `pg_has_role`, and the position of the call.
fn role_of(expr: &Expr) -> Option<(String, Span)> {
    let Expr::Function(call) = expr else { return None };
    let function = parts(&call.name).pop().filter(|name| normalized(name) == HAS_ROLE)?;
    let FunctionArguments::List(list) = &call.args else { return None };
    let FunctionArg::Unnamed(FunctionArgExpr::Expr(role)) = list.args.iter().nth_back(1)? else {
        return None;
    };
    let role = if let Expr::Cast { expr, .. } = role { expr.as_ref() } else { role };
    let Expr::Value(constant) = role else { return None };
    let Value::SingleQuotedString(name) = &constant.value else { return None };
    Some((name.clone(), function.span))
}

fn filter_of(query: &Query) -> Option<&Expr> {
    select_of(query)?.selection.as_ref()
}

fn is_true(expr: &Expr) -> bool {
    matches!(expr, Expr::Value(constant) if constant.value == Value::Boolean(true))
}

/// Returns the positions of the calls whose truth adds rows.
fn admitting_calls(statement: &Statement) -> BTreeSet<Span> {
    let mut calls = BTreeSet::new();
    let Statement::Query(query) = statement else { return calls };
    let mut open: Vec<&Expr> = Vec::from_iter(filter_of(query));
    while let Some(expr) = open.pop() {
        match expr {
            Expr::Function(call) => calls.extend(parts(&call.name).last().map(|name| name.span)),
            Expr::Nested(inner) | Expr::IsTrue(inner) => open.push(inner),
            Expr::BinaryOp { left, op: BinaryOperator::And | BinaryOperator::Or, right } => {
                open.push(left);
                open.push(right);
            }
            Expr::BinaryOp { left, op: BinaryOperator::Eq, right } if is_true(right) => {
                open.push(left);
            }
            Expr::Exists { subquery, negated: false }
            | Expr::InSubquery { subquery, negated: false, .. } => open.extend(filter_of(subquery)),
            Expr::Case { operand: None, conditions, else_result, .. } => {
                open.extend(else_result.as_deref());
                for when in conditions {
                    open.push(if is_true(&when.result) { &when.condition } else { &when.result });
                }
            }
            _ => {}
        }
    }
    calls
}
