//! Writes and opens segments. A segment holds either text chunks with an inverted index, or
//! vectors.

use std::collections::HashMap;
use std::fs;
use std::io::{Cursor, Read as _, Write as _};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use arrow_array::builder::{Int32Builder, Int64Builder, StringBuilder};
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Float32Type, Int64Type};
use arrow_array::{Array as _, RecordBatch, RecordBatchIterator, StringArray};
use arrow_schema::{DataType, Field, Schema, SchemaRef};
use bytes::Bytes;
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::integrity::embedded;
use lakewright_storage::table::schemas;
use lance::Dataset;
use lance::dataset::WriteParams;
use lance::index::DatasetIndexExt as _;
use lance::session::Session;
use lance_index::IndexType;
use lance_index::scalar::InvertedIndexParams;
use uuid::Uuid;
use xxhash_rust::xxh3::{Xxh3, xxh3_64};
use zip::write::SimpleFileOptions;
use zip::{CompressionMethod, ZipArchive, ZipWriter};

use super::analysis::Analyzer;
use super::flat::FlatRows;
use super::local_copy::{LocalCopy, Sums};
use super::vectors::cells::Cells;
use super::vectors::quantized::Quantized;

/// The memory limit for building an inverted index, in MiB.
const INDEX_MEMORY: u64 = 128;

/// The form of a segment's keyword index. All segments of an index have the same format.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Format {
    /// Lance's default tokenizer on the `text` column, without phrase search. Nodes below catalog
    /// level 9 read only this format.
    Text,
    /// The output of [`Analyzer`] in a `terms` column, indexed with positions.
    Terms,
}

impl Format {
    /// Returns the version under which the segments of an index definition are stored.
    pub fn version(self, fingerprint: &str) -> String {
        match self {
            Self::Text => fingerprint.to_owned(),
            Self::Terms => format!("{fingerprint}_2"),
        }
    }

    /// Adds the column that this format indexes to a batch of chunks.
    pub fn prepare(self, chunks: RecordBatch) -> Result<RecordBatch> {
        if self == Self::Text {
            return Ok(chunks);
        }
        let texts = chunks.column_by_name("text").and_then(|c| c.as_string_opt::<i32>());
        let texts = texts.ok_or_else(|| missing_column("text"))?;
        let mut analyzer = Analyzer::default();
        let terms: StringArray = texts.iter().map(|text| Some(analyzer.terms(text?))).collect();
        let mut fields = chunks.schema().fields().to_vec();
        let mut columns = chunks.columns().to_vec();
        fields.push(Arc::new(Field::new(self.column(), DataType::Utf8, true)));
        columns.push(Arc::new(terms));
        Ok(RecordBatch::try_new(Arc::new(Schema::new(fields)), columns)?)
    }

    pub(super) fn of(dataset: &Dataset) -> Self {
        dataset.schema().field(Self::Terms.column()).map_or(Self::Text, |_| Self::Terms)
    }

    pub(super) fn column(self) -> &'static str {
        match self {
            Self::Text => "text",
            Self::Terms => "terms",
        }
    }

    fn params(self) -> InvertedIndexParams {
        let params = InvertedIndexParams::default().memory_limit_mb(INDEX_MEMORY).num_workers(1);
        match self {
            Self::Text => params,
            Self::Terms => params
                .base_tokenizer("whitespace".to_owned())
                .with_position(true)
                .max_token_length(None)
                .lower_case(false)
                .stem(false)
                .remove_stop_words(false)
                .ascii_folding(false),
        }
    }
}

pub(super) fn lance_error(what: &str) -> impl Fn(lance::Error) -> StorageError + '_ {
    move |e| StorageError::corrupt(what, e.to_string())
}

/// Buffers chunks for a new segment.
#[derive(Default)]
pub struct Chunks {
    scope: StringBuilder,
    key: StringBuilder,
    part: Int32Builder,
    text: StringBuilder,
    hash: StringBuilder,
    text_id: Int64Builder,
    bytes: usize,
}

