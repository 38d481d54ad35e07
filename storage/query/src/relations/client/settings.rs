//! The settings of PostgreSQL, and Lakewright's additions.
//!
//! A setting that would change results either takes effect or accepts only the value that matches
//! the actual behaviour. The others are validated and have no effect.

mod standard;

use std::collections::BTreeMap;
use std::sync::LazyLock;

use Accepts::{Anything, Choice, IsoDates, Nothing, OnlyDefault, Own, Switch, Typed, Words};

use standard::{STANDARD, Standard, switch};

/// The version that the PostgreSQL listener reports. Clients choose their catalog queries by it.
pub const POSTGRES_VERSION: &str = "15.0";

/// The values that a setting accepts.
#[derive(Clone, Copy)]
enum Accepts {
    /// Any value, because the setting has no effect.
    Anything,
    /// One of these values, ignoring case. Others would change the result format.
    Words(&'static [&'static str]),
    /// The ISO format, with any order of fields.
    IsoDates,
    /// What PostgreSQL accepts.
    Typed,
    /// Any spelling of the default.
    OnlyDefault,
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
#[derive(Clone, Copy)]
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
    pub(crate) standard: Option<&'static Standard>,
}

/// Maximum value length in bytes. Longer values are truncated, like identifiers.
const MAX_VALUE_BYTES: usize = 63;

const fn one(
    name: &'static str,
    default: &'static str,
    accepts: Accepts,
    about: &'static str,
) -> Setting {
    Setting { name, shown: name, default, about, accepts, standard: None }
}

const C_LOCALE: Accepts = Words(&["c", "c.utf-8", "c.utf8", "posix"]);

/// The settings that take effect, or whose default or values differ from PostgreSQL's.
static SPECIFIC: &[Setting] = &[
    one("application_name", "", Anything, "The name of the client application."),
    one("array_nulls", "on", OnlyDefault, "`NULL` in an array literal is a null value."),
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
    one(
        "datestyle",
        "ISO, MDY",
        IsoDates,
        "Dates are shown as ISO 8601, and read as `MDY`, `DMY` or `YMD`.",
    ),
    one("default_table_access_method", "heap", OnlyDefault, "The nominal access method of tables."),
    one(
        "default_transaction_isolation",
        "read committed",
        Own,
        "Whether new transactions read one snapshot or a new snapshot per query.",
    ),
    one("default_transaction_read_only", "off", Switch, "Whether new transactions reject writes."),
    one(
        "distributed_queries",
        "auto",
        Choice(&["auto", "always", "never"]),
        "Whether queries run on several nodes: `auto` for large ones, `always` or `never`.",
    ),
    one("exit_on_error", "off", OnlyDefault, "An error never ends the session."),
    one(
        "explain_estimates",
        "auto",
        Choice(&["auto", "always", "never"]),
        "Whether `EXPLAIN` lists costs as in PostgreSQL: `auto` for postgres_fdw, `always` or `never`.",
    ),
    one(
        "extra_float_digits",
        "1",
        Typed,
        "Values below 1 round float columns in the text format of the PostgreSQL listener.",
    ),
    one("force_parallel_mode", "off", Typed, "Whether queries of small tables use all cores."),
    one("geqo", "off", Anything, "Has no effect."),
    one(
        "idle_in_transaction_session_timeout",
        "0",
        Anything,
        "Has no effect; transactions hold no locks.",
    ),
    one("idle_session_timeout", "0", Anything, "Has no effect; sessions hold no locks."),
    one("integer_datetimes", "on", Nothing, "Timestamps are stored as integer microseconds."),
    one("intervalstyle", "postgres", Words(&["postgres"]), "The text format of intervals."),
    one("is_superuser", "off", Nothing, "No SQL user is a superuser."),
    one("jit", "off", Anything, "Has no effect; queries are not JIT-compiled."),
    one("lc_collate", "C", Nothing, "Strings are compared bytewise."),
    one("lc_ctype", "C", Nothing, "The nominal locale of the database."),
    one("lc_messages", "C", Anything, "Has no effect; messages are in English."),
    one("lc_monetary", "C", C_LOCALE, "The locale for currency amounts."),
    one("lc_numeric", "C", C_LOCALE, "The locale for numbers."),
    one("lc_time", "C", C_LOCALE, "The locale for dates."),
    one("lock_timeout", "0", Anything, "Has no effect; queries never wait for locks."),
    one("max_identifier_length", "63", Nothing, "The maximum length of an identifier."),
    one("max_index_keys", "32", Nothing, "The maximum number of columns in a key."),
    one(
        "optional_optimizations",
        "on",
        Switch,
        "Whether the planner applies the optimizations that queries can run without.",
    ),
    one("quote_all_identifiers", "off", OnlyDefault, "Identifiers are quoted only if necessary."),
    one("restrict_nonsystem_relation_kind", "", Typed, "`view` rejects queries that read a view."),
    one("role", "none", Words(&["none"]), "A session cannot change its user."),
    one("row_security", "on", Anything, "Has no effect; a tenant can read only its own tables."),
    one("search_path", "", Own, "The schemas that are searched for unqualified table names."),
    one("select_extra", "on", Switch, "Whether `SELECT *` includes the column `_extra`."),
    one("server_encoding", "UTF8", Nothing, "Strings are always UTF-8."),
    one(
        "server_version",
        lakewright_proto::version!(),
        Nothing,
        "The Lakewright version, or the PostgreSQL version on that listener.",
    ),
    one(
        "server_version_num",
        "150000",
        Nothing,
        "The PostgreSQL version whose catalog is provided.",
    ),
    one("session_authorization", "", Nothing, "A session cannot change its user."),
    one("ssl_renegotiation_limit", "0", Words(&["0"]), "TLS is never renegotiated."),
    one(
        "standard_conforming_strings",
        "on",
        Words(&["on", "true", "yes", "1"]),
        "Backslashes in string literals are not escape characters.",
    ),
    one(
        "statement_timeout",
        "0",
        Own,
        "The maximum query duration in milliseconds; 0 uses the node's limit.",
    ),
    one(
        "timezone",
        "UTC",
        Own,
        "The time zone for date calculations and for timestamps without an offset.",
    ),
    one("timezone_abbreviations", "Default", OnlyDefault, "The set of abbreviations is fixed."),
    one("transaction_deferrable", "off", Anything, "Has no effect; transactions never wait."),
    one(
        "transaction_isolation",
        "read committed",
        Own,
        "Whether the transaction reads one snapshot or a new snapshot per query.",
    ),
    one("transaction_read_only", "off", Switch, "Whether the transaction rejects writes."),
    one("transform_null_equals", "off", OnlyDefault, "`x = NULL` is always null."),
    one(
        "work_mem",
        "0",
        Anything,
        "Has no effect; a tenant's queries share flight.query_memory_bytes.",
    ),
];

