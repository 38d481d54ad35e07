//! `lakewright table`.

use clap::{Subcommand, ValueEnum};
use lakewright_api::admin::delete_request::What as DeleteTarget;
use lakewright_api::admin::{
    self as api, CompactTableRequest, DescribeTableRequest, ListTablesRequest,
};
use lakewright_proto::Error;
use serde_json::json;

use super::{rebuild, table_alter, verify};
use crate::Context;
use crate::client::args::LimitArgs;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::client::{explain, pages};
use crate::output::{Format, bytes, derived};

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// List tables.
    List {
        /// Filter by layer.
        #[arg(long, value_enum)]
        layer: Option<Layer>,
        /// List the deleted tables that can be brought back instead.
        #[arg(long, conflicts_with_all = ["layer", "limit"])]
        deleted: bool,
        #[command(flatten)]
        limit: LimitArgs,
    },
    /// Show a table's columns and merge state.
    Describe {
        /// Qualified table name, such as silver.opportunity.
        table: String,
    },
    /// Check that a table's files, key index and catalog entries are consistent, and that its
    /// keys are unique.
    Verify {
        /// Qualified table name, such as silver.opportunity.
        table: String,
        /// Build a temporary copy of the table from Bronze and compare every row.
        #[arg(long)]
        from_bronze: bool,
        /// First merge rows that have equal keys, keeping the newest. `undo` reverts this.
        #[arg(long, conflicts_with = "from_bronze")]
        repair: bool,
        /// Also merge this key scope of a deleted connector, whose successor reads the same account.
        #[arg(long, value_name = "SCOPE", requires = "repair")]
        merge_scope: Option<String>,
    },
    /// Compact a table now.
    Compact {
        /// Qualified table name, such as silver.opportunity.
        table: String,
    },
    /// Publish tables as Iceberg now, and show where other engines can read them.
    Publish {
        /// Qualified table name, such as silver.opportunity. The default is all tables.
        table: Option<String>,
        /// Show the state without publishing.
        #[arg(long)]
        status: bool,
    },
    /// Delete a Silver table, or a mart that no pinned pack defines.
    #[command(visible_alias = "drop")]
    Delete {
        /// Qualified table name, such as silver.opportunity.
        table: String,
        /// Skip the confirmation prompt.
        #[arg(long)]
        yes: bool,
    },
    /// Bring back a deleted table, with its history and access rules.
    Undelete {
        /// Table name, or an ID from `table list --deleted`.
        table: String,
    },
    #[command(flatten)]
    Alter(table_alter::Cmd),
    /// Rebuild a Silver table from Bronze with the pinned pack version.
    Rebuild {
        /// Qualified table name, such as silver.opportunity.
        table: String,
        /// Return immediately. Use `table describe` to check progress.
        #[arg(long)]
        no_wait: bool,
        /// Give up the rows of a lost file that cannot be derived from Bronze.
        #[arg(long)]
        accept_loss: bool,
    },
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Layer {
    Bronze,
    Silver,
    Gold,
    Platinum,
    System,
}

