//! Parses the statements that change rows, with the parser of queries.
//!
//! The parser's own rules for these statements lack forms such as `ON CONFLICT (...) WHERE`, and
//! would build one syntax tree for a long `VALUES` list.

use std::ops::Range;

use datafusion::sql::sqlparser::ast::{
    self, Expr, Query, SelectItem, SetExpr, TableFactor, TableWithJoins,
};
use datafusion::sql::sqlparser::keywords::Keyword;
use datafusion::sql::sqlparser::parser::{Parser, ParserError};
use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::{quote, Error};
use lakewright_sql::dialect::{self, Original};

use super::change::{
    Action, Assignments, Change, Clause, Effect, FromList, Main, Match, MergeSource, OnConflict,
    Overriding, Source, TableChange, With, WithItem,
};
use super::constants::Value;
use crate::execution::failure::query_error;
use crate::relations::names::normalized;
use crate::statements::views::statement::ViewName;

type Parsed<T> = Result<T, ParserError>;

const VERBS: [&[Keyword]; 4] = [
    &[Keyword::INSERT, Keyword::INTO],
    &[Keyword::UPDATE],
    &[Keyword::DELETE, Keyword::FROM],
    &[Keyword::MERGE, Keyword::INTO],
];

/// Returns `None` for a statement that changes no rows.
pub(super) fn parse(sql: &str) -> Result<Option<Change>, Error> {
    let mut words = sql.split(|c: char| !c.is_alphanumeric() && c != '_');
    let verbs = ["insert", "update", "delete", "merge"];
    if !words.any(|word| verbs.iter().any(|verb| word.eq_ignore_ascii_case(verb))) {
        return Ok(None);
    }
    dialect::read(sql, statement).map_err(|e| query_error(&e))
}

fn statement(p: &mut Parser<'_>, sql: &Original<'_>) -> Parsed<Option<Change>> {
    // The tokens of each part of the statement.
    let (mut with, mut parts) = (With::default(), Vec::new());
    if p.parse_keyword(Keyword::WITH) {
        with.is_recursive = p.parse_keyword(Keyword::RECURSIVE);
        with.items = p.parse_comma_separated(|p| {
            let start = p.index();
            let item = with_item(p, sql);
            parts.push(start..p.index());
            item
        })?;
    }
    let start = p.index();
    let main = match table_change(p, sql)? {
        Some(change) => Main::Table(Box::new(change)),
        None if with.changes_rows() => Main::Query(text(p, sql, Parser::parse_query)?),
        None => return Ok(None),
    };
    parts.push(start..p.index());
    while p.consume_token(&Token::SemiColon) {}
    if p.peek_token_ref().token != Token::EOF {
        return p.expected_ref("the end of the statement", p.peek_token_ref());
    }
    if with.changes_rows() {
        for (at, item) in with.items.iter_mut().enumerate() {
            let names = |part: &&Range<usize>| {
                Range::clone(part).any(|at| name_at(p, at).as_ref() == Some(&item.name))
            };
            item.is_shared = parts[at + 1..].iter().filter(names).count() > 1;
        }
    }
    Ok(Some(Change { with, main }))
}

fn with_item(p: &mut Parser<'_>, sql: &Original<'_>) -> Parsed<WithItem> {
    let start = p.index();
    let name = name(p)?;
    column_list(p);
    let head = sql.since(p, start).to_owned();
    // The parser of queries does not require the word.
    let _ = p.parse_keyword(Keyword::AS);
    let body = enclosed(p, |p| match table_change(p, sql)? {
        Some(change) => Ok(Main::Table(Box::new(change))),
        None => text(p, sql, Parser::parse_query).map(Main::Query),
    })?;
    Ok(WithItem { name, head, body, is_shared: false })
}

/// Consumes nothing unless a change follows.
fn table_change(p: &mut Parser<'_>, sql: &Original<'_>) -> Parsed<Option<TableChange>> {
    let Some(&[verb, ..]) = VERBS.into_iter().find(|verb| p.parse_keywords(verb)) else {
        return Ok(None);
    };
    let _ = p.parse_keyword(Keyword::ONLY);
    let mut parts = vec![name(p)?];
    while p.consume_token(&Token::Period) {
        parts.push(name(p)?);
    }
    let clauses = [Keyword::SET, Keyword::USING, Keyword::WHERE, Keyword::RETURNING];
    let is_bare = verb != Keyword::INSERT
        && matches!(&p.peek_token_ref().token, Token::Word(next) if !clauses.contains(&next.keyword));
    let alias = (p.parse_keyword(Keyword::AS) || is_bare).then(|| name(p)).transpose()?;
    let action = match verb {
        Keyword::INSERT => insert(p, sql)?,
        Keyword::MERGE => merge(p, sql)?,
        Keyword::UPDATE => {
            let effect = Effect::Update(assignments(p, sql)?);
            modify(p, sql, effect, Keyword::FROM)?
        }
        _ => modify(p, sql, Effect::Delete, Keyword::USING)?,
    };
    let returns = verb != Keyword::MERGE && p.parse_keyword(Keyword::RETURNING);
    let returning = returns.then(|| returning(p, sql, &parts)).transpose()?;
    let alias = alias.map(|alias| quote::identifier(&alias));
    Ok(Some(TableChange { name: ViewName(parts), alias, action, returning }))
}

