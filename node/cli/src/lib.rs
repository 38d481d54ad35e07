//! The command-line interface, which runs a node or acts as its client.

pub mod commands;

pub(crate) mod client;
pub(crate) mod local;
pub(crate) mod output;
mod parser;

use std::ffi::OsString;

use std::process::ExitCode;

use client::args::ConfigArgs;
use lakewright_proto::{Error, ErrorCode};
use lakewright_server::config::{self, Config};
use output::errors::ErrorFormat;
pub use parser::Cli;
use parser::Command;

/// State shared by client commands.
pub(crate) struct Context {
    globals: client::args::Globals,
    out: output::Output,
}

/// Exit code for failures that a restart cannot fix (`EX_CONFIG` in sysexits). Service managers
/// should not restart the node.
const EXIT_NO_RESTART: u8 = 78;

/// Runs the CLI. `start` runs a node until shutdown.
pub fn main(
    arguments: impl IntoIterator<Item = OsString>,
    start: impl FnOnce(Config) -> Result<(), Error>,
    serve_mcp: commands::mcp::Serve,
) -> ExitCode {
    lakewright_server::tls::install_provider();
    let arguments = Vec::from_iter(arguments);
    let format = ErrorFormat::of_invalid(&arguments);
    let cli = match parser::help::parse(arguments) {
        Ok(cli) => cli,
        Err(e) => {
            if format == ErrorFormat::Json && e.use_stderr() {
                let text = e.to_string();
                format.print(&lakewright_proto::invalid(
                    text.trim_start_matches("error: ").trim_end(),
                ));
            } else {
                // clap prints help to stdout and usage errors to stderr.
                let _ = e.print();
            }
            return ExitCode::from(u8::try_from(e.exit_code()).unwrap_or(2));
        }
    };
    let format = cli.globals.errors;
    let failed = |e: Error, code: ExitCode| {
        format.print(&e);
        code
    };
    let node = match &cli.command {
        Command::Node(args) => Some(args.clone()),
        Command::Cluster(commands::cluster::Cmd::Join(args)) => Some(args.clone().into_config()),
        _ => None,
    };
    let Some(args) = node else {
        return match run(cli, serve_mcp) {
            Ok(()) => ExitCode::SUCCESS,
            Err(e) if e.is(commands::configuration::DRIFT) => {
                ExitCode::from(commands::configuration::EXIT_DRIFT)
            }
            Err(e) => failed(e, ExitCode::FAILURE),
        };
    };
    let config = match load_config(&args) {
        Ok(config) => config,
        Err(e) => return failed(e, ExitCode::from(EXIT_NO_RESTART)),
    };
    match start(config) {
        Ok(()) => ExitCode::SUCCESS,
        // The cluster removed this node, was restored without it, or rejected its version or data.
        Err(e) if matches!(e.code, ErrorCode::Conflict | ErrorCode::Fenced) => {
            failed(e, ExitCode::from(EXIT_NO_RESTART))
        }
        Err(e) => failed(e, ExitCode::FAILURE),
    }
}

fn run(cli: Cli, serve_mcp: commands::mcp::Serve) -> Result<(), Error> {
    let out = output::Output::new(cli.globals.output);
    let mut globals = cli.globals;
    local::adopt(&mut globals);
    // These commands manage the node of the working directory.
    if !matches!(
        cli.command,
        Command::Load(_) | Command::Demo | Command::Console(_) | Command::Start | Command::Stop
    ) {
        local::adopt_enclosing(&mut globals);
    }
    // The demo issues the tenant's token, so it starts as the node's owner.
    if !matches!(cli.command, Command::Demo) {
        let directory = local::own_directory(&globals);
        let saved = directory.and_then(|dir| client::tenant_token::read(&dir, &globals.tenant));
        globals.token = saved.or(globals.token);
    }
    let ctx = Context { globals, out };
    let command = match cli.command {
        Command::CheckConfig(args) => return commands::check_config::run(&ctx.out, &args),
        Command::Completions(args) => return completions(&ctx.out, args.shell),
        Command::Backup(commands::backup::Cmd::Restore(args)) => {
            return commands::backup::restore(&ctx, &args);
        }
        command => command,
    };
    // `pack infer` runs a node's readers, which recurse through nested columns.
    let runtime = tokio::runtime::Builder::new_current_thread()
        .thread_stack_size(lakewright_server::threads::STACK)
        .enable_all()
        .build()
        .map_err(|e| {
            Error::new(ErrorCode::Internal, format!("cannot start the async runtime: {e}"))
        })?;
    runtime.block_on(Box::pin(dispatch(&ctx, command, serve_mcp)))
}

