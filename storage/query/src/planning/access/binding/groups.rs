//! Finds the groups that a policy's condition names and that do not exist.

use std::collections::BTreeSet;

use datafusion::sql::sqlparser::ast::{BinaryOperator, Expr, Query, Statement, Value};
use datafusion::sql::sqlparser::tokenizer::{Span, Token};
use lakewright_catalog::records::AccessRules;

use super::names::{parse, parts, select_of, PREFIX};
use crate::relations::access::privileges::is_role;
use crate::relations::views::tokens::{tokenize, Tokens};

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
    let (tokens, mut admitting) = (tokenize(&sql).unwrap_or_default(), None);
    let group = |at: usize| {
        let mut call = Tokens(&tokens[at..]);
        call.identifier().ok().filter(|name| name == "pg_has_role")?;
        let mut argument = call.group()?.items().into_iter().nth_back(1)?;
        let name = argument.string().filter(|name| !is_known(name))?;
        if argument.symbol(&Token::DoubleColon) {
            argument.identifier().ok()?;
        }
        let calls: &BTreeSet<Span> = admitting.get_or_insert_with(|| admitting_calls(&sql));
        let may_restrict = !calls.contains(&tokens[at].span);
        argument.0.is_empty().then_some(UnknownGroup { name, may_restrict })
    };
    (0..tokens.len()).filter_map(group).collect()
}

fn filter_of(query: &Query) -> Option<&Expr> {
    select_of(query)?.selection.as_ref()
}

fn is_true(expr: &Expr) -> bool {
    matches!(expr, Expr::Value(constant) if constant.value == Value::Boolean(true))
}

/// Returns the positions of the calls whose truth adds rows.
fn admitting_calls(sql: &str) -> BTreeSet<Span> {
    let (statement, mut calls) = (parse(sql), BTreeSet::new());
    let Ok(Statement::Query(query)) = statement.as_deref() else { return calls };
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
