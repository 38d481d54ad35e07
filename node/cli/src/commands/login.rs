//! `lakewright login` and `lakewright logout`.

use std::io::{self, IsTerminal as _, Write as _};
use std::process::Command;
use std::time::Duration;

use clap::Args;
use lakewright_api::admin as pb;
use lakewright_api::admin::sign_in_request::Credentials;
use lakewright_proto::error_code::reason_of;
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_server::auth::oidc::NO_DEVICE_FLOW;
use lakewright_server::config::parse_duration;
use lakewright_server::platform::terminal::printable;
use serde_json::json;
use tonic::{Code, Status};

use crate::Context;
use crate::client::args::{Globals, SERVER};
use crate::client::{explain, listener_url, session};
use crate::output::derived;

/// Polls that may fail temporarily before the device flow gives up.
const MAX_RETRIES: u32 = 3;

#[derive(Debug, Args)]
pub(crate) struct LoginArgs {
    /// Sign in with this address and a password instead of single sign-on. The password is read
    /// from standard input.
    #[arg(long)]
    email: Option<String>,
    /// Approve the sign-in in the console. This is the default if the provider refuses the device
    /// flow, or if its settings have a console URL.
    #[arg(long, conflicts_with = "email")]
    console: bool,
    /// Address of the console, if it is reached through a proxy or a forwarded port.
    #[arg(long, value_name = "URL", conflicts_with = "email")]
    url: Option<String>,
    /// Print an API token with this lifetime, such as 90d, instead of saving a session.
    #[arg(long, value_parser = parse_duration)]
    ttl: Option<Duration>,
    /// Label that describes the token's purpose.
    #[arg(long, default_value = "login")]
    name: String,
}

impl LoginArgs {
    fn ttl_seconds(&self) -> Option<u64> {
        self.ttl.map(|ttl| ttl.as_secs().max(1))
    }

    fn link(&self, server: &str, page: pb::ConsoleApproval) -> Result<String, Error> {
        let base = match &self.url {
            Some(url) => url.trim_end_matches('/').to_owned(),
            None if !page.base_url.is_empty() => page.base_url,
            None if page.listener.is_empty() => {
                return Err(invalid("this node does not serve the console; name one with --url"));
            }
            None => listener_url(server, &pb::Node::default(), &page.listener),
        };
        let ttl = self.ttl_seconds().map(|seconds| format!("&ttl={seconds}")).unwrap_or_default();
        Ok(format!("{base}{}{ttl}", page.path))
    }
}

async fn sign_in(
    ctx: &Context,
    args: &LoginArgs,
    through_console: bool,
) -> Result<pb::SignInResponse, Error> {
    let mut login = ctx.login().await?;
    let mut interval = Duration::ZERO;
    let credentials = if let Some(email) = args.email.clone() {
        let password = read_hidden("Password").await?;
        Credentials::Password(pb::PasswordCredentials { email, password, new_password: None })
    } else {
        let request = pb::BeginSingleSignOnRequest {
            tenant: ctx.tenant(),
            through_console,
            accepts_console: true,
            ..Default::default()
        };
        let started =
            login.begin_single_sign_on(request).await.map_err(|s| failed(&s))?.into_inner();
        let flow = started.flow;
        let (url, credentials) = match started.console {
            Some(page) => (args.link(&ctx.globals.server, page)?, Credentials::Approval(flow)),
            None => (
                started.url,
                Credentials::Provider(pb::ProviderCredentials { flow, ..Default::default() }),
            ),
        };
        let text = format!("open {url} and confirm the code {}", started.user_code);
        // Unlike a remark, this is needed in every output format.
        let _ = writeln!(io::stderr(), "{}", printable(&text));
        interval = Duration::from_secs(started.interval_seconds.into());
        credentials
    };
    let request = pb::SignInRequest {
        tenant: ctx.tenant(),
        credentials: Some(credentials),
        name: args.name.clone(),
        ttl_seconds: args.ttl_seconds(),
    };
    let mut retries = if interval.is_zero() { 0 } else { MAX_RETRIES };
    // The node ends this loop when the flow expires.
    loop {
        tokio::time::sleep(interval).await;
        match login.sign_in(request.clone()).await.map(tonic::Response::into_inner) {
            Ok(response) if response.token.is_some() => return Ok(response),
            Ok(response) if response.slow_down => interval += Duration::from_secs(5),
            Ok(_) => {}
            Err(status) if status.code() == Code::Unavailable && retries > 0 => retries -= 1,
            Err(status) => return Err(failed(&status)),
        }
    }
}

