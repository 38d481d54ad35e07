//! What a question needs to know about a model. A client obtains it from the admin API.

use std::collections::BTreeMap;

use super::period::fiscal_format;
use crate::calendar::{Calendar, Grain};
use crate::definitions::{Customer, KNOWN_AT, MISSING, Metric, Model, ORDER};
use crate::formula::{At, Timing};
use crate::style::{Format, Style};

/// The names and the presentation of a model's columns.
#[derive(Clone, Debug, Default)]
pub struct Outline {
    /// The model's name.
    pub model: String,
    /// The tenant's calendar.
    pub calendar: Calendar,
    /// The column of its time. Without one, a name such as `year` can be an ordinary dimension.
    pub time: Option<String>,
    /// The presentation of the dimensions that define one.
    pub styles: BTreeMap<String, Style>,
    /// The dimensions that say to which customer a row belongs.
    pub customer: Option<Customer>,
    /// The metrics.
    pub metrics: Vec<Measure>,
}

/// A metric of an [`Outline`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Measure {
    /// The unqualified name.
    pub name: String,
    /// Its presentation.
    pub style: Style,
    /// Whether lists for people leave it out.
    pub is_hidden: bool,
    /// The dimensions by which it is first shown, or none to show it over time.
    pub default_by: Vec<String>,
    /// Why rows are omitted, as the end of "omits 3 rows".
    pub missing_reason: Option<String>,
    /// The SQL aggregate that can stand for `MEASURE`, such as `sum`.
    pub aggregate: String,
    /// The dimensions by which it may be grouped and filtered.
    pub dimensions: Vec<String>,
    /// Those of its amounts without an exchange rate, or none if it has no such amounts.
    pub unconverted_dimensions: Vec<String>,
    /// Whether it reads converted amounts, and so is null where a rate is lacking.
    pub needs_rates: bool,
    /// Whether it is read at the end of a period.
    pub is_balance: bool,
    /// Whether its values add up over groups and over time.
    pub is_additive: bool,
}

/// How a column of an answer is shown.
#[derive(Clone, Debug, Default)]
pub struct Field {
    /// The heading.
    pub label: String,
    /// The format of the values.
    pub format: Option<Format>,
    /// The text that is shown for null.
    pub null_label: Option<String>,
}

impl Field {
    /// Formats a value.
    pub fn show(&self, value: &str) -> String {
        self.format.as_ref().map_or_else(|| value.to_owned(), |format| format.apply(value))
    }
}

impl Measure {
    /// Returns the name of the column that counts the rows that the metric omits.
    pub fn missing(&self) -> String {
        format!("{}{MISSING}", self.name)
    }

    pub(super) fn allows(&self, dimension: &str) -> bool {
        let listed = dimension.strip_suffix(ORDER);
        dimension == KNOWN_AT
            || self.dimensions.iter().any(|name| name == dimension || Some(name.as_str()) == listed)
    }
}

impl Outline {
    /// Describes a model.
    pub fn of(model: &Model, calendar: &Calendar) -> Self {
        let measure = |metric: &Metric| Measure {
            name: metric.name.clone(),
            style: metric.style.clone(),
            is_hidden: metric.is_hidden,
            default_by: metric.default_by.clone(),
            missing_reason: metric.missing_reason.clone(),
            aggregate: metric.formula.builder_aggregate().to_owned(),
            dimensions: metric.dimensions.clone(),
            needs_rates: metric.lacks_rate.is_some(),
            is_additive: metric.timing.is_plain() && metric.formula.is_additive(),
            is_balance: metric.timing == Timing { at: Some(At::Last), ..Timing::default() },
            unconverted_dimensions: model
                .unconverted
                .as_ref()
                .and_then(|twin| twin.metric(&metric.name))
                .map(|twin| twin.dimensions.clone())
                .unwrap_or_default(),
        };
        Self {
            model: model.name.clone(),
            calendar: calendar.clone(),
            time: model.time.clone(),
            styles: model.styles.clone(),
            customer: model.customer.clone(),
            metrics: model.metrics.iter().map(measure).collect(),
        }
    }

    /// Finds `METRIC` or `MODEL.METRIC`.
    pub fn metric(&self, name: &str) -> Option<&Measure> {
        let bare = name.strip_prefix(self.model.as_str()).and_then(|rest| rest.strip_prefix('.'));
        self.metrics.iter().find(|metric| metric.name == bare.unwrap_or(name))
    }

    /// Returns whether a dimension's values can be the groups that contribute to a change.
    pub fn is_group(&self, dimension: &str) -> bool {
        !super::sql::is_time(dimension)
            && self.time.as_deref() != Some(dimension)
            && dimension != "tenant_id"
    }

    /// Returns the presentation that the definition gives a metric or a dimension.
    pub fn style(&self, column: &str) -> Style {
        let style = self.metric(column).map(|metric| &metric.style).or(self.styles.get(column));
        style.cloned().unwrap_or_default()
    }

    /// Returns the heading and the format of any column of an answer.
    pub fn field(&self, column: &str) -> Field {
        if let Some(metric) = column.strip_suffix(MISSING) {
            return Field {
                label: format!("{}: omitted rows", self.field(metric).label),
                ..Field::default()
            };
        }
        let of_grain = match Grain::by_name(column) {
            Some(Grain::Month) => Format::parse("mmm yyyy").ok(),
            Some(Grain::Quarter) => Format::parse("yyyy Qq").ok(),
            Some(Grain::Year) => Format::parse("yyyy").ok(),
            Some(grain) if grain.is_fiscal() && self.time.is_some() => {
                Some(fiscal_format(grain, self.calendar.offset(grain)))
            }
            _ => None,
        };
        let style = self.style(column);
        let mut name = column.replace('_', " ");
        if let Some(first) = name.get_mut(..1) {
            first.make_ascii_uppercase();
        }
        Field {
            label: style.label.unwrap_or(name),
            format: style.format.or(of_grain),
            null_label: style.null_label,
        }
    }
}
