//! Sends and receives a snapshot in chunks. After any failure, the transfer starts again.

use std::io::{self, SeekFrom};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::fs::File;
use tokio::io::{AsyncReadExt as _, AsyncSeekExt as _, AsyncWriteExt as _};

use super::codec::{self, Call, SnapshotAnswer, SnapshotChunk};
use super::peer::Peer;
use crate::snapshot::SnapshotDir;
use crate::types::{NamedSnapshot, Snapshot, Vote};

const CHUNK_BYTES: u64 = 3 << 20;

/// Sends `snapshot`. Returns the peer's vote once it has installed it or has rejected `vote`.
pub(super) async fn send(
    peer: &Peer,
    vote: Vote,
    snapshot: Snapshot,
    chunk_within: Duration,
) -> io::Result<Vote> {
    // A new name keeps the chunks of an abandoned transfer out of this one.
    let meta = NamedSnapshot::new(snapshot.meta, uuid::Uuid::new_v4().to_string());
    let mut file = snapshot.snapshot;
    let size = file.metadata().await?.len();
    file.rewind().await?;
    let mut offset = 0;
    loop {
        let end = size.min(offset + CHUNK_BYTES);
        let mut data = vec![0; (end - offset) as usize];
        file.read_exact(&mut data).await?;
        let done = end == size;
        let chunk = SnapshotChunk { vote, meta: meta.clone(), offset, done, data: data.into() };
        let answer: SnapshotAnswer = peer
            .call(Call::Snapshot, codec::encode_snapshot(&chunk), chunk_within)
            .await
            .map_err(io::Error::other)?;
        if done || answer.vote > vote {
            return Ok(answer.vote);
        }
        offset = end;
    }
}

/// A partly received snapshot.
struct Partial {
    vote: Vote,
    name: String,
    file: File,
    bytes: u64,
}

/// Collects the chunks of one snapshot at a time.
pub(super) struct Receiver {
    snapshots: Arc<SnapshotDir>,
    partial: Mutex<Option<Partial>>,
}

impl Receiver {
    pub(super) fn new(snapshots: Arc<SnapshotDir>) -> Self {
        Self { snapshots, partial: Mutex::default() }
    }

    /// Stores a chunk and returns the snapshot if it is complete. A sender may repeat a chunk.
    pub(super) async fn receive(&self, chunk: SnapshotChunk) -> io::Result<Option<Snapshot>> {
        // Taking the file discards it if this call is cancelled halfway through a write.
        let mut partial = match chunk.offset {
            0 => self.begin(&chunk).await?,
            _ => self
                .partial
                .lock()
                .take_if(|p| {
                    (p.vote, &p.name) == (chunk.vote, &chunk.meta.snapshot_id)
                        && chunk.offset <= p.bytes
                })
                .ok_or_else(|| io::Error::other("the snapshot's earlier chunks are missing"))?,
        };
        partial.file.seek(SeekFrom::Start(chunk.offset)).await?;
        partial.file.write_all(&chunk.data).await?;
        partial.file.flush().await?;
        partial.bytes = partial.bytes.max(chunk.offset + chunk.data.len() as u64);
        if chunk.done {
            return Ok(Some(Snapshot { meta: chunk.meta.into(), snapshot: partial.file }));
        }
        *self.partial.lock() = Some(partial);
        Ok(None)
    }

    async fn begin(&self, chunk: &SnapshotChunk) -> io::Result<Partial> {
        self.partial.lock().take();
        let snapshots = Arc::clone(&self.snapshots);
        let file = tokio::task::spawn_blocking(move || snapshots.receive()).await??;
        let name = chunk.meta.snapshot_id.clone();
        Ok(Partial { vote: chunk.vote, name, file: File::from_std(file), bytes: 0 })
    }
}

#[cfg(test)]
mod tests {
    //! Tests of repeated, missing and foreign chunks.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;
    use crate::types::SnapshotMeta;

    fn chunk(name: &str, offset: u64, data: &'static str, done: bool) -> SnapshotChunk {
        let meta = NamedSnapshot::new(SnapshotMeta::default(), name.to_owned());
        SnapshotChunk { vote: Vote::new_committed(1, 1), meta, offset, done, data: data.into() }
    }

    #[tokio::test]
    async fn only_consecutive_chunks_of_one_transfer_make_a_snapshot() {
        let dir = tempfile::tempdir().unwrap();
        let receiver = Receiver::new(Arc::new(SnapshotDir::open(dir.path()).unwrap()));
        assert!(receiver.receive(chunk("a", 2, "cd", true)).await.is_err(), "no first chunk");
        receiver.receive(chunk("a", 0, "an abandoned transfer", false)).await.unwrap();
        receiver.receive(chunk("a", 0, "ab", false)).await.unwrap();
        assert!(receiver.receive(chunk("b", 2, "xx", true)).await.is_err(), "another transfer");
        assert!(receiver.receive(chunk("a", 4, "ef", true)).await.is_err(), "a gap");
        for _ in 0..2 {
            assert!(receiver.receive(chunk("a", 2, "cd", false)).await.unwrap().is_none());
        }
        let mut file = receiver.receive(chunk("a", 4, "ef", true)).await.unwrap().unwrap().snapshot;
        let mut whole = String::new();
        file.rewind().await.unwrap();
        file.read_to_string(&mut whole).await.unwrap();
        assert_eq!(whole, "abcdef");
    }
}
