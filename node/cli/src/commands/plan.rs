//! `lakewright plan` and `lakewright tenant usage`.

use std::time::Duration;

use clap::{Args, Subcommand};
use lakewright_api::admin::{
    DeletePlanRequest, GetTenantUsageRequest, ListPlansRequest, ListTenantsRequest, Plan,
    SetPlanRequest, TenantUsage,
};
use lakewright_proto::Error;
use lakewright_server::config::{ByteSize, parse_duration};
use serde_json::{Value, json};

use crate::Context;
use crate::client::args::LimitArgs;
use crate::client::{explain, pages};
use crate::output::{Format, bytes, derived};

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Create a plan or replace all its limits. They apply at once to the tenants that have it.
    Set(SetArgs),
    /// List plans.
    List(LimitArgs),
    /// Delete a plan, which lifts its limits.
    Delete {
        /// Plan name.
        name: String,
    },
}

#[derive(Debug, Args)]
pub(crate) struct SetArgs {
    /// Plan name. New tenants have the plan `standard`.
    name: String,
    /// Maximum number of users.
    #[arg(long, value_name = "N")]
    max_users: Option<u64>,
    /// Maximum number of connectors, including those of loads.
    #[arg(long, value_name = "N")]
    max_connectors: Option<u64>,
    /// Total size of tables at which no further run or load starts, such as 50GiB.
    #[arg(long, value_name = "SIZE", value_parser = ByteSize::parse)]
    max_storage: Option<ByteSize>,
    /// Maximum number of concurrent queries on each node.
    #[arg(long, value_name = "N")]
    max_queries: Option<u64>,
    /// Maximum number of PostgreSQL connections to each node.
    #[arg(long, value_name = "N")]
    max_connections: Option<u64>,
    /// Maximum duration of a query, such as 30s.
    #[arg(long, value_name = "DURATION", value_parser = parse_duration)]
    query_timeout: Option<Duration>,
}

#[derive(Debug, Args)]
pub(crate) struct UsageArgs {
    /// Tenant slug or ID. Defaults to the selected tenant, or to all for a system administrator.
    slug: Option<String>,
    /// UTC month. Defaults to the current one.
    #[arg(long, value_name = "YYYY-MM")]
    month: Option<String>,
    #[command(flatten)]
    limit: LimitArgs,
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let refused = |status: tonic::Status| crate::local::explain_for_admin(ctx, &status);
    match cmd {
        Cmd::Set(args) => {
            let plan = Some(Plan {
                name: args.name,
                max_users: args.max_users,
                max_connectors: args.max_connectors,
                max_storage_bytes: args.max_storage.map(|size| size.0),
                max_queries: args.max_queries,
                max_connections: args.max_connections,
                query_timeout_ms: args.query_timeout.map(|time| time.as_millis() as u64),
                ..Default::default()
            });
            let stored = admin.set_plan(SetPlanRequest { plan, ..Default::default() }).await;
            ctx.out.one(&derived::json(stored.map_err(refused)?.get_ref()))
        }
        Cmd::List(args) => {
            let plans = pages!(admin, args.limit, list_plans, ListPlansRequest {}, plans)
                .map_err(refused)?;
            let columns = [
                ("NAME", "name"),
                ("USERS", "max_users"),
                ("CONNECTORS", "max_connectors"),
                ("BYTES", "max_storage_bytes"),
                ("QUERIES", "max_queries"),
                ("CONNECTIONS", "max_connections"),
                ("TIMEOUT MS", "query_timeout_ms"),
            ];
            ctx.out.list(&derived::rows(&plans), &columns, "no plans")
        }
        Cmd::Delete { name } => {
            let request = DeletePlanRequest { name: name.clone(), ..Default::default() };
            admin.delete_plan(request).await.map_err(refused)?;
            ctx.out.summary(&format!("deleted plan {name}"), &json!({ "name": name }))
        }
    }
}

/// Prints a row for each tenant.
pub(super) async fn usage(ctx: &Context, args: UsageArgs) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let mut slugs = vec![args.slug.unwrap_or_else(|| ctx.tenant())];
    // This outlives the output, so that a notice of omitted tenants follows it.
    let tenants;
    if slugs[0].is_empty() {
        tenants = pages!(admin, args.limit.limit, list_tenants, ListTenantsRequest {}, tenants)
            .map_err(|s| explain(&s))?;
        slugs = tenants.iter().map(|tenant| tenant.slug.clone()).collect();
    }
    let mut rows = Vec::new();
    for tenant in slugs {
        let request =
            GetTenantUsageRequest { tenant, month: args.month.clone().unwrap_or_default() };
        let used = admin.get_tenant_usage(request).await.map_err(|s| explain(&s))?.into_inner();
        for node in &used.unreachable_nodes {
            ctx.out.remark(&format!(
                "the usage of {} lacks the last hour of node {node}",
                used.tenant
            ));
        }
        rows.push(match ctx.out.format() {
            Format::Table => usage_row(&used),
            _ => derived::json(&used),
        });
    }
    let columns = [
        ("TENANT", "tenant"),
        ("PLAN", "plan"),
        ("USERS", "users"),
        ("CONNECTORS", "connectors"),
        ("STORAGE", "storage_bytes"),
        ("MONTH", "month"),
        ("RECORDS", "records_ingested"),
        ("QUERIES", "queries"),
        ("EXPORTS", "exports"),
        ("QUERY MS", "query_ms"),
    ];
    ctx.out.list(&rows, &columns, "no tenants")
}

/// Shows the use of each limited resource beside its limit.
fn usage_row(usage: &TenantUsage) -> Value {
    let plan = usage.plan.clone().unwrap_or_default();
    let of = |used: u64, limit: Option<u64>, show: fn(u64) -> String| match limit {
        Some(limit) => format!("{} of {}", show(used), show(limit)),
        None => show(used),
    };
    let limited = json!({
        "users": of(usage.users, plan.max_users, |n| n.to_string()),
        "connectors": of(usage.connectors, plan.max_connectors, |n| n.to_string()),
        "storage_bytes": of(usage.storage_bytes, plan.max_storage_bytes, bytes),
    });
    derived::json_with(usage, limited)
}
