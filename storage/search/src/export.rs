//! Writes the live vectors of an index as a version of an ordinary Lance dataset.
//!
//! Lance works on a local copy of the last manifest and its deletion files, and what it adds is
//! uploaded. Beside each data file lies the list of its row IDs, so an update reads no vectors. The
//! manifest is uploaded last and only if absent, which is Lance's own commit protocol.

use std::collections::{BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::sync::Arc;

use arrow_array::{ArrayRef, RecordBatch, StringArray};
use arrow_schema::{DataType, Field};
use bytes::Bytes;
use futures::future::BoxFuture;
use lakewright_proto::{Error, ErrorCode};
use lakewright_storage::crash;
use lakewright_storage::error::{Result, StorageError};
use lakewright_storage::object::Store;
use lance::Dataset;
use lance::dataset::fragment::FileFragment;
use lance::dataset::transaction::{Operation, Transaction};
use lance::dataset::{CommitBuilder, InsertBuilder, WriteMode, WriteParams};
use lance::datatypes::Schema;
use lance::table::format::Fragment;

use super::index::{Chunk, Index};
use super::row_values::RowValues;
use super::segment::{SegmentDir, blocking};
use super::vectors;

/// The Lance file format, which is older than the default so that more readers support it.
const FILE_VERSION: &str = "2.0";
/// Maximum floats and rows per data file, which is held in memory while it is written.
const FILE_FLOATS: usize = 4 << 20;
const FILE_ROWS: usize = 16_384;
/// A data file is rewritten when more than one in this many rows is deleted.
const DELETED_SHARE: usize = 4;

/// A committed version.
#[derive(Debug)]
pub struct Exported {
    /// The Lance version.
    pub version: u64,
    /// The number of live rows.
    pub rows: u64,
    /// The number of dimensions.
    pub width: usize,
    /// The keys of its objects within the dataset.
    pub files: Vec<String>,
}

/// Returns the version of a manifest, given its key within the dataset.
pub fn manifest_version(key: &str) -> Option<u64> {
    let number: u64 = key.strip_prefix("_versions/")?.strip_suffix(".manifest")?.parse().ok()?;
    Some(u64::MAX - number)
}

fn manifest_key(version: u64) -> String {
    format!("_versions/{:020}.manifest", u64::MAX - version)
}

/// Returns the keys of a fragment's data and row IDs.
fn data_keys(fragment: &Fragment) -> [String; 2] {
    let name = fragment.files.first().map_or("", |file| file.path.as_str());
    [format!("data/{name}"), format!("_lakewright/{name}.ids")]
}

fn deletion_key(fragment: &Fragment) -> Option<String> {
    let file = fragment.deletion_file.as_ref()?;
    let suffix = file.file_type.suffix();
    Some(format!("_deletions/{}-{}-{}.{suffix}", fragment.id, file.read_version, file.id))
}

fn keys(fragment: &Fragment) -> impl Iterator<Item = String> + use<> {
    data_keys(fragment).into_iter().chain(deletion_key(fragment))
}

fn failed(e: impl std::fmt::Display) -> StorageError {
    Error::new(ErrorCode::Internal, format!("cannot write a Lance dataset: {e}")).into()
}

type RowId = [u8; 16];

/// What a dataset is to contain.
pub struct Content {
    /// The passages and vectors.
    pub index: Arc<Index>,
    /// The further columns.
    pub values: RowValues,
}

impl Content {
    /// Returns an ID that changes with any value, or `None` for a chunk of a deleted row.
    fn id_of(&self, chunk: &Chunk) -> Option<RowId> {
        let row = chunk.row ^ self.values.hash(chunk.row)?;
        Some((u128::from(row) << 64 | u128::from(chunk.text.cast_unsigned())).to_le_bytes())
    }

    fn embedded(&self) -> HashMap<RowId, Chunk> {
        let chunks = self.index.live().filter(|chunk| self.index.vectors().has(chunk.text));
        chunks.filter_map(|chunk| Some((self.id_of(&chunk)?, chunk))).collect()
    }
}

fn batch(content: &Content, chunks: &[Chunk], width: usize) -> Result<RecordBatch> {
    let Content { index, values } = content;
    let mut numbers = Vec::with_capacity(chunks.len() * width);
    for chunk in chunks {
        numbers.extend(index.vectors().of_text(chunk.text)?.unwrap_or_default());
    }
    let vectors = vectors::batch(chunks.iter().map(|c| c.text).collect(), numbers, width)?;
    let hits = index.passages(chunks)?;
    let text = |values: Vec<&str>| Arc::new(StringArray::from(values)) as ArrayRef;
    let passages = RecordBatch::try_from_iter([
        ("_key_scope", text(hits.iter().map(|hit| hit.row.0.as_str()).collect())),
        ("_source_key", text(hits.iter().map(|hit| hit.row.1.as_str()).collect())),
        ("text", text(hits.iter().map(|hit| hit.passage.as_str()).collect())),
        ("vector", Arc::clone(vectors.column(1))),
    ])?;
    let passage_fields = passages.schema_ref().fields().iter().map(|field| field.as_ref().clone());
    let fields: Vec<Field> = passage_fields.chain(values.fields().iter().cloned()).collect();
    let mut columns = passages.columns().to_vec();
    columns.extend(values.columns(chunks.iter().map(|chunk| chunk.row))?);
    Ok(RecordBatch::try_new(Arc::new(arrow_schema::Schema::new(fields)), columns)?)
}

fn schema(content: &Content, width: usize) -> Result<Schema> {
    Schema::try_from(batch(content, &[], width)?.schema().as_ref()).map_err(failed)
}

fn columns(schema: &Schema) -> Vec<(i32, &str, DataType)> {
    schema.fields.iter().map(|field| (field.id, field.name.as_str(), field.data_type())).collect()
}

fn width_of(dataset: &Dataset) -> Option<usize> {
    match dataset.schema().field("vector")?.data_type() {
        DataType::FixedSizeList(_, width) => usize::try_from(width).ok(),
        _ => None,
    }
}

/// A published fragment, compared with the index.
struct Compared {
    fragment: FileFragment,
    live: Vec<Chunk>,
    /// The positions that are to be deleted.
    ended: Vec<u32>,
}

/// A dataset in the store and its partial local copy.
struct Stage<'a> {
    store: &'a Store,
    present: &'a BTreeSet<String>,
    uri: String,
}

