//! A range of the WAL, decoded once and split by table. Each table reads it at its own pace.

use std::collections::{HashMap, VecDeque};
use std::io::{self, SeekFrom};
use std::ops::Range;
use std::sync::Arc;

use bytes::{Buf as _, Bytes};
use lakewright_connector::SourceError;
use lakewright_connector::postgres::retry;
use lakewright_proto::{Advise as _, Step};
use tokio::fs::File;
use tokio::io::{AsyncReadExt as _, AsyncSeekExt as _, AsyncWriteExt as _};
use tokio::sync::Mutex;

use crate::postgres::table::Table;

/// A window ends at the first transaction boundary after this many new messages.
pub const WINDOW_MESSAGES: u64 = 200_000;
/// Decoding starts at the slot if that is at most this far back, for runs that are about to start.
pub const MAX_REDECODED_BYTES: u64 = 16 << 20;
/// Consecutive windows are kept up to this size, for the tables that poll later.
const KEPT_BYTES: u64 = 16 << 20;
/// The approximate size of a table's log without messages.
const LOG_BYTES: u64 = 256;
/// Messages beyond this size are moved to an unnamed temporary file.
const MEMORY_BYTES: usize = 4 << 20;
/// The size limit of that file. The server never splits a transaction between windows.
const MAX_SPILL_BYTES: u64 = 64 << 30;

/// One table's messages, each preceded by its length.
#[derive(Default)]
struct Log {
    /// The offsets and lengths of the chunks in the file.
    spilled: Vec<(u64, usize)>,
    last_chunk: Vec<u8>,
    /// Whether the current transaction's Begin message has been added.
    is_in_transaction: bool,
    /// The partitions whose changes were published as the table's, each with a commit LSN.
    partitions: HashMap<u32, u64>,
}

#[derive(Default)]
pub struct Window {
    /// All transactions that committed in this range are present.
    pub lsns: Range<u64>,
    /// Whether decoding stopped before the end of the WAL.
    pub is_partial: bool,
    /// A server time by which the WAL had reached the end of the range.
    pub reached_by: i64,
    /// The number of messages that the server decoded.
    pub messages: u64,
    bytes: u64,
    logs: HashMap<u32, Log>,
    file: Mutex<Option<File>>,
}

/// Consecutive windows, oldest first.
#[derive(Default)]
pub struct Windows(VecDeque<Arc<Window>>);

/// Splits `pgoutput` messages by table, parsing only their headers.
#[derive(Default)]
pub struct Splitter {
    pub window: Window,
    /// The tables that have each relation's rows. A child's rows are also in its ancestors.
    routes: HashMap<u32, Arc<[u32]>>,
    /// The current Begin message, or `None` if the transaction precedes the window.
    begin: Option<Vec<u8>>,
    /// The relation that the previous message described.
    described: Option<u32>,
    changed: Vec<u32>,
    buffered: usize,
    spilled: u64,
}

fn file_error(error: io::Error) -> SourceError {
    retry(format!("cannot buffer decoded changes in the node's temporary directory: {error}"))
}

pub fn field<const N: usize>(message: &[u8], at: usize) -> Result<[u8; N], SourceError> {
    let bytes = message.get(at..).and_then(|rest| rest.first_chunk::<N>());
    bytes.copied().ok_or_else(|| retry("pgoutput: a message is truncated".to_owned()))
}

impl Log {
    fn push(&mut self, message: &[u8]) -> usize {
        self.last_chunk.extend((message.len() as u32).to_be_bytes());
        self.last_chunk.extend(message);
        message.len() + 4
    }
}

