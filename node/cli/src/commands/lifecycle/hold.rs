//! `lakewright hold`.

use clap::Subcommand;
use lakewright_api::admin::{CreateHoldRequest, ListHoldsRequest, ReleaseHoldRequest};
use lakewright_proto::Error;
use serde_json::json;

use crate::Context;
use crate::client::explain;
use crate::output::derived;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Place a legal hold on the tenant, a table or a person.
    Create {
        /// Hold name, unique within the tenant.
        name: String,
        /// Hold only this table. A Silver table includes its history and its Bronze tables.
        #[arg(long, conflicts_with = "subject")]
        table: Option<String>,
        /// Hold only the data that mentions this identifier. Can be repeated.
        #[arg(long)]
        subject: Vec<String>,
        /// Reason for the hold, such as a case number.
        #[arg(long, default_value = "", hide_default_value = true)]
        reason: String,
    },
    /// List legal holds.
    List,
    /// Release a legal hold. Data past its retention period then expires.
    Release {
        /// Hold name.
        name: String,
    },
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let request_id = String::new();
    match cmd {
        Cmd::Create { name, table, subject: subjects, reason } => {
            let table = table.unwrap_or_default();
            let request = CreateHoldRequest { tenant, name, table, subjects, reason, request_id };
            let hold = admin.create_hold(request).await.map_err(|s| explain(&s))?.into_inner();
            ctx.out.summary(&format!("placed legal hold {}", hold.name), &derived::json(&hold))
        }
        Cmd::List => {
            let request = ListHoldsRequest { tenant, ..Default::default() };
            let response = lakewright_api::whole_list!(admin, list_holds, holds, request)
                .map_err(|s| explain(&s))?;
            let rows = derived::rows(&response.get_ref().holds);
            let columns = [
                ("NAME", "name"),
                ("SCOPE", "scope"),
                ("PLACED", "placed_at"),
                ("REASON", "reason"),
            ];
            ctx.out.list(&rows, &columns, "no legal holds")
        }
        Cmd::Release { name } => {
            let request = ReleaseHoldRequest { tenant, name: name.clone(), request_id };
            admin.release_hold(request).await.map_err(|s| explain(&s))?;
            let text = format!("released legal hold {name}");
            ctx.out.summary(&text, &json!({ "name": name, "released": true }))
        }
    }
}
