//! The list of metrics.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::Action;

use super::look::Look;
use super::{catalog, explore, page};
use crate::web::{Context, Error, Response, Result};

struct Model {
    model: pb::MetricModel,
    /// Each metric with its label.
    metrics: Vec<(pb::Metric, String)>,
}

#[derive(Template)]
#[template(path = "analysis/metrics.html")]
struct Metrics {
    models: Vec<Model>,
    errors: Vec<String>,
    is_restricted: bool,
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    if !cx.param("metric").is_empty() {
        return Box::pin(explore::show(&cx)).await;
    }
    let (found, wanted) = (catalog::metrics(&cx).await?, cx.param("model"));
    let mut models = Vec::new();
    for model in found.models.into_iter().filter(|model| wanted.is_empty() || model.name == wanted)
    {
        let metrics = found
            .metrics
            .iter()
            .filter(|metric| metric.model == model.name)
            .map(|m| (m.clone(), Look::new(&m.name, m.style.as_ref()).label))
            .collect();
        models.push(Model { model, metrics });
    }
    if models.is_empty() && !wanted.is_empty() {
        return Err(Error::not_found(format!("model {wanted} does not exist")));
    }
    cx.render(
        page("metrics", "Metrics"),
        &Metrics {
            models,
            errors: found.errors,
            is_restricted: !cx.can(Action::ReadTables) && cx.is_own_tenant(),
        },
    )
}
