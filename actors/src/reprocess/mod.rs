//! Work that reads Bronze again: rebuilding a table, replaying dead letters, verifying.

pub mod corrected;
pub mod rebuild;
pub mod replay;
pub mod resolved;
pub(crate) mod selection;
pub mod source;
pub mod verify;
