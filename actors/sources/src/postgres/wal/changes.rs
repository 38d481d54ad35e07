//! Decodes `pgoutput` messages into changes to one table and tracks the WAL position. Does no I/O.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use bytes::Bytes;
use lakewright_connector::SourceError;
use lakewright_connector::postgres::retry;
use pg_walstream::{
    ColumnData, LogicalReplicationMessage as Message, LogicalReplicationParser, TupleData,
};
use serde::{Deserialize, Serialize};

use crate::postgres::table::{Column, Table};

/// From 1970 to PostgreSQL's epoch, the year 2000, in microseconds.
pub const EPOCH: i64 = 946_684_800_000_000;

/// A position in the WAL.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WalPosition {
    /// All transactions committed before this LSN have been read.
    pub lsn: u64,
    /// The number of changes read from the transaction committed at `lsn`.
    pub taken: u64,
    /// The last record's version. It is the commit time, made strictly increasing because one
    /// transaction can delete and reinsert a row.
    pub version: i64,
    /// The commit LSN and time of the last transaction read.
    pub last_commit: Option<(u64, i64)>,
}

impl WalPosition {
    /// Marks everything before `lsn` as read.
    pub fn reach(&mut self, lsn: u64) {
        if lsn > self.lsn {
            self.lsn = lsn;
            self.taken = 0;
        }
    }

    pub fn next_version(&mut self, at: i64) -> i64 {
        self.version = at.max(self.version.saturating_add(1));
        self.version
    }
}

/// A row's key and values.
pub type Row = (Vec<String>, Vec<ColumnData>);

/// A decoded change to the table.
#[derive(Debug, PartialEq, Eq)]
pub enum Change {
    /// A delete, an upsert, or both if the key changed.
    Row {
        deleted: Option<Vec<String>>,
        upserted: Option<Row>,
    },
    /// A delete, an insert or both, in a table without a key.
    Keyless {
        old: Option<Vec<ColumnData>>,
        new: Option<Vec<ColumnData>>,
    },
    /// Rows gained or lost these unproven keys, which other rows may have too.
    Keys(Vec<Vec<String>>),
    Truncate,
    /// The change cannot be applied, for this reason.
    Unreadable(&'static str),
}

/// Decodes one table's messages from consecutive windows.
pub struct Decoder {
    parser: LogicalReplicationParser,
    table: Arc<Table>,
    /// The columns of the table and of each partition, whose order may differ.
    relations: HashMap<u32, Vec<Column>>,
    /// For each inheriting table, whether each of its columns is also its parent's.
    inherited: HashMap<u32, Vec<bool>>,
    /// How many columns the table had when it was last checked. Changes may precede the others.
    checked: Option<usize>,
    /// The relations that lack a current column, other than those.
    altered: HashSet<u32>,
    /// The relations whose columns are not the table's first ones.
    reordered: HashSet<u32>,
    /// The relation and transaction of the last change.
    relation: u32,
    pub xid: u32,
    /// The current transaction's commit LSN, followed by its commit time and change count.
    commit_lsn: u64,
    pub committed_at: i64,
    seen: u64,
}

/// Returns a value as a string, or `None` if it is null or omitted.
pub fn text(value: &ColumnData) -> Option<&str> {
    value.is_text().then(|| std::str::from_utf8(value.as_bytes()).ok()).flatten()
}

fn retained<T>(all: impl IntoIterator<Item = T>, is_retained: &[bool]) -> Vec<T> {
    all.into_iter()
        .zip(is_retained)
        .filter_map(|(element, keeps)| keeps.then_some(element))
        .collect()
}

impl Decoder {
    pub fn new(table: Arc<Table>, checked: Option<usize>) -> Self {
        Self {
            parser: LogicalReplicationParser::with_protocol_version(1),
            table,
            relations: HashMap::new(),
            inherited: HashMap::new(),
            checked,
            altered: HashSet::new(),
            reordered: HashSet::new(),
            relation: 0,
            xid: 0,
            commit_lsn: 0,
            committed_at: 0,
            seen: 0,
        }
    }

    /// Returns a decoder in the same state, to look ahead with.
    pub fn fork(&self) -> Self {
        Self {
            parser: LogicalReplicationParser::with_protocol_version(1),
            table: Arc::clone(&self.table),
            relations: self.relations.clone(),
            inherited: self.inherited.clone(),
            altered: self.altered.clone(),
            reordered: self.reordered.clone(),
            ..*self
        }
    }

    /// Returns the columns at the time of the last change.
    pub fn columns(&self) -> &[Column] {
        self.relations.get(&self.relation).map(Vec::as_slice).unwrap_or_default()
    }

    /// Returns whether the last change lacks one of the table's current columns.
    pub fn is_altered(&self) -> bool {
        self.altered.contains(&self.relation)
    }

