//! `lakewright access`.

use std::collections::BTreeMap;

use clap::Subcommand;
use lakewright_api::admin::{
    ChangeAccessRequest, GetUserAccessRequest, ListAccessRulesRequest, TableAccess,
};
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
    let user = views::user(&found.user.unwrap_or_default());
    let mut head = json!({
        "email": user["email"], "status": user["status"], "roles": user["roles"],
        "groups": found.groups, "privileges": found.privileges,
    });
    if ctx.out.format() == Format::Table {
        ctx.out.one(&head)?;
        ctx.out.line(if found.tables.is_empty() { "The user cannot query." } else { "" })?;
        return found.tables.iter().flat_map(lines).try_for_each(|line| ctx.out.line(&line));
    }
    let rows = Vec::from_iter(found.tables.into_iter().map(|t| {
        json!({
            "table": t.table, "readable": t.readable, "reason": t.reason,
            "masked": BTreeMap::from_iter(t.masked), "policies": t.policies,
        })
    }));
    if ctx.out.format() == Format::Json {
        head["tables"] = json!(rows);
        return ctx.out.json(&head);
    }
    ctx.out.list(&rows, &["table", "readable", "reason", "policies", "masked"].map(|c| (c, c)), "")
}

fn lines(t: &TableAccess) -> Vec<String> {
    let mut all = vec![format!("{:40} {}", t.table, t.reason)];
    all.extend(t.policies.iter().map(|policy| format!("    policy  {policy}")));
    let masked = BTreeMap::from_iter(&t.masked).into_iter();
    all.extend(masked.map(|(column, why)| format!("    masked  {column}: {why}")));
    all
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