pub(crate) async fn run(ctx: &Context, args: LoginArgs) -> Result<(), Error> {
    let done = match sign_in(ctx, &args, args.console || args.url.is_some()).await {
        Err(e) if e.is(NO_DEVICE_FLOW) => sign_in(ctx, &args, true).await?,
        done => done?,
    };
    let mut shown =
        derived::json(&pb::Token { user: done.email.clone(), ..done.token.unwrap_or_default() });
    let end = shown["expires_at"].as_str().unwrap_or_default().to_owned();
    if args.ttl.is_some() {
        shown["secret"] = done.secret.as_str().into();
        ctx.out.hint(&format!("this token expires at {end} and is shown only once:"));
        return ctx.out.summary(&done.secret, &shown);
    }
    let server = &ctx.globals.server;
    session::save(server, &done.secret)?;
    if ctx.globals.token.is_some() || ctx.globals.data_dir.is_some() {
        ctx.out.remark(
            "a token from the options, the environment or a local node overrides this session",
        );
    } else if server != SERVER && std::env::var_os("LAKEWRIGHT_SERVER").is_none() {
        ctx.out.hint(&format!("to use this server by default, set LAKEWRIGHT_SERVER={server}"));
    }
    ctx.out.summary(&format!("signed in to {} as {} until {end}", done.tenant, done.email), &shown)
}

/// Omits the usual advice, which is about tokens.
fn failed(status: &Status) -> Error {
    match status.code() {
        _ if reason_of(status) == Some(NO_DEVICE_FLOW) => {
            invalid(status.message()).because(NO_DEVICE_FLOW, &[])
        }
        Code::Unauthenticated => Error::new(ErrorCode::Unauthenticated, status.message()),
        Code::NotFound => invalid(format!("{}; to use a password, add --email", status.message())),
        _ => explain(status),
    }
}

/// Reads one line, which a terminal does not show.
pub(super) async fn read_hidden(prompt: &str) -> Result<String, Error> {
    let is_terminal = io::stdin().is_terminal();
    let stty = |mode: &str| Command::new("stty").arg(mode).status().is_ok_and(|s| s.success());
    if is_terminal {
        if !stty("-echo") {
            return Err(invalid("cannot hide the password without stty; pipe it to this command"));
        }
        let _ = write!(io::stderr(), "{prompt}: ");
    }
    // A blocking task would keep the process alive after Ctrl-C.
    let (send, line) = tokio::sync::oneshot::channel();
    std::thread::spawn(move || send.send(io::stdin().lines().next().and_then(Result::ok)));
    let line = tokio::select! {
        line = line => line.ok().flatten(),
        _ = tokio::signal::ctrl_c(), if is_terminal => None,
    };
    if is_terminal {
        stty("echo");
        let _ = writeln!(io::stderr());
    }
    line.ok_or_else(|| invalid("no password was entered"))
}

pub(crate) async fn sign_out(ctx: &Context) -> Result<(), Error> {
    let server = &ctx.globals.server;
    let file = session::file(server).filter(|file| file.exists());
    let file = file.ok_or_else(|| invalid(format!("there is no session for {server}")))?;
    let globals = Globals { token: None, data_dir: None, ..ctx.globals.clone() };
    let mut admin = Context { globals, out: ctx.out }.admin().await?;
    let revoke = async {
        let caller = admin.get_caller(pb::GetCallerRequest::default()).await?.into_inner();
        let id = caller.token.unwrap_or_default().id;
        admin.revoke_token(pb::RevokeTokenRequest { id, ..Default::default() }).await
    };
    match revoke.await {
        Err(s) if !matches!(s.code(), Code::Unauthenticated | Code::PermissionDenied) => {
            return Err(explain(&s));
        }
        _ => session::remove(&file)?,
    }
    ctx.out.summary("signed out", &json!({ "server": server }))
}
