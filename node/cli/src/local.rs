//! Manages a background node in `./lakewright-data`, with a default tenant and token. Commands run
//! in the same directory connect to it automatically.

use std::fs::{self, OpenOptions};
use std::io::Write as _;
use std::net::{TcpListener, TcpStream};
use std::os::unix::fs::{MetadataExt as _, OpenOptionsExt as _};
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::time::{Duration, Instant};

use lakewright_api::admin::{
    CreateTenantRequest, CreateTokenRequest, CreateUserRequest, GetNodeRequest,
    PublishTablesRequest, Role,
};
use lakewright_proto::{Error, ErrorCode};
use lakewright_server::config::admin_token_file;
use lakewright_server::platform::lock::{ADDRESSES, LOCK, is_locked};
use lakewright_server::platform::private::create_data_dir;
use serde_json::Value;

use super::Context;
use super::client::args::{Globals, SERVER};
use super::client::{Admin, explain, find_token};

/// The data directory.
const DATA: &str = "lakewright-data";
/// File containing the default user's token.
const TOKEN: &str = "user.token";
/// The PID file.
const PROCESS: &str = "node.pid";
/// The default tenant and user.
const TENANT: &str = "main";
const USER: &str = "owner@main.example";
/// Default ports, used if all are free.
const PORTS: [(&str, u16); 4] =
    [("admin", 7401), ("flight", 7402), ("metrics", 7403), ("cluster", 7404)];
/// The starts of URLs on this machine.
const LOOPBACK: [&str; 3] = ["http://127.0.0.1:", "http://[::1]:", "http://[::]:"];
/// Timeout for startup and shutdown.
const TIMEOUT: Duration = Duration::from_secs(60);

fn io_error(what: &str, e: &std::io::Error) -> Error {
    Error::new(ErrorCode::Unavailable, format!("{what}: {e}"))
}

/// Returns whether no connection options were specified.
fn uses_default_node(globals: &Globals) -> bool {
    globals.server == SERVER
        && globals.flight.is_none()
        && globals.token.is_none()
        && globals.data_dir.is_none()
}

/// Reads a listener's address from the data directory, if a node serves that directory.
fn address(dir: &Path, of: &str) -> Option<String> {
    if !is_locked(dir) {
        return None;
    }
    let result: Value = serde_json::from_slice(&fs::read(dir.join(ADDRESSES)).ok()?).ok()?;
    Some(format!("http://{}", result.get(of)?.as_str()?).replace("//0.0.0.0:", "//127.0.0.1:"))
}

/// Returns whether the current user owns the file. The working directory may be untrusted.
fn is_own(file: &Path) -> bool {
    let owner = |path: &Path| fs::metadata(path).map(|m| m.uid()).ok();
    owner(file).is_some() && owner(file) == owner(Path::new("/proc/self"))
}

/// Returns whether the address accepts connections. The address file may be stale.
fn is_reachable(url: &str) -> bool {
    url.strip_prefix("http://").is_some_and(|address| TcpStream::connect(address).is_ok())
}

/// Returns the PID of the directory's node, if it is running.
fn process(dir: &Path) -> Option<String> {
    let pid = fs::read_to_string(dir.join(PROCESS)).ok()?.trim().to_owned();
    // A copied file names the original's node, which has another lock open.
    let inode = |path: PathBuf| fs::metadata(path).map(|m| (m.dev(), m.ino())).ok();
    let lock = inode(dir.join(LOCK))?;
    let has_lock = match fs::read_dir(format!("/proc/{pid}/fd")) {
        Ok(open) => open.flatten().any(|file| inode(file.path()) == Some(lock)),
        // The files of another user's process are hidden.
        Err(_) => is_locked(dir),
    };
    (has_lock && is_node(&pid)).then_some(pid)
}

/// A zombie process has an empty command line, so it counts as stopped.
fn is_node(pid: &str) -> bool {
    fs::read_to_string(format!("/proc/{pid}/cmdline")).is_ok_and(|line| line.contains("\0node\0"))
}

