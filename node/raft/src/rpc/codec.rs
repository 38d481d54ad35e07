//! Encodes Raft RPCs as a length, a MessagePack header, and then log entries or a snapshot chunk.

use std::io;

use bytes::{Buf, BufMut, Bytes, BytesMut};
use openraft::raft::{AppendEntriesRequest, InstallSnapshotRequest};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::codec;
use crate::types::{Entry, LogId, SnapshotMeta, TypeConfig, Vote};

/// The kind of a Raft RPC.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Call {
    /// Entries for the follower's log, or a heartbeat.
    Append,
    /// A vote request.
    Vote,
    /// A snapshot chunk.
    Snapshot,
    /// A request to start an election, for leadership transfer.
    Elect,
}

#[derive(Serialize, Deserialize)]
struct AppendHead {
    vote: Vote,
    previous: Option<LogId>,
    committed: Option<LogId>,
    entries: u32,
}

#[derive(Serialize, Deserialize)]
struct SnapshotHead {
    vote: Vote,
    meta: SnapshotMeta,
    offset: u64,
    done: bool,
}

/// Encodes entries for a follower.
pub(crate) fn encode_append(rpc: &AppendEntriesRequest<TypeConfig>) -> io::Result<Bytes> {
    let head = AppendHead {
        vote: rpc.vote,
        previous: rpc.prev_log_id,
        committed: rpc.leader_commit,
        entries: length(rpc.entries.len())?,
    };
    let mut out = framed(&head)?;
    for entry in &rpc.entries {
        let payload = codec::encode_payload(&entry.payload)?;
        out.put_slice(&codec::encode_log_id(&entry.log_id));
        out.put_u32(length(payload.len())?);
        out.put_slice(&payload);
    }
    Ok(out.freeze())
}

/// Decodes the output of [`encode_append`].
pub(crate) fn decode_append(mut bytes: Bytes) -> io::Result<AppendEntriesRequest<TypeConfig>> {
    let head: AppendHead = take_head(&mut bytes)?;
    let mut entries = Vec::new();
    for _ in 0..head.entries {
        let log_id = codec::decode_log_id(&take(&mut bytes, codec::LOG_ID_BYTES)?)?;
        let size = take(&mut bytes, 4)?.get_u32() as usize;
        let payload = codec::decode_payload(&take(&mut bytes, size)?)?;
        entries.push(Entry { log_id, payload });
    }
    Ok(AppendEntriesRequest {
        vote: head.vote,
        prev_log_id: head.previous,
        leader_commit: head.committed,
        entries,
    })
}

/// Encodes a snapshot chunk.
pub(crate) fn encode_snapshot(rpc: &InstallSnapshotRequest<TypeConfig>) -> io::Result<Bytes> {
    let head =
        SnapshotHead { vote: rpc.vote, meta: rpc.meta.clone(), offset: rpc.offset, done: rpc.done };
    let mut out = framed(&head)?;
    out.put_slice(&rpc.data);
    Ok(out.freeze())
}

/// Decodes the output of [`encode_snapshot`].
pub(crate) fn decode_snapshot(mut bytes: Bytes) -> io::Result<InstallSnapshotRequest<TypeConfig>> {
    let head: SnapshotHead = take_head(&mut bytes)?;
    Ok(InstallSnapshotRequest {
        vote: head.vote,
        meta: head.meta,
        offset: head.offset,
        data: bytes.to_vec(),
        done: head.done,
    })
}

/// Encodes a small message.
pub(crate) fn encode(message: &impl Serialize) -> io::Result<Bytes> {
    rmp_serde::to_vec_named(message).map(Bytes::from).map_err(io::Error::other)
}

/// Decodes the output of [`encode`].
pub(crate) fn decode<T: DeserializeOwned>(bytes: &[u8]) -> io::Result<T> {
    rmp_serde::from_slice(bytes).map_err(|e| io::Error::new(io::ErrorKind::InvalidData, e))
}

fn framed(head: &impl Serialize) -> io::Result<BytesMut> {
    let head = encode(head)?;
    let mut out = BytesMut::with_capacity(head.len() + 4);
    out.put_u32(length(head.len())?);
    out.put_slice(&head);
    Ok(out)
}

fn take_head<T: DeserializeOwned>(bytes: &mut Bytes) -> io::Result<T> {
    let size = take(bytes, 4)?.get_u32() as usize;
    decode(&take(bytes, size)?)
}

fn take(bytes: &mut Bytes, count: usize) -> io::Result<Bytes> {
    if bytes.len() < count {
        let message =
            format!("truncated Raft message: {} bytes remain, expected {count}", bytes.len());
        return Err(io::Error::new(io::ErrorKind::InvalidData, message));
    }
    Ok(bytes.split_to(count))
}

fn length(n: usize) -> io::Result<u32> {
    u32::try_from(n).map_err(|_| {
        io::Error::new(io::ErrorKind::InvalidData, format!("{n} does not fit a length field"))
    })
}

#[cfg(test)]
mod tests {
    //! Tests of RPC encoding.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use openraft::CommittedLeaderId;

    use super::*;
    use crate::types::{EntryPayload, Proposal, StoredMembership};

    fn at(index: u64) -> LogId {
        LogId::new(CommittedLeaderId::new(7, 2), index)
    }

    fn append() -> AppendEntriesRequest<TypeConfig> {
        let proposal = Proposal { commands: vec![vec![1, 2, 3], vec![]], proposed_at_us: 5 };
        let entries = vec![
            Entry { log_id: at(4), payload: EntryPayload::Blank },
            Entry { log_id: at(5), payload: EntryPayload::Normal(proposal) },
        ];
        AppendEntriesRequest {
            vote: Vote::new_committed(7, 2),
            prev_log_id: Some(at(3)),
            leader_commit: None,
            entries,
        }
    }

    #[test]
    fn entries_round_trip() {
        let sent = append();
        let got = decode_append(encode_append(&sent).unwrap()).unwrap();
        assert_eq!(
            (got.vote, got.prev_log_id, got.leader_commit),
            (sent.vote, sent.prev_log_id, sent.leader_commit)
        );
        assert_eq!(got.entries, sent.entries);
    }

    #[test]
    fn snapshot_chunk_round_trips() {
        let meta = SnapshotMeta {
            last_log_id: Some(at(9)),
            last_membership: StoredMembership::default(),
            snapshot_id: "s".into(),
        };
        let sent = InstallSnapshotRequest {
            vote: Vote::new(7, 2),
            meta,
            offset: 1 << 40,
            data: vec![0, 255, 7],
            done: true,
        };
        let got = decode_snapshot(encode_snapshot(&sent).unwrap()).unwrap();
        assert_eq!(
            (got.vote, got.meta, got.offset, got.data, got.done),
            (sent.vote, sent.meta, sent.offset, sent.data, sent.done)
        );
    }

    #[test]
    fn truncated_message_is_rejected() {
        let whole = encode_append(&append()).unwrap();
        for end in 0..whole.len() {
            assert!(decode_append(whole.slice(..end)).is_err(), "{end}");
        }
    }
}
