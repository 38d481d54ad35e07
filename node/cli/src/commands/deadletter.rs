//! `lakewright deadletter`.

use clap::Subcommand;
use lakewright_api::admin::{
    DismissDeadLettersRequest, GetDeadLetterRequest, ListDeadLettersRequest,
    ReplayDeadLettersRequest,
};
use lakewright_proto::{Error, RecordAddress};
use serde_json::json;

use super::progress;
use crate::Context;
use crate::client::args::LogLimitArgs;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::client::{explain, pages};
use crate::output::{Format, derived};

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// List rejected records, newest first.
    List {
        /// Filter by connector name or ID.
        #[arg(long, default_value = "", hide_default_value = true)]
        connector: String,
        /// Filter by run ID.
        #[arg(long, default_value = "", hide_default_value = true)]
        run: String,
        /// Filter by entity.
        #[arg(long, default_value = "", hide_default_value = true)]
        entity: String,
        /// Filter by reason: schema, parse, invalid_utf8, oversize, out_of_range, too_deep or
        /// internal.
        #[arg(long, default_value = "", hide_default_value = true)]
        reason: String,
        /// Show only dead letters that still need attention.
        #[arg(long)]
        open: bool,
        #[command(flatten)]
        limit: LogLimitArgs,
    },
    /// Show one rejected record with its payload.
    Show {
        /// Record address (SHARD/OFFSET), as shown by `deadletter list`.
        address: RecordAddress,
        /// Entity to select if several rejected the record. Defaults to the first.
        #[arg(long, default_value = "", hide_default_value = true)]
        entity: String,
        /// Print only the raw payload bytes.
        #[arg(long)]
        raw: bool,
    },
    /// Reprocess open dead letters after fixing the pack.
    Replay {
        /// Record addresses (SHARD/OFFSET) to replay. Defaults to all that match the filters.
        addresses: Vec<RecordAddress>,
        /// Filter by run ID, including earlier replays of that run.
        #[arg(long, default_value = "", hide_default_value = true)]
        run: String,
        /// Filter by entity.
        #[arg(long, default_value = "", hide_default_value = true)]
        entity: String,
        /// Filter by reason, as shown by `deadletter list`.
        #[arg(long, default_value = "", hide_default_value = true)]
        reason: String,
        /// Show progress until the replay finishes.
        #[arg(long, short)]
        follow: bool,
    },
    /// Close open dead letters without replaying them. Their records are kept.
    Dismiss {
        /// Record addresses (SHARD/OFFSET) to dismiss. Defaults to all that match the filters.
        addresses: Vec<RecordAddress>,
        /// Filter by connector name or ID.
        #[arg(long, default_value = "", hide_default_value = true)]
        connector: String,
        /// Filter by run ID, including replays of that run.
        #[arg(long, default_value = "", hide_default_value = true)]
        run: String,
        /// Filter by entity.
        #[arg(long, default_value = "", hide_default_value = true)]
        entity: String,
        /// Filter by reason, as shown by `deadletter list`.
        #[arg(long, default_value = "", hide_default_value = true)]
        reason: String,
        /// Dismiss every open dead letter. Required without an address or a filter.
        #[arg(long)]
        all: bool,
    },
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    match cmd {
        Cmd::List { connector, run, entity, reason, open, limit } => {
            let listing = pages!(
                admin,
                limit.limit,
                list_dead_letters,
                ListDeadLettersRequest {
                    tenant: tenant,
                    connector: connector,
                    run_id: run,
                    entity: entity,
                    reason: reason,
                    open_only: open,
                    cause: None,
                    with_replays: false
                },
                dead_letters
            );
            match listing {
                Ok(dead_letters) => {
                    let rows = derived::rows(&dead_letters);
                    let columns = [
                        ("ADDRESS", "address"),
                        ("ENTITY", "entity"),
                        ("REASON", "reason"),
                        ("RULE", "rule"),
                        ("DETAIL", "detail"),
                        ("LOCATION", "location"),
                        ("REJECTED", "rejected_at"),
                        ("OPEN", "open"),
                    ];
                    ctx.out.list(&rows, &columns, "no dead letters")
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
        Cmd::Show { address, entity, raw } => {
            let request = GetDeadLetterRequest { tenant, address: address.to_string(), entity };
            let d = admin.get_dead_letter(request).await.map_err(|s| explain(&s))?.into_inner();
            if raw {
                return ctx.out.bytes(&d.payload);
            }
            let mut shown = derived::json(&d);
            if ctx.out.format() == Format::Table {
                ctx.out.one(&shown)?;
                return ctx.out.line(&format!("\n{}", String::from_utf8_lossy(&d.payload)));
            }
            // A payload that is not UTF-8 is hex-encoded under a different field name.
            match std::str::from_utf8(&d.payload) {
                Ok(text) => shown["payload"] = text.into(),
                Err(_) => shown["payload_hex"] = hex::encode(&d.payload).into(),
            }
            ctx.out.one(&shown)
        }
        Cmd::Dismiss { addresses, connector, run: run_id, entity, reason, all } => {
            let addresses = addresses.iter().map(RecordAddress::to_string).collect();
            let request = DismissDeadLettersRequest {
                tenant,
                run_id,
                entity,
                reason,
                addresses,
                cause: None,
                connector,
                all,
                ..Default::default()
            };
            let mut dismissed = 0;
            let mut has_more = true;
            while has_more {
                let done = admin.dismiss_dead_letters(request.clone()).await;
                let done = done.map_err(|s| explain(&s))?.into_inner();
                dismissed += done.dismissed;
                has_more = done.truncated;
            }
            let summary = match dismissed {
                0 => "no open dead letters to dismiss".to_owned(),
                1 => "dismissed 1 dead letter".to_owned(),
                _ => format!("dismissed {dismissed} dead letters"),
            };
            ctx.out.summary(&summary, &json!({ "dismissed": dismissed }))
        }
        Cmd::Replay { addresses, run, entity, reason, follow } => {
            let addresses = addresses.iter().map(RecordAddress::to_string).collect();
            let request_id = uuid::Uuid::now_v7().to_string();
            let request = ReplayDeadLettersRequest {
                tenant: tenant.clone(),
                run_id: run,
                entity,
                reason,
                addresses,
                request_id,
                ..Default::default()
            };
            let done =
                admin.replay_dead_letters(request).await.map_err(|s| explain(&s))?.into_inner();
            if done.skipped > 0 {
                ctx.out.remark(&format!(
                    "{} records cannot be replayed because their stored payloads are truncated",
                    done.skipped
                ));
            }
            if done.mended > 0 {
                ctx.out.remark(&format!(
                    "skipped {} records whose dead letters are already closed",
                    done.mended
                ));
            }
            if follow && !done.runs.is_empty() {
                return progress::follow(
                    ctx,
                    &admin,
                    &tenant,
                    done.runs.iter().map(|r| r.id.clone()).collect(),
                )
                .await;
            }
            let ids: Vec<_> = done.runs.iter().map(|r| r.id.as_str()).collect();
            let summary = match ids.len() {
                0 => "no open dead letters to replay".to_owned(),
                _ => format!("replaying {} records in {}", done.records, ids.join(", ")),
            };
            ctx.out.summary(&summary, &derived::json(&done))
        }
    }
}
