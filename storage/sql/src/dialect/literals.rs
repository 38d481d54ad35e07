//! Keeps what the planner would lose of numeric literals and casts: digits, scales and widths.
//!
//! ```text
//! Before: 1234567890123456.78, qty * 1.50
//! After:  CAST('1234567890123456.78' AS DECIMAL(18, 2)), qty * (1.50 <noted as '1.50'>)
//! ```

use std::collections::HashMap;
use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    BinaryOperator, DataType, ExactNumberInfo, Expr, FunctionArg, FunctionArgExpr, Query, Select,
    SelectItem, SetExpr, Statement, TableFactor, UnaryOperator, Value, VisitorMut,
};

use super::expressions::UNIFORM;
use crate::functions::forms::{arguments, from_template, text};
use crate::functions::numeric::notes;
use crate::rewrite::syntax::take_expr;
use crate::walk::{Walk as _, visit_expressions, visit_expressions_mut};

/// Longer fractions, such as the digits of pi, are declared as floats.
const MAX_SCALE: usize = 12;
/// An integer with so many digits is a `bigint`, even if they are leading zeros.
pub const BIGINT_DIGITS: usize = 19;

/// Declares the literals that a float cannot represent as decimals.
pub(super) fn keep_digits(statement: &mut Statement) {
    let _: ControlFlow<()> = visit_expressions_mut(statement, |expr| {
        if let Expr::Cast { data_type, .. } = expr
            && let DataType::Dec(size) = *data_type
        {
            *data_type = DataType::Decimal(size);
        }
        if let Expr::Cast {
            kind,
            expr: value,
            data_type: DataType::Decimal(size) | DataType::Numeric(size),
            ..
        } = expr
        {
            convert(value, usize::MAX);
            // The planner gives this type to a plain `numeric` too, which does not round.
            if *size == ExactNumberInfo::PrecisionAndScale(38, 10) {
                **value = Expr::Cast {
                    kind: kind.clone(),
                    expr: Box::new(take_expr(value)),
                    data_type: DataType::Decimal(ExactNumberInfo::PrecisionAndScale(39, 10)),
                    array: false,
                    format: None,
                };
            }
        }
        convert(expr, MAX_SCALE);
        ControlFlow::Continue(())
    });
}

/// Adds the notes for the typing pass. Must be the last rewrite, because they hide literals.
pub(crate) fn add_notes(statement: &mut Statement) {
    let mut spellings = HashMap::new();
    let _: ControlFlow<()> = visit_expressions(&*statement, |expr| {
        if let Some((bits, written)) = number(expr).and_then(|n| Some((fraction(n)?.to_bits(), n)))
        {
            let spelling = spellings.entry(bits).or_insert_with(|| Some(written.to_owned()));
            spelling.take_if(|spelling| spelling.as_str() != written);
        }
        ControlFlow::Continue(())
    });
    let _: ControlFlow<()> = statement.walk_mut(&mut Notes { spellings, calls: 0 });
    let _: ControlFlow<()> = visit_expressions_mut(statement, |expr| {
        if let Some(name) = varchar_name(expr) {
            add_note(expr, &name);
        }
        ControlFlow::Continue(())
    });
}

/// Returns the type of a cast to `varchar`. One with a length is by now inside a call of `left`.
fn varchar_name(expr: &mut Expr) -> Option<String> {
    match expr {
        Expr::Cast {
            data_type: DataType::Varchar(None) | DataType::CharacterVarying(None),
            ..
        } => Some("varchar".to_owned()),
        Expr::Function(call) => match arguments(call)?.into_iter().next()? {
            Expr::Cast { data_type: DataType::Varchar(length), .. } => {
                Some(format!("varchar({})", length.take()?))
            }
            _ => None,
        },
        _ => None,
    }
}

struct Notes {
    /// How each float is written, or `None` if that varies.
    spellings: HashMap<u64, Option<String>>,
    /// The number of enclosing function calls.
    calls: usize,
}

impl Notes {
    /// Adds a note to a literal in a place where any expression is allowed.
    fn literal(&self, expr: &mut Expr) {
        let (sign, unsigned) = match &mut *expr {
            Expr::Nested(inner) => return self.literal(inner),
            Expr::UnaryOp { op: UnaryOperator::Minus, expr } => ("-", &**expr),
            other => ("", &*other),
        };
        let Some(written) = number(unsigned) else { return };
        let note = match fraction(written) {
            None if written.len() == BIGINT_DIGITS => notes::BIGINT.to_owned(),
            // `sum(n * 1.5)` and `sum(n * 1.50)` have one name, so they must remain equal.
            Some(x) if self.calls > 0 && self.spellings.get(&x.to_bits()) == Some(&None) => return,
            Some(x) if written != format!("{x:?}") && written.contains(['e', 'E']) => {
                match (1.0..1e16).contains(&x) {
                    true => format!("{sign}{written}"),
                    false => return,
                }
            }
            Some(x) if written != format!("{x:?}") => format!("{sign}{written}"),
            _ => return,
        };
        add_note(expr, &note);
    }

