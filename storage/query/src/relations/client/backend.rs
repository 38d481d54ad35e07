//! A PostgreSQL connection, as the functions and views of a query see it.

use std::fmt;
use std::net::SocketAddr;
use std::time::Duration;

use lakewright_proto::Error;
use parking_lot::Mutex;

/// What a query asks of its connection. The listener applies it before it sends further rows.
#[derive(Debug, Default)]
pub struct Effects {
    /// The name, value and `is_local` of each call of `set_config`.
    pub assignments: Vec<(String, Option<String>, bool)>,
    /// The total argument of `pg_sleep`.
    pub sleep: Duration,
}

/// The listener's part of the functions that act on connections.
pub trait Control: Send + Sync {
    /// Validates a setting and returns the value that it would have.
    fn check(&self, name: &str, value: Option<&str>) -> Result<String, Error>;
}

/// A connection of the PostgreSQL listener.
pub struct Backend {
    /// The process ID that the client was given.
    pub pid: i32,
    /// Whether the user had a role that can write when they logged in.
    pub may_write: bool,
    /// The database name that the client used, if it is not the tenant's slug.
    pub database_alias: Option<String>,
    /// The listener's address.
    pub server: SocketAddr,
    /// The client's address.
    pub client: SocketAddr,
    /// Whether the connection uses TLS.
    pub is_encrypted: bool,
    /// When the listener started, in microseconds since 1970.
    pub listening_since: i64,
    /// When the client logged in, in microseconds since 1970.
    pub connected_at: i64,
    /// The listener.
    pub control: Box<dyn Control>,
    /// The effects that are not applied yet.
    pub effects: Mutex<Effects>,
}

impl fmt::Debug for Backend {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "backend {}", self.pid)
    }
}

impl PartialEq for Backend {
    fn eq(&self, other: &Self) -> bool {
        self.pid == other.pid
    }
}

impl Eq for Backend {}
