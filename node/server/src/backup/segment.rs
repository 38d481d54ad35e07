//! Journal segments: consecutive catalog entries in one object. Any node may write one, so they can
//! overlap.

use std::sync::Arc;

use futures::{StreamExt as _, TryStreamExt as _, stream};
use lakewright_catalog::CatalogStore;
use lakewright_catalog::codec::{decode_value, encode_value};
use lakewright_catalog::journal::Entry;
use lakewright_proto::{Error, ErrorCode, boxed};
use lakewright_storage::StorageError;
use lakewright_storage::object::Store;

use super::Backup;
use super::task::blocking;

const ROOT: &str = "_lakewright/journal";
/// Holds the name of the latest segment, whose loss would otherwise leave no trace.
const HEAD: &str = "_lakewright/journal.head";
/// Segments that are read or deleted at once.
const CONCURRENCY: usize = 8;

/// The name of a segment.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Segment {
    /// The incarnation that wrote it.
    pub incarnation: u32,
    /// The index of its first entry.
    pub first: u64,
    /// The index of its last entry.
    pub last: u64,
    /// The checksum of the state after the last entry.
    pub sum: u64,
}

impl Segment {
    fn key(self) -> String {
        let Self { incarnation, first, last, sum } = self;
        format!("{ROOT}/{incarnation:05}-{first:020}-{last:020}-{sum:020}.log")
    }

    fn parse(key: &str) -> Option<Self> {
        let name = key.rsplit_once('/')?.1.strip_suffix(".log")?;
        let numbers: Option<Vec<u64>> = name.split('-').map(|n| n.parse().ok()).collect();
        let [incarnation, first, last, sum] = numbers?[..] else { return None };
        Some(Self { incarnation: incarnation.try_into().ok()?, first, last, sum })
    }
}

/// Lists the segments in order.
#[boxed]
pub async fn list(store: &Store) -> Result<Vec<Segment>, Error> {
    let mut objects = store.list(ROOT);
    let mut all = Vec::new();
    while let Some(object) = objects.try_next().await? {
        all.extend(Segment::parse(object.location.as_ref()));
    }
    all.sort_unstable();
    Ok(all)
}

/// Writes consecutive entries, if there are any.
pub(super) async fn write(
    store: &Store,
    incarnation: u32,
    entries: Vec<Arc<Entry>>,
) -> Result<Option<Segment>, Error> {
    let (Some(first), Some(last)) = (entries.first(), entries.last()) else { return Ok(None) };
    let segment = Segment { incarnation, first: first.index, last: last.index, sum: last.after };
    let bytes = blocking(move || {
        let plain = encode_value(&entries.iter().map(Arc::as_ref).collect::<Vec<&Entry>>())?;
        Ok(zstd::bulk::compress(&plain, 1).map_err(|e| StorageError::io("the journal", e))?)
    });
    store.put(&segment.key(), bytes.await?.into()).await?;
    Ok(Some(segment))
}

/// Records the segment that was just written, if any. It is only a lower bound, so a commit need
/// not wait for the disk again.
pub(super) async fn set_head(store: &Store, segment: Option<Segment>) -> Result<(), Error> {
    let Some(segment) = segment else { return Ok(()) };
    Ok(store.put_unsynced(HEAD, segment.key().into()).await?)
}

/// Returns an incarnation and an index that the journal has reached. After a crash or concurrent
/// writes, it can be longer.
#[boxed]
pub async fn head(store: &Store) -> Result<Option<(u32, u64)>, Error> {
    let name = match store.get(HEAD).await {
        Err(e) if e.is_lost() => return Ok(None),
        name => name?,
    };
    let segment = Segment::parse(&String::from_utf8_lossy(&name));
    Ok(segment.map(|s| (s.incarnation, s.last)))
}

/// Deletes the segments that a backup includes.
pub(super) async fn prune(store: &Store, backup: &Backup) -> Result<(), Error> {
    let mut old = list(store).await?;
    old.retain(|s| (s.incarnation, s.last) <= (backup.incarnation, backup.log_index));
    let deleted = stream::iter(old).map(|s| async move { store.delete(&s.key()).await });
    Ok(deleted.buffer_unordered(CONCURRENCY).try_collect().await?)
}

/// How far the journal has advanced a catalog.
#[derive(Debug)]
pub struct Replayed {
    /// The index of the last entry in the state.
    pub index: u64,
    /// Why later entries could not be applied.
    pub gap: Option<String>,
}

/// Reads the catalog after each entry.
pub type Observer = Arc<dyn Fn(&CatalogStore) -> Result<(), Error> + Send + Sync>;

/// Applies the entries after `index`, up to `until`.
#[boxed]
pub async fn replay(
    store: &Store,
    state: &Arc<CatalogStore>,
    incarnation: u32,
    mut index: u64,
    until: u64,
    observer: Option<Observer>,
) -> Result<Replayed, Error> {
    let mut segments = list(store).await?;
    segments.retain(|s| s.incarnation == incarnation && s.last > index && s.first <= until);
    let end = segments.iter().map(|s| s.last.min(until)).max().unwrap_or(index);
    let fetched = stream::iter(segments).map(|s| async move { (s, store.get(&s.key()).await) });
    let mut fetched = fetched.buffered(CONCURRENCY);
    let mut cause = None;
    while let Some((segment, bytes)) = fetched.next().await {
        if segment.first > index + 1 {
            break;
        }
        let entries = blocking(move || {
            let plain = zstd::decode_all(&bytes?[..]);
            let plain = plain.map_err(|e| StorageError::corrupt(segment.key(), e.to_string()))?;
            Ok(decode_value::<Vec<Entry>>(&segment.key(), &plain)?)
        });
        let entries = match entries.await {
            // Another segment may have the same entries.
            Err(e) if matches!(e.code, ErrorCode::DataLoss | ErrorCode::NotFound) => {
                cause = Some(e.message);
                continue;
            }
            entries => entries?,
        };
        let state = Arc::clone(state);
        let observer = observer.clone();
        index = blocking(move || {
            for entry in entries {
                if entry.index == index + 1 && index < until && state.redo(entry)? {
                    index += 1;
                    if let Some(observe) = &observer {
                        observe(&state)?;
                    }
                }
            }
            Ok(index)
        })
        .await?;
    }
    let missing = || format!("entry {} is missing from {}", index + 1, store.location(ROOT));
    Ok(Replayed { index, gap: (index < end).then(|| cause.unwrap_or_else(missing)) })
}
