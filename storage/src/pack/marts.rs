//! Parses `marts.yaml`, which defines Gold tables in SQL. Platinum tables use the same syntax.

use std::collections::BTreeMap;
use std::time::Duration;

use lakewright_proto::Layer;
use serde::Deserialize;
use sqlparser::dialect::GenericDialect;
use sqlparser::parser::Parser;

use super::fault::PackFault;
use super::search_index::Clustering;

/// The file that lists marts.
pub const MARTS: &str = "marts.yaml";
/// The maximum size of a mart's SQL, in bytes.
const MAX_SQL: usize = 64 << 10;

/// The earlier days that a Gold mart keeps in `MART__days`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Days {
    /// Every day on which the mart was built.
    #[default]
    All,
    /// The last 35 days, and the last day of each earlier month.
    Latest,
}

/// Which rows of a mart a closing stores.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Lock {
    /// The date column that assigns a row to its month.
    pub by: String,
    /// The columns in which a null prevents the closing.
    #[serde(default)]
    pub not_null: Vec<String>,
}

/// A table defined by a query.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Mart {
    /// Gold keeps a snapshot per day; Platinum keeps only the latest.
    pub layer: Layer,
    /// The name of the mart and its table.
    pub name: String,
    /// The description shown to users.
    pub description: String,
    /// The query that produces the rows.
    pub sql: String,
    /// The query that lists a row's inputs. Its parameters are the row's grain values.
    pub explain: Option<String>,
    /// The columns that identify a row.
    pub grain: Vec<String>,
    /// Column descriptions.
    pub columns: BTreeMap<String, String>,
    /// How long to wait for further changes before rebuilding.
    pub debounce: Duration,
    /// The declared freshness target. See [`Self::freshness_target`].
    pub freshness: Option<Duration>,
    /// If set, the query's results are clustered.
    pub clustering: Option<Box<Clustering>>,
    /// The columns by which the mart is refreshed incrementally, if any.
    pub by: Vec<String>,
    /// The earlier days that it keeps.
    pub days: Days,
    /// The mart is not built until one of these tables has had rows.
    pub requires: Vec<String>,
    /// The Gold marts of the same pack whose violations this mart lists. It should be empty.
    pub checks: Vec<String>,
    /// What readers of the checked marts are shown while this one has rows.
    pub notice: Option<String>,
    /// Whether a check raises an alert when it gains rows. By default, only one without a notice does.
    pub alert: Option<bool>,
    /// If set, closings store its rows in `system.closed_rows`.
    pub lock: Option<Lock>,
    /// Whether it is in a pack of views with [`Self::PROJECT_FILE`], which allows more names.
    pub is_in_project: bool,
}

impl Mart {
    /// The file that write transactions add to the pack of views.
    pub const PROJECT_FILE: &str = "views.project.json";

    /// Creates a mart without any options.
    pub fn new(layer: Layer, name: impl Into<String>, sql: impl Into<String>) -> Self {
        Self {
            layer,
            name: name.into(),
            description: String::new(),
            sql: sql.into(),
            explain: None,
            grain: Vec::new(),
            columns: BTreeMap::new(),
            debounce: Duration::ZERO,
            freshness: None,
            clustering: None,
            by: Vec::new(),
            days: Days::All,
            requires: Vec::new(),
            checks: Vec::new(),
            notice: None,
            alert: None,
            lock: None,
            is_in_project: false,
        }
    }

    /// Returns how long the mart can await its next build before its readers get a notice.
    pub fn freshness_target(&self) -> Duration {
        const DEFAULT: Duration = Duration::from_secs(300);
        // A mart with a longer debounce is certain to miss the default.
        self.freshness.unwrap_or(if self.debounce < DEFAULT { DEFAULT } else { Duration::ZERO })
    }

    /// Returns whether the mart's table has this schema and name.
    pub fn is(&self, layer: Layer, name: &str) -> bool {
        self.layer == layer && self.name == name
    }
}

#[derive(Deserialize)]
#[serde(untagged, expecting = "expected a name or a list of names")]
enum Names {
    One(String),
    Many(Vec<String>),
}

