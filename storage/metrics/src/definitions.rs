//! A tenant's models and metrics after merging.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::nearest::suggestion;
use lakewright_storage::pack::PackFault;

use crate::calendar::{Calendar, Grain};
use crate::formula::{Formula, Timing};

/// The SQL schema that contains the models.
pub const SCHEMA: &str = "metrics";
/// The column that selects an earlier state of the lake.
pub const KNOWN_AT: &str = "known_at";
/// The suffix of the column that counts the rows that a metric omits.
pub const MISSING: &str = "__missing";

/// The definitions in all of a tenant's packs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Definitions {
    /// The tenant's calendar.
    pub calendar: Calendar,
    /// The valid models, sorted by name.
    pub models: Vec<Arc<Model>>,
    /// The errors of definitions that were omitted.
    pub faults: Vec<Fault>,
}

impl Definitions {
    /// Returns a model by name.
    pub fn model(&self, name: &str) -> Option<&Arc<Model>> {
        self.models.iter().find(|model| model.name == name)
    }

    /// Iterates over all metrics with their models.
    pub fn metrics(&self) -> impl Iterator<Item = (&Arc<Model>, &Metric)> {
        self.models.iter().flat_map(|model| model.metrics.iter().map(move |m| (model, m)))
    }

    /// Finds `METRIC` or `MODEL.METRIC`. An unqualified name must be unique.
    pub fn metric(&self, name: &str) -> Result<(&Arc<Model>, &Metric), Error> {
        let (qualifier, bare) = name.split_once('.').map_or((None, name), |(q, n)| (Some(q), n));
        let qualified = |(model, m): (&Arc<Model>, &Metric)| format!("{}.{}", model.name, m.name);
        let found: Vec<_> = self
            .metrics()
            .filter(|(model, m)| m.name == bare && qualifier.is_none_or(|q| q == model.name))
            .collect();
        match found[..] {
            [only] => Ok(only),
            [] => {
                let known: Vec<String> = match qualifier {
                    Some(_) => self.metrics().map(qualified).collect(),
                    None => self.metrics().map(|(_, m)| m.name.clone()).collect(),
                };
                let subject = format!("metric {bare}");
                let hint = match self.faults.iter().find(|f| f.subject == subject) {
                    Some(fault) => format!("; its definition is invalid: {fault}"),
                    None => suggestion(name, &known),
                };
                Err(Error::new(ErrorCode::NotFound, format!("metric {name} does not exist{hint}")))
            }
            _ => {
                let names: Vec<String> = found.into_iter().map(qualified).collect();
                let message = format!("metric {name} is ambiguous; use {}", names.join(" or "));
                Err(Error::new(ErrorCode::InvalidArgument, message))
            }
        }
    }
}

/// The location of a definition.
#[derive(Clone, Debug, Default, PartialEq, Eq, PartialOrd, Ord)]
pub struct Origin {
    /// The pack's name.
    pub pack: String,
    /// The file's path within the pack.
    pub file: String,
    /// The 1-based line.
    pub line: u32,
}

impl Origin {
    /// Returns a pack error at this location.
    pub fn fault(&self, message: impl Into<String>) -> PackFault {
        PackFault { file: self.file.clone(), line: self.line, message: message.into() }
    }
}

impl fmt::Display for Origin {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}:{}", self.pack, self.file, self.line)
    }
}

/// An invalid definition.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Fault {
    /// The location of the error.
    pub origin: Origin,
    /// The cause.
    pub message: String,
    /// The kind and name of the definition, such as `metric revenue`, or empty.
    pub subject: String,
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", self.origin, self.message)
    }
}

/// A table in the schema `metrics`.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Model {
    /// The name.
    pub name: String,
    /// The description shown to users.
    pub description: String,
    /// The schema of `table`, if the definition gives one.
    pub schema: Option<String>,
    /// The unquoted name of the table or mart that supplies the rows.
    pub table: String,
    /// The SQL condition that selects the rows. It may use joined columns.
    pub filter: Option<String>,
    /// The columns that identify a row, or none if they are unknown.
    pub key: Vec<String>,
    /// The date or timestamp column from which the grains are derived.
    pub time: Option<String>,
    /// The interval between values of `time`. It is never a fiscal grain.
    pub step: Option<Grain>,
    /// Whether the table covers every step up to today, including those without rows.
    pub until_today: bool,
    /// The time dimensions: none without `time`, and none that is finer than `step`.
    pub grains: Vec<Grain>,
    /// The other dimensions: columns of the table, then all joined columns.
    pub dimensions: Vec<String>,
    /// Dimensions that are computed from a row, as name and SQL. Only `metric why` adds them.
    pub computed: Vec<(String, String)>,
    /// The SQL condition for each column and word.
    pub words: BTreeMap<String, BTreeMap<String, String>>,
    /// Left joins, in order.
    pub joins: Vec<Join>,
    /// The metrics. One may have the name of a table column, but not of a dimension.
    pub metrics: Vec<Metric>,
    /// The location of the definition.
    pub origin: Origin,
}

impl Model {
    /// Returns a metric by name.
    pub fn metric(&self, name: &str) -> Option<&Metric> {
        self.metrics.iter().find(|metric| metric.name == name)
    }
}

/// A left join in which each row must have at most one match.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Join {
    /// The schema of `table`, if the definition gives one.
    pub schema: Option<String>,
    /// The unquoted name of the joined table.
    pub table: String,
    /// Pairs of a column of the joined table and a column of the model or of an earlier join.
    pub on: Vec<(String, String)>,
    /// Pairs of a new name, which the model's table does not use, and a column of the joined table.
    pub take: Vec<(String, String)>,
}

/// A column of a model that is computed for each group.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Metric {
    /// The name, unique within the model.
    pub name: String,
    /// The description shown to users.
    pub description: String,
    /// The expression as written.
    pub expression: String,
    /// The metric's own `at`, `window` or `ago`. It has already been applied to each part.
    pub timing: Timing,
    /// The formula, which has at least one part.
    pub formula: Formula,
    /// The formula of `NAME__missing`: a sum of parts, in which a null part counts as zero.
    pub missing: Formula,
    /// The dimensions and grains by which the metric may be grouped and filtered.
    pub dimensions: Vec<String>,
    /// The table columns and joined columns that `formula` and `missing` read.
    pub columns: BTreeSet<String>,
    /// The location of the expression.
    pub origin: Origin,
}

impl Metric {
    /// Returns whether the metric may be grouped and filtered by a column of its model.
    pub fn allows(&self, dimension: &str) -> bool {
        dimension == KNOWN_AT || self.dimensions.iter().any(|name| name == dimension)
    }
}
