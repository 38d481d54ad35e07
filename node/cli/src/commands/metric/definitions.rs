//! `lakewright metric list` and `lakewright metric show`.

use lakewright_api::admin::{
    GetMetricRequest, GetMetricResponse, ListMetricsRequest, Metric, MetricDimension,
};
use lakewright_metrics::SCHEMA;
use lakewright_proto::{Error, quote};
use serde_json::{Value, json};

use crate::Context;
use crate::client::{Admin, explain};

pub(super) async fn list(ctx: &Context, model: String) -> Result<(), Error> {
    let request = ListMetricsRequest { tenant: ctx.tenant(), model, ..Default::default() };
    let listing = lakewright_api::whole_list!(ctx.admin().await?, list_metrics, metrics, request)
        .map_err(|e| explain(&e))?
        .into_inner();
    let rows: Vec<Value> = listing.metrics.iter().map(view).collect();
    let columns = [("METRIC", "name"), ("MODEL", "model"), ("DESCRIPTION", "description")];
    ctx.out.list(&rows, &columns, "no metrics; define them in a pack's metrics.yaml")?;
    for error in &listing.errors {
        ctx.out.notice(&format!("some metrics are omitted because of an error in {error}"));
    }
    Ok(())
}

pub(super) async fn show(ctx: &Context, name: &str) -> Result<(), Error> {
    let definition = get(ctx, &mut ctx.admin().await?, name).await?;
    let metric = definition.metric.unwrap_or_default();
    let model = definition.model.unwrap_or_default();
    let sql = format!(
        "SELECT MEASURE({}) FROM {SCHEMA}.{}",
        quote::identifier(&metric.name),
        quote::identifier(&model.name)
    );
    let styled = model
        .dimensions
        .iter()
        .filter(|d| d.style.is_some() && metric.dimensions.contains(&d.name));
    let mut shown = view(&metric);
    for (field, value) in [
        ("parts", json!(definition.parts)),
        ("missing", json!(definition.missing)),
        ("table", json!(model.table)),
        ("where", json!(model.filter)),
        ("time", json!(model.time)),
        ("step", json!(model.step)),
        ("zone", json!(model.zone)),
        ("fiscal_year_starts", json!(model.fiscal_year_starts)),
        ("dimension_styles", styled.map(dimension_view).collect()),
        ("sql", json!(sql)),
    ] {
        shown[field] = value;
    }
    ctx.out.one(&shown)
}

pub(super) async fn get(
    ctx: &Context,
    admin: &mut Admin,
    name: &str,
) -> Result<GetMetricResponse, Error> {
    let request =
        GetMetricRequest { tenant: ctx.tenant(), metric: name.to_owned(), ..Default::default() };
    Ok(admin.get_metric(request).await.map_err(|e| explain(&e))?.into_inner())
}

fn view(metric: &Metric) -> Value {
    let style = metric.style.clone().unwrap_or_default();
    json!({
        "name": metric.name,
        "model": metric.model,
        "description": metric.description,
        "expression": metric.expression,
        "timing": metric.timing,
        "dimensions": metric.dimensions,
        "label": style.label,
        "format": style.format,
        "order": style.order,
        "aggregate": metric.aggregate,
        "pack": metric.pack,
        "file": metric.file,
        "line": metric.line,
    })
}

fn dimension_view(dimension: &MetricDimension) -> Value {
    let style = dimension.style.clone().unwrap_or_default();
    json!({
        "name": dimension.name,
        "label": style.label,
        "format": style.format,
        "order": style.order,
        "values": style.values,
    })
}
