//! Parses the values of session options.

use lakewright_query::Level;

/// Returns the schemas of a search path, folding unquoted names to lower case.
pub(super) fn search_path(path: &str) -> Vec<String> {
    let names = path.split(',').map(|name| match name.trim().trim_matches('\'') {
        quoted if quoted.starts_with('"') => quoted.trim_matches('"').to_owned(),
        plain => plain.to_lowercase(),
    });
    names.collect()
}

/// Parses a time zone. POSIX offsets such as `<+02>-02` and `+02:00` count west of Greenwich.
pub(super) fn time_zone(text: &str) -> Result<Option<String>, SetOptionError> {
    let upper = text.trim().to_uppercase();
    let named = ["GMT", "UTC"].iter().find_map(|name| upper.strip_prefix(name));
    let west = upper.strip_prefix('<').and_then(|rest| Some(rest.split_once('>')?.1)).or(named);
    let west = west.or(upper.contains(':').then_some(upper.as_str()));
    let east = match (upper.strip_prefix("INTERVAL"), west.filter(|west| !west.is_empty())) {
        (Some(east), _) => east.trim_matches([' ', '\'']).to_owned(),
        (None, Some(west)) => match west.strip_prefix('-') {
            Some(amount) => format!("+{amount}"),
            None => format!("-{}", west.trim_start_matches('+')),
        },
        (None, None) => text.to_owned(),
    };
    let zone = lakewright_query::time_zone(&east).map_err(SetOptionError::Value)?;
    Ok(zone.map(|zone| zone.to_string()))
}

pub(super) fn isolation(level: &str) -> Result<Level, SetOptionError> {
    match level.to_ascii_lowercase().as_str() {
        "serializable" => Ok(Level::Serializable),
        "repeatable read" => Ok(Level::RepeatableRead),
        "read committed" | "read uncommitted" => Ok(Level::ReadCommitted),
        _ => Err(SetOptionError::Value(format!(
            "invalid isolation level {level:?}; use SERIALIZABLE, REPEATABLE READ or READ COMMITTED"
        ))),
    }
}

/// Parses a duration. A number without a unit means milliseconds.
pub(super) fn milliseconds(text: &str) -> Result<u64, SetOptionError> {
    let wrong = || {
        SetOptionError::Value(format!(
            "statement_timeout must be a number of milliseconds or a duration such as '30s', \
             not {text:?}"
        ))
    };
    let amount = text.trim().trim_end_matches(char::is_alphabetic).trim_end();
    if amount == "0" {
        return Ok(0);
    }
    text.trim().parse().or_else(|_| {
        // Zero would turn the timeout off.
        parse_duration(text).map_err(|_| wrong()).map(|us| us.unsigned_abs().div_ceil(1_000))
    })
}

pub(super) fn parse_bool(text: &str) -> Result<bool, SetOptionError> {
    match text.to_ascii_lowercase().as_str() {
        "true" | "on" | "1" => Ok(true),
        "false" | "off" | "0" | "" => Ok(false),
        _ => Err(SetOptionError::Value(format!("fresh must be true or false, not {text:?}"))),
    }
}

pub(super) fn parse_ratio(text: &str) -> Result<f64, SetOptionError> {
    let number = text.parse::<f64>().ok().filter(|q| (0.0..=1.0).contains(q));
    number.ok_or_else(|| {
        SetOptionError::Value(format!(
            "require_quality must be a number from 0 to 1 such as 0.98, not {text:?}"
        ))
    })
}

/// Parses a duration such as `90s` or `1h 30m` into microseconds.
pub(super) fn parse_duration(text: &str) -> Result<i64, SetOptionError> {
    let wrong = || {
        SetOptionError::Value(format!(
            "require_freshness must be a duration such as '90s', '15m', '1h 30m' or '2d', not \
             {text:?}"
        ))
    };
    let duration = humantime::parse_duration(&text.to_ascii_lowercase()).map_err(|_| wrong())?;
    i64::try_from(duration.as_micros()).ok().filter(|micros| *micros > 0).ok_or_else(wrong)
}

/// An error setting an option.
#[derive(Debug, PartialEq, Eq)]
pub enum SetOptionError {
    /// The option is unknown.
    Name(String),
    /// The value is invalid.
    Value(String),
}
