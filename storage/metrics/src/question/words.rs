//! A question in words.

use super::{Bound, Comparison, Dates, Filter, Period};
use crate::calendar::Calendar;

/// Joins items as in "a, b and c".
pub(super) fn list(items: impl Iterator<Item = String>, conjunction: &str) -> String {
    let mut items = Vec::from_iter(items);
    let last = items.pop().unwrap_or_default();
    if items.is_empty() {
        return last;
    }
    format!("{} {conjunction} {last}", items.join(", "))
}

impl Dates {
    /// Describes the dates, as in "last quarter" or "from March 2026". It is empty for all time.
    pub fn words(&self, calendar: &Calendar) -> String {
        let label = |text: &str| {
            let period = Period::parse(text.trim(), calendar);
            period.map_or_else(|_| text.replace('_', " "), Period::label)
        };
        let mut words = Vec::new();
        if !self.range.is_empty() && (self.from.is_empty() || self.to.is_empty()) {
            words.push(label(&self.range));
        }
        for (start, text) in [("from", &self.from), ("up to", &self.to)] {
            words.extend((!text.is_empty()).then(|| format!("{start} {}", label(text))));
        }
        words.join(" ")
    }
}

impl Bound {
    /// Describes the whole question, as in "MRR by Month, last year, where Customer is Alder".
    pub fn words(&self) -> String {
        let question = &self.question;
        let label = |name: &String| self.outline.field(name).label;
        let mut subject = list(self.metrics.iter().map(|metric| label(&metric.name)), "and");
        if !question.by.is_empty() {
            subject = format!("{subject} by {}", list(question.by.iter().map(label), "and"));
        }
        let mut parts = vec![subject];
        parts.extend(
            question.comparison.as_ref().and_then(|periods| self.comparison_words(periods)),
        );
        parts.extend(self.date_words());
        let filters = question.filters.iter().map(|filter| self.filter_words(filter));
        let conditions = Vec::from_iter(
            filters.chain(question.conditions.iter().map(|sql| sql.trim().to_owned())),
        );
        if !conditions.is_empty() {
            parts.push(format!("where {}", conditions.join(", and ")));
        }
        if !question.known_at.is_empty() {
            parts.push(format!("as known at {}", list(question.known_at.iter().cloned(), "and")));
        }
        parts.join(", ")
    }

    fn filter_words(&self, filter: &Filter) -> String {
        let field = self.outline.field(&filter.dimension);
        let values = filter.values.iter().map(|value| match value.as_deref() {
            None => field.null_label.clone().unwrap_or_else(|| "not set".to_owned()),
            Some("") => "empty".to_owned(),
            Some(text) => field.show(text),
        });
        format!("{} is {}", field.label, list(values, "or"))
    }

    fn comparison_words(&self, Comparison { from, to }: &Comparison) -> Option<String> {
        let [from, to] = [from, to].map(|text| Period::parse(text, &self.outline.calendar).ok());
        Some(format!("{} compared with {}", to?.label(), from.unwrap_or(to?.previous()).label()))
    }

    /// Names the days that are read, which can be more than those asked for.
    fn date_words(&self) -> Option<String> {
        let calendar = &self.outline.calendar;
        let widened = self.widened(calendar.today());
        let words = widened.as_ref().unwrap_or(&self.question.dates).words(calendar);
        Some(words).filter(|words| !words.is_empty())
    }
}
