//! Runs a large merge on several cores and nodes. The table's owner routes rows to one session per
//! key bucket (a range of keys) and commits their outputs together. The catalog does not record key
//! buckets: its `bucket`, with the owner, epoch and watermark, covers the whole table.

mod plan;
mod split;
mod worker;

pub use plan::key_buckets;
pub(super) use split::Sessions;
pub use worker::accept;