/// Returns the text that `rule` consumes.
fn text<'a, T>(
    p: &mut Parser<'a>,
    sql: &Original<'_>,
    rule: impl FnOnce(&mut Parser<'a>) -> Parsed<T>,
) -> Parsed<String> {
    let start = p.index();
    rule(p)?;
    Ok(sql.since(p, start).to_owned())
}

fn enclosed<'a, T>(
    p: &mut Parser<'a>,
    rule: impl FnOnce(&mut Parser<'a>) -> Parsed<T>,
) -> Parsed<T> {
    p.expect_token(&Token::LParen)?;
    let content = rule(p)?;
    p.expect_token(&Token::RParen).map(|_| content)
}

fn name_at(p: &Parser<'_>, index: usize) -> Option<String> {
    let token = p.token_at(index);
    let Token::Word(word) = &token.token else { return None };
    Some(normalized(&word.clone().into_ident(token.span)))
}

fn name(p: &mut Parser<'_>) -> Parsed<String> {
    p.advance_token();
    let found = name_at(p, p.get_current_index());
    found.map_or_else(|| p.expected_ref("a name", p.get_current_token()), Ok)
}

/// Consumes a list of columns, but not a query in parentheses.
fn column_list(p: &mut Parser<'_>) -> Vec<String> {
    p.try_parse(|p| enclosed(p, |p| p.parse_comma_separated(name))).unwrap_or_default()
}

fn expressions(p: &mut Parser<'_>, sql: &Original<'_>) -> Parsed<Vec<String>> {
    enclosed(p, |p| p.parse_comma_separated(|p| text(p, sql, Parser::parse_expr)))
}

fn condition_after(p: &mut Parser<'_>, sql: &Original<'_>, keyword: Keyword) -> Parsed<String> {
    match p.parse_keyword(keyword) {
        true => text(p, sql, Parser::parse_expr),
        false => Ok("true".to_owned()),
    }
}

fn starts_query(token: &Token) -> bool {
    matches!(token, Token::Word(word) if [Keyword::SELECT, Keyword::WITH].contains(&word.keyword))
}

/// Returns the list without the schema in `schema.table.column`, which the returned rows lack.
fn returning(p: &mut Parser<'_>, sql: &Original<'_>, table: &[String]) -> Parsed<String> {
    let start = p.index();
    p.parse_comma_separated(Parser::parse_select_item)?;
    let (mut list, first) = (sql.since(p, start).to_owned(), sql.range(p, start..p.index()).start);
    let is_period = |at: usize| p.token_at(at).token == Token::Period;
    for at in (start + 2..p.index()).rev() {
        if is_period(at - 1) && is_period(at + 1) && name_at(p, at).as_ref() == table.last() {
            let schema = sql.range(p, at - 2..at);
            list.replace_range(schema.start - first..schema.end - first, "");
        }
    }
    Ok(list)
}

fn assignments(p: &mut Parser<'_>, sql: &Original<'_>) -> Parsed<Assignments> {
    p.expect_keyword_is(Keyword::SET)?;
    let mut all = Assignments::default();
    p.parse_comma_separated(|p| {
        let listed = column_list(p);
        if listed.is_empty() {
            all.columns.push(name(p)?);
            p.expect_token(&Token::Eq)?;
            return text(p, sql, Parser::parse_expr).map(|value| all.values.push(value));
        }
        p.expect_token(&Token::Eq)?;
        let _ = p.parse_keyword(Keyword::ROW);
        if starts_query(&p.peek_nth_token_ref(1).token) {
            let query = enclosed(p, |p| text(p, sql, Parser::parse_query))?;
            let own: Vec<_> = (0..listed.len()).map(|at| format!("c{at}")).collect();
            let from = format!("({query}) AS v ({})", own.join(", "));
            all.values.extend(own.iter().map(|column| format!("(SELECT {column} FROM {from})")));
        } else {
            all.values.extend(expressions(p, sql)?);
        }
        all.columns.extend(listed);
        match all.values.len() == all.columns.len() {
            true => Ok(()),
            false => Err(ParserError::ParserError(
                "the number of columns does not match the number of values".to_owned(),
            )),
        }
    })?;
    Ok(all)
}

