//! The filters and SQL conditions of a question, and the values that they name.

use std::ops::ControlFlow;

use lakewright_proto::{Error, invalid, quote};
use sqlparser::ast::BinaryOperator::{Eq, Gt, GtEq, Lt, LtEq, NotEq};
use sqlparser::ast::{Expr, Value, visit_expressions_mut};
use sqlparser::dialect::PostgreSqlDialect;
use sqlparser::parser::Parser;
use sqlparser::tokenizer::Token;

use super::{Bound, Filter, Period};
use crate::calendar::Grain;
use crate::definitions::KNOWN_AT;

/// A longer condition is passed on unexamined.
const MAX_EXAMINED_BYTES: usize = 4096;

impl Filter {
    /// Returns the SQL condition that a dimension has a value.
    pub fn equals(dimension: &str, value: Option<&str>) -> String {
        let column = quote::identifier(dimension);
        match value {
            Some(value) => format!("{column} = {}", quote::literal(value)),
            None => format!("{column} IS NULL"),
        }
    }
}

/// A string with which a condition compares a column.
struct Compared<'a> {
    column: &'a str,
    text: &'a mut String,
    is_equality: bool,
}

/// Visits the compared strings, and returns the condition as `each` left them. Returns `None` if it
/// has a subquery, whose columns are not dimensions, or cannot be parsed, which the engine reports.
fn visit_compared(sql: &str, visit: &mut dyn FnMut(Compared<'_>)) -> Option<String> {
    let sql = Some(sql).filter(|sql| sql.len() <= MAX_EXAMINED_BYTES)?;
    let mut parser = Parser::new(&PostgreSqlDialect {}).try_with_sql(sql).ok()?;
    let mut condition =
        parser.parse_expr().ok().filter(|_| parser.peek_token().token == Token::EOF)?;
    if sqlparser::ast::visit_relations(&condition, |_| ControlFlow::Break(())).is_break() {
        return None;
    }
    let _ = visit_expressions_mut(&mut condition, |expr| {
        let (operands, is_equality): (Vec<&mut Expr>, bool) = match expr {
            Expr::BinaryOp { left, op: Eq | NotEq, right } => {
                (vec![&mut **left, &mut **right], true)
            }
            Expr::BinaryOp { left, op: Lt | LtEq | Gt | GtEq, right } => {
                (vec![&mut **left, &mut **right], false)
            }
            Expr::Between { expr, low, high, .. } => {
                (vec![&mut **expr, &mut **low, &mut **high], false)
            }
            Expr::InList { expr, list, .. } => {
                (list.iter_mut().chain([&mut **expr]).collect(), true)
            }
            _ => (Vec::new(), false),
        };
        let column = operands.iter().find_map(|operand| match &**operand {
            Expr::Identifier(name) if name.quote_style.is_some() => Some(name.value.clone()),
            Expr::Identifier(name) => Some(name.value.to_lowercase()),
            _ => None,
        });
        for operand in operands {
            let (Some(column), Expr::Value(literal)) = (&column, operand) else { continue };
            if let Value::SingleQuotedString(text) = &mut literal.value {
                visit(Compared { column, text, is_equality });
            }
        }
        ControlFlow::<()>::Continue(())
    });
    Some(condition.to_string())
}

impl Bound {
    /// Returns the SQL conditions of everything that selects rows, except a comparison's periods.
    pub fn conditions(&self) -> Result<Vec<String>, Error> {
        let mut all = self.date_conditions()?;
        for Filter { dimension, values } in &self.question.filters {
            self.require(dimension)?;
            let mut any = Vec::new();
            for value in values {
                let value =
                    value.as_deref().map(|text| self.stored(dimension, text)).transpose()?;
                any.push(Filter::equals(dimension, value.as_deref()));
            }
            all.push(format!("({})", any.join(" OR ")));
        }
        for sql in &self.question.conditions {
            let sql = self.with_first_days(sql)?;
            all.push(format!("({sql}{})", if sql.contains("--") { "\n" } else { "" }));
        }
        let instants =
            Vec::from_iter(self.question.known_at.iter().map(|at| quote::literal(at.trim())));
        match instants.as_slice() {
            [] => {}
            [only] => all.push(format!("{KNOWN_AT} = {only}")),
            _ => all.push(format!("{KNOWN_AT} IN ({})", instants.join(", "))),
        }
        Ok(all)
    }

    /// Returns the values that the filters and conditions expect dimensions to have.
    pub fn named_values(&self) -> Vec<Filter> {
        let mut named = self.question.clone();
        for sql in &self.question.conditions {
            visit_compared(sql, &mut |Compared { column, text, is_equality }| {
                if is_equality {
                    named = std::mem::take(&mut named).including(column, Some(text.as_str()));
                }
            });
        }
        named
            .filters
            .retain(|filter| filter.dimension != KNOWN_AT && self.allows(&filter.dimension));
        named.filters
    }

    /// Returns a value as its dimension has it: a period such as `2026-03` becomes its first day.
    pub fn stored(&self, dimension: &str, text: &str) -> Result<String, Error> {
        let grain = Grain::by_name(dimension).filter(|_| self.outline.time.is_some());
        let (Some(grain), Ok(period)) = (grain, Period::parse(text, &self.outline.calendar)) else {
            return Ok(text.to_owned());
        };
        self.first_day(grain, text).map(|day| day.to_string()).ok_or_else(|| {
            invalid(format!("{text} is not one {dimension}; write {}", period.condition()))
        })
    }

    fn with_first_days(&self, sql: &str) -> Result<String, Error> {
        let mut is_changed = false;
        let mut error = None;
        let visited = visit_compared(sql, &mut |Compared { column, text, .. }| match self
            .stored(column, text)
        {
            Ok(stored) => {
                is_changed |= stored != *text;
                *text = stored;
            }
            Err(e) => error = Some(e),
        });
        error.map_or_else(
            || Ok(visited.filter(|_| is_changed).unwrap_or_else(|| sql.to_owned())),
            Err,
        )
    }
}
