//! `lakewright metric why`.

use chrono::{DateTime, SecondsFormat};
use lakewright_api::admin as pb;
use lakewright_proto::Error;
use prost_types::Timestamp;
use serde_json::{Map, Value, json};

use crate::Context;
use crate::client::explain;
use crate::output::{Format, derived};

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// Metric name, optionally qualified by its model.
    metric: String,
    /// The earlier instant, such as 2026-03-02 or 2026-03-02T14:30:00Z.
    #[arg(long, value_name = "INSTANT")]
    since: String,
    /// The later instant. Defaults to now.
    #[arg(long, value_name = "INSTANT")]
    until: Option<String>,
    /// SQL condition on the metric's dimensions. Can be repeated.
    #[arg(long = "where", value_name = "CONDITION")]
    filters: Vec<String>,
    /// Maximum rows for each part of the metric. The others are added up in one line.
    #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..))]
    limit: u32,
}

const COLUMNS: [(&str, &str); 8] = [
    ("PART", "part"),
    ("ROW", "row"),
    ("BEFORE", "before"),
    ("AFTER", "after"),
    ("AMOUNT", "amount"),
    ("CAUSE", "cause"),
    ("SOURCE", "source"),
    ("ADDRESS", "address"),
];

pub(super) async fn run(ctx: &Context, args: Args) -> Result<(), Error> {
    let Args { metric, since, until, filters, limit } = args;
    let tenant = ctx.tenant();
    let until = until.unwrap_or_default();
    let request = pb::ExplainMetricChangeRequest { tenant, metric, since, until, filters, limit };
    let response = ctx.admin().await?.explain_metric_change(request).await;
    let change = response.map_err(|status| explain(&status))?.into_inner();
    change.notices.iter().for_each(|notice| ctx.out.notice(notice));
    match ctx.out.format() {
        Format::Json => ctx.out.json(&derived::json_with(
            &change,
            json!({ "since": instant(change.since), "until": instant(change.until) }),
        )),
        Format::Table => print(ctx, &change),
        Format::Csv | Format::SafeCsv => {
            ctx.out.list(&change.parts.iter().flat_map(lines).collect::<Vec<_>>(), &COLUMNS, "")
        }
    }
}

fn print(ctx: &Context, change: &pb::MetricChange) -> Result<(), Error> {
    let moved = |values: [&String; 3]| {
        let [before, after, change] =
            values.map(|value| if value.is_empty() { "null" } else { value.as_str() });
        format!("from {before} to {after}, a change of {change}")
    };
    let total = moved([&change.before, &change.after, &change.change]);
    ctx.out.line(&format!("{} since {}: {total}", change.metric, instant(change.since)))?;
    for part in &change.parts {
        ctx.out.line("")?;
        let total = moved([&part.before, &part.after, &part.change]);
        ctx.out.line(&format!("{}: {total}", part.expression))?;
        ctx.out.list(&lines(part), &COLUMNS[1..], "no rows changed")?;
        if !part.additive {
            ctx.out.remark("this aggregate is not a sum, so its rows have no amounts");
        }
    }
    let mut records = change.parts.iter().flat_map(|p| &p.rows).flat_map(|row| &row.records);
    if let Some(pb::MetricSourceRecord { address, bytes_sql, .. }) = records.next() {
        ctx.out.hint(&format!("read the bytes of {address} with: lakewright sql '{bytes_sql}'"));
    }
    Ok(())
}

/// Returns a part's rows and remainder as table lines.
fn lines(part: &pb::MetricPartChange) -> Vec<Value> {
    let line = |row: &pb::MetricRowChange| {
        let values = key(row).into_iter().filter(|(name, _)| name != "_key_scope");
        let values = values.map(|(name, value)| match (name.as_str(), value.as_str()) {
            ("_source_key", Some(key)) => key.to_owned(),
            (name, value) => format!("{name}={}", value.unwrap_or_default()),
        });
        let record = row.records.first();
        json!({
            "part": part.expression, "row": values.collect::<Vec<_>>().join(" "),
            "before": row.before, "after": row.after, "amount": row.amount, "cause": row.cause,
            "source": record.map(|r| format!("{} {}", r.table, r.key)),
            "address": record.map(|r| &r.address),
        })
    };
    let remainder = (part.remaining_rows > 0).then(|| {
        let row = format!("({} more)", part.remaining_rows);
        json!({ "part": part.expression, "row": row, "amount": part.remainder })
    });
    part.rows.iter().map(line).chain(remainder).collect()
}

fn key(row: &pb::MetricRowChange) -> Map<String, Value> {
    serde_json::from_str(&row.key_json).unwrap_or_default()
}

/// Formats an instant without rounding, so that it can be passed to `known_at`.
pub(super) fn instant(at: Option<Timestamp>) -> String {
    let at = at.and_then(|at| DateTime::from_timestamp(at.seconds, at.nanos.unsigned_abs()));
    at.unwrap_or_default().to_rfc3339_opts(SecondsFormat::AutoSi, true)
}
