//! Parses a pack's metric files. Names are resolved later, when a tenant's packs are merged.

pub(crate) mod expression;
mod fields;
mod keys;
pub(crate) mod sql;
pub(crate) mod values;
pub(crate) mod yaml;

use crate::calendar::{Calendar, Grain};
use crate::definitions::{Fault, Origin};
use crate::formula::Timing;
use crate::style::{Format, Order, Style};
use expression::Expression;
use fields::{flag, text};
use keys::*;
use sql::Sql;
use values::TableName;
use yaml::{LineError, Located, Node, Value};

/// The maximum number of models in a pack.
const MAX_MODELS: usize = 100;
/// The maximum number of metrics in a pack.
const MAX_METRICS: usize = 1000;
/// The maximum number of joins in a model.
pub(crate) const MAX_JOINS: usize = 16;
/// The maximum number of values in a dimension's `order`.
const MAX_ORDERED_VALUES: usize = 200;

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
    pub(crate) label: Option<String>,
    pub(crate) description: String,
    pub(crate) table: Located<TableName>,
    pub(crate) filter: Option<Located<Sql>>,
    pub(crate) key: Option<Names>,
    pub(crate) time: Option<Located<String>>,
    pub(crate) step: Option<Grain>,
    pub(crate) until_today: bool,
    pub(crate) closes: Option<bool>,
    pub(crate) dimensions: Vec<RawDimension>,
    /// The column, the word and its condition.
    pub(crate) words: Vec<(String, String, Located<Sql>)>,
    pub(crate) joins: Vec<RawJoin>,
    /// A finer table and its further dimensions.
    pub(crate) detail: Option<(Located<TableName>, Names)>,
    /// A count of omitted rows, and the columns from which they are omitted.
    pub(crate) missing: Vec<(Located<Sql>, Names)>,
    /// A currency, and the columns that are null for lack of its rate.
    pub(crate) lacks_rate: Vec<(Located<Sql>, Names)>,
    pub(crate) unconverted: Option<RawUnconverted>,
    /// The dimensions of a customer's name and ID.
    pub(crate) customer: Option<(Located<String>, Option<Located<String>>)>,
}

/// The amounts of a model that lack an exchange rate, as written.
#[derive(Debug)]
pub(crate) struct RawUnconverted {
    /// The model whose rows have them, if it is another.
    pub(crate) model: Option<Located<String>>,
    /// The table that has them, if it is not that of the model.
    pub(crate) table: Option<TableName>,
    pub(crate) currency: Located<Sql>,
    /// The argument of a sum, and the part of it that lacks a rate.
    pub(crate) amounts: Vec<(Sql, Located<Sql>)>,
    /// The argument of a sum and its other part, unless that is the argument itself.
    pub(crate) converted: Vec<(Sql, Located<Sql>)>,
}

/// A dimension as written.
#[derive(Debug)]
pub(crate) struct RawDimension {
    pub(crate) name: Located<String>,
    pub(crate) description: Option<String>,
    pub(crate) expression: Option<Located<Sql>>,
    /// `None` if only the name is written.
    pub(crate) style: Option<Style>,
    /// Whether it is omitted while the table lacks a column that it reads.
    pub(crate) is_optional: bool,
}

/// Additions to a metric that is defined elsewhere.
#[derive(Debug)]
pub(crate) struct RawExtension {
    pub(crate) origin: Origin,
    pub(crate) metric: String,
    pub(crate) model: Option<String>,
    pub(crate) dimensions: Names,
    pub(crate) style: Style,
    pub(crate) is_hidden: Option<bool>,
    pub(crate) default_by: Option<Names>,
}

/// A join as written.
#[derive(Debug)]
pub(crate) struct RawJoin {
    pub(crate) table: TableName,
    pub(crate) on: Vec<(String, Located<String>)>,
    pub(crate) take: Vec<(String, Located<String>)>,
}

/// A join that is added to models of any pack.
#[derive(Debug)]
pub(crate) struct SharedJoin {
    pub(crate) origin: Origin,
    pub(crate) models: Names,
    pub(crate) join: RawJoin,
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
    pub(crate) style: Style,
    pub(crate) is_hidden: bool,
    pub(crate) default_by: Names,
    pub(crate) timing: Located<Timing>,
    pub(crate) missing: Option<Located<Sql>>,
    pub(crate) missing_reason: Option<String>,
}

