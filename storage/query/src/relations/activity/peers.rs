//! Requests that every node answers for its own clients.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use futures::future::BoxFuture;
use lakewright_catalog::records::AccessCounts;
use lakewright_proto::{Error, ErrorCode, FileId, NodeId, TenantId, boxed};
use serde::{Deserialize, Serialize};
use tokio::runtime::{Handle, RuntimeFlavor};
use uuid::Uuid;

use super::Activity;
use super::reports::{ConnectionInfo, QueryInfo};
use crate::execution::log;

/// A node's pending response. It makes progress without being polled.
pub type Reply = (NodeId, BoxFuture<'static, Result<Bytes, Error>>);

/// The other nodes.
pub trait Peers: Send + Sync {
    /// Sends a message to [`Activity::answer`] on each.
    fn broadcast(&self, message: Bytes) -> Result<Vec<Reply>, Error>;
}

/// What to cancel.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum Target {
    /// A statement.
    Query(Uuid),
    /// The current statement of a process ID.
    Backend(i32),
}

/// A request about a tenant. An e-mail address confines it to that user.
#[derive(Debug, Serialize, Deserialize)]
pub enum Request {
    /// Lists statements and connections.
    List(Option<String>),
    /// Cancels a statement.
    Cancel(Option<String>, Target),
    /// Cancels the statement of a PostgreSQL connection of any tenant.
    CancelByKey {
        /// The connection's process ID.
        pid: i32,
        /// Its secret key.
        secret: i32,
    },
    /// Copies the access log to the lake.
    Upload,
    /// Also adds its totals to the catalog.
    Count,
    /// Returns the totals that the catalog may lack.
    Uncounted,
}

/// The response of one node, or of all.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Response {
    /// Running statements, oldest first.
    pub queries: Vec<QueryInfo>,
    /// PostgreSQL connections.
    pub connections: Vec<ConnectionInfo>,
    /// Whether the target was cancelled.
    pub is_cancelled: bool,
    /// The UTC day, ID and totals of each period.
    pub uncounted: Vec<(u32, FileId, AccessCounts)>,
    /// The nodes that failed or did not respond.
    pub unreachable: Vec<u64>,
}

fn internal(error: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::Internal, format!("a request about a tenant's activity failed: {error}"))
}

impl Activity {
    /// Connects this node to the others.
    pub fn set_peers(&self, peers: Box<dyn Peers>) {
        self.peers.get_or_init(|| peers);
    }

    /// Handles a message from another node.
    #[boxed]
    pub async fn answer(self: &Arc<Self>, message: &[u8]) -> Result<Bytes, Error> {
        let (tenant, request) = serde_json::from_slice(message).map_err(internal)?;
        Ok(serde_json::to_vec(&self.handle(tenant, request).await?).map_err(internal)?.into())
    }

    /// Sends a request to all nodes and combines their responses. Only this node's failure is an error.
    #[boxed]
    pub async fn ask(
        self: &Arc<Self>,
        tenant: TenantId,
        request: Request,
    ) -> Result<Response, Error> {
        let message = serde_json::to_vec(&(tenant, &request)).map_err(internal)?;
        let replies = self.peers.get().map(|peers| peers.broadcast(message.into())).transpose()?;
        let mut all = self.handle(tenant, request).await?;
        for (node, reply) in replies.unwrap_or_default() {
            match reply
                .await
                .and_then(|bytes| serde_json::from_slice::<Response>(&bytes).map_err(internal))
            {
                Ok(response) => {
                    all.queries.extend(response.queries);
                    all.connections.extend(response.connections);
                    all.uncounted.extend(response.uncounted);
                    all.is_cancelled |= response.is_cancelled;
                }
                Err(error) => {
                    tracing::warn!(target: log::ACTIVITY_PEERS, %node, %error, "a node did not report its activity");
                    all.unreachable.push(node.0);
                }
            }
        }
        all.queries.sort_by_key(|query| query.started_at);
        Ok(all)
    }

    /// Lists or cancels for SQL functions and generated tables, which cannot await.
    pub(crate) fn ask_blocking(
        self: &Arc<Self>,
        tenant: TenantId,
        request: Request,
    ) -> Result<Response, Error> {
        let wait = || futures::executor::block_on(self.ask(tenant, request));
        match Handle::try_current().map(|runtime| runtime.runtime_flavor()) {
            Ok(RuntimeFlavor::MultiThread) => tokio::task::block_in_place(wait),
            _ => wait(),
        }
    }

    async fn handle(
        self: &Arc<Self>,
        tenant: TenantId,
        request: Request,
    ) -> Result<Response, Error> {
        let mut response = Response::default();
        match &request {
            Request::List(user) => response = self.list(tenant, user.as_deref()),
            Request::Cancel(user, target) => {
                response.is_cancelled = self.cancel(tenant, user.as_deref(), *target)
            }
            Request::CancelByKey { pid, secret } => {
                response.is_cancelled = self.cancel_by_key(*pid, *secret)
            }
            Request::Upload | Request::Count => {
                let after =
                    if matches!(request, Request::Count) { Duration::ZERO } else { Duration::MAX };
                let activity = Arc::clone(self);
                // An abandoned upload could overwrite the next one.
                let flush =
                    tokio::spawn(async move { Box::pin(activity.flush(tenant, after)).await });
                flush.await.map_err(internal)??;
            }
            Request::Uncounted => {
                if let Some(spool) = self.spools.lock().get(&tenant) {
                    response.uncounted = spool
                        .periods
                        .lock()
                        .iter()
                        .map(|p| (p.day(), p.id, p.counts.clone()))
                        .collect();
                }
            }
        }
        Ok(response)
    }
}