fn modify(
    p: &mut Parser<'_>,
    sql: &Original<'_>,
    effect: Effect,
    keyword: Keyword,
) -> Parsed<Action> {
    let mut from = None;
    if p.parse_keyword(keyword) {
        let (start, mut names) = (p.index(), Vec::new());
        for item in p.parse_comma_separated(Parser::parse_table_and_joins)? {
            add_names(&item, &mut names);
        }
        from = Some(FromList { text: sql.since(p, start).to_owned(), names });
    }
    let condition = condition_after(p, sql, Keyword::WHERE)?;
    Ok(Action::Modify { from, clause: Clause { condition, effect } })
}

fn add_names(item: &TableWithJoins, names: &mut Vec<String>) {
    for relation in [&item.relation].into_iter().chain(item.joins.iter().map(|own| &own.relation)) {
        match relation {
            TableFactor::NestedJoin { table_with_joins, alias: None } => {
                add_names(table_with_joins, names)
            }
            other => names.extend(name_of(other)),
        }
    }
}

/// Returns the quoted name that qualifies the columns of a relation.
fn name_of(relation: &TableFactor) -> Option<String> {
    let name = match relation {
        TableFactor::Table { alias: Some(alias), .. }
        | TableFactor::Derived { alias: Some(alias), .. }
        | TableFactor::Function { alias: Some(alias), .. }
        | TableFactor::UNNEST { alias: Some(alias), .. }
        | TableFactor::NestedJoin { alias: Some(alias), .. } => &alias.name,
        TableFactor::Table { name, .. } | TableFactor::Function { name, .. } => {
            name.0.last()?.as_ident()?
        }
        _ => return None,
    };
    Some(quote::identifier(&normalized(name)))
}

fn overriding(p: &mut Parser<'_>) -> Parsed<Overriding> {
    let is_next = matches!(&p.peek_token_ref().token, Token::Word(word)
        if word.quote_style.is_none() && word.value.eq_ignore_ascii_case("overriding"));
    if !is_next {
        return Ok(Overriding::Nothing);
    }
    p.advance_token();
    let kind = p.expect_one_of_keywords(&[Keyword::SYSTEM, Keyword::USER])?;
    p.expect_keyword_is(Keyword::VALUE)?;
    Ok(if kind == Keyword::SYSTEM { Overriding::System } else { Overriding::User })
}

fn insert(p: &mut Parser<'_>, sql: &Original<'_>) -> Parsed<Action> {
    let (columns, overriding) = (column_list(p), overriding(p)?);
    let source = if p.parse_keywords(&[Keyword::DEFAULT, Keyword::VALUES]) {
        Source::Values(vec![Vec::new()])
    } else if let Ok(rows) = p.try_parse(|p| values(p, sql)) {
        Source::Values(rows)
    } else if p.parse_keyword(Keyword::TABLE) {
        let table = text(p, sql, |p| p.parse_object_name(false))?;
        Source::Query { sql: format!("SELECT * FROM {table}"), parameters: Vec::new() }
    } else {
        let start = p.index();
        let parameters = parameters(&*p.parse_query()?);
        Source::Query { sql: sql.since(p, start).to_owned(), parameters }
    };
    let conflict = p.parse_keywords(&[Keyword::ON, Keyword::CONFLICT]);
    let conflict = conflict.then(|| on_conflict(p, sql)).transpose()?;
    Ok(Action::Insert { columns, overriding, source, conflict })
}

/// Parses a query that is only a `VALUES` list, and keeps no syntax tree.
fn values(p: &mut Parser<'_>, sql: &Original<'_>) -> Parsed<Vec<Vec<Value>>> {
    p.expect_keyword_is(Keyword::VALUES)?;
    let value = |p: &mut Parser<'_>| {
        let start = p.index();
        let expr = p.parse_expr()?;
        Ok(Value::new(sql.since(p, start), expr))
    };
    let rows = p.parse_comma_separated(|p| enclosed(p, |p| p.parse_comma_separated(value)))?;
    match &p.peek_token_ref().token {
        Token::EOF | Token::SemiColon | Token::RParen => Ok(rows),
        Token::Word(next) if [Keyword::ON, Keyword::RETURNING].contains(&next.keyword) => Ok(rows),
        _ => p.expected_ref("the end of the list", p.peek_token_ref()),
    }
}

