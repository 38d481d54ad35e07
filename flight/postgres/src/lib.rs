//! A PostgreSQL listener on the sessions of `lakewright_flight`.
//!
//! `pgwire` encodes and decodes the messages. The connection loop is here, because it limits
//! message sizes, watches for disconnects during a query, and shares portals with SQL cursors.

mod connection;
mod error;
mod registry;
mod scram;
mod server;
mod startup;
mod statement;
mod transport;
mod values;

pub use registry::Limits;
pub use server::serve;
pub use transport::{Socket, Tls};
