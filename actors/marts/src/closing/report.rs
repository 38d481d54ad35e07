//! Describes the figures of a closing that have changed, and their causes.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use bigdecimal::Signed as _;
use chrono::{DateTime, SecondsFormat};
use lakewright_catalog::records::{Closing, ClosingCheck, Restatement};
use lakewright_metrics::{Definitions, Formula};
use lakewright_proto::{Advise as _, Error, Step};
use lakewright_query::marts::VIEWS;
use lakewright_storage::pack::Pack;

use super::figures;
use crate::why::{BigDecimal, Cause, Figure, PartChange, Period, difference, text};

/// Figures that one alert lists and explains.
const MAX_EXPLAINED: usize = 10;
/// After this time, the causes of further figures are determined later.
const EXPLAIN_FOR: Duration = Duration::from_secs(10);
/// Lines whose causes are determined for each part.
const LINES: usize = 10;
/// Maximum characters of a stored value or explanation.
const MAX_TEXT: usize = 400;

pub(super) fn closed_value<'a>(closing: &'a Closing, name: &str) -> Option<&'a str> {
    closing.figures.get(name)?.as_deref()
}

/// Without a period, the causes are left to be determined later.
pub(super) async fn report(
    period: Option<&Period>,
    definitions: &Definitions,
    closing: &Closing,
    mut changed: Vec<(String, Figure)>,
) -> ClosingCheck {
    // Plain aggregates come first, in the order of their definitions, as the others derive from them.
    changed.sort_by_cached_key(|(name, _)| {
        let metric = definitions.metric(name).ok().map(|(_, metric)| metric);
        metric.map(|m| (!matches!(m.formula, Formula::Part(_)), m.origin.clone()))
    });
    let mut restated = closing.restated.clone();
    let mut listed = Vec::new();
    let begun = Instant::now();
    for (name, figure) in &changed {
        let closed = closed_value(closing, name);
        let current = figure.value.as_deref();
        let old = closed.unwrap_or("null");
        let new = current.unwrap_or("null");
        let old = trimmed(old);
        let new = short(trimmed(new));
        if figure.equals(closed) {
            restated.remove(name);
            listed.push(format!("{name} is {old} again"));
            continue;
        }
        let is_explained = listed.len() < MAX_EXPLAINED && begun.elapsed() < EXPLAIN_FOR;
        let why = match period.filter(|_| is_explained) {
            Some(period) => explain(period, definitions, closing, name).await,
            None => String::new(),
        };
        let is_pending = !is_explained || period.is_none();
        // Such a null can be an unknown total, which is not zero.
        let needs_rates =
            definitions.metric(name).is_ok_and(|(_, metric)| metric.lacks_rate.is_some());
        let amount = difference(closed, current).filter(|_| current.is_some() || !needs_rates);
        let amount = amount.map(|d| format!(" by {}", signed(&d)));
        let cause = if why.is_empty() { String::new() } else { format!(" ({why})") };
        listed.push(format!(
            "{name} changed{} from {old} to {new}{cause}",
            amount.unwrap_or_default()
        ));
        restated.insert(
            name.clone(),
            Restatement { value: current.map(trimmed).map(short), why, is_pending },
        );
    }
    if listed.len() > MAX_EXPLAINED {
        let rest = listed.split_off(MAX_EXPLAINED).len();
        listed.push(format!("and {rest} more"));
    }
    let Closing { tenant, month, known_at, .. } = closing.clone();
    let example = changed.iter().map(|(name, _)| name).find(|name| restated.contains_key(*name));
    let message = match example.or(restated.keys().next()) {
        None => format!("the figures of {month} equal the closed figures again").into(),
        Some(name) => format!("closed month {month} was restated: {}", listed.join("; ")).advise(
            &format!(
                ". List the rows with `{{}} --since {} --where \"{}\"`",
                DateTime::from_timestamp_micros(known_at)
                    .unwrap_or_default()
                    .to_rfc3339_opts(SecondsFormat::Micros, true),
                figures::condition(&month)
            ),
            [Step::ExplainChange.on(name).with(&month)],
        ),
    };
    ClosingCheck { tenant, month, known_at, restated, message }
}