impl Splitter {
    pub fn new<'a>(tables: impl Iterator<Item = &'a Table>, start: u64) -> Self {
        let mut new = Self::default();
        new.window.lsns = start..start;
        let mut routes: HashMap<u32, Vec<u32>> = HashMap::new();
        for table in tables {
            new.window.logs.insert(table.id, Log::default());
            let leaves = table.partitions.iter().map(|leaf| leaf.id).filter(|id| *id != table.id);
            for relation in leaves.chain([table.id]) {
                routes.entry(relation).or_default().push(table.id);
            }
        }
        new.routes = routes.into_iter().map(|(relation, to)| (relation, to.into())).collect();
        new
    }

    /// Adds a message about a relation to the logs of its tables.
    pub fn route(&mut self, relation: u32, message: &[u8]) {
        let Some(tables) = self.routes.get(&relation).cloned() else { return };
        for table in tables.iter() {
            self.add(*table, message);
        }
    }

    pub fn finish(self) -> Window {
        let empty = LOG_BYTES * (1 + self.window.logs.len() as u64);
        Window { bytes: empty + self.buffered as u64 + self.spilled, ..self.window }
    }

    pub async fn push(&mut self, message: &[u8]) -> Result<(), SourceError> {
        self.window.messages += 1;
        let described = self.described.take();
        match message.first() {
            Some(b'B') => {
                let is_inside = u64::from_be_bytes(field(message, 1)?) >= self.window.lsns.start;
                self.begin = is_inside.then(|| message.to_vec());
            }
            Some(b'C') => {
                self.window.lsns.end = u64::from_be_bytes(field(message, 10)?);
                for table in self.changed.drain(..) {
                    let log = self.window.logs.entry(table).or_default();
                    self.buffered += log.push(message);
                    log.is_in_transaction = false;
                }
            }
            Some(b'R' | b'I' | b'U' | b'D') => {
                let relation = u32::from_be_bytes(field(message, 1)?);
                if message.starts_with(b"R") {
                    self.described = Some(relation);
                } else if let Some(partition) = described.filter(|id| *id != relation) {
                    // A partition is described before its first change, even if that names its root.
                    if let Some((log, begin)) =
                        self.window.logs.get_mut(&relation).zip(self.begin.as_ref())
                    {
                        log.partitions.insert(partition, u64::from_be_bytes(field(begin, 1)?));
                    }
                }
                self.route(relation, message);
            }
            Some(b'T') => {
                for at in (6..message.len()).step_by(4) {
                    self.add(u32::from_be_bytes(field(message, at)?), message);
                }
            }
            _ => {}
        }
        if self.buffered > MEMORY_BYTES {
            self.spill().await.map_err(file_error)?;
        }
        if self.spilled > MAX_SPILL_BYTES {
            return Err(SourceError::fatal(
                format!("the pending changes exceed {} GiB", MAX_SPILL_BYTES >> 30)
                    .advise("; start a run with {} to copy the tables", [Step::ReadAgain]),
            ));
        }
        Ok(())
    }

    fn add(&mut self, table: u32, message: &[u8]) {
        let Some(log) = self.window.logs.get_mut(&table) else { return };
        // A relation is described only once, possibly in a transaction that is skipped.
        if !message.starts_with(b"R") && !log.is_in_transaction {
            let Some(begin) = &self.begin else { return };
            self.buffered += log.push(begin);
            log.is_in_transaction = true;
            self.changed.push(table);
        }
        self.buffered += log.push(message);
    }

    async fn spill(&mut self) -> io::Result<()> {
        let mut file = match self.window.file.get_mut().take() {
            Some(file) => file,
            None => File::from_std(tokio::task::spawn_blocking(tempfile::tempfile).await??),
        };
        for log in self.window.logs.values_mut() {
            let chunk = std::mem::take(&mut log.last_chunk);
            if !chunk.is_empty() {
                file.write_all(&chunk).await?;
                log.spilled.push((self.spilled, chunk.len()));
                self.spilled += chunk.len() as u64;
            }
        }
        file.flush().await?;
        *self.window.file.get_mut() = Some(file);
        self.buffered = 0;
        Ok(())
    }
}

impl Windows {
    pub fn push(&mut self, window: Window) {
        if !window.lsns.is_empty() {
            self.0.push_back(Arc::new(window));
        }
    }

