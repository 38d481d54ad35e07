//! Blocking reads of a local file or object, and classification of read errors.

use std::collections::{HashMap, VecDeque};
use std::fs::File;
use std::io::{self, Read};
use std::os::unix::fs::FileExt;
use std::sync::Arc;
use std::time::UNIX_EPOCH;

use bytes::Bytes;
use lakewright_connector::wording::s3_reason;
use lakewright_proto::{Advise as _, Message, Step};
use lakewright_storage::StorageError;
use lakewright_storage::object::Store;
use object_store::path::Path;
use object_store::{GetOptions, ObjectStore};
use parking_lot::Mutex;
use parquet::errors::{ParquetError, Result as ParquetResult};
use parquet::file::reader::{ChunkReader, Length};
use tokio::runtime::Handle;
use xxhash_rust::xxh3::xxh3_64;

use super::file::{FileInfo, Root, file_info};
use super::hash::RunningHash;
use super::local::CheckedPath;
use crate::common::clock;
use crate::common::text::{BAD_ENCODING, InvalidText, REMEDY};

/// Bytes fetched from an object store in one request.
const FETCH: usize = 4 << 20;
/// The block cache of one open file, in bytes.
const CACHE_BYTES: usize = 32 << 20;
/// The prefix length fingerprinted to verify an append to a local file. Objects use `FETCH`.
const WHOLE: u64 = 16 << 20;
/// How much of a file's beginning and end is fingerprinted.
pub const FINGERPRINT_BYTES: u64 = 4096;

/// The notice kind for a file with no readable records.
pub const FILE_SKIPPED: &str = "file_skipped";
/// The notice kind for a file that cannot be accessed.
pub const FILE_UNREADABLE: &str = "file_unreadable";
/// The notice kind for a file that exceeds a limit.
pub const LIMIT_EXCEEDED: &str = "file_limit_exceeded";

/// Maximum columns in a file, as in Excel.
const MAX_COLUMNS: usize = 16_384;
/// Compressed data may expand to this size or by this factor, whichever is greater.
const FREE_EXPANSION: u64 = 256 << 20;
const MAX_RATIO: u64 = 500;

/// Returns the maximum decompressed size of `packed` bytes.
pub fn expansion_limit(packed: u64) -> u64 {
    packed.saturating_mul(MAX_RATIO).max(FREE_EXPANSION)
}

/// Returns the most bytes that [`SourceFile::whole`] covers.
pub fn whole_limit(is_remote: bool) -> u64 {
    if is_remote { FETCH as u64 } else { WHOLE }
}

/// Describes data that exceeds [`expansion_limit`].
pub fn expansion_message() -> String {
    format!("the data expands beyond the limit of {MAX_RATIO} times its size; decompress it first")
}

/// Refuses a table with too many columns.
pub fn check_columns(columns: usize) -> Result<(), FileError> {
    if columns <= MAX_COLUMNS {
        return Ok(());
    }
    Err(FileError::beyond_limit(format!(
        "the table has {columns} columns and the limit is {MAX_COLUMNS}; export fewer columns"
    )))
}

/// An error while reading a file.
#[derive(Debug)]
pub enum FileError {
    /// The file was deleted.
    Deleted,
    /// The file changed and must be reopened.
    Changed,
    /// A transient error unrelated to the file's content.
    Transient(String),
    /// The file is unusable until it changes. Holds the notice kind and message.
    Bad(&'static str, String),
}

/// Ends the report of a [`FileError::Bad`] with the option that lets the file be read, if there is one.
pub fn with_remedy(kind: &str, report: String) -> Message {
    match kind {
        BAD_ENCODING => {
            report.advise(" with {} (for a connector, in `encoding`)", [Step::ChooseEncoding])
        }
        "bad_total" => report.advise(
            "; choose {} or {} (for a connector, in `total_row`)",
            [Step::SkipTotalRow, Step::KeepTotalRow],
        ),
        "bad_binary" => {
            report.advise("; use `load {}` or the connector's `binary_hex`", [Step::BinaryHex])
        }
        _ => report.into(),
    }
}

/// Distinguishes disk and network errors from decoder errors.
#[derive(Debug)]
struct Raw(io::Error);

impl std::fmt::Display for Raw {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

impl std::error::Error for Raw {}

fn raw(e: io::Error) -> io::Error {
    io::Error::other(Raw(e))
}

fn classify_io_error(e: &io::Error) -> FileError {
    if let Some(damage @ StorageError::Corrupt { .. }) = StorageError::find(e) {
        return FileError::Bad(FILE_UNREADABLE, damage.to_string());
    }
    match e.kind() {
        io::ErrorKind::NotFound => FileError::Deleted,
        io::ErrorKind::StaleNetworkFileHandle => FileError::Changed,
        io::ErrorKind::PermissionDenied => {
            FileError::Bad(FILE_UNREADABLE, format!("access denied: {e}"))
        }
        _ => FileError::Transient(e.to_string()),
    }
}

impl From<io::Error> for FileError {
    fn from(e: io::Error) -> Self {
        Self::of(&e)
    }
}

impl FileError {
    /// Creates the error for a file that exceeds a limit.
    pub fn beyond_limit(why: String) -> Self {
        Self::Bad(LIMIT_EXCEEDED, why)
    }

