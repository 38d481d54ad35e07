//! Gives PostgreSQL's meaning to the forms for which DataFusion and Rust's regular expressions have
//! their own.
//!
//! ```text
//! Before: tags[n], note ~ '\b'
//! After:  tags[greatest(n, 0)], note ~ '\x08'
//! ```

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{
    AccessExpr, BinaryOperator, CharacterLength, DataType, Expr, Statement, Subscript, TableFactor,
    Value, VisitorMut,
};

use super::patterns::with_plain_escapes;
use crate::functions::forms::{arguments, from_template, literal, text};
use crate::rewrite::precedence::call;
use crate::rewrite::syntax::take_expr;
use crate::walk::{Walk as _, visit_expressions_mut};

/// An internal operator that returns the elements of its left operand as a one-dimensional array.
pub(super) const FLATTENED: &str = "FLATTENED";
/// `array_dims` in the form `[1:2][1:3]`.
const DIMENSIONS: &str = "nullif('[1:' || array_to_string($1, '][1:') || ']', '[1:0]')";

/// Rewrites these forms throughout a statement.
pub fn disable_extensions(statement: &mut Statement) {
    let _: ControlFlow<()> = statement.walk_mut(&mut Strict);
}

struct Strict;

impl VisitorMut for Strict {
    type Break = ();

    fn post_visit_table_factor(&mut self, factor: &mut TableFactor) -> ControlFlow<()> {
        if let TableFactor::UNNEST { array_exprs, .. } = factor {
            array_exprs.iter_mut().for_each(flatten);
        }
        ControlFlow::Continue(())
    }

    fn post_visit_expr(&mut self, expr: &mut Expr) -> ControlFlow<()> {
        match expr {
            // `char` means `char(1)`.
            Expr::Cast { data_type: DataType::Char(length @ None), .. } => {
                *length = Some(CharacterLength::IntegerLength { length: 1, unit: None });
            }
            Expr::BinaryOp { op, right: pattern, .. } if is_regex_match(op) => {
                read_escapes(pattern)
            }
            Expr::Substring { substring_from: Some(pattern), .. } => read_escapes(pattern),
            Expr::AnyOp { compare_op, right: patterns, .. }
            | Expr::AllOp { compare_op, right: patterns, .. }
                if is_regex_match(compare_op) =>
            {
                read_escapes(patterns)
            }
            Expr::Function(f) => {
                let name = f.name.to_string().to_ascii_lowercase();
                let args = arguments(f).unwrap_or_default();
                match name.as_str() {
                    "unnest" => args.into_iter().for_each(flatten),
                    "array_dims" => {
                        if let Some(bounds) = from_template(DIMENSIONS, vec![expr.clone()]) {
                            *expr = bounds;
                        }
                    }
                    _ if name.starts_with("regexp_") => {
                        args.into_iter().skip(1).take(1).for_each(read_escapes)
                    }
                    _ => {}
                }
            }
            _ => {}
        }
        ControlFlow::Continue(())
    }
}

fn flatten(list: &mut Expr) {
    *list = Expr::BinaryOp {
        left: Box::new(take_expr(list)),
        op: BinaryOperator::Custom(FLATTENED.to_owned()),
        right: Box::new(text("")),
    };
}

/// Returns whether the right operand of an operator is a regular expression.
pub fn is_regex_match(op: &BinaryOperator) -> bool {
    use BinaryOperator::{PGRegexIMatch, PGRegexMatch, PGRegexNotIMatch, PGRegexNotMatch};
    matches!(op, PGRegexMatch | PGRegexIMatch | PGRegexNotMatch | PGRegexNotIMatch)
}

fn read_escapes(pattern: &mut Expr) {
    match pattern {
        Expr::Nested(inner) => read_escapes(inner),
        Expr::Array(patterns) => patterns.elem.iter_mut().for_each(read_escapes),
        _ => {
            if let Some(written) = literal(pattern) {
                *pattern = text(&with_plain_escapes(written));
            }
        }
    }
}

/// Keeps negative subscripts from counting from the end. Those of documents and maps, which may be
/// negative, must have been rewritten.
pub(crate) fn bound_subscripts(statement: &mut Statement) {
    let _: ControlFlow<()> = visit_expressions_mut(statement, |expr| {
        if let Expr::CompoundFieldAccess { access_chain, .. } = expr {
            access_chain.iter_mut().for_each(bound);
        }
        ControlFlow::Continue(())
    });
}

fn bound(access: &mut AccessExpr) {
    let positions: Vec<&mut Expr> = match access {
        AccessExpr::Subscript(Subscript::Index { index }) => vec![index],
        AccessExpr::Subscript(Subscript::Slice { lower_bound, upper_bound, .. }) => {
            lower_bound.iter_mut().chain(upper_bound).collect()
        }
        AccessExpr::Dot(_) => return,
    };
    for position in positions.into_iter().filter(|position| !matches!(position, Expr::Value(_))) {
        let zero = Expr::value(Value::Number("0".to_owned(), false));
        *position = call("greatest", vec![take_expr(position), zero]);
    }
}
