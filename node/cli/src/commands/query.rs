//! `lakewright queries`.

use clap::Subcommand;
use lakewright_api::admin::{CancelQueryRequest, ListQueriesRequest};
use lakewright_proto::Error;
use serde_json::json;

use crate::Context;
use crate::client::explain;
use crate::output::derived;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// List your running queries on all nodes. An administrator sees those of all users.
    List,
    /// Cancel a running query.
    Cancel {
        /// Query ID, as shown by `queries list`.
        id: String,
    },
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    if let Cmd::Cancel { id } = cmd {
        let request = CancelQueryRequest { tenant, id: id.clone(), ..Default::default() };
        admin.cancel_query(request).await.map_err(|s| explain(&s))?;
        return ctx.out.summary(&format!("cancelled query {id}"), &json!({ "id": id }));
    }
    let request = ListQueriesRequest { tenant, ..Default::default() };
    let listing = lakewright_api::whole_list!(admin, list_queries, queries, request)
        .map_err(|s| explain(&s))?
        .into_inner();
    for node in listing.unreachable_nodes {
        ctx.out.remark(&format!("node {node} did not respond, so its queries are missing"));
    }
    let columns = [
        ("ID", "id"),
        ("WHO", "principal"),
        ("STARTED", "started_at"),
        ("STATE", "state"),
        ("NODE", "node"),
        ("ROWS", "rows"),
        ("STATEMENT", "statement"),
    ];
    ctx.out.list(&derived::rows(&listing.queries), &columns, "no running queries")
}
