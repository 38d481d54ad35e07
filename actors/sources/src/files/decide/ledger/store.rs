//! Stores a ledger. The position holds its latest changes and names the immutable segments that
//! hold the rest, so the ledger commits with the records and is restored with them.

use std::collections::BTreeMap;
use std::io::{self, BufReader, BufWriter, Write as _};

use lakewright_connector::SourceError;
use lakewright_storage::object::Store;
use lakewright_storage::paths::LEDGER_BASE;
use serde::{Deserialize, Serialize};
use tokio::runtime::Handle;
use uuid::Uuid;

use super::{Ledger, Record};
use crate::files::decide::position::Position;
use crate::files::decode::entry::is_false;
use crate::files::find::listing::now_micros;

/// The maximum size of the changes in a position.
const INLINE_BYTES: usize = 8 << 10;
/// More segments than this are combined.
const MAX_SEGMENTS: usize = 32;

/// The part of a ledger that is in the position. The sweep of old segments reads `segments`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Head {
    /// The directory of the segments.
    id: Uuid,
    /// The hash of the connector's `url`.
    pub(super) url: u64,
    /// The ID of the latest record.
    pub(super) last: u64,
    /// A base segment and the changes to it.
    pub(super) segments: Vec<String>,
    /// Later changes. `None` removes a record.
    pub(super) changes: BTreeMap<u64, Option<Record>>,
    /// Files that were read before the ledger existed are still being added.
    #[serde(skip_serializing_if = "is_false")]
    pub(super) is_adopting: bool,
    /// Some listed files were read but have no record.
    #[serde(skip_serializing_if = "is_false")]
    pub(super) is_partial: bool,
    /// The table may have rows of files that have no record.
    #[serde(skip_serializing_if = "is_false")]
    pub(super) has_unknown_rows: bool,
}

impl Head {
    /// Returns the head in a position, if it has one.
    pub(super) fn of(position: &Position) -> serde_json::Result<Option<Self>> {
        position.ledger.as_ref().map(Self::deserialize).transpose()
    }

    /// Returns a head with just one of the segments.
    pub(super) fn only(&self, segment: &str) -> Self {
        Self { id: self.id, segments: vec![segment.to_owned()], ..Self::default() }
    }

    pub(super) fn new(url: u64, is_adopting: bool) -> Self {
        Self {
            id: Uuid::now_v7(),
            url,
            is_adopting,
            has_unknown_rows: is_adopting,
            ..Self::default()
        }
    }
}

/// The segments of a tenant's ledgers. Its methods block.
pub struct LedgerStore {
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

impl Ledger {
    fn apply(&mut self, (id, record): (u64, Option<Record>)) {
        match record {
            Some(record) => self.put(record),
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

impl LedgerStore {
    /// Creates a store for ledgers of at most `budget` bytes. Call it within a runtime.
    pub fn new(store: Store, budget: usize) -> Self {
        Self { store, handle: Handle::current(), budget }
    }

    /// Reads a ledger. Returns `None` if a segment is missing or damaged.
    pub(super) fn load(&self, head: &Head) -> Result<Option<Ledger>, SourceError> {
        let mut ledger = Ledger { head: head.clone(), ..Ledger::default() };
        for name in &head.segments {
            let bytes = match self.handle.block_on(self.store.get(&format!("{}/{name}", head.id))) {
                Err(e) if e.is_lost() => return Ok(None),
                read => read.map_err(retry)?,
            };
            if ledger.decode(&bytes).is_err() {
                return Ok(None);
            }
        }
        head.changes.clone().into_iter().for_each(|change| ledger.apply(change));
        ledger.changed.extend(head.changes.keys());
        Ok(Some(ledger))
    }

    /// Brings the ledger's head up to date.
    pub(super) fn save(&self, ledger: &mut Ledger) -> Result<(), SourceError> {
        let size = |id: &u64| ledger.get(*id).map_or(size_of::<u128>(), Record::bytes);
        if ledger.changed.iter().map(size).sum::<usize>() <= INLINE_BYTES {
            let changes = ledger.changed.iter().map(|id| (*id, ledger.get(*id).cloned())).collect();
            ledger.head.changes = changes;
            return Ok(());
        }
        let is_base = !(1..MAX_SEGMENTS).contains(&ledger.head.segments.len())
            || ledger.changed.len() * 2 > ledger.records.len();
        let bytes = match is_base {
            true => ledger.encode(ledger.records.keys()),
            false => ledger.encode(ledger.changed.iter()),
        };
        let head = &mut ledger.head;
        let after = head.segments.last().map_or(0, |name| segment_time(name).saturating_add(1));
        let (time, kind) = (now_micros().max(after), if is_base { LEDGER_BASE } else { "" });
        let name = format!("{time}-{:08x}{kind}", rand::random::<u32>());
        let key = format!("{}/{name}", head.id);
        self.handle.block_on(self.store.put(&key, bytes.map_err(retry)?.into())).map_err(retry)?;
        if is_base {
            head.segments.clear();
        }
        head.segments.push(name);
        head.changes.clear();
        ledger.changed.clear();
        Ok(())
    }
}
