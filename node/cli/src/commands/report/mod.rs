//! `lakewright report`.

pub(super) mod view;

use std::path::{Path, PathBuf};

use clap::Subcommand;
use lakewright_api::admin as pb;
use lakewright_metrics::question::Field;
use lakewright_proto::{Error, invalid};
use serde_json::{Value, json};

use self::view::{BlockAnswer, Reading};
use super::sql;
use crate::Context;
use crate::client::explain;
use crate::output::Format;

/// Maximum bytes of the rows of one block.
const MAX_BLOCK_BYTES: usize = 64 << 20;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// List the reports that you can read.
    List,
    /// Answer the blocks of a report.
    Show(ShowArgs),
    /// Write a report to an Excel file.
    Export(ExportArgs),
    /// Save a report of your own from a YAML file.
    Save {
        /// The file with the definition.
        file: PathBuf,
        /// Replace your report of the same title, if there is one.
        #[arg(long)]
        replace: bool,
    },
    /// Delete a report of your own.
    Delete {
        /// The report's ID or title.
        report: String,
    },
    /// Send the figures of a report to a webhook every Monday, or one when it crosses a threshold.
    Watch(WatchArgs),
}

#[derive(Debug, clap::Args)]
pub(crate) struct WatchArgs {
    /// The report's ID or title.
    report: String,
    /// A webhook that has the kind `watch`.
    #[arg(long, required_unless_present = "stop")]
    webhook: Option<String>,
    /// Watch only the figure with this title.
    #[arg(long, value_name = "TITLE")]
    figure: Option<String>,
    /// Send the figure when it rises above this number, instead of every Monday.
    #[arg(long, value_name = "NUMBER", requires = "figure", allow_negative_numbers = true)]
    above: Option<String>,
    /// Send the figure when it falls below this number, instead of every Monday.
    #[arg(long, value_name = "NUMBER", requires = "figure", allow_negative_numbers = true)]
    below: Option<String>,
    /// Stop sending them.
    #[arg(long, conflicts_with_all = ["webhook", "above", "below"])]
    stop: bool,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ExportArgs {
    /// The report's ID or title.
    report: String,
    /// The file to write. Defaults to one that is named after the report and the date.
    file: Option<PathBuf>,
    /// A period such as 2026-03, 2026-Q1 or last_month, or none. Defaults to the report's.
    #[arg(long)]
    period: Option<String>,
    /// Keep the rows with a value, or with null if it is omitted. Repeat to allow several values.
    #[arg(long = "filter", value_name = "DIMENSION=VALUE")]
    filters: Vec<String>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ShowArgs {
    /// The report's ID or title.
    report: String,
    /// A period such as 2026-03, 2026-Q1 or last_month, or none. Defaults to the report's.
    #[arg(long)]
    period: Option<String>,
    /// Keep the rows with a value, or with null if it is omitted. Repeat to allow several values.
    #[arg(long = "filter", value_name = "DIMENSION=VALUE")]
    filters: Vec<String>,
    /// Answer only the block with this title. CSV output requires it.
    #[arg(long, value_name = "TITLE")]
    block: Option<String>,
    /// Maximum number of rows of each block.
    #[arg(long, default_value_t = 1000, value_parser = clap::value_parser!(u32).range(1..))]
    max_rows: u32,
    /// Print the definition instead of the answers.
    #[arg(long, conflicts_with_all = ["period", "filters", "block"])]
    definition: bool,
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    match cmd {
        Cmd::List => list(ctx).await,
        Cmd::Show(args) if args.definition => definition(ctx, args.report).await,
        Cmd::Show(args) => Box::pin(show(ctx, args)).await,
        Cmd::Export(args) => Box::pin(export(ctx, args)).await,
        Cmd::Save { file, replace } => save(ctx, &file, replace).await,
        Cmd::Delete { report } => delete(ctx, report).await,
        Cmd::Watch(args) => watch(ctx, args).await,
    }
}

fn request_id() -> String {
    uuid::Uuid::now_v7().to_string()
}

async fn list(ctx: &Context) -> Result<(), Error> {
    let request = pb::ListReportsRequest { tenant: ctx.tenant(), ..Default::default() };
    let response = lakewright_api::whole_list!(ctx.admin().await?, list_reports, reports, request)
        .map_err(|s| explain(&s))?;
    let rows = response.get_ref().reports.iter().map(view::summary);
    let columns = [("ID", "id"), ("TITLE", "title"), ("PACK", "pack"), ("OWNER", "owner")];
    ctx.out.list(&rows.collect::<Result<Vec<_>, _>>()?, &columns, "no reports")
}

async fn definition(ctx: &Context, id: String) -> Result<(), Error> {
    let request = pb::ReportRequest { tenant: ctx.tenant(), id, ..Default::default() };
    let response = ctx.admin().await?.get_report(request).await.map_err(|s| explain(&s))?;
    let report = response.into_inner();
    match ctx.out.format() {
        Format::Json => ctx.out.json(&json!({ "id": report.id, "definition": report.definition })),
        _ => ctx.out.text(&report.definition),
    }
}

async fn save(ctx: &Context, file: &Path, replace: bool) -> Result<(), Error> {
    let definition = std::fs::read_to_string(file)
        .map_err(|e| invalid(format!("cannot read {}: {e}", file.display())))?;
    let tenant = ctx.tenant();
    let request_id = request_id();
    let request =
        pb::SaveReportRequest { tenant, definition, replace, request_id, ..Default::default() };
    let saved = ctx.admin().await?.save_report(request).await.map_err(|s| explain(&s))?;
    let saved = saved.into_inner();
    ctx.out.summary(&format!("saved {} as {}", saved.title, saved.id), &view::summary(&saved)?)
}

async fn delete(ctx: &Context, id: String) -> Result<(), Error> {
    let tenant = ctx.tenant();
    let request_id = request_id();
    let request = pb::ReportRequest { tenant, id, request_id };
    let deleted = ctx.admin().await?.delete_report(request).await.map_err(|s| explain(&s))?;
    let deleted = deleted.into_inner();
    ctx.out.summary(&format!("deleted {}", deleted.title), &json!({ "deleted": deleted.id }))
}

async fn watch(ctx: &Context, args: WatchArgs) -> Result<(), Error> {
    let WatchArgs { report, webhook, figure, above, below, .. } = args;
    let weekly = above.is_none() && below.is_none();
    let occasion = if weekly { "now and every Monday" } else { "when it crosses a threshold" };
    let sentence = match (&webhook, &figure) {
        (Some(name), None) => format!("the figures of {report} go to {name} {occasion}"),
        (Some(name), Some(title)) => format!("{title} goes to {name} {occasion}"),
        (None, title) => format!("{} is no longer watched", title.as_ref().unwrap_or(&report)),
    };
    let shown = json!({ "report": report, "webhook": webhook, "figure": figure });
    let watch = webhook.map(|webhook| pb::Watch {
        webhook,
        above: above.unwrap_or_default(),
        below: below.unwrap_or_default(),
        weekly,
        ..Default::default()
    });
    let request = pb::SetWatchRequest {
        tenant: ctx.tenant(),
        id: report,
        figure: figure.unwrap_or_default(),
        watch,
        request_id: request_id(),
        ..Default::default()
    };
    ctx.admin().await?.set_watch(request).await.map_err(|s| explain(&s))?;
    ctx.out.summary(&sentence, &shown)
}

async fn export(ctx: &Context, args: ExportArgs) -> Result<(), Error> {
    let admin = ctx.admin_transport().await?;
    let named = pb::ReportRequest { tenant: ctx.tenant(), id: args.report, ..Default::default() };
    let period = args.period.unwrap_or_default();
    let chosen = view::choose(&admin, named, &period, &args.filters).await?;
    let request = pb::ExportReportRequest {
        tenant: ctx.tenant(),
        id: chosen.stored.id,
        selection: chosen.selection,
        ..Default::default()
    };
    let workbook = admin.admin().export_report(request).await.map_err(|s| explain(&s))?;
    let workbook = workbook.into_inner();
    let suggested = Path::new(&workbook.file_name).file_name().unwrap_or_default();
    let file = args.file.unwrap_or_else(|| suggested.into());
    std::fs::write(&file, &workbook.content)
        .map_err(|e| invalid(format!("cannot write {}: {e}", file.display())))?;
    let file = file.display().to_string();
    ctx.out.summary(&format!("wrote {file}"), &json!({ "file": file }))
}

async fn show(ctx: &Context, args: ShowArgs) -> Result<(), Error> {
    let format = ctx.out.format();
    if matches!(format, Format::Csv | Format::SafeCsv) && args.block.is_none() {
        return Err(invalid("CSV output has one table; choose it with --block"));
    }
    if !ctx.tenant().is_empty() {
        Box::pin(sql::connect_to_tenant(ctx)).await?;
    }
    let reading = Reading {
        tenant: ctx.tenant(),
        id: args.report,
        block: args.block.unwrap_or_default(),
        period: args.period.unwrap_or_default(),
        filters: args.filters,
        max_rows: args.max_rows,
        max_bytes: MAX_BLOCK_BYTES,
    };
    let answer = view::read(&ctx.admin_transport().await?, &reading).await?;
    match format {
        Format::Json => ctx.out.json(&answer.view())?,
        _ => answer.blocks.iter().try_for_each(|block| print(ctx, block))?,
    }
    let failure = answer.blocks.into_iter().find_map(|block| Some((block.title, block.error?)));
    failure.map_or(Ok(()), |(title, e)| {
        Err(Error { message: format!("block {title:?}: {}", e.message), ..e })
    })
}

/// Only table output has labels and formats.
fn print(ctx: &Context, block: &BlockAnswer) -> Result<(), Error> {
    let is_styled = ctx.out.format() == Format::Table;
    if is_styled {
        ctx.out.line(&block.title)?;
    }
    let cell = |value: &Option<String>, field: &Field| match value {
        Some(text) if is_styled => json!(field.show(text)),
        None if is_styled => json!(field.null_label),
        plain => json!(plain),
    };
    let row = |row: &Vec<Option<String>>| -> Value {
        let cells = row.iter().zip(&block.fields).map(|(value, field)| cell(value, field));
        block.table.columns.iter().cloned().zip(cells).collect()
    };
    let mut rows = Vec::from_iter(block.table.rows.iter().map(row));
    for total in block.unknown.iter().filter(|_| is_styled) {
        rows[total.row][&total.column] = json!(total.text);
    }
    let labels = block.fields.iter().map(|field| field.label.as_str());
    let columns = Vec::from_iter(labels.zip(block.table.columns.iter().map(String::as_str)));
    match block.gap.as_ref().or(block.error.as_ref().map(|e| &e.message)) {
        Some(cause) => ctx.out.notice(&format!("{}: {cause}", block.title)),
        None => ctx.out.list(&rows, &columns, "no rows")?,
    }
    let rest = format!("only the first {} rows are shown", block.table.rows.len());
    for notice in block.notices.iter().chain(block.table.is_truncated.then_some(&rest)) {
        ctx.out.notice(&format!("{}: {notice}", block.title));
    }
    if is_styled {
        ctx.out.line("")?;
    }
    Ok(())
}
