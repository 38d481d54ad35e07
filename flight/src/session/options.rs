//! Session options: `schema`, `fresh`, `require_quality`, `require_freshness`, `timezone`,
//! `statement_timeout` and PostgreSQL driver settings. Clients use SQL (`SET`, `RESET`, `SHOW`) or
//! Flight SQL session actions.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use arrow_array::{RecordBatch, StringArray};
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use lakewright_proto::{Error, ErrorCode, Layer};
use lakewright_query::{Requirements, SessionSettings};
use serde::{Deserialize, Serialize};

/// A session's options.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Options {
    /// The schema in which bare names are looked up first.
    #[serde(default)]
    pub(crate) schema: Option<Layer>,
    /// Whether queries see every commit that any node acknowledged before them.
    #[serde(default)]
    pub(crate) fresh: bool,
    /// Quality and freshness requirements for results.
    #[serde(default)]
    pub(crate) require: Requirements,
    /// The time zone. Defaults to UTC.
    #[serde(default)]
    pub(crate) zone: Option<String>,
    /// How long a query may run, in milliseconds.
    #[serde(default)]
    pub(crate) timeout: Option<u64>,
    /// PostgreSQL compatibility settings by name.
    #[serde(default)]
    pub(crate) settings: BTreeMap<String, String>,
    /// Whether a transaction has begun.
    #[serde(default)]
    pub(crate) transaction: bool,
    /// The transaction's catalog version. If `None`, each query reads the latest.
    #[serde(default)]
    pub(crate) snapshot: Option<u64>,
    /// Whether the client uses the PostgreSQL protocol, which has no tickets.
    #[serde(skip)]
    pub(crate) is_postgres: bool,
}

/// The supported option names.
pub(crate) const NAMES: [&str; 7] = [
    "catalog",
    "schema",
    "fresh",
    "require_quality",
    "require_freshness",
    "timezone",
    "statement_timeout",
];
/// The setting that holds the default isolation level.
const ISOLATION: &str = "default_transaction_isolation";
const LAYERS: [Layer; 5] =
    [Layer::Bronze, Layer::Silver, Layer::Gold, Layer::Platinum, Layer::System];

/// An error setting an option.
#[derive(Debug, PartialEq, Eq)]
pub enum SetOptionError {
    /// The option is unknown.
    Name(String),
    /// The value is invalid.
    Value(String),
}

impl From<SetOptionError> for Error {
    fn from(f: SetOptionError) -> Self {
        let (SetOptionError::Name(message) | SetOptionError::Value(message)) = f;
        Error::new(ErrorCode::InvalidArgument, message)
    }
}

impl Options {
    /// Returns the defaults of a PostgreSQL connection.
    pub fn postgres(backend_pid: i32) -> Self {
        let settings =
            [("select_extra", "off".to_owned()), ("backend_pid", backend_pid.to_string())];
        let settings = settings.map(|(name, value)| (name.to_owned(), value)).into();
        Self { is_postgres: true, settings, ..Self::default() }
    }

    /// Returns whether the transaction reads a single snapshot.
    pub fn has_snapshot(&self) -> bool {
        self.snapshot.is_some()
    }

    /// Returns the statement timeout.
    pub fn statement_timeout(&self) -> Option<Duration> {
        self.timeout.map(Duration::from_millis)
    }

    /// Sets an option, or resets it if `value` is `None`.
    pub fn set(
        &mut self,
        catalog: &str,
        name: &str,
        value: Option<&str>,
    ) -> Result<(), SetOptionError> {
        match name {
            "catalog" => match value {
                None | Some("") => {}
                Some(v) if v == catalog => {}
                Some(v) => {
                    return Err(SetOptionError::Value(format!(
                        "catalog {v:?} does not exist; this session can access only {catalog:?}"
                    )))
                }
            },
            "schema" => {
                let layer = |v: &str| LAYERS.into_iter().find(|l| l.as_str() == v);
                let wrong = |v: &str| {
                    SetOptionError::Value(format!(
                        "schema {v:?} does not exist; use bronze, silver, gold, platinum or \
                         system"
                    ))
                };
                self.schema = value
                    .filter(|v| !v.is_empty())
                    .map(|v| layer(v).ok_or_else(|| wrong(v)))
                    .transpose()?;
            }
            "fresh" => self.fresh = value.map_or(Ok(false), parse_bool)?,
            "require_quality" => self.require.quality = value.map(parse_ratio).transpose()?,
            "require_freshness" => {
                self.require.freshness = value.map(parse_duration).transpose()?
            }
            "timezone" => {
                let zone = value
                    .map(lakewright_query::time_zone)
                    .transpose()
                    .map_err(SetOptionError::Value)?
                    .flatten();
                self.zone = zone.map(|z| z.to_string());
            }
            "statement_timeout" => {
                self.timeout = value.map(milliseconds).transpose()?.filter(|ms| *ms > 0)
            }
            "search_path" => self.schema = value.and_then(first_of_path),
            "transaction_isolation" | ISOLATION => {
                self.settings_set(ISOLATION, value.map(isolation).transpose()?)
            }
            other => {
                let known = lakewright_query::setting(other).ok_or_else(|| {
                    SetOptionError::Name(format!(
                        "unknown session option {other:?}; valid options are {}",
                        NAMES.join(", ")
                    ))
                })?;
                self.settings_set(
                    known.name,
                    value.map(|v| known.validate(v)).transpose().map_err(SetOptionError::Value)?,
                );
            }
        }
        Ok(())
    }

