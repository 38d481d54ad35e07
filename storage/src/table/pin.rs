//! Tracks the versions of key indexes that this process reads, so that their runs are kept.

use std::collections::BTreeSet;
use std::sync::{Arc, Weak};

use lakewright_proto::TableId;
use parking_lot::Mutex;

/// A table and the catalog version at which its key index is read.
pub type IndexVersion = (TableId, u64);

/// Keeps the runs of one index version until the last clone is dropped. The default keeps nothing.
#[derive(Clone, Debug, Default)]
pub struct IndexPin {
    _held: Option<Arc<IndexVersion>>,
}

/// A pin is not part of the value that holds it.
impl PartialEq for IndexPin {
    fn eq(&self, _: &Self) -> bool {
        true
    }
}

impl Eq for IndexPin {}

/// The pins of one process.
#[derive(Default)]
pub struct IndexPins(Mutex<Vec<Weak<IndexVersion>>>);

impl IndexPins {
    /// Pins a version. Hold the catalog view of that version during the call.
    pub fn pin(&self, table: TableId, version: u64) -> IndexPin {
        let pinned = Arc::new((table, version));
        let mut all = self.0.lock();
        if all.len() == all.capacity() {
            all.retain(|pin| pin.strong_count() > 0);
        }
        all.push(Arc::downgrade(&pinned));
        IndexPin { _held: Some(pinned) }
    }

    /// Returns the pinned versions.
    pub fn held(&self) -> BTreeSet<IndexVersion> {
        self.0.lock().iter().filter_map(Weak::upgrade).map(|pin| *pin).collect()
    }
}
