//! Explores a table through its own model, and saves one of its totals as a metric.

use arrow::datatypes::DataType;
use lakewright_api::admin as pb;
use lakewright_metrics::question::{Bound, OVER_TIME, Question};
use lakewright_metrics::{ROW_COUNT, TableModelName};

use crate::analysis::Link;
use crate::analysis::ask::parse;
use crate::analysis::catalog::relation;
use crate::analysis::result::Query;
use crate::web::{Context, Form, Response, Result, fmt};

/// Returns the address of the first question about `SCHEMA.TABLE`.
pub(crate) fn address(table: &str) -> String {
    Question::of([format!("{}.{ROW_COUNT}", table.replacen('.', ":", 1))])
        .grouped_by(OVER_TIME)
        .address()
}

/// Returns the same question with the periods of each of the table's other dates.
pub(super) async fn other_times(
    cx: &Context,
    ask: &Bound,
    of: TableModelName<'_>,
) -> Result<Vec<Link>> {
    let sql = format!("SELECT * FROM {}", relation(&format!("{}.{}", of.schema, of.table)));
    let schema = Query::plan(cx.flight()?, &sql).await?.schema;
    let mut links = Vec::new();
    for field in schema.fields() {
        let name = field.name();
        let is_time = matches!(field.data_type(), DataType::Date32 | DataType::Timestamp(..));
        if is_time && ask.allows(name) && ask.outline.time.as_ref() != Some(name) {
            let metrics = ask
                .metrics
                .iter()
                .map(|metric| format!("{}:{}:{name}.{}", of.schema, of.table, metric.name));
            let href = Question { metrics: metrics.collect(), ..ask.question.clone() }.address();
            links.push(Link { text: fmt::label(name), href });
        }
    }
    Ok(links)
}

pub(crate) async fn save(cx: Context, form: Form) -> Result<Response> {
    let address = form.get("address").to_owned();
    let label = form.get("label").to_owned();
    let request =
        pb::SaveMetricRequest { tenant: cx.tenant(), address, label, ..Default::default() };
    let metrics = vec![cx.admin().save_metric(request).await?.into_inner().metric];
    let question = Question { metrics, filters: Vec::new(), ..parse(form.get("address"))? };
    Ok(cx.redirect(&question.address(), "Saved the metric."))
}

pub(crate) async fn delete(cx: Context, form: Form) -> Result<Response> {
    let request = pb::GetMetricRequest {
        tenant: cx.tenant(),
        metric: form.get("metric").to_owned(),
        ..Default::default()
    };
    cx.admin().delete_metric(request).await?;
    Ok(cx.redirect("/metrics", "Deleted the metric."))
}
