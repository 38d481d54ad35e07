//! The statements of the editor's text, which run in one session.

use sqlparser::dialect::PostgreSqlDialect;
use sqlparser::tokenizer::{Location, Token, Tokenizer, Whitespace};

use super::Query;
use crate::web::backend::Flight;
use crate::web::{Context, Error, Result};

/// Maximum statements in one run.
const MAX_STATEMENTS: usize = 100;

#[derive(Default)]
struct Statement {
    text: String,
    /// The first two words, in lower case.
    words: Vec<String>,
    /// The first position of the cursor that selects it.
    start: Option<Location>,
    /// The length of the space and comments that the text begins with.
    blank_bytes: usize,
}

impl Statement {
    fn is_setting(&self) -> bool {
        self.words.first().is_some_and(|word| word == "set" || word == "reset")
    }
}

pub(crate) struct Script {
    before: Vec<Statement>,
    last: Statement,
}

impl Script {
    pub fn parse(sql: &str) -> Result<Self> {
        let mut before = split(sql);
        if before.len() > MAX_STATEMENTS {
            return Err(Error::invalid(format!("run at most {MAX_STATEMENTS} statements at once")));
        }
        let last = before.pop().ok_or_else(|| Error::invalid("enter a statement to run"))?;
        Ok(Self { before, last })
    }

    /// Returns the text of the statement at the cursor, after the settings that precede it.
    pub fn text_at(sql: &str, line: u64, column: u64) -> String {
        let mut before = split(sql);
        let cursor = Some(Location::new(line, column));
        before.truncate(before.partition_point(|s| s.start <= cursor).max(1));
        before
            .pop()
            .map(|last| Self { before, last }.repeatable().trim().to_owned())
            .unwrap_or_default()
    }

    /// Returns a copy that cannot change anything, for a script that another user wrote.
    pub fn read_only(&self) -> Result<Self> {
        let is_query = self.last.words.first().is_some_and(|word| {
            matches!(word.as_str(), "select" | "with" | "table" | "from" | "values")
        });
        if !is_query || !self.before.iter().all(Statement::is_setting) {
            return Err(Error::invalid("only a query, with any settings before it, can be saved"));
        }
        let text = self.last.text.to_lowercase();
        if ["pg_cancel_backend", "pg_terminate_backend"].iter().any(|name| text.contains(name)) {
            return Err(Error::invalid("a saved query cannot cancel other queries"));
        }
        // Dialects disagree about comments, so none may precede the word that was checked.
        let bare = |s: &Statement| Statement {
            text: s.text[s.blank_bytes..].to_owned(),
            ..Statement::default()
        };
        Ok(Self { before: self.before.iter().map(bare).collect(), last: bare(&self.last) })
    }

    /// Runs all statements but the last, and plans that one.
    pub async fn start(&self, cx: &Context) -> Result<Query> {
        Ok(self.start_in(cx.flight()?).await?.read_by(cx))
    }

    /// Like [`Self::start`], for a result that the access log records as an export.
    pub async fn export(&self, cx: &Context) -> Result<Query> {
        let mut session = cx.flight()?;
        session.set_header("lakewright-export", "csv");
        self.start_in(session).await
    }

    async fn start_in(&self, session: Flight) -> Result<Query> {
        let mut notices = Vec::new();
        for (at, statement) in self.before.iter().enumerate() {
            let run = async { Query::plan(session.clone(), &statement.text).await?.fetch(0).await };
            let result = run.await.map_err(|mut e| {
                e.message = format!("statement {}: {}", at + 1, e.message);
                e
            })?;
            // The notices of a query concern a result that is not shown.
            if result.schema.fields().is_empty() {
                notices.extend(result.passport.notices);
            }
        }
        let mut last = Query::plan(session, &self.last.text).await?;
        notices.append(&mut last.passport.notices);
        last.passport.notices = notices;
        Ok(last)
    }

    /// Returns the statements that reproduce the result without changing a view again.
    pub fn repeatable(&self) -> String {
        let kept = self.before.iter().filter(|s| s.is_setting()).chain([&self.last]);
        // A statement can end in a line comment.
        kept.map(|s| s.text.as_str()).collect::<Vec<_>>().join("\n;")
    }

    /// Returns the last statement if it is a query with the same result in a default session.
    pub fn traceable(&self) -> Option<&str> {
        let is_neutral = |s: &Statement| {
            !s.is_setting()
                || s.words
                    .get(1)
                    .is_some_and(|name| name.starts_with("require_") || name == "statement_timeout")
        };
        let is_query =
            matches!(self.last.words.first()?.as_str(), "select" | "with" | "table" | "from");
        (is_query && self.before.iter().all(is_neutral)).then_some(self.last.text.as_str())
    }

    pub fn alters_table(&self) -> bool {
        self.before
            .iter()
            .chain([&self.last])
            .any(|statement| statement.words == ["alter", "table"])
    }

    pub fn ends_with_setting(&self) -> bool {
        self.last.is_setting()
    }
}

/// Returns a statement without its semicolon and the comments after that, if it is the only one.
pub fn only_statement(sql: &str) -> Option<String> {
    let mut all = split(sql);
    all.pop().filter(|_| all.is_empty()).map(|only| only.text)
}

fn split(sql: &str) -> Vec<Statement> {
    let Ok(tokens) = Tokenizer::new(&PostgreSqlDialect {}, sql).tokenize_with_location() else {
        // The engine reports the syntax error.
        return vec![Statement { text: sql.to_owned(), ..Statement::default() }];
    };
    let mut all = Vec::new();
    let mut current = Statement::default();
    let mut is_blank = true;
    let mut chars = sql.chars();
    let mut at = Location::new(1, 1);
    let mut previous_end = Location::empty();
    for token in tokens {
        // Indentation and comments belong to the next statement, except on the previous one's line.
        let Location { line, column } = token.span.start;
        current.start = current.start.or(match &token.token {
            Token::Whitespace(Whitespace::Space | Whitespace::Tab | Whitespace::Newline) => None,
            _ if line > previous_end.line => Some(Location::new(line, 1)),
            Token::Whitespace(_) => None,
            _ => Some(Location::new(line, column.max(previous_end.column + 1))),
        });
        while at < token.span.end {
            let Some(c) = chars.next() else { break };
            current.text.push(c);
            at = match c {
                '\n' => Location::new(at.line + 1, 1),
                _ => Location::new(at.line, at.column + 1),
            };
        }
        match token.token {
            Token::Whitespace(_) if is_blank => current.blank_bytes = current.text.len(),
            Token::Whitespace(_) => {}
            Token::SemiColon => {
                current.text.pop();
                previous_end = at;
                all.extend((!is_blank).then_some(current));
                current = Statement::default();
                is_blank = true;
            }
            Token::Word(word) if current.words.len() < 2 => {
                current.words.push(word.value.to_lowercase());
                is_blank = false;
            }
            _ => is_blank = false,
        }
    }
    all.extend((!is_blank).then_some(current));
    all
}
