//! A tenant's models and metrics after merging.

use std::borrow::Cow;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::nearest::suggestion;
use lakewright_storage::pack::PackFault;

use crate::calendar::{Calendar, Grain};
use crate::formula::{Formula, Timing};
use crate::style::{Order, Style};

/// The SQL schema that contains the models.
pub const SCHEMA: &str = "metrics";
/// The column that selects an earlier state of the lake.
pub const KNOWN_AT: &str = "known_at";
/// The suffix of the column that counts the rows that a metric omits.
pub const MISSING: &str = "__missing";
/// The suffix of the column that names a currency for lack of whose rate a metric is null.
pub const LACKS_RATE: &str = "__lacks_rate";
/// The suffix of the column that has the position of a value in its dimension's `order`.
pub const ORDER: &str = "__order";
/// The suffix of the model that has those amounts of another that lack an exchange rate.
pub const UNCONVERTED: &str = "__unconverted";
/// The suffix of the metric of such a model that has the other amounts, converted.
pub const CONVERTED: &str = "__converted";
/// The dimension by which such a model must be grouped.
pub const CURRENCY: &str = "currency";
/// The reason of an error if a metric or a search needs a column that is masked for its reader.
pub const MASKED_INPUT: &str = "masked_input";

pub(crate) fn is_builtin(pack: &str) -> bool {
    lakewright_catalog::records::Pack::BUILTIN.contains(&pack)
}

/// Removes the built-in candidates for a name if the tenant has one of its own.
pub(crate) fn prefer_own<T>(definitions: &mut Vec<T>, is_own: impl Fn(&T) -> bool) {
    if definitions.iter().any(&is_own) {
        definitions.retain(is_own);
    }
}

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
        let named = |name: &str| self.models.iter().find(|model| model.name == name);
        named(name).or_else(|| named(name.strip_suffix(UNCONVERTED)?)?.unconverted.as_ref())
    }

    /// Iterates over all metrics with their models.
    pub fn metrics(&self) -> impl Iterator<Item = (&Arc<Model>, &Metric)> {
        self.models.iter().flat_map(|model| model.metrics.iter().map(move |m| (model, m)))
    }

    /// Returns each metric that fails if a joined row has several matches, with a sentence that
    /// says so and gives the remedy.
    pub fn aggregates_of_joined_rows(&self) -> Vec<(&Metric, String)> {
        let mut faults = Vec::new();
        for (_, metric) in self.metrics() {
            for part in metric.formula.parts() {
                let Some(joined) = &part.joined else { continue };
                let message = format!(
                    "metric {}: {part} fails if a row of the joined table {} has several matches. {}",
                    metric.name,
                    joined.table,
                    joined.advice()
                );
                faults.push((metric, message));
            }
        }
        faults
    }

    /// Finds `METRIC` or `MODEL.METRIC`. A tenant's own metric hides a built-in one.
    pub fn metric(&self, name: &str) -> Result<(&Arc<Model>, &Metric), Error> {
        let (qualifier, bare) = name.split_once('.').map_or((None, name), |(q, n)| (Some(q), n));
        let qualified = |(model, m): (&Arc<Model>, &Metric)| format!("{}.{}", model.name, m.name);
        let mut matching: Vec<_> = self
            .metrics()
            .filter(|(model, m)| m.name == bare && qualifier.is_none_or(|q| q == model.name))
            .collect();
        prefer_own(&mut matching, |(_, metric)| !is_builtin(&metric.origin.pack));
        match matching[..] {
            [only] => Ok(only),
            [] => {
                let names: Vec<String> = match qualifier {
                    Some(_) => self.metrics().map(qualified).collect(),
                    None => self.metrics().map(|(_, m)| m.name.clone()).collect(),
                };
                let subject = format!("metric {bare}");
                let hint = match self.faults.iter().find(|f| f.subject == subject) {
                    Some(fault) => format!("; its definition is invalid: {fault}"),
                    None => suggestion(name, &names),
                };
                Err(Error::new(ErrorCode::NotFound, format!("metric {name} does not exist{hint}")))
            }
            _ => {
                let names: Vec<String> = matching.into_iter().map(qualified).collect();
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
    /// The heading.
    pub label: Option<String>,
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
    /// The SQL that yields the time, unless it is the plain column.
    pub time_sql: Option<String>,
    /// The interval between values of `time`. It is never a fiscal grain.
    pub step: Option<Grain>,
    /// Whether the table covers every step up to today, including those without rows.
    pub until_today: bool,
    /// Whether a closing leaves out its metrics unless they are named, because past months change.
    pub stays_open: bool,
    /// The time dimensions: none without `time`, and none that is finer than `step`.
    pub grains: Vec<Grain>,
    /// The other dimensions: columns of the table and computed ones, then joined columns, then
    /// those of `detail`.
    pub dimensions: Vec<String>,
    /// Dimensions that are computed from a row, as name and SQL.
    pub computed: Vec<(String, String)>,
    /// The presentation of dimensions and grains, where the definition gives one.
    pub styles: BTreeMap<String, Style>,
    /// The descriptions of dimensions and grains.
    pub descriptions: BTreeMap<String, String>,
    /// The dimensions that say to which customer a row belongs.
    pub customer: Option<Customer>,
    /// The SQL condition for each column and word.
    pub words: BTreeMap<String, BTreeMap<String, String>>,
    /// The finer table that supplies further dimensions.
    pub detail: Option<Detail>,
    /// Left joins, in order.
    pub joins: Vec<Join>,
    /// The columns that tell whether a table upstream lacks an exchange rate.
    pub rate_checks: Vec<RateCheck>,
    /// The metrics. One may have the name of a table column, but not of a dimension.
    pub metrics: Vec<Metric>,
    /// The model with the suffix [`UNCONVERTED`], which is not listed.
    pub unconverted: Option<Arc<Model>>,
    /// The location of the definition.
    pub origin: Origin,
}

/// The dimensions of a model that identify a customer.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Customer {
    /// The one that has the name.
    pub name: String,
    /// The one that has the ID of the customer's page.
    pub key: Option<String>,
}

/// A table that has the columns of a model's table, and divides its rows by further dimensions.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Detail {
    /// The schema of `table`, if the definition gives one.
    pub schema: Option<String>,
    /// The unquoted name of the table.
    pub table: String,
    /// The dimensions that only this table has.
    pub dimensions: Vec<String>,
}

