//! The key index of a bucket, which maps a key to its row, version and content hash.
//!
//! A **key** here is a row's ID, and a **run** is one file of the index, not a connector's run. A
//! **tombstone** is the entry of a deleted key. An **ordinal** is a number derived from a source
//! key, whose range in a run lets lookups skip that run.
//!
//! It is a log-structured merge tree of immutable runs in the object store. Runs with the
//! same `level_order` share no key and form a layer. A newer layer hides the entries of
//! older ones. Each commit adds a layer, and background merges combine layers of similar size.
//!
//! Sorted runs are written in format `v2`. Merges convert the stored runs of format `v1`. Large
//! appends write `range` runs instead, which are ordered by source key.

mod cache;
mod entry;
mod id;
mod key_parts;
mod layer;
mod lookup;
mod merge;
mod names;
mod ordinals;
mod plan;
mod range;
mod reader;
mod scan;
mod v1;
mod v2;

pub use cache::BlockCache;
pub use entry::{ENTRY_BYTES, Entry, Key, State};
pub use id::{ID_NAMESPACE, record_id};
pub(crate) use key_parts::KeyParts;
pub use layer::{IndexTarget, LayerWriter};
pub use lookup::KeyIndex;
pub use merge::{add_partial_run, add_run, run_merge, settle};
pub(crate) use names::Series;
pub use names::{Name, NameColumns, Names};
pub use ordinals::Ordinals;
pub use plan::{MergePlan, is_backlogged, plan_merge};
pub(crate) use range::block::RangeRow;
pub(crate) use range::writer::RangeWriter;
pub use reader::RunReader;
pub use scan::{Merged, scan_all};

#[cfg(test)]
mod tests;