/// Points the options at the local node, unless another node was specified.
pub(super) fn adopt(globals: &mut Globals) {
    if uses_default_node(globals) {
        return adopt_in(globals, Path::new(DATA));
    }
    // A token from a self-contained directory is meant for its node, whoever has the default port.
    let dir = globals.data_dir.clone().unwrap_or_else(|| PathBuf::from(DATA));
    let has_token = globals.token.as_ref().is_none_or(|token| {
        [dir.join(TOKEN), admin_token_file(&dir)]
            .iter()
            .any(|file| fs::read_to_string(file).is_ok_and(|stored| stored.trim() == token.trim()))
    });
    if globals.server == SERVER
        && globals.flight.is_none()
        && has_token
        && is_own(&dir.join("lake"))
    {
        point_at(globals, &dir);
    }
}

/// Selects the node that serves a directory.
fn point_at(globals: &mut Globals, dir: &Path) {
    match address(dir, "admin") {
        // The directory may be untrusted, so nothing is sent to another machine.
        Some(server) if LOOPBACK.iter().any(|prefix| server.starts_with(prefix)) => {
            globals.server = server;
            globals.flight = address(dir, "flight")
                .filter(|flight| LOOPBACK.iter().any(|prefix| flight.starts_with(prefix)));
        }
        _ => globals.unserved = Some(dir.to_owned()),
    }
}

/// Returns the data directory of the user's node in the nearest parent directory.
fn enclosing() -> Option<PathBuf> {
    let here = std::env::current_dir().ok()?;
    here.ancestors()
        .skip(1)
        .map(|dir| dir.join(DATA))
        .find(|dir| is_own(dir) && is_own(&dir.join(TOKEN)))
}

/// Uses the node of a parent directory if there is no other token.
pub(super) fn adopt_enclosing(globals: &mut Globals) {
    if !Path::new(DATA).exists()
        && find_token(globals).is_err()
        && let Some(dir) = enclosing()
    {
        adopt_in(globals, &dir);
    }
}

/// Returns the data directory whose node and default user the options select, if any.
pub(super) fn own_directory(globals: &Globals) -> Option<PathBuf> {
    let token = globals.token.as_deref()?.trim();
    [PathBuf::from(DATA)].into_iter().chain(enclosing()).find(|dir| {
        let is_selected = globals.unserved.as_ref() == Some(dir)
            || address(dir, "admin").as_ref() == Some(&globals.server);
        is_selected
            && is_own(&dir.join(TOKEN))
            && fs::read_to_string(dir.join(TOKEN)).is_ok_and(|stored| stored.trim() == token)
    })
}

/// Converts the error of a command that needs the cluster's administrator.
pub(super) fn explain_for_admin(ctx: &Context, status: &tonic::Status) -> Error {
    let mut error = explain(status);
    if error.code == ErrorCode::PermissionDenied {
        let server = &ctx.globals.server;
        let dir = [PathBuf::from(DATA)]
            .into_iter()
            .chain(enclosing())
            .find(|dir| address(dir, "admin").as_ref() == Some(server));
        error.message += "; use admin.token from the node's data directory";
        error.message.extend(
            dir.map(|dir| format!(" by adding `--data-dir {} --server {server}`", dir.display())),
        );
    }
    error
}

fn adopt_in(globals: &mut Globals, dir: &Path) {
    if !uses_default_node(globals) {
        return;
    }
    let Ok(token) = fs::read_to_string(dir.join(TOKEN)) else { return };
    if is_own(&dir.join(TOKEN)) {
        point_at(globals, dir);
        globals.token = Some(token.trim().to_owned());
    }
}

