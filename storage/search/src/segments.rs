//! An LRU cache of open indexes. A segment is fetched once and kept while any open index or query
//! uses it.

use std::collections::{HashMap, HashSet};
use std::fmt;
use std::path::PathBuf;
use std::sync::{Arc, Weak};

use arrow_array::RecordBatch;
use bytes::Bytes;
use lakewright_proto::{FileId, boxed};
use lakewright_storage::error::Result;
use lakewright_storage::table::DataFile;
use lance::session::Session;
use object_store::path::Path;
use object_store::{ObjectStore, ObjectStoreExt as _};
use parking_lot::Mutex;
use tokio::sync::OnceCell;

use super::embed::Embedder;
use super::index::Index;
use super::segment::{self, Segment, blocking};

/// The disk budget for open indexes, in bytes.
const DISK: usize = 8 << 30;
/// Maximum number of open indexes.
const INDEXES: usize = 512;

type Slot = OnceCell<Arc<Segment>>;

fn is_discarded(slot: &Slot) -> bool {
    slot.get().is_some_and(|segment| segment.is_discarded())
}

/// One version of an index.
struct Open {
    /// The chunk and vector folders. Opening another version with the same folders evicts this one.
    folders: [String; 2],
    ids: Vec<FileId>,
    segments: Vec<Arc<Slot>>,
    index: Arc<Index>,
}

/// The node's cache of segments and indexes.
pub struct Segments {
    dir: PathBuf,
    embedder: Embedder,
    session: Arc<Session>,
    /// The memory budgets for Lance's caches and for open segments, in bytes.
    memory: (usize, usize),
    known: Mutex<HashMap<FileId, Weak<Slot>>>,
    /// Ordered from least to most recently used.
    indexes: Mutex<Vec<Open>>,
}

impl fmt::Debug for Segments {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "search segments in {}", self.dir.display())
    }
}

/// Returns the memory and disk usage of the indexes in bytes.
fn sizes(indexes: &[Open]) -> (usize, usize) {
    let mut seen = HashSet::new();
    let all = indexes.iter().flat_map(|open| open.ids.iter().zip(&open.segments));
    let sizes = all.filter(|(id, _)| seen.insert(**id)).filter_map(|(_, s)| Some(s.get()?.sizes()));
    sizes.fold((0, 0), |sum, size| (sum.0 + size.0, sum.1 + size.1))
}

impl Segments {
    /// Creates a cache of `memory` bytes. Segments are unpacked under `dir`, which the node clears
    /// at startup.
    pub fn new(dir: PathBuf, memory: usize, embedder: Embedder) -> Self {
        let words = memory / 8;
        let descriptions = memory / 64;
        Self {
            dir,
            embedder,
            session: Arc::new(Session::new(words, descriptions, Arc::default())),
            memory: (words + descriptions, memory - words - descriptions),
            known: Mutex::default(),
            indexes: Mutex::default(),
        }
    }

    /// Opens an index from its chunk and vector files.
    #[boxed]
    pub async fn open(
        &self,
        store: &dyn ObjectStore,
        mut files: Vec<DataFile>,
        mut vectors: Vec<DataFile>,
    ) -> Result<Arc<Index>> {
        // A newer segment has a higher id.
        files.sort_by_key(|f| f.id);
        vectors.sort_by_key(|f| f.id);
        let ids: Vec<FileId> = files.iter().chain(&vectors).map(|f| f.id).collect();
        if let Some(cached) = self.touch(&ids) {
            return Ok(cached);
        }
        let slots = self.slots(&ids);
        let mut opened = Vec::with_capacity(ids.len());
        // Open sequentially, because each segment is fully buffered while it is opened.
        for (file, slot) in files.iter().chain(&vectors).zip(&slots) {
            opened
                .push(Arc::clone(slot.get_or_try_init(|| self.fetch(store, file, &slots)).await?));
        }
        let of_vectors = opened.split_off(files.len());
        let index = blocking(move || Ok(Arc::new(Index::new(opened, of_vectors)))).await?;
        let folders = [&files, &vectors].map(|files| {
            let folder = files.first().and_then(|file| file.path.rsplit_once('/'));
            folder.map_or("", |(folder, _)| folder).to_owned()
        });
        let closed = self.keep(Open { folders, ids, segments: slots, index: Arc::clone(&index) });
        // Closing deletes files.
        tokio::task::spawn_blocking(move || drop(closed));
        Ok(index)
    }

