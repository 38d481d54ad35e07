//! Parses the scalar SQL in definitions.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use sqlparser::ast::{
    BinaryOperator, Expr, Ident, Query, Value, Visit, Visitor, visit_expressions,
    visit_expressions_mut,
};
use sqlparser::dialect::GenericDialect;
use sqlparser::parser::Parser;
use sqlparser::tokenizer::{Token, Tokenizer};

/// The maximum length of an expression or condition, in bytes.
const MAX_EXPRESSION_BYTES: usize = 4096;
/// Its maximum length after words and computed dimensions are replaced.
const MAX_REPLACED_BYTES: usize = 16 << 10;

/// A validated scalar expression.
#[derive(Clone, Debug)]
pub(crate) struct Sql {
    pub(crate) text: String,
    pub(crate) columns: BTreeSet<String>,
}

impl Sql {
    pub(crate) fn parse(text: &str) -> Result<Self, String> {
        Self::from_tokens(&tokenize_limited(text)?)
    }

    pub(super) fn from_tokens(tokens: &[Token]) -> Result<Self, String> {
        let mut expr = parse(tokens)?;
        if let ControlFlow::Break(why) = expr.visit(&mut ScalarOnly) {
            return Err(why);
        }
        let _ = visit_expressions_mut(&mut expr, |expr| {
            add_parentheses(expr);
            ControlFlow::<()>::Continue(())
        });
        Ok(Self { text: expr.to_string(), columns: columns(&expr) })
    }

    /// Replaces columns with the expressions that compute them.
    pub(crate) fn inline(self, computed: &BTreeMap<String, Self>) -> Result<Self, String> {
        if !self.columns.iter().any(|column| computed.contains_key(column)) {
            return Ok(self);
        }
        let mut expr = self.to_expr()?;
        let _ = visit_expressions_mut(&mut expr, |expr| {
            if let Expr::Identifier(ident) = expr
                && let Some(sql) = computed.get(&name_of(ident))
            {
                // An unquoted identifier is printed verbatim.
                *ident = Ident::new(format!("({})", sql.text));
            }
            ControlFlow::<()>::Continue(())
        });
        Self::replaced(&expr)
    }

    /// Returns an expression in which words or columns have been replaced.
    pub(crate) fn replaced(expr: &Expr) -> Result<Self, String> {
        let text = expr.to_string();
        if text.len() > MAX_REPLACED_BYTES {
            return Err(format!(
                "the SQL exceeds {MAX_REPLACED_BYTES} bytes after words and computed dimensions \
                 are replaced"
            ));
        }
        Ok(Self { columns: columns(&parse(&tokenize(&text)?)?), text })
    }

    /// Returns the columns that supply the value, as opposed to those in conditions. The result is
    /// empty if the expression uses `plain`.
    pub(crate) fn value_columns(&self) -> Result<BTreeSet<String>, String> {
        use BinaryOperator::{And, Eq, Gt, GtEq, Lt, LtEq, NotEq, Or};
        let mut expr = self.to_expr()?;
        let outcome = visit_expressions_mut(&mut expr, |expr| {
            match expr {
                Expr::Function(call) if call.name.to_string().eq_ignore_ascii_case("plain") => {
                    return ControlFlow::Break(());
                }
                Expr::Case { operand, conditions, .. } => {
                    *operand = None;
                    for when in conditions {
                        when.condition = Expr::value(Value::Null);
                    }
                }
                Expr::BinaryOp { op: And | Eq | Gt | GtEq | Lt | LtEq | NotEq | Or, .. }
                | Expr::InList { .. }
                | Expr::IsNull(_)
                | Expr::IsNotNull(_) => *expr = Expr::value(Value::Null),
                _ => {}
            }
            ControlFlow::Continue(())
        });
        Ok(if outcome.is_break() { BTreeSet::new() } else { columns(&expr) })
    }

    pub(crate) fn to_expr(&self) -> Result<Expr, String> {
        parse(&tokenize(&self.text)?)
    }
}

pub(super) fn tokenize_limited(text: &str) -> Result<Vec<Token>, String> {
    if text.len() > MAX_EXPRESSION_BYTES {
        return Err(format!(
            "it has {} bytes, but the limit is {MAX_EXPRESSION_BYTES}",
            text.len()
        ));
    }
    tokenize(text)
}

