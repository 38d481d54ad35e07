//! Orders the records of files that arrived after later ones.
//!
//! No version could do this: the files before and after a late one can have the same scan number,
//! and any of them can be undone.

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_proto::{CommitSeq, RecordAddress, ShardId};

use crate::error::Result;
use crate::table::{OffsetSet, RecordSet};

/// Returns a table's late records, at least up to a commit.
pub type LateLookup = Arc<dyn Fn(CommitSeq) -> Result<Arc<LateRecords>> + Send + Sync>;

struct LateRange {
    end: u64,
    yields_to: Arc<RecordSet>,
}

/// Ranges of late records, by their first address.
#[derive(Default)]
pub struct LateRecords(BTreeMap<(ShardId, u64), LateRange>);

impl LateRecords {
    /// Adds the records of a file, with those that they never overwrite.
    pub fn insert(&mut self, shard: ShardId, offsets: &OffsetSet, yields_to: RecordSet) {
        let yields_to = Arc::new(yields_to);
        for range in offsets.ranges() {
            let late = LateRange { end: range.end, yields_to: Arc::clone(&yields_to) };
            self.0.insert((shard, range.start), late);
        }
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    fn yields(&self, address: RecordAddress, other: RecordAddress) -> bool {
        let last = self.0.range((address.shard, 0)..=(address.shard, address.offset)).next_back();
        last.is_some_and(|(_, late)| address.offset < late.end && late.yields_to.contains(other))
    }

    /// Returns whether one record is earlier than another, if their files decide that.
    pub(crate) fn precedes(&self, new: RecordAddress, old: RecordAddress) -> Option<bool> {
        let is_earlier = self.yields(new, old);
        (is_earlier != self.yields(old, new)).then_some(is_earlier)
    }
}
