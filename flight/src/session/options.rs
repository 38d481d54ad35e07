//! Session options: `schema`, `fresh`, `require_quality`, `require_freshness`, `timezone`,
//! `statement_timeout` and PostgreSQL driver settings. Clients use SQL (`SET`, `RESET`, `SHOW`) or
//! Flight SQL session actions.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use arrow_array::{RecordBatch, StringArray};
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use lakewright_proto::{Error, ErrorCode, Layer, reasons};
use lakewright_query::{Backend, Level, Requirements, SessionSettings, posix_zone};
use serde::{Deserialize, Serialize};

use super::transaction::{Block, Modes};
use super::values::{
    self, SetOptionError, isolation, milliseconds, parse_bool, parse_duration, parse_ratio,
};

/// A session's options.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct Options {
    /// The first layer on the search path.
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
    /// PostgreSQL's settings by name.
    #[serde(default)]
    pub(crate) settings: BTreeMap<String, String>,
    /// Whether a transaction has begun.
    #[serde(default)]
    pub(crate) transaction: bool,
    /// The transaction's catalog version. If `None`, each query reads the latest.
    #[serde(default)]
    pub(crate) snapshot: Option<u64>,
    #[serde(skip)]
    pub(crate) block: Block,
    /// The connection, on the PostgreSQL listener, which has no tickets.
    #[serde(skip)]
    pub(crate) backend: Option<Arc<Backend>>,
}

/// The supported option names.
pub(crate) const NAMES: [&str; 7] = [
    "catalog",
    SCHEMA,
    "fresh",
    "require_quality",
    "require_freshness",
    "timezone",
    "statement_timeout",
];
/// The option that sets a search path of one schema.
pub(crate) const SCHEMA: &str = "schema";
const SEARCH_PATH: &str = "search_path";
/// The setting that holds the default isolation level.
pub(crate) const ISOLATION: &str = "default_transaction_isolation";
pub(crate) const READ_ONLY: &str = "default_transaction_read_only";
const TRANSACTION_READ_ONLY: &str = "transaction_read_only";
/// Maximum total size of the names and values of a session's settings.
const MAX_SETTING_BYTES: usize = 32 << 10;
const LAYERS: [Layer; 5] =
    [Layer::Bronze, Layer::Silver, Layer::Gold, Layer::Platinum, Layer::System];

impl From<SetOptionError> for Error {
    fn from(f: SetOptionError) -> Self {
        match f {
            SetOptionError::Name(message) => Error::new(ErrorCode::InvalidArgument, message)
                .because(reasons::UNDEFINED_SETTING, &[]),
            SetOptionError::Value(message) => Error::new(ErrorCode::InvalidArgument, message),
        }
    }
}

impl Options {
    /// Returns the defaults of a PostgreSQL connection.
    pub fn postgres(backend: Arc<Backend>) -> Self {
        let settings = [("select_extra".to_owned(), "off".to_owned())].into();
        Self { backend: Some(backend), settings, ..Self::default() }
    }

    /// Returns the modes that the client gave the transaction, without its snapshot.
    pub fn modes(&self) -> Modes {
        Modes { snapshot: None, ..self.block.modes }
    }

    /// Returns `default_transaction_read_only`.
    pub fn is_read_only_by_default(&self) -> bool {
        self.is_on(READ_ONLY)
    }

    /// Returns `transaction_read_only`.
    fn is_read_only(&self) -> bool {
        let by_setting = self.is_read_only_by_default() || self.is_on(TRANSACTION_READ_ONLY);
        self.block.modes.is_read_only.unwrap_or(by_setting)
    }

    /// Fails if the session reports that it is read-only.
    pub(crate) fn require_writable(&self) -> Result<(), Error> {
        if !self.is_read_only() {
            return Ok(());
        }
        let message = "cannot write in a read-only transaction";
        Err(Error::new(ErrorCode::InvalidArgument, message).because(reasons::READ_ONLY, &[]))
    }

    fn is_on(&self, name: &str) -> bool {
        self.settings.get(name).is_some_and(|value| value == "on")
    }

    /// Returns the connection, on the PostgreSQL listener.
    pub fn backend(&self) -> Option<&Backend> {
        self.backend.as_deref()
    }