    fn touch(&self, ids: &[FileId]) -> Option<Arc<Index>> {
        let mut indexes = self.indexes.lock();
        let at = indexes.iter().rposition(|open| open.ids == ids)?;
        if indexes[at].segments.iter().any(|slot| is_discarded(slot)) {
            return None;
        }
        indexes[at..].rotate_left(1);
        indexes.last().map(|open| Arc::clone(&open.index))
    }

    fn slots(&self, ids: &[FileId]) -> Vec<Arc<Slot>> {
        let mut slots = self.known.lock();
        slots.retain(|_, slot| slot.strong_count() > 0);
        let slot = |id: &FileId| {
            let slot = slots.get(id).and_then(Weak::upgrade);
            let slot = slot.filter(|slot| !is_discarded(slot)).unwrap_or_default();
            slots.insert(*id, Arc::downgrade(&slot));
            slot
        };
        ids.iter().map(slot).collect()
    }

    async fn fetch(
        &self,
        store: &dyn ObjectStore,
        file: &DataFile,
        siblings: &[Arc<Slot>],
    ) -> Result<Arc<Segment>> {
        let path = Path::parse(&file.path).map_err(object_store::Error::from)?;
        let bytes = store.get(&path).await?.bytes().await?;
        let cells = siblings.iter().find_map(|other| other.get()?.vectors().ok()?.cells()).cloned();
        let opened = Segment::open(&self.dir, bytes, Arc::clone(&self.session), cells);
        Ok(Arc::new(Box::pin(opened).await?))
    }

    /// Caches an index and returns the evicted ones. An index that exceeds the budget by itself is
    /// still kept, or every query would fetch it again.
    fn keep(&self, open: Open) -> Vec<Open> {
        let mut indexes = self.indexes.lock();
        let mut closed: Vec<Open> = indexes.extract_if(.., |o| o.folders == open.folders).collect();
        let opened_folder = open.folders[0].clone();
        indexes.push(open);
        while let Some(oldest) = indexes.iter().position(|other| other.folders[0] != opened_folder)
        {
            let (memory, disk) = sizes(&indexes);
            if memory <= self.memory.1 && disk <= DISK && indexes.len() <= INDEXES {
                break;
            }
            closed.push(indexes.remove(oldest));
        }
        closed
    }

    /// Closes a tenant's indexes, which deletes their local copies once no query uses them.
    #[boxed]
    pub async fn close(&self, tenant: lakewright_proto::TenantId) -> Result<()> {
        let root = lakewright_storage::paths::platinum_root(tenant, "");
        let is_own = |open: &mut Open| open.folders.iter().any(|f| f.starts_with(&root));
        let closed: Vec<Open> = self.indexes.lock().extract_if(.., is_own).collect();
        blocking(move || {
            drop(closed);
            Ok(())
        })
        .await
    }

    /// Returns the usage and limit in bytes, for memory and for disk.
    pub fn budgets(&self) -> [(u64, u64); 2] {
        let (memory, disk) = sizes(&self.indexes.lock());
        let limit = (self.memory.0 + self.memory.1) as u64;
        [(memory as u64 + self.session.size_bytes(), limit), (disk as u64, DISK as u64)]
    }

    /// Returns the embedder.
    pub fn embedder(&self) -> &Embedder {
        &self.embedder
    }

    /// Encodes chunks or vectors as a segment object.
    #[boxed]
    pub async fn write(&self, rows: RecordBatch) -> Result<Bytes> {
        Box::pin(segment::write(&self.dir, rows)).await
    }
}