/// Summarizes the causes. It names no rows, because alerts have more readers than the data has.
pub(super) async fn explain(
    period: &Period,
    definitions: &Definitions,
    closing: &Closing,
    name: &str,
) -> String {
    short(&causes(period, definitions, closing, name).await.unwrap_or_else(|e| e.message))
}

async fn causes(
    period: &Period,
    definitions: &Definitions,
    closing: &Closing,
    name: &str,
) -> Result<String, Error> {
    let filters = [figures::condition(&closing.month)];
    let packs = changed_packs(period, closing);
    let place = match packs.len() {
        0 => String::new(),
        1 => format!(" in pack {}", packs[0]),
        _ => format!(" in packs {}", packs.join(" and ")),
    };
    let change = match period.explain(definitions, name, &filters, LINES).await {
        Ok(change) => change,
        // New definitions can need columns that did not exist at the closing.
        Err(e) if !packs.is_empty() => {
            return Ok(format!(
                "changed definitions or rates{place}; the rows cannot be compared: {}",
                e.message
            ));
        }
        Err(e) => return Err(e),
    };
    if let Some(lacking) = change.lacking_rates.last() {
        return Ok(lacking.clone());
    }
    let mut causes = Vec::new();
    let closed = closed_value(closing, name);
    // The same data gives another figure only under other definitions.
    let recomputed = Figure { value: change.before, is_float: change.is_float };
    if !recomputed.equals(closed) {
        let amount = difference(closed, recomputed.value.as_deref()).unwrap_or_default();
        causes.push(format!("changed definitions or rates {}{place}", signed(&amount)));
    }
    for part in change.parts.iter().filter(|part| !part.lines.is_empty()) {
        let of = (change.parts.len() > 1).then(|| format!(" in {}", part.expression));
        causes.push(format!("{}{}", by_cause(part), of.unwrap_or_default()));
    }
    Ok(causes.join(", "))
}

/// Returns the names of the packs of which another version has been pinned since the closing.
fn changed_packs(period: &Period, closing: &Closing) -> Vec<String> {
    let is_other = |pack: &Pack| {
        pack.name() != VIEWS
            && closing.packs.get(pack.name()).is_some_and(|hash| hash != pack.hash())
    };
    let Ok(pinned) = period.after.packs() else { return Vec::new() };
    let changed = pinned.iter().filter(|loaded| is_other(&loaded.pack));
    changed.map(|loaded| loaded.pack.name().to_owned()).collect()
}

fn by_cause(part: &PartChange) -> String {
    let mut amounts: BTreeMap<Cause, BigDecimal> = BTreeMap::new();
    for line in &part.lines {
        let total = amounts.entry(line.cause).or_default();
        *total = text::sum(total, &line.amount);
    }
    let rest = (part.remaining > 0).then_some(("smaller changes", &part.remainder));
    let all = amounts.iter().map(|(cause, amount)| (cause.name(), amount)).chain(rest);
    let phrases = all.map(|(cause, amount)| match part.additive {
        true => format!("{cause} {}", signed(amount)),
        false => cause.to_owned(),
    });
    phrases.collect::<Vec<_>>().join(", ")
}

fn signed(amount: &BigDecimal) -> String {
    format!("{}{}", if amount.is_positive() { "+" } else { "" }, trimmed(&amount.to_plain_string()))
}

/// Removes a number's trailing zeros after the second decimal place. A product has many.
pub(super) fn trimmed(value: &str) -> &str {
    let is_digits = |part: &str| part.bytes().all(|b| b.is_ascii_digit());
    match value.split_once('.') {
        Some((whole, places)) if is_digits(whole.trim_start_matches('-')) && is_digits(places) => {
            let kept = value.trim_end_matches('0').len().max(whole.len() + 3);
            value.get(..kept).unwrap_or(value)
        }
        _ => value,
    }
}

fn short(text: &str) -> String {
    text.chars().take(MAX_TEXT).collect()
}
