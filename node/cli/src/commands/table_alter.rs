//! The `lakewright table` commands that rename a table or change a column.

use clap::{Args, Subcommand};
use lakewright_api::admin::alter_table_request::Change;
use lakewright_api::admin::{AlterTableRequest, AlterTableResponse, ColumnRename, ColumnRetype};
use lakewright_proto::Error;
use serde_json::json;

use crate::Context;
use crate::client::confirm::confirm;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::client::{Admin, change_interrupted, explain_change};
use crate::output::derived;

#[derive(Debug, Args)]
pub(crate) struct Target {
    /// Silver table, such as opportunity.
    table: String,
    /// Skip the confirmation prompt.
    #[arg(long)]
    yes: bool,
    /// Show the effect without changing anything.
    #[arg(long)]
    dry_run: bool,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Rename a Silver table.
    Rename {
        #[command(flatten)]
        target: Target,
        /// New name.
        new: String,
    },
    /// Drop a column. Later loads and runs ignore its source field.
    DropColumn {
        #[command(flatten)]
        target: Target,
        /// Column name.
        column: String,
    },
    /// Rename a column. It keeps reading its source field.
    RenameColumn {
        #[command(flatten)]
        target: Target,
        /// Current name.
        column: String,
        /// New name.
        new: String,
    },
    /// Change a column's type, and read its values again from Bronze.
    RetypeColumn {
        #[command(flatten)]
        target: Target,
        /// Column name.
        column: String,
        /// New type, such as string, int64, decimal, decimal(18,2), date or timestamp.
        #[arg(value_name = "TYPE")]
        new_type: String,
        /// Format of the source's values, such as 1.234,56 or %d/%m/%Y. It is inferred by default.
        #[arg(long, value_name = "FORMAT")]
        source_format: Option<String>,
        /// Set values that do not fit the type to null, instead of refusing the change.
        #[arg(long)]
        null_invalid: bool,
        /// Round values that have more places than the type, now and in later loads.
        #[arg(long)]
        round: bool,
    },
}

pub(super) async fn run(ctx: &Context, admin: &Admin, cmd: Cmd) -> Result<(), Error> {
    let (Target { table, yes, dry_run }, change) = match cmd {
        Cmd::Rename { target, new } => (target, Change::Rename(new)),
        Cmd::DropColumn { target, column } => (target, Change::DropColumn(column)),
        Cmd::RenameColumn { target, column, new } => {
            (target, Change::RenameColumn(ColumnRename { column, name: new }))
        }
        Cmd::RetypeColumn { target, column, new_type, source_format, null_invalid, round } => {
            let source_format = source_format.unwrap_or_default();
            (
                target,
                Change::RetypeColumn(ColumnRetype {
                    column,
                    new_type,
                    source_format,
                    null_invalid,
                    round,
                }),
            )
        }
    };
    let request = AlterTableRequest {
        tenant: ctx.tenant(),
        table,
        change: Some(change),
        plan: dry_run || !yes,
        ..Default::default()
    };
    let mut response = call(ctx, admin, &request).await?;
    if !dry_run && !yes {
        confirm(&format!("This will {}", describe(&response)), "Continue?")?;
        // Use the ID from here on, because the name could be reused.
        let request = AlterTableRequest { table: response.table_id, plan: false, ..request };
        response = call(ctx, admin, &request).await?;
    }
    let shown = derived::json_with(&response, json!({ "changed": !dry_run }));
    let state = if dry_run { "would" } else { "done:" };
    ctx.out.summary(&format!("{state} {}", describe(&response)), &shown)
}

async fn call(
    ctx: &Context,
    admin: &Admin,
    request: &AlterTableRequest,
) -> Result<AlterTableResponse, Error> {
    let mut stream = match admin.clone().alter_table(request.clone()).await {
        Ok(stream) => stream.into_inner(),
        Err(status) if std::error::Error::source(&status).is_some() => {
            return Err(change_interrupted());
        }
        Err(status) => {
            let AlterTableRequest { tenant, table, .. } = request;
            return Err(explain_with_suggestions(admin, What::Table, tenant, table, status).await);
        }
    };
    let doing = if request.plan { "checking the change" } else { "changing the table" };
    ctx.with_status(doing, stream.message())
        .await
        .map_err(|s| explain_change(&s))?
        .ok_or_else(change_interrupted)
}

fn describe(response: &AlterTableResponse) -> String {
    let mut lines = vec![format!("{} ({} rows).", response.change, response.rows)];
    lines.extend(response.notes.iter().cloned());
    if !response.dependents.is_empty() {
        lines.push(format!("Dependents that keep working: {}.", response.dependents.join(", ")));
    }
    lines.join("\n")
}
