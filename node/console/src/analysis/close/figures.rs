//! Reads closings, and describes their figures.

use chrono::NaiveDate;
use lakewright_api::admin as pb;

use crate::analysis::Link;
use crate::analysis::look::{DASH, Look};
use crate::web::{Context, Error, Result, fmt, optional};

/// A figure, or a row that changed it.
#[derive(Default)]
pub(super) struct Line {
    pub name: String,
    pub group: String,
    pub closed: String,
    pub current: String,
    pub change: String,
    pub cause: String,
    pub links: Vec<Link>,
}

pub(super) fn name_of(month: &str) -> Result<String> {
    let day = format!("{month}-01").parse::<NaiveDate>();
    let day = day.map_err(|_| Error::invalid("invalid month; use the form 2026-03"))?;
    Ok(day.format("%B %Y").to_string())
}

/// Returns the revisions of a month, or of all months without their figures, oldest first.
pub(super) async fn closings(cx: &Context, month: &str) -> Result<Vec<pb::Closing>> {
    let request = pb::ListClosingsRequest {
        tenant: cx.tenant(),
        month: month.to_owned(),
        ..Default::default()
    };
    Ok(lakewright_api::whole_list!(cx.admin(), list_closings, closings, request)?
        .into_inner()
        .closings)
}

pub(super) async fn metrics(cx: &Context) -> Result<Vec<pb::Metric>> {
    let request = pb::ListMetricsRequest { tenant: cx.tenant(), ..Default::default() };
    Ok(optional(lakewright_api::whole_list!(cx.admin(), list_metrics, metrics, request))?
        .unwrap_or_default()
        .metrics)
}

pub(super) fn shown(look: &Look, value: &str) -> String {
    if value.is_empty() {
        return DASH.to_owned();
    }
    look.show(value)
}

pub(super) fn describe(metrics: &[pb::Metric], figure: &pb::ClosedFigure) -> (Line, Look) {
    let (model, name) = figure.metric.split_once('.').unwrap_or_default();
    let metric = metrics.iter().find(|metric| metric.model == model && metric.name == name);
    let look = Look::new(name, metric.and_then(|metric| metric.style.as_ref()));
    let line = Line {
        name: look.label.clone(),
        group: fmt::label(model),
        closed: shown(&look, &figure.value),
        current: shown(&look, if figure.restated { &figure.current } else { &figure.value }),
        change: shown(&look, &figure.change),
        cause: with_amounts(&figure.why),
        links: Vec::new(),
    };
    (line, look)
}

/// Formats the signed amounts in a summary of causes. Its parts need not have the figure's unit.
fn with_amounts(summary: &str) -> String {
    let look = Look::new("", None).or("#,##0.00");
    let formatted = |word: &str| {
        let amount = word.trim_end_matches(',');
        let (sign, size) = amount.split_at_checked(1)?;
        let is_amount =
            matches!(sign, "+" | "-") && size.contains('.') && size.parse::<f64>().is_ok();
        is_amount.then(|| format!("{sign}{}{}", look.show(size), &word[amount.len()..]))
    };
    let words = summary.split(' ').map(|word| formatted(word).unwrap_or_else(|| word.to_owned()));
    Vec::from_iter(words).join(" ")
}
