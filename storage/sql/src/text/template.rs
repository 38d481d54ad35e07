//! Replaces the parameters of a statement, for writes and for queries that need their values.

use std::collections::BTreeSet;
use std::ops::{ControlFlow, Range};

use arrow_array::RecordBatch;
use datafusion::sql::parser::Statement;
use datafusion::sql::sqlparser::ast::{Value, ValueWithSpan, Visitor};
use datafusion::sql::sqlparser::keywords::Keyword;
use datafusion::sql::sqlparser::tokenizer::{Location, Token};
use lakewright_proto::{invalid, Error};

use super::constants::{constant, type_name};
use super::{lexemes, Lexeme, Offsets};
use crate::rewrite::limits::check_text;
use crate::walk::Walk as _;

/// The size at which a combined `INSERT` takes no more rows.
const INSERT_BYTES: usize = 512 << 10;

/// One occurrence of a parameter.
struct Slot {
    /// 0 for `$1`.
    index: usize,
    range: Range<usize>,
    /// Whether an integer might be read as the position of a sort or grouping key.
    may_be_key: bool,
}

/// A statement and the positions of its `?` and `$n` parameters.
pub struct Template<'a> {
    sql: &'a str,
    slots: Vec<Slot>,
    /// The row of an `INSERT ... VALUES` that can be repeated for each row of parameters.
    row: Option<Range<usize>>,
}

impl<'a> Template<'a> {
    /// Finds the parameters.
    pub fn new(sql: &'a str) -> Result<Self, Error> {
        let all = if sql.contains(['?', '$']) { lexemes(sql)? } else { Vec::new() };
        let has_marks = all.iter().any(|(_, range)| &sql[range.clone()] == "?");
        let parsed = has_marks.then(|| parsed_marks(sql)).flatten();
        let (mut slots, mut marks, mut has_keys) = (Vec::new(), 0, false);
        for (at, (token, range)) in all.iter().enumerate() {
            has_keys |= is(token, Keyword::BY);
            let Token::Placeholder(name) = token else { continue };
            let number = if name == "?" {
                // The sign is also an operator, which usually precedes a string.
                let is_parameter = match (&parsed, all.get(at + 1)) {
                    (Some(known), _) => known.contains(&range.start),
                    (None, next) => !matches!(next, Some((Token::SingleQuotedString(_), _))),
                };
                if !is_parameter {
                    continue;
                }
                marks += 1;
                marks
            } else {
                let number = name[1..].parse::<u16>().ok().filter(|number| *number > 0);
                number.ok_or_else(|| invalid(format!("there is no parameter {name}")))?.into()
            };
            let starts_item = all[..at].last().is_some_and(|(before, _)| {
                is(before, Keyword::BY) || matches!(before, Token::Comma | Token::LParen)
            });
            let may_be_key = has_keys && starts_item;
            slots.push(Slot { index: number - 1, range: range.clone(), may_be_key });
        }
        let row = repeatable_row(&all)
            .filter(|row| slots.iter().all(|slot| row.contains(&slot.range.start)));
        Ok(Self { sql, slots, row })
    }

    /// Returns the number of parameters.
    pub fn count(&self) -> usize {
        self.slots.iter().map(|slot| slot.index + 1).max().unwrap_or(0)
    }

    /// Fails unless the statement has this many parameters.
    pub fn require(&self, given: usize) -> Result<(), Error> {
        match self.count() {
            wanted if wanted == given => Ok(()),
            wanted => Err(invalid(format!(
                "the statement has {wanted} parameters, but {given} values were given"
            ))),
        }
    }

    /// Returns the statement with `$n` for each parameter.
    pub fn numbered(&self) -> String {
        self.fill(0..self.sql.len(), |slot| format!("${}", slot.index + 1))
    }

    /// Returns the statement with a null for each parameter.
    pub fn with_nulls(&self) -> String {
        self.fill(0..self.sql.len(), |_| "NULL".to_owned())
    }

