//! Corrects the AST where the parser differs from PostgreSQL and DuckDB.
//!
//! - `a IS DISTINCT FROM b AND c` means `(a IS DISTINCT FROM b) AND c`. The parser treats the rest
//!   of the expression as the right operand.
//! - `TIMESTAMP` and BETWEEN bounds default to microseconds, because nanoseconds overflow in 2262.
//!   A number cast to a timestamp still means seconds.
//! - `FLOAT` means `DOUBLE PRECISION`, and `FETCH FIRST 5 ROWS ONLY` means `LIMIT 5`.
//!
//! ```text
//! Before: a IS DISTINCT FROM (b AND c)      -- as parsed
//! After:  (a IS DISTINCT FROM b) AND c
//! ```

use std::iter::Peekable;
use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    BinaryOperator, DataType, ExactNumberInfo, Expr, Function, FunctionArg, FunctionArgExpr,
    FunctionArgumentList, FunctionArguments, Ident, LimitClause, ObjectName, Query, Statement,
    UnaryOperator, Value, VisitorMut,
};

use super::names::functions;
use super::syntax::take_expr;
use crate::walk::Walk as _;

/// The SQL function that is applied to a value before it is cast to a timestamp.
pub(crate) const WHOLE_SECONDS: &str = "whole_seconds";

/// Applies the corrections to a statement.
pub(crate) fn normalize(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Normalize);
}

struct Normalize;

impl VisitorMut for Normalize {
    type Break = ();

    fn pre_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        if let Some(fetch) = query.fetch.take_if(|fetch| !fetch.with_ties && !fetch.percent) {
            let limit =
                fetch.quantity.or_else(|| Some(Expr::value(Value::Number("1".to_owned(), false))));
            let offset = match query.limit_clause.take() {
                Some(LimitClause::LimitOffset { offset, .. }) => offset,
                _ => None,
            };
            query.limit_clause =
                Some(LimitClause::LimitOffset { limit, offset, limit_by: Vec::new() });
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        match expr {
            Expr::Cast { expr: value, data_type, .. } => {
                widen_float(data_type);
                keep_nanoseconds(value, data_type);
                let is_changed = default_to_micros(data_type);
                if is_changed && may_be_number(value) {
                    **value = call(WHOLE_SECONDS, vec![take_expr(value)]);
                }
            }
            Expr::Function(call) => functions::normalize(call),
            // Otherwise `(array_agg(name ORDER BY since))[1]` is planned as an aggregate that
            // conflicts with differently ordered ones.
            Expr::CompoundFieldAccess { root, .. } if is_array_agg(root) => {
                **root = call("coalesce", vec![take_expr(root)])
            }
            // DataFusion resolves the columns of an array literal only in the innermost query.
            Expr::Array(list) if !list.elem.is_empty() => {
                *expr = call("make_array", std::mem::take(&mut list.elem))
            }
            Expr::TypedString(typed) => {
                widen_float(&mut typed.data_type);
                default_to_micros(&mut typed.data_type);
            }
            // Split into two comparisons that are coerced separately. Only a column is safe to
            // evaluate twice.
            Expr::Between { expr: value, negated, low, high }
                if matches!(**value, Expr::Identifier(_) | Expr::CompoundIdentifier(_)) =>
            {
                let (low_op, joined, high_op) = match negated {
                    false => (BinaryOperator::GtEq, BinaryOperator::And, BinaryOperator::LtEq),
                    true => (BinaryOperator::Lt, BinaryOperator::Or, BinaryOperator::Gt),
                };
                let compare =
                    |op, bound| Box::new(Expr::BinaryOp { left: value.clone(), op, right: bound });
                let low = compare(low_op, Box::new(take_expr(low)));
                let high = compare(high_op, Box::new(take_expr(high)));
                *expr =
                    Expr::Nested(Box::new(Expr::BinaryOp { left: low, op: joined, right: high }));
            }
            Expr::BinaryOp { .. }
            | Expr::UnaryOp { .. }
            | Expr::IsDistinctFrom(..)
            | Expr::IsNotDistinctFrom(..)
                if is_misparsed(expr) =>
            {
                let mut parts = Vec::new();
                flatten(take_expr(expr), &mut parts);
                if let Some(read) = read(&mut parts.into_iter().peekable(), 0) {
                    *expr = read;
                }
            }
            _ => {}
        }
        ControlFlow::Continue(())
    }
}

fn is_array_agg(expr: &Expr) -> bool {
    match expr {
        Expr::Nested(inner) => is_array_agg(inner),
        Expr::Function(call) => call.name.to_string().eq_ignore_ascii_case("array_agg"),
        _ => false,
    }
}

/// Maps `FLOAT` and `FLOAT(25)` or wider to `DOUBLE PRECISION`.
fn widen_float(data_type: &mut DataType) {
    if let DataType::Float(ExactNumberInfo::None | ExactNumberInfo::Precision(25..)) = data_type {
        *data_type = DataType::DoublePrecision;
    }
}

