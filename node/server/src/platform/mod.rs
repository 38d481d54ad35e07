//! Process-level facilities: memory usage, logging, metrics, user checks and locks.

pub mod lock;
pub mod log_throttle;
pub mod memory;
pub mod metric_names;
pub mod own_user;
pub mod private;
pub mod telemetry;
pub mod terminal;

use lakewright_proto::Error;

/// Wraps a startup I/O error with the operation that failed.
pub fn startup_error(what: &str, e: impl std::fmt::Display) -> Error {
    Error::new(lakewright_proto::ErrorCode::Unavailable, format!("{what}: {e}"))
}
