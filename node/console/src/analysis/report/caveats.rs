//! What the figures of a page omit and how fresh they are, stated once for all of its blocks.

use std::collections::BTreeSet;

use askama::Template;
use futures::FutureExt as _;
use lakewright_metrics::question::{Bound, Question};
use lakewright_proto::Action;

use super::answer::Answer;
use super::run::{Done, Runner};
use crate::analysis::ask::{omission, omitted_customers, rates_href};
use crate::analysis::result::in_place;
use crate::analysis::result::passport::{Concerned, Omitted, Passport};
use crate::web::{Context, Result};

#[derive(Default, Template)]
#[template(path = "analysis/report/caveats.html")]
pub(super) struct Caveats {
    pub notices: BTreeSet<String>,
    /// What each metric omits.
    pub omissions: BTreeSet<String>,
    pub customers: Concerned,
    /// The currencies that lack a rate, and the page that adds them.
    currencies: String,
    rates: String,
    is_viewer: bool,
    /// The tables of all blocks.
    pub read: Passport,
}

/// Returns the question for the metric that omits the most rows, and their number.
pub(super) fn worst_omission(answer: &Answer) -> Option<(Bound, f64)> {
    let ask = answer.query.bound.as_ref()?;
    let counts = ask.metrics.iter().zip(answer.omitted.iter().copied());
    let (metric, rows) =
        counts.filter(|(_, rows)| *rows > 0.0).max_by(|a, b| a.1.total_cmp(&b.1))?;
    let metrics = vec![metric.name.clone()];
    Some((ask.with(|question| Question { metrics, ..question }).ok()?, rows))
}

/// Names the customers of a block's omission. Its amounts cost another query.
async fn examine(cx: &Context, answer: &Answer, has_amounts: bool) -> Result<Option<Omitted>> {
    let (Some(ask), Some((worst, rows))) = (&answer.query.bound, worst_omission(answer)) else {
        return Ok(None);
    };
    let mut omitted = match has_amounts {
        true => omission(cx, &worst, rows).await?.unwrap_or_default(),
        false => Omitted::default(),
    };
    omitted.customers = omitted_customers(cx, ask).await?;
    Ok(Some(omitted))
}

impl Caveats {
    pub async fn of(runner: &Runner<'_>, done: &[Done]) -> Result<Self> {
        let mut all = Self { is_viewer: !runner.cx.can(Action::QueryData), ..Self::default() };
        let (mut jobs, mut texts, mut models) = (Vec::new(), Vec::new(), BTreeSet::new());
        for answer in done.iter().filter_map(Done::answer) {
            let passport = &answer.result.passport;
            all.notices.extend(passport.notices.iter().cloned());
            all.read.tables.extend(passport.tables.iter().cloned());
            if let Some((worst, rows)) = worst_omission(answer) {
                texts.push(worst.omissions(|_| rows).pop().map(|own| own.to_string()));
                jobs.push(examine(runner.cx, answer, models.insert(worst.outline.model)).boxed());
            }
        }
        let mut currencies = BTreeSet::new();
        for (found, text) in runner.together(jobs).await.into_iter().zip(texts) {
            // Without its details, the omission is still reported.
            let omitted = in_place(found)?.0.flatten().unwrap_or_default();
            let text = Some(omitted.text).filter(|text| !text.is_empty()).or(text);
            all.omissions
                .extend(text.filter(|text| !all.omissions.iter().any(|own| own.starts_with(text))));
            all.customers.customers.extend(omitted.customers.customers);
            all.customers.is_partial |= omitted.customers.is_partial;
            currencies.extend(omitted.currencies);
        }
        let currencies = Vec::from_iter(currencies);
        (all.rates, all.currencies) = (rates_href(runner.cx, &currencies), currencies.join(", "));
        Ok(all)
    }
}
