//! `lakewright demo`: loads sample data and shows what the built-in packs make of it.

mod ingest;
mod records;
mod vocabulary;

use std::time::{Duration, Instant};

use lakewright_api::admin::{
    GetTenantRequest, IngestionRun, RebuildMartRequest, UpdateTenantRequest,
};
use lakewright_proto::{Error, ErrorCode};
use serde_json::{json, Value};

use super::{console, sql};
use crate::client::{explain, Admin};
use crate::output::Format;
use crate::{local, Context};
use ingest::Destination;

const MARTS: [&str; 4] = ["pipeline_mart", "revenue_mart", "marketing_mart", "compliance_mart"];
const INDEX_TIMEOUT: Duration = Duration::from_secs(300);

/// Headings and their queries.
const TOUR: [(&str, &str); 5] = [
    (
        "Pipeline funnel (gold.pipeline_mart)",
        "SELECT lifecycle_stage AS stage, sum(entered) AS entered, sum(moved_on) AS advanced, \
           sum(open_opportunities) AS open, sum(pipeline_value_usd) AS open_usd \
         FROM gold.pipeline_mart \
         WHERE as_of_date = (SELECT max(as_of_date) FROM gold.pipeline_mart) \
           AND lifecycle_stage <> 'closed_lost' \
         GROUP BY 1 ORDER BY 2 DESC",
    ),
    (
        "MRR bridge in USD (gold.revenue_mart)",
        "SELECT * FROM ( \
           SELECT month, sum(opening_usd) AS opening, sum(new_usd + reactivation_usd) AS won, \
             sum(expansion_usd) AS expansion, sum(contraction_usd + churn_usd) AS lost, \
             sum(mrr_usd) AS mrr \
           FROM gold.revenue_mart GROUP BY 1 ORDER BY 1 DESC LIMIT 12 \
         ) AS recent ORDER BY 1",
    ),
    (
        "Marketing channels (gold.marketing_mart)",
        "SELECT channel, sum(leads) AS leads, sum(new_customers) AS customers, \
           sum(won_usd) AS won_usd, sum(spend_usd) AS spend_usd \
         FROM gold.marketing_mart GROUP BY 1 ORDER BY 4 DESC",
    ),
    (
        "Rule violations (gold.compliance_mart)",
        "SELECT kind AS rule, sum(violations) AS violations FROM gold.compliance_mart \
         WHERE violations > 0 GROUP BY 1 ORDER BY 2 DESC, 1",
    ),
    (
        "Search of won opportunities for 'detecting payment fraud'",
        "SELECT rank, customer_company_name AS customer, project_title, expected_revenue_usd \
         FROM search('opportunity_text', 'detecting payment fraud', 3, 'outcome = ''won''') \
         ORDER BY rank",
    ),
];

const NEXT_STEPS: &str = "
Try next:
  lakewright sql \"SELECT year, MEASURE(mrr) AS mrr FROM metrics.revenue GROUP BY 1 ORDER BY 1\"
  lakewright explain cell silver.partner_central_opportunity expected_revenue_usd O1000001
  lakewright deadletter list";

pub(crate) async fn run(ctx: &Context) -> Result<(), Error> {
    let (ctx, is_new) = Box::pin(local::ready(ctx)).await?;
    let (ctx, admin) = (&ctx, &ctx.admin().await?);
    let tenant = &tenant(ctx, admin).await?;
    let mut client = sql::connect_to_tenant(ctx).await?;
    // A token that cannot query should fail before anything is changed.
    sql::begin(&mut client, "SELECT 1".to_owned()).await?;

    ctx.out.remark("ingesting three years of sample Partner Central, Marketplace and CRM records");
    let destination = Destination { admin, tenant };
    let runs: Vec<Value> = Box::pin(destination.ingest(ctx)).await?.iter().map(summary).collect();
    if ctx.out.format() != Format::Json {
        let columns = ["connector", "stream", "read", "accepted", "rejected"].map(|c| (c, c));
        ctx.out.list(&runs, &columns, "")?;
    }

    enable_compatibility(ctx, admin, tenant).await;
    ctx.out.remark("building the marts and the search index");
    // The node would build them too, but only after waiting for further changes.
    for mart in MARTS {
        let request = RebuildMartRequest { tenant: tenant.clone(), mart: mart.to_owned() };
        admin.clone().rebuild_mart(request).await.map_err(|s| explain(&s))?;
    }
    Box::pin(wait_for_index(ctx)).await?;
    if ctx.out.format() == Format::Table {
        for (heading, query) in TOUR {
            ctx.out.line(&format!("\n{heading}"))?;
            let planned = sql::begin(&mut client, query.to_owned()).await?;
            sql::show(&mut client, planned, ctx.out, usize::MAX).await?;
        }
    }
    ctx.out.remark(NEXT_STEPS);
    if is_new {
        ctx.out.remark("\nThe node is running in the background; stop it with `lakewright stop`.");
    }
    let link = Box::pin(console::link(ctx)).await;
    match (ctx.out.format(), link) {
        (Format::Json, link) => {
            ctx.out.json(&json!({ "tenant": tenant, "runs": runs, "console": link.ok() }))
        }
        (Format::Table, Ok(link)) => ctx.out.line(&format!(
            "\nOpen the console with this one-time link (`lakewright console` prints another):\n  {link}"
        )),
        (Format::Table, Err(e)) => ctx.out.line(&format!("\nThe console is not available: {e}")),
        (Format::Csv | Format::SafeCsv, _) => Ok(()),
    }
}

async fn tenant(ctx: &Context, admin: &Admin) -> Result<String, Error> {
    let request = GetTenantRequest { tenant: ctx.tenant() };
    let slug = admin.clone().get_tenant(request).await.map_err(|s| explain(&s))?.into_inner().slug;
    if slug == "system" {
        let message = "the demo cannot run in the system tenant; use the token of another \
                       tenant's user, or no token to start a local node";
        return Err(Error::new(ErrorCode::InvalidArgument, message));
    }
    Ok(slug)
}

/// The demo also works without the option, which a cluster lacks during an upgrade.
async fn enable_compatibility(ctx: &Context, admin: &Admin, tenant: &str) {
    let request = UpdateTenantRequest {
        tenant: tenant.to_owned(),
        postgres_compatibility: Some(true),
        ..Default::default()
    };
    ctx.out.remark(&match admin.clone().update_tenant(request).await {
        Ok(_) => format!("turned on postgres_compatibility for tenant {tenant}"),
        Err(status) => format!("cannot turn on postgres_compatibility: {}", status.message()),
    });
}

fn summary(run: &IngestionRun) -> Value {
    let counts = run.counts.unwrap_or_default();
    json!({
        "id": run.id,
        "connector": run.connector,
        "stream": run.entity,
        "read": counts.read,
        "accepted": counts.accepted,
        "rejected": counts.rejected,
    })
}

async fn wait_for_index(ctx: &Context) -> Result<(), Error> {
    let query = "SELECT name FROM system.indexes WHERE name = 'opportunity_text' AND NOT stale AND chunks > 0";
    let started = Instant::now();
    while sql::text_rows(ctx, query.to_owned()).await?.is_empty() {
        if started.elapsed() > INDEX_TIMEOUT {
            let message = "search index opportunity_text is not ready after five minutes; see \
                           `lakewright quality alerts`";
            return Err(Error::new(ErrorCode::Unavailable, message));
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
    Ok(())
}