impl Stage<'_> {
    async fn download(&self, key: &str) -> Result<()> {
        let bytes = self.store.get(key).await?;
        let path = Path::new(&self.uri).join(key);
        blocking(move || {
            path.parent().map_or(Ok(()), std::fs::create_dir_all).map_err(failed)?;
            std::fs::write(path, bytes).map_err(failed)
        })
        .await
    }

    /// Reads and removes a local file.
    async fn take(&self, key: &str) -> Result<Bytes> {
        let path = format!("{}/{key}", self.uri);
        let bytes = tokio::fs::read(&path).await.map_err(failed)?;
        tokio::fs::remove_file(&path).await.map_err(failed)?;
        Ok(bytes.into())
    }

    async fn upload(&self, key: &str) -> Result<()> {
        self.store.put(key, self.take(key).await?).await
    }

    /// Takes a fragment's live rows out of `missing`. A fragment has none if it lacks a file or
    /// another writer has added one.
    async fn compare(
        &self,
        fragment: FileFragment,
        missing: &mut HashMap<RowId, Chunk>,
    ) -> Result<Compared> {
        let mut live = Vec::new();
        let mut ended = Vec::new();
        let is_intact = fragment.metadata().files.len() == 1
            && keys(fragment.metadata()).all(|key| self.present.contains(&key));
        if is_intact {
            if let Some(key) = deletion_key(fragment.metadata()) {
                self.download(&key).await?;
            }
            let deleted = fragment.get_deletion_vector().await.map_err(failed)?.unwrap_or_default();
            let ids = self.store.get(&data_keys(fragment.metadata())[1]).await?;
            for (id, at) in ids.as_chunks::<16>().0.iter().zip(0u32..) {
                if !deleted.contains(at) {
                    match missing.remove(id) {
                        Some(chunk) => live.push(chunk),
                        None => ended.push(at),
                    }
                }
            }
        }
        Ok(Compared { fragment, live, ended })
    }

    /// Uploads rows as a new fragment.
    async fn write(
        &self,
        content: &Arc<Content>,
        chunks: Vec<Chunk>,
        width: usize,
    ) -> Result<Fragment> {
        let ids: Vec<u8> = chunks.iter().filter_map(|c| content.id_of(c)).flatten().collect();
        let content = Arc::clone(content);
        let rows = blocking(move || batch(&content, &chunks, width)).await?;
        let exists = self.present.iter().any(|key| manifest_version(key).is_some());
        let params = WriteParams {
            mode: if exists { WriteMode::Overwrite } else { WriteMode::Create },
            data_storage_version: Some(FILE_VERSION.parse().map_err(|e: lance::Error| failed(e))?),
            ..WriteParams::default()
        };
        let insert = InsertBuilder::new(self.uri.as_str()).with_params(&params);
        let written = Box::pin(insert.execute_uncommitted(vec![rows])).await.map_err(failed)?;
        let fragment = match written.operation {
            Operation::Overwrite { mut fragments, .. } if fragments.len() == 1 => {
                fragments.remove(0)
            }
            _ => return Err(failed("the rows were not written as one fragment")),
        };
        let [data_key, ids_key] = data_keys(&fragment);
        self.upload(&data_key).await?;
        self.store.put(&ids_key, ids.into()).await?;
        Ok(fragment)
    }

    /// Writes the files of the difference between `base` and the index, and returns the change.
    async fn change(
        &self,
        base: Option<&Dataset>,
        content: &Arc<Content>,
        width: usize,
    ) -> Result<Operation> {
        let mut missing = content.embedded();
        let mut compared = Vec::new();
        for fragment in base.map(Dataset::get_fragments).unwrap_or_default() {
            compared.push(self.compare(fragment, &mut missing).await?);
        }
        let per_file = (FILE_FLOATS / width.max(1)).clamp(1, FILE_ROWS);
        let mut added: Vec<Chunk> = missing.into_values().collect();
        let mut removed_fragment_ids = Vec::new();
        let mut updated_fragments = Vec::new();
        compared.sort_by_key(|compared| compared.live.len());
        for Compared { fragment, live, ended } in compared {
            let stored = fragment.metadata().physical_rows.unwrap_or_default();
            let is_sparse = stored.saturating_sub(live.len()) * DELETED_SHARE > stored;
            // Merging only files of similar size rewrites each row a logarithmic number of times.
            let is_small = live.len() <= (added.len() * 2).min(per_file / 2);
            if is_sparse || is_small {
                removed_fragment_ids.push(fragment.metadata().id);
                added.extend(live);
            } else if !ended.is_empty() {
                let updated = Box::pin(fragment.extend_deletions(ended)).await.map_err(failed)?;
                updated_fragments.extend(updated.map(|fragment| fragment.metadata().clone()));
            }
        }
        let mut new_fragments = Vec::new();
        for chunks in added.chunks(per_file) {
            new_fragments.push(self.write(content, chunks.to_vec(), width).await?);
        }
        Ok(match base {
            Some(_) => Operation::Update {
                removed_fragment_ids,
                updated_fragments,
                new_fragments,
                fields_modified: Vec::new(),
                compacted_sstables: Vec::new(),
                fields_for_preserving_frag_bitmap: Vec::new(),
                update_mode: None,
                inserted_rows_filter: None,
                updated_fragment_offsets: None,
            },
            None => Operation::Overwrite {
                fragments: new_fragments,
                schema: schema(content, width)?,
                config_upsert_values: None,
                initial_bases: None,
            },
        })
    }

    async fn commit(&self, transaction: Transaction, width: usize) -> Result<Exported> {
        let format = FILE_VERSION.parse().map_err(|e: lance::Error| failed(e))?;
        let commit = CommitBuilder::new(self.uri.as_str())
            .with_storage_format(format)
            .with_skip_auto_cleanup(true);
        let dataset = Box::pin(commit.execute(transaction)).await.map_err(failed)?;
        let manifest = dataset.manifest();
        let mut files: Vec<String> = manifest.fragments.iter().filter_map(deletion_key).collect();
        let log = manifest.transaction_file.as_ref().filter(|name| !name.is_empty());
        files.extend(log.map(|name| format!("_transactions/{name}")));
        for key in &files {
            if !self.present.contains(key) {
                self.upload(key).await?;
            }
        }
        crash::point("lance.files.written");
        let key = manifest_key(manifest.version);
        if !self.store.put_if_absent(&key, self.take(&key).await?).await? {
            let why = format!("another writer changed {}; try again", self.store);
            return Err(Error::new(ErrorCode::Unavailable, why).into());
        }
        crash::point("lance.commit.after");
        files.extend(manifest.fragments.iter().flat_map(data_keys).chain([key]));
        let rows = manifest.fragments.iter().filter_map(Fragment::num_rows).sum::<usize>() as u64;
        Ok(Exported { version: manifest.version, rows, width, files })
    }
}

