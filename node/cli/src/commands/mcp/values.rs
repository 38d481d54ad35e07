//! Finds the values of a question that no row has, so that a misspelling is not reported as zero.

use lakewright_metrics::Grain;
use lakewright_metrics::question::{Bound, Filter, Period};
use lakewright_proto::{Error, invalid, quote};
use lakewright_storage::nearest::nearest;

use super::answers::Assistant;

/// The values of a dimension among which the nearest are found, and their bytes.
const MAX_CANDIDATES: u32 = 100_000;
const MAX_CANDIDATE_BYTES: usize = 8 << 20;
/// The unknown values of a dimension that are reported.
const MAX_UNKNOWN: usize = 5;
/// The values that are shown if none is near.
const EXAMPLES: usize = 8;

impl Assistant {
    /// Returns a notice for each unknown value. Fails if a filter has no other value; in a SQL
    /// condition, the value may be excluded or optional.
    pub(super) async fn unknown_values(&self, ask: &Bound) -> Result<Vec<String>, Error> {
        let mut notices = Vec::new();
        for filter in ask.named_values() {
            let mut unknown =
                match Grain::by_name(&filter.dimension).filter(|_| ask.outline.time.is_some()) {
                    Some(grain) => within_periods(grain, &filter),
                    // A viewer may be allowed only totals, and the answer reports any other error.
                    None => Box::pin(self.absent(ask, &filter)).await.unwrap_or_default(),
                };
            let selects_nothing = unknown.len() == filter.values.len();
            unknown.truncate(MAX_UNKNOWN);
            unknown.dedup();
            if selects_nothing && ask.question.filters.contains(&filter) {
                return Err(invalid(unknown.join(". ")));
            }
            notices.extend(unknown);
        }
        Ok(notices)
    }

    async fn absent(
        &self,
        ask: &Bound,
        Filter { dimension, values }: &Filter,
    ) -> Result<Vec<String>, Error> {
        let value_rows =
            self.rows(&ask.values(dimension, "")?, MAX_CANDIDATES, MAX_CANDIDATE_BYTES).await?;
        if value_rows.freshness["masked"].is_array() {
            return Ok(vec![
                format!("{dimension} is hidden from you, so no value matches it");
                values.iter().flatten().count()
            ]);
        }
        let existing = Vec::from_iter(value_rows.rows.into_iter().flatten().flatten());
        let mut notices = Vec::new();
        for value in values {
            let Some(value) = value.as_ref().filter(|value| !existing.contains(value)) else {
                continue;
            };
            // A number or a time has several spellings, and the list may be incomplete.
            let column = quote::identifier(dimension);
            let condition = Filter::equals(dimension, Some(value));
            let probe =
                format!("SELECT {column} FROM {} WHERE {condition} GROUP BY 1", ask.table());
            if self.rows(&probe, 1, usize::MAX).await?.rows.is_empty() {
                notices.push(format!(
                    "no row has the {dimension} {}{}",
                    quote::literal(value),
                    hint(value, &existing)
                ));
            }
        }
        Ok(notices)
    }
}

/// Reports the dates that are not the first day of a period, and therefore select nothing.
fn within_periods(grain: Grain, Filter { dimension, values }: &Filter) -> Vec<String> {
    let is_fiscal = matches!(grain, Grain::FiscalQuarter | Grain::FiscalYear);
    let days = values
        .iter()
        .flatten()
        .filter_map(|text| text.parse::<chrono::NaiveDate>().ok().filter(|_| text.len() <= 10));
    let notice = |day| {
        let first = Period::containing(grain, day).start();
        (first != day && !is_fiscal)
            .then(|| format!("no {dimension} starts on {day}; the nearest value is '{first}'"))
    };
    days.filter_map(notice).collect()
}

fn hint(wanted: &str, existing: &[String]) -> String {
    let plain = |text: &str| text.to_lowercase().replace(|c: char| !c.is_alphanumeric(), "");
    // The first word finds a misspelled name that also lacks its suffix.
    let first_word = |text: &str| plain(text.split_whitespace().next().unwrap_or_default());
    for simplify in [&plain as &dyn Fn(&str) -> String, &first_word] {
        let simple = Vec::from_iter(existing.iter().map(|value| simplify(value)));
        let mut near = nearest(&simplify(wanted), simple.iter().map(String::as_str));
        near.dedup();
        let pairs = near.iter().flat_map(|near| {
            simple.iter().zip(existing).filter(move |(simplified, _)| simplified == near)
        });
        let values = Vec::from_iter(pairs.take(EXAMPLES).map(|(_, value)| quote::literal(value)));
        if !values.is_empty() {
            return format!("; the nearest values are {}", values.join(", "));
        }
    }
    let examples =
        Vec::from_iter(existing.iter().take(EXAMPLES).map(|value| quote::literal(value)));
    match examples.is_empty() {
        true => String::new(),
        false => format!("; list_dimension_values returns values such as {}", examples.join(", ")),
    }
}