/// The contents of one pack's metric files.
#[derive(Debug, Default)]
pub(crate) struct Parsed {
    pub(crate) calendars: Vec<(Origin, Calendar)>,
    pub(crate) models: Vec<RawModel>,
    pub(crate) joins: Vec<SharedJoin>,
    pub(crate) metrics: Vec<RawMetric>,
    pub(crate) extensions: Vec<RawExtension>,
    /// The timestamp columns that hold dates, each as `TABLE.COLUMN`.
    pub(crate) dates: Vec<(Origin, String)>,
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

    /// Returns whether the files use keys that a node of release 1.1 rejects.
    pub(crate) fn needs_version_2(&self) -> bool {
        let is_extended = |raw: &RawUnconverted| raw.table.is_some() || !raw.converted.is_empty();
        self.models.iter().any(|model| {
            model.closes.is_some()
                || !model.lacks_rate.is_empty()
                || model.unconverted.as_ref().is_some_and(is_extended)
        })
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
        let dates = root.names_at("dates")?.into_iter().flatten();
        self.dates.extend(dates.map(|column| (file.at(column.line), column.value)));
        for node in root.list_at("joins")? {
            let join = join(node, SHARED_JOIN_KEYS)?;
            let models =
                node.names_at("models")?.ok_or_else(|| node.error("`models` is required"))?;
            self.joins.push(SharedJoin { origin: file.at(node.line), models, join });
        }
        let models = root.list_at("models")?;
        let metrics = root.list_at("metrics")?;
        if let Some(node) = models.get(MAX_MODELS - self.models.len()) {
            return Err(node.error(format!("a pack can define at most {MAX_MODELS} models")));
        }
        if let Some(node) = metrics.get(MAX_METRICS - self.metrics.len() - self.extensions.len()) {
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
            if node.get("extends").is_some() {
                match extension(file, node) {
                    Ok(extension) => self.extensions.push(extension),
                    Err(e) => self.faults.push(file.report("extension", "", &e)),
                }
                continue;
            }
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
    let time = node.optional("time", text)?;
    let step = node.optional("step", values::step)?;
    if let (None, Some(step)) = (&time, &step) {
        return Err(step.error("`step` requires `time`"));
    }
    let until = node.optional("until", values::today)?;
    if let (None, Some(until)) = (&time, &until) {
        return Err(until.error("`until` requires `time`"));
    }
    let mut words = Vec::new();
    for (column, of_column) in node.entries_at("words")? {
        for (word, condition) in of_column.entries(&format!("`words.{column}`"))? {
            words.push((column.clone(), word.clone(), condition.scalar(word, Sql::parse)?));
        }
    }
    let joins = node.list_at("joins")?;
    if let Some(node) = joins.get(MAX_JOINS) {
        return Err(node.error(format!("a model can have at most {MAX_JOINS} joins")));
    }
    Ok(RawModel {
        origin: file.at(name.line),
        name: name.value,
        description: value(node.optional("description", text)?).unwrap_or_default(),
        label: value(node.optional("label", text)?),
        table: node.required("table", values::table)?,
        filter: node.optional("where", Sql::parse)?,
        key: node.names_at("key")?,
        time,
        step: value(step),
        until_today: until.is_some(),
        closes: value(node.optional("closes", flag)?),
        dimensions: dimensions(node)?,
        words,
        detail: node.get("detail").map(detail).transpose()?,
        joins: joins.iter().map(|node| join(node, JOIN_KEYS)).collect::<Result<_, _>>()?,
        missing: columns_by_sql(node, "missing")?,
        lacks_rate: columns_by_sql(node, "lacks_rate")?,
        unconverted: node.get("unconverted").map(unconverted).transpose()?,
        customer: node.get("customer").map(customer).transpose()?,
    })
}

fn customer(node: &Node) -> Result<(Located<String>, Option<Located<String>>), LineError> {
    node.expect_keys("`customer`", CUSTOMER_KEYS)?;
    Ok((node.required("name", text)?, node.optional("key", text)?))
}

/// Reads a mapping from SQL to lists of columns.
fn columns_by_sql(node: &Node, key: &str) -> Result<Vec<(Located<Sql>, Names)>, LineError> {
    let mut entries = Vec::new();
    for (written, columns) in node.entries_at(key)? {
        let sql = Sql::parse(written).map_err(|why| columns.error(format!("`{key}`: {why}")))?;
        entries.push((Located { line: columns.line, value: sql }, columns.names(written)?));
    }
    Ok(entries)
}

/// Reads a mapping from the arguments of sums to SQL.
fn sql_by_argument(node: &Node, key: &str) -> Result<Vec<(Sql, Located<Sql>)>, LineError> {
    let mut entries = Vec::new();
    for (argument, part) in node.entries_at(key)? {
        let sql = Sql::parse(argument).map_err(|why| part.error(format!("`{key}`: {why}")))?;
        entries.push((sql, part.scalar(argument, Sql::parse)?));
    }
    Ok(entries)
}

fn unconverted(node: &Node) -> Result<RawUnconverted, LineError> {
    node.expect_keys("`unconverted`", UNCONVERTED_KEYS)?;
    Ok(RawUnconverted {
        amounts: sql_by_argument(node, "amounts")?,
        converted: sql_by_argument(node, "converted")?,
        model: node.optional("model", text)?,
        table: value(node.optional("table", values::table)?),
        currency: node.required("currency", Sql::parse)?,
    })
}

fn dimensions(model: &Node) -> Result<Vec<RawDimension>, LineError> {
    let mut all: Vec<RawDimension> = Vec::new();
    for node in model.list_at("dimensions")? {
        let expression = node.optional("expression", Sql::parse)?;
        let (name, style) = if matches!(node.value, Value::Map(_)) {
            node.expect_keys("each dimension", DIMENSION_KEYS)?;
            let name = if expression.is_some() { values::name } else { text };
            (node.required("name", name)?, Some(style(node, true)?))
        } else {
            (node.scalar("dimensions", text)?, None)
        };
        if all.iter().any(|other| other.name.value == name.value) {
            return Err(name.error(format!("`dimensions` lists {} twice", name.value)));
        }
        let description = value(node.optional("description", text)?);
        let is_optional = value(node.optional("optional", flag)?).unwrap_or_default();
        all.push(RawDimension { name, description, expression, style, is_optional });
    }
    Ok(all)
}

fn style(node: &Node, is_dimension: bool) -> Result<Style, LineError> {
    let order = match node.get("order") {
        Some(list) if is_dimension && matches!(list.value, Value::List(_)) => {
            let listed = list.names("order")?;
            if !(1..=MAX_ORDERED_VALUES).contains(&listed.len()) {
                return Err(
                    list.error(format!("`order` must list 1 to {MAX_ORDERED_VALUES} values"))
                );
            }
            Some(Order::Listed(listed.into_iter().map(|item| item.value).collect()))
        }
        _ => value(node.optional("order", values::direction)?),
    };
    let label = value(node.optional("label", text)?);
    let null_label = value(node.optional("null_label", text)?);
    Ok(Style { label, format: value(node.optional("format", Format::parse)?), order, null_label })
}

fn extension(file: &Origin, node: &Node) -> Result<RawExtension, LineError> {
    node.expect_keys("each entry", EXTENSION_KEYS)?;
    let metric = node.required("extends", text)?;
    Ok(RawExtension {
        origin: file.at(metric.line),
        metric: metric.value,
        model: value(node.optional("model", text)?),
        dimensions: node.names_at("dimensions")?.unwrap_or_default(),
        style: style(node, false)?,
        is_hidden: value(node.optional("hidden", flag)?),
        default_by: node.names_at("default_by")?,
    })
}

fn detail(node: &Node) -> Result<(Located<TableName>, Names), LineError> {
    node.expect_keys("`detail`", DETAIL_KEYS)?;
    let names =
        node.names_at("dimensions")?.ok_or_else(|| node.error("`dimensions` is required"))?;
    Ok((node.required("table", values::table)?, names))
}

fn join(node: &Node, keys: &[&str]) -> Result<RawJoin, LineError> {
    node.expect_keys("each join", keys)?;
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
        style: style(node, false)?,
        is_hidden: value(node.optional("hidden", flag)?).unwrap_or_default(),
        default_by: node.names_at("default_by")?.unwrap_or_default(),
        timing,
        missing: node.optional("missing", Sql::parse)?,
        missing_reason: value(node.optional("missing_reason", text)?),
    })
}