impl Model {
    /// Returns the name of the model whose definition and grants apply to this one.
    pub fn defined_name(&self) -> &str {
        let is_derived = crate::TableModelName::parse(&self.name).is_none();
        self.name.strip_suffix(UNCONVERTED).filter(|_| is_derived).unwrap_or(&self.name)
    }

    /// Iterates over the schema and name of each table that the model can read.
    pub fn tables(&self) -> impl Iterator<Item = (&Option<String>, &String)> {
        let joined = self.joins.iter().map(|join| (&join.schema, &join.table));
        let detail = self.detail.iter().map(|detail| (&detail.schema, &detail.table));
        joined.chain(detail).chain([(&self.schema, &self.table)])
    }

    /// Returns the SQL of a computed dimension.
    pub fn expression(&self, dimension: &str) -> Option<&String> {
        self.computed.iter().find(|(name, _)| name == dimension).map(|(_, sql)| sql)
    }

    /// Returns whether only the detail table has a dimension.
    pub fn is_detail(&self, dimension: &str) -> bool {
        self.detail
            .iter()
            .flat_map(|detail| &detail.dimensions)
            .any(|name| name == dimension.trim_end_matches(ORDER))
    }

    /// Returns the model over the table that a query of these columns reads.
    pub fn reading(&self, columns: &BTreeSet<String>) -> Cow<'_, Self> {
        let detail = self.detail.as_ref().filter(|_| columns.iter().any(|c| self.is_detail(c)));
        let Some(Detail { schema, table, dimensions }) = detail.cloned() else {
            return Cow::Borrowed(self);
        };
        let key = [self.key.clone(), dimensions].concat();
        Cow::Owned(Self { schema, table, key, detail: None, ..self.clone() })
    }

    /// Iterates over the names of the dimensions and the grains.
    pub fn all_dimensions(&self) -> impl Iterator<Item = &str> {
        let grains = self.grains.iter().map(|grain| -> &str { grain.name() });
        self.dimensions.iter().map(String::as_str).chain(grains)
    }

    /// Iterates over the dimensions that have an [`ORDER`] column, with their listed values.
    pub fn ordered(&self) -> impl Iterator<Item = (&String, &Vec<String>)> {
        self.styles.iter().filter_map(|(name, style)| match &style.order {
            Some(Order::Listed(values)) => Some((name, values)),
            _ => None,
        })
    }

    /// Returns a metric by name.
    pub fn metric(&self, name: &str) -> Option<&Metric> {
        self.metrics.iter().find(|metric| metric.name == name)
    }
}

/// A column that has one value for all rows of a model: a currency whose rate another table lacks.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct RateCheck {
    /// The column's name, which needs no quotes.
    pub name: String,
    /// The schema of `table`, if a mart's query gives one.
    pub schema: Option<String>,
    /// The unquoted name of the other table.
    pub table: String,
    /// The SQL of the currency whose rate a row of that table lacks.
    pub currency: String,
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
    /// The label, format and sort order.
    pub style: Style,
    /// Whether lists for people leave it out.
    pub is_hidden: bool,
    /// The dimensions by which it is first shown, or none to show it over time.
    pub default_by: Vec<String>,
    /// The expression as written.
    pub expression: String,
    /// The metric's own `at`, `window` or `ago`. It has already been applied to each part.
    pub timing: Timing,
    /// The formula, which has at least one part.
    pub formula: Formula,
    /// The formula of `NAME__missing`: a sum of parts, in which a null part counts as zero.
    pub missing: Formula,
    /// The formula of `NAME__lacks_rate`, if the metric reads converted amounts. Where it yields a
    /// currency, the metric is null.
    pub lacks_rate: Option<Formula>,
    /// Why rows are omitted, as the end of "omits 3 rows".
    pub missing_reason: Option<String>,
    /// The dimensions and grains by which the metric may be grouped and filtered.
    pub dimensions: Vec<String>,
    /// The table columns and joined columns of its own model that `formula` and `missing` read.
    pub columns: BTreeSet<String>,
    /// The location of the expression.
    pub origin: Origin,
}

impl Metric {
    /// Returns whether the metric may be grouped and filtered by a column of its model.
    pub fn allows(&self, dimension: &str) -> bool {
        let names = [Some(dimension), dimension.strip_suffix(ORDER)];
        dimension == KNOWN_AT
            || self.dimensions.iter().any(|name| names.contains(&Some(name.as_str())))
    }
}
