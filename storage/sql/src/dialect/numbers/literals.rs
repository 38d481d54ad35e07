//! Keeps the digits of numeric literals that a float cannot represent.
//!
//! ```text
//! Before: 1234567890123456.78
//! After:  CAST('1234567890123456.78' AS DECIMAL(18, 2))
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    BinaryOperator, DataType, Expr, GroupByExpr, Select, Statement, UnaryOperator, Value,
    VisitorMut,
};

use crate::functions::forms::{arguments, from_template, literal, text};
use crate::walk::{visit_expressions, Walk as _};

/// Longer fractions, such as the digits of pi, remain floats, because products would overflow.
const MAX_SCALE: usize = 12;

/// Converts such literals to decimals.
pub(in crate::dialect) fn keep_digits(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Literals { has_fractional_key: false });
}

struct Literals {
    /// Whether GROUP BY has a fraction. An output must then remain equal to its key.
    has_fractional_key: bool,
}

impl VisitorMut for Literals {
    type Break = ();

    fn pre_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        if let GroupByExpr::Expressions(keys, _) = &select.group_by {
            let _: ControlFlow<()> = visit_expressions(keys, |key| {
                self.has_fractional_key |=
                    matches!(key, Expr::Value(v) if v.to_string().contains('.'));
                ControlFlow::Continue(())
            });
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        match expr {
            Expr::Cast { expr, data_type: DataType::Text | DataType::Varchar(_), .. }
                if !self.has_fractional_key =>
            {
                keep_scale(expr);
            }
            Expr::BinaryOp { left, op: BinaryOperator::StringConcat, right }
                if !self.has_fractional_key && (has_string(left) || has_string(right)) =>
            {
                keep_scale(left);
                keep_scale(right);
            }
            Expr::Cast { expr, data_type: DataType::Decimal(_) | DataType::Numeric(_), .. } => {
                convert(expr, |digits, _| loses_digits(digits));
            }
            Expr::UnaryOp { op: op @ UnaryOperator::Minus, expr } if is_zero(expr) => {
                *op = UnaryOperator::Plus;
            }
            _ => convert(expr, |digits, scale| scale <= MAX_SCALE && loses_digits(digits)),
        }
        ControlFlow::Continue(())
    }
}

fn has_string(expr: &Expr) -> bool {
    match expr {
        Expr::BinaryOp { left, op: BinaryOperator::StringConcat, right } => {
            has_string(right) || has_string(left)
        }
        other => literal(other).is_some(),
    }
}

/// Converts the literals of a value that becomes text, where `2 * 1.50` is `3.00`.
fn keep_scale(expr: &mut Expr) {
    use BinaryOperator::{Minus, Modulo, Multiply, Plus};
    match expr {
        Expr::BinaryOp { left, op: Plus | Minus | Multiply | Modulo, right } => {
            keep_scale(left);
            keep_scale(right);
        }
        Expr::Nested(inner) | Expr::UnaryOp { expr: inner, .. } => keep_scale(inner),
        Expr::Function(call) => {
            let name = call.name.to_string().to_lowercase();
            if ["abs", "max", "min", "round", "sum"].contains(&name.as_str()) {
                arguments(call).into_iter().flatten().take(1).for_each(keep_scale);
            }
        }
        _ => convert(expr, |_, scale| scale <= MAX_SCALE),
    }
}

fn is_zero(expr: &Expr) -> bool {
    matches!(expr, Expr::Value(value) if value.to_string().parse() == Ok(0.0_f64))
}

fn loses_digits(number: &str) -> bool {
    let significant = |text: &str| text.replace('.', "").trim_matches('0').to_owned();
    number.len() > 15
        && number.parse::<f64>().is_ok_and(|x| significant(&x.to_string()) != significant(number))
}

/// Converts a float literal to a decimal if `is_wanted` accepts its text and scale.
fn convert(expr: &mut Expr, is_wanted: impl Fn(&str, usize) -> bool) {
    let Expr::Value(value) = &*expr else { return };
    let Value::Number(number, _) = &value.value else { return };
    let (whole, part) = number.split_once('.').unwrap_or((number, ""));
    let (precision, scale) = (whole.len() + part.len(), part.len());
    let is_float = number.parse::<u64>().is_err();
    if is_float && precision <= 38 && !number.contains(['e', 'E']) && is_wanted(number, scale) {
        let template = format!("CAST($1 AS DECIMAL({precision}, {scale}))");
        if let Some(decimal) = from_template(&template, vec![text(number)]) {
            *expr = decimal;
        }
    }
}
