//! Parses `CREATE TABLE` and `SELECT ... INTO`.

use std::collections::BTreeSet;

use datafusion::sql::parser::Statement as DfStatement;
use datafusion::sql::sqlparser::ast::{SelectInto, SetExpr, Statement};
use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::Error;
use lakewright_sql::dialect;
use lakewright_sql::rewrite::limits;

use super::{column, unsupported};
use crate::relations::names::normalized;
use crate::relations::tables::definition::OnCommit;
use crate::relations::views::tokens::{is_keyword, offset, tokenize};
use crate::statements::syntax::Syntax;
use crate::statements::tables::definition::{Columns, CreateTable, Included, Like};
use crate::statements::views::statement::{CreateView, ViewName};

/// The options of `LIKE`. A table cannot have what the last four would copy.
const LIKE_OPTIONS: [(&str, Option<Included>); 9] = [
    ("comments", Some(Included::Comments)),
    ("constraints", Some(Included::Checks)),
    ("defaults", Some(Included::Defaults)),
    ("identity", Some(Included::Identity)),
    ("indexes", Some(Included::Indexes)),
    ("compression", None),
    ("generated", None),
    ("statistics", None),
    ("storage", None),
];

/// Parses a table's name with an optional `ONLY`. No table inherits from another.
pub(crate) fn only_name(s: &mut Syntax<'_, '_>) -> Result<ViewName, Error> {
    if matches!(s.peek(1), Token::Word(_)) {
        s.words("only");
    }
    s.name()
}

/// Parses what follows `CREATE TABLE`.
pub(crate) fn create(s: &mut Syntax<'_, '_>, is_temporary: bool) -> Result<CreateTable, Error> {
    let (if_not_exists, name) = (s.words("if not exists"), s.name()?);
    let create = CreateView { if_not_exists, ..CreateView::table(name, String::new()) };
    let (mut table, start) = (CreateTable::new(create, is_temporary), s.mark());
    match s.enclosed_list(Syntax::identifier) {
        Ok(names) if names.is_empty() || !s.is_at_end() => table.create.columns = names,
        _ => {
            s.rewind(start);
            let columns = table.columns.insert(Columns::default());
            s.enclosed_list(|s| match s.words("like") {
                true => like(s, columns.all.len()).map(|like| columns.likes.push(like)),
                false => column::element(s, columns),
            })?;
        }
    }
    options(s, &mut table)?;
    if table.columns.is_none() {
        s.require("as")?;
        let query = s.query()?;
        (table.create.sql, table.has_rows) = (query.sql, query.has_data);
    }
    Ok(table)
}

fn like(s: &mut Syntax<'_, '_>, position: usize) -> Result<Like, Error> {
    let (source, mut included) = (s.name()?, BTreeSet::new());
    loop {
        let includes = s.words("including");
        if !includes && !s.words("excluding") {
            return Ok(Like { position, source, included });
        }
        let named: Vec<_> = match s.words("all") {
            true => LIKE_OPTIONS.iter().filter_map(|(_, option)| *option).collect(),
            false => {
                let found = LIKE_OPTIONS.iter().find(|(word, _)| s.words(word));
                Vec::from_iter(found.ok_or_else(|| s.expected("an option of LIKE"))?.1)
            }
        };
        included.retain(|option| !named.contains(option));
        included.extend(named.into_iter().filter(|_| includes));
    }
}

/// Parses the clauses after the columns. Those that concern PostgreSQL's storage have no effect.
fn options(s: &mut Syntax<'_, '_>, table: &mut CreateTable) -> Result<(), Error> {
    if let Some(clause) = ["INHERITS", "PARTITION", "OF"].into_iter().find(|own| s.follows(own)) {
        return Err(unsupported(clause));
    }
    s.words("using heap");
    if !s.skip_list("with")? {
        s.words("without oids");
    }
    if table.is_temporary && s.words("on commit") {
        table.on_commit = if s.words("drop") {
            OnCommit::Drop
        } else if s.words("delete rows") {
            OnCommit::DeleteRows
        } else {
            s.require("preserve rows").map(|()| OnCommit::Preserve)?
        };
    }
    s.words("tablespace pg_default");
    Ok(())
}

/// Returns `None` for any other query, whose errors the planner reports.
pub(crate) fn select_into(sql: &str) -> Result<Option<CreateTable>, Error> {
    let has_word = sql.as_bytes().windows(4).any(|part| part.eq_ignore_ascii_case(b"into"));
    let tokens = has_word.then(|| tokenize(sql)).flatten().unwrap_or_default();
    if !tokens.iter().any(|own| is_keyword(&own.token, "into")) {
        return Ok(None);
    }
    limits::check_text(sql, "generic")?;
    let Some(into) = target(sql) else { return Ok(None) };
    let parts: Vec<_> = into.name.0.iter().filter_map(|part| part.as_ident()).collect();
    let Some(end) = parts.last().map(|last| last.span.end) else { return Ok(None) };
    let before = tokens.iter().take_while(|own| own.span.end < end);
    let keyword = before.filter(|own| is_keyword(&own.token, "into")).last();
    let (Some(first), Some(keyword), Some(last)) = (tokens.first(), keyword, tokens.last()) else {
        return Ok(None);
    };
    let text = |from, to| sql[offset(sql, from)..offset(sql, to)].trim();
    let query =
        format!("{}\n{}", text(first.span.start, keyword.span.start), text(end, last.span.end));
    let name = ViewName(parts.into_iter().map(normalized).collect());
    Ok(Some(CreateTable::new(CreateView::table(name, query.trim_end().to_owned()), into.temporary)))
}

/// Returns the `INTO` clause of a query's first `SELECT`.
fn target(sql: &str) -> Option<SelectInto> {
    let DfStatement::Statement(statement) = dialect::parse(sql).ok()? else { return None };
    let Statement::Query(query) = *statement else { return None };
    let mut body = *query.body;
    loop {
        match body {
            SetExpr::SetOperation { left, .. } => body = *left,
            SetExpr::Select(select) => return select.into,
            _ => return None,
        }
    }
}
