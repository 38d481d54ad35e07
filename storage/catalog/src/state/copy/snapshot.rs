//! Exports and imports the state as a stream of key-value pairs.

use std::io::{Read as IoRead, Write};

use lakewright_storage::error::{Result, StorageError};

use crate::keyspace::{Cluster, KeySpace as _};
use crate::records::ClusterRecord;
use crate::state::pairs::{CLOCK_KEY, Pair};
use crate::state::store::{CatalogStore, Exported, decode_clock, whole};

/// `LWCS`, then the stream's format.
const MAGIC: &[u8; 5] = b"LWCS\x01";
/// Pairs copied per lock acquisition, which blocks `apply` for a few milliseconds at most.
const CHUNK: usize = 2_000;
/// Approximate bytes read per lock acquisition.
const CHUNK_BYTES: usize = 1 << 20;
/// Maximum key or value length. Anything longer is treated as corrupt.
const MAX_PIECE: u32 = 1 << 20;

impl CatalogStore {
    /// Writes a consistent snapshot and returns its Raft metadata. The stream ends with the pair
    /// count and a CRC-32 of all preceding bytes.
    pub fn export(&self, out: &mut dyn Write) -> Result<Exported> {
        let exported = self.begin_export()?;
        let written = self.export_pairs(out);
        self.end_export();
        written.map(|()| exported)
    }

    fn export_pairs(&self, out: &mut dyn Write) -> Result<()> {
        let io = |e| StorageError::io("writing a catalog snapshot", e);
        let mut crc = crc32fast::Hasher::new();
        let mut buffer = MAGIC.to_vec();
        let mut count = 0u64;
        loop {
            let (pairs, complete) = self.export_chunk(CHUNK, CHUNK_BYTES)?;
            for (key, value) in &pairs {
                buffer.extend_from_slice(&(key.len() as u32).to_be_bytes());
                buffer.extend_from_slice(&(value.len() as u32).to_be_bytes());
                buffer.extend_from_slice(key);
                buffer.extend_from_slice(value);
                count += 1;
            }
            if complete {
                buffer.extend_from_slice(&u32::MAX.to_be_bytes());
                buffer.extend_from_slice(&count.to_be_bytes());
            }
            crc.update(&buffer);
            out.write_all(&buffer).map_err(io)?;
            buffer.clear();
            if complete {
                return out.write_all(&crc.finalize().to_be_bytes()).map_err(io);
            }
        }
    }

    /// Replaces the state with a snapshot. Do not use the state after an error. Unless only the
    /// level check failed, it rejects writes and is not marked clean.
    pub fn import(&self, from: &mut dyn IoRead) -> Result<()> {
        self.replace_all(Pairs::begin(from)?)?;
        self.check_level()
    }
}

/// A snapshot's metadata.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExportHead {
    /// The time of its newest command, microseconds since 1970, catalog time.
    pub time: i64,
    /// Its catalog version.
    pub version: u64,
    /// The cluster that it belongs to.
    pub cluster: ClusterRecord,
}

/// Reads a snapshot's metadata without verifying the rest.
pub fn read_head(from: &mut dyn IoRead) -> Result<ExportHead> {
    let mut clock = (0, 0);
    for pair in Pairs::begin(from)? {
        let (key, value) = pair?;
        if key == CLOCK_KEY {
            clock = decode_clock(&value)?;
        }
        if key == Cluster::key(&String::new()) {
            return Ok(ExportHead {
                time: clock.0,
                version: clock.1,
                cluster: Cluster::decode(whole(&value)?)?,
            });
        }
        if key.first().is_some_and(|space| *space > Cluster::PREFIX) {
            break;
        }
    }
    Err(StorageError::corrupt("a catalog snapshot", "it has no cluster record"))
}

fn damaged(e: std::io::Error) -> StorageError {
    StorageError::corrupt("a catalog snapshot", format!("read failed: {e}"))
}

struct Pairs<'a> {
    from: &'a mut dyn IoRead,
    crc: crc32fast::Hasher,
    count: u64,
    /// The previous key, to verify the order.
    last: Vec<u8>,
    ended: bool,
}

impl<'a> Pairs<'a> {
    fn begin(from: &'a mut dyn IoRead) -> Result<Self> {
        let mut magic = [0u8; 5];
        from.read_exact(&mut magic).map_err(damaged)?;
        if &magic != MAGIC {
            return Err(StorageError::corrupt("a catalog snapshot", "invalid header"));
        }
        let mut crc = crc32fast::Hasher::new();
        crc.update(&magic);
        Ok(Self { from, crc, count: 0, last: Vec::new(), ended: false })
    }

    fn fill(&mut self, bytes: &mut [u8]) -> Result<()> {
        self.from.read_exact(bytes).map_err(damaged)?;
        self.crc.update(bytes);
        Ok(())
    }

    fn read(&mut self) -> Result<Option<Pair>> {
        let mut word = [0u8; 4];
        self.fill(&mut word)?;
        let key_len = u32::from_be_bytes(word);
        if key_len == u32::MAX {
            return self.end().map(|()| None);
        }
        self.fill(&mut word)?;
        let value_len = u32::from_be_bytes(word);
        if key_len > MAX_PIECE || value_len > MAX_PIECE {
            return Err(StorageError::corrupt(
                "a catalog snapshot",
                "a key or value exceeds the size limit",
            ));
        }
        let mut key = vec![0; key_len as usize];
        self.fill(&mut key)?;
        let mut value = vec![0; value_len as usize];
        self.fill(&mut value)?;
        if key <= self.last {
            return Err(StorageError::corrupt("a catalog snapshot", "its keys are not sorted"));
        }
        self.last.clone_from(&key);
        self.count += 1;
        Ok(Some((key, value)))
    }

    fn end(&mut self) -> Result<()> {
        let mut count = [0u8; 8];
        self.fill(&mut count)?;
        if u64::from_be_bytes(count) != self.count {
            return Err(StorageError::corrupt(
                "a catalog snapshot",
                "the entry count does not match",
            ));
        }
        let expected = self.crc.clone().finalize();
        let mut crc = [0u8; 4];
        self.from.read_exact(&mut crc).map_err(damaged)?;
        if u32::from_be_bytes(crc) != expected {
            return Err(StorageError::corrupt("a catalog snapshot", "its checksum does not match"));
        }
        self.ended = true;
        Ok(())
    }
}

impl Iterator for Pairs<'_> {
    type Item = Result<Pair>;

    fn next(&mut self) -> Option<Self::Item> {
        if self.ended {
            return None;
        }
        self.read().transpose()
    }
}
