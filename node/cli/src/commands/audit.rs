//! `lakewright status` and `lakewright audit`.

use clap::Args;
use lakewright_api::admin::{GetNodeRequest, ListAuditRequest};
use lakewright_proto::Error;
use serde_json::Value;

use crate::Context;
use crate::client::args::LogLimitArgs;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::client::{explain, pages};
use crate::output::{Format, derived};

#[derive(Debug, Args)]
pub(crate) struct ListArgs {
    /// Show only the entries that contain all of these words.
    #[arg(long, value_name = "WORDS")]
    search: Option<String>,
    #[command(flatten)]
    limit: LogLimitArgs,
}

/// Prints the node's status.
pub(crate) async fn status(ctx: &Context) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let node = admin.get_node(GetNodeRequest {}).await.map_err(|s| explain(&s))?.into_inner();
    let mut shown = derived::json(&node);
    if ctx.out.format() != Format::Table {
        return ctx.out.one(&shown);
    }
    shown["memory_bytes"] = Value::Null;
    if node.warnings.is_empty() {
        shown["warnings"] = Value::Null;
    }
    let layers = shown["layers"].take();
    ctx.out.one(&shown)?;
    let columns = [
        ("LAYER", "layer"),
        ("TABLES", "tables"),
        ("FILES", "files"),
        ("ROWS", "rows"),
        ("BYTES", "bytes"),
    ];
    match layers.as_array() {
        Some(rows) if !rows.is_empty() => ctx.out.list(rows, &columns, ""),
        _ => Ok(()),
    }
}

/// Prints the audit log.
pub(crate) async fn list(ctx: &Context, args: ListArgs) -> Result<(), Error> {
    let admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let search = args.search.unwrap_or_default();
    match pages!(
        admin,
        args.limit.limit,
        list_audit,
        ListAuditRequest { tenant: tenant, search: search },
        entries
    ) {
        Ok(entries) => {
            let rows = derived::rows(&entries);
            ctx.out.list(
                &rows,
                &[
                    ("AT", "at"),
                    ("WHO", "principal"),
                    ("TENANT", "tenant"),
                    ("ACTION", "action"),
                    ("REFUSED", "refused"),
                    ("CHANGES", "changes"),
                ],
                "no audit entries",
            )
        }
        Err(status) => {
            Err(explain_with_suggestions(&admin, What::Tenant, "", &tenant, status).await)
        }
    }
}