    /// Returns the statement with each parameter cast to the type of its column in `rows`.
    pub fn with_types(&self, rows: &RecordBatch) -> Result<String, Error> {
        self.require(rows.num_columns())?;
        Ok(self.fill(0..self.sql.len(), |slot| {
            let name = format!("${}", slot.index + 1);
            let of = type_name(rows.column(slot.index).data_type());
            of.map_or_else(|| name.clone(), |of| format!("CAST({name} AS {of})"))
        }))
    }

    /// Returns the statement for the row `next` of the parameters, and advances `next`. A plain
    /// `INSERT` takes many rows at once.
    pub fn with_values(&self, rows: &RecordBatch, next: &mut usize) -> Result<String, Error> {
        self.require(rows.num_columns())?;
        let part = self.row.clone().unwrap_or(0..self.sql.len());
        let mut sql = self.sql[..part.start].to_owned();
        loop {
            let mut values = Vec::new();
            for (number, column) in (1..).zip(rows.columns()) {
                values.push(constant(column, *next).map_err(|e| {
                    invalid(format!("cannot bind parameter ${number} of row {}: {e}", *next + 1))
                })?);
            }
            sql += &self.fill(part.clone(), |slot| match &values[slot.index] {
                n if slot.may_be_key && n.parse::<i64>().is_ok() => format!("CAST({n} AS bigint)"),
                other => other.clone(),
            });
            *next += 1;
            if self.row.is_none() || *next == rows.num_rows() || sql.len() > INSERT_BYTES {
                return Ok(sql + &self.sql[part.end..]);
            }
            sql.push(',');
        }
    }

    fn fill(&self, part: Range<usize>, value: impl Fn(&Slot) -> String) -> String {
        let (mut sql, mut end) = (String::new(), part.start);
        for slot in &self.slots {
            // The spaces keep the value from merging with a neighbouring token.
            sql.extend([&self.sql[end..slot.range.start], " ", &value(slot), " "]);
            end = slot.range.end;
        }
        sql + &self.sql[end..part.end]
    }
}

fn is(token: &Token, keyword: Keyword) -> bool {
    matches!(token, Token::Word(word) if word.keyword == keyword)
}

/// Returns the offsets of the question marks that the parser reads as values.
fn parsed_marks(sql: &str) -> Option<BTreeSet<usize>> {
    struct Marks(BTreeSet<Location>);

    impl Visitor for Marks {
        type Break = ();

        fn pre_visit_value(&mut self, value: &ValueWithSpan) -> ControlFlow<()> {
            self.0.extend(matches!(value.value, Value::Placeholder(_)).then_some(value.span.start));
            ControlFlow::Continue(())
        }
    }

    check_text(sql, "generic").ok()?;
    let Statement::Statement(statement) = crate::dialect::parse(sql).ok()? else { return None };
    let (mut marks, mut offsets) = (Marks(BTreeSet::new()), Offsets::new(sql));
    let _: ControlFlow<()> = statement.walk(&mut marks);
    Some(marks.0.into_iter().map(|location| offsets.of(location)).collect())
}

/// Finds the only row of an `INSERT`, if it has neither expressions nor `ON CONFLICT`. Its meaning
/// then does not depend on the rows that were inserted before.
fn repeatable_row(all: &[Lexeme]) -> Option<Range<usize>> {
    let start = all.iter().position(|(token, _)| is(token, Keyword::VALUES))? + 1;
    let end = start + all[start..].iter().position(|(token, _)| *token == Token::RParen)?;
    let is_plain = is(&all[0].0, Keyword::INSERT)
        && all[start].0 == Token::LParen
        && !all[..start].iter().any(|(token, _)| is(token, Keyword::SELECT))
        && all[start + 1..end].split(|(token, _)| *token == Token::Comma).all(|own| own.len() == 1)
        && all
            .get(end + 1)
            .is_none_or(|(next, _)| *next == Token::SemiColon || is(next, Keyword::RETURNING));
    is_plain.then(|| all[start].1.start..all[end].1.end)
}
