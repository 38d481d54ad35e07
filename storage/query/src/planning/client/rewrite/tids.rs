//! The type `tid`, which is held as text.
//!
//! ```text
//! Before: ctid >= '(0,1)'::tid
//! After:  ctid >= tid_key(tid_in('(0,1)'))
//! ```

use datafusion::sql::sqlparser::ast::{BinaryOperator, Expr};
use lakewright_sql::rewrite::precedence::call;
use lakewright_sql::rewrite::syntax::take_expr;

use super::as_call;
use crate::relations::names::normalized;
use crate::relations::tables::ctid::{CTID, parse_tid};

/// The function that implements a cast to the type.
pub(super) const TID_IN: &str = "tid_in";
/// The function that pads both numbers to the widths that they have in every `ctid`.
const TID_KEY: &str = "tid_key";

/// Makes a range of values of the type follow the order of their numbers.
pub(super) fn order(comparison: &mut Expr) {
    use BinaryOperator::{Gt, GtEq, Lt, LtEq};
    let operands = match comparison {
        Expr::BinaryOp { left, op: Gt | GtEq | Lt | LtEq, right } => vec![left, right],
        Expr::Between { expr, low, high, .. } => vec![expr, low, high],
        _ => return,
    };
    let is_cast = |operand: &Expr| as_call(operand).is_some_and(|(name, _)| name == TID_IN);
    let is_text = |operand: &Expr| matches!(operand, Expr::Value(text) if text.value.clone().into_string().is_some_and(|text| parse_tid(&text).is_some()));
    let has = |test: &dyn Fn(&Expr) -> bool| operands.iter().any(|operand| test(operand));
    if has(&is_cast) || has(&is_ctid) && has(&is_text) {
        for operand in operands.into_iter().filter(|operand| !is_ctid(operand)) {
            **operand = call(TID_KEY, vec![take_expr(operand)]);
        }
    }
}

fn is_ctid(value: &Expr) -> bool {
    match value {
        Expr::Identifier(name) => normalized(name) == CTID,
        Expr::CompoundIdentifier(parts) => {
            parts.last().is_some_and(|name| normalized(name) == CTID)
        }
        _ => false,
    }
}