    /// Returns whether the columns of the last change are the table's first ones, in order.
    pub fn has_leading_columns(&self) -> bool {
        !self.reordered.contains(&self.relation)
    }

    fn column(&self, sent: &pg_walstream::ColumnInfo) -> Column {
        let same = self.table.columns.iter().find(|column| column.type_id == sent.type_id);
        let base_type = same.map_or(sent.type_id, |column| column.base_type);
        Column {
            name: sent.name.to_string(),
            type_id: sent.type_id,
            base_type,
            ..Column::default()
        }
    }

    /// Gives renamed columns their current names, because no pack reads a name that was never seen.
    /// The log has no attribute numbers, but a column without a gap to its neighbor has kept its place.
    fn restore_names(&self, sent: &mut [Column]) {
        let table_columns = &self.table.columns;
        let number =
            |sent: &Column| table_columns.iter().find(|c| c.name == sent.name).map(|c| c.number);
        for at in 0..sent.len() {
            let before = at.checked_sub(1).map_or(Some(0), |before| number(&sent[before]));
            let after = sent.get(at + 1).and_then(number);
            let is_same = |c: &&Column| {
                (before.map(|n| n + 1) == Some(c.number) || after == Some(c.number + 1))
                    && c.type_id == sent[at].type_id
                    && !self.table.key.contains(&c.name)
                    && sent.iter().all(|other| other.name != c.name)
            };
            if let Some(column) =
                table_columns.iter().find(is_same).filter(|_| number(&sent[at]).is_none())
            {
                sent[at].name.clone_from(&column.name);
            }
        }
    }

    fn key_of(&self, row: &[ColumnData]) -> Option<Vec<String>> {
        let part = |name: &String| {
            let at = self.columns().iter().position(|column| column.name == *name)?;
            text(row.get(at)?).map(str::to_owned)
        };
        self.table.key.iter().map(part).collect()
    }

    /// Returns the values that belong to the table's columns.
    fn values(&self, tuple: TupleData) -> Vec<ColumnData> {
        match self.inherited.get(&self.relation) {
            Some(is_inherited) => retained(tuple.columns, is_inherited),
            None => tuple.columns.into_vec(),
        }
    }

    /// Returns `None` if the change lacks the key.
    fn change(
        &self,
        old: Option<TupleData>,
        new: Option<TupleData>,
        is_update: bool,
    ) -> Option<Change> {
        if old.is_none() && new.is_none() {
            return Some(Change::Truncate);
        }
        let old = old.map(|tuple| self.values(tuple));
        let mut new = new.map(|tuple| self.values(tuple));
        let is_invalid = |value: &ColumnData| value.is_text() && text(value).is_none();
        if old.iter().chain(&new).flatten().any(is_invalid) {
            return Some(Change::Unreadable("a change has text that is not UTF-8"));
        }
        // Unchanged TOAST values are omitted from the new row.
        for (value, before) in new.iter_mut().flatten().zip(old.iter().flatten()) {
            if value.is_unchanged() && before.is_text() {
                value.clone_from(before);
            }
        }
        if self.table.is_keyless() {
            return Some(Change::Keyless { old, new });
        }
        let deleted = match &old {
            Some(old) => Some(self.key_of(old)?),
            None => None,
        };
        let upserted = match new {
            Some(row) => Some((self.key_of(&row)?, row)),
            None => None,
        };
        let deleted = deleted.filter(|old| upserted.as_ref().is_none_or(|(key, _)| key != old));
        if self.table.has_unproven_key && (deleted.is_some() || !is_update) {
            let keys = deleted.into_iter().chain(upserted.map(|(key, _)| key));
            return Some(Change::Keys(keys.collect()));
        }
        Some(Change::Row { deleted, upserted })
    }