fn names(raw: Option<Names>) -> Vec<String> {
    match raw {
        None => Vec::new(),
        Some(Names::One(name)) => vec![name],
        Some(Names::Many(names)) => names,
    }
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct RawMarts {
    marts: Vec<RawMart>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct RawMart {
    name: String,
    description: String,
    sql: String,
    explain: Option<String>,
    #[serde(default)]
    grain: Vec<String>,
    #[serde(default)]
    columns: BTreeMap<String, String>,
    #[serde(default = "five")]
    debounce_seconds: f64,
    freshness_seconds: Option<u32>,
    by: Option<Names>,
    days: Option<Days>,
    requires: Option<Names>,
    checks: Option<Names>,
    notice: Option<String>,
    alert: Option<bool>,
    lock: Option<Lock>,
}

fn five() -> f64 {
    5.0
}

/// Validates `debounce_seconds`.
pub(super) fn debounce(seconds: f64) -> Result<Duration, String> {
    match (0.0..=86_400.0).contains(&seconds) {
        true => Ok(Duration::from_secs_f64(seconds)),
        false => Err("debounce_seconds must be between 0 and 86400".to_owned()),
    }
}

/// Reads a pack's marts; a pack without the file has none.
pub(super) fn parse(files: &[(String, Vec<u8>)]) -> Result<Vec<Mart>, Vec<PackFault>> {
    let Some((_, content)) = files.iter().find(|(path, _)| path == MARTS) else {
        return Ok(Vec::new());
    };
    let whole = |line, message| vec![PackFault { file: MARTS.to_owned(), line, message }];
    let text = std::str::from_utf8(content)
        .map_err(|e| whole(0, format!("the file is not valid UTF-8: {e}")))?;
    let raw: RawMarts = serde_yaml_ng::from_str(text)
        .map_err(|e| whole(e.location().map_or(0, |l| l.line() as u32), e.to_string()))?;
    validate(raw.marts, (MARTS, text), Layer::Gold, files)
}

/// Validates the tables defined in a file.
pub(super) fn validate(
    raw: Vec<RawMart>,
    (file, text): (&str, &str),
    layer: Layer,
    files: &[(String, Vec<u8>)],
) -> Result<Vec<Mart>, Vec<PackFault>> {
    let mut errors = Vec::new();
    let mut marts: Vec<Mart> = Vec::new();
    let is_in_project = is_project(files);
    let defined: Vec<String> = raw.iter().map(|m| m.name.clone()).collect();
    for m in raw {
        let name = m.name.clone();
        let mut error = |message: String| {
            let line = super::positions::line_of_name(text, &name);
            errors.push(PackFault { file: file.to_owned(), line, message });
        };
        // The names of dbt models often contain `__`.
        let is_model = is_in_project && crate::paths::is_identifier(&m.name);
        if let (false, Err(e)) = (is_model, crate::paths::validate_table(&m.name)) {
            error(e.message);
        }
        if marts.iter().any(|other| other.name == m.name) {
            error(format!("mart {} is defined twice", m.name));
        }
        let debounce = debounce(m.debounce_seconds).unwrap_or_else(|why| {
            error(format!("mart {}: {why}", m.name));
            Duration::ZERO
        });
        if m.explain.is_some() && m.grain.is_empty() {
            error(format!(
                "mart {}: `explain` requires `grain`, the columns that identify a row",
                m.name
            ));
        }
        if layer != Layer::Gold && (m.by.is_some() || m.days.is_some()) {
            error(format!("table {}: `by` and `days` apply only to the marts in {MARTS}", m.name));
        }
        if layer != Layer::Gold && m.lock.is_some() {
            error(format!("table {}: `lock` applies only to the marts in {MARTS}", m.name));
        }
        let checks = names(m.checks);
        if checks
            .iter()
            .any(|name| layer != Layer::Gold || *name == m.name || !defined.contains(name))
        {
            error(format!("mart {}: `checks` must name other marts in {MARTS}", m.name));
        }
        if m.notice.is_some() && checks.is_empty() {
            error(format!("mart {}: `notice` requires `checks`", m.name));
        }
        if m.alert.is_some() && checks.is_empty() {
            error(format!("mart {}: `alert` requires `checks`", m.name));
        }
        let mut read = |path: &str| match sql(files, path) {
            Ok(text) => text,
            Err(why) => {
                error(format!("mart {}: {why}", m.name));
                String::new()
            }
        };
        let query = read(&m.sql);
        let explain = m.explain.as_deref().map(&mut read);
        marts.push(Mart {
            layer,
            name: m.name,
            description: m.description,
            sql: query,
            explain,
            grain: m.grain,
            columns: m.columns,
            debounce,
            freshness: m.freshness_seconds.map(|seconds| Duration::from_secs(seconds.into())),
            clustering: None,
            by: names(m.by),
            days: m.days.unwrap_or_default(),
            requires: names(m.requires),
            checks,
            notice: m.notice,
            alert: m.alert,
            lock: m.lock,
            is_in_project,
        });
    }
    if errors.is_empty() { Ok(marts) } else { Err(errors) }
}

fn is_project(files: &[(String, Vec<u8>)]) -> bool {
    files.iter().any(|(path, _)| path == Mart::PROJECT_FILE)
}

fn sql(files: &[(String, Vec<u8>)], path: &str) -> Result<String, String> {
    let (_, content) = files
        .iter()
        .find(|(p, _)| p == path)
        .ok_or_else(|| format!("the pack has no file {path}"))?;
    let text = std::str::from_utf8(content).map_err(|e| format!("{path} is not UTF-8: {e}"))?;
    if text.len() > MAX_SQL {
        return Err(format!("{path} has {} bytes; the limit is {MAX_SQL}", text.len()));
    }
    // The query engine has checked a view, and accepts more syntax than this parser.
    if is_project(files) {
        return Ok(text.to_owned());
    }
    let parsed = Parser::parse_sql(&GenericDialect, text).map_err(|e| format!("{path}: {e}"))?;
    match parsed.len() {
        1 => Ok(text.trim().trim_end_matches(';').to_owned()),
        n => Err(format!("{path} has {n} statements; a mart must be a single query")),
    }
}

#[cfg(test)]
mod tests {
    //! Tests of mart definitions.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::{Days, parse};

    fn files(yaml: &str, sql: &str) -> Vec<(String, Vec<u8>)> {
        vec![("marts.yaml".into(), yaml.into()), ("marts/a.sql".into(), sql.into())]
    }

    #[test]
    fn a_mart_is_a_query_with_a_grain() {
        let yaml = "marts:\n  - {name: a, description: d, sql: marts/a.sql, explain: marts/a.sql, grain: [stage], debounce_seconds: 0.5}\n";
        let marts = parse(&files(yaml, "SELECT 1 AS stage;\n")).unwrap();
        assert_eq!(
            (marts[0].sql.as_str(), marts[0].grain.as_slice()),
            ("SELECT 1 AS stage", ["stage".to_owned()].as_slice())
        );
        assert_eq!(marts[0].debounce.as_millis(), 500);
        assert!(parse(&[]).unwrap().is_empty());
    }

    #[test]
    fn only_the_key_days_decides_which_days_are_kept() {
        for (keys, days) in [
            ("", Days::All),
            ("by: k", Days::All),
            ("requires: [t]", Days::All),
            ("days: latest", Days::Latest),
            ("by: [k, l], days: latest", Days::Latest),
        ] {
            let yaml = format!("marts: [{{name: a, description: d, sql: marts/a.sql, {keys}}}]");
            let mart = parse(&files(&yaml, "SELECT 1")).unwrap().remove(0);
            assert_eq!(mart.days, days, "{keys}");
        }
    }

    #[test]
    fn reports_errors_with_their_location() {
        let errors = |yaml: &str, sql: &str| parse(&files(yaml, sql)).unwrap_err();
        let single_mart = "marts:\n  - {name: a, description: d, sql: marts/a.sql}\n";
        assert!(errors(single_mart, "SELECT 1; SELECT 2")[0].message.contains("2 statements"));
        assert!(errors(single_mart, "SELEC 1")[0].message.contains("marts/a.sql"));
        assert_eq!(errors(single_mart, "SELEC 1")[0].line, 2);
        assert!(
            errors("marts:\n  - {name: a, description: d, sql: b.sql}\n", "")[0]
                .message
                .contains("no file b.sql")
        );
        assert!(
            errors("marts:\n  - {name: 'A b', description: d, sql: marts/a.sql}\n", "SELECT 1")
                .len()
                == 1
        );
        assert!(
            errors(
                "marts:\n  - {name: a, description: d, sql: marts/a.sql, explain: marts/a.sql}\n",
                "SELECT 1"
            )[0]
            .message
            .contains("grain")
        );
        assert!(errors("marts:\n  - {nam: a}\n", "SELECT 1")[0].line > 0);
    }
}
