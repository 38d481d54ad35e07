//! Parses the statements that change rows, with the parser of queries.
//!
//! The parser's own rules for these statements lack forms such as `ON CONFLICT (...) WHERE`, and
//! would keep the syntax trees of a long `VALUES` list.

use std::ops::{ControlFlow, Range};

use datafusion::sql::sqlparser::ast::{
    Expr, Ident, Query, SelectItem, SelectItemQualifiedWildcardKind, SetExpr, TableFactor,
    TableWithJoins,
};
use datafusion::sql::sqlparser::keywords::Keyword;
use datafusion::sql::sqlparser::parser::{Parser, ParserError};
use datafusion::sql::sqlparser::tokenizer::Token;
use lakewright_proto::{Error, quote};
use lakewright_sql::compose;
use lakewright_sql::statement::{Fragment, Node, Parts, Sql, parameter_index};
use lakewright_sql::walk::visit_expressions_mut;

use super::change::{
    Action, Assignments, Change, Clause, Effect, FromList, Main, Match, MergeSource, OnConflict,
    Overriding, Source, TableChange, With, WithItem,
};
use super::constants::Value;
use crate::execution::failure::query_error;
use crate::relations::names::normalized;
use crate::statements::syntax::ViewName;

type Parsed<T> = Result<T, ParserError>;

const VERBS: [&[Keyword]; 4] = [
    &[Keyword::INSERT, Keyword::INTO],
    &[Keyword::UPDATE],
    &[Keyword::DELETE, Keyword::FROM],
    &[Keyword::MERGE, Keyword::INTO],
];

/// Returns `None` for a statement that changes no rows.
pub(super) fn parse(sql: &Sql) -> Result<Option<Change>, Error> {
    if !sql.has_any(&["insert", "update", "delete", "merge"]) {
        return Ok(None);
    }
    sql.read(|p, original| statement(p, &Parts::new(original))).map_err(|e| query_error(&e))
}

fn statement(p: &mut Parser<'_>, sql: &Parts<'_>) -> Parsed<Option<Change>> {
    // The tokens of each part of the statement.
    let mut with = With::default();
    let mut parts = Vec::new();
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
        None if with.changes_rows() => Main::Query(query(p, sql)?),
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
    let mut change = Change { with, main, parameter_count: 0 };
    change.count_parameters();
    Ok(Some(change))
}

fn with_item(p: &mut Parser<'_>, sql: &Parts<'_>) -> Parsed<WithItem> {
    let start = p.index();
    let name = name(p)?;
    column_list(p);
    let head = sql.original.since(p, start).to_owned();
    // The parser of queries does not require the word.
    let _ = p.parse_keyword(Keyword::AS);
    let body = enclosed(p, |p| match table_change(p, sql)? {
        Some(change) => Ok(Main::Table(Box::new(change))),
        None => query(p, sql).map(Main::Query),
    })?;
    Ok(WithItem { name, head, body, is_shared: false })
}