    /// Classifies an error from a decoder or the underlying reader.
    pub fn of(e: &io::Error) -> Self {
        if let Some(invalid) = InvalidText::of(e) {
            return Self::Bad(BAD_ENCODING, format!("{invalid}; {REMEDY}"));
        }
        match e.get_ref().and_then(|inner| inner.downcast_ref::<Raw>()) {
            Some(Raw(inner)) => classify_io_error(inner),
            None if e.kind() == io::ErrorKind::FileTooLarge => Self::beyond_limit(e.to_string()),
            None => Self::Bad(
                "bad_compression",
                if e.kind() == io::ErrorKind::UnexpectedEof {
                    "the file is truncated; export or copy it again".to_owned()
                } else {
                    e.to_string()
                },
            ),
        }
    }

    /// Classifies an error from the Parquet reader.
    pub fn from_parquet(e: &ParquetError) -> Self {
        if let ParquetError::External(inner) = e
            && let Some(io) = inner.downcast_ref::<io::Error>()
            && io.get_ref().is_some_and(|i| i.is::<Raw>())
        {
            return Self::of(io);
        }
        let why = format!("the file is damaged or unsupported ({e}); export or copy it again");
        Self::Bad("bad_parquet", why)
    }
}

#[derive(Clone)]
enum Inner {
    Local(Arc<File>),
    Remote(Store, Handle, Path, Option<String>),
    /// Unpacked from an archive.
    Memory(Bytes),
    Cached(Arc<Mutex<Blocks>>),
}

/// Recently fetched blocks of a file, for readers that make many small reads.
struct Blocks {
    file: SourceFile,
    block_bytes: usize,
    capacity: usize,
    held: HashMap<u64, Bytes>,
    order: VecDeque<u64>,
    failure: Option<FileError>,
}

impl Blocks {
    /// Returns the bytes from `at` to the end of their block.
    fn rest(&mut self, at: u64) -> io::Result<Bytes> {
        let start = at - at % self.block_bytes as u64;
        if !self.held.contains_key(&start) {
            let block = self.file.read_at(start, self.block_bytes);
            let block = block.inspect_err(|e| self.failure = Some(FileError::of(e)))?;
            if self.order.len() >= self.capacity
                && let Some(oldest) = self.order.pop_front()
            {
                self.held.remove(&oldest);
            }
            self.held.insert(start, block);
            self.order.push_back(start);
        }
        let block = &self.held[&start];
        Ok(block.slice(((at - start) as usize).min(block.len())..))
    }

    fn read_at(&mut self, at: u64, len: usize) -> io::Result<Bytes> {
        let mut out = Vec::new();
        while out.len() < len {
            let mut piece = self.rest(at + out.len() as u64)?;
            piece.truncate(len - out.len());
            match piece.len() {
                0 => break,
                n if n == len => return Ok(piece),
                _ => out.extend_from_slice(&piece),
            }
        }
        Ok(out.into())
    }
}

/// One version of one file.
#[derive(Clone)]
pub struct SourceFile {
    inner: Inner,
    /// The size when opened. Data appended later belongs to the next version.
    pub size: u64,
    /// The offset within the enclosing archive.
    base: u64,
    /// The hash of the bytes fetched so far, if the ledger needs it.
    pub hash: Option<RunningHash>,
}

impl SourceFile {
    /// Opens a file and returns its current metadata, which may differ from the listing.
    pub fn open(root: &Root, listed: &FileInfo) -> Result<(Self, FileInfo), FileError> {
        match root {
            Root::Local(dir, reach) => {
                let path = if dir.is_file() { dir.clone() } else { dir.join(&listed.name) };
                let open = || {
                    let file = CheckedPath::find(&path, reach)?.open()?;
                    let now = file_info(listed.name.clone(), &file.metadata()?);
                    Ok((file, now))
                };
                let (file, now) = open().map_err(|e: io::Error| classify_io_error(&e))?;
                Ok((
                    Self {
                        inner: Inner::Local(Arc::new(file)),
                        size: now.size,
                        base: 0,
                        hash: None,
                    },
                    now,
                ))
            }
            Root::Remote(store, handle) => {
                let path = Path::parse(&listed.name)
                    .map_err(|e| FileError::Bad(FILE_UNREADABLE, e.to_string()))?;
                let tag = (!listed.id.is_empty()).then(|| listed.id.clone());
                Ok((
                    Self {
                        inner: Inner::Remote(store.clone(), handle.clone(), path, tag),
                        size: listed.size,
                        base: 0,
                        hash: None,
                    },
                    listed.clone(),
                ))
            }
        }
    }

