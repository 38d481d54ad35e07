//! `lakewright cluster`.

mod drain;

use std::collections::BTreeMap;
use std::time::Duration;

use clap::{Args, Subcommand};
use lakewright_api::admin::{
    self as api, CreateJoinTokenRequest, GetClusterRequest, Member, MemberState,
    SetMemberStateRequest,
};
use lakewright_proto::Error;
use lakewright_server::auth::recovery_socket::serve_without_leader;
use lakewright_server::config::parse_duration;
use serde_json::{Value, json};

use super::{ca, keys};
use crate::Context;
use crate::client::args::ConfigArgs;
use crate::client::confirm::confirm;
use crate::client::explain;
use crate::local::explain_for_admin;
use crate::output::derived;
use crate::output::views::time;

#[derive(Debug, Subcommand)]
pub(crate) enum Cmd {
    /// List the nodes with their roles and assigned work.
    Status,
    /// Check the cluster's clock, or accept it after a jump.
    Clock {
        /// Declare the clock right: resume expiry and repair times that lie in the future.
        #[arg(long)]
        accept: bool,
        /// Do not ask for confirmation.
        #[arg(long, requires = "accept")]
        yes: bool,
    },
    /// Show whether the lake is a copy, or declare it moved or cloned.
    Place {
        /// The original has stopped for good: resume everything that was paused.
        #[arg(long, conflicts_with_all = ["cloned", "resume"])]
        moved: bool,
        /// The original continues: take a new cluster ID, and keep its integrations paused.
        #[arg(long = "clone", conflicts_with = "resume")]
        cloned: bool,
        /// Resume a paused integration of a clone, after pointing it away from the original's
        /// system. Can be repeated.
        #[arg(long, value_name = "NAME")]
        resume: Vec<String>,
    },
    /// Create a single-use token that lets a new node join the cluster.
    Token {
        /// Token lifetime, up to 7d.
        #[arg(long, default_value = "1h", value_parser = parse_duration)]
        ttl: Duration,
    },
    /// Run a new node and join it to a cluster. Use `lakewright node` for later starts.
    Join(JoinArgs),
    #[command(flatten)]
    Ca(ca::Cmd),
    #[command(flatten)]
    Keys(keys::Cmd),
    /// Move a node's work to the other nodes, and wait until it can be stopped.
    Drain {
        /// Node ID.
        node: u64,
        /// Return without waiting for the drain to finish.
        #[arg(long)]
        no_wait: bool,
        /// Fail if clients' statements, transactions, loads or uploads are still in progress after
        /// this time.
        #[arg(long, value_parser = parse_duration, default_value = "5m", conflicts_with = "no_wait")]
        timeout: Duration,
    },
    /// Allow a drained node to accept work again.
    Resume {
        /// Node ID.
        node: u64,
    },
    /// Let a node answer queries without a leader, although it cannot learn of revoked access. Run
    /// this on the node's machine, as the user that runs the node.
    ServeWithoutLeader {
        /// How long to answer queries without a leader. 0s ends the period.
        #[arg(long = "for", value_name = "DURATION", default_value = "1h", value_parser = parse_duration)]
        period: Duration,
        #[command(flatten)]
        config: ConfigArgs,
    },
    /// Permanently remove a failed or drained node. Its ID cannot be reused.
    Remove {
        /// Node ID.
        node: u64,
    },
}

#[derive(Clone, Debug, Args)]
pub(crate) struct JoinArgs {
    /// HOST:PORT of one or more existing nodes, as printed by `cluster token`.
    #[arg(required = true, value_name = "MEMBER")]
    members: Vec<String>,
    /// Join token from `lakewright cluster token`.
    #[arg(long, env = "LAKEWRIGHT_JOIN_TOKEN", hide_env_values = true)]
    join_token: String,
    #[command(flatten)]
    config: ConfigArgs,
}

impl JoinArgs {
    /// Converts the join options to node configuration.
    pub fn into_config(self) -> ConfigArgs {
        let mut config = self.config;
        config.settings.push(("cluster.join".to_owned(), self.members.join(",")));
        config.settings.push(("cluster.join_token".to_owned(), self.join_token));
        config
    }
}

async fn clock(ctx: &Context, accept: bool, yes: bool) -> Result<(), Error> {
    let check = |accept| async move {
        let status = ctx
            .admin()
            .await?
            .check_clock(api::CheckClockRequest { accept, ..Default::default() })
            .await;
        Ok::<_, Error>(status.map_err(|s| explain_for_admin(ctx, &s))?.into_inner())
    };
    if accept && !yes {
        let what = format!(
            "The cluster's clock shows {}. Data will expire by that time, and builds of later \
             days will be deleted.",
            time(&check(false).await?.clock)
        );
        confirm(&what, "Is the clock right?")?;
    }
    let status = check(accept).await?;
    ctx.out.one(&derived::json(&status))
}

async fn place(ctx: &Context, request: api::CheckPlaceRequest) -> Result<(), Error> {
    let status = ctx.admin().await?.check_place(request).await;
    let status = status.map_err(|s| crate::local::explain_for_admin(ctx, &s))?.into_inner();
    ctx.out.one(&derived::json(&status))
}

