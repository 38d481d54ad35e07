//! Queries what the WAL lacks: the large values that an update did not change, and the row that has
//! an unproven key. If the row has since changed or been deleted, a later WAL record corrects it.

use std::collections::HashMap;

use lakewright_connector::SourceError;
use pg_walstream::ColumnData;
use tokio_postgres::SimpleQueryRow;

use super::{Cursor, TableReader};
use crate::postgres::server::{self, Snapshot, wait};
use crate::postgres::table::{PAGE_BYTES, Table, rows, size};
use crate::postgres::wal::changes::{Change, Decoder, Row, text};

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

fn all_columns(table: &Table) -> Vec<String> {
    table.columns.iter().map(|column| column.name.clone()).collect()
}

/// Returns the keys and columns that must be queried for a change.
fn lacking(table: &Table, decoder: &Decoder, change: Change) -> (Vec<Vec<String>>, Vec<String>) {
    match change {
        Change::Row { upserted: Some((key, row)), .. } => {
            (vec![key], omitted(table, decoder, &row).1)
        }
        Change::Keys(keys) => (keys, all_columns(table)),
        _ => Default::default(),
    }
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
        let Some(values) = self.look_up(cursor, &key, columns).await? else { return Ok(None) };
        for (at, value) in places.into_iter().zip(values) {
            row[at] = value;
        }
        Ok(Some((key, row)))
    }

    /// Returns the row that has a key now, in the table's columns.
    pub(super) async fn current_row(
        &self,
        cursor: &mut Cursor,
        key: &[String],
    ) -> Result<Option<Vec<ColumnData>>, SourceError> {
        let row = self.look_up(cursor, key, all_columns(&self.table)).await?;
        // An equal key with another spelling, such as 1.0 for 1, has its own change.
        let is_spelled_alike = |row: &Vec<ColumnData>| {
            let value = |name: &String| {
                text(&row[self.table.columns.iter().position(|column| column.name == *name)?])
            };
            self.table.key.iter().map(value).eq(key.iter().map(|part| Some(part.as_str())))
        };
        Ok(row.filter(is_spelled_alike))
    }

    async fn look_up(
        &self,
        cursor: &mut Cursor,
        key: &[String],
        columns: Vec<String>,
    ) -> Result<Option<Vec<ColumnData>>, SourceError> {
        // A page that fills up may lack the row, and the next query is then for that row alone.
        while cursor.fetched.columns != columns
            || !cursor.fetched.snapshot.sees(cursor.decoder.xid)
            || !cursor.fetched.rows.contains_key(key)
        {
            cursor.fetched = self.fetch(cursor, key, columns.clone()).await?;
        }
        let Some(Some(row)) = cursor.fetched.rows.get(key) else { return Ok(None) };
        // The number of the key's rows and its position precede the values.
        if row.get(0) != Some("1") {
            return Err(self.table.ambiguous_key());
        }
        let value = |at| row.get(at).map_or(ColumnData::null(), |v| ColumnData::text(v.into()));
        Ok(Some((2..row.len()).map(value).collect()))
    }

    /// Queries a row, and those of the next changes that lack the same columns.
    async fn fetch(
        &self,
        cursor: &Cursor,
        key: &[String],
        columns: Vec<String>,
    ) -> Result<Fetched, SourceError> {
        let client = &self.session.client;
        let xid = cursor.decoder.xid;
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
        let mut decoder = cursor.decoder.fork();
        let mut place = self.position.place;
        for message in cursor.messages.iter().take(4 * cursor.fetched.ahead) {
            let Some(change) = decoder.take(message.clone(), &mut place)? else { continue };
            let (later_keys, later_columns) = lacking(&self.table, &decoder, change);
            for key in later_keys {
                if later_columns == columns && !keys.contains(&key) {
                    keys.push(key);
                }
            }
            if keys.len() > cursor.fetched.ahead {
                break;
            }
        }
        let names: Vec<&str> = columns.iter().map(String::as_str).collect();
        let fetched = rows(client, &self.table.rows_query(&keys, &names)).await?;
        let bytes: usize = fetched.iter().map(size).sum();
        let ahead = match bytes < PAGE_BYTES {
            true => (PAGE_BYTES / 2 * fetched.len().max(1) / bytes.max(1)).min(8 * keys.len()),
            false => 0,
        };
        let deleted = keys.iter().filter(|_| bytes < PAGE_BYTES).map(|key| (key.clone(), None));
        let mut rows: HashMap<_, _> = deleted.collect();
        for row in fetched {
            let key = row.get(1).and_then(|at| keys.get(at.parse::<usize>().ok()?));
            rows.extend(key.map(|key| (key.clone(), Some(row))));
        }
        Ok(Fetched { snapshot, columns, rows, ahead: ahead.min(MAX_ROWS - 1) })
    }
}