/// Returns a context for a running node, and whether a local node had to be started.
pub(super) async fn ready(ctx: &Context) -> Result<(Context, bool), Error> {
    let is_reachable =
        |e: &Error| e.code != ErrorCode::Unavailable && e.code != ErrorCode::Unauthenticated;
    let reached = match ctx.admin().await {
        Ok(mut admin) => {
            admin.get_node(GetNodeRequest {}).await.map(|_| ()).map_err(|s| explain(&s))
        }
        Err(e) => Err(e),
    };
    // Never substitute the local node for one at another address.
    let dir = Path::new(DATA);
    let server = &ctx.globals.server;
    let is_meant = server == SERVER || address(dir, "admin").as_ref() == Some(server);
    let is_local = uses_default_node(&ctx.globals) || is_meant && dir.join(TOKEN).exists();
    match reached {
        Ok(()) => Ok((Context { globals: ctx.globals.clone(), out: ctx.out }, false)),
        Err(e) if is_reachable(&e) || !is_local => Err(e),
        Err(_) => {
            // A token that the user supplied must never be replaced by the owner's.
            let owner = fs::read_to_string(dir.join(TOKEN)).unwrap_or_default();
            let supplied = ctx.globals.token.clone().filter(|token| token.trim() != owner.trim());
            start(ctx).await?;
            let mut globals = ctx.globals.clone();
            // Addresses read before this start may be stale.
            globals.server = SERVER.to_owned();
            globals.flight = None;
            globals.token = None;
            globals.unserved = None;
            adopt(&mut globals);
            globals.token = supplied.or(globals.token);
            Ok((Context { globals, out: ctx.out }, true))
        }
    }
}

/// Publishes the local node's tables as Iceberg, since it may be stopped before they are due.
pub(super) async fn publish(ctx: &Context, mut admin: Admin) {
    use tonic::Code::{InvalidArgument, PermissionDenied};
    if address(Path::new(DATA), "admin").as_ref() != Some(&ctx.globals.server) {
        return;
    }
    let request = PublishTablesRequest { tenant: ctx.tenant(), ..Default::default() };
    let Err(status) = admin.publish_tables(request).await else { return };
    // Publishing may be turned off, or not permitted to this user.
    if !matches!(status.code(), InvalidArgument | PermissionDenied) {
        ctx.out.remark(&format!("the Iceberg tables are out of date: {}", status.message()));
    }
}

/// `lakewright start`.
pub(super) async fn start_and_report(ctx: &Context) -> Result<(), Error> {
    let (ctx, is_new) = ready(ctx).await?;
    let flight = ctx.globals.flight.clone().unwrap_or_default();
    let summary = if is_new { "started a node" } else { "a node is already running" };
    let value =
        serde_json::json!({ "server": ctx.globals.server, "flight": flight, "started": is_new });
    ctx.out.summary(
        &format!("{summary} at {}; stop it with `lakewright stop`", ctx.globals.server),
        &value,
    )
}

