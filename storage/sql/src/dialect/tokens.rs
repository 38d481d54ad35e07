//! Parses a statement after replacing the PostgreSQL syntax that the parser does not accept.
//!
//! ```text
//! Before: WITH q AS MATERIALIZED (…) … RANGE '1 day'::interval PRECEDING
//! After:  WITH q AS (…) … RANGE '1 day' PRECEDING
//! ```

mod arrays;
mod grammar;
pub(super) mod reader;

use datafusion::common::{not_impl_err, plan_err};
use datafusion::error::Result as DfResult;
use datafusion::sql::parser::{DFParserBuilder, Statement};
use datafusion::sql::sqlparser::keywords::Keyword;
use datafusion::sql::sqlparser::parser::ParserError;
use datafusion::sql::sqlparser::tokenizer::{Token, TokenWithSpan};

use super::windows::exclusion::Exclusion;
use crate::lexer::{self, is_keyword};

/// Parses stored or generated SQL, which must be a single statement.
pub fn parse(sql: &str) -> DfResult<Statement> {
    parse_tokens(lexer::located(sql, &lexer::lexemes(sql).map_err(ParserError::from)?))
}

pub(crate) fn parse_tokens(tokens: Vec<TokenWithSpan>) -> DfResult<Statement> {
    let tokens = adapt(tokens);
    let read = |nests_joins| {
        DFParserBuilder::new(tokens.clone())
            .with_dialect(&grammar::Grammar { nests_joins })
            .build()?
            .parse_statements()
    };
    // The second grammar would also nest the joins that follow a natural join.
    let mut statements = read(false).or_else(|error| {
        match tokens.iter().any(|t| is_any(&t.token, &["NATURAL"])) {
            true => Err(error),
            false => read(true).map_err(|_| error),
        }
    })?;
    match (statements.pop_front(), statements.is_empty()) {
        (Some(statement), true) => Ok(statement),
        (Some(_), false) => not_impl_err!("a query must be a single SQL statement"),
        (None, _) => plan_err!("No SQL statements were provided in the query string"),
    }
}

fn adapt(tokens: Vec<TokenWithSpan>) -> Vec<TokenWithSpan> {
    let mut out = Vec::with_capacity(tokens.len());
    let mut open = Vec::new();
    let mut rest = tokens.into_iter();
    // The position of the parenthesis that was closed last.
    let mut closed = 0;
    while let Some(mut token) = rest.next() {
        if !matches!(token.token, Token::Whitespace(_)) {
            let next = significant(rest.as_slice()).next().map_or(&Token::EOF, |(_, next)| next);
            split_operator(&mut token.token, &mut out, next);
            if !respell(&mut token, &mut out, next) {
                continue;
            }
        }
        if token.token == Token::RParen
            || is_any(&token.token, &["ORDER", "ROWS", "RANGE", "GROUPS"])
        {
            accept_window_name(&mut out);
        }
        match &token.token {
            Token::LParen => {
                // Whether a WITH query is computed once is decided by the planner.
                let hint = suffix(&out, "AS MATERIALIZED");
                if let Some(at) = hint.or_else(|| suffix(&out, "AS NOT MATERIALIZED"))
                    && follows_query_name(&out[..at])
                {
                    out.truncate(at + 1);
                }
                open.push(out.len());
            }
            Token::RParen => {
                if let Some(start) = open.pop() {
                    move_exclusion(&mut out, start + 1);
                    enclose_patterns(&mut out, start);
                    closed = start;
                    enclose_values(&mut out, start);
                    if unwrap_operator(&mut out, start) {
                        continue;
                    }
                }
            }
            Token::Comma => enclose_first_item(&mut out, closed),
            word if is_any(word, &["ARRAY"]) && arrays::ends_with_cast(&out, open.last()) => {
                out.extend(arrays::brackets(token.span, &mut rest));
                continue;
            }
            // A weaker lock is read as the next stronger one.
            word if is_any(word, &["UPDATE", "SHARE"]) => {
                let weaker = suffix(&out, "FOR NO KEY").or_else(|| suffix(&out, "FOR KEY"));
                out.truncate(weaker.map_or(usize::MAX, |at| at + 1));
            }
            word if is_any(word, &["PRECEDING", "FOLLOWING"]) => drop_offset_cast(&mut out),
            word if is_any(word, &["ISNULL", "NOTNULL"]) && ends_with_operand(&out) => {
                let test = if is_any(word, &["ISNULL"]) { "IS NULL" } else { "IS NOT NULL" };
                out.extend(
                    test.split(' ').map(|k| TokenWithSpan::new(Token::make_keyword(k), token.span)),
                );
                continue;
            }
            _ => {}
        }
        out.push(token);
    }
    out
}

