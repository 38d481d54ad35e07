//! A question about metrics, which every page, command, download and assistant asks in this form.
//!
//! A [`Question`] is stored and linked as the address of its console page. Binding it to the
//! [`Outline`] of its model gives a [`Bound`] question, which has SQL and a description in words.

pub(crate) mod address;
mod conditions;
mod omission;
mod outline;
mod period;
mod range;
mod sql;
mod words;

pub use address::TOTAL;
use lakewright_proto::{Error, invalid};
pub use omission::{Omission, Omissions, Parts};
pub use outline::{Field, Measure, Outline};
pub use period::Period;
pub use range::{RANGES, Range};
pub use sql::Sort;

use crate::calendar::Grain;
use crate::definitions::{Definitions, KNOWN_AT};

/// In [`Question::by`], the month, or else the quarter or year, if the metrics have one.
pub const OVER_TIME: &str = "(time)";

/// What a user asks.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Question {
    /// Metrics of one model, each as `METRIC` or `MODEL.METRIC`.
    pub metrics: Vec<String>,
    /// The dimensions of a group, or none for the total.
    pub by: Vec<String>,
    /// The chosen values of dimensions.
    pub filters: Vec<Filter>,
    /// SQL conditions on dimensions.
    pub conditions: Vec<String>,
    /// The days to read. A comparison has its own.
    pub dates: Dates,
    /// The instants as of which the lake is read, or none for the present.
    pub known_at: Vec<String>,
    /// The periods between which the change of the first metric is explained.
    pub comparison: Option<Comparison>,
}

/// Selects the rows in which a dimension has one of some values.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Filter {
    /// The dimension's name.
    pub dimension: String,
    /// The values as text. `None` is null.
    pub values: Vec<Option<String>>,
}

/// A selection of days. An empty field sets no limit.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Dates {
    /// The name of a [`Range`], or a [`Period`].
    pub range: String,
    /// The first day or month, which replaces that of the range.
    pub from: String,
    /// The last day or month, which replaces that of the range.
    pub to: String,
}

/// Two [`Period`]s.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Comparison {
    /// The base period, or empty for the one before `to`.
    pub from: String,
    /// The period to explain.
    pub to: String,
}

impl Question {
    /// Asks for the totals of some metrics.
    pub fn of<T: Into<String>>(metrics: impl IntoIterator<Item = T>) -> Self {
        Self { metrics: metrics.into_iter().map(Into::into).collect(), ..Self::default() }
    }

    /// Returns the metric that determines the model.
    pub fn first_metric(&self) -> Result<&str, Error> {
        self.metrics.first().map(String::as_str).ok_or_else(|| invalid("name at least one metric"))
    }

    /// Adds a dimension to the groups.
    pub fn grouped_by(mut self, dimension: &str) -> Self {
        self.by.push(dimension.to_owned());
        self
    }

    /// Replaces the dates with a [`Range`] or a [`Period`].
    pub fn during(self, range: &str) -> Self {
        Self { dates: Dates { range: range.to_owned(), ..Dates::default() }, ..self }
    }

    /// Removes the filter on a dimension.
    pub fn without(mut self, dimension: &str) -> Self {
        self.filters.retain(|filter| filter.dimension != dimension);
        self
    }

    /// Replaces the filter on a dimension with one value.
    pub fn only(self, dimension: &str, value: Option<&str>) -> Self {
        match dimension {
            KNOWN_AT => Self { known_at: Vec::from_iter(value.map(str::to_owned)), ..self },
            _ => self.without(dimension).including(dimension, value),
        }
    }

    /// Selects the group whose key has pairs `DIMENSION=VALUE`, in which an empty value is null.
    pub fn with_key(self, key: &[String]) -> Option<Self> {
        key.iter().try_fold(self, |question, pair| {
            let (dimension, value) = pair.split_once('=')?;
            Some(question.only(dimension, Some(value).filter(|value| !value.is_empty())))
        })
    }

