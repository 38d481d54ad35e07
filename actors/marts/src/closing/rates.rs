//! Refuses to close a month whose totals are unknown for lack of an exchange rate.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_metrics::Definitions;
use lakewright_metrics::question::{Omission, Question};
use lakewright_proto::{Error, Step, invalid};
use lakewright_query::QuerySession;

use super::figures;
use crate::omissions;
use crate::why::Figure;

/// Fails if any of the figures of one model is null for lack of a rate.
pub(super) async fn require(
    session: &QuerySession,
    definitions: &Definitions,
    month: &str,
    figures: &BTreeMap<String, Figure>,
) -> Result<(), Error> {
    let needs_rates = |name: &&String| {
        definitions.metric(name).is_ok_and(|(_, metric)| metric.lacks_rate.is_some())
    };
    let nulls = figures.iter().filter(|(_, figure)| figure.value.is_none()).map(|(name, _)| name);
    let mut question = Question::of(nulls.filter(needs_rates));
    if question.metrics.is_empty() {
        return Ok(());
    }
    question.conditions.push(figures::condition(month));
    let ask = question.bind_to(definitions)?;
    let lacking = omissions::find(session, &ask).await?;
    let unknown = Vec::from_iter(lacking.list.iter().filter(|omission| omission.is_unknown()));
    let Some(first) = unknown.first() else { return Ok(()) };
    let currencies = BTreeSet::from_iter(unknown.iter().flat_map(|omission| omission.currencies()));
    let metric = format!("{}.{}", ask.outline.model, first.metric);
    if currencies.is_empty() {
        return Err(invalid(format!(
            "cannot close {month}: {metric} includes amounts without a currency; correct them at \
             their source"
        ))
        .advise(", or select other metrics with {}", [Step::ChooseMetrics]));
    }
    let codes = Vec::from_iter(currencies.iter().map(|code| code.as_str())).join(",");
    Err(invalid(format!(
        "cannot close {month}: {metric} is unknown without an exchange rate for {}; enter the \
         rates, or use those of the European Central Bank",
        Omission::list_currencies(currencies)
    ))
    .advise(" with `{}`", [Step::FollowRates.on(codes)]))
}
