//! `lakewright storage`.

use clap::{Args, Subcommand};
use lakewright_api::admin::{
    GetStorageCostRequest, LifecyclePolicy, StorageCost, StorageLine, TierFilesRequest,
};
use lakewright_proto::Error;
use serde_json::json;

use super::policy::{self, Periods, days};
use super::scrub::{self, ScrubArgs};
use crate::Context;
use crate::client::explain;
use crate::output::{Format, bytes};

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Show bytes and monthly cost by storage class, and what a policy would save.
    Cost {
        #[command(flatten)]
        thresholds: Thresholds,
        #[command(flatten)]
        periods: Periods,
        /// Project this far ahead, such as 90d.
        #[arg(long, value_parser = days, value_name = "PERIOD")]
        after: Option<u32>,
        /// Dollars per GiB and month for Standard, IA and Glacier IR, separated by commas.
        #[arg(long, value_delimiter = ',')]
        prices: Vec<f64>,
    },
    /// Change the ages at which data moves to cheaper storage classes.
    Set(Thresholds),
    /// Move the files that are due now instead of waiting for the daily job.
    Tier,
    /// Read the whole lake now to find missing and damaged objects.
    Scrub(ScrubArgs),
}

#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct Thresholds {
    /// Age at which data moves to Standard-IA, such as 30d or never.
    #[arg(long, value_parser = days, value_name = "AGE")]
    ia_after: Option<u32>,
    /// Age at which data moves to Glacier Instant Retrieval, such as 90d or never.
    #[arg(long, value_parser = days, value_name = "AGE")]
    glacier_after: Option<u32>,
}

impl Thresholds {
    fn add_to(self, change: LifecyclePolicy) -> LifecyclePolicy {
        LifecyclePolicy { ia_days: self.ia_after, glacier_days: self.glacier_after, ..change }
    }
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let tenant = ctx.tenant();
    match cmd {
        Cmd::Cost { thresholds, periods, after, prices } => {
            let retention = (periods != Periods::default()).then_some(true);
            let change = Some(thresholds.add_to(periods.change(retention)));
            let request =
                GetStorageCostRequest { tenant, change, after_days: after.unwrap_or(0), prices };
            let cost = ctx.admin().await?.get_storage_cost(request).await;
            print_cost(ctx, cost.map_err(|s| explain(&s))?.get_ref())
        }
        Cmd::Set(ages) => policy::update(ctx, ages.add_to(LifecyclePolicy::default())).await,
        Cmd::Scrub(args) => scrub::run(ctx, args).await,
        Cmd::Tier => {
            let moved = ctx
                .admin()
                .await?
                .tier_files(TierFilesRequest { tenant, ..Default::default() })
                .await;
            let moved = moved.map_err(|s| explain(&s))?.into_inner();
            let text = format!("moved {} files ({})", moved.files, bytes(moved.bytes));
            ctx.out.summary(&text, &json!({ "files": moved.files, "bytes": moved.bytes }))
        }
    }
}

fn print_cost(ctx: &Context, cost: &StorageCost) -> Result<(), Error> {
    let is_exact = ctx.out.format() != Format::Table;
    let size = |n: u64| if is_exact { json!(n) } else { json!(bytes(n)) };
    let usd = |n: f64| if is_exact { json!(n) } else { json!(format!("{n:.4}")) };
    let row = |line: &StorageLine| {
        json!({
            "layer": line.layer, "tier": line.tier, "files": line.files,
            "bytes": size(line.bytes), "monthly_usd": usd(line.monthly_usd),
            "projected_bytes": size(line.projected_bytes),
            "projected_monthly_usd": usd(line.projected_monthly_usd),
        })
    };
    let rows: Vec<_> = cost.lines.iter().map(row).collect();
    let (now, then) = cost.lines.iter().fold((0.0, 0.0), |(now, then), line| {
        (now + line.monthly_usd, then + line.projected_monthly_usd)
    });
    let saving = now - then;
    let once = cost.transition_usd;
    if ctx.out.format() == Format::Json {
        return ctx.out.json(&json!({
            "lines": rows, "monthly_usd": now, "projected_monthly_usd": then,
            "monthly_saving_usd": saving, "transition_usd": once,
        }));
    }
    let columns = [
        ("LAYER", "layer"),
        ("TIER", "tier"),
        ("FILES", "files"),
        ("SIZE", "bytes"),
        ("USD/MONTH", "monthly_usd"),
        ("PROJECTED SIZE", "projected_bytes"),
        ("PROJECTED USD/MONTH", "projected_monthly_usd"),
    ];
    ctx.out.list(&rows, &columns, "no files")?;
    ctx.out.remark(&format!(
        "${now:.4} a month now, ${then:.4} projected: saves ${saving:.4} a month for a one-time \
         ${once:.4}"
    ));
    if !cost.has_classes {
        ctx.out.remark("the lake is a local directory; these figures show its cost on S3");
    }
    Ok(())
}