    /// Adds values to the filters, each as `DIMENSION=VALUE`, or `DIMENSION` for null.
    pub fn filtered<T: AsRef<str>>(self, pairs: impl IntoIterator<Item = T>) -> Self {
        pairs.into_iter().fold(self, |question, pair| match pair.as_ref().split_once('=') {
            Some((dimension, value)) => question.including(dimension, Some(value)),
            None => question.including(pair.as_ref(), None),
        })
    }

    fn including(mut self, dimension: &str, value: Option<&str>) -> Self {
        let value = value.map(str::to_owned);
        match self.filters.iter_mut().find(|filter| filter.dimension == dimension) {
            Some(filter) if filter.values.contains(&value) => {}
            Some(filter) => filter.values.push(value),
            None => {
                self.filters.push(Filter { dimension: dimension.to_owned(), values: vec![value] })
            }
        }
        self
    }

    /// Binds the question to the model of its first metric.
    pub fn bind_to(self, definitions: &Definitions) -> Result<Bound, Error> {
        let (model, _) = definitions.metric(self.first_metric()?)?;
        self.bind(Outline::of(model, &definitions.calendar))
    }

    /// Resolves the metrics. Other mistakes are reported by the methods that return SQL, so that a
    /// form can still show the question.
    pub fn bind(mut self, outline: Outline) -> Result<Bound, Error> {
        let first = self.first_metric()?;
        let model = &outline.model;
        let mut metrics = Vec::new();
        for name in &self.metrics {
            let metric = outline.metric(name).ok_or_else(|| {
                invalid(format!(
                    "{first} is in model {model}, but {name} is not; query them separately"
                ))
            })?;
            if !metrics.contains(metric) {
                metrics.push(metric.clone());
            }
        }
        self.metrics = metrics.iter().map(|metric| format!("{model}.{}", metric.name)).collect();
        let asked = std::mem::take(&mut self.by);
        let instants = (self.known_at.len() > 1).then_some(KNOWN_AT);
        let mut bound = Bound { question: self, outline, metrics };
        let time = ["month", "quarter", "year"].into_iter().find(|name| bound.allows(name));
        let asked = asked
            .iter()
            .filter_map(|name| if name == OVER_TIME { time } else { Some(name.as_str()) });
        for name in instants.into_iter().chain(asked) {
            if bound.question.by.iter().all(|listed| listed != name) {
                bound.question.by.push(name.to_owned());
            }
        }
        Ok(bound)
    }
}

/// A question with the definitions that it uses.
#[derive(Clone, Debug)]
pub struct Bound {
    /// The question, with qualified metrics and without [`OVER_TIME`] or repeated names.
    pub question: Question,
    /// Its model.
    pub outline: Outline,
    /// Its metrics, of which there is at least one.
    pub metrics: Vec<Measure>,
}

impl Bound {
    /// Returns another question about the same model.
    pub fn with(&self, change: impl FnOnce(Question) -> Question) -> Result<Self, Error> {
        change(self.question.clone()).bind(self.outline.clone())
    }

    /// Returns whether all of the metrics have a dimension.
    pub fn allows(&self, dimension: &str) -> bool {
        self.metrics.iter().all(|metric| metric.allows(dimension))
    }

    /// Returns the dimensions that all of the metrics have.
    pub fn dimensions(&self) -> Vec<&str> {
        self.metrics[0]
            .dimensions
            .iter()
            .map(String::as_str)
            .filter(|name| self.allows(name))
            .collect()
    }

    /// Returns the finest time dimension, if the metrics have one.
    pub fn grain(&self) -> Option<Grain> {
        Grain::ALL
            .into_iter()
            .find(|grain| self.outline.time.is_some() && self.allows(grain.name()))
    }

    /// Asks for one value of the answer: that of a metric in the group with these keys.
    pub fn cell(&self, metric: &str, keys: &[Option<String>]) -> Question {
        let metrics = vec![format!("{}.{metric}", self.outline.model)];
        let mut cell =
            Question { metrics, by: Vec::new(), comparison: None, ..self.question.clone() };
        for (dimension, value) in self.question.by.iter().zip(keys) {
            cell = cell.only(dimension, value.as_deref());
        }
        cell
    }
}

#[cfg(test)]
mod tests;
