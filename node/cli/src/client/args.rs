//! Top-level commands and shared command-line options.

use std::path::PathBuf;

use clap::{Args, Parser, Subcommand};
use lakewright_server::config::{Sources, DEFAULT_FILE};

use crate::commands::{
    audit, backup, cluster, connector, console, deadletter, erase, explain, lance, lifecycle,
    lineage, load, mart, metric, model, monitoring, pack, quality, run, schedule, sink, sql, table,
    tenant, token, undo, user, webhook,
};
use crate::output::{Format, Output};

/// Lakewright: a self-hosted, multi-tenant ingestion lakehouse.
#[derive(Debug, Parser)]
#[command(name = "lakewright", version, arg_required_else_help = true)]
pub struct Cli {
    #[command(flatten)]
    pub(crate) globals: Globals,
    #[command(subcommand)]
    pub(crate) command: Command,
}

/// Default admin API address of a local node.
pub(crate) const SERVER: &str = "http://127.0.0.1:7401";

/// Help heading for the global options, which `-h` omits.
const SHARED: &str = "Global options";

/// Connection and output options.
#[derive(Clone, Debug, Args)]
pub(crate) struct Globals {
    /// Address of the admin API.
    #[arg(long, global = true, help_heading = SHARED, hide_short_help = true, env = "LAKEWRIGHT_SERVER", default_value = SERVER, value_name = "URL")]
    pub server: String,
    /// Flight SQL address. Defaults to the address reported by the node at --server.
    #[arg(long, global = true, help_heading = SHARED, hide_short_help = true, env = "LAKEWRIGHT_FLIGHT", value_name = "URL")]
    pub flight: Option<String>,
    /// API token. Defaults to admin.token in --data-dir, or to ~/.config/lakewright/token.
    #[arg(long, global = true, help_heading = SHARED, hide_short_help = true, env = "LAKEWRIGHT_TOKEN", hide_env_values = true)]
    pub token: Option<String>,
    /// Data directory of a local node. Client commands authenticate with its admin.token file.
    #[arg(long, global = true, help_heading = SHARED, hide_short_help = true, env = "LAKEWRIGHT_DATA_DIR", value_name = "DIR")]
    pub data_dir: Option<PathBuf>,
    /// CA certificate (PEM) used to verify the node. Required for https addresses.
    #[arg(long, global = true, help_heading = SHARED, hide_short_help = true, env = "LAKEWRIGHT_CA", value_name = "FILE")]
    pub ca: Option<PathBuf>,
    /// Client certificate (PEM), if the node requires mutual TLS.
    #[arg(long, global = true, help_heading = SHARED, hide_short_help = true, env = "LAKEWRIGHT_CLIENT_CERT", value_name = "FILE", requires = "client_key")]
    pub client_cert: Option<PathBuf>,
    /// Private key (PEM) for --client-cert.
    #[arg(long, global = true, help_heading = SHARED, hide_short_help = true, env = "LAKEWRIGHT_CLIENT_KEY", value_name = "FILE", requires = "client_cert")]
    pub client_key: Option<PathBuf>,
    /// Tenant slug or ID. Defaults to the token's tenant.
    #[arg(long, global = true, help_heading = SHARED, hide_short_help = true, env = "LAKEWRIGHT_TENANT", value_name = "SLUG", default_value = "", hide_default_value = true)]
    pub tenant: String,
    /// Output format.
    #[arg(long, short = 'o', global = true, help_heading = SHARED, hide_short_help = true, value_enum, default_value_t = Format::Table)]
    pub output: Format,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Command {
    /// Load sample data, and show its marts, a search and a link to the console.
    Demo,
    /// Load files into tables, starting a local node if necessary.
    Load(load::LoadArgs),
    /// Take back a load, a run or a column change of a table.
    Undo(undo::UndoArgs),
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
    /// Manage a tenant's users.
    #[command(subcommand)]
    User(user::Cmd),
    /// Manage API tokens.
    #[command(subcommand)]
    Token(token::Cmd),
    /// Manage connectors to data sources.
    #[command(subcommand)]
    Connector(connector::Cmd),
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

/// Configuration options.
#[derive(Clone, Debug, Args)]
pub(crate) struct ConfigArgs {
    /// Configuration file. Defaults to cluster.toml if it exists.
    #[arg(long, short, env = "LAKEWRIGHT_CONFIG", value_name = "FILE")]
    pub config: Option<PathBuf>,
    /// Node ID (node.id). Also selects the [nodes.N] overrides in a shared configuration file.
    #[arg(long = "node", value_name = "N")]
    pub node: Option<u64>,
    /// Override a setting from the file or environment, for example flight.max_queries=8. Can be
    /// repeated.
    #[arg(long = "set", value_name = "SECTION.KEY=VALUE", value_parser = setting)]
    pub settings: Vec<(String, String)>,
    /// The data directory (node.data_dir).
    #[arg(from_global)]
    pub data_dir: Option<PathBuf>,
}

#[derive(Clone, Debug, Args)]
pub(crate) struct CheckConfigArgs {
    #[command(flatten)]
    pub config: ConfigArgs,
    /// Print a configuration file with all default settings instead of validating.
    #[arg(long)]
    pub print_defaults: bool,
}

impl ConfigArgs {
    /// Returns the configuration sources, in increasing order of precedence.
    pub fn sources(&self) -> Sources {
        let file = self
            .config
            .clone()
            .or_else(|| std::path::Path::new(DEFAULT_FILE).is_file().then(|| DEFAULT_FILE.into()));
        // Skip variables that are not valid UTF-8.
        let env = std::env::vars_os()
            .filter_map(|(k, v)| Some((k.into_string().ok()?, v.into_string().ok()?)))
            .collect();
        let mut flags = Vec::new();
        if let Some(dir) = &self.data_dir {
            flags.push(("node.data_dir".to_owned(), dir.display().to_string()));
        }
        flags.extend(self.node.map(|n| ("node.id".to_owned(), n.to_string())));
        flags.extend(self.settings.iter().cloned());
        Sources { file, env, flags }
    }
}

fn setting(s: &str) -> Result<(String, String), String> {
    let (key, value) = s.split_once('=').ok_or("expected SECTION.KEY=VALUE")?;
    Ok((key.trim().to_owned(), value.to_owned()))
}

#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct CompletionsArgs {
    /// Target shell. In Bash, load the script with `source <(lakewright completions bash)`.
    #[arg(value_enum)]
    pub shell: clap_complete::Shell,
}

/// Limits the length of a list.
#[derive(Clone, Copy, Debug, Args)]
pub(crate) struct LimitArgs {
    /// Maximum number of entries to show.
    #[arg(long, default_value_t = 200)]
    pub limit: usize,
}

impl LimitArgs {
    /// Prints a note if the list may have been truncated.
    pub(crate) fn remark_if_reached(&self, out: &Output, found: usize) {
        if found >= self.limit {
            out.remark(&format!("showing the first {found} entries; increase --limit to see more"));
        }
    }
}
