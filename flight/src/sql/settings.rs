//! Statements that are not queries: `SET`, `RESET`, `SHOW`, `BEGIN`, `COMMIT`, deferred
//! `DROP TABLE` and changes to views.

use std::sync::Arc;

use arrow_array::RecordBatch;
use arrow_schema::{Schema, SchemaRef};
use lakewright_proto::{invalid, Error};
use lakewright_query::views::ViewStatement;
use tonic::metadata::{Ascii, MetadataValue};

use crate::session::options::{self, is_custom, Options, ISOLATION, NAMES, READ_ONLY};
use crate::session::store::Caller;
use crate::session::transaction::Modes;
use crate::state::FlightState;

/// A session statement.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Setting {
    /// `SET name = value`, or `None` for `RESET name` and `SET name = NONE`.
    Set(String, Option<String>),
    /// `SHOW name`.
    Show(String),
    /// `RESET ALL`, `DISCARD ALL`.
    Reset,
    /// `BEGIN`.
    Begin(Modes),
    /// `SET TRANSACTION`.
    Transaction(Modes),
    /// `SET SESSION CHARACTERISTICS` with more than one effect, as names and values.
    Several(Vec<(String, Option<String>)>),
    /// `COMMIT`, `ROLLBACK`.
    End,
    /// `DROP TABLE name`, deferred until a replacement is ingested.
    Drop(String),
    /// `CREATE VIEW` and related statements.
    View(ViewStatement),
}

impl Setting {
    /// Returns the result's columns. JDBC treats a statement without columns as an update.
    pub(crate) fn schema(&self) -> SchemaRef {
        match self {
            Self::View(_) => Arc::new(Schema::empty()),
            _ => options::schema(),
        }
    }

    /// Returns the result of the executed statement.
    pub(crate) fn result(&self, caller: &Caller) -> Result<RecordBatch, Error> {
        match self {
            Self::View(_) => Ok(RecordBatch::new_empty(self.schema())),
            _ => options::result_batch(&caller.state.options(), &caller.slug, self.name()),
        }
    }

    /// Returns the option name, if any.
    pub(crate) fn name(&self) -> Option<&str> {
        match self {
            Self::Set(name, _) | Self::Show(name) => Some(name),
            _ => None,
        }
    }
}

/// The outcome of a statement that is not a query.
pub(crate) struct Applied {
    pub(crate) cookie: Option<MetadataValue<Ascii>>,
    pub(crate) notices: Vec<String>,
}

impl FlightState {
    /// Executes a session statement and returns a session cookie if it sets options.
    pub(crate) async fn apply_setting(
        &self,
        caller: &Caller,
        setting: &Setting,
    ) -> Result<Applied, Error> {
        let notices = self.change_session(caller, setting).await?;
        let cookie = match setting {
            Setting::Show(_) | Setting::View(_) | Setting::Drop(_) => None,
            _ => self.sessions.keep(caller),
        };
        Ok(Applied { cookie, notices })
    }

    /// Executes a session statement, and returns its notices.
    pub(crate) async fn change_session(
        &self,
        caller: &Caller,
        setting: &Setting,
    ) -> Result<Vec<String>, Error> {
        let (state, options) = (&caller.state, caller.state.options());
        match setting {
            Setting::Show(_) => {}
            Setting::Set(name, value) => {
                state.change(|o| o.set(&caller.slug, name, value.as_deref()))?;
                let notice = lakewright_query::setting_notice(name, value.as_deref());
                return Ok(Vec::from_iter(notice.map(str::to_owned)));
            }
            Setting::Reset => state.restore(Options::default()),
            Setting::Several(all) => state.change(|o| {
                all.iter().try_for_each(|(name, value)| o.set(&caller.slug, name, value.as_deref()))
            })?,
            Setting::Begin(modes) => self.set_modes(state, *modes).await?,
            Setting::Transaction(modes) if options.transaction || modes.snapshot.is_some() => {
                self.set_modes(state, *modes).await?
            }
            Setting::Transaction(_) => {}
            Setting::End => {
                state.transact(None, None);
                state.dropped.lock().end()?;
            }
            Setting::View(view) => return self.change_view(caller, view).await,
            Setting::Drop(table) => self.drop_table(caller, table)?,
        }
        Ok(Vec::new())
    }
}