    /// Returns the windows in which a table continues from `lsn`.
    pub fn after(&self, table: u32, lsn: u64) -> VecDeque<Arc<Window>> {
        let later = self.0.iter().skip_while(|window| !window.lsns.contains(&lsn));
        later.take_while(|window| window.logs.contains_key(&table)).cloned().collect()
    }

    /// Returns whether a reader at `lsn` has passed a backlog that the `slowest` is still reading.
    pub fn is_ahead(&self, lsn: u64, slowest: u64) -> bool {
        let last = self.0.back();
        last.is_some_and(|w| w.is_partial && w.lsns.contains(&slowest) && lsn >= w.lsns.end)
    }

    /// Drops windows that end by `read` while there are too many. Returns whether another fits.
    pub fn make_room(&mut self, read: u64) -> bool {
        let mut bytes: u64 = self.0.iter().map(|window| window.bytes).sum();
        while bytes > KEPT_BYTES {
            let Some(first) = self.0.pop_front_if(|first| first.lsns.end <= read) else { break };
            bytes -= first.bytes;
        }
        bytes <= KEPT_BYTES
    }
}

impl Window {
    /// Returns the partitions that begin to publish changes through a table at or after `lsn`.
    pub fn partitions(&self, table: u32, lsn: u64) -> Vec<u32> {
        let all = self.logs.get(&table).into_iter().flat_map(|log| &log.partitions);
        all.filter(|(_, at)| **at >= lsn).map(|(id, _)| *id).collect()
    }

    /// Returns the messages in one of a table's chunks. The result is empty after the last chunk.
    pub async fn chunk(&self, table: u32, number: usize) -> Result<VecDeque<Bytes>, SourceError> {
        let mut messages = VecDeque::new();
        let Some(log) = self.logs.get(&table) else { return Ok(messages) };
        let mut file = self.file.lock().await;
        let mut chunk = match (log.spilled.get(number), file.as_mut()) {
            (Some(&(offset, length)), Some(file)) => {
                let mut chunk = vec![0; length];
                file.seek(SeekFrom::Start(offset)).await.map_err(file_error)?;
                file.read_exact(&mut chunk).await.map_err(file_error)?;
                Bytes::from(chunk)
            }
            _ if number == log.spilled.len() => Bytes::copy_from_slice(&log.last_chunk),
            _ => Bytes::new(),
        };
        while !chunk.is_empty() {
            let length = chunk.get_u32() as usize;
            messages.push_back(chunk.split_to(length));
        }
        Ok(messages)
    }
}

#[cfg(test)]
mod tests {
    //! Tests of splitting and spilling.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    #[tokio::test]
    async fn each_table_gets_its_messages_in_order_across_spills() {
        let begin = |lsn: u64| [&b"B"[..], &lsn.to_be_bytes()].concat();
        let commit = |end: u64| [&b"C"[..], &[0; 9], &end.to_be_bytes()].concat();
        let of = |kind: u8, table: u8| [vec![kind, 0, 0, 0, table], vec![0; 1 << 20]].concat();
        let tables = [1, 2, 3].map(|id| Table { id, ..Table::default() });
        let mut splitter = Splitter::new(tables.iter(), 20);
        let mut all = vec![begin(10), of(b'R', 1), of(b'D', 1), commit(11), begin(20)];
        all.extend(b"IUD".iter().flat_map(|kind| [1, 2, 9].map(|table| of(*kind, table))));
        all.extend([commit(21), begin(30), b"T\0\0\0\x01\0\0\0\0\x02".to_vec(), commit(31)]);
        for message in all {
            splitter.push(&message).await.unwrap();
        }
        assert!(splitter.spilled > 0);
        assert_eq!(splitter.window.lsns, 20..31);
        for (table, expected) in [(1, "RBIUDC"), (2, "BIUDCBTC"), (3, "")] {
            let mut kinds = String::new();
            for number in 0..5 {
                let chunk = splitter.window.chunk(table, number).await.unwrap();
                kinds.extend(chunk.iter().map(|message| char::from(message[0])));
            }
            assert_eq!(kinds, expected);
        }
    }
}
