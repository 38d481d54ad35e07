//! Parses a pack's metric files. Names are resolved later, when a tenant's packs are merged.

pub(crate) mod expression;
mod fields;
pub(crate) mod sql;
pub(crate) mod values;
pub(crate) mod yaml;

use crate::calendar::{Calendar, Grain};
use crate::definitions::{Fault, Origin};
use crate::formula::Timing;
use expression::Expression;
use fields::text;
use sql::Sql;
use values::TableName;
use yaml::{LineError, Located, Node};

/// The maximum number of models in a pack.
const MAX_MODELS: usize = 100;
/// The maximum number of metrics in a pack.
const MAX_METRICS: usize = 1000;
/// The maximum number of joins in a model.
const MAX_JOINS: usize = 16;

const FILE_KEYS: &[&str] = &["calendar", "models", "metrics"];
const CALENDAR_KEYS: &[&str] = &["zone", "fiscal_year_starts"];
const MODEL_KEYS: &[&str] = &[
    "name",
    "description",
    "table",
    "where",
    "key",
    "time",
    "step",
    "until",
    "dimensions",
    "words",
    "joins",
    "missing",
];
const JOIN_KEYS: &[&str] = &["table", "on", "take"];
const METRIC_KEYS: &[&str] =
    &["name", "description", "model", "expression", "dimensions", "at", "window", "ago", "missing"];

/// Returns whether a path within a pack contains metric definitions.
pub fn is_metrics_file(path: &str) -> bool {
    let stem = path.strip_suffix(".yaml").or_else(|| path.strip_suffix(".yml"));
    stem.is_some_and(|stem| stem == "metrics" || stem.starts_with("metrics/"))
}

type Names = Vec<Located<String>>;

/// A model as written.
#[derive(Debug)]
pub(crate) struct RawModel {
    pub(crate) origin: Origin,
    pub(crate) name: String,
    pub(crate) description: String,
    pub(crate) table: Located<TableName>,
    pub(crate) filter: Option<Located<Sql>>,
    pub(crate) key: Option<Names>,
    pub(crate) time: Option<Located<String>>,
    pub(crate) step: Option<Grain>,
    pub(crate) until_today: bool,
    pub(crate) dimensions: Names,
    /// The column, the word and its condition.
    pub(crate) words: Vec<(String, String, Located<Sql>)>,
    pub(crate) joins: Vec<RawJoin>,
    /// A count of omitted rows, and the columns from which they are omitted.
    pub(crate) missing: Vec<(Located<Sql>, Names)>,
}

/// A join as written.
#[derive(Debug)]
pub(crate) struct RawJoin {
    pub(crate) table: TableName,
    pub(crate) on: Vec<(String, Located<String>)>,
    pub(crate) take: Vec<(String, Located<String>)>,
}

/// A metric as written.
#[derive(Debug)]
pub(crate) struct RawMetric {
    pub(crate) origin: Origin,
    pub(crate) name: String,
    pub(crate) description: String,
    pub(crate) model: Option<Located<String>>,
    pub(crate) expression: Located<Expression>,
    pub(crate) dimensions: Option<Names>,
    pub(crate) timing: Located<Timing>,
    pub(crate) missing: Option<Located<Sql>>,
}

/// The contents of one pack's metric files.
#[derive(Debug, Default)]
pub(crate) struct Parsed {
    pub(crate) calendars: Vec<(Origin, Calendar)>,
    pub(crate) models: Vec<RawModel>,
    pub(crate) metrics: Vec<RawMetric>,
    pub(crate) faults: Vec<Fault>,
    /// Whether a model or a whole file could not be read.
    pub(crate) lacks_models: bool,
    /// The names of the metrics that could not be read.
    pub(crate) invalid_metrics: Vec<String>,
}

impl Origin {
    pub(crate) fn at(&self, line: u32) -> Self {
        Self { line, ..self.clone() }
    }

    pub(crate) fn error(&self, message: String) -> LineError {
        LineError { line: self.line, message }
    }

    /// Attributes an error to a definition in this file.
    pub(crate) fn report(&self, kind: &str, name: &str, error: &LineError) -> Fault {
        let subject = format!("{kind} {name}");
        let message = format!("{}: {}", subject.trim_end(), error.message);
        Fault { origin: self.at(error.line), message, subject }
    }
}

impl Parsed {
    pub(crate) fn new(pack: &str, files: &[(String, Vec<u8>)]) -> Self {
        let mut files: Vec<_> = files.iter().filter(|(path, _)| is_metrics_file(path)).collect();
        files.sort();
        let mut parsed = Self::default();
        for (path, content) in files {
            let file = Origin { pack: pack.to_owned(), file: path.clone(), line: 1 };
            if let Err(LineError { line, message }) = parsed.read(&file, content) {
                parsed.faults.push(Fault {
                    origin: file.at(line),
                    message,
                    subject: String::new(),
                });
                parsed.lacks_models = true;
            }
        }
        parsed
    }

