//! Session options as PostgreSQL clients write and read them.

use lakewright_flight::{Options, SqlSession, SqlUser};
use lakewright_proto::Error;
use lakewright_query::{Control, POSTGRES_VERSION, posix_zone, setting};

/// Validates settings for the functions that a user's queries call.
pub(crate) struct UserControl {
    pub(crate) user: SqlUser,
}

impl Control for UserControl {
    fn check(&self, name: &str, value: Option<&str>) -> Result<String, Error> {
        let mut trial = Options::default();
        trial.set(&self.user.slug, name, value)?;
        Ok(match (name, value) {
            ("search_path" | "transaction_isolation" | "timezone", Some(value)) => value.to_owned(),
            _ => shown(&trial, &self.user.slug, name),
        })
    }
}

fn shown(options: &Options, catalog: &str, name: &str) -> String {
    match (options.get(catalog, name), setting(name)) {
        (value, Some(definition)) => {
            definition.display(value.unwrap_or_else(|| definition.default.to_owned()))
        }
        (value, None) => value.unwrap_or_default(),
    }
}

/// Returns an option's value or default.
pub(super) fn current(session: &SqlSession, name: &str) -> String {
    shown(&session.options(), &session.user().slug, name)
}

/// Returns the values for `ParameterStatus` messages.
pub(super) fn reported(session: &SqlSession) -> Vec<(&'static str, String)> {
    let options = session.options();
    let catalog = &session.user().slug;
    let fixed = [
        ("client_encoding", "UTF8"),
        ("in_hot_standby", "off"),
        ("integer_datetimes", "on"),
        ("IntervalStyle", "postgres"),
        ("is_superuser", "off"),
        ("server_encoding", "UTF8"),
        ("server_version", POSTGRES_VERSION),
        ("session_authorization", session.user().principal.as_str()),
        ("standard_conforming_strings", "on"),
    ];
    let read_only = if options.is_read_only_by_default() { "on" } else { "off" };
    let changing = [
        ("application_name", shown(&options, catalog, "application_name")),
        ("DateStyle", shown(&options, catalog, "datestyle")),
        ("default_transaction_read_only", read_only.to_owned()),
        ("TimeZone", posix_zone(options.zone())),
    ];
    fixed.into_iter().map(|(name, value)| (name, value.to_owned())).chain(changing).collect()
}