/// Adapts one token, given the tokens around it. Returns whether it is kept.
fn respell(placed: &mut TokenWithSpan, out: &mut Vec<TokenWithSpan>, next: &Token) -> bool {
    let token = &mut placed.token;
    let span = placed.span;
    let last = significant(out).next_back().map_or(&Token::EOF, |(_, last)| last);
    let ends_name = is_any(
        next,
        &[
            "AND", "AS", "ASC", "DESC", "FROM", "GROUP", "IS", "JOIN", "LIMIT", "ON", "ORDER",
            "WHERE",
        ],
    );
    let precedes_name = matches!(next, Token::Word(_)) && !ends_name;
    let is_name = match () {
        () if is_any(token, &["LOCALTIME", "LOCALTIMESTAMP", "USER"]) => *last == Token::Period,
        () if is_any(token, &["EXCLUDE"]) => *last == Token::Comma,
        // These are operators in other dialects.
        () if is_any(
            token,
            &["DIV", "GLOB", "MATCH", "MEMBER", "OPERATOR", "REGEXP", "RLIKE", "XOR"],
        ) =>
        {
            ends_name
                || is_any(next, &["EXCEPT", "INTERSECT", "UNION"])
                || matches!(next, Token::Comma | Token::RParen | Token::EOF | Token::SemiColon)
        }
        () if is_any(token, &["TOP"]) => !matches!(next, Token::Number(..)),
        () if is_any(token, &["INTERVAL"])
            && *last != Token::DoubleColon
            && !is_any(last, &["AS"]) =>
        {
            ends_name
                || matches!(
                    next,
                    Token::Comma
                        | Token::RParen
                        | Token::EOF
                        | Token::Eq
                        | Token::Gt
                        | Token::Lt
                        | Token::SemiColon
                )
        }
        () => false,
    };
    let starts_query = matches!(last, Token::EOF | Token::LParen | Token::RParen)
        || is_any(last, &["ALL", "EXCEPT", "INTERSECT", "UNION"]);
    if is_any(token, &["TABLE"]) && starts_query && precedes_name {
        out.extend(select_all().map(|token| TokenWithSpan { span, ..token }));
        return false;
    }
    // `trim(leading from x)` and `trim(from x)` remove spaces.
    let in_trim = significant(out).rev().take(3).position(|(_, t)| is_any(t, &["TRIM"]));
    let lacks_characters = in_trim == Some(1) && *last == Token::LParen
        || in_trim == Some(2) && is_any(last, &["BOTH", "LEADING", "TRAILING"]);
    if is_any(token, &["FROM"]) && lacks_characters {
        out.push(TokenWithSpan::wrap(Token::SingleQuotedString(" ".into())));
        return true;
    }
    if is_any(token, &["ONLY"]) && is_any(last, &["FROM", "JOIN"]) && precedes_name {
        return false;
    }
    match token {
        Token::Word(word) if is_name => word.keyword = Keyword::NoKeyword,
        Token::EscapedStringLiteral(text) | Token::UnicodeStringLiteral(text) => {
            *token = Token::SingleQuotedString(std::mem::take(text))
        }
        Token::DollarQuotedString(text) => {
            *token = Token::SingleQuotedString(std::mem::take(&mut text.value))
        }
        Token::Lt | Token::Gt => {
            if let Some(at) = suffix(out, "USING") {
                out.truncate(at);
                *token = Token::make_keyword(if *token == Token::Lt { "ASC" } else { "DESC" });
            }
        }
        _ => {}
    }
    true
}

fn select_all() -> [TokenWithSpan; 3] {
    [Token::make_keyword("SELECT"), Token::Mul, Token::make_keyword("FROM")]
        .map(TokenWithSpan::wrap)
}

