//! Prints stored expressions for `pg_get_expr` and similar functions. They keep their spelling, but
//! get the casts and parentheses by which clients recognize PostgreSQL's.

use datafusion::sql::sqlparser::ast::{Expr, FunctionArguments, UnaryOperator, Value};
use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::quote;

use super::identifiers::quoted;
use super::rewrite::last;
use super::types;
use crate::relations::tables::constraints::column_named;
use crate::relations::views::tokens::{offset, tokenize};

fn parse(sql: &str) -> Option<Expr> {
    lakewright_sql::dialect::parse_expression(sql).ok()
}

/// Removes the parentheses around a whole expression.
pub(super) fn bare(sql: &str) -> &str {
    let tokens = tokenize(sql).unwrap_or_default();
    let mut rest = tokens.as_slice();
    while let [first, inner @ .., last] = rest {
        let mut depth = 0;
        let is_balanced = inner.iter().all(|spanned| {
            depth += i32::from(spanned.token == Token::LParen)
                - i32::from(spanned.token == Token::RParen);
            depth >= 0
        });
        if first.token != Token::LParen || last.token != Token::RParen || !is_balanced {
            break;
        }
        rest = inner;
    }
    let ends = rest.first().zip(rest.last());
    ends.and_then(|(a, b)| sql.get(offset(sql, a.span.start)..offset(sql, b.span.end)))
        .unwrap_or(sql)
}

/// Returns an expression that is valid next to any keyword. The pretty form has no parentheses.
pub(super) fn shown(sql: &str, is_pretty: bool) -> String {
    let sql = bare(sql);
    let is_operand = || {
        matches!(
            parse(sql),
            Some(
                Expr::Array(_)
                    | Expr::Cast { .. }
                    | Expr::Function(_)
                    | Expr::Identifier(_)
                    | Expr::TypedString(_)
                    | Expr::Value(_)
            )
        )
    };
    if is_pretty || is_operand() { sql.to_owned() } else { format!("({sql})") }
}

/// Returns the default of a column whose type has this OID, unless it is null.
pub(super) fn default(sql: &str, of: i64) -> Option<String> {
    Some(match parse(bare(sql)) {
        Some(Expr::Value(literal)) => match literal.value {
            Value::Null => return None,
            Value::Boolean(value) => value.to_string(),
            Value::SingleQuotedString(text) => {
                // A cast to `character` would keep one character.
                let name = types::sql_name(of, None);
                let name = match name.trim_end_matches("[]") {
                    "character" => name.replace("character", "bpchar"),
                    _ => name,
                };
                format!("{}::{name}", quote::literal(&text))
            }
            _ => shown(sql, false),
        },
        Some(Expr::UnaryOp { op: UnaryOperator::Minus, expr }) => match *expr {
            Expr::Value(literal) if matches!(literal.value, Value::Number(..)) => {
                let number = format!("-{literal}");
                let name = match number.parse::<i64>().map(i32::try_from) {
                    Ok(Ok(_)) => "integer",
                    Ok(Err(_)) => "bigint",
                    Err(_) => "numeric",
                };
                format!("'{number}'::{name}")
            }
            _ => shown(sql, false),
        },
        Some(Expr::Function(call)) if call.args == FunctionArguments::None => {
            last(&call.name).to_uppercase()
        }
        _ => shown(sql, false),
    })
}

/// Returns a column or an expression as `CREATE INDEX` requires it.
pub(super) fn index_part(sql: &str, is_pretty: bool) -> String {
    match (column_named(bare(sql)), function_of(sql)) {
        (Some(column), _) => quoted(&column),
        (None, Some(_)) => bare(sql).to_owned(),
        (None, None) => format!("({})", shown(sql, is_pretty)),
    }
}

/// Returns the function's name, if an expression is a call.
pub(super) fn function_of(sql: &str) -> Option<String> {
    let Expr::Function(call) = parse(bare(sql))? else { return None };
    Some(last(&call.name))
}
