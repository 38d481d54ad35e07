//! `lakewright tenant status`.

use clap::Args;
use lakewright_api::admin::{FleetStatus, ListFleetRequest};
use lakewright_proto::Error;
use serde_json::Value;

use crate::Context;
use crate::client::args::LimitArgs;
use crate::client::{explain, pages};
use crate::output::{Format, bytes, derived, views};

#[derive(Debug, Args)]
pub(crate) struct StatusArgs {
    /// UTC month of the usage. Defaults to the current one.
    #[arg(long, value_name = "YYYY-MM")]
    month: Option<String>,
    #[command(flatten)]
    limit: LimitArgs,
}

/// Returns a view in which every field is one cell.
fn row(status: &FleetStatus, is_table: bool) -> Value {
    let mut row = derived::json(status);
    let packs = status.packs.iter().map(|(name, version)| format!("{name} {version}"));
    for (field, names) in [
        ("stale_tables", &status.stale_tables),
        ("failing_connectors", &status.failing_connectors),
        ("failing_marts", &status.failing_marts),
        ("drift", &status.drift),
        ("packs", &packs.collect()),
    ] {
        row[field] = views::text(&names.join(", "));
    }
    if let Some(usage) = &status.usage {
        row["storage_bytes"] =
            if is_table { bytes(usage.storage_bytes).into() } else { usage.storage_bytes.into() };
        row["records_ingested"] = usage.records_ingested.into();
        row["queries"] = usage.queries.into();
    }
    row
}

pub(super) async fn run(ctx: &Context, args: StatusArgs) -> Result<(), Error> {
    let admin = ctx.admin().await?;
    let month = args.month.unwrap_or_default();
    let all =
        pages!(admin, args.limit.limit, list_fleet, ListFleetRequest { month: month }, tenants)
            .map_err(|status| explain(&status))?;
    let format = ctx.out.format();
    if format == Format::Json {
        return ctx.out.json(&all.iter().map(derived::json).collect());
    }
    for status in all.iter().filter(|status| !status.error.is_empty()) {
        let slug = status.tenant.as_ref().map_or("", |tenant| tenant.slug.as_str());
        ctx.out.notice(&format!("the status of {slug} is incomplete: {}", status.error));
    }
    let columns = [
        ("TENANT", "tenant"),
        ("STATUS", "status"),
        ("LAST RECORD", "last_record_at"),
        ("STALE", "stale_tables"),
        ("FAILING CONNECTORS", "failing_connectors"),
        ("FAILING MARTS", "failing_marts"),
        ("DRIFT", "drift"),
        ("PACKS", "packs"),
        ("STORAGE", "storage_bytes"),
        ("RECORDS", "records_ingested"),
        ("QUERIES", "queries"),
    ];
    let rows = Vec::from_iter(all.iter().map(|status| row(status, format == Format::Table)));
    ctx.out.list(&rows, &columns, "no tenants")
}
