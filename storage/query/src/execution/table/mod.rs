//! Scans of stored tables, with file pruning, deletion vectors and caches.
//!
//! The **owner** of cached data is its tenant, together with the tenant's erasure generation when
//! the data was read. An erasure therefore makes the earlier data obsolete.

pub(crate) mod columns;
pub(crate) mod deletes;
pub(crate) mod disk_cache;
pub(crate) mod footers;
mod lists;
mod owner;
pub(crate) mod prune;
mod read_ahead;
pub(crate) mod readers;
mod row_selection;
pub(crate) mod scan;
pub(crate) mod snapshots;
pub(crate) mod source;
