//! Writes, fetches and caches archive files. A file has the binary columns `key` and `value`, in
//! the catalog's encoding and in key order.

use std::collections::HashMap;
use std::sync::{Arc, LazyLock, mpsc};
use std::time::Duration;

use arrow_array::cast::AsArray as _;
use arrow_array::{ArrayRef, BinaryArray, RecordBatch};
use bytes::Bytes;
use lakewright_proto::{Error, ErrorCode, FileId};
use lakewright_storage::cache::Cache;
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::integrity::embedded::Format;
use lakewright_storage::object::Store;
use parking_lot::Mutex;
use parquet::arrow::ArrowWriter;
use parquet::arrow::arrow_reader::ParquetRecordBatchReader;
use parquet::basic::{Compression, ZstdLevel};
use parquet::file::properties::{EnabledStatistics, WriterProperties};
use tokio::runtime::{Builder, Handle, Runtime, RuntimeFlavor};

use super::spaces;
use crate::records::archive::{ArchiveFile, path};
use crate::state::pairs::Pair;
use crate::state::store::CatalogStore;

/// The weight up to which files are combined. Tests use small files so that reads span several.
pub(crate) const MAX_WEIGHT: usize = if cfg!(test) { 4 << 10 } else { 4 << 20 };
/// The budget for decoded files, in bytes.
const CACHE_BYTES: u64 = 32 << 20;
/// The longest wait for a file.
const FETCH_TIMEOUT: Duration = Duration::from_secs(30);

/// Readers block their own threads, so fetches need another one. It starts on first use.
static FETCHER: LazyLock<std::io::Result<Runtime>> = LazyLock::new(|| {
    Builder::new_multi_thread().worker_threads(1).thread_name("archive").enable_all().build()
});

/// A node's access to the archive.
pub(crate) struct Archive {
    lake: Mutex<Option<Store>>,
    pub(crate) cache: Cache<(FileId, Option<i64>), Arc<Vec<Pair>>>,
    /// The writes to each group since the archiver last examined it.
    pub(crate) writes: Mutex<HashMap<Vec<u8>, usize>>,
}

impl Default for Archive {
    fn default() -> Self {
        Self { lake: Mutex::default(), cache: Cache::new(CACHE_BYTES), writes: Mutex::default() }
    }
}

impl CatalogStore {
    /// Returns the used and the total bytes of the cache of archived records.
    pub fn archive_budget(&self) -> (u64, u64) {
        (self.archive.cache.used(), CACHE_BYTES)
    }

    /// Sets the lake that holds the archive. Until then, reading an archived record is an error.
    pub fn attach_lake(&self, lake: Store) {
        *self.archive.lake.lock() = Some(lake);
    }
}

pub(crate) fn unavailable(why: impl std::fmt::Display) -> StorageError {
    Error::new(ErrorCode::Unavailable, format!("cannot read the catalog archive: {why}")).into()
}

impl Archive {
    pub(crate) fn lake(&self) -> Result<Store> {
        self.lake.lock().clone().ok_or_else(|| unavailable("the lake is not open"))
    }

    /// Counts the keys that an entry has written.
    pub(crate) fn note_writes<'a>(&self, keys: impl Iterator<Item = &'a [u8]>) {
        let mut writes = self.writes.lock();
        for group in keys.filter_map(spaces::group) {
            *writes.entry(group.to_vec()).or_default() += 1;
        }
    }

    /// Reads a file from the lake. This blocks the thread, but not the runtime's other tasks.
    pub(crate) fn fetch(&self, file: &ArchiveFile) -> Result<Vec<Pair>> {
        let lake = self.lake()?;
        let key = path(file.id);
        let (sender, receiver) = mpsc::channel();
        let task = FETCHER.as_ref().map_err(unavailable)?.spawn(async move {
            sender.send(lake.get(&key).await).ok();
        });
        let wait = || match receiver.recv_timeout(FETCH_TIMEOUT) {
            // Callers would take `NotFound` to mean that the record does not exist.
            Ok(Err(e)) if e.code() == ErrorCode::NotFound => Err(StorageError::corrupt(
                "the catalog archive",
                format!("{} is missing", path(file.id)),
            )),
            Ok(fetched) => decode(file, fetched?),
            Err(e) => {
                task.abort();
                let source = format!("no response for {}: {e}", path(file.id)).into();
                Err(object_store::Error::Generic { store: "lake", source }.into())
            }
        };
        match Handle::try_current().map(|runtime| runtime.runtime_flavor()) {
            Ok(RuntimeFlavor::MultiThread) => tokio::task::block_in_place(wait),
            _ => wait(),
        }
    }
}

/// Returns the memory that records take, including the allocator's overhead.
pub(crate) fn weight(records: &[Pair]) -> usize {
    records.iter().map(|(key, value)| key.len() + value.len() + 96).sum()
}

/// Encodes one or more records as a new file.
pub(crate) fn encode(records: &[Pair]) -> Result<(ArchiveFile, Bytes)> {
    let keys: ArrayRef = Arc::new(BinaryArray::from_iter_values(records.iter().map(|r| &r.0)));
    let values: ArrayRef = Arc::new(BinaryArray::from_iter_values(records.iter().map(|r| &r.1)));
    let batch = RecordBatch::try_from_iter([("key", keys), ("value", values)])?;
    let properties = WriterProperties::builder()
        .set_compression(Compression::ZSTD(ZstdLevel::default()))
        .set_dictionary_enabled(false)
        .set_statistics_enabled(EnabledStatistics::None);
    let mut writer = ArrowWriter::try_new(Vec::new(), batch.schema(), Some(properties.build()))?;
    writer.write(&batch)?;
    let bytes = Format::Parquet
        .seal(writer.into_inner()?)
        .map_err(|why| StorageError::corrupt("a new archive file", why))?;
    let file = ArchiveFile {
        id: FileId::generate(),
        first: Bytes::copy_from_slice(&records[0].0),
        last: Bytes::copy_from_slice(&records[records.len() - 1].0),
        weight: weight(records),
        crc: crc32fast::hash(&bytes),
        not_after: None,
        labels: spaces::labels(records)?,
    };
    Ok((file, bytes.into()))
}

fn decode(file: &ArchiveFile, bytes: Bytes) -> Result<Vec<Pair>> {
    let damaged = |why: &str| StorageError::corrupt(path(file.id), why);
    if crc32fast::hash(&bytes) != file.crc {
        return Err(damaged("its checksum does not match the catalog"));
    }
    let mut records = Vec::new();
    for batch in ParquetRecordBatchReader::try_new(bytes, 1_024)? {
        let batch = batch?;
        let column = |name: &str| {
            let column = batch.column_by_name(name).and_then(|c| c.as_binary_opt::<i32>());
            column.ok_or_else(|| damaged("a column is missing"))
        };
        let keys = column("key")?;
        let values = column("value")?;
        records.extend(
            (0..batch.num_rows()).map(|i| (keys.value(i).to_vec(), values.value(i).to_vec())),
        );
    }
    if let Some(limit) = file.not_after {
        records.iter_mut().try_for_each(|record| spaces::limit_times(record, limit))?;
    }
    Ok(records)
}
