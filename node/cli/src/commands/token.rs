//! `lakewright token`.

use std::path::PathBuf;
use std::time::Duration;

use clap::Subcommand;
use lakewright_api::admin::delete_request::What as DeleteTarget;
use lakewright_api::admin::{
    CreateTokenRequest, GetTokenLimitRequest, ListTokensRequest, RevokeTokenRequest,
    SetTokenLimitRequest, Token,
};
use lakewright_proto::{Error, invalid};
use lakewright_server::config::{parse_duration, recover_socket};
use serde_json::json;

use crate::Context;
use crate::client::args::{ConfigArgs, LimitArgs};
use crate::client::suggestions::{What, explain_with_suggestions};
use crate::client::{explain, pages};
use crate::output::derived;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// Create an API token. Its secret is shown only once.
    Create {
        /// Email address of the token's user. Defaults to the current user.
        #[arg(long, default_value = "", hide_default_value = true)]
        user: String,
        /// Label that describes the token's purpose.
        #[arg(long, default_value = "cli")]
        name: String,
        /// Token lifetime, such as 90d. Unlimited by default, but a token never outlives the token
        /// used to create it.
        #[arg(long, value_parser = parse_duration)]
        ttl: Option<Duration>,
    },
    /// List tokens, without secrets.
    List {
        /// Filter by the user's email address.
        #[arg(long, default_value = "", hide_default_value = true)]
        user: String,
        #[command(flatten)]
        limit: LimitArgs,
    },
    /// Show or set the longest lifetime of the tokens that people create for themselves.
    Limit {
        /// The new lifetime, such as 90d. Existing tokens that exceed it are shortened.
        #[arg(value_parser = parse_duration)]
        lifetime: Option<Duration>,
        /// Remove the limit.
        #[arg(long, conflicts_with = "lifetime")]
        remove: bool,
    },
    /// Revoke a token and end its console sessions.
    Revoke {
        /// Token ID, as shown by `token list`.
        id: String,
        /// Also revoke the tokens and invitations that were created with it, directly or not.
        #[arg(long)]
        cascade: bool,
    },
    /// Revoke a token and remove it from the list.
    Delete {
        /// Token ID, as shown by `token list`.
        id: String,
        /// Skip the confirmation prompt.
        #[arg(long)]
        yes: bool,
    },
    /// Create a new administrator token. Run this on the node's machine, as the user that runs the
    /// node.
    Recover {
        #[command(flatten)]
        config: ConfigArgs,
        /// Path of the recovery socket. Defaults to recover.sock in the data directory.
        #[arg(long)]
        socket: Option<PathBuf>,
    },
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    if let Cmd::Recover { config, socket } = cmd {
        return recover(ctx, &config, socket).await;
    }
    if let Cmd::Delete { id, yes } = cmd {
        return super::delete::run(ctx, DeleteTarget::Token(id), yes).await;
    }
    let mut admin = ctx.admin().await?;
    let tenant = ctx.tenant();
    match cmd {
        Cmd::Create { user, name, ttl } => {
            let request = CreateTokenRequest {
                tenant: tenant.clone(),
                user: user.clone(),
                name,
                ttl_seconds: ttl.map_or(0, |t| t.as_secs().max(1)),
                ..Default::default()
            };
            match admin.create_token(request).await {
                Ok(created) => {
                    let created = created.into_inner();
                    let mut shown = created.token.as_ref().map_or_else(|| json!({}), derived::json);
                    shown["secret"] = created.secret.as_str().into();
                    ctx.out.hint("this token is shown only once; store it securely:");
                    if created.token.as_ref().is_some_and(|t| ends_early(t, ttl)) {
                        let end = shown["expires_at"].as_str().unwrap_or_default();
                        ctx.out.remark(&format!(
                            "(it expires at {end}, when the token used to create it expires or the \
                             tenant's limit ends)"
                        ));
                    }
                    ctx.out.summary(&created.secret, &shown)
                }
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::User, &tenant, &user, status).await)
                }
            }
        }
        Cmd::List { user, limit } => {
            match pages!(
                admin,
                limit.limit,
                list_tokens,
                ListTokensRequest {
                    tenant: tenant,
                    user: user,
                    kinds: Vec::<String>::new(),
                    active: None::<bool>,
                    newest_first: false
                },
                tokens
            ) {
                Ok(tokens) => {
                    let rows = derived::rows(&tokens);
                    let columns = [
                        ("ID", "id"),
                        ("NAME", "name"),
                        ("STATE", "state"),
                        ("USER", "user"),
                        ("CREATED", "created_at"),
                        ("EXPIRES", "expires_at"),
                        ("LAST USED", "last_used_at"),
                        ("PARENT", "parent_id"),
                    ];
                    ctx.out.list(&rows, &columns, "no tokens")
                }
                Err(status) => {
                    Err(explain_with_suggestions(&admin, What::User, &tenant, &user, status).await)
                }
            }
        }
        Cmd::Limit { lifetime, remove } => {
            let response = match lifetime.map(|time| time.as_secs()) {
                None if !remove => admin.get_token_limit(GetTokenLimitRequest { tenant }).await,
                Some(0) => {
                    return Err(invalid("the lifetime is too short; for none, use --remove"));
                }
                seconds => {
                    let seconds = seconds.unwrap_or(0);
                    admin
                        .set_token_limit(SetTokenLimitRequest {
                            tenant,
                            seconds,
                            ..Default::default()
                        })
                        .await
                }
            };
            let limit = response.map_err(|s| explain(&s))?.into_inner();
            if lifetime.is_some() {
                for token in &limit.exceeding {
                    ctx.out.remark(&format!("shortened token {} of {}", token.name, token.user));
                }
            } else {
                remark_exceeding(ctx, &limit.exceeding);
            }
            let text = match limit.seconds {
                0 => "no limit is set".to_owned(),
                n if n % 86_400 == 0 => format!("people's own tokens last at most {}d", n / 86_400),
                n => format!("people's own tokens last at most {n}s"),
            };
            let exceeding = derived::rows(&limit.exceeding);
            ctx.out.summary(&text, &json!({ "seconds": limit.seconds, "exceeding": exceeding }))
        }
        Cmd::Revoke { id, cascade } => {
            let revoked = admin
                .revoke_token(RevokeTokenRequest { tenant, id, cascade, ..Default::default() })
                .await
                .map_err(|s| explain(&s))?
                .into_inner();
            ctx.out.summary(
                &format!("revoked token {} ({})", revoked.name, revoked.id),
                &derived::json(&revoked),
            )
        }
        Cmd::Recover { .. } | Cmd::Delete { .. } => Ok(()),
    }
}

