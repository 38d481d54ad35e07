//! `lakewright lineage`.

use clap::{Args, Subcommand};
use lakewright_api::admin::walk_lineage_request::From;
use lakewright_api::admin::{LineageDirection, WalkLineageRequest};
use lakewright_proto::{Error, RecordAddress};

use crate::Context;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::output::{Format, derived};

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// List the sources or consumers of a table, Bronze commit or record.
    Walk {
        #[command(flatten)]
        from: Start,
        /// Walk downstream to consumers instead of upstream to sources.
        #[arg(long)]
        down: bool,
        /// Maximum number of steps, or 0 for no limit.
        #[arg(long, default_value_t = 0)]
        depth: u32,
        /// Maximum number of entries to show.
        #[arg(long, default_value_t = 200)]
        limit: u32,
    },
}

#[derive(Debug, Args)]
#[group(required = true, multiple = false)]
pub(crate) struct Start {
    /// Start from this table, such as silver.opportunity.
    table: Option<String>,
    /// Start from this Bronze commit number (a row's `_commit_seq`).
    #[arg(long)]
    commit: Option<u64>,
    /// Start from this Bronze record, given as SHARD/OFFSET (a row's `_address_shard` and
    /// `_address_offset`).
    #[arg(long)]
    address: Option<RecordAddress>,
}

/// Maximum characters per fact in table output.
const FACT: usize = 40;

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let Cmd::Walk { from, down, depth, limit } = cmd;
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let table = from.table.clone().unwrap_or_default();
    let start = match from {
        Start { table: Some(table), .. } => Some(From::Table(table)),
        Start { commit: Some(commit), .. } => Some(From::Commit(commit)),
        Start { address: Some(address), .. } => Some(From::Address(address.to_string())),
        _ => None,
    };
    let direction = if down { LineageDirection::Down } else { LineageDirection::Up };
    let request = WalkLineageRequest {
        tenant: tenant.clone(),
        direction: direction.into(),
        max_depth: depth,
        limit,
        from: start,
    };
    let graph = match admin.walk_lineage(request).await {
        Ok(response) => response.into_inner(),
        Err(status) => {
            return Err(
                explain_with_suggestions(&admin, What::Table, &tenant, &table, status).await
            );
        }
    };
    print(ctx, &graph)?;
    if graph.truncated {
        ctx.out.notice("output truncated; increase --limit to see more");
    }
    Ok(())
}

fn print(ctx: &Context, walk: &lakewright_api::admin::WalkLineageResponse) -> Result<(), Error> {
    if ctx.out.format() == Format::Json {
        return ctx.out.json(&derived::json(walk));
    }
    let mut nodes = derived::rows(&walk.nodes);
    let facts = nodes
        .iter_mut()
        .filter_map(|n| n["facts"].as_object_mut())
        .flat_map(|facts| facts.values_mut());
    for fact in facts.filter(|_| ctx.out.format() == Format::Table) {
        // Source positions can be arbitrarily long.
        if let Some(text) = fact.as_str().filter(|t| t.chars().count() > FACT) {
            *fact = text.chars().take(FACT).chain(['…']).collect::<String>().into();
        }
    }
    ctx.out.list(
        &nodes,
        &[("STEP", "depth"), ("KIND", "kind"), ("WHAT", "label"), ("FACTS", "facts"), ("AT", "at")],
        "no lineage",
    )
}
