//! Converts a table's changes in the shared WAL windows to records.

use std::collections::{HashMap, VecDeque};
use std::sync::Arc;
use std::time::{Duration, Instant};

use lakewright_connector::{Fetch, SourceError};
use lakewright_proto::RecordOperation::{Delete, Upsert};

use super::lookup::Fetched;
use super::{Cursor, Step, TableReader};
use crate::postgres::records::Records;
use crate::postgres::table::PAGE_BYTES;
use crate::postgres::wal::changes::{Change, Decoder, Row, WalPosition, text};
use crate::postgres::wal::transcode::transcode;

/// Without new records, the position is committed after this interval, this much WAL or a window
/// with this many messages. Until then the table holds the slot, and those messages are repeated.
const QUIET: Duration = Duration::from_secs(60);
const QUIET_BYTES: u64 = 8 << 20;
const QUIET_MESSAGES: u64 = 5_000;

impl TableReader {
    pub(super) async fn open_window(&mut self) -> Result<Fetch, SourceError> {
        self.position.is_repair = false;
        let from = self.position.place.lsn;
        self.position.copied.take_if(|copied| from >= copied.until);
        if from >= self.survey.now.lsn {
            return self.caught_up(0).await;
        }
        // A partition that no poll sees is recognized by its description.
        if !std::mem::replace(&mut self.has_followed, true) && self.table.is_partitioned {
            self.session.restart_feed().await;
        }
        let windows = match self.session.windows(self.table.id, from).await {
            // The next window may be waiting for this reader's own position.
            Err(SourceError::Retry { after: Some(_), .. }) if from != self.reported => {
                return self.progress(None);
            }
            windows => windows?,
        };
        for window in &windows {
            self.mark_verified(window.reached_by);
            self.position.written.extend(window.partitions(self.table.id, from));
        }
        let copied = self.position.columns.map(|columns| columns.count);
        let decoder = Decoder::new(Arc::clone(&self.table), copied);
        let messages = VecDeque::new();
        let fetched = Fetched::default();
        let cursor = Cursor { windows, decoder, messages, next_chunk: 0, passed: 0, fetched };
        self.step = Step::Changes(Box::new(cursor));
        Ok(Fetch::Again)
    }

    pub(super) async fn changes(&mut self, mut cursor: Box<Cursor>) -> Result<Fetch, SourceError> {
        let mut is_partial = false;
        while cursor.messages.is_empty() {
            let Some(window) = cursor.windows.front().cloned() else {
                return match self.position.place.lsn >= self.survey.now.lsn {
                    true => self.caught_up(cursor.passed).await,
                    false if is_partial => self.progress(None),
                    false => Ok(Fetch::Again),
                };
            };
            cursor.messages = window.chunk(self.table.id, cursor.next_chunk).await?;
            let session = &*self.session;
            Box::pin(transcode(&mut cursor.messages, &session.encoding, &session.client)).await?;
            cursor.next_chunk += 1;
            if cursor.messages.is_empty() {
                self.position.place.reach(window.lsns.end);
                cursor.windows.pop_front();
                cursor.passed += window.messages;
                cursor.next_chunk = 0;
                is_partial = window.is_partial;
            } else if self.table.is_keyless() {
                self.wanted_keys = Some(self.removed(&cursor)?).filter(|rows| !rows.is_empty());
                self.stored_keys = HashMap::new();
                self.step = Step::Changes(cursor);
                return Ok(Fetch::Again);
            }
        }
        let mut records = Records::new(&self.stream, self.record_bytes);
        while records.bytes() < PAGE_BYTES {
            let Some(message) = cursor.messages.pop_front() else { break };
            let before = self.position.place;
            match cursor.decoder.take(message, &mut self.position.place)? {
                None => {}
                Some(_) if self.is_copied(cursor.decoder.xid, &self.position.place) => {}
                Some(Change::Keyless { old, new }) => {
                    self.note_columns(&cursor.decoder);
                    self.write_keyless(&cursor, old, new, &mut records);
                }
                Some(Change::Row { deleted, upserted }) => {
                    self.note_columns(&cursor.decoder);
                    match self.complete(&mut cursor, upserted).await {
                        Ok(row) => self.write(&cursor.decoder, deleted, row, &mut records),
                        Err(e) => return self.stop_before(before, records, e),
                    }
                }
                Some(Change::Keys(keys)) => {
                    self.note_columns(&cursor.decoder);
                    if let Err(e) = self.write_current(&mut cursor, keys, &mut records).await {
                        return self.stop_before(before, records, e);
                    }
                }
                Some(Change::Unreadable(why)) => {
                    // The new copy supersedes the records of this batch.
                    self.position.identity = 0;
                    self.stale_at = Instant::now();
                    let notice = self.gap(why);
                    return self.progress([notice]);
                }
                Some(Change::Truncate) => {
                    // Treat this as an empty snapshot. The next poll reads the later changes.
                    let behind = self.position.place;
                    self.position.place = before;
                    let fetch = self.finish_batch(records)?;
                    self.position.place = behind;
                    self.position.truncated_by = Some(cursor.decoder.xid);
                    self.step = Step::EndExport(self.report_position()?);
                    return Ok(fetch);
                }
            }
        }
        self.step = Step::Changes(cursor);
        self.finish_batch(records)
    }

