//! Replicates a table without a key, which may have equal rows.
//!
//! A record's key is the digest of its values with a unique suffix. A delete names only the values,
//! so it takes the key of any stored row with that digest. Inserts are not idempotent, so the copy
//! reads one snapshot, and the transactions that it has seen are skipped in the WAL.

use std::collections::HashMap;
use std::pin::Pin;

use futures::TryStreamExt as _;
use lakewright_connector::gap::Recovery;
use lakewright_connector::postgres::postgres_error;
use lakewright_connector::{DIGEST_END, Fetch, SourceError, SourceNotice};
use lakewright_proto::RecordOperation::{Delete, Upsert};
use pg_walstream::ColumnData;
use tokio_postgres::{Client, SimpleQueryMessage, SimpleQueryStream};
use xxhash_rust::xxh3::Xxh3;

use super::{Cursor, Step, TableReader};
use crate::postgres::position::Copied;
use crate::postgres::records::Records;
use crate::postgres::server::{self, query_error};
use crate::postgres::table::{Column, PAGE_BYTES, PAGE_ROWS, check_text};
use crate::postgres::wal::changes::{Change, WalPosition, text};

/// A copy in progress. It has its own connection, because its transaction stays open.
pub(super) struct Scan {
    client: Client,
    page: Pin<Box<SimpleQueryStream>>,
    rows: u64,
}

async fn next_page(client: &Client) -> Result<Pin<Box<SimpleQueryStream>>, SourceError> {
    let page = client.simple_query_raw(&format!("FETCH {PAGE_ROWS} FROM copied")).await;
    page.map(Box::pin).map_err(postgres_error)
}

/// Hashes a row. The columns of a partition may be in another order than those of its table.
fn digest<'a>(values: impl Iterator<Item = (&'a Column, Option<&'a str>)>) -> String {
    let hash = |(column, value): (&Column, Option<&str>)| {
        let mut hasher = Xxh3::new();
        [column.name.as_str(), "\0", value?].iter().for_each(|part| hasher.update(part.as_bytes()));
        Some(hasher.digest128())
    };
    format!("{:032x}", values.filter_map(hash).fold(0, u128::wrapping_add))
}

fn values<'a>(
    columns: &'a [Column],
    row: &'a [ColumnData],
) -> impl Iterator<Item = (&'a Column, Option<&'a str>)> {
    columns.iter().zip(row.iter().map(text))
}

impl TableReader {
    /// Deletes all rows before a new copy, whose keys would not replace them.
    pub(super) fn clear(&mut self, notice: Option<SourceNotice>) -> Result<Fetch, SourceError> {
        self.position.identity = 0;
        self.has_rows = false;
        self.step = Step::EndExport(self.report_position()?);
        self.progress(notice)
    }

    pub(super) async fn begin_scan(&mut self) -> Result<Fetch, SourceError> {
        let client = self.session.connect().await?;
        let begin = format!(
            "BEGIN ISOLATION LEVEL REPEATABLE READ READ ONLY;
             SET LOCAL idle_in_transaction_session_timeout = 0;
             DECLARE copied NO SCROLL CURSOR FOR {}",
            self.table.scan_query()
        );
        client.batch_execute(&begin).await.map_err(query_error)?;
        if !self.is_sample {
            let snapshot = server::now(&client).await?.snapshot;
            let until = server::insert_lsn(&client).await?;
            self.position.copied = Some(Copied { snapshot, until });
        }
        let page = next_page(&client).await?;
        self.step = Step::Scan(Box::new(Scan { client, page, rows: 0 }));
        Ok(Fetch::Again)
    }

    /// Reads a batch. Until the last one the position has no identity, so a failure repeats the copy.
    pub(super) async fn scan(&mut self, mut scan: Box<Scan>) -> Result<Fetch, SourceError> {
        let columns = &self.table.columns;
        let WalPosition { lsn, version, .. } = self.position.place;
        let mut records = Records::new(&self.stream, self.record_bytes).with_columns(columns);
        while records.bytes() < PAGE_BYTES {
            match scan.page.try_next().await.map_err(query_error)? {
                Some(SimpleQueryMessage::Row(row)) => {
                    check_text(&row)?;
                    let values = || columns.iter().enumerate().map(|(at, of)| (of, row.get(at)));
                    let key = format!("{}{DIGEST_END}{version}.{}", digest(values()), scan.rows);
                    records.push((&[key], version, lsn), Upsert, values());
                    scan.rows += 1;
                }
                Some(SimpleQueryMessage::CommandComplete(rows)) if rows < PAGE_ROWS as u64 => {
                    self.position.identity = self.table.identity();
                    let end = self.end_copy()?;
                    return self.finish_batch(records).map(|fetch| match fetch {
                        Fetch::Again => end,
                        batch => batch,
                    });
                }
                Some(_) => {}
                None => scan.page = next_page(&scan.client).await?,
            }
        }
        self.step = Step::Scan(scan);
        self.finish_batch(records)
    }

    /// Returns whether the copy has the changes of the transaction at `place`.
    pub(super) fn is_copied(&self, xid: u32, place: &WalPosition) -> bool {
        let copied = self.position.copied.as_ref();
        copied.is_some_and(|copied| place.lsn < copied.until && copied.snapshot.sees(xid))
    }

    /// Counts the rows that the cursor's messages update or delete, by digest.
    pub(super) fn removed(&self, cursor: &Cursor) -> Result<HashMap<String, usize>, SourceError> {
        let mut decoder = cursor.decoder.fork();
        let mut place = self.position.place;
        let mut counts = HashMap::new();
        for message in &cursor.messages {
            let change = decoder.take(message.clone(), &mut place)?;
            if let Some(Change::Keyless { old: Some(old), .. }) = change
                && !self.is_copied(decoder.xid, &place)
            {
                *counts.entry(digest(values(decoder.columns(), &old))).or_default() += 1;
            }
        }
        Ok(counts)
    }

    pub(super) fn write_keyless(
        &mut self,
        cursor: &Cursor,
        old: Option<Vec<ColumnData>>,
        new: Option<Vec<ColumnData>>,
        records: &mut Records,
    ) {
        let columns = cursor.decoder.columns();
        let lsn = self.position.place.lsn;
        for (row, operation) in [(old, Delete), (new, Upsert)] {
            let Some(row) = row else { continue };
            let version = self.position.place.next_version(cursor.decoder.committed_at);
            let digest = digest(values(columns, &row));
            let mut key = format!("{digest}{DIGEST_END}{version}");
            match (operation, self.stored_keys.get_mut(&digest)) {
                (Delete, Some(stored)) if !stored.is_empty() => key = stored.swap_remove(0),
                // DDL changes the digests, and the copy that follows it repairs the table.
                (Delete, _) if cursor.decoder.is_altered() => {}
                (Delete, _) => records.report(self.unmatched()),
                (_, Some(stored)) => stored.push(key.clone()),
                (_, None) => {}
            }
            records.push((&[key], version, lsn), operation, values(columns, &row));
        }
    }

    fn unmatched(&self) -> SourceNotice {
        let missing = format!(
            "{} has no key, and a row that was updated or deleted there is not in Silver",
            self.table.sql()
        );
        let remedy = "to remove it, check that a later pack accepts the old row";
        SourceNotice::gap(missing, Recovery::FullRun(remedy))
    }
}
