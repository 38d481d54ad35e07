//! Parses `CREATE TABLE` and `SELECT ... INTO`.

use std::collections::BTreeSet;

use datafusion::sql::parser::Statement as DfStatement;
use datafusion::sql::sqlparser::ast::{SelectInto, SetExpr, Statement};
use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::Error;
use lakewright_sql::statement::Sql;

use super::{column, unsupported};
use crate::relations::names::normalized;
use crate::relations::tables::definition::OnCommit;
use crate::relations::views::tokens::{is_keyword, offset};
use crate::statements::syntax::{Syntax, ViewName};
use crate::statements::tables::definition::{Columns, CreateTable, Included, Like};
use crate::statements::views::statement::CreateView;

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
    let if_not_exists = s.words("if not exists");
    let name = s.name()?;
    let create = CreateView { if_not_exists, ..CreateView::table(name, String::new()) };
    let mut table = CreateTable::new(create, is_temporary);
    let start = s.mark();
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
        table.create.sql = query.sql;
        table.has_rows = query.has_data;
    }
    Ok(table)
}

fn like(s: &mut Syntax<'_, '_>, position: usize) -> Result<Like, Error> {
    let source = s.name()?;
    let mut included = BTreeSet::new();
    loop {
        let includes = s.words("including");
        if !includes && !s.words("excluding") {
            return Ok(Like { position, source, included });
        }
        let named: Vec<_> = match s.words("all") {
            true => LIKE_OPTIONS.iter().filter_map(|(_, option)| *option).collect(),
            false => {
                let option = LIKE_OPTIONS.iter().find(|(word, _)| s.words(word));
                Vec::from_iter(option.ok_or_else(|| s.expected("an option of LIKE"))?.1)
            }
        };
        included.retain(|option| !named.contains(option));
        included.extend(named.into_iter().filter(|_| includes));
    }
}

/// Parses the clauses after the columns. Those that concern PostgreSQL's storage have no effect.
fn options(s: &mut Syntax<'_, '_>, table: &mut CreateTable) -> Result<(), Error> {
    if let Some(clause) =
        ["INHERITS", "PARTITION", "OF"].into_iter().find(|keyword| s.follows(keyword))
    {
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
pub(crate) fn select_into(sql: &Sql) -> Result<Option<CreateTable>, Error> {
    let Some(into) = sql.has_any(&["into"]).then(|| target(sql)).flatten() else { return Ok(None) };
    let parts: Vec<_> = into.name.0.iter().filter_map(|part| part.as_ident()).collect();
    let Some(end) = parts.last().map(|last| offset(sql, last.span.end)) else { return Ok(None) };
    let lexemes = sql.lexemes()?;
    let before = lexemes.iter().take_while(|(_, range)| range.end < end);
    let keyword = before.filter(|(token, _)| is_keyword(token, "into")).last();
    let last = lexemes.iter().rfind(|(token, _)| *token != Token::SemiColon);
    let (Some((_, first)), Some((_, keyword)), Some((_, last))) = (lexemes.first(), keyword, last)
    else {
        return Ok(None);
    };
    let text = sql.text();
    let query =
        format!("{}\n{}", text[first.start..keyword.start].trim(), text[end..last.end].trim());
    let name = ViewName(parts.into_iter().map(normalized).collect());
    Ok(Some(CreateTable::new(CreateView::table(name, query.trim_end().to_owned()), into.temporary)))
}

/// Returns the `INTO` clause of a query's first `SELECT`.
fn target(sql: &Sql) -> Option<&SelectInto> {
    let DfStatement::Statement(statement) = sql.syntax().ok()? else { return None };
    let Statement::Query(query) = statement.as_ref() else { return None };
    let mut body = query.body.as_ref();
    loop {
        match body {
            SetExpr::SetOperation { left, .. } => body = left,
            SetExpr::Select(select) => return select.into.as_ref(),
            _ => return None,
        }
    }
}
