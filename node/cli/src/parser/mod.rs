//! The top-level commands.

pub(crate) mod help;

use clap::{Parser, Subcommand};

use crate::client::args::{CheckConfigArgs, CompletionsArgs, ConfigArgs, Globals};
use crate::commands::{
    access, audit, backup, cluster, connect, connector, console, deadletter, erase, explain, lance,
    lifecycle, lineage, load, login, mail, mart, mcp, metric, model, monitoring, pack, plan,
    quality, query, report, run, schedule, sink, sql, sso, table, tenant, token, undo, user,
    webhook,
};

/// Lakewright: a self-hosted, multi-tenant ingestion lakehouse.
#[derive(Debug, Parser)]
#[command(name = "lakewright", version = lakewright_proto::version!(), arg_required_else_help = true)]
pub struct Cli {
    #[command(flatten)]
    pub(crate) globals: Globals,
    #[command(subcommand)]
    pub(crate) command: Command,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Load sample data into its own tenant, and show its marts and a link to the console.
    Demo,
    /// Load files into tables, starting a local node if necessary.
    Load(load::LoadArgs),
    /// Take back a load, a run or a column change of a table.
    Undo(undo::UndoArgs),
    /// Decide what a file means that a run has held back.
    Resolve(undo::ResolveArgs),
    /// Print a one-time link to the web console, starting a local node if necessary.
    Console(console::ConsoleArgs),
    /// Start a background node that stores its data in ./lakewright-data.
    Start,
    /// Stop the background node started by `load` or `start`.
    Stop,
    /// Run a node in the foreground.
    Node(ConfigArgs),
    /// Validate the configuration and list all errors.
    CheckConfig(CheckConfigArgs),
    /// Show the node's version, addresses, health and storage use.
    Status,
    /// Manage cluster nodes, certificates and keys.
    #[command(subcommand)]
    Cluster(cluster::Cmd),
    /// Manage tenants.
    #[command(subcommand)]
    Tenant(tenant::Cmd),
    /// Write a tenant's configuration to a directory.
    Export(crate::commands::configuration::ExportArgs),
    /// Make a tenant match a directory, or many match a fleet file.
    Apply(crate::commands::configuration::ApplyArgs),
    /// Manage a tenant's users.
    #[command(subcommand)]
    User(user::Cmd),
    /// Sign in with single sign-on or a password.
    Login(login::LoginArgs),
    /// End the session that `login` saved.
    Logout,
    /// Configure single sign-on for a tenant.
    #[command(subcommand)]
    Sso(sso::Cmd),
    /// Show who can read what.
    #[command(subcommand)]
    Access(access::Cmd),
    /// Manage API tokens.
    #[command(subcommand)]
    Token(token::Cmd),
    /// Connect a source: test access, pin its packs, schedule it and read it.
    Connect(connect::ConnectArgs),
    /// Manage connectors to data sources.
    #[command(subcommand)]
    Connector(connector::Cmd),
    /// Read a connector, and wait until its tables, marts and indexes are current.
    Sync(crate::commands::sync::SyncArgs),
    /// Start and inspect ingestion runs.
    #[command(subcommand)]
    Run(run::Cmd),
    /// Schedule ingestion runs.
    #[command(subcommand)]
    Schedule(schedule::Cmd),
    /// Manage packs, which define entities, rules and marts.
    #[command(subcommand)]
    Pack(pack::Cmd),
    /// Inspect and maintain tables.
    #[command(subcommand)]
    Table(table::Cmd),
    /// List and rebuild marts (Gold tables).
    #[command(subcommand)]
    Mart(mart::Cmd),
    /// Query metrics, explain their changes and close months.
    #[command(subcommand)]
    Metric(metric::Cmd),
    /// List, read and save reports.
    #[command(subcommand)]
    Report(report::Cmd),
    /// Send reports by e-mail on a schedule.
    #[command(subcommand)]
    Mail(mail::Cmd),
    /// Serve read-only tools to an assistant over the Model Context Protocol.
    Mcp(mcp::Args),
    /// Manage embedding models for semantic search.
    #[command(subcommand)]
    Model(model::Cmd),
    /// Trace a row or value to its source.
    #[command(subcommand)]
    Explain(explain::Cmd),
    /// Show data quality scores, rule results and alerts.
    #[command(subcommand)]
    Quality(quality::Cmd),
    /// Manage webhooks that receive alerts.
    #[command(subcommand)]
    Webhook(webhook::Cmd),
    /// Sync search indexes to external vector stores.
    #[command(subcommand)]
    Sink(sink::Cmd),
    /// Erase one person's data and certify the result.
    #[command(subcommand)]
    Erase(erase::Cmd),
    /// Manage how long each layer keeps its data.
    #[command(subcommand)]
    Retention(lifecycle::retention::Cmd),
    /// Manage legal holds, which block expiry, deletion and erasure.
    #[command(subcommand)]
    Hold(lifecycle::hold::Cmd),
    /// Report storage cost and manage storage tiers.
    #[command(subcommand)]
    Storage(lifecycle::storage::Cmd),
    /// Publish vector indexes as Lance datasets.
    #[command(subcommand)]
    Lance(lance::Cmd),
    /// Inspect, replay and dismiss dead letters (rejected records).
    #[command(subcommand)]
    Deadletter(deadletter::Cmd),
    /// Show upstream and downstream data lineage.
    #[command(subcommand)]
    Lineage(lineage::Cmd),
    /// Show the audit log, newest first.
    Audit(audit::ListArgs),
    /// List and cancel running queries.
    #[command(subcommand)]
    Queries(query::Cmd),
    /// Define the limits of tenants.
    #[command(subcommand)]
    Plan(plan::Cmd),
    /// Back up the catalog or restore a cluster.
    #[command(subcommand)]
    Backup(backup::Cmd),
    /// Run a SQL query, or open an interactive prompt.
    Sql(sql::SqlArgs),
    /// Print the Grafana dashboard or the Prometheus alert rules.
    #[command(subcommand)]
    Monitoring(monitoring::Cmd),
    /// Print a shell completion script.
    Completions(CompletionsArgs),
}