    /// Returns whether dates and times are read as in every other session with the defaults.
    pub(crate) fn has_default_dates(&self) -> bool {
        self.zone.is_none() && !self.settings.contains_key("datestyle")
    }

    /// Returns the time zone in Arrow's format.
    pub fn zone(&self) -> &str {
        self.zone.as_deref().unwrap_or("UTC")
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
                    )));
                }
            },
            SCHEMA => {
                let name = value.filter(|name| !name.is_empty());
                self.set_search_path(name.map(|name| vec![name.to_owned()]))?
            }
            "fresh" => self.fresh = value.map_or(Ok(false), parse_bool)?,
            "require_quality" => self.require.quality = value.map(parse_ratio).transpose()?,
            "require_freshness" => {
                self.require.freshness = value.map(parse_duration).transpose()?
            }
            "timezone" => self.zone = value.map(values::time_zone).transpose()?.flatten(),
            // Drivers use several spellings, and `SQL_ASCII` requests no conversion.
            "client_encoding" if value.is_some_and(is_utf8) => {
                self.settings_set(name, Some("UTF8".to_owned()))?
            }
            "statement_timeout" => {
                self.timeout = value.map(milliseconds).transpose()?.filter(|ms| *ms > 0)
            }
            SEARCH_PATH => self.set_search_path(value.map(values::search_path))?,
            "transaction_isolation" | ISOLATION => {
                let level = value.map(isolation).transpose()?;
                self.settings_set(ISOLATION, level.map(|level| level.name().to_owned()))?
            }
            custom if is_custom(custom) => self.settings_set(custom, value.map(str::to_owned))?,
            other => {
                let setting = lakewright_query::setting(other).ok_or_else(|| {
                    SetOptionError::Name(format!(
                        "unknown session option {other:?}; valid options are {} and those in pg_settings",
                        NAMES.join(", ")
                    ))
                })?;
                // A date style without a field order keeps the current one.
                let value = value.map(|value| match self.settings.get(other) {
                    Some(current) if other == "datestyle" => format!("{current}, {value}"),
                    _ => value.to_owned(),
                });
                self.settings_set(
                    setting.name,
                    value
                        .map(|v| setting.validate(&v))
                        .transpose()
                        .map_err(SetOptionError::Value)?,
                )?;
            }
        }
        Ok(())
    }

    fn set_search_path(&mut self, path: Option<Vec<String>>) -> Result<(), SetOptionError> {
        self.settings_set(SEARCH_PATH, path.as_ref().map(|path| path.join(", ")))?;
        let layer = |name: &String| LAYERS.into_iter().find(|layer| layer.as_str() == name);
        self.schema = path.iter().flatten().find_map(layer);
        Ok(())
    }

    fn settings_set(&mut self, name: &str, value: Option<String>) -> Result<(), SetOptionError> {
        let others = self.settings.iter().filter(|(other, _)| *other != name);
        let used: usize = others.map(|(name, value)| name.len() + value.len()).sum();
        if value.as_ref().is_some_and(|value| used + name.len() + value.len() > MAX_SETTING_BYTES) {
            return Err(SetOptionError::Value(format!(
                "a session's settings are limited to {MAX_SETTING_BYTES} bytes; reset some"
            )));
        }
        match value {
            Some(value) => self.settings.insert(name.to_owned(), value),
            None => self.settings.remove(name),
        };
        Ok(())
    }

    /// Returns the isolation level of a new transaction block.
    pub(crate) fn default_level(&self) -> Level {
        let chosen = self.settings.get(ISOLATION).and_then(|name| isolation(name).ok());
        chosen.unwrap_or(Level::ReadCommitted)
    }

    /// Returns the level at which statements run. Outside a block, each has its own snapshot.
    pub(crate) fn level(&self) -> Level {
        let is_serializable = match self.transaction {
            true => self.block.is_serializable,
            false => self.default_level() == Level::Serializable,
        };
        match (is_serializable, self.snapshot) {
            (true, _) => Level::Serializable,
            (false, Some(_)) => Level::RepeatableRead,
            (false, None) => Level::ReadCommitted,
        }
    }

    /// Returns the user and settings visible to SQL session functions.
    pub(crate) fn session_settings(&self, user: &str) -> SessionSettings {
        let mut settings = self.settings.clone();
        settings.extend(self.timeout.map(|ms| ("statement_timeout".to_owned(), ms.to_string())));
        let current = if self.transaction { self.level() } else { self.default_level() };
        for (name, level) in [(ISOLATION, self.default_level()), ("transaction_isolation", current)]
        {
            if level != Level::ReadCommitted {
                settings.insert(name.to_owned(), level.name().to_owned());
            }
        }
        let is_postgres = self.backend.is_some();
        for (name, is_on) in [
            (READ_ONLY, self.is_read_only_by_default()),
            (TRANSACTION_READ_ONLY, self.is_read_only()),
        ] {
            if is_on || is_postgres {
                settings.insert(name.to_owned(), if is_on { "on" } else { "off" }.to_owned());
            }
        }
        SessionSettings {
            user: user.to_owned(),
            zone: self.zone.as_deref().map(Arc::from),
            // The PostgreSQL listener times each fetch of a cursor separately.
            timeout: self.statement_timeout().filter(|_| !is_postgres),
            is_postgres,
            backend: self.backend.clone(),
            settings,
            ..SessionSettings::default()
        }
    }

    /// Returns an option's value, if set.
    pub fn get(&self, catalog: &str, name: &str) -> Option<String> {
        match name {
            "catalog" => Some(catalog.to_owned()),
            SCHEMA => {
                let mut listed = self.settings.get(SEARCH_PATH)?.split(", ");
                listed.find(|name| *name != "$user").map(str::to_owned)
            }
            "fresh" => self.fresh.then(|| "true".to_owned()),
            "require_quality" => self.require.quality.map(|q| q.to_string()),
            "require_freshness" => self.require.freshness.map(|us| format!("{}s", us as f64 / 1e6)),
            "timezone" => self.zone.as_deref().map(posix_zone),
            "statement_timeout" => self.timeout.map(|ms| ms.to_string()),
            name => self.settings.get(name).cloned(),
        }
    }

    /// Returns every option that is set, and the others that have a default.
    pub(crate) fn all(&self, catalog: &str) -> BTreeMap<String, String> {
        let defaults = [
            ("fresh", "false"),
            ("timezone", "UTC"),
            ("statement_timeout", "0"),
            ("transaction_isolation", Level::ReadCommitted.name()),
        ];
        let mut all: BTreeMap<_, _> =
            defaults.map(|(name, value)| (name.to_owned(), value.to_owned())).into();
        all.extend(self.settings.clone());
        all.extend(self.session_settings("").settings);
        let value = |name: &str| Some((name.to_owned(), self.get(catalog, name)?));
        all.extend(NAMES.into_iter().filter_map(value));
        all
    }
}

