//! Session options as PostgreSQL clients write and read them.

use lakewright_flight::{Options, SqlSession};
use lakewright_query::{setting, POSTGRES_VERSION};

use crate::error::Result;

/// Sets an option, accepting the spellings that drivers use.
pub(crate) fn set_option(
    options: &mut Options,
    catalog: &str,
    name: &str,
    value: Option<&str>,
) -> Result<()> {
    let value = value.map(|value| match (name, value.trim_matches('\'').to_uppercase().as_str()) {
        // `SQL_ASCII` requests no conversion.
        ("client_encoding", "UTF8" | "UTF-8" | "UNICODE" | "SQL_ASCII") => "UTF8".to_owned(),
        // A POSIX offset is positive west of Greenwich.
        ("timezone", zone) => match zone.split_at_checked(4) {
            Some(("GMT+" | "UTC+", offset)) => format!("-{offset}"),
            Some(("GMT-" | "UTC-", offset)) => format!("+{offset}"),
            _ => value.to_owned(),
        },
        _ => value.to_owned(),
    });
    Ok(options.set(catalog, name, value.as_deref())?)
}

/// Returns an option's value or default.
pub(super) fn current(session: &SqlSession, name: &str) -> String {
    let value = session.options().get(&session.user().slug, name);
    value.unwrap_or_else(|| setting(name).map_or("", |known| known.default).to_owned())
}

/// Returns the values for `ParameterStatus` messages.
pub(super) fn reported(session: &SqlSession) -> Vec<(&'static str, String)> {
    let zone = current(session, "timezone");
    let zone = match zone.split_at_checked(1) {
        Some(("+", offset)) => format!("<{zone}>-{offset}"),
        Some(("-", offset)) => format!("<{zone}>+{offset}"),
        _ => zone,
    };
    let fixed = [
        ("client_encoding", "UTF8"),
        ("DateStyle", "ISO, MDY"),
        ("default_transaction_read_only", "on"),
        ("in_hot_standby", "off"),
        ("integer_datetimes", "on"),
        ("IntervalStyle", "postgres"),
        ("is_superuser", "off"),
        ("server_encoding", "UTF8"),
        ("server_version", POSTGRES_VERSION),
        ("session_authorization", session.user().principal.as_str()),
        ("standard_conforming_strings", "on"),
    ];
    let changing = [("application_name", current(session, "application_name")), ("TimeZone", zone)];
    fixed.into_iter().map(|(name, value)| (name, value.to_owned())).chain(changing).collect()
}
