//! `lakewright metric close`, `closed` and `reopen`.

use std::collections::BTreeMap;
use std::io::{self, IsTerminal as _};

use lakewright_api::admin as pb;
use lakewright_proto::{Error, ErrorCode};
use serde_json::{Value, json};

use super::why::instant;
use crate::Context;
use crate::client::confirm::confirm;
use crate::client::explain;
use crate::output::{Format, derived};

#[derive(Debug, clap::Args)]
pub(crate) struct Args {
    /// The month, such as 2026-03.
    month: String,
    /// A metric to store. Can be repeated. Defaults to all metrics that have months, except those of open deals and forecasts.
    #[arg(long = "metric", value_name = "METRIC")]
    metrics: Vec<String>,
    /// Store a new revision if the month is already closed. At a terminal, the figures are shown for confirmation.
    #[arg(long)]
    again: bool,
    /// Do not ask for confirmation.
    #[arg(long)]
    yes: bool,
    /// Show the figures and their digest, and store nothing.
    #[arg(long)]
    dry_run: bool,
    /// Refuse unless the figures and locked rows are still those of the dry run with this digest.
    #[arg(long, value_name = "DIGEST", conflicts_with = "dry_run")]
    expect: Option<String>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ListArgs {
    /// The month whose figures to show, such as 2026-03.
    month: Option<String>,
    /// The revision to show. Defaults to the newest.
    #[arg(long, requires = "month")]
    revision: Option<u32>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct ReopenArgs {
    /// The month, such as 2026-03.
    month: String,
}

pub(super) async fn run(ctx: &Context, args: Args) -> Result<(), Error> {
    let Args { month, metrics, again, yes, dry_run, expect } = args;
    let request_id = uuid::Uuid::now_v7().to_string();
    let mut request = pb::CloseMonthRequest {
        tenant: ctx.tenant(),
        month,
        metrics,
        again,
        request_id,
        dry_run,
        digest: expect.unwrap_or_default(),
        same_metrics: false,
    };
    let is_interactive = ctx.out.format() == Format::Table
        && io::stdin().is_terminal()
        && io::stdout().is_terminal();
    if !again || yes || dry_run || !request.digest.is_empty() || !is_interactive {
        return show_result(ctx, &close(ctx, request).await?, dry_run);
    }
    let preview =
        pb::CloseMonthRequest { dry_run: true, request_id: String::new(), ..request.clone() };
    let draft = close(ctx, preview).await?;
    show_result(ctx, &draft, true)?;
    let what = format!("These figures become revision {} of {}.", draft.revision, draft.month);
    confirm(&what, "Store them?")?;
    request.digest = draft.digest;
    let closing = close(ctx, request).await?;
    ctx.out.line(&format!("closed {} as revision {}", closing.month, closing.revision))
}

async fn close(ctx: &Context, request: pb::CloseMonthRequest) -> Result<pb::Closing, Error> {
    let closing = ctx.admin().await?.close_month(request).await.map_err(|s| explain(&s))?;
    Ok(closing.into_inner())
}

/// Prints a closing that was stored. For a dry run, it also says how the last revision differs.
fn show_result(ctx: &Context, closing: &pb::Closing, is_dry_run: bool) -> Result<(), Error> {
    let mut heading = heading(closing);
    if is_dry_run {
        heading["digest"] = closing.digest.clone().into();
    }
    if !closing.locked.is_empty() {
        heading["locked_rows"] = closing.locked_rows.into();
    }
    show(ctx, closing, heading)?;
    for figure in &closing.figures {
        let Some(previous) = &figure.previous else { continue };
        let [previous, value] = [previous.as_str(), figure.value.as_str()]
            .map(|n| if n.is_empty() { "null" } else { n });
        ctx.out.notice(&format!("{} was closed as {previous}, and is now {value}", figure.metric));
    }
    Ok(())
}

pub(super) async fn list(ctx: &Context, args: ListArgs) -> Result<(), Error> {
    let month = args.month.unwrap_or_default();
    let request = pb::ListClosingsRequest {
        tenant: ctx.tenant(),
        month: month.clone(),
        ..Default::default()
    };
    let response =
        lakewright_api::whole_list!(ctx.admin().await?, list_closings, closings, request)
            .map_err(|s| explain(&s))?;
    let closings = response.into_inner().closings;
    if month.is_empty() {
        let columns = [
            ("MONTH", "month"),
            ("REVISION", "revision"),
            ("KNOWN AT", "known_at"),
            ("CLOSED BY", "closed_by"),
            ("RESTATED", "restated"),
        ];
        let rows: Vec<Value> = closings.iter().map(heading).collect();
        return ctx.out.list(&rows, &columns, "no closed months");
    }
    match closings.iter().rfind(|c| args.revision.is_none_or(|wanted| c.revision == wanted)) {
        Some(closing) => show(ctx, closing, heading(closing)),
        None => {
            let message = format!("{month} has no such revision; see `lakewright metric closed`");
            Err(Error::new(ErrorCode::NotFound, message))
        }
    }
}

pub(super) async fn reopen(ctx: &Context, args: ReopenArgs) -> Result<(), Error> {
    let month = args.month;
    let request_id = uuid::Uuid::now_v7().to_string();
    let request = pb::ReopenMonthRequest { tenant: ctx.tenant(), month: month.clone(), request_id };
    let reopened = ctx.admin().await?.reopen_month(request).await.map_err(|s| explain(&s))?;
    let pb::ReopenMonthResponse { deleted, locked_by } = reopened.into_inner();
    if !locked_by.is_empty() {
        ctx.out.notice(&format!("the rows of {month} stay locked while {locked_by} is closed"));
    }
    for closing in deleted {
        let figures = closing.figures.iter().filter(|figure| !figure.value.is_empty());
        let figures: Vec<String> = figures.map(|f| format!("{} {}", f.metric, f.value)).collect();
        ctx.out.notice(&format!(
            "deleted revision {} of {month}, known at {}: {}",
            closing.revision,
            instant(closing.known_at),
            figures.join(", ")
        ));
    }
    ctx.out.summary(&format!("reopened {month}"), &json!({ "reopened": month }))
}

fn heading(closing: &pb::Closing) -> Value {
    json!({
        "month": closing.month, "revision": closing.revision, "known_at": instant(closing.known_at),
        "closed_by": closing.closed_by, "restated": closing.restated,
        "packs": closing.packs.iter().collect::<BTreeMap<_, _>>(),
    })
}

fn show(ctx: &Context, closing: &pb::Closing, mut heading: Value) -> Result<(), Error> {
    let figures = derived::rows(&closing.figures);
    if ctx.out.format() == Format::Json {
        heading["figures"] = figures.into();
        return ctx.out.json(&heading);
    }
    if ctx.out.format() == Format::Table {
        ctx.out.one(&heading)?;
        ctx.out.line("")?;
    }
    let columns = [
        ("METRIC", "metric"),
        ("CLOSED", "value"),
        ("RESTATED TO", "current"),
        ("CHANGE", "change"),
        ("WHY", "why"),
    ];
    ctx.out.list(&figures, &columns, "no figures")
}
