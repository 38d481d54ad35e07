//! `lakewright quality`.

use clap::{Args, Subcommand};
use lakewright_api::admin::{
    ListAlertsRequest, ListQualityResultsRequest, ListQualityScoresRequest,
};
use lakewright_proto::Error;

use crate::Context;
use crate::client::args::LogLimitArgs;
use crate::client::pages;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::output::{Column, derived};

/// Columns of an alert list.
pub(crate) const ALERT_COLUMNS: &[Column] =
    &[("AT", "at"), ("KIND", "kind"), ("SUBJECT", "subject"), ("MESSAGE", "message")];

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Show the fraction of valid records per entity and run.
    Scores(Filters),
    /// List rule results per record.
    Results {
        #[command(flatten)]
        which: Filters,
        /// Show only records with a failed rule or a warning.
        #[arg(long)]
        failed: bool,
    },
    /// List alerts, such as stale tables and broken connectors, newest first.
    Alerts {
        /// Filter by alert kind, such as freshness, anomaly_volume or connector_broken.
        #[arg(long, default_value = "", hide_default_value = true)]
        kind: String,
        /// Filter by connector name or ID.
        #[arg(long, default_value = "", hide_default_value = true)]
        connector: String,
        /// Filter by run ID.
        #[arg(long, default_value = "", hide_default_value = true)]
        run: String,
        #[command(flatten)]
        limit: LogLimitArgs,
    },
}

#[derive(Debug, Args)]
pub(crate) struct Filters {
    /// Filter by entity.
    #[arg(long, default_value = "", hide_default_value = true)]
    entity: String,
    /// Filter by run ID.
    #[arg(long, default_value = "", hide_default_value = true)]
    run: String,
    #[command(flatten)]
    limit: LogLimitArgs,
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let failed = match cmd {
        Cmd::Scores(Filters { entity, run, limit }) => {
            let request = pages!(
                admin,
                limit.limit,
                list_quality_scores,
                ListQualityScoresRequest { tenant: tenant, entity: entity, run_id: run },
                scores
            );
            match request {
                Ok(scores) => {
                    let rows = derived::rows(&scores);
                    let columns = [
                        ("ENTITY", "entity"),
                        ("RUN", "ingestion_run_id"),
                        ("RECORDS", "total_records"),
                        ("VALID", "valid_records"),
                        ("SCORE", "quality_score"),
                        ("FLAGGED", "flagged"),
                        ("WARNED", "warned"),
                        ("RUN STARTED", "run_started_at"),
                    ];
                    return ctx.out.list(&rows, &columns, "no quality scores");
                }
                Err(status) => status,
            }
        }
        Cmd::Results { which: Filters { entity, run, limit }, failed } => {
            let request = pages!(
                admin,
                limit.limit,
                list_quality_results,
                ListQualityResultsRequest {
                    tenant: tenant,
                    entity: entity,
                    run_id: run,
                    failed_only: failed
                },
                results
            );
            match request {
                Ok(results) => {
                    let rows = derived::rows(&results);
                    let columns = [
                        ("ADDRESS", "address"),
                        ("ENTITY", "entity"),
                        ("KEY", "source_key"),
                        ("VALID", "is_valid"),
                        ("FAILED", "failed_rules"),
                        ("WARNINGS", "warnings"),
                        ("CHECKED", "checked_at"),
                    ];
                    return ctx.out.list(&rows, &columns, "no results");
                }
                Err(status) => status,
            }
        }
        Cmd::Alerts { kind, connector, run, limit } => {
            let request = pages!(
                admin,
                limit.limit,
                list_alerts,
                ListAlertsRequest { tenant: tenant, kind: kind, connector: connector, run_id: run },
                alerts
            );
            match request {
                Ok(alerts) => {
                    let rows = derived::rows(&alerts);
                    return ctx.out.list(&rows, ALERT_COLUMNS, "no alerts");
                }
                Err(status) if !connector.is_empty() => {
                    return Err(explain_with_suggestions(
                        &admin,
                        What::Connector,
                        &tenant,
                        &connector,
                        status,
                    )
                    .await);
                }
                Err(status) => status,
            }
        }
    };
    Err(explain_with_suggestions(&admin, What::Tenant, "", &tenant, failed).await)
}
