//! What an answer lacks: rows without a value, and totals for which an exchange rate is missing.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use lakewright_proto::quote;

use super::words::list;
use super::{Bound, Field, Measure, Outline, Question, Sort};
use crate::{CONVERTED, CURRENCY, Format, LACKS_RATE, MISSING, UNCONVERTED};

type Row = Vec<Option<String>>;

/// The parts by currency of a total that is unknown. It is empty for a figure that is no sum.
#[derive(Clone, Debug, Default)]
pub struct Parts {
    /// The sum of the amounts that have a rate.
    pub converted: f64,
    /// The other amounts, by currency.
    pub unconverted: BTreeMap<String, String>,
}

/// What one metric lacks. It is displayed as a caveat.
#[derive(Clone, Debug)]
pub struct Omission {
    /// The metric's name.
    pub metric: String,
    field: Field,
    /// The rows without a value in the groups that have a total.
    pub rows: f64,
    reason: Option<String>,
    /// The groups that have no total, by their keys.
    pub unknown: BTreeMap<Row, Parts>,
    /// The currencies that lack a rate. An empty one stands for amounts that name none.
    pub currencies: BTreeSet<String>,
}

impl Omission {
    /// Returns whether any group has no total for lack of a rate.
    pub fn is_unknown(&self) -> bool {
        !self.unknown.is_empty()
    }

    /// Returns the number of rows without a value in the groups that have a total.
    pub fn rows(&self) -> f64 {
        self.rows
    }

    /// Iterates over the codes of the currencies that lack a rate.
    pub fn currencies(&self) -> impl Iterator<Item = &String> {
        self.currencies.iter().filter(|code| !code.is_empty())
    }

    /// Returns the parts of a group's total, if it is unknown.
    pub fn parts(&self, key: &[Option<String>]) -> Option<&Parts> {
        self.unknown.get(key)
    }

    /// Returns the text that stands for an unknown total, such as "$100.00 + 9,000.00 EUR".
    pub fn show(&self, parts: &Parts) -> String {
        if parts.unconverted.is_empty() {
            return "Unknown".to_owned();
        }
        let number = Field { format: Format::parse("number").ok(), ..Field::default() };
        let converted = format!("{:.2}", parts.converted);
        let converted = (parts.converted.abs() >= 0.005).then(|| self.field.show(&converted));
        let others = parts
            .unconverted
            .iter()
            .map(|(code, amount)| format!("{} {}", number.show(amount), currency_name(code)));
        Vec::from_iter(converted.into_iter().chain(others)).join(" + ")
    }

    /// Names the currencies that lack a rate, as in "EUR and GBP".
    pub fn list_currencies<'a>(codes: impl IntoIterator<Item = &'a String>) -> String {
        list(codes.into_iter().map(|code| currency_name(code).to_owned()), "and")
    }
}

fn currency_name(code: &str) -> &str {
    if code.is_empty() { "(no currency)" } else { code }
}

impl fmt::Display for Omission {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.field.label)?;
        if self.is_unknown() {
            let currencies = Self::list_currencies(&self.currencies);
            write!(f, " is unknown without an exchange rate for {currencies}")?;
            let only = self.unknown.values().next().filter(|_| self.unknown.len() == 1);
            if let Some(parts) = only.filter(|parts| !parts.unconverted.is_empty()) {
                write!(f, "; its parts are {}", self.show(parts))?;
            }
            if self.rows <= 0.0 {
                return Ok(());
            }
            f.write_str("; elsewhere it")?;
        }
        let plural = if self.rows > 1.0 { "s" } else { "" };
        let reason = self.reason.as_deref().unwrap_or("without a value");
        write!(f, " omits {} row{plural} {reason}", self.rows)
    }
}

/// What the metrics of an answer lack. The caller completes it with the rows of
/// [`Self::unknown_sql`], and then with those of [`Self::parts_sql`].
#[derive(Clone, Debug)]
pub struct Omissions {
    ask: Bound,
    /// One for each metric that lacks anything.
    pub list: Vec<Omission>,
}

fn number(cell: Option<&Option<String>>) -> f64 {
    cell.and_then(|text| text.as_deref()?.parse().ok()).unwrap_or_default()
}

impl Omissions {
    /// Returns the omission of a metric.
    pub fn of(&self, metric: &str) -> Option<&Omission> {
        self.list.iter().find(|omission| omission.metric == metric)
    }

    /// Returns the text that stands for a metric in a row of the answer, if its total is unknown.
    pub fn show(&self, metric: &str, row: &[Option<String>]) -> Option<String> {
        let omission = self.of(metric)?;
        Some(omission.show(omission.parts(row.get(..self.ask.question.by.len())?)?))
    }