    /// Opens a file whose digest will be needed.
    pub fn open_hashed(root: &Root, listed: &FileInfo) -> Result<(Self, FileInfo), FileError> {
        let (file, now) = Self::open(root, listed)?;
        Ok((Self { hash: Some(RunningHash::default()), ..file }, now))
    }

    /// Returns whether this is an object, which cannot change while it is read.
    pub fn is_remote(&self) -> bool {
        matches!(self.inner, Inner::Remote(..))
    }

    /// Returns whether this is a local file of a watched folder, which may be appended to.
    pub fn may_grow(&self) -> bool {
        self.hash.is_some() && !self.is_remote()
    }

    /// Returns the creation time of a local file in Unix microseconds, or 0 if it is unknown.
    pub fn created(&self) -> i64 {
        let Inner::Local(file) = &self.inner else { return 0 };
        let created = file.metadata().and_then(|m| m.created()).unwrap_or(UNIX_EPOCH);
        created.duration_since(UNIX_EPOCH).map_or(0, |age| age.as_micros() as i64)
    }

    /// Returns whether a local file is now longer than this version.
    pub fn has_grown(&self) -> bool {
        matches!(&self.inner, Inner::Local(f) if f.metadata().is_ok_and(|m| m.len() > self.size))
    }

    /// Creates an in-memory file.
    pub fn from_bytes(bytes: Bytes) -> Self {
        Self { size: bytes.len() as u64, inner: Inner::Memory(bytes), base: 0, hash: None }
    }

    /// Opens a file of the CLI's user, to whom no access policy applies.
    pub fn local(path: &std::path::Path) -> Option<Self> {
        let file = File::open(path).ok()?;
        Some(Self {
            size: file.metadata().ok()?.len(),
            inner: Inner::Local(Arc::new(file)),
            base: 0,
            hash: None,
        })
    }

    /// Returns a view that fetches each byte about once while it is read at `cursors` places.
    pub fn cached(&self, cursors: usize) -> Self {
        let capacity = 2 * cursors + 2;
        let blocks = Blocks {
            file: self.clone(),
            block_bytes: (CACHE_BYTES / capacity).min(self.fetch_bytes()),
            capacity,
            held: HashMap::new(),
            order: VecDeque::new(),
            failure: None,
        };
        Self {
            inner: Inner::Cached(Arc::new(Mutex::new(blocks))),
            size: self.size,
            base: 0,
            hash: None,
        }
    }

    /// Returns the last I/O error of a cached view. Decoders report those as corruption.
    pub fn take_failure(&self) -> Option<FileError> {
        let Inner::Cached(blocks) = &self.inner else { return None };
        blocks.lock().failure.take()
    }

    /// Returns a byte range as a file.
    pub fn part(&self, at: u64, size: u64) -> Self {
        let size = size.min(self.size.saturating_sub(at));
        Self { size, base: self.base + at, ..self.clone() }
    }

    /// Returns whether a local file differs from `then`. Objects check their ETag on every read.
    pub fn changed(&self, then: &FileInfo) -> bool {
        match &self.inner {
            Inner::Local(file) => file.metadata().map_or(true, |m| {
                let now = file_info(String::new(), &m);
                (now.size, now.modified) != (then.size, then.modified)
            }),
            Inner::Remote(..) | Inner::Memory(_) | Inner::Cached(_) => false,
        }
    }