fn is_utf8(encoding: &str) -> bool {
    let name = encoding.trim_matches('\'').to_uppercase();
    matches!(name.as_str(), "UTF8" | "UTF-8" | "UNICODE" | "SQL_ASCII")
}

/// Returns whether a name is an application's own, such as `app.user_id`.
pub(crate) fn is_custom(name: &str) -> bool {
    let is_word =
        |part: &str| !part.is_empty() && part.chars().all(|c| c.is_alphanumeric() || c == '_');
    name.contains('.') && name.split('.').all(is_word) && !name.starts_with("datafusion.")
}

/// Returns the result schema of session statements.
pub(crate) fn schema() -> SchemaRef {
    Arc::new(Schema::new(vec![
        Field::new("name", DataType::Utf8, true),
        Field::new("value", DataType::Utf8, true),
    ]))
}

/// Returns the result of a session statement: the option that it names, if any, and its value.
pub(crate) fn result_batch(name: Option<&str>, value: Option<&str>) -> Result<RecordBatch, Error> {
    let values = name.iter().map(|_| value);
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
            ("search_path", "\"$user\", public, Silver", Some("$user, public, silver")),
            ("schema", "Sales", Some("Sales")),
            ("schema", "", None),
            ("extra_float_digits", "3", Some("3")),
            ("default_transaction_isolation", "READ COMMITTED", Some("read committed")),
        ] {
            o.set("acme", name, Some(value)).unwrap();
            assert_eq!(o.get("acme", name).as_deref(), shown, "{name} {value}");
        }
        assert_eq!(o.default_level(), Level::ReadCommitted);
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