impl Chunks {
    /// Adds a chunk. A chunk without text is a tombstone for its row.
    pub fn push(
        &mut self,
        (scope, key): (&str, &str),
        part: usize,
        text: Option<&str>,
        hash: &str,
    ) {
        self.scope.append_value(scope);
        self.key.append_value(key);
        self.part.append_value(i32::try_from(part).unwrap_or(i32::MAX));
        self.text.append_option(text);
        self.hash.append_value(hash);
        self.text_id.append_value(text_id(text.unwrap_or_default()));
        self.bytes += text.map_or(0, str::len) + scope.len() + key.len() + hash.len();
    }

    /// Returns the approximate size in bytes.
    pub fn bytes(&self) -> usize {
        self.bytes
    }

    /// Returns the buffered chunks and clears the buffer.
    pub fn take(&mut self) -> Result<RecordBatch> {
        self.bytes = 0;
        let columns: Vec<arrow_array::ArrayRef> = vec![
            Arc::new(self.scope.finish()),
            Arc::new(self.key.finish()),
            Arc::new(self.part.finish()),
            Arc::new(self.text.finish()),
            Arc::new(self.hash.finish()),
            Arc::new(self.text_id.finish()),
        ];
        Ok(RecordBatch::try_new(schemas::search_chunks(), columns)?)
    }
}

/// A directory that is deleted on drop.
#[derive(Debug)]
pub(super) struct SegmentDir(PathBuf);

impl SegmentDir {
    pub fn new(parent_dir: &Path) -> Result<Self> {
        let path = parent_dir.join(format!("{}.lance", Uuid::new_v4()));
        fs::create_dir_all(&path)
            .map_err(|e| StorageError::io(format!("creating {}", path.display()), e))?;
        Ok(Self(path))
    }

    pub fn uri(&self) -> String {
        self.0.display().to_string()
    }
}

