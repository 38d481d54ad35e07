//! Stores bookmarks. The position holds the latest changes and names the immutable segments that
//! hold the rest, so the bookmarks commit with the records and are restored with them.

use std::collections::BTreeMap;
use std::io::{self, BufReader, BufWriter, Write as _};

use lakewright_connector::SourceError;
use lakewright_storage::object::Store;
use lakewright_storage::paths::LEDGER_BASE;
use serde::{Deserialize, Serialize};
use tokio::runtime::Handle;
use uuid::Uuid;

use super::{Bookmark, Marks};
use crate::files::decide::position::Position;
use crate::files::decode::entry::is_false;
use crate::files::find::listing::now_micros;

/// The maximum size of the changes in a position.
const INLINE_BYTES: usize = 8 << 10;
/// More segments than this are combined.
const MAX_SEGMENTS: usize = 32;

/// The part of the bookmarks that is in the position. The sweep of old segments reads `segments`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Head {
    /// The directory of the segments.
    id: Uuid,
    /// The ID of the latest bookmark.
    pub(super) last: u64,
    /// A base segment and the changes to it.
    pub(super) segments: Vec<String>,
    /// Later changes. `None` removes a bookmark.
    pub(super) changes: BTreeMap<u64, Option<Bookmark>>,
    /// Files that were read before there were bookmarks are still being added.
    #[serde(skip_serializing_if = "is_false")]
    pub(super) is_adopting: bool,
    /// Some listed files were read but have no bookmark.
    #[serde(skip_serializing_if = "is_false")]
    pub(super) is_partial: bool,
    /// The `pattern` whose files have all been read, or nothing if there was none.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub(super) pattern: String,
    /// If the segments were lost, the time of the newest file that may have been read by then.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) lost_until: Option<i64>,
}

impl Head {
    /// Returns the head in a position, if it has one.
    pub(super) fn of(position: &Position) -> serde_json::Result<Option<Self>> {
        position.bookmarks.as_ref().map(Self::deserialize).transpose()
    }

    pub(super) fn new(is_adopting: bool, pattern: &str) -> Self {
        Self { id: Uuid::now_v7(), is_adopting, pattern: pattern.to_owned(), ..Self::default() }
    }
}

/// The segments of a tenant's bookmarks. Its methods block.
pub struct SegmentStore {
    store: Store,
    handle: Handle,
    pub(super) budget: usize,
}

fn retry(e: impl std::fmt::Display) -> SourceError {
    let message = format!("cannot access the file history: {e}");
    SourceError::Retry { message, after: None }
}

/// Names sort by time. The number also increases if the clock is set back.
fn segment_time(name: &str) -> i64 {
    name.split('-').next().and_then(|time| time.parse().ok()).unwrap_or(i64::MAX)
}

impl Marks {
    fn apply(&mut self, (id, mark): (u64, Option<Bookmark>)) {
        match mark {
            Some(mark) => self.put(mark),
            None => self.remove(id),
        }
    }

    fn decode(&mut self, bytes: &[u8]) -> io::Result<()> {
        let text = BufReader::new(zstd::stream::read::Decoder::new(bytes)?);
        for change in serde_json::Deserializer::from_reader(text).into_iter() {
            self.apply(change?);
        }
        self.changed.clear();
        Ok(())
    }

    fn encode<'a>(&self, ids: impl Iterator<Item = &'a u64>) -> io::Result<Vec<u8>> {
        let mut packed = zstd::stream::write::Encoder::new(Vec::new(), 1)?;
        packed.include_checksum(true)?;
        let mut text = BufWriter::new(packed);
        for id in ids {
            serde_json::to_writer(&mut text, &(id, self.get(*id)))?;
            text.write_all(b"\n")?;
        }
        text.into_inner().map_err(io::IntoInnerError::into_error)?.finish()
    }
}

impl SegmentStore {
    /// Creates a store for bookmarks of at most `budget` bytes. Call it within a runtime.
    pub fn new(store: Store, budget: usize) -> Self {
        Self { store, handle: Handle::current(), budget }
    }

    /// Reads the bookmarks. Returns `None` if a segment is missing or damaged.
    pub(super) fn load(&self, head: &Head) -> Result<Option<Marks>, SourceError> {
        let mut marks = Marks { head: head.clone(), ..Marks::default() };
        for name in &head.segments {
            let bytes = match self.handle.block_on(self.store.get(&format!("{}/{name}", head.id))) {
                Err(e) if e.is_lost() => return Ok(None),
                read => read.map_err(retry)?,
            };
            if marks.decode(&bytes).is_err() {
                return Ok(None);
            }
        }
        head.changes.clone().into_iter().for_each(|change| marks.apply(change));
        marks.changed.extend(head.changes.keys());
        Ok(Some(marks))
    }

    /// Brings the head up to date.
    pub(super) fn save(&self, marks: &mut Marks) -> Result<(), SourceError> {
        let size = |id: &u64| marks.get(*id).map_or(size_of::<u128>(), Bookmark::bytes);
        if marks.changed.iter().map(size).sum::<usize>() <= INLINE_BYTES {
            let changes = marks.changed.iter().map(|id| (*id, marks.get(*id).cloned())).collect();
            marks.head.changes = changes;
            return Ok(());
        }
        let is_base = !(1..MAX_SEGMENTS).contains(&marks.head.segments.len())
            || marks.changed.len() * 2 > marks.by_id.len();
        let bytes = match is_base {
            true => marks.encode(marks.by_id.keys()),
            false => marks.encode(marks.changed.iter()),
        };
        let head = &mut marks.head;
        let after = head.segments.last().map_or(0, |name| segment_time(name).saturating_add(1));
        let time = now_micros().max(after);
        let kind = if is_base { LEDGER_BASE } else { "" };
        let name = format!("{time}-{:08x}{kind}", rand::random::<u32>());
        let key = format!("{}/{name}", head.id);
        self.handle.block_on(self.store.put(&key, bytes.map_err(retry)?.into())).map_err(retry)?;
        if is_base {
            head.segments.clear();
        }
        head.segments.push(name);
        head.changes.clear();
        marks.changed.clear();
        Ok(())
    }
}