    /// Reads `len` bytes at `at`, or fewer at end of file.
    pub fn read_at(&self, at: u64, len: usize) -> io::Result<Bytes> {
        let len = len.min(usize::try_from(self.size.saturating_sub(at)).unwrap_or(usize::MAX));
        if len == 0 {
            return Ok(Bytes::new());
        }
        let at = self.base + at;
        match &self.inner {
            Inner::Cached(blocks) => blocks.lock().read_at(at, len),
            Inner::Memory(bytes) => {
                let from = usize::try_from(at).unwrap_or(usize::MAX).min(bytes.len());
                Ok(bytes.slice(from..(from + len).min(bytes.len())))
            }
            Inner::Local(file) => {
                let mut buf = vec![0; len];
                let mut n = 0;
                while n < len {
                    match file.read_at(&mut buf[n..], at + n as u64) {
                        // The file was truncated during the read. The next listing detects that.
                        Ok(0) => break,
                        Ok(k) => n += k,
                        Err(e) if e.kind() == io::ErrorKind::Interrupted => {}
                        Err(e) => return Err(raw(e)),
                    }
                }
                buf.truncate(n);
                self.note_read(at, &buf);
                Ok(buf.into())
            }
            Inner::Remote(store, handle, path, tag) => {
                let options = GetOptions {
                    range: Some((at..at + len as u64).into()),
                    if_match: tag.clone(),
                    ..GetOptions::default()
                };
                let got = handle
                    .block_on(async { store.inner().get_opts(path, options).await?.bytes().await });
                got.inspect(|bytes| self.note_read(at, bytes)).map_err(|e| {
                    let detail = e.to_string();
                    raw(match &e {
                        _ if clock::is_skew_error(&detail) => {
                            io::Error::other(clock::explain(&detail))
                        }
                        object_store::Error::Precondition { .. } => {
                            io::Error::new(io::ErrorKind::StaleNetworkFileHandle, e)
                        }
                        object_store::Error::NotFound { .. } => {
                            io::Error::new(io::ErrorKind::NotFound, e)
                        }
                        // The error's own text has the request's duration, so each attempt would
                        // raise a new alert.
                        object_store::Error::PermissionDenied { .. } => {
                            let why = format!("allow s3:GetObject{}", s3_reason(&detail));
                            io::Error::new(io::ErrorKind::PermissionDenied, why)
                        }
                        _ => io::Error::other(e),
                    })
                })
            }
        }
    }

    /// Extends the hash with the bytes at an offset of the enclosing file.
    fn note_read(&self, at: u64, bytes: &[u8]) {
        if let Some(hash) = &self.hash {
            hash.feed(at, bytes);
        }
    }

    /// Returns fingerprints of the first and last 4 KiB before `end`.
    pub fn fingerprints(&self, end: u64) -> io::Result<(u64, u64)> {
        let n = end.min(FINGERPRINT_BYTES);
        let print =
            |at: u64| self.read_at(at, usize::try_from(n).unwrap_or(0)).map(|b| xxh3_64(&b));
        let head = print(0)?;
        Ok((head, if end <= FINGERPRINT_BYTES { head } else { print(end - n)? }))
    }

    /// Returns a fingerprint of the bytes before `end`, up to a size limit.
    pub fn whole(&self, end: u64) -> io::Result<u64> {
        digest(self, end.min(whole_limit(self.is_remote())))
    }

    /// Returns a reader from `at` to the end of this version.
    pub fn reader(&self, at: u64) -> SourceReader {
        SourceReader { file: self.clone(), at, ready: Bytes::new() }
    }

    fn fetch_bytes(&self) -> usize {
        match self.inner {
            Inner::Local(_) | Inner::Memory(_) => 256 << 10,
            Inner::Remote(..) => FETCH,
            Inner::Cached(_) => 4 << 10,
        }
    }
}

/// Returns the hash of a file's first `end` bytes.
pub fn digest(file: &SourceFile, end: u64) -> io::Result<u64> {
    let running = file.hash.clone().filter(|hash| hash.length() <= end).unwrap_or_default();
    loop {
        let at = running.length();
        let bytes = file.read_at(at, file.fetch_bytes().min((end - at) as usize))?;
        if bytes.is_empty() {
            return Ok(running.digest());
        }
        running.feed(at, &bytes);
    }
}

/// Reads a file sequentially from an offset.
pub struct SourceReader {
    file: SourceFile,
    at: u64,
    ready: Bytes,
}

impl Read for SourceReader {
    fn read(&mut self, out: &mut [u8]) -> io::Result<usize> {
        if self.ready.is_empty() {
            if let Inner::Local(f) = &self.file.inner {
                // Straight into the caller's buffer.
                let left =
                    usize::try_from(self.file.size.saturating_sub(self.at)).unwrap_or(usize::MAX);
                let n = out.len().min(left);
                let at = self.file.base + self.at;
                let n = f.read_at(&mut out[..n], at).map_err(raw)?;
                self.file.note_read(at, &out[..n]);
                self.at += n as u64;
                return Ok(n);
            }
            self.ready = self.file.read_at(self.at, self.file.fetch_bytes())?;
            self.at += self.ready.len() as u64;
        }
        let n = out.len().min(self.ready.len());
        out[..n].copy_from_slice(&self.ready.split_to(n));
        Ok(n)
    }
}

impl Length for SourceFile {
    fn len(&self) -> u64 {
        self.size
    }
}

impl ChunkReader for SourceFile {
    type T = SourceReader;

    fn get_read(&self, start: u64) -> ParquetResult<Self::T> {
        Ok(self.reader(start))
    }

    fn get_bytes(&self, start: u64, length: usize) -> ParquetResult<Bytes> {
        let bytes = self.read_at(start, length).map_err(|e| ParquetError::External(Box::new(e)))?;
        if bytes.len() < length {
            return Err(ParquetError::EOF(format!(
                "{length} bytes expected at {start}, {} found",
                bytes.len()
            )));
        }
        Ok(bytes)
    }
}
