//! Joining a cluster. A new node exchanges a one-time token for the cluster key, starts Raft and
//! requests admission.

use std::path::{Path, PathBuf};
use std::time::Duration;

use lakewright_api::cluster::peer_client::PeerClient;
use lakewright_api::cluster::{JoinRequest, WelcomeRequest};
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Nodes;
use lakewright_catalog::records::NodeState;
use lakewright_catalog::{Catalog, Read as _, levels};
use lakewright_proto::{Error, ErrorCode, NodeId};
use sha2::{Digest as _, Sha256};
use subtle::ConstantTimeEq as _;
use uuid::Uuid;

use crate::cluster::peers::{Peers, within};
use crate::config::Config;
use crate::platform::log_throttle::LogThrottle;
use crate::secrets::{ClusterKey, write_private};

/// Distinguishes a [`shared_token`] from a single-use one.
const SHARED_PREFIX: &str = "lws_";
/// Timeout for joining.
const JOIN_TIMEOUT: Duration = Duration::from_secs(60);
/// Interval between warnings about unreachable members.
const LOG_INTERVAL: Duration = Duration::from_secs(10);
const RETRY_INTERVAL: Duration = Duration::from_millis(500);
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);

/// Returns the error for a duplicate node process.
pub fn duplicate_node_error(at: &str) -> Error {
    let message = format!(
        "this node is already running at {at}; if this machine was cloned with its data \
         directory, join with an empty data directory and a new node.id"
    );
    Error::new(ErrorCode::Conflict, message)
}

/// Logs a rate-limited warning that no member is reachable.
fn warn_unreachable(seldom: &LogThrottle, why: &str) {
    if seldom.is_due("") {
        tracing::warn!(why, "no cluster member is reachable yet; retrying");
    }
}

/// Returns or creates the data directory's unique ID, which detects a replaced disk.
///
/// # Errors
/// Fails on an I/O error.
pub fn instance(data: &Path) -> Result<String, Error> {
    let path = data.join("instance");
    let failed =
        |e: std::io::Error| Error::new(ErrorCode::Unavailable, format!("{}: {e}", path.display()));
    match std::fs::read_to_string(&path) {
        Ok(text) => Ok(text.trim().to_owned()),
        Err(e) if e.kind() == std::io::ErrorKind::NotFound => {
            let generated = Uuid::new_v4().to_string();
            write_private(&path, generated.as_bytes()).map_err(failed)?;
            Ok(generated)
        }
        Err(e) => Err(failed(e)),
    }
}

/// Returns the path of the marker that exists until a joining node has the catalog.
fn mark(data: &Path) -> PathBuf {
    data.join("joining")
}

pub(super) fn is_unfinished(data: &Path) -> bool {
    mark(data).exists()
}

pub(super) fn set_mark(data: &Path) -> Result<(), Error> {
    match write_private(&mark(data), b"") {
        // An earlier join was interrupted.
        Err(e) if e.kind() == std::io::ErrorKind::AlreadyExists => Ok(()),
        written => written.map_err(|e| {
            Error::new(ErrorCode::Unavailable, format!("writing to the data directory: {e}"))
        }),
    }
}

/// Prevents a node with an unfinished join from creating a new cluster.
///
/// # Errors
/// Returns `Conflict` if a join was interrupted.
pub fn may_found(data: &Path) -> Result<(), Error> {
    if !is_unfinished(data) {
        return Ok(());
    }
    let message = "this node stopped while joining a cluster; run `lakewright cluster join` again with the \
         same settings";
    Err(Error::new(ErrorCode::Conflict, message))
}

/// Marks the join as complete.
pub fn mark_joined(data: &Path) {
    match std::fs::remove_file(mark(data)) {
        Err(e) if e.kind() != std::io::ErrorKind::NotFound => {
            tracing::warn!(error = %e, "failed to remove the join marker")
        }
        _ => {}
    }
}

/// Builds the permanent error for a rejected token. A member whose disk is not mounted also gets
/// this, because its token is already used.
fn token_rejected_error(config: &Config, why: &Error) -> Error {
    let data = &config.node.data_dir;
    // Remove the unused ID created by this attempt.
    if let Err(e) = std::fs::remove_file(data.join("instance")) {
        tracing::debug!(error = %e, "failed to remove the instance ID");
    }
    let message = format!(
        "{}. If node {} has run here before, its disk may be missing; mount it at {} and restart",
        why.message,
        config.node.id,
        data.display()
    );
    Error::new(ErrorCode::Conflict, message)
}

/// Returns the reusable token of the nodes that have this `cluster.join_secret`.
pub fn shared_token(config: &Config) -> Option<String> {
    config.join_key("token").map(|key| format!("{SHARED_PREFIX}{}", hex::encode(*key)))
}

/// Accepts this node's `shared` token, or uses up a single-use one.
///
/// # Errors
/// Returns `Unauthenticated` for any other token.
pub async fn redeem(
    catalog: &Catalog,
    shared: Option<&str>,
    request: &WelcomeRequest,
) -> Result<(), Error> {
    let token = request.token.trim();
    if !token.starts_with(SHARED_PREFIX) {
        let hash = Sha256::digest(token.as_bytes()).into();
        let instance = request.instance.clone();
        let command = Command::UseJoinToken { hash, node: NodeId(request.node), instance };
        catalog.propose("join", command).await?;
    } else if !shared.is_some_and(|secret| bool::from(secret.as_bytes().ct_eq(token.as_bytes()))) {
        let message = "cluster.join_secret differs from that of the cluster";
        return Err(Error::new(ErrorCode::Unauthenticated, message));
    }
    Ok(())
}

