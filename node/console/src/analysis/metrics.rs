//! The list of metrics, and one metric by its dimensions.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::quote;

use super::catalog::{self, relation};
use super::chart::plot::{plot, Plot};
use super::result::grid::{grain_link, Grid};
use super::result::passport::Passport;
use super::result::{in_place, select, ResultSet, MAX_ROWS};
use super::{choices, page, Choice};
use crate::web::{url, Context, Error, Response, Result};

/// The value of `by` that selects no dimension.
const TOTAL: &str = "(total)";

struct Model {
    model: pb::MetricModel,
    metrics: Vec<pb::Metric>,
}

#[derive(Template)]
#[template(path = "analysis/metrics.html")]
struct Metrics {
    models: Vec<Model>,
    errors: Vec<String>,
}

struct Values {
    plot: Plot,
    grid: Grid,
    passport: Passport,
    is_truncated: bool,
    has_missing: bool,
}

#[derive(Template)]
#[template(path = "analysis/metric.html")]
struct Metric {
    metric: pb::Metric,
    model: pb::MetricModel,
    can_query: bool,
    groups: Vec<Choice>,
    splits: Vec<Choice>,
    condition: String,
    known_at: String,
    sql: String,
    values: Option<Values>,
    error: String,
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    if !cx.param("metric").is_empty() {
        return Box::pin(explore(&cx)).await;
    }
    let (found, wanted) = (catalog::metrics(&cx).await?, cx.param("model"));
    let mut models = Vec::new();
    for model in found.models.into_iter().filter(|model| wanted.is_empty() || model.name == wanted)
    {
        let metrics =
            found.metrics.iter().filter(|metric| metric.model == model.name).cloned().collect();
        models.push(Model { model, metrics });
    }
    if models.is_empty() && !wanted.is_empty() {
        return Err(Error::not_found(format!("model {wanted} does not exist")));
    }
    cx.render(page("metrics", "Metrics"), &Metrics { models, errors: found.errors })
}

async fn explore(cx: &Context) -> Result<Response> {
    let request =
        pb::GetMetricRequest { tenant: cx.tenant(), metric: cx.param("metric").to_owned() };
    let found = cx.admin().get_metric(request).await?.into_inner();
    let (metric, model) = (found.metric.unwrap_or_default(), found.model.unwrap_or_default());
    let by = match cx.param("by") {
        "" => ["month", "quarter", "year"]
            .into_iter()
            .find(|period| metric.dimensions.iter().any(|d| d == period))
            .unwrap_or(TOTAL),
        chosen => chosen,
    };
    let mut keys = vec![by.to_owned(), cx.param("split").to_owned()];
    keys.retain(|key| !key.is_empty() && key != TOTAL);
    keys.dedup();
    let mut body = Metric {
        can_query: cx.can("RunQueries"),
        groups: choices([&[TOTAL.to_owned()], metric.dimensions.as_slice()].concat(), by),
        splits: choices(&metric.dimensions, cx.param("split")),
        condition: cx.param("where").trim().to_owned(),
        known_at: cx.param("known_at").trim().to_owned(),
        sql: String::new(),
        values: None,
        error: String::new(),
        metric,
        model,
    };
    body.sql = statement(&body, &keys);
    if body.can_query {
        let result = select(cx, &body.sql, MAX_ROWS).await;
        (body.values, body.error) =
            in_place(result.and_then(|result| values(&body, &keys, result)))?;
    }
    cx.render(page("metrics", &body.metric.name).parent("Metrics", "/metrics"), &body)
}

/// Selects the keys, the metric, and the number of rows that it omits.
fn statement(body: &Metric, keys: &[String]) -> String {
    let keys: Vec<String> = keys.iter().map(|key| quote::identifier(key)).collect();
    let mut columns = keys.clone();
    for suffix in ["", "__missing"] {
        columns.push(format!(
            "MEASURE({0}) AS {0}",
            quote::identifier(&format!("{}{suffix}", body.metric.name))
        ));
    }
    let mut sql = format!(
        "SELECT {}\nFROM {}",
        columns.join(", "),
        relation(&format!("metrics.{}", body.model.name))
    );
    let mut conditions = Vec::new();
    if !body.condition.is_empty() {
        conditions.push(format!("({})", body.condition));
    }
    if !body.known_at.is_empty() {
        conditions.push(format!("known_at = {}", quote::literal(&body.known_at)));
    }
    if !conditions.is_empty() {
        sql.push_str(&format!("\nWHERE {}", conditions.join(" AND ")));
    }
    if !keys.is_empty() {
        sql.push_str(&format!("\nGROUP BY {0}\nORDER BY {0}", keys.join(", ")));
    }
    sql
}

fn values(body: &Metric, keys: &[String], mut result: ResultSet) -> Result<Values> {
    let has_missing =
        result.rows.iter().filter_map(|row| row.last()?.as_deref()).any(|count| count != "0");
    let table = format!("metrics.{}", body.model.name);
    let instant = if body.known_at.is_empty() {
        String::new()
    } else {
        format!("known_at={}", body.known_at)
    };
    let grid = Grid::new(&result, usize::from(!has_missing), Some(&body.sql), &|row, column| {
        let column =
            if keys.iter().any(|key| key == column) { body.metric.name.as_str() } else { column };
        let href = url(
            "/explain",
            &[("table", table.as_str()), ("column", column), ("key", instant.as_str())],
        );
        // A key cannot express a condition, so the query itself is traced.
        grain_link(&result, row, href, keys).filter(|_| body.condition.is_empty())
    });
    result.schema = result.schema.project(&Vec::from_iter(0..=keys.len()))?.into();
    let kind = match keys {
        [] => "none",
        _ if result.schema.field(0).data_type().is_temporal() => "auto",
        _ if result.rows.is_empty() => "none",
        _ => "bar",
    };
    Ok(Values {
        plot: plot(&result, kind, keys.len())?,
        grid,
        has_missing,
        is_truncated: result.is_truncated,
        passport: result.passport,
    })
}
