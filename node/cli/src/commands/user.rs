//! `lakewright user`.

use clap::{Subcommand, ValueEnum};
use lakewright_api::admin::delete_request::What as DeleteTarget;
use lakewright_api::admin::{
    self as api, CreateUserRequest, GetUserRequest, ListUsersRequest, UpdateUserRequest,
};
use lakewright_proto::Error;

use super::access::{self, Preset};
use crate::Context;
use crate::client::args::LimitArgs;
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::client::{explain, pages};
use crate::output::derived;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Create a user.
    Create {
        /// The user's email address.
        #[arg(long)]
        email: String,
        /// Display name. The part of the email address before @ is used if this is empty.
        #[arg(long, default_value = "")]
        name: String,
        /// Roles to grant. Repeat the option or separate roles with commas.
        #[arg(long = "role", value_enum, required = true, value_delimiter = ',')]
        roles: Vec<Role>,
    },
    /// Print a one-time link with which a user sets their password.
    Invite {
        /// The user's email address.
        email: String,
        /// Create the user first, with these roles.
        #[arg(long = "role", value_enum, value_delimiter = ',')]
        roles: Vec<Role>,
        /// Add the user to a preset. A new user gets the role viewer by default.
        #[arg(long, value_enum)]
        preset: Option<Preset>,
        /// Also remove the current password and revoke all of the user's tokens.
        #[arg(long)]
        reset: bool,
        /// Address of the console, if it is reached through a proxy or a forwarded port.
        #[arg(long, value_name = "URL")]
        url: Option<String>,
    },
    /// List users.
    List(LimitArgs),
    /// Show one user.
    Show {
        /// The user's email address.
        email: String,
    },
    /// Delete a user and their tokens.
    Delete {
        /// The user's email address.
        email: String,
        /// Skip the confirmation prompt.
        #[arg(long)]
        yes: bool,
    },
    /// Change a user's address, name, roles or status.
    Update {
        /// The user's email address.
        email: String,
        /// New email address.
        #[arg(long = "email", value_name = "EMAIL")]
        new_email: Option<String>,
        /// Forget the user's account at the identity provider, so that the next sign-in with their
        /// address links another.
        #[arg(long)]
        unlink: bool,
        /// New display name.
        #[arg(long)]
        name: Option<String>,
        /// Replace the user's roles. Repeat the option or separate roles with commas.
        #[arg(long = "role", value_enum, value_delimiter = ',')]
        roles: Vec<Role>,
        /// New status. A suspended user's tokens are rejected.
        #[arg(long, value_enum)]
        status: Option<Status>,
        /// Fail if the user has changed since `user show` printed this etag.
        #[arg(long)]
        etag: Option<String>,
    },
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Role {
    /// Manages users and tokens. In the system tenant, also manages tenants.
    Admin,
    /// Manages connectors and runs.
    Operator,
    /// Loads packs, replays dead letters, maintains tables and runs queries.
    Engineer,
    /// Runs queries and reads raw records in Bronze and dead letters.
    Analyst,
    /// Queries the tables and rows that have been granted, with PII masked.
    Viewer,
    /// Plans configurations, and reads no rows. In the system tenant, for all other tenants.
    Planner,
    /// Like a planner, but also applies them.
    Deployer,
}

#[derive(Clone, Copy, Debug, ValueEnum)]
pub(crate) enum Status {
    Active,
    Suspended,
}