/// Commits a version with the index's embedded chunks to the dataset at the root of `store`, which
/// holds the objects `present`. Temporary files are written under `parent_dir`.
pub fn export<'a>(
    parent_dir: PathBuf,
    store: &'a Store,
    present: &'a BTreeSet<String>,
    content: Content,
) -> BoxFuture<'a, Result<Exported>> {
    // Boxed to keep Lance's types out of the callers' futures.
    Box::pin(write_version(parent_dir, store, present, Arc::new(content)))
}

async fn write_version(
    parent_dir: PathBuf,
    store: &Store,
    present: &BTreeSet<String>,
    content: Arc<Content>,
) -> Result<Exported> {
    let dir = blocking(move || SegmentDir::new(&parent_dir)).await?;
    let stage = Stage { store, present, uri: dir.uri() };
    let latest = present.iter().filter_map(|key| manifest_version(key)).max();
    let mut base = None;
    if let Some(version) = latest {
        stage.download(&manifest_key(version)).await?;
        base = Some(Box::pin(Dataset::open(&stage.uri)).await.map_err(failed)?);
    }
    let published = base.as_ref().and_then(width_of);
    let width = content.index.vectors().width().or(published);
    let width = width.ok_or_else(|| failed("the index has no vectors"))?;
    // Other dimensions or columns require a full rewrite.
    let schema = schema(&content, width)?;
    let base =
        base.filter(|base| published == Some(width) && columns(base.schema()) == columns(&schema));
    // So does another writer's index, because its files are deleted with the replaced versions.
    let base = base.filter(|base| base.manifest().index_section.is_none());
    let change = Box::pin(stage.change(base.as_ref(), &content, width)).await?;
    Box::pin(stage.commit(Transaction::new_from_version(latest.unwrap_or(0), change), width)).await
}
