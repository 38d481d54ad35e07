//! `lakewright mart`.

use clap::Subcommand;
use lakewright_api::admin::{ListMartsRequest, RebuildMartRequest};
use lakewright_proto::Error;

use crate::Context;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::output::derived;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// List the tenant's marts and their build status.
    List,
    /// Rebuild a mart now, after the stale marts that it reads, and wait for it to finish.
    #[command(visible_alias = "build")]
    Rebuild {
        /// Mart name.
        mart: String,
    },
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    match cmd {
        Cmd::List => match lakewright_api::whole_list!(
            admin.clone(),
            list_marts,
            marts,
            ListMartsRequest { tenant: tenant.clone(), ..Default::default() }
        ) {
            Ok(response) => {
                let marts = response.into_inner().marts;
                let rows = derived::rows(&marts);
                let columns = [
                    ("MART", "name"),
                    ("AS OF", "as_of_date"),
                    ("ROWS", "rows"),
                    ("STALE", "stale"),
                    ("BUILT AT", "built_at"),
                    ("SECONDS", "took_seconds"),
                    ("REFRESH", "refresh"),
                    ("DESCRIPTION", "description"),
                ];
                ctx.out.list(&rows, &columns, "no marts; define them in a pack's marts.yaml")?;
                for mart in marts.iter().filter(|m| !m.error.is_empty()) {
                    ctx.out.remark(&format!("{} cannot be built: {}", mart.name, mart.error));
                }
                for mart in marts.iter().filter(|m| m.error.is_empty() && !m.waiting.is_empty()) {
                    ctx.out
                        .remark(&format!("{} has never been built: {}", mart.name, mart.waiting));
                }
                Ok(())
            }
            Err(status) => {
                Err(explain_with_suggestions(&admin, What::Tenant, "", &tenant, status).await)
            }
        },
        Cmd::Rebuild { mart } => match admin
            .rebuild_mart(RebuildMartRequest {
                tenant: tenant.clone(),
                mart: mart.clone(),
                ..Default::default()
            })
            .await
        {
            Ok(built) => ctx.out.one(&derived::json(&built.into_inner())),
            Err(status) => Err(crate::client::explain(&status)),
        },
    }
}
