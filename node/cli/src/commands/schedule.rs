//! `lakewright schedule`.

use std::time::Duration;

use clap::Subcommand;
use lakewright_api::admin::{ClearScheduleRequest, ListSchedulesRequest, SetScheduleRequest};
use lakewright_proto::Error;
use lakewright_server::config::parse_duration;
use serde_json::json;

use crate::Context;
use crate::client::args::LimitArgs;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::client::{explain, pages};
use crate::output::derived;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Set or replace a connector's schedule. Missed starts result in one catch-up run.
    Set {
        /// Connector name or ID.
        connector: String,
        /// Cron expression (minute, hour, day of month, month, day of week), such as "15 6 * *
        /// MON-FRI".
        cron: String,
        /// IANA time zone, such as Europe/Berlin.
        #[arg(long, default_value = "UTC")]
        zone: String,
        /// Maximum delay added to each start to spread the load, such as 5m.
        #[arg(long, default_value = "0s", value_parser = parse_duration)]
        jitter: Duration,
    },
    /// List schedules and their next start times.
    List {
        #[command(flatten)]
        limit: LimitArgs,
    },
    /// Remove a connector's schedule.
    Clear {
        /// Connector name or ID.
        connector: String,
    },
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    match cmd {
        Cmd::Set { connector, cron, zone, jitter } => {
            let request = SetScheduleRequest {
                tenant: tenant.clone(),
                connector: connector.clone(),
                cron,
                zone,
                jitter_seconds: jitter.as_secs(),
                ..Default::default()
            };
            match admin.set_schedule(request).await {
                Ok(set) => ctx.out.one(&derived::json(&set.into_inner())),
                Err(status) => Err(explain_with_suggestions(
                    &admin,
                    What::Connector,
                    &tenant,
                    &connector,
                    status,
                )
                .await),
            }
        }
        Cmd::List { limit } => {
            let schedules = pages!(
                admin,
                limit.limit,
                list_schedules,
                ListSchedulesRequest { tenant: tenant },
                schedules
            )
            .map_err(|s| explain(&s))?;
            let rows = derived::rows(&schedules);
            let columns = [
                ("CONNECTOR", "connector"),
                ("CRON", "cron"),
                ("ZONE", "zone"),
                ("NEXT", "next_at"),
                ("LAST", "last_at"),
                ("MISSED", "missed"),
                ("LAST ERROR", "last_error"),
            ];
            ctx.out.list(
                &rows,
                &columns,
                "no schedules; create one with `lakewright schedule set CONNECTOR \"0 * * * *\"`",
            )
        }
        Cmd::Clear { connector } => {
            match admin
                .clear_schedule(ClearScheduleRequest {
                    tenant: tenant.clone(),
                    connector: connector.clone(),
                    ..Default::default()
                })
                .await
            {
                Ok(_) => {
                    let text = format!("removed the schedule of connector {connector}");
                    ctx.out.summary(&text, &json!({ "connector": connector, "cleared": true }))
                }
                Err(status) => Err(explain_with_suggestions(
                    &admin,
                    What::Connector,
                    &tenant,
                    &connector,
                    status,
                )
                .await),
            }
        }
    }
}
