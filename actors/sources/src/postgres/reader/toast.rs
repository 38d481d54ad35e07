//! Fetches the large values that an update did not change, which the WAL omits. If the row has since
//! changed or been deleted, a later WAL record corrects it.

use std::collections::HashMap;

use lakewright_connector::SourceError;
use pg_walstream::ColumnData;
use tokio_postgres::SimpleQueryRow;

use super::{Cursor, TableReader};
use crate::postgres::server::{self, wait, Snapshot};
use crate::postgres::table::{rows, size, Table, PAGE_BYTES};
use crate::postgres::wal::changes::{Change, Decoder, Row};

/// Maximum rows of one query.
const MAX_ROWS: usize = 256;

/// The result of the last query.
#[derive(Default)]
pub(super) struct Fetched {
    /// The query saw at least these transactions.
    snapshot: Snapshot,
    columns: Vec<String>,
    /// By key. `None` if the row has been deleted.
    rows: HashMap<Vec<String>, Option<SimpleQueryRow>>,
    /// How many further rows are expected to fit in a page.
    ahead: usize,
}

/// Returns the positions and names of the values that a row lacks.
fn omitted(table: &Table, decoder: &Decoder, row: &[ColumnData]) -> (Vec<usize>, Vec<String>) {
    let values = row.iter().zip(decoder.columns()).enumerate();
    let lacking =
        values.filter(|(_, (value, of))| value.is_unchanged() && table.has_column(&of.name));
    lacking.map(|(at, (_, column))| (at, column.name.clone())).unzip()
}

impl TableReader {
    /// Fills in the omitted values of a row. Returns `None` if it has been deleted.
    pub(super) async fn complete(
        &self,
        cursor: &mut Cursor,
        row: Option<Row>,
    ) -> Result<Option<Row>, SourceError> {
        let Some((key, mut row)) = row else { return Ok(None) };
        let (places, columns) = omitted(&self.table, &cursor.decoder, &row);
        if places.is_empty() {
            return Ok(Some((key, row)));
        }
        // A page that fills up may lack the row, and the next query is then for that row alone.
        while cursor.fetched.columns != columns
            || !cursor.fetched.snapshot.sees(cursor.decoder.xid)
            || !cursor.fetched.rows.contains_key(&key)
        {
            cursor.fetched = self.fetch(cursor, &key, columns.clone()).await?;
        }
        let Some(Some(now)) = cursor.fetched.rows.get(&key) else { return Ok(None) };
        for (from, at) in places.into_iter().enumerate() {
            row[at] = now.get(1 + from).map_or(ColumnData::null(), |v| ColumnData::text(v.into()));
        }
        Ok(Some((key, row)))
    }

    /// Queries a row, and those of the next changes that lack the same columns.
    async fn fetch(
        &self,
        cursor: &Cursor,
        key: &[String],
        columns: Vec<String>,
    ) -> Result<Fetched, SourceError> {
        let (client, xid) = (&self.session.client, cursor.decoder.xid);
        // A commit is in the WAL before queries see it, and nothing would correct an older value.
        let snapshot = match self.survey.now.snapshot.sees(xid) {
            true => self.survey.now.snapshot.clone(),
            false => server::now(client).await?.snapshot,
        };
        if !snapshot.sees(xid) {
            return Err(wait(
                "a committed transaction is not visible yet; it may be waiting for a synchronous \
                 standby",
            ));
        }
        let mut keys = vec![key.to_vec()];
        let (mut decoder, mut place) = (cursor.decoder.fork(), self.position.place);
        for message in cursor.messages.iter().take(4 * cursor.fetched.ahead) {
            let change = decoder.take(message.clone(), &mut place)?;
            if let Some(Change::Row { upserted: Some((key, row)), .. }) = change {
                if omitted(&self.table, &decoder, &row).1 == columns && !keys.contains(&key) {
                    keys.push(key);
                }
            }
            if keys.len() > cursor.fetched.ahead {
                break;
            }
        }
        let names: Vec<&str> = columns.iter().map(String::as_str).collect();
        let found = rows(client, &self.table.rows_query(&keys, &names)).await?;
        let bytes: usize = found.iter().map(size).sum();
        let ahead = match bytes < PAGE_BYTES {
            true => (PAGE_BYTES / 2 * found.len().max(1) / bytes.max(1)).min(8 * keys.len()),
            false => 0,
        };
        let deleted = keys.iter().filter(|_| bytes < PAGE_BYTES).map(|key| (key.clone(), None));
        let mut rows: HashMap<_, _> = deleted.collect();
        for row in found {
            let key = row.get(0).and_then(|at| keys.get(at.parse::<usize>().ok()?));
            rows.extend(key.map(|key| (key.clone(), Some(row))));
        }
        Ok(Fetched { snapshot, columns, rows, ahead: ahead.min(MAX_ROWS - 1) })
    }
}
