//! Asks every node what it finds in a local folder, and stores which of them read it.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use lakewright_catalog::command::{Command, Envelope};
use lakewright_catalog::keyspace::{Connectors, Shards, SourceShards};
use lakewright_catalog::records::{Alert, Connector as Record, NodeRecord, NodeState};
use lakewright_catalog::{Catalog, Read as _, View};
use lakewright_connector::{Connector, SourceError};
use lakewright_proto::{CommandId, ConnectorId, Error, ErrorCode, NodeId, TenantId, invalid};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use uuid::Uuid;
use xxhash_rust::xxh3::xxh3_128;

use super::readers::{Decision, Nodes, Sight, decide};
use crate::runs::source::local::build_here;
use crate::services::{FolderPeers, Services};

/// The setting that holds the readers.
const READERS: &str = "nodes";
/// How long another node may take to list the folder.
const LOOK_WITHIN: Duration = Duration::from_secs(20);
/// How long a node that is asked may take to learn of the connector.
const CATCH_UP_WITHIN: Duration = Duration::from_secs(5);

#[derive(Serialize, Deserialize)]
struct Question {
    key: (TenantId, ConnectorId),
    /// The catalog version of the node that asks.
    version: u64,
    /// Asks for a [`Description`] instead of a [`Sight`].
    describes: bool,
    /// The connector, if it is not saved.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    unsaved: Option<Record>,
}

/// The results of a test and of discovery.
#[derive(Serialize, Deserialize)]
pub(super) struct Description {
    pub(super) summary: String,
    /// Names and descriptions.
    pub(super) streams: Vec<(String, String)>,
}

/// The outcome of a comparison.
pub(super) struct Comparison {
    /// The node to ask for a description, unless this one can give it.
    pub(super) remote: Option<NodeId>,
    pub(super) readers: Nodes,
    pub(super) has_files: bool,
    pub(super) warning: Option<String>,
}

/// The local folder of a connector in a cluster.
pub(super) struct Folder {
    pub(super) catalog: Catalog,
    pub(super) node: NodeId,
    pub(super) peers: Arc<dyn FolderPeers>,
    /// The source as this node sees it.
    pub(super) here: Arc<dyn Connector>,
    pub(super) key: (TenantId, ConnectorId),
    pub(super) url: String,
}

pub(super) fn names(nodes: &Nodes) -> String {
    let ids: Vec<String> = nodes.iter().map(ToString::to_string).collect();
    format!("{} {}", if ids.len() == 1 { "node" } else { "nodes" }, ids.join(", "))
}

fn config(record: &Record) -> Result<serde_json::Map<String, Value>, Error> {
    serde_json::from_str(&record.config_json).map_err(malformed)
}

fn malformed(e: serde_json::Error) -> Error {
    Error::new(ErrorCode::Internal, format!("invalid description of a folder: {e}"))
}

fn unavailable(e: SourceError) -> Error {
    Error::new(ErrorCode::Unavailable, e.to_string())
}

fn record(view: &View<'_>, key: &(TenantId, ConnectorId)) -> Result<Record, Error> {
    view.get::<Connectors>(key)?.ok_or_else(|| invalid("the connector no longer exists"))
}

/// Returns the readers that are still members.
pub(super) fn stored_readers(view: &View<'_>, record: &Record) -> Result<Nodes, Error> {
    let Some(Value::Array(ids)) = config(record)?.remove(READERS) else { return Ok(Nodes::new()) };
    let members = view.members()?.into_iter().map(|node| node.id);
    Ok(members.filter(|id| ids.contains(&json!(id.0))).collect())
}

async fn look(source: &dyn Connector) -> Sight {
    match source.file_names_digest().await {
        Ok(digest) => digest.map_or(Sight::Empty, Sight::Files),
        Err(_) => Sight::Unreadable,
    }
}

/// Answers another node's question about a folder.
pub async fn answer(services: &Services, body: &[u8]) -> Result<Vec<u8>, Error> {
    let Question { key, version, describes, unsaved } =
        serde_json::from_slice(body).map_err(malformed)?;
    let mut versions = services.catalog.store().subscribe();
    let caught_up = versions.wait_for(|applied| *applied >= version);
    if !tokio::time::timeout(CATCH_UP_WITHIN, caught_up).await.is_ok_and(|outcome| outcome.is_ok())
    {
        return Err(Error::new(ErrorCode::Unavailable, "the node is behind the leader; retry"));
    }
    let record = unsaved.map_or_else(|| record(&services.catalog.view(), &key), Ok)?;
    let encoded = match build_here(services, &record) {
        Err(e) if e.code == ErrorCode::PermissionDenied && !describes => {
            serde_json::to_vec(&Sight::Forbidden)
        }
        Err(e) => return Err(e),
        Ok(source) if describes => {
            let streams = source.discover().await.map_err(unavailable)?;
            let streams = streams.into_iter().map(|info| (info.name, info.description)).collect();
            let summary = source.test().await.map_err(unavailable)?;
            serde_json::to_vec(&Description { summary, streams })
        }
        Ok(source) => serde_json::to_vec(&look(source.as_ref()).await),
    };
    encoded.map_err(malformed)
}

/// Tests an unsaved connector's local folder on the other nodes, and returns the first summary.
pub(super) async fn test_on_peers(services: &Services, record: &Record) -> Option<String> {
    let peers = services.folder_peers.as_ref()?;
    let question = serde_json::to_vec(&Question {
        key: (record.tenant_id, record.id),
        version: services.catalog.store().published_version(),
        describes: true,
        unsaved: Some(record.clone()),
    });
    let question = question.ok()?;
    let mut others = services.catalog.view().members().ok()?;
    others.retain(|node| node.id != services.node && node.state != NodeState::Dead);
    let asks = others.iter().map(|node| peers.ask(node.id, question.clone()));
    let asks = Vec::from_iter(asks.map(|ask| tokio::time::timeout(LOOK_WITHIN, ask)));
    let mut answers = join_all(asks).await.into_iter().flatten().flatten();
    answers.find_map(|answer| Some(serde_json::from_slice::<Description>(&answer).ok()?.summary))
}