pub(super) fn roles(roles: &[Role]) -> Vec<i32> {
    let wire = |r: &Role| match r {
        Role::Admin => api::Role::Admin,
        Role::Operator => api::Role::Operator,
        Role::Engineer => api::Role::Engineer,
        Role::Analyst => api::Role::Analyst,
        Role::Viewer => api::Role::Viewer,
        Role::Planner => api::Role::Planner,
        Role::Deployer => api::Role::Deployer,
    };
    roles.iter().map(|r| wire(r).into()).collect()
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    match cmd {
        Cmd::Create { email, name, roles: r } => {
            let request = CreateUserRequest {
                tenant: tenant.clone(),
                email,
                display_name: name,
                roles: roles(&r),
                ..Default::default()
            };
            match admin.create_user(request).await {
                Ok(u) => {
                    let u = u.into_inner();
                    ctx.out.summary(
                        &format!(
                            "created user {} ({}); next: lakewright token create{} --user {}",
                            u.email,
                            u.id,
                            ctx.tenant_flag(),
                            u.email
                        ),
                        &derived::json(&u),
                    )
                }
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::Tenant, "", &tenant, status).await)
                }
            }
        }
        Cmd::Invite { email, roles: mut r, preset, reset, url } => {
            let base = Box::pin(super::console::address(ctx, url)).await?;
            if preset.is_some() && r.is_empty() {
                let request = api::GetUserRequest { tenant: tenant.clone(), user: email.clone() };
                let response = admin.get_user(request).await;
                r.extend(
                    response
                        .is_err_and(|s| s.code() == tonic::Code::NotFound)
                        .then_some(Role::Viewer),
                );
            }
            if !r.is_empty() {
                let tenant = tenant.clone();
                let email = email.clone();
                let request =
                    CreateUserRequest { tenant, email, roles: roles(&r), ..Default::default() };
                let user = admin.create_user(request).await.map_err(|s| explain(&s))?.into_inner();
                ctx.out.hint(&format!("created user {}", user.email));
            }
            if let Some(preset) = preset {
                access::apply(
                    ctx,
                    api::AccessPreset { users: vec![email.clone()], ..preset.choice() },
                )
                .await?;
            }
            let request =
                api::InviteUserRequest { tenant, user: email, reset, ..Default::default() };
            let created = admin.invite_user(request).await.map_err(|s| explain(&s))?.into_inner();
            let link = format!("{base}/login?invitation={}", created.secret);
            let mut shown = derived::json(&created.token.unwrap_or_default());
            shown["url"] = link.as_str().into();
            let end = shown["expires_at"].as_str().unwrap_or_default();
            ctx.out.hint(&format!("send this link to the user; it works once, until {end}"));
            ctx.out.summary(&link, &shown)
        }
        Cmd::List(args) => {
            match pages!(admin, args.limit, list_users, ListUsersRequest { tenant: tenant }, users)
            {
                Ok(users) => {
                    users.iter().for_each(|user| remark_duplicates(ctx, user));
                    let rows = derived::rows(&users);
                    let columns = [
                        ("EMAIL", "email"),
                        ("NAME", "display_name"),
                        ("ROLES", "roles"),
                        ("STATUS", "status"),
                        ("CREATED", "created_at"),
                        ("ID", "id"),
                    ];
                    ctx.out.list(&rows, &columns, "no users")
                }
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::Tenant, "", &tenant, status).await)
                }
            }
        }
        Cmd::Delete { email, yes } => super::delete::run(ctx, DeleteTarget::User(email), yes).await,
        Cmd::Show { email } => {
            let response = admin
                .get_user(GetUserRequest { tenant: tenant.clone(), user: email.clone() })
                .await;
            show(ctx, &admin, &email, response).await
        }
        Cmd::Update { email, new_email, unlink, name, roles: r, status, etag } => {
            let status = status.map_or(api::UserStatus::Unspecified, |s| match s {
                Status::Active => api::UserStatus::Active,
                Status::Suspended => api::UserStatus::Suspended,
            });
            let request = UpdateUserRequest {
                tenant: tenant.clone(),
                user: email.clone(),
                display_name: name,
                roles: roles(&r),
                status: status.into(),
                email: new_email.clone().unwrap_or_default(),
                unlink,
                etag: etag.unwrap_or_default(),
                ..Default::default()
            };
            let response = admin.update_user(request).await;
            if new_email.is_some() && response.is_ok() {
                ctx.out.remark(
                    "row policies now see the new address; update the data that they compare",
                );
            }
            show(ctx, &admin, &email, response).await
        }
    }
}

fn remark_duplicates(ctx: &Context, user: &api::User) {
    for other in &user.duplicates {
        ctx.out.remark(&format!(
            "{} and {other} are separate users with the same address; delete one, or change it \
             with `lakewright user update --email`",
            user.email
        ));
    }
}

async fn show(
    ctx: &Context,
    admin: &crate::client::Admin,
    email: &str,
    response: Result<tonic::Response<api::User>, tonic::Status>,
) -> Result<(), Error> {
    match response {
        Ok(u) => {
            remark_duplicates(ctx, u.get_ref());
            ctx.out.one(&derived::json(u.get_ref()))
        }
        Err(status) => {
            Err(explain_with_suggestions(admin, What::User, &ctx.tenant(), email, status).await)
        }
    }
}
