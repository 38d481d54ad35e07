//! PostgreSQL settings that clients set or read when they connect.
//!
//! The time zone, search path, statement timeout and switches take effect. Settings that would change
//! the result format accept only the value that matches the actual behaviour.

use crate::table::resolve::Scope;

/// The version that the PostgreSQL listener reports. Clients choose their catalog queries by it.
pub const POSTGRES_VERSION: &str = "15.0";

/// The values that a setting accepts.
enum Accepts {
    /// Any value, because the setting has no effect.
    Anything,
    /// One of these values, ignoring case. Others would change the result format.
    Words(&'static [&'static str]),
    /// Any value with this prefix.
    Beginning(&'static str),
    /// No value, because the setting is read-only.
    Nothing,
    /// A Boolean, which is stored as `on` or `off`.
    Switch,
    /// One of these values, which is stored in lower case.
    Choice(&'static [&'static str]),
    /// The session validates the value.
    Own,
}

/// A setting.
pub struct Setting {
    /// The name in lower case.
    pub name: &'static str,
    /// The name as displayed in results.
    pub shown: &'static str,
    /// The default value.
    pub default: &'static str,
    /// A short description.
    pub about: &'static str,
    accepts: Accepts,
}

/// Maximum value length in bytes. Longer values are truncated, like identifiers.
const MAX_VALUE_BYTES: usize = 63;

const fn one(
    name: &'static str,
    default: &'static str,
    accepts: Accepts,
    about: &'static str,
) -> Setting {
    Setting { name, shown: name, default, about, accepts }
}

const fn shown(shown: &'static str, of: Setting) -> Setting {
    Setting { name: of.name, shown, default: of.default, about: of.about, accepts: of.accepts }
}

use Accepts::{Anything, Beginning, Choice, Nothing, Own, Switch, Words};

/// All recognized settings.
pub static SETTINGS: [Setting; 44] = [
    one("application_name", "", Anything, "The name of the client application."),
    one("bytea_output", "hex", Words(&["hex"]), "The text format of binary values."),
    one(
        "client_encoding",
        "UTF8",
        Words(&["utf8", "utf-8", "unicode"]),
        "Strings are always UTF-8.",
    ),
    one(
        "client_min_messages",
        "notice",
        Anything,
        "`warning` and `error` suppress notices on the PostgreSQL listener.",
    ),
    shown(
        "DateStyle",
        one("datestyle", "ISO, MDY", Beginning("iso"), "Dates are always formatted as ISO 8601."),
    ),
    one("default_table_access_method", "heap", Nothing, "The nominal access method of tables."),
    one("default_tablespace", "", Anything, "Has no effect; SQL is read-only."),
    one(
        "default_transaction_isolation",
        "repeatable read",
        Own,
        "Whether new transactions read one snapshot or a new snapshot per query.",
    ),
    one("default_transaction_read_only", "on", Anything, "Has no effect; SQL is read-only."),
    one(
        "distributed_queries",
        "auto",
        Choice(&["auto", "always", "never"]),
        "Whether queries run on several nodes: `auto` for large ones, `always` or `never`.",
    ),
    one("escape_string_warning", "on", Anything, "Has no effect."),
    one(
        "extra_float_digits",
        "1",
        Anything,
        "Has no effect; floats are returned at full precision.",
    ),
    one("geqo", "off", Anything, "Has no effect."),
    one(
        "idle_in_transaction_session_timeout",
        "0",
        Anything,
        "Has no effect; transactions hold no locks.",
    ),
    one("idle_session_timeout", "0", Anything, "Has no effect; sessions hold no locks."),
    one("integer_datetimes", "on", Nothing, "Timestamps are stored as integer microseconds."),
    shown(
        "IntervalStyle",
        one("intervalstyle", "postgres", Words(&["postgres"]), "The text format of intervals."),
    ),
    one("is_superuser", "off", Nothing, "No SQL user is a superuser."),
    one("jit", "off", Anything, "Has no effect; queries are not JIT-compiled."),
    one("lc_collate", "C", Nothing, "Strings are compared bytewise."),
    one("lc_ctype", "C", Nothing, "The nominal locale of the database."),
    one("lc_messages", "C", Anything, "Has no effect; messages are in English."),
    one("lc_monetary", "C", Words(&["c"]), "The locale for currency amounts."),
    one("lc_numeric", "C", Words(&["c"]), "The locale for numbers."),
    one("lc_time", "C", Words(&["c"]), "The locale for dates."),
    one("lock_timeout", "0", Anything, "Has no effect; queries never wait for locks."),
    one("max_identifier_length", "63", Nothing, "The maximum length of an identifier."),
    one("max_index_keys", "32", Nothing, "The maximum number of columns in a key."),
    one(
        "optional_optimizations",
        "on",
        Switch,
        "Whether the planner applies the optimizations that queries can run without.",
    ),
    one("row_security", "on", Anything, "Has no effect; a tenant can read only its own tables."),
    one("search_path", "", Own, "The schemas that are searched for unqualified table names."),
    one("select_extra", "on", Switch, "Whether `SELECT *` includes the column `_extra`."),
    one("server_encoding", "UTF8", Nothing, "Strings are always UTF-8."),
    one(
        "server_version",
        env!("CARGO_PKG_VERSION"),
        Nothing,
        "The Lakewright version, or the PostgreSQL version on that listener.",
    ),
    one(
        "server_version_num",
        "150000",
        Nothing,
        "The PostgreSQL version whose catalog is provided.",
    ),
    one("ssl_renegotiation_limit", "0", Words(&["0"]), "TLS is never renegotiated."),
    one(
        "standard_conforming_strings",
        "on",
        Words(&["on", "true", "1"]),
        "Backslashes in string literals are not escape characters.",
    ),
    one(
        "statement_timeout",
        "0",
        Own,
        "The maximum query duration in milliseconds; 0 uses the node's limit.",
    ),
    one("synchronous_commit", "on", Anything, "Has no effect; SQL is read-only."),
    shown(
        "TimeZone",
        one(
            "timezone",
            "UTC",
            Own,
            "The time zone for date calculations and for timestamps without an offset.",
        ),
    ),
    one("transaction_deferrable", "off", Anything, "Has no effect; transactions never wait."),
    one(
        "transaction_isolation",
        "repeatable read",
        Own,
        "Whether the transaction reads one snapshot or a new snapshot per query.",
    ),
    one("transaction_read_only", "on", Anything, "Has no effect; SQL is read-only."),
    one(
        "work_mem",
        "0",
        Anything,
        "Has no effect; a tenant's queries share flight.query_memory_bytes.",
    ),
];

