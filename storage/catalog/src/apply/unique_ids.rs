//! Keeps a command from using an ID twice.

use lakewright_proto::ErrorCode;

use crate::state::transaction::{ApplyError, refuse};

/// Rejects an ID that is already in use.
pub(super) fn require_unused_id(
    is_free: bool,
    what: &str,
    id: &impl std::fmt::Display,
) -> Result<(), ApplyError> {
    if is_free {
        return Ok(());
    }
    refuse(ErrorCode::AlreadyExists, format!("{what} {id} exists already; use a new id"))
}