/// Starts the node and creates the default tenant, user and token if needed.
async fn start(ctx: &Context) -> Result<(), Error> {
    let dir = std::path::absolute(DATA).map_err(|e| io_error(DATA, &e))?;
    ctx.out.hint(&format!("starting a node in {}", dir.display()));
    if let Some(other) = enclosing().filter(|_| !dir.exists()) {
        ctx.out.remark(&format!("its tables are separate from those in {}", other.display()));
    }
    create_data_dir(&dir)?;
    // If the node is already starting, wait for it.
    let mut started = match process(&dir) {
        Some(_) => None,
        None => Some(spawn(&dir)?),
    };
    let begun = Instant::now();
    let server = loop {
        if let Some(server) = address(&dir, "admin").filter(|url| is_reachable(url)) {
            break server;
        }
        if let Some(child) = &mut started
            && child
                .try_wait()
                .map_err(|e| io_error("cannot check the node process", &e))?
                .is_some()
        {
            started = None;
        }
        // Another command may have started its node first.
        if begun.elapsed() > TIMEOUT || started.is_none() && !is_locked(&dir) {
            let log = fs::read_to_string(dir.join("node.log")).unwrap_or_default();
            let last = log.lines().next_back().unwrap_or("the log is empty").to_owned();
            let message =
                format!("the node did not start: {last} (see {}/node.log)", dir.display());
            return Err(Error::new(ErrorCode::Unavailable, message));
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    };
    if let Some(child) = started {
        fs::write(dir.join(PROCESS), child.id().to_string()).map_err(|e| io_error(PROCESS, &e))?;
    }
    if dir.join(TOKEN).exists() {
        return Ok(());
    }
    let token = fs::read_to_string(admin_token_file(&dir))
        .map_err(|e| io_error("cannot read the administrator token", &e))?;
    let globals = Globals {
        server,
        token: Some(token),
        tenant: String::new(),
        unserved: None,
        ..ctx.globals.clone()
    };
    let admin = Context { globals, out: ctx.out }.admin().await?;
    let secret = first_user(admin).await?;
    let mut file = OpenOptions::new()
        .write(true)
        .create(true)
        .truncate(true)
        .mode(0o600)
        .open(dir.join(TOKEN))
        .map_err(|e| io_error(TOKEN, &e))?;
    file.write_all(secret.as_bytes()).map_err(|e| io_error(TOKEN, &e))
}

async fn first_user(mut admin: Admin) -> Result<String, Error> {
    let allow_existing = |done: Result<(), tonic::Status>| match done {
        // An interrupted start may already have created it.
        Err(s) if s.code() != tonic::Code::AlreadyExists => Err(explain(&s)),
        _ => Ok(()),
    };
    let tenant = CreateTenantRequest { slug: TENANT.into(), ..Default::default() };
    allow_existing(admin.create_tenant(tenant).await.map(|_| ()))?;
    let roles = [Role::Admin, Role::Operator, Role::Engineer, Role::Analyst];
    let user = CreateUserRequest {
        tenant: TENANT.into(),
        email: USER.into(),
        roles: roles.map(i32::from).into(),
        ..Default::default()
    };
    allow_existing(admin.create_user(user).await.map(|_| ()))?;
    let token = CreateTokenRequest {
        tenant: TENANT.into(),
        user: USER.into(),
        name: "lakewright load".into(),
        ..Default::default()
    };
    Ok(admin.create_token(token).await.map_err(|s| explain(&s))?.into_inner().secret)
}

fn spawn(dir: &Path) -> Result<Child, Error> {
    let program = std::env::current_exe()
        .map_err(|e| io_error("cannot locate the lakewright executable", &e))?;
    let log = OpenOptions::new()
        .create(true)
        .append(true)
        .open(dir.join("node.log"))
        .map_err(|e| io_error("cannot open the node's log", &e))?;
    let errors = log.try_clone().map_err(|e| io_error("cannot open the node's log", &e))?;
    let is_free = PORTS.iter().all(|(_, port)| TcpListener::bind(("127.0.0.1", *port)).is_ok());
    let listens = PORTS
        .iter()
        .map(|(name, port)| format!("{name}.listen=127.0.0.1:{}", if is_free { *port } else { 0 }));
    let mut command = Command::new(program);
    command.arg("node").arg("--set").arg(format!("node.data_dir={}", dir.display()));
    listens.for_each(|set| {
        command.arg("--set").arg(set);
    });
    // A separate process group keeps Ctrl-C from stopping the node.
    command.process_group(0).stdin(Stdio::null()).stdout(log).stderr(errors);
    command.spawn().map_err(|e| io_error("cannot start the node", &e))
}

/// `lakewright stop`.
pub(super) async fn stop(ctx: &Context) -> Result<(), Error> {
    let is_stopped = end(ctx).await?;
    let dir = place(ctx);
    let summary = match is_stopped {
        true => format!("stopped the node; its data remains in {}", dir.display()),
        false => format!("no node is running in {}", dir.display()),
    };
    ctx.out.summary(&summary, &serde_json::json!({ "stopped": is_stopped }))
}

fn place(ctx: &Context) -> PathBuf {
    ctx.globals.data_dir.clone().unwrap_or_else(|| PathBuf::from(DATA))
}

/// Stops the local node and returns whether it was running.
pub(super) async fn end(ctx: &Context) -> Result<bool, Error> {
    let dir = place(ctx);
    let Some(pid) = process(&dir) else { return Ok(false) };
    // Minimal systems have no `kill` program, only the shell's built-in command.
    let result = Command::new("/bin/sh").args(["-c", "kill \"$0\"", &pid]).status();
    let result = result.map_err(|e| io_error("kill", &e))?;
    if !result.success() {
        return Err(Error::new(
            ErrorCode::PermissionDenied,
            format!("process {pid} belongs to another user and cannot be stopped"),
        ));
    }
    let begun = Instant::now();
    while is_node(&pid) {
        if begun.elapsed() > TIMEOUT {
            return Err(Error::new(
                ErrorCode::Unavailable,
                format!("process {pid} is still shutting down after one minute"),
            ));
        }
        tokio::time::sleep(Duration::from_millis(20)).await;
    }
    let _ = fs::remove_file(dir.join(PROCESS));
    Ok(true)
}
