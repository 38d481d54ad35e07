//! Replaces comparisons with a model's words by their conditions, and rejects unknown values.

use std::collections::BTreeMap;
use std::ops::ControlFlow;

use sqlparser::ast::{BinaryOperator, Expr, Ident, visit_expressions_mut};

use crate::parse::sql::{Sql, collect, columns, name_of};

/// The condition for each column and word.
pub(super) type Words = BTreeMap<String, BTreeMap<String, Sql>>;

/// The words and declared values of a model's columns.
pub(super) struct Vocabulary<'a> {
    pub(super) words: &'a Words,
    pub(super) values: &'a BTreeMap<String, Vec<String>>,
}

impl Vocabulary<'_> {
    pub(super) fn apply(&self, sql: &Sql) -> Result<Sql, String> {
        if !sql.columns.iter().any(|c| self.words.contains_key(c) || self.values.contains_key(c)) {
            return Ok(sql.clone());
        }
        let mut expr = sql.to_expr()?;
        let outcome = visit_expressions_mut(&mut expr, |expr| {
            match self.replacement(expr) {
                // An unquoted identifier is printed verbatim and is not searched for words again.
                Ok(Some(text)) => *expr = Expr::Identifier(Ident::new(text)),
                Ok(None) => {}
                Err(why) => return ControlFlow::Break(why),
            }
            ControlFlow::Continue(())
        });
        if let ControlFlow::Break(why) = outcome {
            return Err(why);
        }
        Sql::replaced(&expr)
    }

    fn replacement(&self, expr: &Expr) -> Result<Option<String>, String> {
        let either = |left: &Expr, right: &Expr| match literal(left) {
            Some(_) => self.any_of(right, &[left]),
            None => self.any_of(left, &[right]),
        };
        let not = |condition: String| format!("(NOT {condition})");
        let replaced = match expr {
            Expr::BinaryOp { left, op: BinaryOperator::Eq, right } => either(left, right)?,
            Expr::BinaryOp { left, op: BinaryOperator::NotEq, right } => {
                either(left, right)?.map(not)
            }
            Expr::IsNotDistinctFrom(a, b) => either(a, b)?.map(|c| format!("({c} IS TRUE)")),
            Expr::IsDistinctFrom(a, b) => either(a, b)?.map(|c| format!("({c} IS NOT TRUE)")),
            Expr::InList { expr, list, negated } => self
                .any_of(expr, &list.iter().collect::<Vec<_>>())?
                .map(|condition| if *negated { not(condition) } else { condition }),
            Expr::Case { operand: Some(operand), conditions, .. } => {
                let cases: Vec<_> = conditions.iter().map(|when| &when.condition).collect();
                if self.any_of(operand, &cases)?.is_none() && column(operand).is_some() {
                    return Ok(None);
                }
                None
            }
            Expr::Like { .. } | Expr::ILike { .. } | Expr::AnyOp { .. } | Expr::AllOp { .. } => {
                None
            }
            _ => return Ok(None),
        };
        if replaced.is_none() {
            self.reject_words(expr)?;
        }
        Ok(replaced)
    }

    /// Returns the condition for `subject IN (candidates)` if a candidate is a word.
    fn any_of(&self, subject: &Expr, candidates: &[&Expr]) -> Result<Option<String>, String> {
        let Some(column) = column(subject) else { return Ok(None) };
        let mut conditions = Vec::new();
        let mut others = Vec::new();
        for candidate in candidates {
            match literal(candidate).map(|value| self.meaning(&column, &value)).transpose()? {
                Some(Some(condition)) => conditions.push(format!("({})", condition.text)),
                _ => others.push(candidate.to_string()),
            }
        }
        if !conditions.is_empty() && !others.is_empty() {
            conditions.push(format!("{subject} IN ({})", others.join(", ")));
        }
        Ok(match conditions.len() {
            0 | 1 => conditions.pop(),
            _ => Some(format!("({})", conditions.join(" OR "))),
        })
    }

    /// Returns the condition of a word, or `None` for an ordinary value.
    fn meaning(&self, column: &str, value: &str) -> Result<Option<&Sql>, String> {
        let words = self.words.get(column);
        if let Some(condition) = words.and_then(|words| words.get(value)) {
            return Ok(Some(condition));
        }
        match self.values.get(column) {
            Some(values) if values.iter().all(|listed| listed != value) => {
                let accepted = values.iter().chain(words.into_iter().flat_map(BTreeMap::keys));
                Err(format!(
                    "'{value}' is neither a value of {column} nor one of the model's `words`; \
                     available: {}",
                    accepted.map(String::as_str).collect::<Vec<_>>().join(", ")
                ))
            }
            _ => Ok(None),
        }
    }

    /// Fails if a comparison would treat a word as an ordinary value, which no row has.
    fn reject_words(&self, comparison: &Expr) -> Result<(), String> {
        for column in columns(comparison) {
            let Some(words) = self.words.get(&column) else { continue };
            if let Some(word) = collect(comparison, literal).iter().find(|v| words.contains_key(*v))
            {
                return Err(format!(
                    "'{word}' is one of the model's `words`; compare it directly with =, != or IN, \
                     as in {column} = '{word}'"
                ));
            }
        }
        Ok(())
    }
}

fn column(expr: &Expr) -> Option<String> {
    match expr {
        Expr::Nested(inner) => column(inner),
        Expr::Identifier(ident) => Some(name_of(ident)),
        _ => None,
    }
}

fn literal(expr: &Expr) -> Option<String> {
    match expr {
        Expr::Nested(inner) => literal(inner),
        Expr::Value(value) => value.clone().into_string().map(|text| text.replace("''", "'")),
        _ => None,
    }
}