    /// Delivers the changes before one that failed, which the next poll tries again.
    fn stop_before(
        &mut self,
        place: WalPosition,
        records: Records,
        failure: SourceError,
    ) -> Result<Fetch, SourceError> {
        // Records of the failed change may be in the batch, so their version is not used again.
        self.position.place = WalPosition { version: self.position.place.version, ..place };
        match self.finish_batch(records)? {
            Fetch::Again => Err(failure),
            batch => Ok(batch),
        }
    }

    /// Writes the rows that have these keys now, and deletes the keys that have none.
    async fn write_current(
        &mut self,
        cursor: &mut Cursor,
        keys: Vec<Vec<String>>,
        records: &mut Records,
    ) -> Result<(), SourceError> {
        for key in keys {
            let Some(row) = self.current_row(cursor, &key).await? else {
                self.write(&cursor.decoder, Some(key), None, records);
                continue;
            };
            let place = &mut self.position.place;
            let version = place.next_version(cursor.decoder.committed_at);
            let values = self.table.columns.iter().zip(row.iter().map(text));
            records.push((&key, version, place.lsn), Upsert, values);
        }
        Ok(())
    }

    /// Notes that the last change has other columns than the table.
    fn note_columns(&mut self, decoder: &Decoder) {
        if decoder.is_altered() {
            // A copy must follow even if the column has since got its name back.
            self.position.shape = 0;
        }
        if !decoder.has_leading_columns() {
            self.position.columns = None;
        }
    }

    fn write(
        &mut self,
        decoder: &Decoder,
        deleted: Option<Vec<String>>,
        upserted: Option<Row>,
        records: &mut Records,
    ) {
        let place = &mut self.position.place;
        let columns = decoder.columns();
        let version = place.next_version(decoder.committed_at);
        let lsn = place.lsn;
        if let Some(key) = deleted {
            let column = |name: &String| columns.iter().find(|column| column.name == *name);
            let values = self.table.key.iter().filter_map(column).zip(&key);
            records.push((&key, version, lsn), Delete, values.map(|(c, v)| (c, Some(v.as_str()))));
        }
        if let Some((key, row)) = upserted {
            records.push((&key, version, lsn), Upsert, columns.iter().zip(row.iter().map(text)));
        }
    }

    /// Ends a poll whose windows had `messages` for all tables.
    async fn caught_up(&mut self, messages: u64) -> Result<Fetch, SourceError> {
        let definition = self.position.definition;
        if let Some(fetch) = self.repair().await? {
            return Ok(fetch);
        }
        self.step = Step::Rest;
        let moved = self.position.place.lsn.saturating_sub(self.reported);
        let is_due = moved > QUIET_BYTES
            || messages > QUIET_MESSAGES
            || self.checkpointed_at.is_none_or(|at| at.elapsed() > QUIET);
        if moved > 0 && is_due || definition != self.position.definition {
            self.checkpointed_at = Some(Instant::now());
            return self.progress(None);
        }
        Ok(Fetch::Again)
    }
}
