//! `lakewright lance`.

use clap::Subcommand;
use lakewright_api::admin::{ListLanceDatasetsRequest, PublishLanceDatasetsRequest};
use lakewright_proto::Error;

use crate::Context;
use crate::client::explain;
use crate::output::derived;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// List the published datasets and their locations.
    List,
    /// Publish changed vector indexes now, then list the datasets.
    Publish,
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let response = match cmd {
        Cmd::List => {
            let request = ListLanceDatasetsRequest { tenant, ..Default::default() };
            lakewright_api::whole_list!(admin, list_lance_datasets, datasets, request)
        }
        Cmd::Publish => {
            admin
                .publish_lance_datasets(PublishLanceDatasetsRequest {
                    tenant,
                    ..Default::default()
                })
                .await
        }
    };
    let datasets = response.map_err(|s| explain(&s))?.into_inner().datasets;
    let rows = derived::rows(&datasets);
    let columns = [
        ("INDEX", "index"),
        ("ROWS", "rows"),
        ("VERSION", "version"),
        ("CURRENT", "is_current"),
        ("URI", "uri"),
    ];
    ctx.out.list(
        &rows,
        &columns,
        "no datasets; a search index is published after its first texts are embedded",
    )
}
