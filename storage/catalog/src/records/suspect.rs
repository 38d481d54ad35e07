//! Inputs that a node was decoding when it crashed.

use lakewright_proto::ShardId;
use serde::{Deserialize, Serialize};
use uuid::Uuid;

/// The number of crashes after which an input is no longer decoded.
pub const SET_ASIDE_AFTER: usize = 2;

/// Something that a node decodes.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum SourceInput {
    /// A file, by a hash of its name and version.
    File(u64),
    /// A batch of a shard.
    Records {
        /// The shard.
        shard: ShardId,
        /// The first offset.
        from: u64,
        /// The offset after the batch.
        until: u64,
    },
}

impl SourceInput {
    /// Returns whether decoding `other` may repeat a crash of this input. A shard cuts its batches
    /// differently after a restart, so that holds until it has passed this one.
    pub fn covers(self, other: Self) -> bool {
        match (self, other) {
            (
                Self::Records { shard, until, .. },
                Self::Records { shard: other_shard, from, .. },
            ) => shard == other_shard && from < until,
            _ => self == other,
        }
    }
}

/// An input and the crashes that occurred while it was decoded.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Suspect {
    /// The input.
    pub input: SourceInput,
    /// The processes that crashed.
    pub crashes: Vec<Uuid>,
}