/// Parses a session statement. Returns `None` for other SQL.
pub fn setting(sql: &str) -> Result<Option<Setting>, Error> {
    let text =
        strip_leading_comments(sql).trim_end_matches(|c: char| c == ';' || c.is_whitespace());
    let (verb, rest) = text.split_once(|c: char| c.is_whitespace()).unwrap_or((text, ""));
    let rest = rest.trim();
    Ok(match verb.to_ascii_lowercase().as_str() {
        "set" => Some(set(rest)?),
        "reset" => Some(reset(rest)),
        "drop" if strip_word(rest, "table").is_some() => {
            strip_word(rest, "table").and_then(table_of_silver).map(Setting::Drop)
        }
        "create" | "drop" | "refresh" | "alter" | "grant" | "revoke" => {
            ViewStatement::parse(sql)?.map(Setting::View)
        }
        "discard" if rest.eq_ignore_ascii_case("all") => Some(Setting::Reset),
        "show" if NAMES.contains(&name(rest).as_str()) && !is_postgres(&name(rest)) => {
            Some(Setting::Show(name(rest)))
        }
        "show" if is_custom(&name(rest)) => Some(Setting::Show(name(rest))),
        "begin" => Some(Setting::Begin(modes(
            strip_word(rest, "work").or_else(|| strip_word(rest, "transaction")).unwrap_or(rest),
        )?)),
        "start" => match strip_word(rest, "transaction") {
            Some(rest) => Some(Setting::Begin(modes(rest)?)),
            None => None,
        },
        "commit" | "rollback" | "abort" | "end" => {
            let words = rest.to_ascii_lowercase();
            match words.as_str() {
                "" | "work" | "transaction" => Some(Setting::End),
                _ => {
                    return Err(invalid(format!(
                        "savepoints and chained transactions are not supported; use plain {verb}"
                    )))
                }
            }
        }
        _ => None,
    })
}

fn name(text: &str) -> String {
    text.trim().replace('"', "").to_ascii_lowercase()
}

/// Parses an optionally quoted `name` or `silver.name`.
fn table_of_silver(text: &str) -> Option<String> {
    let part = |text: &str| match text.strip_prefix('"').and_then(|t| t.strip_suffix('"')) {
        Some(quoted) => quoted.to_owned(),
        None => text.to_ascii_lowercase(),
    };
    let (schema, table) = text.split_once('.').unwrap_or(("silver", text));
    let is_name = |name: &String| name.chars().all(|c| c.is_alphanumeric() || c == '_');
    Some(part(table)).filter(|name| is_name(name) && part(schema) == "silver")
}

fn is_postgres(name: &str) -> bool {
    lakewright_query::setting(name).is_some() || is_custom(name)
}

fn reset(rest: &str) -> Setting {
    match name(rest).as_str() {
        "all" => Setting::Reset,
        "time zone" => Setting::Set("timezone".to_owned(), None),
        other => Setting::Set(other.to_owned(), None),
    }
}

