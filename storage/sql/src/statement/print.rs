//! Prints the values of parameters into a definition that is stored.
//!
//! The rest of the text stays as it was written, because a syntax tree does not always print as the
//! text that it came from: `'a''''b'` loses a quote, and `- -1` becomes a comment.

use std::ops::ControlFlow;

use datafusion::sql::sqlparser::ast::{Expr, Value};
use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::quote;

use super::bind::Values;
use super::constant;
use super::parameters::{index_of, is_mark};
use crate::lexer::{is_keyword, valid_lexemes};
use crate::rewrite::syntax::take_expr;
use crate::walk::visit_expressions_mut;

/// Replaces the parameters that are bound. `marks` has the index of each `?`.
pub(super) fn with_values(text: &str, marks: &[Option<usize>], values: &Values) -> String {
    let (lexemes, _) = valid_lexemes(text);
    let mut marks = marks.iter().copied();
    let mut printed = String::new();
    let mut end = 0;
    // Whether each open parenthesis is within a list of sort or grouping keys.
    let mut in_keys = vec![false];
    for (at, (token, range)) in lexemes.iter().enumerate() {
        let before = lexemes[..at].last().map_or(&Token::EOF, |(before, _)| before);
        let opens_item = matches!(before, Token::Comma | Token::LParen) || is_keyword(before, "by");
        let starts_key = opens_item && in_keys.last() == Some(&true);
        let index = match token {
            mark if is_mark(mark) => marks.next().flatten(),
            Token::Placeholder(name) => index_of(name),
            Token::LParen => {
                let opens_keys = ["cube", "on", "rollup", "sets"];
                in_keys.push(starts_key || opens_keys.iter().any(|word| is_keyword(before, word)));
                None
            }
            Token::RParen => in_keys.pop().and(None),
            word if is_keyword(word, "by") || is_keyword(word, "select") => {
                in_keys.pop();
                in_keys.push(is_keyword(word, "by"));
                None
            }
            _ => None,
        };
        let Some(mut value) = index.and_then(|index| values.get(index)).cloned() else { continue };
        // An integer would be read as the position of a column.
        if starts_key && constant::as_integer(&value).is_some() {
            value = constant::cast(value, constant::BIGINT);
        }
        // The spaces keep the value from merging with a neighbouring token.
        printed.extend([&text[end..range.start], " ", &expression(value), " "]);
        end = range.end;
    }
    printed + &text[end..]
}

fn expression(mut value: Expr) -> String {
    let _: ControlFlow<()> = visit_expressions_mut(&mut value, |node| {
        match node {
            Expr::Value(literal) => {
                if let Value::SingleQuotedString(text) = &literal.value {
                    // A placeholder prints its name unchanged.
                    literal.value = Value::Placeholder(quote::literal(text));
                }
            }
            Expr::UnaryOp { expr, .. } if matches!(**expr, Expr::UnaryOp { .. }) => {
                **expr = Expr::Nested(Box::new(take_expr(expr)));
            }
            _ => {}
        }
        ControlFlow::Continue(())
    });
    value.to_string()
}