/// Returns whether the parenthesis at `start` is followed by a keyword.
fn opens(tokens: &[TokenWithSpan], start: usize, keyword: &str) -> bool {
    significant(tokens.get(start..).unwrap_or_default())
        .nth(1)
        .is_some_and(|(_, t)| is_any(t, &[keyword]))
}

/// Makes the list in `= ANY (VALUES …)` a subquery.
fn enclose_values(tokens: &mut Vec<TokenWithSpan>, start: usize) {
    if opens(tokens, start, "VALUES")
        && ["ALL", "ANY", "SOME"].iter().any(|word| suffix(&tokens[..start], word).is_some())
    {
        tokens.splice(
            start..start,
            [TokenWithSpan::wrap(Token::LParen)].into_iter().chain(select_all()),
        );
        tokens.push(TokenWithSpan::wrap(Token::RParen));
    }
}

/// Keeps the parser from reading the list in `IN ((SELECT …), …)` as a subquery.
fn enclose_first_item(tokens: &mut Vec<TokenWithSpan>, start: usize) {
    if !matches!(significant(tokens).next_back(), Some((_, Token::RParen)))
        || !opens(tokens, start, "SELECT")
    {
        return;
    }
    let before: Vec<_> = significant(&tokens[..start]).rev().take(2).collect();
    if matches!(before[..], [(_, Token::LParen), (_, word)] if is_any(word, &["IN"])) {
        tokens.splice(
            start..start,
            [Token::make_keyword("coalesce"), Token::LParen].map(TokenWithSpan::wrap),
        );
        tokens.push(TokenWithSpan::wrap(Token::RParen));
    }
}

/// Replaces `OPERATOR(pg_catalog.=` with `=`. Returns whether it did.
fn unwrap_operator(tokens: &mut Vec<TokenWithSpan>, start: usize) -> bool {
    let Some(first) = tokens.get(..start).and_then(|before| suffix(before, "OPERATOR")) else {
        return false;
    };
    let sign = significant(tokens)
        .next_back()
        .filter(|(at, t)| *at > start && !matches!(t, Token::Word(_)));
    let Some((at, _)) = sign else { return false };
    tokens.drain(first..at);
    true
}

/// Returns the tokens other than whitespace and comments, with their positions.
fn significant(tokens: &[TokenWithSpan]) -> impl DoubleEndedIterator<Item = (usize, &Token)> {
    tokens.iter().map(|t| &t.token).enumerate().filter(|(_, t)| !matches!(t, Token::Whitespace(_)))
}

fn is_any(token: &Token, keywords: &[&str]) -> bool {
    keywords.iter().any(|keyword| is_keyword(token, keyword))
}

/// Returns the position of the keywords if the tokens end with them.
fn suffix(tokens: &[TokenWithSpan], keywords: &str) -> Option<usize> {
    let mut rest = significant(tokens);
    keywords.rsplit(' ').try_fold(0, |_, keyword| {
        rest.next_back().filter(|(_, token)| is_any(token, &[keyword])).map(|(at, _)| at)
    })
}

/// Returns whether the tokens end with `WITH name [(columns)]` or `, name [(columns)]`.
fn follows_query_name(tokens: &[TokenWithSpan]) -> bool {
    let mut rest = significant(tokens).rev().map(|(_, token)| token).peekable();
    if rest.next_if_eq(&&Token::RParen).is_some() {
        rest.find(|token| **token == Token::LParen);
    }
    rest.nth(1).is_some_and(|t| *t == Token::Comma || is_any(t, &["WITH", "RECURSIVE"]))
}

fn ends_with_operand(tokens: &[TokenWithSpan]) -> bool {
    const BEFORE_NAMES: [&str; 18] = [
        "ALL", "AND", "AS", "BETWEEN", "BY", "CASE", "DISTINCT", "ELSE", "FROM", "HAVING", "JOIN",
        "NOT", "ON", "OR", "SELECT", "THEN", "WHEN", "WHERE",
    ];
    significant(tokens).next_back().is_some_and(|(_, last)| match last {
        Token::Word(_) => !is_any(last, &BEFORE_NAMES),
        Token::Placeholder(_) => true,
        _ => matches!(
            last,
            Token::RParen | Token::RBracket | Token::Number(..) | Token::SingleQuotedString(_)
        ),
    })
}

