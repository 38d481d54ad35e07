//! Parses the options and transaction modes in `SET`, `RESET`, `SHOW` and `BEGIN`.

use lakewright_proto::{Error, invalid};
use lakewright_query::Level;

use super::options::{ISOLATION, NAMES, READ_ONLY, is_custom};
use super::transaction::Modes;

/// A new value of an option.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Assignment {
    /// The option.
    pub name: String,
    /// `None` selects the default.
    pub value: Option<String>,
    /// Whether it ends with the transaction.
    pub is_local: bool,
}

impl Assignment {
    pub(super) fn new(name: &str, value: Option<String>) -> Self {
        Self { name: name.to_owned(), value, is_local: false }
    }
}

fn name(text: &str) -> String {
    text.trim().replace('"', "").to_ascii_lowercase()
}

fn is_postgres(name: &str) -> bool {
    lakewright_query::setting(name).is_some() || is_custom(name)
}

/// Returns the option after `SHOW`, unless the engine shows it.
pub(super) fn shown(rest: &str) -> Option<String> {
    Some(name(rest)).filter(|setting_name| {
        is_custom(setting_name)
            || NAMES.contains(&setting_name.as_str()) && !is_postgres(setting_name)
    })
}

pub(super) fn reset(rest: &str) -> Assignment {
    match name(rest).as_str() {
        "time zone" => Assignment::new("timezone", None),
        other => Assignment::new(other, None),
    }
}

pub(super) fn set(rest: &str) -> Result<Vec<Assignment>, Error> {
    if let Some(rest) = strip_word(rest, "session characteristics as transaction") {
        let Modes { level, is_read_only, .. } = modes(rest)?;
        let level = level.map(|level| (ISOLATION, level.name()));
        let access = is_read_only.map(|is_on| (READ_ONLY, if is_on { "on" } else { "off" }));
        let all = level.into_iter().chain(access);
        return Ok(all
            .map(|(name, value)| Assignment::new(name, Some(value.to_owned())))
            .collect());
    }
    let local = strip_word(rest, "local");
    let parsed = assignment(local.or_else(|| strip_word(rest, "session")).unwrap_or(rest))?;
    Ok(vec![Assignment { is_local: local.is_some(), ..parsed }])
}

fn assignment(rest: &str) -> Result<Assignment, Error> {
    let bad =
        || invalid(format!("expected SET name = value; session options are {}", NAMES.join(", ")));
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
            Ok(Assignment::new("timezone", (!is_own).then(|| format!("{kind}{value}"))))
        };
    }
    for (word, option) in [("names", "client_encoding"), ("schema", "schema")] {
        if let Some(value) = strip_word(rest, word).filter(|v| v.starts_with('\'')) {
            return Ok(Assignment::new(option, literal(value, option).ok_or_else(bad)?));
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
    Ok(Assignment::new(&name, value))
}

/// Strips leading keywords, ignoring case.
pub(crate) fn strip_word<'a>(text: &'a str, words: &str) -> Option<&'a str> {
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

pub(crate) fn modes(text: &str) -> Result<Modes, Error> {
    let mut modes = Modes::default();
    for mode in text.split(',') {
        let mut rest = mode.trim();
        while !rest.is_empty() {
            let level = |level| Modes { level: Some(level), ..modes };
            let mode_phrases = [
                ("isolation level repeatable read", level(Level::RepeatableRead)),
                ("isolation level serializable", level(Level::Serializable)),
                ("isolation level snapshot", level(Level::RepeatableRead)),
                ("isolation level read committed", level(Level::ReadCommitted)),
                ("isolation level read uncommitted", level(Level::ReadCommitted)),
                ("read only", Modes { is_read_only: Some(true), ..modes }),
                ("read write", Modes { is_read_only: Some(false), ..modes }),
                ("not deferrable", modes),
                ("deferrable", modes),
            ];
            let matched = mode_phrases
                .into_iter()
                .find_map(|(words, new)| Some((strip_word(rest, words)?, new)));
            (rest, modes) =
                matched.ok_or_else(|| invalid(format!("invalid transaction mode {rest:?}")))?;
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