fn set(rest: &str) -> Result<Setting, Error> {
    let bad =
        || invalid(format!("expected SET name = value; session options are {}", NAMES.join(", ")));
    if let Some(rest) = strip_word(rest, "session characteristics as transaction") {
        let Modes { is_repeatable, is_read_only, .. } = modes(rest)?;
        let level = is_repeatable
            .map(|one| (ISOLATION, if one { "repeatable read" } else { "read committed" }));
        let access = is_read_only.map(|is_on| (READ_ONLY, if is_on { "on" } else { "off" }));
        let all = level.into_iter().chain(access);
        let all: Vec<_> =
            all.map(|(name, value)| (name.to_owned(), Some(value.to_owned()))).collect();
        return Ok(match all.as_slice() {
            [(name, value)] => Setting::Set(name.clone(), value.clone()),
            _ => Setting::Several(all),
        });
    }
    if let Some(id) = strip_word(rest, "transaction snapshot") {
        let version = id
            .trim_matches('\'')
            .parse()
            .map_err(|_| invalid(format!("invalid snapshot identifier {id}")))?;
        return Ok(Setting::Transaction(Modes { snapshot: Some(version), ..Modes::default() }));
    }
    if let Some(rest) = strip_word(rest, "transaction") {
        return Ok(Setting::Transaction(modes(rest)?));
    }
    let rest = ["session", "local"].iter().find_map(|w| strip_word(rest, w)).unwrap_or(rest);
    if let Some(value) = strip_word(rest, "time zone") {
        let (kind, value) = strip_word(value, "interval").map_or(("", value), |v| ("INTERVAL ", v));
        // Ignore an interval's field qualifier, such as HOUR TO MINUTE.
        let value = value
            .strip_prefix('\'')
            .and_then(|v| v.split_once('\''))
            .map_or(value.trim_matches('"'), |(inner, _)| inner);
        let is_own = ["local", "default"].iter().any(|w| value.eq_ignore_ascii_case(w));
        return if value.is_empty() {
            Err(bad())
        } else {
            Ok(Setting::Set("timezone".to_owned(), (!is_own).then(|| format!("{kind}{value}"))))
        };
    }
    for (word, option) in [("names", "client_encoding"), ("schema", "schema")] {
        if let Some(value) = strip_word(rest, word).filter(|v| v.starts_with('\'')) {
            return Ok(Setting::Set(option.to_owned(), literal(value, option).ok_or_else(bad)?));
        }
    }
    let (n, v) = match rest.split_once('=') {
        Some(pair) => pair,
        None => rest
            .split_once(|c: char| c.is_whitespace())
            .and_then(|(n, v)| Some((n, strip_word(v.trim(), "to")?)))
            .ok_or_else(bad)?,
    };
    let name = name(n);
    let value = literal(v.trim(), &name).ok_or_else(bad)?;
    Ok(Setting::Set(name, value))
}

/// Strips leading keywords, ignoring case.
fn strip_word<'a>(text: &'a str, words: &str) -> Option<&'a str> {
    let mut rest = text;
    for word in words.split(' ') {
        let head = rest.get(..word.len())?;
        let after = &rest[word.len()..];
        if !head.eq_ignore_ascii_case(word)
            || after.starts_with(|c: char| c.is_alphanumeric() || c == '_')
        {
            return None;
        }
        rest = after.trim_start();
    }
    Some(rest)
}

fn modes(text: &str) -> Result<Modes, Error> {
    let mut modes = Modes::default();
    for mode in text.split(',') {
        let mut rest = mode.trim();
        while !rest.is_empty() {
            let level = |one| Modes { is_repeatable: Some(one), ..modes };
            let known = [
                ("isolation level repeatable read", level(true)),
                ("isolation level serializable", level(true)),
                ("isolation level snapshot", level(true)),
                ("isolation level read committed", level(false)),
                ("isolation level read uncommitted", level(false)),
                ("read only", Modes { is_read_only: Some(true), ..modes }),
                ("read write", Modes { is_read_only: Some(false), ..modes }),
                ("not deferrable", modes),
                ("deferrable", modes),
            ];
            let found =
                known.into_iter().find_map(|(words, new)| Some((strip_word(rest, words)?, new)));
            (rest, modes) =
                found.ok_or_else(|| invalid(format!("invalid transaction mode {rest:?}")))?;
        }
    }
    Ok(modes)
}

/// Unquotes a value. `NONE`, `NULL`, `OFF` and `DEFAULT` reset an option; only `DEFAULT` resets a
/// PostgreSQL setting.
fn literal(v: &str, name: &str) -> Option<Option<String>> {
    // The names in a search path are quoted individually.
    if name == "search_path" && !v.is_empty() && !v.contains(';') {
        return Some((!v.eq_ignore_ascii_case("default")).then(|| v.to_owned()));
    }
    if let Some(inner) = v.strip_prefix('\'') {
        return Some(Some(inner.strip_suffix('\'')?.replace("''", "'")));
    }
    if v.is_empty() || v.contains(['\'', ';']) {
        return None;
    }
    let words: &[&str] =
        if is_postgres(name) { &["default"] } else { &["none", "null", "off", "default"] };
    let unset = words.iter().any(|w| v.eq_ignore_ascii_case(w));
    Some((!unset).then(|| v.trim_matches('"').to_owned()))
}

/// Strips leading comments.
fn strip_leading_comments(sql: &str) -> &str {
    let mut rest = sql.trim_start();
    loop {
        let after = if rest.starts_with("--") {
            rest.split_once('\n').map_or("", |(_, r)| r)
        } else if rest.starts_with("/*") {
            rest.split_once("*/").map_or("", |(_, r)| r)
        } else {
            return rest;
        };
        rest = after.trim_start();
    }
}

