//! Catalog backup and cluster restore.
//!
//! A backup is a catalog snapshot at one log position, described by a [`record`]. Its parts are
//! verified before the record is written ([`archive`]). The leader writes backups on a schedule
//! ([`scheduler`]).
//!
//! [`restore`] creates a single-node cluster with the next incarnation from the newest valid
//! backup. It recovers later data from Bronze files: their footers identify the files that continue
//! each shard, and their records are revalidated and committed. The node merges them into Silver at
//! startup. The restore reports anything it cannot recover and suspends deletion for a week.
//!
//! - [`inventory`] finds unreferenced and missing objects.
//! - [`survivor`] creates a backup from a stopped node's data directory after quorum is lost.

pub mod archive;
pub mod inventory;
mod message;
pub mod record;
pub mod restore;
pub mod scheduler;
pub mod survivor;

pub use message::message;
pub use record::Backup;
pub use scheduler::Backups;
