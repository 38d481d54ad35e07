//! The choices in the explorer's URL, and the SQL that answers them.

use chrono::NaiveDate;
use lakewright_api::admin as pb;
use lakewright_proto::quote;

use crate::analysis::catalog::relation;
use crate::analysis::look::Look;
use crate::web::{url, Error, Params, Result};

/// The value of `by` that selects no dimension.
pub(super) const TOTAL: &str = "(total)";
const MAX_METRICS: usize = 6;
/// The time dimensions, finest first, with their default formats.
const GRAINS: [(&str, &str); 7] = [
    ("day", ""),
    ("week", ""),
    ("month", "mmm yyyy"),
    ("quarter", "yyyy Qq"),
    ("year", "yyyy"),
    ("fiscal_quarter", ""),
    ("fiscal_year", ""),
];
/// Date ranges: a name, a unit, and how many units before the current one they start and end.
pub(super) const RANGES: [(&str, &str, i32, i32); 8] = [
    ("last_30_days", "day", 29, 0),
    ("this_month", "month", 0, 0),
    ("last_month", "month", 1, 1),
    ("this_quarter", "quarter", 0, 0),
    ("last_quarter", "quarter", 1, 1),
    ("last_12_months", "month", 11, 0),
    ("this_year", "year", 0, 0),
    ("last_year", "year", 1, 1),
];

pub(super) fn is_grain(dimension: &str) -> bool {
    GRAINS.iter().any(|(grain, _)| *grain == dimension)
}

/// Returns the value of the parameter `f` that selects a value of a dimension.
pub(super) fn filter_param(dimension: &str, value: Option<&str>) -> String {
    value.map_or_else(|| dimension.to_owned(), |value| format!("{dimension}={value}"))
}

pub(super) fn equals(dimension: &str, value: Option<&str>) -> String {
    let column = quote::identifier(dimension);
    match value {
        Some(value) => format!("{column} = {}", quote::literal(value)),
        None => format!("{column} IS NULL"),
    }
}

pub(super) fn measure(name: &str) -> String {
    format!("MEASURE({})", quote::identifier(name))
}

pub(super) struct Question {
    pub params: Params,
    pub model: pb::MetricModel,
    /// At least one.
    pub metrics: Vec<pb::Metric>,
    /// The dimensions that all of the metrics have.
    pub dimensions: Vec<String>,
    pub keys: Vec<String>,
    /// The chosen values of each filtered dimension.
    pub filters: Vec<(String, Vec<Option<String>>)>,
}

impl Question {
    pub fn new(
        params: &Params,
        model: pb::MetricModel,
        first: pb::Metric,
        others: &[pb::Metric],
    ) -> Self {
        let (mut dimensions, mut metrics, also) =
            (first.dimensions.clone(), vec![first], params.all("also"));
        metrics.extend(others.iter().filter(|m| also.contains(&m.name.as_str())).cloned());
        dimensions.retain(|name| metrics.iter().all(|metric| metric.dimensions.contains(name)));
        let by = match params.get("by") {
            "" => ["month", "quarter", "year"]
                .into_iter()
                .find(|period| dimensions.iter().any(|d| d == period))
                .unwrap_or(TOTAL),
            chosen => chosen,
        };
        let mut keys = vec![by.to_owned(), params.get("split").to_owned()];
        keys.retain(|key| !key.is_empty() && key != TOTAL);
        keys.dedup();
        let mut filters: Vec<(String, Vec<Option<String>>)> = Vec::new();
        for text in params.all("f") {
            let (name, value) =
                text.split_once('=').map_or((text, None), |(n, v)| (n, Some(v.to_owned())));
            match filters.iter_mut().find(|(known, _)| known == name) {
                Some((_, values)) => values.push(value),
                None => filters.push((name.to_owned(), vec![value])),
            }
        }
        Self { params: params.clone(), model, metrics, dimensions, keys, filters }
    }

    fn style(&self, dimension: &str) -> Option<&pb::ColumnStyle> {
        self.model.dimensions.iter().find(|d| d.name == dimension)?.style.as_ref()
    }

    pub fn look(&self, dimension: &str) -> Look {
        let pattern = GRAINS.iter().find(|(grain, _)| *grain == dimension).map_or("", |g| g.1);
        Look::new(dimension, self.style(dimension)).or(pattern)
    }