fn parameters(query: &Query) -> Vec<Option<String>> {
    let SetExpr::Select(select) = query.body.as_ref() else { return Vec::new() };
    let parameter = |item: &SelectItem| match item {
        SelectItem::UnnamedExpr(Expr::Value(literal)) => match &literal.value {
            ast::Value::Placeholder(name) => Some(Some(name.clone())),
            _ => Some(None),
        },
        SelectItem::UnnamedExpr(_) | SelectItem::ExprWithAlias { .. } => Some(None),
        _ => None,
    };
    select.projection.iter().map_while(parameter).collect()
}

fn on_conflict(p: &mut Parser<'_>, sql: &Original<'_>) -> Parsed<OnConflict> {
    let (mut key, mut predicate, mut constraint) = (Vec::new(), None, None);
    if p.parse_keywords(&[Keyword::ON, Keyword::CONSTRAINT]) {
        constraint = Some(name(p)?);
    } else if p.peek_token_ref().token == Token::LParen {
        key = expressions(p, sql)?;
        let is_partial = p.parse_keyword(Keyword::WHERE);
        predicate = is_partial.then(|| text(p, sql, Parser::parse_expr)).transpose()?;
    }
    let start = p.index();
    let clause = if p.parse_keywords(&[Keyword::DO, Keyword::NOTHING]) {
        Clause { condition: String::new(), effect: Effect::Nothing }
    } else if key.is_empty() && constraint.is_none() {
        return p.expected_ref("the columns of a key, or DO NOTHING", p.peek_token_ref());
    } else {
        p.expect_keywords(&[Keyword::DO, Keyword::UPDATE])?;
        let effect = Effect::Update(assignments(p, sql)?);
        Clause { effect, condition: condition_after(p, sql, Keyword::WHERE)? }
    };
    let has_query = (start..p.index()).any(|at| starts_query(&p.token_at(at).token));
    Ok(OnConflict { key, predicate, constraint, clause, has_query })
}

fn merge(p: &mut Parser<'_>, sql: &Original<'_>) -> Parsed<Action> {
    p.expect_keyword_is(Keyword::USING)?;
    let start = p.index();
    let TableWithJoins { relation, joins } = p.parse_table_and_joins()?;
    let item = sql.since(p, start);
    let source = match relation {
        _ if !joins.is_empty() => {
            MergeSource { text: format!("({item})"), alias: None, is_query: true }
        }
        TableFactor::NestedJoin { alias: None, .. } => {
            MergeSource { text: item.to_owned(), alias: None, is_query: true }
        }
        _ => MergeSource {
            text: item.to_owned(),
            alias: name_of(&relation).or_else(|| Some(quote::identifier("source"))),
            is_query: !matches!(relation, TableFactor::Table { args: None, .. }),
        },
    };
    p.expect_keyword_is(Keyword::ON)?;
    let (on, mut clauses) = (text(p, sql, Parser::parse_expr)?, Vec::new());
    while clauses.is_empty() || p.peek_keyword(Keyword::WHEN) {
        p.expect_keyword_is(Keyword::WHEN)?;
        let is_unmatched = p.parse_keyword(Keyword::NOT);
        p.expect_keyword_is(Keyword::MATCHED)?;
        let rows = match is_unmatched {
            false => Match::Both,
            true if p.parse_keywords(&[Keyword::BY, Keyword::SOURCE]) => Match::OnlyTarget,
            true => {
                let _ = p.parse_keywords(&[Keyword::BY, Keyword::TARGET]);
                Match::OnlySource
            }
        };
        let condition = condition_after(p, sql, Keyword::AND)?;
        p.expect_keyword_is(Keyword::THEN)?;
        clauses.push((rows, Clause { condition, effect: effect(p, sql, rows)? }));
    }
    Ok(Action::Merge { source, on, clauses })
}

fn effect(p: &mut Parser<'_>, sql: &Original<'_>, rows: Match) -> Parsed<Effect> {
    if p.parse_keywords(&[Keyword::DO, Keyword::NOTHING]) {
        Ok(Effect::Nothing)
    } else if rows != Match::OnlySource && p.parse_keyword(Keyword::DELETE) {
        Ok(Effect::Delete)
    } else if rows != Match::OnlySource {
        p.expect_keyword_is(Keyword::UPDATE)?;
        assignments(p, sql).map(Effect::Update)
    } else if p.parse_keywords(&[Keyword::INSERT, Keyword::DEFAULT, Keyword::VALUES]) {
        Ok(Effect::Insert(Assignments::default()))
    } else {
        p.expect_keyword_is(Keyword::INSERT)?;
        let (columns, overriding) = (column_list(p), overriding(p)?);
        p.expect_keyword_is(Keyword::VALUES)?;
        Ok(Effect::Insert(Assignments { columns, overriding, values: expressions(p, sql)? }))
    }
}
