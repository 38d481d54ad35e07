//! What a node reports about its statements and connections.

use std::net::SocketAddr;

use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// A PostgreSQL connection.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct ConnectionInfo {
    pub(crate) pid: i32,
    pub(crate) user: String,
    pub(crate) address: Option<SocketAddr>,
    pub(crate) connected_at: i64,
    pub(crate) application: String,
    pub(crate) is_in_transaction: bool,
}

/// What a listed statement is doing.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub enum QueryState {
    /// It is being planned or executed.
    #[default]
    Running,
    /// It waits because its tenant is at the limit of concurrent queries.
    Queued,
    /// It waits for its client to read.
    Idle,
}

impl QueryState {
    /// Returns the name that users see.
    pub fn name(self) -> &'static str {
        match self {
            Self::Running => "running",
            Self::Queued => "queued",
            Self::Idle => "idle",
        }
    }
}

/// A running statement.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct QueryInfo {
    /// Its ID.
    pub id: Uuid,
    /// Its connection's process ID or, in other protocols, its own.
    pub pid: i32,
    /// The node of its client.
    pub node: u64,
    /// The user's e-mail address.
    pub user: String,
    /// The listener.
    pub protocol: String,
    /// The client's address.
    pub address: Option<SocketAddr>,
    /// In microseconds since 1970.
    pub started_at: i64,
    /// Its text without literals.
    pub statement: String,
    /// Rows returned so far.
    pub rows: u64,
    /// What it is doing.
    #[serde(default)]
    pub state: QueryState,
}