async fn dispatch(
    ctx: &Context,
    command: Command,
    serve_mcp: commands::mcp::Serve,
) -> Result<(), Error> {
    match command {
        Command::Node(_) | Command::CheckConfig(_) | Command::Completions(_) => Ok(()),
        Command::Load(args) => commands::load::run(ctx, args).await,
        Command::Undo(args) => Box::pin(commands::undo::run(ctx, args)).await,
        Command::Resolve(args) => Box::pin(commands::undo::resolve(ctx, args)).await,
        Command::Demo => Box::pin(commands::demo::run(ctx)).await,
        Command::Console(args) => Box::pin(commands::console::run(ctx, args)).await,
        Command::Monitoring(c) => commands::monitoring::run(ctx, c),
        Command::Start => local::start_and_report(ctx).await,
        Command::Stop => local::stop(ctx).await,
        Command::Status => commands::audit::status(ctx).await,
        Command::Backup(c) => commands::backup::run(ctx, c).await,
        Command::Queries(cmd) => commands::query::run(ctx, cmd).await,
        Command::Plan(cmd) => commands::plan::run(ctx, cmd).await,
        Command::Audit(args) => commands::audit::list(ctx, args).await,
        Command::Cluster(c) => commands::cluster::run(ctx, c).await,
        Command::Tenant(c) => commands::tenant::run(ctx, c).await,
        Command::Export(args) => Box::pin(commands::configuration::export(ctx, args)).await,
        Command::Apply(args) => Box::pin(commands::configuration::apply(ctx, args)).await,
        Command::User(c) => commands::user::run(ctx, c).await,
        Command::Login(args) => Box::pin(commands::login::run(ctx, args)).await,
        Command::Logout => Box::pin(commands::login::sign_out(ctx)).await,
        Command::Sso(c) => Box::pin(commands::sso::run(ctx, c)).await,
        Command::Access(c) => commands::access::run(ctx, c).await,
        Command::Token(c) => commands::token::run(ctx, c).await,
        Command::Connect(args) => Box::pin(commands::connect::run(ctx, args)).await,
        Command::Connector(c) => commands::connector::run(ctx, c).await,
        Command::Sync(args) => Box::pin(commands::sync::run(ctx, args)).await,
        Command::Run(c) => commands::run::run(ctx, c).await,
        Command::Schedule(c) => commands::schedule::run(ctx, c).await,
        Command::Mart(c) => commands::mart::run(ctx, c).await,
        Command::Report(c) => Box::pin(commands::report::run(ctx, c)).await,
        Command::Metric(c) => Box::pin(commands::metric::run(ctx, c)).await,
        Command::Mcp(args) => Box::pin(commands::mcp::run(ctx, args, serve_mcp)).await,
        Command::Model(c) => commands::model::run(ctx, c).await,
        Command::Explain(c) => commands::explain::run(ctx, c).await,
        Command::Pack(c) => commands::pack::run(ctx, c).await,
        Command::Table(c) => commands::table::run(ctx, c).await,
        Command::Quality(c) => commands::quality::run(ctx, c).await,
        Command::Retention(c) => commands::lifecycle::retention::run(ctx, c).await,
        Command::Hold(c) => commands::lifecycle::hold::run(ctx, c).await,
        Command::Storage(c) => commands::lifecycle::storage::run(ctx, c).await,
        Command::Erase(c) => Box::pin(commands::erase::run(ctx, c)).await,
        Command::Sink(c) => commands::sink::run(ctx, c).await,
        Command::Lance(c) => commands::lance::run(ctx, c).await,
        Command::Webhook(c) => commands::webhook::run(ctx, c).await,
        Command::Mail(c) => Box::pin(commands::mail::run(ctx, c)).await,
        Command::Deadletter(c) => commands::deadletter::run(ctx, c).await,
        Command::Lineage(c) => commands::lineage::run(ctx, c).await,
        Command::Sql(args) => commands::sql::run(ctx, args).await,
    }
}

fn completions(out: &output::Output, shell: clap_complete::Shell) -> Result<(), Error> {
    let mut script = Vec::new();
    clap_complete::generate(
        shell,
        &mut <Cli as clap::CommandFactory>::command(),
        "lakewright",
        &mut script,
    );
    out.bytes(&script)
}

/// Loads the configuration from the file, environment and flags, and applies its network settings.
fn load_config(args: &ConfigArgs) -> Result<Config, Error> {
    let config = config::load(&args.sources())?;
    config.outbound()?.install();
    Ok(config)
}

#[cfg(test)]
mod tests;
