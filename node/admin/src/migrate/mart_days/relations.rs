//! Replaces the relations that a stored query names, and keeps the rest of its text.

use std::ops::{ControlFlow, Range};

use datafusion::sql::parser::Statement;
use datafusion::sql::sqlparser::ast::{Ident, Query, TableFactor, Visit as _, Visitor};
use datafusion::sql::sqlparser::tokenizer::Location;
use lakewright_proto::quote;

/// Returns the SQL that takes the place of a relation, given its schema and name.
pub(super) type Replace<'a> = &'a dyn Fn(Option<&str>, &str) -> Option<String>;

/// Returns the query with its relations replaced. One that cannot be parsed stays as it is.
pub(super) fn in_query(sql: &str, replace: Replace<'_>) -> String {
    let parsed = lakewright_sql::dialect::parse(&without_settings(sql));
    let Ok(Statement::Statement(statement)) = parsed else { return sql.to_owned() };
    let mut finder = Finder { replace, scopes: Vec::new(), replacements: Vec::new() };
    let _ = statement.visit(&mut finder);
    finder.replacements.sort_by_key(|(place, _)| place.start);
    let mut text = sql.to_owned();
    for (place, new) in finder.replacements.iter().rev() {
        if let Some((start, end)) = offset(sql, place.start).zip(offset(sql, place.end)) {
            text.replace_range(start..end, new);
        }
    }
    text
}

/// Like [`in_query`], for the subqueries of an expression.
pub(super) fn in_expression(sql: &str, replace: Replace<'_>) -> String {
    const HEAD: &str = "SELECT 1 WHERE (\n";
    const TAIL: &str = "\n)";
    let query = in_query(&format!("{HEAD}{sql}{TAIL}"), replace);
    query.strip_prefix(HEAD).and_then(|rest| rest.strip_suffix(TAIL)).unwrap_or(sql).to_owned()
}

/// Replaces each `${NAME}` of a pack with a number that has as many characters.
fn without_settings(sql: &str) -> String {
    let mut parts = sql.split("${");
    let mut text = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let is_name = |name: &str| name.chars().all(|c| c.is_alphanumeric() || c == '_');
        match part.split_once('}').filter(|(name, _)| is_name(name)) {
            Some((name, rest)) => text.extend([&"0".repeat(name.chars().count() + 3), rest]),
            None => text.extend(["${", part]),
        }
    }
    text
}

/// Returns the byte offset of a line and column, which count characters from 1.
fn offset(text: &str, at: Location) -> Option<usize> {
    let line = usize::try_from(at.line.checked_sub(1)?).ok()?;
    let column = usize::try_from(at.column.checked_sub(1)?).ok()?;
    let start: usize = text.split_inclusive('\n').take(line).map(str::len).sum();
    let mut offsets = text[start..].char_indices().map(|(at, _)| start + at).chain([text.len()]);
    offsets.nth(column)
}

fn folded(name: &Ident) -> String {
    match name.quote_style {
        Some(_) => name.value.clone(),
        None => name.value.to_lowercase(),
    }
}

struct Finder<'a> {
    replace: Replace<'a>,
    /// The names of each enclosing `WITH`, and the places from which they hide a table.
    scopes: Vec<Vec<(String, Location)>>,
    replacements: Vec<(Range<Location>, String)>,
}

impl Finder<'_> {
    fn replacement(&self, factor: &TableFactor) -> Option<(Range<Location>, String)> {
        let TableFactor::Table { name, alias, args: None, .. } = factor else { return None };
        let parts: Vec<&Ident> = name.0.iter().filter_map(|part| part.as_ident()).collect();
        let (last, qualifiers) = parts.split_last()?;
        let place = parts.first()?.span.start..last.span.end;
        let table = folded(last);
        let schema = qualifiers.last().map(|schema| folded(schema));
        let mut names = self.scopes.iter().flatten();
        if schema.is_none() && names.any(|(name, from)| *name == table && *from <= place.start) {
            return None;
        }
        let new = (self.replace)(schema.as_deref(), &table)?;
        // The query can qualify columns with the former name.
        match alias {
            Some(_) => Some((place, new)),
            None => Some((place, format!("{new} AS {}", quote::identifier(&table)))),
        }
    }
}

impl Visitor for Finder<'_> {
    type Break = ();

    fn pre_visit_query(&mut self, query: &Query) -> ControlFlow<()> {
        let mut names = Vec::new();
        if let Some(with) = &query.with {
            for table in &with.cte_tables {
                let start =
                    if with.recursive { &with.with_token } else { &table.closing_paren_token };
                names.push((folded(&table.alias.name), start.0.span.start));
            }
        }
        self.scopes.push(names);
        ControlFlow::Continue(())
    }

    fn post_visit_query(&mut self, _: &Query) -> ControlFlow<()> {
        self.scopes.pop();
        ControlFlow::Continue(())
    }

    fn pre_visit_table_factor(&mut self, factor: &TableFactor) -> ControlFlow<()> {
        let replacement = self.replacement(factor);
        self.replacements.extend(replacement);
        ControlFlow::Continue(())
    }
}

#[cfg(test)]
mod tests {
    //! Only the names that mean the table are replaced.

    use super::{in_expression, in_query};

    fn days(schema: Option<&str>, name: &str) -> Option<String> {
        (schema.is_none_or(|schema| schema == "gold") && name == "m").then(|| "days".to_owned())
    }

    #[test]
    fn columns_literals_and_other_relations_keep_their_names() {
        for (sql, expected) in [
            ("SELECT m.m, 'm' FROM M -- m", "SELECT m.m, 'm' FROM days AS \"m\" -- m"),
            ("SELECT 'é'\nFROM gold.m a, silver.m", "SELECT 'é'\nFROM days a, silver.m"),
            ("SELECT 1 FROM m a WHERE k IN (${ks})", "SELECT 1 FROM days a WHERE k IN (${ks})"),
            (
                "WITH m AS (SELECT k FROM m a) SELECT 1 FROM m, gold.m b",
                "WITH m AS (SELECT k FROM days a) SELECT 1 FROM m, days b",
            ),
            ("no query m", "no query m"),
        ] {
            assert_eq!(in_query(sql, &days), expected);
        }
        let condition = in_expression("m IN (SELECT k FROM gold.m a)", &days);
        assert_eq!(condition, "m IN (SELECT k FROM days a)");
    }
}
