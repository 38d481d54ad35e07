//! Turns a `VALUES` list into columns of text, because it can exceed the limits of a query.

use std::sync::Arc;

use arrow_array::{ArrayRef, Int64Array, RecordBatch, StringArray};
use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::{reasons, Error};

use crate::views::invalid;
use crate::views::tokens::Tokens;

/// Maximum values of an `INSERT` that are not constants.
const MAX_EXPRESSIONS: usize = 1_000;

/// The cast of a number that is not written as an integer. Only an integer column needs it.
const FRACTION: &str = "::numeric(38, 18)";
const INTEGERS: [&str; 7] = ["smallint", "int", "integer", "bigint", "int2", "int4", "int8"];

/// The values of column N. Each is one of a few expressions, which read its constant as `textN`.
#[derive(Clone, Debug, Default)]
pub(super) struct Column {
    forms: Vec<String>,
    form_of_row: Vec<i64>,
    texts: Vec<Option<String>>,
}

#[derive(Debug, Default)]
pub(super) struct Values {
    pub columns: Vec<Column>,
    pub rows: usize,
}

impl Values {
    pub fn parse(rest: &mut Tokens<'_>, sql: &str) -> Result<Self, Error> {
        let (mut values, mut expressions) = (Self::default(), 0);
        while values.rows == 0 || rest.symbol(&Token::Comma) {
            let items = rest.group().ok_or_else(|| rest.expected("("))?.items();
            if values.rows == 0 {
                values.columns = vec![Column::default(); items.len()];
            } else if items.len() != values.columns.len() {
                return Err(invalid("VALUES lists must all be the same length"));
            }
            for (at, (column, item)) in values.columns.iter_mut().zip(items).enumerate() {
                let (form, text) = match constant(item) {
                    Some((text, cast)) => (format!("text{at}{cast}"), text),
                    None => {
                        expressions += 1;
                        (format!("({})", item.text(sql)), None)
                    }
                };
                let known = column.forms.iter().position(|known| *known == form);
                column.form_of_row.push(known.unwrap_or(column.forms.len()) as i64);
                column.forms.extend(known.is_none().then_some(form));
                column.texts.push(text);
                if expressions.max(column.forms.len()) > MAX_EXPRESSIONS {
                    return Err(invalid(format!(
                        "too many values of the INSERT are not constants; the limit is \
                         {MAX_EXPRESSIONS}"
                    ))
                    .because(reasons::STATEMENT_LIMIT, &[]));
                }
            }
            values.rows += 1;
        }
        Ok(values)
    }

    /// Returns the rows that [`Self::expression`] reads.
    pub fn batch(&self) -> Result<RecordBatch, Error> {
        let arrays = self.columns.iter().enumerate().flat_map(|(at, column)| {
            let forms: ArrayRef = Arc::new(Int64Array::from(column.form_of_row.clone()));
            let texts: ArrayRef = Arc::new(column.texts.iter().collect::<StringArray>());
            [(format!("form{at}"), forms), (format!("text{at}"), texts)]
        });
        RecordBatch::try_from_iter(arrays).map_err(|e| invalid(e.to_string()))
    }

    /// Returns the expression that converts a column to a type, and then to that type's text.
    pub fn expression(&self, at: usize, of: &str) -> String {
        let is_integer = INTEGERS.iter().any(|name| name.eq_ignore_ascii_case(of));
        let branch = |(number, form): (usize, &String)| {
            let form = form.strip_suffix(FRACTION).filter(|_| !is_integer).unwrap_or(form);
            format!("WHEN {number} THEN CAST(CAST({form} AS {of}) AS text)")
        };
        let branches: Vec<_> = self.columns[at].forms.iter().enumerate().map(branch).collect();
        format!("CASE form{at} {} END", branches.join(" "))
    }
}

/// Returns the text of a constant, and the cast that follows it.
fn constant(mut item: Tokens<'_>) -> Option<(Option<String>, String)> {
    let mut cast = String::new();
    let text = if let Some(text) = item.string() {
        if item.symbol(&Token::DoubleColon) {
            cast = format!("::{}", item.identifier().ok()?);
        }
        Some(text)
    } else if item.any(&["null", "default"]) {
        None
    } else if let Some(word) = ["true", "false"].into_iter().find(|word| item.words(word)) {
        Some(word.to_owned())
    } else {
        let sign = if item.symbol(&Token::Minus) { "-" } else { "" };
        let Token::Number(digits, _) = &item.0.split_off_first()?.token else { return None };
        if digits.contains(['.', 'e', 'E']) {
            cast.push_str(FRACTION);
        }
        Some(format!("{sign}{digits}"))
    };
    item.0.is_empty().then_some((text, cast))
}
