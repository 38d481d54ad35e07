//! Upserts into Silver. Files are immutable, deletion vectors mark replaced rows, and the key index
//! locates each key's row. Regardless of batching, the result equals applying the records one at a
//! time in order.
//!
//! A **delta** is the atomic change that one merge or compaction makes to a bucket's files,
//! deletion vectors and key index. A **session** is a merge in progress. A row is **live** unless a
//! deletion vector marks it. An **absence marker** is a record which says that the source no longer
//! has a key.
//!
//! - [`merge`]: applies batches and produces a delta. `key_state` holds the upsert decision.
//! - [`key_buckets`]: splits a merge into sessions that can run in parallel.
//! - [`compact`]: combines small files.
//! - [`read`]: reads rows from files.
//! - [`lookups`]: fills columns from other tables.
//! - [`rebuild`]: rebuilds a table from Bronze and compares it with the live table.
//!
//! Encoded data is reused. Bronze and Silver share compressed payload pages; a record with no
//! Silver row is stored as a deleted row until the next compaction. Change files reuse the columns
//! of new Silver files and hide rows replaced within the merge (`DataFile.hidden`).

pub mod compact;
pub mod key_buckets;
pub(crate) mod lookups;
pub mod merge;
mod read;
pub mod rebuild;

pub use lookups::Lookups;
pub use lookups::copies::Copies;
pub use merge::batch::{COLUMN_NAME_SEPARATOR, MergeBatch, PackedPayload};
pub use merge::context::{HashesAlike, MIN_RANGE_ROWS, SilverContext};
pub use merge::late::{LateLookup, LateRecords};
pub use merge::live_keys::live_keys;
pub use merge::session::MergeSession;
pub use merge::session::lists::{HEAD_ORIGIN, ListHead, element_key, parent_key};
pub use merge::session::versions::NO_VERSION;
pub use read::{current_rows, live_rows, rows_at, rows_between};
pub use rebuild::conformance::conform;

#[cfg(test)]
mod tests;
