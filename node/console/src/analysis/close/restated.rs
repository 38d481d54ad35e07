//! The rows that have changed a figure since its month was closed.

use askama::Template;
use lakewright_api::admin as pb;
use lakewright_proto::quote::literal;
use serde_json::{Map, Value};

use super::figures::{Line, closings, describe, metrics, name_of, shown};
use crate::analysis::look::Look;
use crate::analysis::result::in_place;
use crate::analysis::{Link, page};
use crate::web::{Context, Error, Response, Result, fmt, url};

#[derive(Template)]
#[template(path = "analysis/close/restated.html")]
struct Restatement {
    title: String,
    figure: Line,
    /// The changed rows of each aggregate in the metric.
    parts: Vec<(String, Vec<Line>)>,
    notices: Vec<String>,
}

pub(super) async fn show(cx: Context) -> Result<Response> {
    let month = cx.param("month");
    let metric = cx.param("metric");
    let name = name_of(month)?;
    let closing = closings(&cx, month).await?.pop().unwrap_or_default();
    let figure = closing.figures.iter().find(|figure| figure.metric == metric);
    let figure = figure.ok_or_else(|| Error::not_found(format!("{name} has no such figure")))?;
    let closed = figure.value.parse::<f64>().ok();
    let (mut figure, look) = describe(&metrics(&cx).await?, figure);
    let request = pb::ExplainMetricChangeRequest {
        tenant: cx.tenant(),
        metric: metric.to_owned(),
        since: closing.known_at.unwrap_or_default().to_string(),
        filters: vec![format!("month = DATE '{month}-01'")],
        ..Default::default()
    };
    let change = cx.admin().explain_metric_change(request).await?.into_inner();
    // The rows can be newer than the last check. Only other definitions change the earlier value.
    if change.before.parse::<f64>().ok() == closed {
        figure.current = shown(&look, &change.after);
        figure.change = shown(&look, &change.change);
    }
    let mut parts = Vec::new();
    for part in &change.parts {
        // The parts of a formula need not have its unit.
        let is_whole = change.parts.len() == 1;
        let look = if is_whole { look.clone() } else { Look::new("", None) };
        let mut lines: Vec<Line> = part.rows.iter().map(|row| changed_row(&look, row)).collect();
        Box::pin(name_customers(&cx, &part.rows, &mut lines)).await?;
        if part.remaining_rows > 0 {
            let name = fmt::plural(part.remaining_rows, "other row");
            lines.push(Line { name, change: shown(&look, &part.remainder), ..Line::default() });
        }
        parts.push((
            if is_whole { "Changed rows".to_owned() } else { part.expression.clone() },
            lines,
        ));
    }
    let title = format!("{} in {name}", figure.name);
    let frame = page("close", &title).parent("Month end", url("/close", &[("month", month)]));
    cx.render(frame, &Restatement { title, figure, parts, notices: change.notices })
}

/// Puts the customer's name before the keys that have a customer or an agreement.
async fn name_customers(
    cx: &Context,
    rows: &[pb::MetricRowChange],
    lines: &mut [Line],
) -> Result<()> {
    let id = |row: &pb::MetricRowChange| {
        let key: Value = serde_json::from_str(&row.key_json).ok()?;
        key["customer_id"].as_str().or(key["agreement_id"].as_str()).map(str::to_owned)
    };
    let ids: Vec<String> = rows.iter().filter_map(id).map(|id| literal(&id)).collect();
    if ids.is_empty() {
        return Ok(());
    }
    let sql = format!(
        "SELECT DISTINCT id, customer_name FROM (SELECT unnest(ARRAY[customer_id, agreement_id]) \
         AS id, customer_name FROM gold.contract_details) AS named WHERE id IN ({})",
        ids.join(", ")
    );
    // A tenant without that mart sees only the keys.
    let names = in_place(cx.sql_text(sql, ids.len()).await)?.0.unwrap_or_default();
    for (row, line) in rows.iter().zip(lines) {
        if let Some(name) = names.iter().find(|n| n[0] == id(row)).and_then(|n| n[1].clone()) {
            line.group = std::mem::replace(&mut line.name, name);
        }
    }
    Ok(())
}

fn changed_row(look: &Look, row: &pb::MetricRowChange) -> Line {
    let key: Map<String, Value> = serde_json::from_str(&row.key_json).unwrap_or_default();
    let text = |value: &Value| value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    let link = |record: &pb::MetricSourceRecord| {
        let table = format!("silver.{}", record.table.trim_start_matches("silver."));
        let key = record.key.as_str();
        let scope = record.scope.as_str();
        let href = url("/explain", &[("table", table.as_str()), ("key", key), ("scope", scope)]);
        Link { text: record.key.clone(), href }
    };
    Line {
        name: key
            .values()
            .filter(|value| !value.is_null())
            .map(text)
            .collect::<Vec<_>>()
            .join(", "),
        closed: shown(look, &row.before),
        current: shown(look, &row.after),
        change: shown(look, &row.amount),
        cause: fmt::label(&row.cause),
        links: row.records.iter().filter(|record| !record.cause.is_empty()).map(link).collect(),
        ..Line::default()
    }
}
