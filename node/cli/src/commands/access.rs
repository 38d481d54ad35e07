//! `lakewright access`.

use std::collections::BTreeMap;

use clap::Subcommand;
use lakewright_api::admin::{ChangeAccessRequest, GetUserAccessRequest, ListAccessRulesRequest};
use lakewright_proto::Error;
use serde_json::json;

use crate::client::explain;
use crate::output::{views, Format};
use crate::Context;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// List what a user can read and why.
    Show {
        /// The user's email address. Defaults to your own.
        user: Option<String>,
    },
    /// Print all groups, grants and row policies as SQL. Change them with `lakewright sql`.
    List,
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let (mut admin, tenant) = (ctx.admin().await?, ctx.tenant());
    let Cmd::Show { user } = cmd else {
        let found = admin.list_access_rules(ListAccessRulesRequest { tenant }).await;
        let all = found.map_err(|s| explain(&s))?.into_inner().statements;
        return match ctx.out.format() {
            Format::Json => ctx.out.json(&json!({ "statements": all })),
            _ => all.iter().try_for_each(|statement| ctx.out.text(&format!("{statement};\n"))),
        };
    };
    let request = GetUserAccessRequest { tenant, user: user.unwrap_or_default(), all: false };
    let found = admin.get_user_access(request).await.map_err(|s| explain(&s))?.into_inner();
    let (user, is_json) =
        (views::user(&found.user.unwrap_or_default()), ctx.out.format() == Format::Json);
    let rows = Vec::from_iter(found.tables.into_iter().map(|t| {
        let masked = BTreeMap::from_iter(t.masked);
        let masked = match is_json {
            true => json!(masked),
            false => {
                json!(Vec::from_iter(masked.iter().map(|(name, why)| format!("{name} ({why})"))))
            }
        };
        json!({
            "table": t.table, "readable": t.readable, "reason": t.reason,
            "masked": masked, "policies": t.policies,
        })
    }));
    let mut head = json!({
        "email": user["email"], "status": user["status"], "roles": user["roles"],
        "groups": found.groups, "privileges": found.privileges,
    });
    if is_json {
        head["tables"] = json!(rows);
        return ctx.out.json(&head);
    } else if ctx.out.format() == Format::Table {
        ctx.out.one(&head)?;
        ctx.out.line("")?;
    }
    let columns = [
        ("TABLE", "table"),
        ("READABLE", "readable"),
        ("REASON", "reason"),
        ("POLICIES", "policies"),
        ("MASKED", "masked"),
    ];
    ctx.out.list(&rows, &columns, "the user cannot query")
}

/// Sends statements to the admin API, which also serves administrators who cannot query.
pub(super) async fn change(ctx: &Context, sql: &str) -> Result<(), Error> {
    let request = ChangeAccessRequest { tenant: ctx.tenant(), sql: sql.to_owned() };
    let done = ctx.admin().await?.change_access(request).await.map_err(|s| explain(&s))?;
    for notice in done.into_inner().notices {
        ctx.out.remark(&format!("notice: {notice}"));
    }
    ctx.out.remark("OK");
    Ok(())
}
