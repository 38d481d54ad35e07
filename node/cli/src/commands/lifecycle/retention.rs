//! `lakewright retention`.

use clap::{Args, Subcommand};
use lakewright_api::admin::{ExpireDataRequest, ExpiredData, GetLifecyclePolicyRequest};
use lakewright_proto::Error;

use super::policy::{self, Periods, days};
use crate::Context;
use crate::client::confirm::confirm;
use crate::client::explain;
use crate::output::derived;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Show the retention periods and tier thresholds.
    Show,
    /// Show what retention would delete, without deleting anything.
    Plan {
        #[command(flatten)]
        periods: Periods,
        /// Look this far ahead, such as 30d.
        #[arg(long, value_parser = days, value_name = "PERIOD")]
        after: Option<u32>,
    },
    /// Change retention periods.
    Set(Change),
    /// Turn retention on.
    Enable(Change),
    /// Turn retention off. Expired data does not return.
    Disable,
    /// Delete expired data now instead of waiting for the daily job.
    Run {
        /// Only show what would be deleted.
        #[arg(long)]
        dry_run: bool,
    },
}

#[derive(Debug, Args)]
pub(crate) struct Change {
    #[command(flatten)]
    periods: Periods,
    /// Do not ask for confirmation if data would expire at once.
    #[arg(long)]
    yes: bool,
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let tenant = ctx.tenant();
    let request = match cmd {
        Cmd::Show => {
            let request = GetLifecyclePolicyRequest { tenant };
            let response = ctx.admin().await?.get_lifecycle_policy(request).await;
            return policy::print(ctx, response.map_err(|s| explain(&s))?.get_ref());
        }
        Cmd::Set(args) => return set(ctx, args, None).await,
        Cmd::Enable(args) => return set(ctx, args, Some(true)).await,
        Cmd::Disable => return policy::update(ctx, Periods::default().change(Some(false))).await,
        Cmd::Plan { periods, after } => {
            let change = Some(periods.change(Some(true)));
            let after_days = after.unwrap_or(0);
            ExpireDataRequest { tenant, dry_run: true, change, after_days, ..Default::default() }
        }
        Cmd::Run { dry_run } => {
            let change = dry_run.then(|| Periods::default().change(Some(true)));
            ExpireDataRequest { tenant, dry_run, change, after_days: 0, ..Default::default() }
        }
    };
    let rows = derived::rows(&expire(ctx, request).await?);
    let columns = [
        ("TABLE", "table"),
        ("ROWS", "rows"),
        ("FILES", "files"),
        ("BYTES", "bytes"),
        ("HOLD", "hold"),
        ("KEPT FOR", "undecided"),
    ];
    ctx.out.list(&rows, &columns, "no data is past its retention period")
}

async fn expire(ctx: &Context, request: ExpireDataRequest) -> Result<Vec<ExpiredData>, Error> {
    let response = ctx.admin().await?.expire_data(request).await;
    Ok(response.map_err(|s| explain(&s))?.into_inner().tables)
}

async fn set(ctx: &Context, args: Change, retention: Option<bool>) -> Result<(), Error> {
    let tenant = ctx.tenant();
    let change = args.periods.change(retention);
    if !args.yes {
        let plan = ExpireDataRequest {
            tenant,
            dry_run: true,
            change: Some(change.clone()),
            after_days: 0,
            ..Default::default()
        };
        let rows: u64 = expire(ctx, plan).await?.iter().map(|table| table.rows).sum();
        if rows > 0 {
            let what = format!(
                "This policy permanently deletes {rows} rows; `lakewright retention plan` lists \
                 their tables."
            );
            confirm(&what, "Apply it?")?;
        }
    }
    policy::update(ctx, change).await
}