    fn settings_set(&mut self, name: &str, value: Option<String>) {
        match value {
            Some(value) => self.settings.insert(name.to_owned(), value),
            None => self.settings.remove(name),
        };
    }

    /// Returns whether transactions read a single snapshot by default.
    pub(crate) fn reads_one_snapshot(&self) -> bool {
        self.settings.get(ISOLATION).is_none_or(|level| level == "repeatable read")
    }

    /// Returns the user and settings visible to SQL session functions.
    pub(crate) fn session_settings(&self, user: &str) -> SessionSettings {
        let mut settings = self.settings.clone();
        settings.extend(self.timeout.map(|ms| ("statement_timeout".to_owned(), ms.to_string())));
        let level = match self.snapshot {
            Some(_) => None,
            None if self.transaction => Some("read committed".to_owned()),
            None => self.settings.get(ISOLATION).cloned(),
        };
        settings.extend(level.map(|level| ("transaction_isolation".to_owned(), level)));
        SessionSettings {
            user: user.to_owned(),
            zone: self.zone.as_deref().map(Arc::from),
            // The PostgreSQL listener times each fetch of a cursor separately.
            timeout: self.statement_timeout().filter(|_| !self.is_postgres),
            is_postgres: self.is_postgres,
            settings,
        }
    }

    /// Returns an option's value, if set.
    pub fn get(&self, catalog: &str, name: &str) -> Option<String> {
        match name {
            "catalog" => Some(catalog.to_owned()),
            "schema" => self.schema.map(|l| l.as_str().to_owned()),
            "fresh" => self.fresh.then(|| "true".to_owned()),
            "require_quality" => self.require.quality.map(|q| q.to_string()),
            "require_freshness" => self.require.freshness.map(|us| format!("{}s", us as f64 / 1e6)),
            "timezone" => self.zone.clone(),
            "statement_timeout" => self.timeout.map(|ms| ms.to_string()),
            "search_path" => self.get(catalog, "schema"),
            name => self.settings.get(name).cloned(),
        }
    }
}

/// Returns the first existing schema in a search path. As in PostgreSQL, unknown schemas (here
/// including `public`) are skipped.
fn first_of_path(path: &str) -> Option<Layer> {
    let names = path.split(',').map(|name| name.trim().trim_matches(['"', '\'']));
    names
        .filter_map(|name| LAYERS.into_iter().find(|l| l.as_str().eq_ignore_ascii_case(name)))
        .next()
}

fn isolation(level: &str) -> Result<String, SetOptionError> {
    match level.to_ascii_lowercase().as_str() {
        "serializable" | "repeatable read" => Ok("repeatable read".to_owned()),
        "read committed" | "read uncommitted" => Ok("read committed".to_owned()),
        _ => Err(SetOptionError::Value(format!(
            "invalid isolation level {level:?}; use REPEATABLE READ or READ COMMITTED"
        ))),
    }
}

/// Parses a duration. A number without a unit means milliseconds.
fn milliseconds(text: &str) -> Result<u64, SetOptionError> {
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
        parse_duration(text).map_err(|_| wrong()).map(|us| (us / 1_000).unsigned_abs())
    })
}

fn parse_bool(text: &str) -> Result<bool, SetOptionError> {
    match text.to_ascii_lowercase().as_str() {
        "true" | "on" | "1" => Ok(true),
        "false" | "off" | "0" | "" => Ok(false),
        _ => Err(SetOptionError::Value(format!("fresh must be true or false, not {text:?}"))),
    }
}

fn parse_ratio(text: &str) -> Result<f64, SetOptionError> {
    let number = text.parse::<f64>().ok().filter(|q| (0.0..=1.0).contains(q));
    number.ok_or_else(|| {
        SetOptionError::Value(format!(
            "require_quality must be a number from 0 to 1 such as 0.98, not {text:?}"
        ))
    })
}