/// Makes the last word of `OVER (account` a name, although it is a keyword of some dialect.
fn accept_window_name(tokens: &mut [TokenWithSpan]) {
    let last: Vec<_> = significant(tokens).rev().take(3).collect();
    let [(at, _), (_, Token::LParen), (_, before)] = last[..] else { return };
    if is_any(before, &["OVER", "AS"])
        && !is_any(&tokens[at].token, &["SELECT"])
        && let Token::Word(word) = &mut tokens[at].token
    {
        word.keyword = Keyword::NoKeyword;
    }
}

/// Doubles the parentheses of `LIKE ALL (SELECT …)`, which the parser reads as a function call.
fn enclose_patterns(tokens: &mut Vec<TokenWithSpan>, start: usize) {
    let forms = ["LIKE ALL", "ILIKE ALL", "LIKE SOME", "ILIKE SOME"];
    let first = significant(&tokens[start..]).nth(1);
    if first.is_some_and(|(_, token)| is_any(token, &["SELECT", "WITH"]))
        && forms.iter().any(|form| suffix(&tokens[..start], form).is_some())
    {
        tokens.insert(start, TokenWithSpan::wrap(Token::LParen));
        tokens.push(TokenWithSpan::wrap(Token::RParen));
    }
}

/// Removes the cast in `'1 day'::interval PRECEDING`. The sort key determines the offset's type.
fn drop_offset_cast(tokens: &mut Vec<TokenWithSpan>) {
    let last: Vec<_> = significant(tokens).rev().take(3).collect();
    if let [(_, Token::Word(_)), (at, Token::DoubleColon), (_, offset)] = last[..]
        && matches!(
            offset,
            Token::Number(..) | Token::Placeholder(_) | Token::SingleQuotedString(_)
        )
    {
        tokens.truncate(at);
    }
}

/// Replaces the EXCLUDE clause of the window that begins at `start` with a constant partition key.
fn move_exclusion(tokens: &mut Vec<TokenWithSpan>, start: usize) {
    let clause = |keywords: &str| {
        let at = suffix(tokens, keywords)?;
        let (_, bound) = significant(&tokens[..at]).next_back()?;
        is_any(bound, &["PRECEDING", "FOLLOWING", "ROW"]).then_some(at)
    };
    let parsed = Exclusion::ALL.into_iter().find_map(|e| Some((e, clause(e.clause())?)));
    let Some((exclusion, end)) = parsed else { return };
    tokens.truncate(end);
    let first = significant(&tokens[start..])
        .find(|(_, token)| is_any(token, &["BY", "ORDER", "ROWS", "RANGE", "GROUPS"]))
        .map(|(at, token)| (start + at, is_any(token, &["BY"])));
    let Some((at, is_partitioned)) = first else { return };
    // The planner discards a literal key unless it is in parentheses.
    let mut key =
        vec![Token::LParen, Token::SingleQuotedString(exclusion.clause().into()), Token::RParen];
    if is_partitioned {
        key.push(Token::Comma);
    } else {
        key.splice(0..0, ["PARTITION", "BY"].map(Token::make_keyword));
    }
    let at = at + usize::from(is_partitioned);
    tokens.splice(at..at, key.into_iter().map(TokenWithSpan::wrap));
}

/// Completes the operator in `doc@>'{}'` or `doc#>'{a}'`, whose first sign was read into the name.
fn split_operator(token: &mut Token, out: &mut [TokenWithSpan], next: &Token) {
    let Some(Token::Word(name)) = out.last_mut().map(|last| &mut last.token) else { return };
    // `part#>5` compares the column `part#`.
    let has_path = is_any(next, &["ARRAY"])
        || matches!(next, Token::Placeholder(_))
        || matches!(next, Token::SingleQuotedString(path) if path.starts_with('{'));
    *token = match (name.value.chars().next_back(), &*token) {
        _ if name.quote_style.is_some() => return,
        (Some('@'), Token::Gt) => Token::AtArrow,
        (Some('#'), Token::Gt) if has_path => Token::HashArrow,
        (Some('#'), Token::Minus) if has_path => Token::HashMinus,
        (Some('#'), Token::ShiftRight) => Token::HashLongArrow,
        _ => return,
    };
    name.value.pop();
    if let Token::Word(word) = Token::make_keyword(&name.value) {
        *name = word;
    }
}