#[cfg(test)]
mod tests {
    //! Tests of session statement parsing.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn set(name: &str, value: &str) -> Option<Setting> {
        Some(Setting::Set(name.into(), Some(value.into())))
    }

    fn reset(name: &str) -> Option<Setting> {
        Some(Setting::Set(name.into(), None))
    }

    #[test]
    fn parses_set_reset_and_show() {
        for (sql, expected) in [
            ("SET require_quality = 0.98", set("require_quality", "0.98")),
            ("  set Require_Freshness to '1h' ; ", set("require_freshness", "1h")),
            ("-- guard\n/* x */ SET SESSION schema = gold", set("schema", "gold")),
            ("SET SCHEMA 'gold'", set("schema", "gold")),
            ("SET require_quality = NONE", reset("require_quality")),
            ("RESET require_quality;", reset("require_quality")),
            ("SHOW require_freshness", Some(Setting::Show("require_freshness".into()))),
            ("SHOW TABLES", None),
            ("SHOW timezone", None),
            ("SELECT 'SET x = 1'", None),
            ("", None),
        ] {
            assert_eq!(setting(sql).unwrap(), expected, "{sql}");
        }
        assert!(setting("SET require_quality").is_err());
        assert!(setting("SET a = 1; DROP TABLE b").is_err());
    }

    #[test]
    fn parses_postgres_driver_settings() {
        for (sql, expected) in [
            ("SET TIME ZONE 'Europe/Berlin'", set("timezone", "Europe/Berlin")),
            ("set session time zone -5", set("timezone", "-5")),
            ("SET TIME ZONE INTERVAL '+02:00' HOUR TO MINUTE", set("timezone", "INTERVAL +02:00")),
            ("SET TIMEZONE TO 'UTC'", set("timezone", "UTC")),
            ("SET TIME ZONE LOCAL", reset("timezone")),
            ("SET TIME ZONE DEFAULT", reset("timezone")),
            ("RESET TIME ZONE", reset("timezone")),
            ("SET NAMES 'utf8'", set("client_encoding", "utf8")),
            (
                "SET application_name = 'DBeaver 25.1 - Main <acme>'",
                set("application_name", "DBeaver 25.1 - Main <acme>"),
            ),
            ("SET search_path TO \"$user\", silver", set("search_path", "\"$user\", silver")),
            ("SET jit = off", set("jit", "off")),
            (
                "SET SESSION CHARACTERISTICS AS TRANSACTION READ ONLY",
                set("default_transaction_read_only", "on"),
            ),
            (
                "SET SESSION CHARACTERISTICS AS TRANSACTION ISOLATION LEVEL READ COMMITTED",
                set("default_transaction_isolation", "read committed"),
            ),
            ("RESET ALL", Some(Setting::Reset)),
            ("DISCARD ALL", Some(Setting::Reset)),
        ] {
            assert_eq!(setting(sql).unwrap(), expected, "{sql}");
        }
    }

    #[test]
    fn transactions_begin_and_end() {
        let read_only =
            |is_repeatable| Modes { is_repeatable, is_read_only: Some(true), snapshot: None };
        for (sql, expected) in [
            ("BEGIN", Some(Setting::Begin(Modes::default()))),
            ("begin work;", Some(Setting::Begin(Modes::default()))),
            (
                "BEGIN TRANSACTION ISOLATION LEVEL REPEATABLE READ, READ ONLY",
                Some(Setting::Begin(read_only(Some(true)))),
            ),
            (
                "START TRANSACTION READ ONLY ISOLATION LEVEL READ COMMITTED",
                Some(Setting::Begin(read_only(Some(false)))),
            ),
            ("SET TRANSACTION READ ONLY", Some(Setting::Transaction(read_only(None)))),
            ("COMMIT", Some(Setting::End)),
            ("ROLLBACK TRANSACTION", Some(Setting::End)),
            ("END;", Some(Setting::End)),
            ("start the engine", None),
        ] {
            assert_eq!(setting(sql).unwrap(), expected, "{sql}");
        }
        for sql in ["BEGIN SELECT 1", "ROLLBACK TO SAVEPOINT a", "BEGIN ISOLATION LEVEL CHAOS"] {
            assert!(setting(sql).is_err(), "{sql}");
        }
    }
}
