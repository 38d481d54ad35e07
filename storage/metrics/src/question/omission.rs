//! What an answer omits for lack of a value or an exchange rate.

use std::fmt;

use super::words::list;
use super::{Bound, Measure, Outline, Question, Sort};
use crate::{Format, CURRENCY, UNCONVERTED};

/// The rows that one metric omits. It is displayed as a caveat.
#[derive(Clone, Debug)]
pub struct Omission {
    label: String,
    rows: f64,
    reason: Option<String>,
    /// The query for the rows of [`Self::add_amounts`], if the metric has such amounts.
    pub amounts_sql: Option<String>,
    /// The currencies that lack a rate.
    pub currencies: Vec<String>,
    /// The amount in each of them, as text.
    pub amounts: Vec<String>,
}

impl Omission {
    /// Records the currency and the amount in each row.
    pub fn add_amounts(&mut self, rows: &[Vec<Option<String>>]) {
        for row in rows {
            let [Some(currency), Some(amount)] = row.as_slice() else { continue };
            if amount.parse() != Ok(0.0_f64) {
                let shown = Format::parse("number").map(|format| format.apply(amount));
                self.amounts.push(format!("{} {currency}", shown.as_ref().unwrap_or(amount)));
                self.currencies.push(currency.clone());
            }
        }
    }

    /// Returns the end of a caveat, such as ", including 200.00 EUR", if there are amounts.
    pub fn including(&self) -> String {
        match self.amounts.is_empty() {
            true => String::new(),
            false => format!(", including {}", list(self.amounts.iter().cloned(), "and")),
        }
    }
}

impl fmt::Display for Omission {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (label, rows, plural) =
            (&self.label, self.rows, if self.rows > 1.0 { "s" } else { "" });
        let reason = self.reason.as_deref().unwrap_or("without a value or an exchange rate");
        write!(f, "{label} omits {rows} row{plural} {reason}")?;
        f.write_str(&self.including())
    }
}

impl Bound {
    /// Returns the omissions of an answer. `total` adds up one of its columns.
    pub fn omissions(&self, total: impl Fn(&str) -> f64) -> Vec<Omission> {
        let omission = |metric: &Measure| {
            Some(Omission {
                rows: Some(total(&metric.missing())).filter(|rows| *rows > 0.0)?,
                label: self.outline.field(&metric.name).label,
                reason: metric.missing_reason.clone(),
                amounts_sql: self.unconverted(metric, &[]),
                currencies: Vec::new(),
                amounts: Vec::new(),
            })
        };
        self.metrics.iter().filter_map(omission).collect()
    }

    /// Returns the query for a metric's unconverted total by some dimensions and then by currency.
    pub fn unconverted(&self, metric: &Measure, by: &[&str]) -> Option<String> {
        let outline = Outline {
            model: format!("{}{UNCONVERTED}", self.outline.model),
            metrics: vec![Measure {
                dimensions: metric.unconverted_dimensions.clone(),
                ..metric.clone()
            }],
            ..self.outline.clone()
        };
        let names = vec![metric.name.clone()];
        let question = Question {
            metrics: names.clone(),
            by: by.iter().chain(&[CURRENCY]).map(|name| (*name).to_owned()).collect(),
            ..self.question.clone()
        };
        question.bind(outline).ok()?.select(&names, Sort::Defined).ok()
    }
}