    fn rows(&self, body: &mut SetExpr) {
        match body {
            SetExpr::Values(values) => {
                let has_several = values.rows.len() > 1;
                for value in values.rows.iter_mut().flat_map(|row| row.iter_mut()) {
                    let is_cast =
                        matches!(value, Expr::Cast { .. } | Expr::Nested(_) | Expr::TypedString(_));
                    let is_computed = matches!(
                        value,
                        Expr::Function(_) | Expr::Case { .. } | Expr::BinaryOp { .. }
                    );
                    match is_cast {
                        // This tells a written cast from the one that the planner adds.
                        true => add_note(value, notes::IMPLICIT),
                        false => self.literal(value),
                    }
                    if has_several && (is_cast || is_computed) {
                        add_note(value, notes::CELL);
                    }
                }
            }
            SetExpr::SetOperation { left, right, .. } => {
                self.rows(left);
                self.rows(right);
            }
            _ => {}
        }
    }
}

impl VisitorMut for Notes {
    type Break = ();

    fn post_visit_query(&mut self, query: &mut Query) -> ControlFlow<()> {
        self.rows(&mut query.body);
        ControlFlow::Continue(())
    }

    /// The bounds of a series reach it as plain numbers, so a last argument says that one is a `bigint`.
    fn post_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<()> {
        if let TableFactor::Table { name, args: Some(bounds), .. } = factor {
            let is_series = name.to_string().eq_ignore_ascii_case("generate_series");
            if is_series && bounds.args.iter().any(is_bigint) {
                let flag = Expr::value(Value::Boolean(true));
                bounds.args.push(FunctionArg::Unnamed(FunctionArgExpr::Expr(flag)));
            }
        }
        ControlFlow::Continue(())
    }

    fn post_visit_select(&mut self, select: &mut Select) -> ControlFlow<()> {
        for item in &mut select.projection {
            if let SelectItem::UnnamedExpr(expr) | SelectItem::ExprWithAlias { expr, .. } = item {
                self.literal(expr);
            }
        }
        ControlFlow::Continue(())
    }

    fn pre_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        self.calls += usize::from(matches!(expr, Expr::Function(_)));
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        use BinaryOperator::{Divide, Minus, Modulo, Multiply, Plus, StringConcat};
        let operands: Vec<&mut Expr> = match &mut *expr {
            Expr::BinaryOp {
                left,
                op: Plus | Minus | Multiply | Divide | Modulo | StringConcat,
                right,
            } => {
                vec![left.as_mut(), right.as_mut()]
            }
            // A comparison does not depend on the scale.
            Expr::BinaryOp { left, right, .. } => [left.as_mut(), right.as_mut()]
                .into_iter()
                .filter(|operand| number(operand).is_some_and(loses_digits))
                .collect(),
            Expr::Cast { expr: value, .. } => vec![value.as_mut()],
            Expr::Case { conditions, else_result, .. } => conditions
                .iter_mut()
                .map(|c| &mut c.result)
                .chain(else_result.as_deref_mut())
                .collect(),
            Expr::Function(call) => {
                let count = match call.name.to_string().to_lowercase().as_str() {
                    name if UNIFORM.contains(&name)
                        || name.starts_with("concat")
                        || name.contains("json") =>
                    {
                        usize::MAX
                    }
                    "abs" | "make_array" | "max" | "min" | "round" | "scale" | "sum" | "trunc" => 1,
                    _ => 0,
                };
                arguments(call).into_iter().flatten().take(count).collect()
            }
            _ => Vec::new(),
        };
        operands.into_iter().for_each(|operand| self.literal(operand));
        self.calls -= usize::from(matches!(expr, Expr::Function(_)));
        ControlFlow::Continue(())
    }
}

fn is_bigint(arg: &FunctionArg) -> bool {
    let FunctionArg::Unnamed(FunctionArgExpr::Expr(value)) = arg else { return false };
    matches!(value, Expr::Cast { data_type: DataType::BigInt(_) | DataType::Int8(_), .. })
}

fn add_note(expr: &mut Expr, note: &str) {
    *expr = Expr::BinaryOp {
        left: Box::new(take_expr(expr)),
        op: BinaryOperator::Custom(notes::OPERATOR.to_owned()),
        right: Box::new(text(note)),
    };
}

fn number(expr: &Expr) -> Option<&str> {
    let Expr::Value(value) = expr else { return None };
    let Value::Number(number, _) = &value.value else { return None };
    Some(number)
}

/// Returns the value of a literal that the planner reads as a float.
fn fraction(number: &str) -> Option<f64> {
    number.parse().ok().filter(|_| number.parse::<u64>().is_err())
}

fn loses_digits(number: &str) -> bool {
    let significant = |text: &str| text.replace('.', "").trim_matches('0').to_owned();
    number.len() > 15
        && number.parse::<f64>().is_ok_and(|x| significant(&x.to_string()) != significant(number))
}

/// Converts a literal with up to so many places to a decimal if a float would lose digits.
fn convert(expr: &mut Expr, max_scale: usize) {
    let Some(number) = number(expr) else { return };
    let (whole, part) = number.split_once('.').unwrap_or((number, ""));
    let precision = whole.len() + part.len();
    let scale = part.len();
    let is_float = fraction(number).is_some();
    if is_float
        && precision <= 38
        && !number.contains(['e', 'E'])
        && scale <= max_scale
        && loses_digits(number)
    {
        let template = format!("CAST($1 AS DECIMAL({precision}, {scale}))");
        if let Some(decimal) = from_template(&template, vec![text(number)]) {
            *expr = decimal;
        }
    }
}