/// Names the tokens with which a person could stay after their removal at the provider.
pub(super) fn remark_exceeding(ctx: &Context, tokens: &[Token]) {
    for token in tokens {
        ctx.out.remark(&format!(
            "token {} of {} lasts longer than a sign-in now allows; to shorten it, run \
             `lakewright token limit LIFETIME`",
            token.name, token.user
        ));
    }
}

/// Returns whether the token expires earlier than requested.
fn ends_early(token: &Token, ttl: Option<Duration>) -> bool {
    let (Some(created), Some(end)) = (&token.created_at, &token.expires_at) else { return false };
    // Allow one second for rounding.
    ttl.is_none_or(|ttl| ttl.as_secs() > end.seconds.abs_diff(created.seconds) + 1)
}

/// Returns the path of the node's recovery socket.
pub(super) fn socket_path(config: &ConfigArgs) -> Result<PathBuf, Error> {
    Ok(match &config.data_dir {
        Some(dir) => recover_socket(dir),
        None => crate::load_config(config)?.recover_socket(),
    })
}

async fn recover(ctx: &Context, config: &ConfigArgs, socket: Option<PathBuf>) -> Result<(), Error> {
    let socket = socket.map_or_else(|| socket_path(config), Ok)?;
    let token = lakewright_server::auth::recovery_socket::request(&socket).await?;
    ctx.out.remark("created an administrator token; existing tokens remain valid until revoked:");
    ctx.out.summary(token.expose(), &json!({ "secret": token.expose() }))
}