/// Exchanges the join token for the cluster key and saves it, unless the node already has a key.
///
/// # Errors
/// Fails on timeout or if the token is rejected.
pub async fn fetch_key(config: &Config, instance: &str) -> Result<(), Error> {
    let path = config.cluster_key_file();
    if config.keys.cluster_key_env.is_some()
        || config.keys.cluster_key_command.is_some()
        || path.exists()
    {
        return Ok(());
    }
    let request = WelcomeRequest {
        token: match config.cluster.join_token.expose() {
            "" => shared_token(config).unwrap_or_default(),
            token => token.to_owned(),
        },
        node: config.node.id,
        instance: instance.to_owned(),
        version: lakewright_proto::version!().to_owned(),
    };
    let tls = crate::cluster::tls_files::certificates(config)?;
    let until = tokio::time::Instant::now() + JOIN_TIMEOUT;
    let mut why = String::new();
    let seldom = LogThrottle::new(LOG_INTERVAL);
    while tokio::time::Instant::now() < until {
        for address in &config.cluster.join {
            let channel = crate::cluster::peers::connect(address, tls.clone())?;
            match within(RESPONSE_TIMEOUT, PeerClient::new(channel).welcome(request.clone())).await
            {
                Ok(answer) => {
                    set_mark(&config.node.data_dir)?;
                    let key = ClusterKey::parse(&answer.cluster_key);
                    let key = key.map_err(|e| {
                        Error::new(ErrorCode::DataLoss, format!("the key that {address} sent {e}"))
                    })?;
                    write_private(&path, key.to_text().as_bytes()).map_err(|e| {
                        Error::new(
                            ErrorCode::Unavailable,
                            format!("writing the cluster key {}: {e}", path.display()),
                        )
                    })?;
                    tracing::info!(path = %path.display(), cluster = answer.cluster_id, "received the cluster key; back up this file");
                    return Ok(());
                }
                Err(e) if e.code == ErrorCode::Unauthenticated => {
                    return Err(token_rejected_error(config, &e));
                }
                Err(e) if e.code != ErrorCode::Unavailable => return Err(e),
                Err(e) => why = format!("{address}: {}", e.message),
            }
        }
        warn_unreachable(&seldom, &why);
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
    Err(Error::new(
        ErrorCode::Unavailable,
        format!("cannot reach any cluster member in cluster.join; {why}"),
    ))
}

/// Requests admission until a member accepts. For an existing member, updates its address.
///
/// # Errors
/// Fails on timeout or if this node is rejected.
pub async fn request_admission(
    members: &[String],
    peers: &Peers,
    request: &JoinRequest,
) -> Result<(), Error> {
    let until = tokio::time::Instant::now() + JOIN_TIMEOUT;
    let mut why = "no member was contacted".to_owned();
    let seldom = LogThrottle::new(LOG_INTERVAL);
    let mut leader = String::new();
    while tokio::time::Instant::now() < until {
        let seeds = members.iter().map(String::as_str);
        let first = Some(leader.clone()).filter(|l| !l.is_empty());
        for address in
            first.iter().map(String::as_str).chain(seeds).map(str::to_owned).collect::<Vec<_>>()
        {
            match within(RESPONSE_TIMEOUT, peers.to(&address)?.join(request.clone())).await {
                Ok(answer) if answer.accepted => return Ok(()),
                Ok(answer) => {
                    (leader, why) = (answer.leader_address, format!("{address} is not the leader"))
                }
                Err(e) if e.code != ErrorCode::Unavailable => return Err(e),
                Err(e) => why = format!("{address}: {}", e.message),
            }
        }
        warn_unreachable(&seldom, &why);
        tokio::time::sleep(RETRY_INTERVAL).await;
    }
    Err(Error::new(
        ErrorCode::Unavailable,
        format!("no member of the cluster admitted this node: {why}"),
    ))
}

/// Checks that a node's build is compatible and its ID is unused or its own. A removed node is
/// accepted while it still `votes`. An empty node cannot reuse the ID of a member or voter, whose
/// Raft state it lacks.
///
/// # Errors
/// Returns `Conflict` with a remedy.
pub fn may_join(catalog: &Catalog, request: &JoinRequest, votes: bool) -> Result<(), Error> {
    levels::check_build(request.level, &catalog.view().members().map_err(Error::from)?)?;
    let record = catalog.view().get::<Nodes>(&NodeId(request.node)).map_err(Error::from)?;
    let node = request.node;
    match record {
        Some(record) if record.state == NodeState::Left && !votes => {
            crate::cluster::refuse_removed(catalog, NodeId(node))
        }
        Some(record) if record.instance == request.instance && !request.is_new => Ok(()),
        None if !(votes && request.is_new) => Ok(()),
        _ => Err(Error::new(
            ErrorCode::Conflict,
            format!(
                "node {node} is already a member with a different data directory; if that is \
                 lost, run `lakewright cluster remove {node}` and join with a new node.id"
            ),
        )),
    }
}

#[cfg(test)]
mod tests {
    #![expect(clippy::unwrap_used, reason = "tests")]
    use super::*;

    #[test]
    fn interrupted_join_can_resume_but_cannot_create_a_cluster() {
        let dir = tempfile::tempdir().unwrap();
        may_found(dir.path()).unwrap();
        set_mark(dir.path()).unwrap();
        set_mark(dir.path()).unwrap();
        assert_eq!(may_found(dir.path()).unwrap_err().code, ErrorCode::Conflict);
        mark_joined(dir.path());
        may_found(dir.path()).unwrap();
    }
}