    fn read(&mut self, file: &Origin, content: &[u8]) -> Result<(), LineError> {
        let root = yaml::read(content)?;
        root.expect_keys("the file", FILE_KEYS)?;
        if let Some(node) = root.get("calendar") {
            match calendar(node) {
                Ok(calendar) => self.calendars.push((file.at(node.line), calendar)),
                Err(e) => self.faults.push(file.report("calendar", "", &e)),
            }
        }
        let (models, metrics) = (root.list_at("models")?, root.list_at("metrics")?);
        if let Some(node) = models.get(MAX_MODELS - self.models.len()) {
            return Err(node.error(format!("a pack can define at most {MAX_MODELS} models")));
        }
        if let Some(node) = metrics.get(MAX_METRICS - self.metrics.len()) {
            return Err(node.error(format!("a pack can define at most {MAX_METRICS} metrics")));
        }
        let name = |node: &Node| node.required("name", text).map(|n| n.value).unwrap_or_default();
        for node in models {
            match model(file, node) {
                Ok(model) => self.models.push(model),
                Err(e) => {
                    self.faults.push(file.report("model", &name(node), &e));
                    self.lacks_models = true;
                }
            }
        }
        for node in metrics {
            match metric(file, node) {
                Ok(metric) => self.metrics.push(metric),
                Err(e) => {
                    self.faults.push(file.report("metric", &name(node), &e));
                    self.invalid_metrics.push(name(node));
                }
            }
        }
        Ok(())
    }
}

fn value<T>(located: Option<Located<T>>) -> Option<T> {
    located.map(|located| located.value)
}

fn calendar(node: &Node) -> Result<Calendar, LineError> {
    node.expect_keys("it", CALENDAR_KEYS)?;
    let default = Calendar::default();
    Ok(Calendar {
        zone: value(node.optional("zone", values::zone)?).unwrap_or(default.zone),
        fiscal_year_starts: value(node.optional("fiscal_year_starts", values::month)?)
            .unwrap_or(default.fiscal_year_starts),
    })
}

fn model(file: &Origin, node: &Node) -> Result<RawModel, LineError> {
    node.expect_keys("each entry", MODEL_KEYS)?;
    let name = node.required("name", values::name)?;
    let (time, step) = (node.optional("time", text)?, node.optional("step", values::step)?);
    if let (None, Some(step)) = (&time, &step) {
        return Err(step.error("`step` requires `time`"));
    }
    let until = node.optional("until", values::today)?;
    if let (None, Some(until)) = (&step, &until) {
        return Err(until.error("`until` requires `step`"));
    }
    let mut words = Vec::new();
    for (column, of_column) in node.entries_at("words")? {
        for (word, condition) in of_column.entries(&format!("`words.{column}`"))? {
            words.push((column.clone(), word.clone(), condition.scalar(word, Sql::parse)?));
        }
    }
    let mut missing = Vec::new();
    for (count, columns) in node.entries_at("missing")? {
        let sql = Sql::parse(count).map_err(|why| columns.error(format!("`missing`: {why}")))?;
        missing.push((Located { line: columns.line, value: sql }, columns.names(count)?));
    }
    let joins = node.list_at("joins")?;
    if let Some(node) = joins.get(MAX_JOINS) {
        return Err(node.error(format!("a model can have at most {MAX_JOINS} joins")));
    }
    Ok(RawModel {
        origin: file.at(name.line),
        name: name.value,
        description: value(node.optional("description", text)?).unwrap_or_default(),
        table: node.required("table", values::table)?,
        filter: node.optional("where", Sql::parse)?,
        key: node.names_at("key")?,
        time,
        step: value(step),
        until_today: until.is_some(),
        dimensions: node.names_at("dimensions")?.unwrap_or_default(),
        words,
        joins: joins.iter().map(join).collect::<Result<_, _>>()?,
        missing,
    })
}

fn join(node: &Node) -> Result<RawJoin, LineError> {
    node.expect_keys("each join", JOIN_KEYS)?;
    let pairs = |key: &str, form: &str| -> Result<Vec<(String, Located<String>)>, LineError> {
        match node.entries_at(key)? {
            [] => Err(node.error(format!("a join requires `{key}: {{{form}}}`"))),
            pairs => pairs.iter().map(|(k, v)| Ok((k.clone(), v.scalar(k, text)?))).collect(),
        }
    };
    let table = node.required("table", values::table)?.value;
    let on = pairs("on", "JOINED_COLUMN: MODEL_COLUMN")?;
    let take = pairs("take", "NEW_NAME: JOINED_COLUMN")?;
    for (name, column) in &take {
        values::name(name).map_err(|why| column.error(format!("`take`: {why}")))?;
    }
    Ok(RawJoin { table, on, take })
}

fn metric(file: &Origin, node: &Node) -> Result<RawMetric, LineError> {
    node.expect_keys("each entry", METRIC_KEYS)?;
    let name = node.required("name", values::name)?;
    let timing = Timing {
        at: value(node.optional("at", values::at)?),
        window: value(node.optional("window", values::window)?),
        ago: value(node.optional("ago", values::span)?),
    };
    let timed: Vec<_> = ["at", "window", "ago"].iter().filter_map(|key| node.get(key)).collect();
    let line = timed.iter().map(|node| node.line).max().unwrap_or(name.line);
    let timing = Located { line, value: timing };
    if timed.len() > 1 {
        return Err(timing.error(
            "only one of `at`, `window` and `ago` is allowed; to offset a balance or a window, \
             define a second metric that uses it",
        ));
    }
    Ok(RawMetric {
        origin: file.at(name.line),
        name: name.value,
        description: value(node.optional("description", text)?).unwrap_or_default(),
        model: node.optional("model", text)?,
        expression: node.required("expression", Expression::parse)?,
        dimensions: node.names_at("dimensions")?,
        timing,
        missing: node.optional("missing", Sql::parse)?,
    })
}
