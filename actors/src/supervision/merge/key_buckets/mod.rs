//! Runs a large merge on several cores and nodes, with one session per key bucket: a range of IDs,
//! or some whole commits whose keys ascend. The table's owner commits their outputs together. The
//! catalog does not record key buckets: its `bucket`, with the owner, epoch and watermark, covers
//! the whole table.

mod by_commit;
mod plan;
mod sessions;
mod worker;

pub use plan::key_buckets;
pub(super) use sessions::Sessions;
pub(crate) use worker::serve;
pub(super) use worker::while_owned;