/// Quotes remain escaped, so that literals are printed exactly as they were written.
fn tokenize(text: &str) -> Result<Vec<Token>, String> {
    let mut tokenizer = Tokenizer::new(&GenericDialect, text).with_unescape(false);
    let mut tokens = tokenizer.tokenize().map_err(|e| format!("invalid SQL: {}", e.message))?;
    tokens.retain(|token| !matches!(token, Token::Whitespace(_)));
    Ok(tokens)
}

fn parse(tokens: &[Token]) -> Result<Expr, String> {
    let mut parser = Parser::new(&GenericDialect).with_tokens(tokens.to_vec());
    let expr = parser.parse_expr().map_err(|e| {
        format!("invalid SQL: {}", e.to_string().trim_start_matches("sql parser error: "))
    })?;
    match parser.peek_token().token {
        Token::EOF => Ok(expr),
        token => Err(format!("unexpected `{token}` after `{expr}`")),
    }
}

/// Returns the name that an identifier refers to.
pub(crate) fn name_of(ident: &Ident) -> String {
    match ident.quote_style {
        Some(_) => ident.value.clone(),
        None => ident.value.to_ascii_lowercase(),
    }
}

/// Collects what `select` returns for each subexpression.
pub(crate) fn collect(expr: &Expr, select: impl Fn(&Expr) -> Option<String>) -> BTreeSet<String> {
    let mut columns = BTreeSet::new();
    let _ = visit_expressions(expr, |expr| {
        columns.extend(select(expr));
        ControlFlow::<()>::Continue(())
    });
    columns
}

pub(crate) fn columns(expr: &Expr) -> BTreeSet<String> {
    collect(
        expr,
        |expr| if let Expr::Identifier(ident) = expr { Some(name_of(ident)) } else { None },
    )
}

fn take(expr: &mut Expr) -> Expr {
    std::mem::replace(expr, Expr::value(Value::Null))
}

/// Adds parentheses where the printed expression would otherwise be misread.
fn add_parentheses(expr: &mut Expr) {
    let is_negated = matches!(expr, Expr::IsNotDistinctFrom(..));
    match expr {
        // `- -x` would be printed as a comment.
        Expr::UnaryOp { expr: inner, .. } if matches!(**inner, Expr::UnaryOp { .. }) => {
            **inner = Expr::Nested(Box::new(take(inner)));
        }
        // The parser reads `a IS DISTINCT FROM b AND c` as `a IS DISTINCT FROM (b AND c)`.
        Expr::IsDistinctFrom(left, right) | Expr::IsNotDistinctFrom(left, right) => {
            let operand = first_operand(right);
            let compare = if is_negated { Expr::IsNotDistinctFrom } else { Expr::IsDistinctFrom };
            let comparison = compare(Box::new(take(left)), Box::new(take(operand)));
            *operand = Expr::Nested(Box::new(comparison));
            *expr = take(right);
        }
        _ => {}
    }
}

fn first_operand(expr: &mut Expr) -> &mut Expr {
    match expr {
        Expr::BinaryOp { left, op: BinaryOperator::And | BinaryOperator::Or, .. } => {
            first_operand(left)
        }
        _ => expr,
    }
}

/// Rejects expressions that depend on more than the current row.
struct ScalarOnly;

impl Visitor for ScalarOnly {
    type Break = String;

    fn pre_visit_query(&mut self, _: &Query) -> ControlFlow<String> {
        ControlFlow::Break("subqueries are not allowed; use `joins` or a mart".to_owned())
    }

    fn pre_visit_expr(&mut self, expr: &Expr) -> ControlFlow<String> {
        ControlFlow::Break(match expr {
            Expr::CompoundIdentifier(_) => format!("write column {expr} without its table name"),
            Expr::Value(value) if matches!(value.value, Value::Placeholder(_)) => {
                format!("parameter {expr} is not allowed")
            }
            Expr::Function(call) if call.over.is_some() => {
                "window functions are not allowed; use `window` or a mart".to_owned()
            }
            Expr::Function(call) => match call.name.to_string().to_ascii_lowercase().as_str() {
                "sum" | "count" | "avg" | "min" | "max" | "median" | "percentile" | "measure" => {
                    format!("aggregate {expr} cannot be nested in an aggregate or a condition")
                }
                "random" | "uuid" => format!("{expr} is not allowed because it is not repeatable"),
                _ => return ControlFlow::Continue(()),
            },
            _ => return ControlFlow::Continue(()),
        })
    }
}