impl Folder {
    /// Returns the connector's current record and readers.
    pub(super) fn stored(&self) -> Result<(Record, Nodes), Error> {
        let view = self.catalog.view();
        let record = record(&view, &self.key)?;
        let readers = stored_readers(&view, &record)?;
        Ok((record, readers))
    }

    pub(super) async fn describe(&self, node: NodeId) -> Result<Description, Error> {
        self.ask(node, true).await
    }

    async fn ask<T: DeserializeOwned>(&self, node: NodeId, describes: bool) -> Result<T, Error> {
        let version = self.catalog.store().published_version();
        let body =
            serde_json::to_vec(&Question { key: self.key, version, describes, unsaved: None });
        let answer = self.peers.ask(node, body.map_err(malformed)?).await?;
        serde_json::from_slice(&answer).map_err(malformed)
    }

    async fn look_everywhere(&self, members: &[NodeRecord]) -> BTreeMap<NodeId, Sight> {
        let looks = members.iter().map(|node| (node.id, node.state));
        let looks = looks.map(|(node, state)| async move {
            let sight = match state {
                _ if node == self.node => Some(look(self.here.as_ref()).await),
                NodeState::Dead => None,
                _ => {
                    let answer = tokio::time::timeout(LOOK_WITHIN, self.ask(node, false)).await;
                    answer.ok().and_then(Result::ok)
                }
            };
            (node, sight.unwrap_or(Sight::Silent))
        });
        join_all(looks.collect::<Vec<_>>()).await.into_iter().collect()
    }

    /// Returns the nodes to which the connector's shards were last assigned.
    fn recent_readers(&self) -> Result<Nodes, Error> {
        let view = self.catalog.view();
        let mut nodes = Nodes::new();
        for (_, shard) in view.scan::<SourceShards>(&self.key)? {
            nodes.extend(view.get::<Shards>(&shard)?.and_then(|shard| shard.assigned));
        }
        Ok(nodes)
    }

    /// Compares the folder on all nodes, and stores its readers.
    pub(super) async fn compare(&self) -> Result<Comparison, Error> {
        let members = self.catalog.view().members()?;
        let (record, stored) = self.stored()?;
        let recent = self.recent_readers()?;
        let mut sights = self.look_everywhere(&members).await;
        let mut decision = decide(&sights, &stored, &recent);
        if decision.readers != stored || !decision.missed.is_empty() {
            for (node, later) in self.look_everywhere(&members).await {
                sights.entry(node).and_modify(|sight| *sight = sight.then(later));
            }
            decision = decide(&sights, &stored, &recent);
        }
        let Decision { origin, readers, missed } = decision;
        if origin.is_none() && !stored.is_empty() && !stored.contains(&self.node) {
            let message = format!(
                "{} is read on {}, where it is not available now; restore it there, or remove \
                 `{READERS}` from the connector's configuration",
                self.url,
                names(&stored)
            );
            return Err(Error::new(ErrorCode::Unavailable, message));
        }
        let has_files = sights.values().any(|sight| sight.has_files());
        let url = &self.url;
        let others = names(&missed);
        let warning = (!missed.is_empty()).then(|| match has_files {
            true => format!(
                "{url} has other files on {others}, which are not read; deliver all files to {}, \
                 or share the folder",
                names(&readers)
            ),
            false => format!("{url} has no files, but could not be checked on {others}"),
        });
        if let Some(message) = &warning {
            self.alert(&record, message).await;
        }
        // This restarts the connector's actor, and so ends a comparison that it has started.
        if readers != stored {
            self.store(&record, &readers).await?;
        }
        let is_here = sights.get(&self.node) == origin.and_then(|origin| sights.get(&origin))
            && (readers.is_empty() || readers.contains(&self.node));
        Ok(Comparison { remote: origin.filter(|_| !is_here), readers, has_files, warning })
    }

    async fn store(&self, record: &Record, readers: &Nodes) -> Result<(), Error> {
        let mut config = config(record)?;
        let ids: Vec<u64> = readers.iter().map(|node| node.0).collect();
        match ids.is_empty() {
            true => config.remove(READERS),
            false => config.insert(READERS.to_owned(), json!(ids)),
        };
        let connector = Record { config_json: Value::Object(config).to_string(), ..record.clone() };
        let update =
            Command::UpdateConnector { connector, secrets: Vec::new(), forget: Vec::new() };
        match self.catalog.propose("node", update).await {
            // Another comparison may have stored the same.
            Err(e) if self.stored()?.1 != *readers => Err(e.into()),
            _ => Ok(()),
        }
    }

    /// Raises an alert at most once a day, which is how long the catalog recognizes a command's ID.
    async fn alert(&self, record: &Record, message: &str) {
        let id = CommandId(Uuid::from_u128(xxh3_128(format!("{}{message}", record.id).as_bytes())));
        let alert = Alert::new(record.tenant_id, "folder_differs", record.name.as_str(), message);
        let raise = Command::RaiseAlert(Alert { connector: Some(record.id), ..alert });
        let raise = Envelope { id, ..Envelope::new("node", raise) };
        if let Err(e) = self.catalog.propose_envelope(&raise).await {
            tracing::warn!(error = %Error::from(e), "an alert could not be raised");
        }
    }
}