/// Defaults the precision of a `TIMESTAMP` to 6. Returns whether the type changed.
fn default_to_micros(data_type: &mut DataType) -> bool {
    let DataType::Timestamp(precision @ None, _) = data_type else { return false };
    *precision = Some(6);
    true
}

/// Reads a timestamp literal with all its digits if it is cast or assigned to nanoseconds.
fn keep_nanoseconds(value: &mut Expr, to: &DataType) {
    match (value, to) {
        (Expr::Nested(inner), _) => keep_nanoseconds(inner, to),
        (Expr::TypedString(typed), DataType::Timestamp(Some(9), _)) => {
            if let DataType::Timestamp(precision @ None, _) = &mut typed.data_type {
                *precision = Some(9);
            }
        }
        _ => {}
    }
}

fn may_be_number(value: &Expr) -> bool {
    match value {
        Expr::Value(value) => matches!(value.value, Value::Number(..)),
        Expr::TypedString(_) => false,
        _ => true,
    }
}

/// Builds a function call.
pub fn call(name: &str, args: Vec<Expr>) -> Expr {
    let args =
        args.into_iter().map(|arg| FunctionArg::Unnamed(FunctionArgExpr::Expr(arg))).collect();
    Expr::Function(Function {
        name: ObjectName::from(vec![Ident::new(name)]),
        uses_odbc_syntax: false,
        parameters: FunctionArguments::None,
        args: FunctionArguments::List(FunctionArgumentList {
            duplicate_treatment: None,
            args,
            clauses: Vec::new(),
        }),
        filter: None,
        null_treatment: None,
        over: None,
        within_group: Vec::new(),
    })
}

/// Returns the precedence of AND or OR, or `None` for other operators, which bind more tightly than
/// IS.
fn binds(op: &BinaryOperator) -> Option<u8> {
    match op {
        BinaryOperator::Or => Some(1),
        BinaryOperator::And => Some(2),
        _ => None,
    }
}

/// Returns whether the right operand of IS DISTINCT FROM contains an unparenthesized AND or OR.
fn is_misparsed(expr: &Expr) -> bool {
    match expr {
        Expr::BinaryOp { left, op, right } if binds(op).is_some() => {
            is_misparsed(left) || is_misparsed(right)
        }
        Expr::UnaryOp { op: UnaryOperator::Not, expr } => is_misparsed(expr),
        Expr::IsDistinctFrom(_, right) | Expr::IsNotDistinctFrom(_, right) => {
            matches!(right.as_ref(), Expr::BinaryOp { op, .. } if binds(op).is_some())
                || is_misparsed(right)
        }
        _ => false,
    }
}

/// A token of a flattened condition.
#[expect(clippy::large_enum_variant, reason = "values are few and short-lived")]
enum Part {
    Not,
    Operand(Expr),
    Operator(BinaryOperator),
}

/// Flattens a condition in source order.
fn flatten(expr: Expr, out: &mut Vec<Part>) {
    match expr {
        Expr::BinaryOp { left, op, right } if binds(&op).is_some() => {
            flatten(*left, out);
            out.push(Part::Operator(op));
            flatten(*right, out);
        }
        Expr::UnaryOp { op: UnaryOperator::Not, expr } => {
            out.push(Part::Not);
            flatten(*expr, out);
        }
        Expr::IsDistinctFrom(left, right) => {
            with_right(*right, out, |right| Expr::IsDistinctFrom(left, right))
        }
        Expr::IsNotDistinctFrom(left, right) => {
            with_right(*right, out, |right| Expr::IsNotDistinctFrom(left, right))
        }
        other => out.push(Part::Operand(other)),
    }
}

/// Rebuilds a comparison with only the first operand of its parsed right side.
fn with_right(right: Expr, out: &mut Vec<Part>, compare: impl FnOnce(Box<Expr>) -> Expr) {
    let mut parts = Vec::new();
    flatten(right, &mut parts);
    let mut parts = parts.into_iter().peekable();
    // NOT stays with its operand.
    if let Some(first) = read(&mut parts, 2) {
        out.push(Part::Operand(compare(Box::new(first))));
    }
    out.extend(parts);
}

/// Parses a condition whose operators have a higher precedence than `above`.
fn read(parts: &mut Peekable<impl Iterator<Item = Part>>, above: u8) -> Option<Expr> {
    let mut left = match parts.next()? {
        Part::Operand(expr) => expr,
        Part::Not => Expr::UnaryOp { op: UnaryOperator::Not, expr: Box::new(read(parts, 2)?) },
        Part::Operator(_) => return None,
    };
    while let Some(Part::Operator(op)) =
        parts.next_if(|part| matches!(part, Part::Operator(op) if binds(op) > Some(above)))
    {
        let right = read(parts, binds(&op)?)?;
        left = Expr::BinaryOp { left: Box::new(left), op, right: Box::new(right) };
    }
    Some(left)
}

#[cfg(test)]
pub(crate) mod tests;
