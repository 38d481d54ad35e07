//! Catalog backup and cluster restore.
//!
//! A backup is a catalog snapshot at one log position, described by a [`record`]. Its parts are
//! verified before the record is written ([`archive`]). The leader writes backups on a schedule
//! ([`scheduler`]). The journal holds the changes since then.
//!
//! [`restore`] creates a single-node cluster with the next incarnation from the newest valid
//! backup and the journal. It recovers later data from Bronze files, whose footers show which continue
//! each shard, and their records are revalidated and committed. The node merges them into Silver at
//! startup. The restore reports anything it cannot recover and suspends deletion for a week.
//!
//! - [`inventory`] finds unreferenced and missing objects.
//! - [`survivor`] creates a backup from a stopped node's data directory after quorum is lost.

pub mod archive;
pub mod inventory;
mod journal;
mod message;
pub mod record;
pub mod restore;
pub mod scheduler;
mod segment;
pub mod survivor;
mod verify;

pub use message::message;
pub use record::Backup;
pub use scheduler::Backups;
