//! The list of metrics, by subject.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_metrics::SAVED_PACK;
use lakewright_proto::Action;

use super::look::Look;
use super::{catalog, explore, page};
use crate::web::{Context, Error, Response, Result, fmt, url};

struct Entry {
    name: String,
    label: String,
    description: String,
    href: String,
}

/// The metrics of the models that have the same label.
struct Subject {
    title: String,
    entries: Vec<Entry>,
}

#[derive(Template)]
#[template(path = "analysis/metrics.html")]
struct Metrics {
    subjects: Vec<Subject>,
    errors: Vec<String>,
    is_restricted: bool,
}

/// Returns the address at which a metric opens with its default grouping.
pub(crate) fn address(metric: &pb::Metric) -> String {
    url("/metrics", &[("metric", format!("{}.{}", metric.model, metric.name).as_str())])
}

fn title(metric: &pb::Metric, models: &[pb::MetricModel]) -> String {
    match models.iter().find(|model| model.name == metric.model && !model.label.is_empty()) {
        Some(model) => model.label.clone(),
        None if metric.pack == SAVED_PACK => "Saved metrics".to_owned(),
        None => fmt::label(&metric.model),
    }
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    if !cx.param("metric").is_empty() {
        return Box::pin(explore::show(&cx)).await;
    }
    let mut listing = catalog::metrics(&cx).await?;
    let wanted = cx.param("model");
    if wanted.is_empty() {
        listing.metrics.retain(|metric| !metric.hidden);
    } else if listing.models.iter().any(|model| model.name == wanted) {
        listing.metrics.retain(|metric| metric.model == wanted);
    } else {
        return Err(Error::not_found(format!("model {wanted} does not exist")));
    }
    // The model after which a subject is named comes first, and then the order of definition.
    listing.metrics.sort_by_cached_key(|metric| {
        let is_other = !title(metric, &listing.models).eq_ignore_ascii_case(&metric.model);
        (is_other, metric.pack.clone(), metric.file.clone(), metric.line)
    });
    let mut subjects: Vec<Subject> = Vec::new();
    for metric in &listing.metrics {
        let title = title(metric, &listing.models);
        let has_description = !metric.description.is_empty();
        let entry = Entry {
            name: metric.name.clone(),
            label: Look::new(&metric.name, metric.style.as_ref()).label,
            description: if has_description { &metric.description } else { &metric.expression }
                .clone(),
            href: address(metric),
        };
        match subjects.iter_mut().find(|subject| subject.title == title) {
            Some(subject) => subject.entries.push(entry),
            None => subjects.push(Subject { title, entries: vec![entry] }),
        }
    }
    // Subjects that have a report follow the menu.
    subjects.sort_by_cached_key(|subject| {
        let place = cx.session.reports.iter().position(|report| report.title == subject.title);
        (place.unwrap_or(usize::MAX), subject.title.clone())
    });
    let is_restricted = !cx.can(Action::ReadTables) && cx.is_own_tenant();
    cx.render(
        page("metrics", "Metrics"),
        &Metrics { subjects, errors: listing.errors, is_restricted },
    )
}