impl Drop for SegmentDir {
    fn drop(&mut self) {
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Runs CPU- or disk-intensive work on a blocking thread.
pub async fn blocking<T: Send + 'static>(
    f: impl FnOnce() -> Result<T> + Send + 'static,
) -> Result<T> {
    let done = tokio::task::spawn_blocking(f).await;
    done.unwrap_or_else(|e| Err(StorageError::corrupt("a search segment", e.to_string())))
}

/// Encodes chunks or vectors as a segment, using a temporary directory under `parent_dir`.
pub async fn write(parent_dir: &Path, rows: RecordBatch) -> Result<Bytes> {
    let parent_dir = parent_dir.to_owned();
    let place = blocking(move || SegmentDir::new(&parent_dir)).await?;
    let has_text = rows.column_by_name("text").is_some_and(|c| c.null_count() < rows.num_rows());
    let schema: SchemaRef = rows.schema();
    let rows = RecordBatchIterator::new([Ok(rows)], schema);
    // Write a single file, so that row addresses equal row positions.
    let params = WriteParams { max_rows_per_file: usize::MAX >> 8, ..WriteParams::default() };
    let written = Dataset::write(rows, place.uri().as_str(), Some(params)).await;
    let mut dataset = written.map_err(lance_error("a new search segment"))?;
    let to_error = lance_error("the index of a new search segment");
    if has_text {
        let format = Format::of(&dataset);
        let columns = [format.column()];
        let params = format.params();
        let indexed =
            dataset.create_index(&columns, IndexType::Inverted, None, &params, true).await;
        indexed.map_err(&to_error)?;
    }
    blocking(move || zip_directory(&place.0)).await
}

/// Packs a directory into an uncompressed ZIP archive.
fn zip_directory(dir: &Path) -> Result<Bytes> {
    let to_error =
        |e: zip::result::ZipError| StorageError::corrupt("a new search segment", e.to_string());
    let uncompressed = SimpleFileOptions::default().compression_method(CompressionMethod::Stored);
    let mut archive = ZipWriter::new(Cursor::new(Vec::new()));
    let mut open = vec![dir.to_owned()];
    while let Some(next) = open.pop() {
        let failed = |e| StorageError::io(format!("reading {}", next.display()), e);
        for entry in fs::read_dir(&next).map_err(failed)? {
            let path = entry.map_err(failed)?.path();
            if path.is_dir() {
                open.push(path);
                continue;
            }
            let name = path.strip_prefix(dir).unwrap_or(&path).to_string_lossy().into_owned();
            archive.start_file(name, uncompressed).map_err(to_error)?;
            archive.write_all(&fs::read(&path).map_err(failed)?).map_err(failed)?;
        }
    }
    let sealed = embedded::Format::Zip.seal(archive.finish().map_err(to_error)?.into_inner());
    sealed.map(Bytes::from).map_err(|why| StorageError::corrupt("a new search segment", why))
}

/// Extracts an archive into a directory, verifying checksums.
fn unzip_into(bytes: &Bytes, dir: &Path) -> Result<LocalCopy> {
    let to_error =
        |e: zip::result::ZipError| StorageError::corrupt("a search segment", e.to_string());
    let mut archive = ZipArchive::new(Cursor::new(bytes)).map_err(to_error)?;
    let mut files = HashMap::new();
    for i in 0..archive.len() {
        let mut file = archive.by_index(i).map_err(to_error)?;
        let Some(name) = file.enclosed_name() else {
            return Err(StorageError::corrupt(
                "a search segment",
                "an archive entry has a path outside the segment",
            ));
        };
        let path = dir.join(&name);
        let failed = |e| StorageError::io(format!("writing {}", path.display()), e);
        path.parent().map_or(Ok(()), fs::create_dir_all).map_err(failed)?;
        let mut content = Vec::with_capacity(bytes.len().min(file.size() as usize));
        file.read_to_end(&mut content)
            .map_err(|e| StorageError::corrupt("a search segment", e.to_string()))?;
        files.insert(name.to_string_lossy().into_owned(), Sums::of(&content));
        fs::write(&path, content).map_err(failed)?;
    }
    Ok(LocalCopy { dir: dir.to_owned(), files: Arc::new(files) })
}

/// Returns the ID of a chunk's text. Equal texts share one vector.
pub fn text_id(text: &str) -> i64 {
    xxh3_64(text.as_bytes()).cast_signed()
}

/// Returns the ID of a row within an index.
pub fn row_id(scope: &str, key: &str) -> u64 {
    let mut hash = Xxh3::new();
    hash.update(&(scope.len() as u64).to_le_bytes());
    hash.update(scope.as_bytes());
    hash.update(key.as_bytes());
    hash.digest()
}

/// The data from which search results are read.
enum Content {
    /// Scope, key, text and hash of each chunk.
    Chunks(FlatRows<4>),
    Vectors(Box<Quantized>),
}

/// An open segment. Its files stay on local disk until it is dropped.
pub struct Segment {
    pub(super) dataset: Arc<Dataset>,
    /// The row ID of each chunk. Empty in a vector segment.
    pub(super) rows: Vec<u64>,
    /// The text ID of each chunk or vector.
    pub(super) texts: Vec<i64>,
    /// The ID of the inverted index.
    pub(super) words: Option<Uuid>,
    content: Content,
    /// The size of the stored object in bytes.
    bytes: usize,
    place: SegmentDir,
}

impl std::fmt::Debug for Segment {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "a segment of {} texts in {}", self.texts.len(), self.place.uri())
    }
}

fn missing_column(column: &str) -> StorageError {
    StorageError::corrupt("a search segment", format!("column {column} is missing"))
}

