//! Computes the files of a mart build.
//!
//! - [`job`] plans the query, and [`full`] runs it for all rows.
//! - [`incremental`] runs it for the keys that [`changes`] finds, and deletes their previous rows.
//! - [`difference`] runs it for all rows, and stores those that changed.
//! - [`schema`] and [`output`] write the rows, and [`stored`] reads them.
//! - [`renewal`] skips the query if no input row has changed.
//! - [`unchanged`] detects that the computed rows are already stored.
//! - [`verify`] compares a day's incremental builds with a full build.

mod changes;
pub(crate) mod difference;
pub(crate) mod full;
pub(crate) mod incremental;
pub(crate) mod job;
mod output;
pub(crate) mod renewal;
pub(crate) mod schema;
pub(crate) mod stored;
mod unchanged;
pub(crate) mod verify;

pub(crate) use job::check_key;