pub(crate) async fn run(ctx: &Context, cmd: Cmd) -> Result<(), Error> {
    match cmd {
        Cmd::Status => status(ctx).await,
        Cmd::Clock { accept, yes } => clock(ctx, accept, yes).await,
        Cmd::Place { moved, cloned, resume } => {
            place(ctx, api::CheckPlaceRequest { moved, cloned, resume, ..Default::default() }).await
        }
        Cmd::Token { ttl } => token(ctx, ttl).await,
        // Handled by the caller, because it runs a node.
        Cmd::Join(_) => Ok(()),
        Cmd::Ca(cmd) => ca::run(&ctx.out, cmd),
        Cmd::Keys(cmd) => keys::run(ctx, cmd).await,
        Cmd::Drain { node, no_wait, timeout } => {
            set(ctx, node, MemberState::Draining).await?;
            if !no_wait {
                return drain::wait(ctx, node, timeout).await;
            }
            ctx.out.summary(
                &format!(
                    "node {node} is draining; check progress with `lakewright cluster status`"
                ),
                &json!({ "node": node }),
            )
        }
        Cmd::Resume { node } => {
            let now = set(ctx, node, MemberState::Active).await?;
            ctx.out.summary(&format!("resumed node {node}"), &derived::json(&now))
        }
        Cmd::ServeWithoutLeader { period, config } => {
            serve_without_leader(&super::token::socket_path(&config)?, period).await?;
            let seconds = period.as_secs();
            let text = format!("the node may serve without a leader for {seconds} s");
            ctx.out.summary(&text, &json!({ "seconds": seconds }))
        }
        Cmd::Remove { node } => {
            let now = set(ctx, node, MemberState::Left).await?;
            let text = format!(
                "removed node {node}; its work will move to other nodes and its process will exit"
            );
            ctx.out.summary(&text, &derived::json(&now))
        }
    }
}

async fn cluster(ctx: &Context) -> Result<api::Cluster, Error> {
    let mut admin = ctx.admin().await?;
    Ok(admin.get_cluster(GetClusterRequest {}).await.map_err(|s| explain(&s))?.into_inner())
}

async fn set(ctx: &Context, node: u64, state: MemberState) -> Result<Member, Error> {
    let request = SetMemberStateRequest { node, state: state as i32, ..Default::default() };
    Ok(ctx
        .admin()
        .await?
        .set_member_state(request)
        .await
        .map_err(|s| explain_for_admin(ctx, &s))?
        .into_inner())
}

async fn status(ctx: &Context) -> Result<(), Error> {
    let status = cluster(ctx).await?;
    let rows: Vec<Value> = status
        .members
        .iter()
        .map(|m| {
            let mut row = derived::json(m);
            row["leader"] = json!(m.id == status.leader);
            row["part"] = json!(match (m.id == status.leader, m.voter) {
                (true, _) => "leader",
                (false, true) => "voter",
                (false, false) => "learner",
            });
            row
        })
        .collect();
    let columns = [
        ("NODE", "id"),
        ("NAME", "name"),
        ("STATE", "state"),
        ("SINCE", "since"),
        ("PART", "part"),
        ("BEHIND", "behind"),
        ("SHARDS", "shards"),
        ("BUCKETS", "buckets"),
        ("ZONE", "zone"),
        ("ADDRESS", "cluster_address"),
        ("VERSION", "version"),
    ];
    ctx.out.list(&rows, &columns, "no nodes")?;
    for m in status.members.iter().filter(|m| m.clock_ahead.abs() > 3.0) {
        let way = if m.clock_ahead > 0.0 { "ahead of" } else { "behind" };
        ctx.out.remark(&format!(
            "The clock of node {} is {:.0} s {way} the leader's. Synchronize all machines \
             with a time server.",
            m.id,
            m.clock_ahead.abs()
        ));
    }
    for m in status.members.iter().filter(|m| m.needed_for_quorum) {
        ctx.out.remark(&format!("Do not stop node {} yet: the quorum needs its vote.", m.id));
    }
    for m in status.members.iter().filter(|m| m.state() == MemberState::Draining) {
        if let Some(work) = drain::in_progress(m) {
            ctx.out.remark(&format!("Node {} is draining and has {work} in progress.", m.id));
        }
    }
    for why in &status.unplaced {
        ctx.out.remark(&format!("Unassigned work: {why}."));
    }
    if let Some(versions) = versions(&status.members) {
        ctx.out.remark(&versions);
    }
    if status.leader == 0 {
        ctx.out.remark(
            "There is no leader. Writes are unavailable until a majority of voting nodes can \
             reach each other.",
        );
    }
    Ok(())
}

/// Describes which nodes run each version, or returns `None` if all run the same one.
pub(crate) fn versions(members: &[Member]) -> Option<String> {
    let mut by: BTreeMap<&str, Vec<String>> = BTreeMap::new();
    for m in members {
        by.entry(&m.version).or_default().push(m.id.to_string());
    }
    let descriptions: Vec<String> =
        by.iter().map(|(version, nodes)| format!("{version} on {}", nodes.join(", "))).collect();
    let what = "new features are unavailable until every node is upgraded";
    (descriptions.len() > 1)
        .then(|| format!("The nodes run several versions ({}): {what}.", descriptions.join("; ")))
}

async fn token(ctx: &Context, ttl: Duration) -> Result<(), Error> {
    let seconds = i64::try_from(ttl.as_secs()).unwrap_or(i64::MAX);
    let request = CreateJoinTokenRequest {
        ttl: Some(prost_types::Duration { seconds, nanos: 0 }),
        ..Default::default()
    };
    let created = ctx
        .admin()
        .await?
        .create_join_token(request)
        .await
        .map_err(|s| explain_for_admin(ctx, &s))?
        .into_inner();
    ctx.out.one(
        &json!({ "token": created.token, "expires_at": time(&created.expires_at), "join": created.join }),
    )?;
    let member = created.join.first().map_or("HOST:PORT", String::as_str);
    ctx.out.hint(&format!("On the new machine: lakewright cluster join {member} --join-token TOKEN --node N --config cluster.toml"));
    Ok(())
}