/// Extracts a segment's row IDs and content.
fn content(
    dir: &Path,
    all: &RecordBatch,
    cells: Option<Arc<Cells>>,
) -> Result<(Vec<u64>, Content)> {
    if let Some(lists) = all.column_by_name("vector").and_then(|c| c.as_fixed_size_list_opt()) {
        let numbers = lists.values().as_primitive_opt::<Float32Type>();
        let numbers = numbers.ok_or_else(|| missing_column("vector"))?.values();
        let width = lists.value_length().max(1) as usize;
        return Ok((
            Vec::new(),
            Content::Vectors(Box::new(Quantized::new(dir, numbers, width, cells)?)),
        ));
    }
    let text = |name: &str| {
        all.column_by_name(name)
            .and_then(|c| c.as_string_opt::<i32>())
            .ok_or_else(|| missing_column(name))
    };
    let scopes = text("_key_scope")?;
    let keys = text("_source_key")?;
    let rows = (0..all.num_rows()).map(|i| row_id(scopes.value(i), keys.value(i))).collect();
    let columns = [scopes, keys, text("text")?, text("hash")?];
    Ok((rows, Content::Chunks(FlatRows::write(dir, all.num_rows(), columns)?)))
}

impl Segment {
    /// Opens a segment from its bytes. Vectors are assigned to `cells`, if given.
    pub(super) async fn open(
        parent_dir: &Path,
        bytes: Bytes,
        session: Arc<Session>,
        cells: Option<Arc<Cells>>,
    ) -> Result<Self> {
        let parent_dir = parent_dir.to_owned();
        let size = bytes.len();
        let (copy, place) = blocking(move || {
            let place = SegmentDir::new(&parent_dir)?;
            Ok((unzip_into(&bytes, &place.0)?, place))
        })
        .await?;
        let to_error = lance_error("a search segment");
        // Only this call makes the registry forget the checksums of closed segments.
        drop(session.store_registry().active_stores());
        let opened = copy.dataset()?.with_session(session).load().await;
        let dataset = Arc::new(opened.map_err(&to_error)?);
        let index =
            dataset.load_indices().await.map_err(&to_error)?.first().map(|index| index.uuid);
        let mut names: Vec<String> =
            dataset.schema().fields.iter().map(|f| f.name.clone()).collect();
        names.retain(|name| name != Format::Terms.column());
        let mut scan = dataset.scan();
        scan.project(&names).map_err(&to_error)?;
        let all = scan.scan_in_order(true).try_into_batch().await.map_err(&to_error)?;
        blocking(move || {
            let ids = all.column_by_name("text_id").and_then(|c| c.as_primitive_opt::<Int64Type>());
            let texts = ids.ok_or_else(|| missing_column("text_id"))?.values().to_vec();
            let (rows, content) = content(&place.0, &all, cells)?;
            let words = index.filter(|_| !rows.is_empty());
            Ok(Self { dataset, rows, texts, words, content, bytes: size, place })
        })
        .await
    }

    /// Returns whether the local copy has been deleted because it was damaged.
    pub(super) fn is_discarded(&self) -> bool {
        !self.place.0.exists()
    }

    pub(super) fn chunks(&self) -> Result<&FlatRows<4>> {
        match &self.content {
            Content::Chunks(chunks) => Ok(chunks),
            Content::Vectors(_) => Err(missing_column("text")),
        }
    }

    pub(super) fn vectors(&self) -> Result<&Quantized> {
        match &self.content {
            Content::Vectors(vectors) => Ok(vectors),
            Content::Chunks(_) => Err(missing_column("vector")),
        }
    }

    /// Returns the memory and disk usage in bytes, including the index's per-text overhead.
    pub(super) fn sizes(&self) -> (usize, usize) {
        let (memory, disk) = match &self.content {
            Content::Chunks(chunks) => chunks.sizes(),
            Content::Vectors(vectors) => (vectors.memory(), self.bytes),
        };
        (memory + size_of::<u64>() * (self.rows.len() + 3 * self.texts.len()), disk + self.bytes)
    }
}
