//! The data plane: Arrow Flight SQL over the tenant sessions of `lakewright_query`.
//! Tickets and statement handles are signed values, so any node serves what another planned.
//!
//! A **ticket** names a result to fetch, and a **handle** a prepared statement. Their **claims**
//! are the signed content. A query's **passport** is the provenance of its result, with its
//! notices.
//!
//! A **block** is an explicit transaction. A driver begins the next one when the last has ended,
//! and these form a **series**, in which its prepared statements stay valid. A **mark** is a fact
//! about a session that the catalog keeps for a day, so that it outlasts the session's node.

#![allow(clippy::redundant_clone, reason = "it proves again that each boxed future is `Send`")]

mod direct;
pub mod exchange;
pub mod execution;
mod server;
pub mod session;
pub mod sql;
mod state;
mod unread;

pub use direct::{BoundQuery, Changed, Closed, Notice, SqlSession};
pub use execution::result_stream::MeteredStream;
pub use execution::running::FlightLimits;
pub use execution::ticket::{Key, KeyRing};
pub use lakewright_actors::services::in_progress::{Busy, InProgress, Work};
pub use server::serve;
pub use session::auth::{Authenticate, SqlUser};
pub use session::command::{Command, SessionCommand, WRITES};
pub use session::control::Status;
pub use session::options::Options;
pub use session::settings::Assignment;
pub use session::values::SetOptionError;
pub use sql::internal::{InternalQueries, InternalQuery};
pub use sql::routing::Forwarded;
pub use state::{
    BulkIngest, FlightParts, Ingested, Nodes, ReadBarrier, Rows, SqlService, Writers, Writing,
};
pub use unread::{Lingering, linger};

#[cfg(test)]
mod tests;