    /// Returns the positions of the omissions that meet a condition, with their metrics.
    fn select(&self, keep: impl Fn(&Omission, &Measure) -> bool) -> Vec<(usize, Measure)> {
        let mut omitted = Vec::new();
        for (at, omission) in self.list.iter().enumerate() {
            let metric = self.ask.outline.metric(&omission.metric);
            omitted.extend(
                metric.filter(|metric| keep(omission, metric)).map(|metric| (at, metric.clone())),
            );
        }
        omitted
    }

    fn needing_rates(&self) -> Vec<(usize, Measure)> {
        self.select(|_, metric| metric.needs_rates)
    }

    fn divisible(&self) -> Vec<(usize, Measure)> {
        self.select(|omission, metric| {
            omission.is_unknown() && self.ask.parts_sql(vec![metric.clone()]).is_some()
        })
    }

    /// Returns the query for the groups that have no total, unless no metric needs a rate.
    pub fn unknown_sql(&self) -> Option<String> {
        let mut measures = Vec::new();
        let mut conditions = Vec::new();
        for (_, metric) in self.needing_rates() {
            let currency = format!("{}{LACKS_RATE}", metric.name);
            conditions.push(format!("MEASURE({}) IS NOT NULL", quote::identifier(&currency)));
            measures.extend([currency, format!("{}{MISSING}", metric.name)]);
        }
        if measures.is_empty() {
            return None;
        }
        let order = Vec::from_iter(self.ask.question.by.iter().map(|name| quote::identifier(name)));
        self.ask.select_groups(&measures, &conditions.join(" OR "), &order).ok()
    }

    /// Records the rows of [`Self::unknown_sql`].
    pub fn add_unknown(&mut self, rows: &[Row]) {
        let keys = self.ask.question.by.len();
        for (pair, (at, _)) in self.needing_rates().into_iter().enumerate() {
            let omission = &mut self.list[at];
            let column = keys + 2 * pair;
            for row in rows {
                let Some(Some(currency)) = row.get(column) else { continue };
                omission.currencies.insert(currency.clone());
                omission.rows -= number(row.get(column + 1));
                omission.unknown.insert(row[..keys].to_vec(), Parts::default());
            }
        }
    }

    /// Returns the query for the parts of the unknown totals, if any can be divided by currency.
    pub fn parts_sql(&self) -> Option<String> {
        let metrics = Vec::from_iter(self.divisible().into_iter().map(|(_, metric)| metric));
        self.ask.parts_sql(metrics)
    }

    /// Records all rows of [`Self::parts_sql`].
    pub fn add_parts(&mut self, rows: &[Row]) {
        let keys = self.ask.question.by.len();
        let by = &self.ask.question.by;
        let currency_at = by.iter().position(|name| name == CURRENCY).unwrap_or(keys);
        let first = keys.max(currency_at + 1);
        for (pair, (at, _)) in self.divisible().into_iter().enumerate() {
            let omission = &mut self.list[at];
            let column = first + 2 * pair;
            for row in rows.iter().filter(|row| row.len() > column + 1) {
                let Some(parts) = omission.unknown.get_mut(&row[..keys]) else { continue };
                parts.converted += number(row.get(column + 1));
                if number(row.get(column)) != 0.0 {
                    let currency = row[currency_at].clone().unwrap_or_default();
                    omission.currencies.insert(currency.clone());
                    parts.unconverted.insert(currency, row[column].clone().unwrap_or_default());
                }
            }
        }
    }
}

impl Bound {
    /// Returns the omissions of an answer. `total` adds up one of its columns.
    pub fn omissions(&self, total: impl Fn(&str) -> f64) -> Omissions {
        let omission = |metric: &Measure| {
            Some(Omission {
                rows: Some(total(&metric.missing())).filter(|rows| *rows > 0.0)?,
                metric: metric.name.clone(),
                field: self.outline.field(&metric.name),
                reason: metric.missing_reason.clone(),
                unknown: BTreeMap::new(),
                currencies: BTreeSet::new(),
            })
        };
        Omissions { ask: self.clone(), list: self.metrics.iter().filter_map(omission).collect() }
    }

    /// Selects the keys, the currency, and the unconverted and converted part of each metric.
    fn parts_sql(&self, mut metrics: Vec<Measure>) -> Option<String> {
        let names = Vec::from_iter(metrics.iter().map(|metric| metric.name.clone()));
        let both = |name: &String| [name.clone(), format!("{name}{CONVERTED}")];
        let measures = Vec::from_iter(names.iter().flat_map(both));
        for metric in &mut metrics {
            metric.dimensions.clone_from(&metric.unconverted_dimensions);
        }
        let model = format!("{}{UNCONVERTED}", self.outline.model);
        let outline = Outline { model, metrics, ..self.outline.clone() };
        let mut question = Question { metrics: names, ..self.question.clone() };
        if !question.by.iter().any(|name| name == CURRENCY) {
            question.by.push(CURRENCY.to_owned());
        }
        question.bind(outline).ok()?.select(&measures, Sort::Defined).ok()
    }
}
