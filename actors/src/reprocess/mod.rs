//! Work that reads Bronze again: rebuilding or repairing a table, replaying dead letters, verifying.
//!
//! A **rebuild** derives a table's rows with the current pack. A **repair** reproduces the same
//! rows, with the pack version that produced each, and a **verification** only compares those with
//! the live table. A **replay** merges the dead letters that the pack now accepts. The
//! [crate documentation](crate) defines revisions, swaps and withdrawn records.

pub(crate) mod commits;
pub mod corrected;
pub mod rebuild;
pub mod repair;
pub mod replay;
pub(crate) mod requirements;
pub(crate) mod scope;
pub(crate) mod selection;
pub mod source;
pub mod survey;
pub mod verify;

pub use crate::supervision::merge::resolved;
