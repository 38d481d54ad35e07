//! `lakewright access`.

use std::collections::BTreeMap;

use clap::{Subcommand, ValueEnum};
use lakewright_api::admin::{
    AccessPreset, ChangeAccessRequest, ChangeAccessResponse, GetUserAccessRequest,
    ListAccessRulesRequest, TableAccess,
};
use lakewright_proto::Error;
use serde_json::json;

use crate::Context;
use crate::client::explain;
use crate::output::{Format, derived};

const NO_EFFECT: &str = "nobody gains or loses access";

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// List what a user can read and why.
    Show {
        /// The user's email address. Defaults to your own.
        user: Option<String>,
    },
    /// Print all groups, grants and row policies as SQL. Change them with `lakewright sql`.
    List,
    /// Create a group with ready-made grants and policies, and add members to it.
    Preset {
        /// The preset, which is also the name of the group.
        #[arg(value_enum)]
        preset: Preset,
        /// Add an existing user. Can be repeated.
        #[arg(long = "user", value_name = "EMAIL")]
        users: Vec<String>,
        /// Add a group, such as one of the identity provider. Can be repeated.
        #[arg(long = "group", value_name = "GROUP")]
        groups: Vec<String>,
        /// Restore rules that were revoked or changed, and adopt an existing group of that name.
        #[arg(long)]
        restore: bool,
        /// Report who would gain and lose what, without changing anything.
        #[arg(long)]
        dry_run: bool,
    },
    /// Report who would gain and lose what by some statements, without running them.
    Check {
        /// Statements such as GRANT and CREATE POLICY.
        sql: String,
    },
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Preset {
    /// Reads the user's own opportunities and their metrics.
    Sales,
    /// Reads all revenue with names, and compares, traces and closes it.
    Finance,
    /// Reads pipeline, revenue and marketing metrics, without names.
    Observer,
}

impl Preset {
    pub(super) fn choice(self) -> AccessPreset {
        AccessPreset { name: format!("{self:?}").to_lowercase(), ..AccessPreset::default() }
    }
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let request = match cmd {
        Cmd::Show { user } => return show(ctx, user).await,
        Cmd::List => return list(ctx).await,
        Cmd::Check { sql } => ChangeAccessRequest { sql, dry_run: true, ..Default::default() },
        Cmd::Preset { preset, users, groups, restore, dry_run } => {
            let preset = Some(AccessPreset { users, groups, restore, ..preset.choice() });
            ChangeAccessRequest { preset, dry_run, ..Default::default() }
        }
    };
    let done = send(ctx, request).await?;
    let text = if done.effects.is_empty() { NO_EFFECT.to_owned() } else { done.effects.join("\n") };
    ctx.out.summary(&text, &json!({ "effects": done.effects, "notices": done.notices }))
}

async fn list(ctx: &Context) -> Result<(), Error> {
    let request = ListAccessRulesRequest { tenant: ctx.tenant(), ..Default::default() };
    let response =
        lakewright_api::whole_list!(ctx.admin().await?, list_access_rules, statements, request);
    let all = response.map_err(|s| explain(&s))?.into_inner().statements;
    match ctx.out.format() {
        Format::Json => ctx.out.json(&json!({ "statements": all })),
        _ => all.iter().try_for_each(|statement| ctx.out.text(&format!("{statement};\n"))),
    }
}

async fn show(ctx: &Context, user: Option<String>) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    let request = GetUserAccessRequest { tenant, user: user.unwrap_or_default(), all: false };
    let access = admin.get_user_access(request).await.map_err(|s| explain(&s))?.into_inner();
    let user = derived::json(&access.user.unwrap_or_default());
    let mut head = json!({
        "email": user["email"], "status": user["status"], "roles": user["roles"],
        "groups": access.groups, "privileges": access.privileges,
    });
    if ctx.out.format() == Format::Table {
        ctx.out.one(&head)?;
        ctx.out.line(if access.tables.is_empty() { "The user cannot query." } else { "" })?;
        return access.tables.iter().flat_map(lines).try_for_each(|line| ctx.out.line(&line));
    }
    let rows = derived::rows(&access.tables);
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
    let done = send(ctx, ChangeAccessRequest { sql: sql.to_owned(), ..Default::default() }).await?;
    done.effects.iter().for_each(|effect| ctx.out.remark(effect));
    ctx.out.hint("OK");
    Ok(())
}

/// Applies a preset as a step of another command.
pub(super) async fn apply(ctx: &Context, preset: AccessPreset) -> Result<(), Error> {
    let done =
        send(ctx, ChangeAccessRequest { preset: Some(preset), ..Default::default() }).await?;
    done.effects.iter().for_each(|effect| ctx.out.remark(effect));
    Ok(())
}

/// Makes a change in the command's tenant, and prints its notices.
async fn send(ctx: &Context, request: ChangeAccessRequest) -> Result<ChangeAccessResponse, Error> {
    let request = ChangeAccessRequest { tenant: ctx.tenant(), ..request };
    let done =
        ctx.admin().await?.change_access(request).await.map_err(|s| explain(&s))?.into_inner();
    for notice in &done.notices {
        ctx.out.remark(&format!("notice: {notice}"));
    }
    Ok(done)
}