/// Parses a duration such as `90s` or `1h 30m` into microseconds.
fn parse_duration(text: &str) -> Result<i64, SetOptionError> {
    let wrong = || {
        SetOptionError::Value(format!(
            "require_freshness must be a duration such as '90s', '15m', '1h 30m' or '2d', not \
             {text:?}"
        ))
    };
    let mut rest = text.trim();
    let mut total = 0f64;
    while !rest.is_empty() {
        let digits = rest.find(|c: char| !(c.is_ascii_digit() || c == '.')).ok_or_else(wrong)?;
        let number: f64 = rest[..digits].parse().map_err(|_| wrong())?;
        rest = rest[digits..].trim_start();
        let letters = rest.find(|c: char| !c.is_ascii_alphabetic()).unwrap_or(rest.len());
        let unit = match rest[..letters].to_ascii_lowercase().as_str() {
            "ms" => 1e3,
            "s" | "sec" | "second" | "seconds" => 1e6,
            "m" | "min" | "minute" | "minutes" => 60e6,
            "h" | "hour" | "hours" => 3_600e6,
            "d" | "day" | "days" => 86_400e6,
            _ => return Err(wrong()),
        };
        total += number * unit;
        rest = rest[letters..].trim_start();
    }
    if total <= 0.0 || total > i64::MAX as f64 {
        return Err(wrong());
    }
    Ok(total as i64)
}

/// Returns the result schema of session statements.
pub(crate) fn schema() -> SchemaRef {
    Arc::new(Schema::new(vec![
        Field::new("name", DataType::Utf8, true),
        Field::new("value", DataType::Utf8, true),
    ]))
}

/// Returns the result of a session statement: the named option's current value, if any.
pub(crate) fn result_batch(
    options: &Options,
    catalog: &str,
    name: Option<&str>,
) -> Result<RecordBatch, Error> {
    let values = name.iter().map(|name| options.get(catalog, name));
    let columns: Vec<arrow_array::ArrayRef> = vec![
        Arc::new(name.iter().map(|name| Some(*name)).collect::<StringArray>()),
        Arc::new(values.collect::<StringArray>()),
    ];
    RecordBatch::try_new(schema(), columns)
        .map_err(|e| Error::new(ErrorCode::Internal, e.to_string()))
}

#[cfg(test)]
mod tests {
    //! Tests of option values.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[test]
    fn values_are_validated_and_round_trip() {
        let mut o = Options::default();
        o.set("acme", "require_quality", Some("0.98")).unwrap();
        o.set("acme", "require_freshness", Some("1h 30m")).unwrap();
        o.set("acme", "schema", Some("gold")).unwrap();
        o.set("acme", "catalog", Some("acme")).unwrap();
        assert_eq!(o.get("acme", "fresh"), None);
        o.set("acme", "fresh", Some("TRUE")).unwrap();
        assert!(o.fresh);
        assert_eq!(o.get("acme", "fresh").unwrap(), "true");
        o.set("acme", "fresh", None).unwrap();
        assert!(!o.fresh);
        assert_eq!(o.require.freshness, Some(5_400_000_000));
        assert_eq!(o.get("acme", "require_freshness").unwrap(), "5400s");
        let shown = o.get("acme", "require_freshness").unwrap();
        o.set("acme", "require_freshness", Some(&shown)).unwrap();
        for (name, value) in [
            ("require_quality", "98"),
            ("require_quality", "x"),
            ("require_freshness", "1"),
            ("require_freshness", "-1h"),
            ("schema", "x"),
            ("fresh", "very"),
            ("catalog", "globex"),
        ] {
            assert!(
                matches!(o.set("acme", name, Some(value)), Err(SetOptionError::Value(_))),
                "{name} {value}"
            );
        }
        assert!(matches!(
            o.set("acme", "datafusion.execution.batch_size", Some("1")),
            Err(SetOptionError::Name(_))
        ));
        o.set("acme", "require_quality", None).unwrap();
        assert_eq!(o.get("acme", "require_quality"), None);
    }

    #[test]
    fn supported_and_harmless_postgres_settings_are_accepted() {
        let mut o = Options::default();
        for (name, value, shown) in [
            ("timezone", "europe/berlin", Some("Europe/Berlin")),
            ("timezone", "UTC", None),
            ("statement_timeout", "30s", Some("30000")),
            ("statement_timeout", "1500", Some("1500")),
            ("statement_timeout", "0", None),
            ("search_path", "\"$user\", public, silver, gold", Some("silver")),
            ("search_path", "public", None),
            ("extra_float_digits", "3", Some("3")),
            ("default_transaction_isolation", "READ COMMITTED", Some("read committed")),
        ] {
            o.set("acme", name, Some(value)).unwrap();
            assert_eq!(o.get("acme", name).as_deref(), shown, "{name} {value}");
        }
        assert!(!o.reads_one_snapshot());
        for (name, value) in [
            ("timezone", "Mars"),
            ("statement_timeout", "soon"),
            ("client_encoding", "latin1"),
            ("transaction_isolation", "none"),
        ] {
            assert!(
                matches!(o.set("acme", name, Some(value)), Err(SetOptionError::Value(_))),
                "{name} {value}"
            );
        }
        let context = o.session_settings("ann@acme.com");
        assert_eq!(
            (context.user.as_str(), context.zone, context.timeout),
            ("ann@acme.com", None, None)
        );
    }
}
