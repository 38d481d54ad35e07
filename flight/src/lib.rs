//! The data plane: Arrow Flight SQL over the tenant sessions of `lakewright_query`.
//! Tickets and statement handles are signed values, so any node serves what another planned.

pub mod exchange;
pub mod execution;
mod server;
pub mod session;
pub mod sql;
mod state;

pub use execution::running::FlightLimits;
pub use execution::ticket::{Key, KeyRing};
pub use server::serve;
pub use session::auth::{Authenticate, SqlUser};
pub use state::{BulkIngest, FlightParts, IfExists, ReadBarrier, Rows, Target, ViewStore};

#[cfg(test)]
mod tests;
