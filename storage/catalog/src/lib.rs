//! The catalog holds the desired and committed state. Commands pass through the log, only `apply`
//! changes the state, and reads use typed key spaces in a consistent view.
//!
//! The glossary and `CONTRIBUTING.md` define the general terms. This crate also uses these:
//!
//! - **Catalog time** is the time that commands carry. `apply` has no other clock.
//! - An **operation** is an entry in a Silver table's log, such as a load or a column change. While
//!   it is in progress, its **transaction** holds the table's name and excludes other transactions.
//! - Merges and rebuilds skip **withdrawn** records, although these stay in Bronze. To **release**
//!   them is to put them into effect. A transaction also releases its table when it ends.
//! - A **revision** of a table changes its pack version or its withdrawn records, and requests a
//!   rebuild. The **swap** is the command that makes the rebuilt files and the revision current
//!   together. The revisions of a closed month are unrelated.
//! - A **delivery** is one version of a file, a part appended to it, or a set of files that is
//!   applied together. The **ledger**, which users know as the file history, lists the deliveries.
//! - A **child table** has a row for each element of a list in the records of its **parent**.
//! - A **key scope** is a namespace of keys. Equal keys identify the same row only within one
//!   scope.
//! - The **sweep** is the job that deletes the objects that nothing needs any longer.

pub mod anomaly;
pub mod appended;
pub mod archive;
pub mod codec;
pub mod command;
pub mod invariants;
pub mod keyspace;
pub mod quota;
pub mod records;
pub mod state;
pub mod usage;

mod apply;
mod census;
pub mod levels;
mod planned;
mod propose;
mod provider_groups;
pub mod reads;
mod wording;

pub use apply::{decode_command, decode_response, encode_command, run_deletion_blocker};
pub use census::{Census, Count};
pub use planned::{PlannedTenant, PlannedTenants};
pub use propose::{Catalog, LocalProposer, Outcome, ProposeError, Proposer};
pub use reads::deletable::{ORPHAN_AGE_US, ReferencedFiles, is_orphan, written_at};
pub use reads::erasable::LATE_US;
pub use reads::lineage::{Cursor, Direction, EdgePage, LineageEdge, LineageNode};
pub use reads::lookups::LookupSource;
pub use reads::manifests::{FoldPlan, ManifestCache, fold_due};
pub use reads::ownership::TenantRecord;
pub use reads::repack_due::{RepackPlan, repack_due};
pub use reads::waits::WaitReason;
pub use reads::work_owners::NodeAssignments;
pub use reads::{BronzeLookup, SilverFile, TableSnapshot};
pub use state::copy::snapshot::{ExportHead, read_head};
pub use state::digests::Digest;
pub use state::journal;
pub use state::pairs::{APPLIED_KEY, MEMBERSHIP_KEY};
pub use state::read_cache::ReadCache;
pub use state::store::{CACHE_BYTES, CatalogStore, Exported};
pub use state::transaction::ApplyError;
pub use state::view::{Read, View};
pub use wording::rejections::Rejection;

#[cfg(test)]
mod tests;