impl From<Layer> for api::Layer {
    fn from(l: Layer) -> Self {
        match l {
            Layer::Bronze => Self::Bronze,
            Layer::Silver => Self::Silver,
            Layer::Gold => Self::Gold,
            Layer::Platinum => Self::Platinum,
            Layer::System => Self::System,
        }
    }
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let (table, status) = match cmd {
        Cmd::List { deleted: true, .. } => {
            let request = api::ListDeletedTablesRequest { tenant, ..Default::default() };
            let response = lakewright_api::whole_list!(admin, list_deleted_tables, tables, request);
            let tables = response.map_err(|status| explain(&status))?.into_inner().tables;
            let rows = derived::rows(&tables);
            let columns = [
                ("TABLE", "table"),
                ("ROWS", "rows"),
                ("DELETED", "deleted_at"),
                ("EXPIRES", "expires_at"),
                ("ID", "id"),
                ("CHILD TABLES", "children"),
            ];
            return ctx.out.list(&rows, &columns, "no deleted table can be brought back");
        }
        Cmd::Undelete { table } => {
            let done = admin
                .undelete_table(api::UndeleteTableRequest { tenant, table, ..Default::default() })
                .await;
            let done = done.map_err(|status| explain(&status))?.into_inner();
            let api::DeletedTable { id, table, rows, .. } = done.table.unwrap_or_default();
            let summary = format!("undeleted table {table}. {}", done.notes.join(" "));
            let shown = json!({ "id": id, "table": table, "rows": rows, "notes": done.notes });
            return ctx.out.summary(summary.trim_end(), &shown);
        }
        Cmd::List { layer, limit, .. } => {
            let layer = layer.map_or(0, |l| api::Layer::from(l).into());
            return match pages!(
                admin,
                limit.limit,
                list_tables,
                ListTablesRequest { tenant: tenant, layer: layer },
                tables
            ) {
                Ok(tables) => {
                    let rows = derived::rows(&tables);
                    let columns = [
                        ("TABLE", "table"),
                        ("ROWS", "rows"),
                        ("FILES", "files"),
                        ("SIZE", "size"),
                        ("SOURCE", "subject"),
                        ("UPDATED", "updated_at"),
                    ];
                    ctx.out.list(&rows, &columns, "no tables; they are created by the first run")
                }
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::Tenant, "", &tenant, status).await)
                }
            };
        }
        Cmd::Alter(cmd) => return table_alter::run(ctx, &admin, cmd).await,
        Cmd::Delete { table, yes } => {
            return super::delete::run(ctx, DeleteTarget::Table(table), yes).await;
        }
        Cmd::Publish { table, status: status_only } => {
            let table = table.unwrap_or_default();
            let request = api::PublishTablesRequest {
                tenant: tenant.clone(),
                table: table.clone(),
                status_only,
                ..Default::default()
            };
            match admin.publish_tables(request).await {
                Ok(response) => return published(ctx, &response.into_inner().tables),
                Err(status) => (table, status),
            }
        }
        Cmd::Describe { table } => {
            match admin
                .describe_table(DescribeTableRequest {
                    tenant: tenant.clone(),
                    table: table.clone(),
                })
                .await
            {
                Ok(response) => return describe(ctx, &response.into_inner()),
                Err(status) => (table, status),
            }
        }
        Cmd::Verify { table, from_bronze: true, .. } => {
            match verify::from_bronze(ctx, &mut admin, &tenant, &table).await {
                Ok(done) => return done,
                Err(status) => (table, status),
            }
        }
        Cmd::Verify { table, repair, merge_scope, .. } => {
            match verify::run(ctx, &mut admin, &tenant, &table, repair, merge_scope).await {
                Ok(done) => return done,
                Err(status) => (table, status),
            }
        }
        Cmd::Rebuild { table, no_wait, accept_loss } => {
            match rebuild::run(ctx, &mut admin, &tenant, &table, no_wait, accept_loss).await {
                Ok(done) => return done,
                Err(status) => (table, status),
            }
        }
        Cmd::Compact { table } => {
            match admin
                .compact_table(CompactTableRequest {
                    tenant: tenant.clone(),
                    table: table.clone(),
                    ..Default::default()
                })
                .await
            {
                Ok(done) => {
                    let c = done.into_inner();
                    let shown = derived::json_with(&c, json!({ "table": table }));
                    let summary = format!(
                        "{table}: compacted {} files ({}) into {} ({})",
                        c.files_before,
                        bytes(c.bytes_before),
                        c.files_after,
                        bytes(c.bytes_after)
                    );
                    return ctx.out.summary(&summary, &shown);
                }
                Err(status) => (table, status),
            }
        }
    };
    Err(explain_with_suggestions(&admin, What::Table, &tenant, &table, status).await)
}

fn published(ctx: &Context, tables: &[api::IcebergTable]) -> Result<(), Error> {
    let columns = [
        ("TABLE", "table"),
        ("STATUS", "status"),
        ("PUBLISHED", "published_at"),
        ("PATH", "path"),
        ("ERROR", "error"),
    ];
    ctx.out.list(&derived::rows(tables), &columns, "no tables")
}

fn describe(ctx: &Context, d: &api::DescribeTableResponse) -> Result<(), Error> {
    let mut shown = d.table.as_ref().map_or_else(|| json!({}), derived::json);
    let columns = derived::rows(&d.columns);
    let buckets = derived::rows(&d.buckets);
    if !d.mode.is_empty() {
        shown["mode"] = json!(d.mode);
    }
    if !d.slice.is_empty() {
        shown["slice"] = json!(d.slice);
    }
    if !d.records_path.is_empty() {
        shown["records_path"] = json!(d.records_path);
    }
    if let Some(rebuild) = &d.rebuild {
        shown["rebuild"] = rebuild::shown(shown["table"].as_str().unwrap_or_default(), rebuild);
    }
    if ctx.out.format() != Format::Table {
        shown["columns"] = columns.into();
        shown["buckets"] = buckets.into();
        return ctx.out.one(&shown);
    }
    ctx.out.one(&shown)?;
    ctx.out.list(
        &columns,
        &[
            ("ID", "id"),
            ("COLUMN", "name"),
            ("TYPE", "type"),
            ("NULL", "nullable"),
            ("DESCRIPTION", "description"),
        ],
        "no columns",
    )?;
    if buckets.is_empty() {
        return Ok(());
    }
    let heads = [
        ("BUCKET", "number"),
        ("OWNER", "owner"),
        ("EPOCH", "epoch"),
        ("WATERMARK", "watermark"),
        ("ROWS", "live_rows"),
        ("LAG", "lag_commits"),
        ("KEY BUCKETS", "key_buckets"),
    ];
    ctx.out.list(&buckets, &heads, "")
}
