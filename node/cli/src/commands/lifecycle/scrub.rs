//! `lakewright storage scrub`.

use clap::Args;
use lakewright_api::admin::{GetScrubRequest, RunScrubRequest, ScrubPass};
use lakewright_proto::{Error, ErrorCode};

use crate::Context;
use crate::client::explain;
use crate::output::{bytes, derived, views};

#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct ScrubArgs {
    /// Show the pass in progress and the last complete one, instead of starting a pass.
    #[arg(long)]
    status: bool,
    /// Ignore the limits on requests and bytes per second.
    #[arg(long, conflicts_with = "status")]
    unlimited: bool,
    /// Stop reporting the objects that are already recorded as lost, except Silver files.
    #[arg(long, conflicts_with = "status")]
    accept_losses: bool,
}

pub(super) async fn run(ctx: &Context, args: ScrubArgs) -> Result<(), Error> {
    if args.status {
        return status(ctx).await;
    }
    let request = RunScrubRequest {
        unlimited: args.unlimited,
        accept_losses: args.accept_losses,
        ..Default::default()
    };
    let stream = ctx.admin().await?.run_scrub(request).await;
    let pass = stream.map_err(|s| explain(&s))?.into_inner().message().await;
    let stopped = || Error::new(ErrorCode::Unavailable, "the node stopped during the scrub");
    let pass = pass.map_err(|s| explain(&s))?.ok_or_else(stopped)?;
    ctx.out.summary(&describe(&pass), &derived::json(&pass))?;
    if pass.faulty_objects > 0 {
        let why = "the lake has missing or damaged objects; see system.damaged_objects";
        return Err(Error::new(ErrorCode::DataLoss, why));
    }
    Ok(())
}

async fn status(ctx: &Context) -> Result<(), Error> {
    let status = ctx.admin().await?.get_scrub(GetScrubRequest {}).await;
    let status = status.map_err(|s| explain(&s))?.into_inner();
    let line = |label: &str, pass: &Option<ScrubPass>| match pass {
        Some(pass) => {
            let at = views::time(&pass.updated_at);
            format!("{label}, as of {}: {}", at.as_str().unwrap_or_default(), describe(pass))
        }
        None => format!("{label}: none"),
    };
    let lines = [line("current pass", &status.current), line("last pass", &status.last)];
    let value = derived::json(&status);
    ctx.out.summary(&lines.join("\n"), &value)
}

fn describe(pass: &ScrubPass) -> String {
    let ScrubPass { objects, cold_objects, requests, faulty_objects, .. } = pass;
    let mut lines = vec![format!(
        "checked {objects} objects ({cold_objects} in cold tiers) with {requests} requests for {}; \
         {faulty_objects} missing or damaged",
        bytes(pass.bytes)
    )];
    lines.extend(pass.faults.iter().map(|fault| format!("{}: {}", fault.path, fault.fault)));
    if *faulty_objects > pass.faults.len() as u64 {
        lines.push(format!("only the first {} are listed", pass.faults.len()));
    }
    lines.join("\n")
}