/// All settings by name.
pub(crate) static SETTINGS: LazyLock<BTreeMap<&'static str, Setting>> = LazyLock::new(|| {
    let mut all: BTreeMap<_, _> = SPECIFIC.iter().map(|s| (s.name, *s)).collect();
    for standard in STANDARD.iter() {
        let name = standard.name.as_str();
        let accepts = if standard.context == "user" { Typed } else { Nothing };
        let inert = one(name, standard.default, accepts, "Has no effect.");
        let setting = all.entry(name).or_insert(inert);
        setting.shown = standard.shown;
        setting.standard = Some(standard);
    }
    all
});

/// Looks up a setting by name, ignoring case.
pub fn setting(name: &str) -> Option<&'static Setting> {
    SETTINGS.get(name.to_ascii_lowercase().as_str())
}

/// Returns a fixed offset in POSIX notation, which counts west of Greenwich. Names are unchanged.
pub fn posix_zone(zone: &str) -> String {
    let short = zone.strip_suffix(":00").unwrap_or(zone);
    match short.split_at_checked(1) {
        Some(("+", offset)) => format!("<{short}>-{offset}"),
        Some(("-", offset)) => format!("<{short}>+{offset}"),
        _ => zone.to_owned(),
    }
}

impl Setting {
    /// Formats a stored value for `SHOW`, with its unit.
    pub fn display(&self, value: String) -> String {
        self.standard.and_then(|standard| standard.with_unit(&value)).unwrap_or(value)
    }

    /// Returns whether the setting is read-only.
    pub fn is_fixed(&self) -> bool {
        matches!(self.accepts, Nothing)
    }

    /// Validates a value and returns it as it will be stored.
    pub fn validate(&self, value: &str) -> Result<String, String> {
        let small = value.trim().to_lowercase();
        let parsed = || self.standard.and_then(|standard| standard.parse(value));
        let can = match self.accepts {
            Anything | Own => true,
            Words(words) => words.contains(&small.as_str()),
            IsoDates => match date_order(&small) {
                Some(order) => return Ok(format!("ISO, {order}")),
                None => false,
            },
            Typed => {
                return parsed()
                    .ok_or_else(|| format!("invalid value for {}: {value:?}", self.shown));
            }
            OnlyDefault if parsed().is_some_and(|v| v.eq_ignore_ascii_case(self.default)) => {
                return Ok(self.default.to_owned());
            }
            Nothing | OnlyDefault => false,
            Choice(words) if words.contains(&small.as_str()) => return Ok(small),
            Choice(words) => {
                let words = words.join(", ");
                return Err(format!("{} must be one of {words}, not {value:?}", self.shown));
            }
            Switch => {
                let wrong = || format!("{} must be on or off, not {value:?}", self.shown);
                return switch(&small).map(str::to_owned).ok_or_else(wrong);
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

/// Returns the field order of a date style, if the style is supported.
fn date_order(style: &str) -> Option<&'static str> {
    let mut words = style.split(|c: char| !c.is_alphabetic()).filter(|word| !word.is_empty());
    words.try_fold("MDY", |order, word| match word {
        "iso" => Some(order),
        "mdy" | "us" | "noneuro" | "noneuropean" => Some("MDY"),
        "dmy" | "euro" | "european" => Some("DMY"),
        "ymd" => Some("YMD"),
        _ => None,
    })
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