/// Consumes nothing unless a change follows.
fn table_change(p: &mut Parser<'_>, sql: &Parts<'_>) -> Parsed<Option<TableChange>> {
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

fn expression(p: &mut Parser<'_>, sql: &Parts<'_>) -> Parsed<Fragment> {
    let start = p.index();
    let expr = Box::new(p.parse_expr()?);
    Ok(sql.keep(p, start, Node::Expr(expr)))
}

fn query(p: &mut Parser<'_>, sql: &Parts<'_>) -> Parsed<Fragment> {
    let start = p.index();
    let query = p.parse_query()?;
    Ok(sql.keep(p, start, Node::Query(query)))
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
    let name = name_at(p, p.get_current_index());
    name.map_or_else(|| p.expected_ref("a name", p.get_current_token()), Ok)
}

/// Consumes a list of columns, but not a query in parentheses.
fn column_list(p: &mut Parser<'_>) -> Vec<String> {
    p.try_parse(|p| enclosed(p, |p| p.parse_comma_separated(name))).unwrap_or_default()
}

fn expressions(p: &mut Parser<'_>, sql: &Parts<'_>) -> Parsed<Vec<Fragment>> {
    enclosed(p, |p| p.parse_comma_separated(|p| expression(p, sql)))
}

fn condition_after(p: &mut Parser<'_>, sql: &Parts<'_>, keyword: Keyword) -> Parsed<Fragment> {
    match p.parse_keyword(keyword) {
        true => expression(p, sql),
        false => Ok("true".into()),
    }
}

fn starts_query(token: &Token) -> bool {
    matches!(token, Token::Word(word) if [Keyword::SELECT, Keyword::WITH].contains(&word.keyword))
}

/// Returns whether the tokens that were parsed since `start` have a subquery.
fn has_query(p: &Parser<'_>, start: usize) -> bool {
    (start..p.index()).map(|at| &p.token_at(at).token).any(|token| {
        starts_query(token) || matches!(token, Token::Word(word) if word.keyword == Keyword::TABLE)
    })
}

/// Returns the list without the schema in `schema.table.column`, which the returned rows lack.
fn returning(p: &mut Parser<'_>, sql: &Parts<'_>, table: &[String]) -> Parsed<Fragment> {
    let start = p.index();
    let mut items = p.parse_comma_separated(Parser::parse_select_item)?;
    let mut text = sql.original.since(p, start).to_owned();
    let first = sql.original.range(p, start..p.index()).start;
    let is_period = |at: usize| p.token_at(at).token == Token::Period;
    for at in (start + 2..p.index()).rev() {
        if is_period(at - 1) && is_period(at + 1) && name_at(p, at).as_ref() == table.last() {
            let schema = sql.original.range(p, at - 2..at);
            text.replace_range(schema.start - first..schema.end - first, "");
        }
    }
    let is_table = |name: &Ident| Some(&normalized(name)) == table.last();
    let _: ControlFlow<()> = visit_expressions_mut(&mut items, |expr| {
        if let Expr::CompoundIdentifier(names) = expr
            && matches!(names.as_slice(), [_, name, _, ..] if is_table(name))
        {
            names.remove(0);
        }
        ControlFlow::Continue(())
    });
    for item in &mut items {
        if let SelectItem::QualifiedWildcard(SelectItemQualifiedWildcardKind::ObjectName(name), _) =
            item
            && matches!(name.0.as_slice(), [_, last] if last.as_ident().is_some_and(is_table))
        {
            name.0.remove(0);
        }
    }
    Ok(sql.keep_as(text, p, start, Node::Items(items)))
}

fn assignments(p: &mut Parser<'_>, sql: &Parts<'_>) -> Parsed<Assignments> {
    p.expect_keyword_is(Keyword::SET)?;
    let mut all = Assignments::default();
    p.parse_comma_separated(|p| {
        let listed = column_list(p);
        if listed.is_empty() {
            all.columns.push(name(p)?);
            p.expect_token(&Token::Eq)?;
            return expression(p, sql).map(|value| all.values.push(value));
        }
        p.expect_token(&Token::Eq)?;
        let _ = p.parse_keyword(Keyword::ROW);
        if starts_query(&p.peek_nth_token_ref(1).token) {
            let row = enclosed(p, |p| query(p, sql))?;
            let columns: Vec<_> = (0..listed.len()).map(|at| format!("c{at}")).collect();
            let from = compose!("({}) AS v ({})", row, columns.join(", "));
            all.values
                .extend(columns.iter().map(|name| compose!("(SELECT {} FROM {})", name, &from)));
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

fn modify(p: &mut Parser<'_>, sql: &Parts<'_>, effect: Effect, keyword: Keyword) -> Parsed<Action> {
    let mut from = None;
    if p.parse_keyword(keyword) {
        let start = p.index();
        let tables = p.parse_comma_separated(Parser::parse_table_and_joins)?;
        let mut names = Vec::new();
        tables.iter().for_each(|item| add_names(item, &mut names));
        from = Some(FromList { tables: sql.keep(p, start, Node::Tables(tables)), names });
    }
    let condition = condition_after(p, sql, Keyword::WHERE)?;
    Ok(Action::Modify { from, clause: Clause { condition, effect } })
}

fn add_names(item: &TableWithJoins, names: &mut Vec<String>) {
    for relation in [&item.relation].into_iter().chain(item.joins.iter().map(|join| &join.relation))
    {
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

fn insert(p: &mut Parser<'_>, sql: &Parts<'_>) -> Parsed<Action> {
    let columns = column_list(p);
    let overriding = overriding(p)?;
    let source = if p.parse_keywords(&[Keyword::DEFAULT, Keyword::VALUES]) {
        Source::Values(vec![Vec::new()])
    } else if let Ok(rows) = p.try_parse(|p| values(p, sql)) {
        Source::Values(rows)
    } else if p.parse_keyword(Keyword::TABLE) {
        let start = p.index();
        p.parse_object_name(false)?;
        let query = compose!("SELECT * FROM {}", sql.original.since(p, start));
        Source::Query { sql: query, parameters: Vec::new() }
    } else {
        let query = query(p, sql)?;
        Source::Query {
            parameters: query.as_query().map(parameters).unwrap_or_default(),
            sql: query,
        }
    };
    let conflict = p.parse_keywords(&[Keyword::ON, Keyword::CONFLICT]);
    let conflict = conflict.then(|| on_conflict(p, sql)).transpose()?;
    Ok(Action::Insert { columns, overriding, source, conflict })
}

/// Parses a query that is only a `VALUES` list.
fn values(p: &mut Parser<'_>, sql: &Parts<'_>) -> Parsed<Vec<Vec<Value>>> {
    p.expect_keyword_is(Keyword::VALUES)?;
    let value = |p: &mut Parser<'_>| expression(p, sql).map(Value::new);
    let rows = p.parse_comma_separated(|p| enclosed(p, |p| p.parse_comma_separated(value)))?;
    match &p.peek_token_ref().token {
        Token::EOF | Token::SemiColon | Token::RParen => Ok(rows),
        Token::Word(next) if [Keyword::ON, Keyword::RETURNING].contains(&next.keyword) => Ok(rows),
        _ => p.expected_ref("the end of the list", p.peek_token_ref()),
    }
}

fn parameters(query: &Query) -> Vec<Option<usize>> {
    let SetExpr::Select(select) = query.body.as_ref() else { return Vec::new() };
    let parameter = |item: &SelectItem| match item {
        SelectItem::UnnamedExpr(expr) => Some(parameter_index(expr)),
        SelectItem::ExprWithAlias { .. } => Some(None),
        _ => None,
    };
    select.projection.iter().map_while(parameter).collect()
}

fn on_conflict(p: &mut Parser<'_>, sql: &Parts<'_>) -> Parsed<OnConflict> {
    let mut key = Vec::new();
    let mut predicate = None;
    let mut constraint = None;
    if p.parse_keywords(&[Keyword::ON, Keyword::CONSTRAINT]) {
        constraint = Some(name(p)?);
    } else if p.peek_token_ref().token == Token::LParen {
        // These are only compared with the stored definitions of the keys.
        key = expressions(p, sql)?.iter().map(Fragment::text).collect();
        let is_partial = p.parse_keyword(Keyword::WHERE);
        predicate = is_partial.then(|| expression(p, sql)).transpose()?;
    }
    let start = p.index();
    let clause = if p.parse_keywords(&[Keyword::DO, Keyword::NOTHING]) {
        Clause { condition: Fragment::default(), effect: Effect::Nothing }
    } else if key.is_empty() && constraint.is_none() {
        return p.expected_ref("the columns of a key, or DO NOTHING", p.peek_token_ref());
    } else {
        p.expect_keywords(&[Keyword::DO, Keyword::UPDATE])?;
        let effect = Effect::Update(assignments(p, sql)?);
        Clause { effect, condition: condition_after(p, sql, Keyword::WHERE)? }
    };
    Ok(OnConflict { key, predicate, constraint, clause, has_query: has_query(p, start) })
}

fn merge(p: &mut Parser<'_>, sql: &Parts<'_>) -> Parsed<Action> {
    p.expect_keyword_is(Keyword::USING)?;
    let start = p.index();
    let item = p.parse_table_and_joins()?;
    let mut text = sql.original.since(p, start).to_owned();
    let mut relation = item.relation;
    if !item.joins.is_empty() {
        let table_with_joins = Box::new(TableWithJoins { relation, joins: item.joins });
        relation = TableFactor::NestedJoin { table_with_joins, alias: None };
        text = format!("({text})");
    }
    let alias = match &relation {
        TableFactor::NestedJoin { alias: None, .. } => None,
        other => name_of(other).or_else(|| Some(quote::identifier("source"))),
    };
    let is_query = !matches!(relation, TableFactor::Table { args: None, sample: None, .. });
    let node = Node::Tables(vec![TableWithJoins { relation, joins: Vec::new() }]);
    let table = sql.keep_as(text, p, start, node);
    p.expect_keyword_is(Keyword::ON)?;
    let condition_start = p.index();
    let on = expression(p, sql)?;
    let mut clauses = Vec::new();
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
    let precedes_query = has_query(p, condition_start);
    let source = MergeSource { table, alias, is_query, precedes_query };
    Ok(Action::Merge { source, on, clauses })
}

fn effect(p: &mut Parser<'_>, sql: &Parts<'_>, rows: Match) -> Parsed<Effect> {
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
        let columns = column_list(p);
        let overriding = overriding(p)?;
        p.expect_keyword_is(Keyword::VALUES)?;
        Ok(Effect::Insert(Assignments { columns, overriding, values: expressions(p, sql)? }))
    }
}
