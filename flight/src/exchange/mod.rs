//! Transfers validated rows over DoPut to the node that merges their table.
//!
//! Each transfer is one stream on a shared connection per peer and starts with a [`TransferHeader`]. Rows
//! are sent only after the receiver has credit, so waiting transfers do not block the connection.
//! They are sent during the sender's Bronze commit. The last message is the commit number; a stream
//! without it is discarded. Waiting transfers hold the sender's credit, which applies backpressure
//! to its shards.
//!
//! Transfers are only an optimization: the merge reads and validates missing rows again from
//! Bronze. After a connection failure, a transfer is retried unless the merge has passed its
//! commit. Duplicates are ignored.
//!
//! Large inputs and merges are divided into `tasks` instead.

mod budget;
mod channels;
mod receive;
pub(crate) mod resend;
mod send;
mod tasks;

use lakewright_actors::handover::columns;
use lakewright_proto::{CommitSeq, ShardId, TableId, TenantId};
use serde::{Deserialize, Serialize};

pub(crate) use budget::row_bytes;
pub use channels::PeerChannels;
pub use receive::ExchangeService;
pub use send::FlightHandover;

/// The size limit of a message from another node.
const MAX_MESSAGE: usize = 64 << 20;

/// The header of a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct TransferHeader {
    tenant: TenantId,
    table: TableId,
    shard: ShardId,
    first_offset: u64,
    bytes: u64,
    /// The commit number, if known on a retry. The merge may already have passed it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    seq: Option<CommitSeq>,
}

/// The metadata of a frame that has no Arrow header.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
enum FrameMetadata {
    /// The body is a payload page of `rows` values and `plain` uncompressed bytes. `batch` indexes
    /// the batches whose payloads were stripped.
    Payload { batch: u32, rows: u32, plain: u64 },
    /// The final frame, sent after the Bronze commit.
    Committed { seq: CommitSeq },
}

/// The receiver's response to a transfer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum TransferResponse {
    /// Credit is reserved and the rows can be sent.
    Come,
    /// The rows are available to the merge.
    Taken,
    /// Waiting for credit timed out, another node merges the table, or the rows are not needed.
    Refused,
}

#[cfg(test)]
mod tests;
