//! The snapshot file format.
//!
//! ```text
//! "LKWSNAP1" | zstd(export) | meta | u64 zstd bytes | u32 meta bytes | sha256 of all before | "LKWSNAPE"
//! ```
//! Integers are big endian, and `meta` is a [`NamedSnapshot`] in MessagePack. It comes last
//! because the position is known only after the export.

use std::fs::File;
use std::io::{self, BufReader, BufWriter, Read, Seek, SeekFrom, Write};
use std::path::Path;

use sha2::{Digest, Sha256};

use crate::codec;
use crate::state::{Applied, ReplicatedState};
use crate::types::{NamedSnapshot, SnapshotMeta};

const MAGIC: &[u8; 8] = b"LKWSNAP1";
const END: &[u8; 8] = b"LKWSNAPE";
const TRAILER_BYTES: u64 = 8 + 4 + 32 + 8;
const MAX_META_BYTES: u32 = 16 << 20;
const COMPRESSION: i32 = 1;

/// Exports `state` into a new file and fsyncs it.
///
/// # Errors
/// If the export or the disk fails.
pub(crate) fn write(path: &Path, state: &dyn ReplicatedState) -> io::Result<SnapshotMeta> {
    let mut out = Hashing {
        inner: BufWriter::with_capacity(1 << 20, File::create(path)?),
        sha: Sha256::new(),
        bytes: 0,
    };
    out.write_all(MAGIC)?;
    let mut zstd = zstd::Encoder::new(&mut out, COMPRESSION)?;
    let applied = state.export(&mut zstd)?;
    zstd.finish()?;
    let body = out.bytes - MAGIC.len() as u64;

    let meta = meta_of(&applied)?;
    let named = NamedSnapshot::new(meta.clone(), name(&meta));
    let meta_bytes = rmp_serde::to_vec_named(&named).map_err(io::Error::other)?;
    out.write_all(&meta_bytes)?;
    out.write_all(&body.to_be_bytes())?;
    out.write_all(&u32::try_from(meta_bytes.len()).map_err(io::Error::other)?.to_be_bytes())?;
    let sum = out.sha.clone().finalize();
    out.write_all(&sum)?;
    out.write_all(END)?;
    out.inner.into_inner().map_err(io::IntoInnerError::into_error)?.sync_all()?;
    Ok(meta)
}

/// Builds the snapshot metadata.
pub(super) fn meta_of(applied: &Applied) -> io::Result<SnapshotMeta> {
    Ok(SnapshotMeta {
        last_log_id: applied.log_id.as_deref().map(codec::decode_log_id).transpose()?,
        last_membership: codec::decode_membership(&applied.membership)?,
    })
}

/// Returns a snapshot's name. It is derived from the position, so equal states share a name.
pub(crate) fn name(meta: &SnapshotMeta) -> String {
    meta.last_log_id.map_or_else(
        || "empty".to_owned(),
        |id| format!("{}-{}-{}", id.leader_id.term, id.leader_id.node_id, id.index),
    )
}

/// Verifies the file's checksum and returns its metadata.
///
/// # Errors
/// Returns `InvalidData` for a corrupt or truncated file, or an I/O error.
pub(crate) fn verify(path: &Path) -> io::Result<SnapshotMeta> {
    let mut file = File::open(path)?;
    let trailer = Trailer::read(&mut file)?;
    file.seek(SeekFrom::Start(0))?;
    let mut sha = Sha256::new();
    let hashed = MAGIC.len() as u64 + trailer.body + u64::from(trailer.meta) + 12;
    let mut rest = BufReader::with_capacity(1 << 20, &file).take(hashed);
    let mut buffer = vec![0; 1 << 16];
    loop {
        let n = rest.read(&mut buffer)?;
        if n == 0 {
            break;
        }
        sha.update(&buffer[..n]);
    }
    if sha.finalize().as_slice() != trailer.sum {
        return Err(corruption_error("its checksum does not match"));
    }
    file.seek(SeekFrom::Start(MAGIC.len() as u64 + trailer.body))?;
    let mut meta = vec![0; trailer.meta as usize];
    file.read_exact(&mut meta)?;
    rmp_serde::from_slice(&meta).map_err(|e| corruption_error(&format!("invalid metadata: {e}")))
}

/// Returns a reader for the exported state.
///
/// # Errors
/// Fails if the file is unreadable or not a snapshot.
pub(crate) fn body(mut file: File) -> io::Result<impl Read> {
    let trailer = Trailer::read(&mut file)?;
    file.seek(SeekFrom::Start(MAGIC.len() as u64))?;
    zstd::Decoder::with_buffer(BufReader::with_capacity(1 << 20, file.take(trailer.body)))
}

/// Verifies a file and imports it into `state`.
///
/// # Errors
/// Fails if reading or importing fails, or the resulting position does not match the metadata.
pub(super) fn load(path: &Path, state: &dyn ReplicatedState) -> io::Result<SnapshotMeta> {
    let meta = verify(path)?;
    state.import(&mut body(File::open(path)?)?)?;
    let now = meta_of(&state.applied()?)?;
    if now != meta {
        return Err(io::Error::other(format!(
            "after importing {}, the state is at {} instead of {}",
            path.display(),
            name(&now),
            name(&meta)
        )));
    }
    Ok(meta)
}

struct Trailer {
    body: u64,
    meta: u32,
    sum: [u8; 32],
}

impl Trailer {
    fn read(file: &mut File) -> io::Result<Self> {
        let total = file.metadata()?.len();
        if total < MAGIC.len() as u64 + TRAILER_BYTES {
            return Err(corruption_error("it is too short"));
        }
        let mut magic = [0; 8];
        file.seek(SeekFrom::Start(0))?;
        file.read_exact(&mut magic)?;
        file.seek(SeekFrom::Start(total - TRAILER_BYTES))?;
        let mut body = [0; 8];
        let mut meta = [0; 4];
        let mut sum = [0; 32];
        let mut end = [0; 8];
        file.read_exact(&mut body)?;
        file.read_exact(&mut meta)?;
        file.read_exact(&mut sum)?;
        file.read_exact(&mut end)?;
        let trailer = Self { body: u64::from_be_bytes(body), meta: u32::from_be_bytes(meta), sum };
        if &magic != MAGIC || &end != END {
            return Err(corruption_error("invalid magic bytes"));
        }
        let expected =
            trailer.body.checked_add(u64::from(trailer.meta) + MAGIC.len() as u64 + TRAILER_BYTES);
        if trailer.meta > MAX_META_BYTES || expected != Some(total) {
            return Err(corruption_error("section lengths do not match the file size"));
        }
        Ok(trailer)
    }
}

fn corruption_error(why: &str) -> io::Error {
    io::Error::new(io::ErrorKind::InvalidData, format!("damaged snapshot: {why}"))
}

struct Hashing<W> {
    inner: W,
    sha: Sha256,
    bytes: u64,
}

impl<W: Write> Write for Hashing<W> {
    fn write(&mut self, data: &[u8]) -> io::Result<usize> {
        let n = self.inner.write(data)?;
        self.sha.update(&data[..n]);
        self.bytes += n as u64;
        Ok(n)
    }

    fn flush(&mut self) -> io::Result<()> {
        self.inner.flush()
    }
}
