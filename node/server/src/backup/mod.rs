//! Catalog backups, which `lakewright_restore` restores.
//!
//! The **journal** is a copy in the lake of the catalog's log entries. One of its objects is a
//! **segment**, which is unrelated to a segment of a search index.
//!
//! A backup is a catalog snapshot at one log position, described by a [`record`]. Its parts are
//! verified before the record is written ([`archive`]). The leader writes backups on a schedule
//! ([`scheduler`]). The journal holds the changes since then.
//!
//! - [`inventory`] finds unreferenced and missing objects.
//! - [`survivor`] creates a backup from a stopped node's data directory after quorum is lost.

pub mod archive;
pub mod inventory;
mod journal;
mod message;
pub mod record;
pub mod scheduler;
pub mod segment;
pub mod survivor;
mod task;
pub mod unfinished;
mod verify;

pub use message::message;
pub use record::Backup;
pub use scheduler::Backups;