    /// Decodes a message and advances `place`. Returns `None` if it holds no unread change.
    pub fn take(
        &mut self,
        data: Bytes,
        place: &mut WalPosition,
    ) -> Result<Option<Change>, SourceError> {
        let parsed = self.parser.parse_wal_message_bytes(data);
        let message = parsed.map_err(|e| retry(format!("pgoutput: {e}")))?.message;
        // `O` marks a complete old row, and `K` one that has only the key. A change that is
        // published through its root has the root's mark, but the leaf's values.
        let is_root = |relation: u32| self.table.is_partitioned && relation == self.table.id;
        let lacks_old_row = match message {
            Message::Update { key_type: None, .. } => true,
            Message::Update { relation_id, key_type: Some(mark), .. }
            | Message::Delete { relation_id, key_type: mark, .. } => {
                mark != 'O' && !is_root(relation_id)
            }
            _ => false,
        };
        let is_update = matches!(message, Message::Update { .. });
        let (relation, old, new) = match message {
            Message::Begin { final_lsn, timestamp, xid } => {
                self.xid = xid;
                self.commit_lsn = final_lsn;
                self.committed_at = timestamp + EPOCH;
                self.seen = 0;
                place.reach(final_lsn);
                return Ok(None);
            }
            Message::Commit { end_lsn, .. } => {
                place.reach(end_lsn);
                return Ok(None);
            }
            Message::Relation { relation_id, columns, .. } => {
                let mut columns: Vec<Column> =
                    columns.iter().map(|sent| self.column(sent)).collect();
                if self.table.is_inherited() && relation_id != self.table.id {
                    let is_inherited: Vec<bool> =
                        columns.iter().map(|sent| self.table.has_column(&sent.name)).collect();
                    columns = retained(columns, &is_inherited);
                    self.inherited.insert(relation_id, is_inherited);
                }
                let is_sent = |table_column: &Column| {
                    columns.iter().any(|sent| sent.name == table_column.name)
                };
                let table_columns = &self.table.columns;
                let is_leading = columns.len() <= table_columns.len()
                    && columns
                        .iter()
                        .zip(table_columns)
                        .all(|(sent, table_column)| sent.name == table_column.name);
                match is_leading {
                    true => self.reordered.remove(&relation_id),
                    false => self.reordered.insert(relation_id),
                };
                let is_earlier = is_leading && self.checked.is_some_and(|n| columns.len() >= n);
                match is_earlier || table_columns.iter().all(is_sent) {
                    true => self.altered.remove(&relation_id),
                    false => self.altered.insert(relation_id),
                };
                if relation_id == self.table.id {
                    self.restore_names(&mut columns);
                }
                self.relations.insert(relation_id, columns);
                return Ok(None);
            }
            Message::Insert { relation_id, tuple, .. } => (relation_id, None, Some(tuple)),
            Message::Update { relation_id, old_tuple, new_tuple, .. } => {
                (relation_id, old_tuple, Some(new_tuple))
            }
            Message::Delete { relation_id, old_tuple, .. } => (relation_id, Some(old_tuple), None),
            // A truncated leaf is detected by its new data file instead.
            Message::Truncate { relation_ids, .. }
                if relation_ids.contains(&self.table.id) && !self.table.is_inherited() =>
            {
                (self.table.id, None, None)
            }
            _ => return Ok(None),
        };
        self.seen += 1;
        // The slot starts at the oldest position of all tables.
        if (self.commit_lsn, self.seen) <= (place.lsn, place.taken) {
            return Ok(None);
        }
        self.relation = relation;
        place.taken = self.seen;
        place.last_commit = Some((self.commit_lsn, self.committed_at));
        if lacks_old_row && self.table.is_keyless() {
            return Ok(Some(Change::Unreadable(
                "it has no key, and a change lacks the old row; it needs REPLICA IDENTITY FULL",
            )));
        }
        let lacks_key = Change::Unreadable("its key columns were different at the time");
        Ok(Some(self.change(old, new, is_update).unwrap_or(lacks_key)))
    }
}

#[cfg(test)]
mod tests {
    //! Tests with messages built from the protocol documentation.
    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn transaction(commit: u64, ids: &[u8]) -> Vec<Vec<u8>> {
        let lsn = commit.to_be_bytes();
        let table = 7u32.to_be_bytes();
        let insert = |id: &u8| [&b"I"[..], &table, b"N\0\x01t\0\0\0\x01", &[*id]].concat();
        let mut all = vec![
            [&b"B"[..], &lsn, &[0; 12]].concat(),
            [&b"R"[..], &table, b"public\0t\0d\0\x01\x01id\0", &[0; 8]].concat(),
        ];
        all.extend(ids.iter().map(insert));
        all.push([&b"C\0"[..], &lsn, &(commit + 8).to_be_bytes(), &[0; 8]].concat());
        all
    }

    /// Returns the key of each change after `place`, with the position that follows it.
    fn read(mut place: WalPosition) -> Vec<(String, WalPosition)> {
        let table = Table { id: 7, key: vec!["id".to_owned()], ..Table::default() };
        let mut decoder = Decoder::new(Arc::new(table), None);
        let mut keyed_places = Vec::new();
        // The second transaction commits exactly at the end LSN of the first.
        for message in [transaction(100, b"abc"), transaction(108, b"de")].concat() {
            let change = decoder.take(message.into(), &mut place).unwrap();
            if let Some(Change::Row { upserted: Some((key, _)), .. }) = change {
                keyed_places.push((key.concat(), place));
            }
        }
        keyed_places
    }

    #[test]
    fn decoding_resumes_after_any_change() {
        let all = read(WalPosition::default());
        assert_eq!(all.iter().map(|(key, _)| key.as_str()).collect::<String>(), "abcde");
        for (at, (_, place)) in all.iter().enumerate() {
            assert_eq!(read(*place), all[at + 1..]);
        }
    }
}
