//! A question in words.

use chrono::NaiveDate;

use super::{Bound, Comparison, Filter, Period, Range};
use crate::calendar::Grain;

/// Joins items as in "a, b and c".
pub(super) fn list(items: impl Iterator<Item = String>, conjunction: &str) -> String {
    let mut items = Vec::from_iter(items);
    let last = items.pop().unwrap_or_default();
    if items.is_empty() {
        return last;
    }
    format!("{} {conjunction} {last}", items.join(", "))
}

impl Bound {
    /// Describes the whole question, as in "MRR by Month, last year, where Customer is Alder".
    pub fn words(&self) -> String {
        let (question, label) = (&self.question, |name: &String| self.outline.field(name).label);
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

    fn date_words(&self) -> Option<String> {
        let (dates, day) =
            (&self.question.dates, |day: NaiveDate| Period::starting(Grain::Day, day).label());
        let (moving, fixed) = (Range::named(&dates.range), self.fixed_period().ok()?);
        let [from, to] = dates.limits().ok()?;
        let range = moving.map(|range| range.name.replace('_', " ")).or(fixed.map(Period::label));
        let mut words = Vec::from_iter(range.filter(|_| from.and(to).is_none()));
        words.extend(from.map(|from| format!("from {}", day(from))));
        words.extend(to.map(|to| format!("up to {}", day(to))));
        let unit =
            from.or(to).map(|_| Grain::Day).or(moving.map(|r| r.unit)).or(fixed.map(|p| p.grain))?;
        let coarser = self.grain().filter(|grain| *grain > unit);
        words.extend(coarser.map(|grain| format!("in whole {}s", grain.name().replace('_', " "))));
        Some(words.join(" "))
    }
}