    /// Returns the finest time dimension, if the metrics have one.
    pub fn grain(&self) -> Option<&'static str> {
        GRAINS
            .into_iter()
            .map(|(grain, _)| grain)
            .find(|grain| self.dimensions.iter().any(|d| d == grain))
    }

    pub fn table(&self) -> String {
        relation(&format!("metrics.{}", self.model.name))
    }

    /// Returns the keys of `ORDER BY` for a grouped dimension.
    pub fn order(&self, dimension: &str) -> String {
        let column = quote::identifier(dimension);
        match self.style(dimension).map(|style| style.order.as_str()) {
            Some("listed") => {
                format!("min({}), {column}", quote::identifier(&format!("{dimension}__order")))
            }
            Some("desc") => format!("{column} DESC NULLS LAST"),
            _ => column,
        }
    }

    /// Returns the conditions that select the periods which the date range touches.
    pub fn period(&self) -> Result<Vec<String>> {
        let mut bounds = [None, None];
        if let Some((_, unit, first, last)) =
            RANGES.into_iter().find(|r| r.0 == self.params.get("range"))
        {
            let current = format!(
                "date_trunc('{unit}', now() AT TIME ZONE {})",
                quote::literal(&self.model.zone)
            );
            let (length, unit) = if unit == "quarter" { (3, "month") } else { (1, unit) };
            let start =
                |ago: i32| format!("CAST({current} + INTERVAL '{} {unit}' AS DATE)", -ago * length);
            bounds = [Some(start(first)), Some(format!("{} - 1", start(last - 1)))];
        }
        for (bound, name) in bounds.iter_mut().zip(["from", "to"]) {
            let text = self.params.get(name);
            if !text.is_empty() {
                let day: NaiveDate = text.parse().map_err(|_| {
                    Error::invalid(format!("{text:?} is not a date such as 2026-03-31"))
                })?;
                *bound = Some(format!("DATE '{day}'"));
            }
        }
        let (grain, [from, to]) = (self.grain().unwrap_or("day"), bounds);
        let from = from.map(|day| format!("{grain} >= CAST(date_trunc('{grain}', {day}) AS DATE)"));
        Ok(from.into_iter().chain(to.map(|day| format!("{grain} <= {day}"))).collect())
    }

    /// Returns the conditions other than the date range.
    fn conditions(&self) -> Vec<String> {
        let mut conditions = Vec::new();
        for (name, values) in &self.filters {
            let any: Vec<String> =
                values.iter().map(|value| equals(name, value.as_deref())).collect();
            conditions.push(format!("({})", any.join(" OR ")));
        }
        let given = |name: &str| Some(self.params.get(name).trim()).filter(|text| !text.is_empty());
        conditions.extend(given("where").map(|sql| format!("({sql})")));
        conditions.extend(given("known_at").map(|at| format!("known_at = {}", quote::literal(at))));
        conditions
    }

    /// Returns the URL that compares periods of the first metric under the same conditions.
    pub fn comparison(&self) -> String {
        let metric = format!("{}.{}", self.model.name, self.metrics[0].name);
        let conditions = self.conditions();
        let mut params = vec![("metric", metric.as_str())];
        params.extend(conditions.iter().map(|sql| ("where", sql.as_str())));
        url("/compare", &params)
    }

    /// Returns the `FROM` and `WHERE` clauses.
    pub fn source(&self) -> Result<String> {
        let conditions = [self.period()?, self.conditions()].concat();
        let keyword = if conditions.is_empty() { "" } else { "\nWHERE " };
        Ok(format!("FROM {}{keyword}{}", self.table(), conditions.join("\n  AND ")))
    }

    /// Selects the keys, the metrics, and the number of rows that each omits.
    pub fn statement(&self) -> Result<String> {
        if self.metrics.len() > MAX_METRICS {
            return Err(Error::invalid(format!("choose at most {MAX_METRICS} metrics")));
        }
        let keys: Vec<String> = self.keys.iter().map(|key| quote::identifier(key)).collect();
        let mut columns = keys.clone();
        for suffix in ["", "__missing"] {
            for name in self.metrics.iter().map(|metric| format!("{}{suffix}", metric.name)) {
                columns.push(format!("{} AS {}", measure(&name), quote::identifier(&name)));
            }
        }
        let sql = format!("SELECT {}\n{}", columns.join(", "), self.source()?);
        let mut order: Vec<String> = self.keys.iter().map(|key| self.order(key)).collect();
        match &self.keys[..] {
            [] => return Ok(sql),
            [only] if !is_grain(only) && self.style(only).is_none_or(|s| s.order.is_empty()) => {
                order.insert(0, self.ranking())
            }
            _ => {}
        }
        Ok(format!("{sql}\nGROUP BY {}\nORDER BY {}", keys.join(", "), order.join(", ")))
    }

    /// Returns the sort key that puts the most important groups first.
    fn ranking(&self) -> String {
        let (first, value) = (&self.metrics[0], measure(&self.metrics[0].name));
        match first.style.as_ref().map_or("", |style| style.order.as_str()) {
            "asc" => value,
            "" if first.aggregate == "sum" => {
                format!("greatest({value}, -{value}) DESC NULLS LAST")
            }
            _ => format!("{value} DESC NULLS LAST"),
        }
    }

    /// Returns the URL of this question without its filter on a dimension, and with new parameters.
    pub fn link(&self, unfiltered: &str, changes: &[(&str, &str)]) -> String {
        let kept = self.params.iter().filter(|(name, value)| match *name {
            "f" => value.split('=').next() != Some(unfiltered),
            "pick" | "find" => false,
            _ => changes.iter().all(|(changed, _)| changed != name),
        });
        let mut pairs: Vec<(&str, &str)> = kept.collect();
        pairs.extend_from_slice(changes);
        url("/metrics", &pairs)
    }
}
