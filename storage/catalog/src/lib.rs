//! The catalog holds the desired and committed state. Commands pass through the log, only `apply`
//! changes the state, and reads use typed key spaces in a consistent view.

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
