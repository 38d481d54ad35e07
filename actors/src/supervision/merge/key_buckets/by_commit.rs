//! Gives each commit of an append to one key bucket. Its rows then stay together, on the node that
//! validated them.

use lakewright_proto::NodeId;
use lakewright_storage::silver::key_buckets::{Division, KeyStretch};

use crate::handover::held::Shape;

/// The keys of a smaller commit may ascend by chance, and a commit that overlaps it ends the merge.
const MIN_FIRST_ROWS: u64 = 4_096;

/// Chooses how to divide the merge that starts with these rows.
pub(super) fn division(first: Shape) -> Division {
    match first.keys {
        Some(keys) if keys.rows >= MIN_FIRST_ROWS => Division::ByCommit,
        _ => Division::ById,
    }
}

/// The commits that the key buckets of one merge have taken.
pub(super) struct Assignments {
    stretches: Vec<KeyStretch>,
    /// The node of each key bucket, and its rows so far.
    buckets: Vec<(NodeId, u64)>,
}

impl Assignments {
    pub fn new(nodes: &[NodeId]) -> Self {
        Self { stretches: Vec::new(), buckets: nodes.iter().map(|node| (*node, 0)).collect() }
    }

    /// Returns whether some rows can share no key with the earlier ones.
    pub fn accepts(&self, rows: Shape) -> bool {
        rows.keys.is_some_and(|keys| self.stretches.iter().all(|other| !other.overlaps(keys)))
    }

    /// Returns the key bucket for rows that are on the node `holder`, if it accepts them.
    pub fn assign(&mut self, rows: Shape, holder: NodeId) -> Option<usize> {
        let keys = rows.keys.filter(|_| self.accepts(rows))?;
        let buckets = self.buckets.iter_mut().enumerate();
        let (number, (_, taken)) =
            buckets.min_by_key(|(_, (node, taken))| (*node != holder, *taken))?;
        *taken += keys.rows;
        self.stretches.push(keys);
        Some(number)
    }

    pub fn most_rows(&self) -> u64 {
        self.buckets.iter().map(|(_, rows)| *rows).max().unwrap_or(0)
    }
}
