//! Statement splitting, backslash command parsing and completion for the SQL prompt.

use rustyline::Helper;
use rustyline::completion::Completer;
use rustyline::highlight::Highlighter;
use rustyline::hint::Hinter;
use rustyline::validate::{ValidationContext, ValidationResult, Validator};

/// A backslash command.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum Command {
    Help,
    Quit,
    /// `\d`: tables; `\d NAME`: columns.
    Describe(Option<String>),
    Schemas,
    Timing,
    Passport,
    Options,
    Unknown(String),
}

/// Parses a line as a command, or returns `None` for SQL.
pub(crate) fn command(line: &str) -> Option<Command> {
    let line = line.trim().trim_end_matches(';').trim_end();
    if matches!(line, "quit" | "exit" | "help") {
        return Some(if line == "help" { Command::Help } else { Command::Quit });
    }
    let rest = line.strip_prefix('\\')?;
    let (word, rest) = rest.split_once(char::is_whitespace).unwrap_or((rest, ""));
    let name = Some(rest.trim()).filter(|n| !n.is_empty()).map(str::to_owned);
    Some(match word {
        "?" | "h" | "help" => Command::Help,
        "q" | "quit" => Command::Quit,
        "d" | "dt" => Command::Describe(name),
        "dn" => Command::Schemas,
        "timing" => Command::Timing,
        "passport" => Command::Passport,
        "options" => Command::Options,
        other => Command::Unknown(other.to_owned()),
    })
}

/// Splits input into complete statements and the remainder after the last `;`.
pub(crate) fn statements(text: &str) -> (Vec<&str>, &str) {
    let mut statements = Vec::new();
    let mut from = 0;
    let mut at = 0;
    while let Some(c) = text[at..].chars().next() {
        let rest = &text[at..];
        at += match c {
            // An escaped quote can be treated as two adjacent strings.
            '\'' | '"' => rest[1..].find(c).map_or(rest.len(), |n| n + 2),
            '-' if rest.starts_with("--") => rest.find('\n').unwrap_or(rest.len()),
            '/' if rest.starts_with("/*") => rest.find("*/").map_or(rest.len(), |n| n + 2),
            ';' => {
                statements.push(text[from..at].trim());
                from = at + 1;
                1
            }
            c => c.len_utf8(),
        };
    }
    statements.retain(|s| !s.is_empty());
    (statements, text[from..].trim())
}

const WORDS: &[&str] = &[
    "SELECT",
    "FROM",
    "WHERE",
    "GROUP BY",
    "ORDER BY",
    "HAVING",
    "LIMIT",
    "JOIN",
    "LEFT JOIN",
    "USING",
    "DISTINCT",
    "COUNT",
    "SUM",
    "AVG",
    "MIN",
    "MAX",
    "CAST",
    "CASE",
    "WHEN",
    "THEN",
    "ELSE",
    "END",
    "WITH",
    "UNION ALL",
    "EXPLAIN",
    "SET",
    "RESET",
    "SHOW",
    "fresh",
    "require_quality",
    "require_freshness",
    "\\d",
    "\\dn",
    "\\timing",
    "\\passport",
    "\\options",
    "\\help",
    "\\quit",
];

/// A line editor helper that detects complete statements and completes names.
pub(crate) struct Input {
    names: Vec<String>,
}

impl Input {
    pub(crate) fn new(tables: Vec<String>) -> Self {
        Self { names: WORDS.iter().map(|w| (*w).to_owned()).chain(tables).collect() }
    }
}

impl Helper for Input {}
impl Highlighter for Input {}
impl Hinter for Input {
    type Hint = String;
}

impl Validator for Input {
    fn validate(&self, ctx: &mut ValidationContext<'_>) -> rustyline::Result<ValidationResult> {
        let typed = ctx.input();
        let whole = typed.trim().is_empty()
            || typed.ends_with('\n')
            || command(typed).is_some()
            || statements(typed).1.is_empty();
        Ok(if whole { ValidationResult::Valid(None) } else { ValidationResult::Incomplete })
    }
}

impl Completer for Input {
    type Candidate = String;

    fn complete(
        &self,
        line: &str,
        pos: usize,
        _: &rustyline::Context<'_>,
    ) -> rustyline::Result<(usize, Vec<String>)> {
        let before = &line[..pos];
        let start = before
            .rfind(|c: char| !(c.is_alphanumeric() || matches!(c, '_' | '.' | '\\')))
            .map_or(0, |n| n + 1);
        let word = before[start..].to_lowercase();
        let fits = |n: &&String| !word.is_empty() && n.to_lowercase().starts_with(&word);
        Ok((start, self.names.iter().filter(fits).cloned().collect()))
    }
}

#[cfg(test)]
mod tests {
    //! Tests for input parsing.

    use super::*;

    #[test]
    fn statements_end_at_semicolons_outside_strings_and_comments() {
        assert_eq!(
            statements("select 1; select ';' , \";\" -- no; \n ; rest"),
            (vec!["select 1", "select ';' , \";\" -- no;"], "rest")
        );
        assert_eq!(statements("select 'it''s;' /* ; */;"), (vec!["select 'it''s;' /* ; */"], ""));
        assert_eq!(statements("select 'open;"), (vec![], "select 'open;"));
        assert_eq!(statements(";;"), (vec![], ""));
        assert_eq!(statements("select 'Zoë'; x"), (vec!["select 'Zoë'"], "x"));
    }

    #[test]
    fn commands_begin_with_a_backslash() {
        assert_eq!(
            command(" \\d silver.opportunity; "),
            Some(Command::Describe(Some("silver.opportunity".into())))
        );
        assert_eq!(command("\\d"), Some(Command::Describe(None)));
        assert_eq!(command("\\q"), Some(Command::Quit));
        assert_eq!(command("exit;"), Some(Command::Quit));
        assert_eq!(command("\\nope"), Some(Command::Unknown("nope".into())));
        assert_eq!(command("select 1"), None);
    }
}
