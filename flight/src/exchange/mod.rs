//! Batches between nodes: rows that one node checked go to the node that merges their table, over
//! DoPut.
//!
//! One stream a parcel, all of them on one connection a peer. It begins with a [`Label`]. The rows
//! follow once the receiver has credit for them, so that none fill the connection while they wait,
//! and travel while the sender's Bronze commit is made. The end is that commit's number; a stream
//! that ends without it is thrown away. What waits holds the sender's credit: shards read no faster
//! than the merge goes, wherever it is. Nothing depends on a parcel: what is not there when the
//! merge wants it is read from Bronze and checked again, at the cost of taking it in a second time.
//! A parcel whose connection breaks is sent again while the merge has not gone past it; one that
//! arrives twice is taken once.

mod budget;
mod columns;
mod receive;
pub(crate) mod resend;
mod send;

use lakewright_proto::{CommitSeq, ShardId, TableId, TenantId};
use serde::{Deserialize, Serialize};

pub(crate) use budget::row_bytes;
pub use receive::ExchangeService;
pub use send::{FlightHandover, Ways};

/// What a parcel holds.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Label {
    tenant: TenantId,
    table: TableId,
    shard: ShardId,
    first_offset: u64,
    bytes: u64,
    /// The number of its commit, if that is known already: it was sent before, and the merge may
    /// have gone past it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    seq: Option<CommitSeq>,
}

/// What a parcel has beside Arrow's messages; it stands in the metadata of messages without a
/// header.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
enum Beside {
    /// The body is a page of payloads, of so many values and bytes without compression. It belongs
    /// to the `batch`th batch that lacks them.
    Payload { batch: u32, rows: u32, plain: u64 },
    /// The end: the parcel's commit is made.
    Committed { seq: CommitSeq },
}

/// What the receiver says of a parcel: whether its rows may come, and then that they have.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
enum Answer {
    /// There is a place for the rows.
    Come,
    /// The merge finds them.
    Taken,
    /// There was no credit for them in time, another node merges the table, or its merge does not
    /// lack them.
    Refused,
}

#[cfg(test)]
mod tests;