/// Looks up a setting by name, ignoring case.
pub fn setting(name: &str) -> Option<&'static Setting> {
    SETTINGS.iter().find(|s| s.name.eq_ignore_ascii_case(name))
}

impl Setting {
    /// Returns whether the setting is read-only.
    pub fn is_fixed(&self) -> bool {
        matches!(self.accepts, Nothing)
    }

    /// Validates a value and returns it as it will be stored.
    pub fn validate(&self, value: &str) -> Result<String, String> {
        let small = value.trim().to_lowercase();
        let can = match self.accepts {
            Anything | Own => true,
            Words(words) => words.contains(&small.as_str()),
            Beginning(word) => small.starts_with(word),
            Nothing => false,
            Choice(words) if words.contains(&small.as_str()) => return Ok(small),
            Choice(words) => {
                let words = words.join(", ");
                return Err(format!("{} must be one of {words}, not {value:?}", self.shown));
            }
            Switch => {
                return match small.as_str() {
                    "on" | "true" | "yes" | "1" => Ok("on".to_owned()),
                    "off" | "false" | "no" | "0" => Ok("off".to_owned()),
                    _ => Err(format!("{} must be on or off, not {value:?}", self.shown)),
                }
            }
        };
        if !can {
            return Err(format!(
                "{} is fixed at {:?} and cannot be set to {value:?}: {}",
                self.shown, self.default, self.about
            ));
        }
        Ok(value
            .char_indices()
            .take_while(|(at, c)| at + c.len_utf8() <= MAX_VALUE_BYTES)
            .map(|(_, c)| c)
            .collect())
    }
}

/// Returns the session's value of a setting, or `None` if the name is unknown.
pub(super) fn value(scope: &Scope, name: &str) -> Option<String> {
    let known = setting(name)?;
    let now = match known.name {
        "search_path" => {
            Some(scope.search.iter().map(|l| l.as_str()).collect::<Vec<_>>().join(", "))
        }
        "server_version" if scope.session_settings.is_postgres => Some(POSTGRES_VERSION.to_owned()),
        "timezone" => scope.session_settings.zone.as_ref().map(|z| z.to_string()),
        name => scope.session_settings.settings.get(name).cloned(),
    };
    Some(now.unwrap_or_else(|| known.default.to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn unsupported_values_are_rejected() {
        let validate = |name: &str, value: &str| setting(name).map(|s| s.validate(value));
        for (name, value) in [
            ("client_encoding", "UTF-8"),
            ("DateStyle", "ISO, DMY"),
            ("application_name", "DBeaver"),
            ("extra_float_digits", "3"),
        ] {
            assert_eq!(validate(name, value), Some(Ok(value.to_owned())), "{name}");
        }
        for (name, value) in
            [("client_encoding", "latin1"), ("datestyle", "German"), ("server_version", "15")]
        {
            assert!(
                matches!(validate(name, value), Some(Err(why)) if why.contains("cannot be")),
                "{name}"
            );
        }
        assert_eq!(validate("application_name", &"ü".repeat(40)), Some(Ok("ü".repeat(31))));
        assert!(validate("nothing", "1").is_none());
    }
}
