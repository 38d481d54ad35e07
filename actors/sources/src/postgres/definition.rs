//! Detects DDL that changes a table's rows without WAL records, and selects the copy that repairs
//! it.

use serde::{Deserialize, Serialize};
use serde_json::json;
use tokio_postgres::types::Type;

use super::table::{Column, Table, hash};

/// Hashes of a table's definition when its rows were last known to be correct.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Definition {
    key: Columns,
    values: Columns,
    file: u32,
    /// The highest partition ID, and a hash of the partitions.
    last_partition: u32,
    partitions: u64,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
struct Columns {
    /// Everything besides the type IDs that determines the text of a stored value.
    format: u64,
    /// Changes with any alteration, even a harmless one.
    version: u64,
}

/// The columns of a table when its rows were last known to be correct.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct CheckedColumns {
    pub count: usize,
    /// Hashes what determines their values. Their list would be stored with every commit.
    hash: u64,
}

impl CheckedColumns {
    pub fn of(table: &Table) -> Self {
        Self::first(table, table.columns.len())
    }

    fn first(table: &Table, count: usize) -> Self {
        let form = |c: &Column| {
            let is_text = [Type::VARCHAR.oid(), Type::TEXT.oid()].contains(&c.type_id);
            let kind = (!is_text).then_some((c.type_id, c.modifier));
            json!([c.name, c.number, kind, c.type_version])
        };
        let all: Vec<_> = table.columns.iter().take(count).map(form).collect();
        // A column that was added and dropped again changes this number.
        let unlisted = i64::from(table.last_column) - table.columns.len() as i64;
        Self { count, hash: hash(&json!([all, unlisted])) }
    }

    /// Returns whether the only changes are to lengths of text, and new columns without a default.
    /// That leaves every value as it is, unless the table was rewritten.
    pub fn has_same_values(self, table: &Table) -> bool {
        let added = table.columns.get(self.count..);
        // An enum can have had other labels when the first values were written.
        let is_plain = |column: &Column| !column.has_missing && column.type_version.is_none();
        added.is_some_and(|added| added.iter().all(is_plain))
            && self == Self::first(table, self.count)
    }
}

/// The copy that brings the lake up to date.
#[derive(Debug, PartialEq, Eq)]
pub enum Repair {
    /// Copies all rows and deletes the missing ones, for this reason.
    Replace(&'static str),
    /// Copies all rows.
    Values,
    /// Copies the partitions above this ID.
    NewPartitions(u32),
}

impl Columns {
    fn of(table: &Table, is_key: bool) -> Self {
        let columns = || table.columns.iter().filter(|c| table.key.contains(&c.name) == is_key);
        // Other modifiers pad or round the value.
        let modifier = |c: &Column| (c.base_type != Type::VARCHAR.oid()).then_some(c.modifier);
        Self {
            format: hash(&columns().map(|c| json!([modifier(c), c.type_version])).collect()),
            version: hash(&columns().map(|c| json!(c.version)).collect()),
        }
    }

    /// `ALTER … USING` both alters a column and rewrites the table. Either alone changes no value.
    fn differ(self, now: Self, is_rewritten: bool) -> bool {
        self.format != now.format || is_rewritten && self.version != now.version
    }
}

fn partitions_up_to(table: &Table, last: u32) -> u64 {
    let partitions = table.partitions.iter().filter(|p| p.id <= last);
    hash(&partitions.map(|p| json!([p.id, p.file, p.link])).collect())
}

impl Definition {
    pub fn of(table: &Table) -> Self {
        let last_partition = table.partitions.last().map_or(0, |partition| partition.id);
        Self {
            key: Columns::of(table, true),
            values: Columns::of(table, false),
            file: table.file,
            last_partition,
            partitions: partitions_up_to(table, last_partition),
        }
    }

    /// Returns whether the table has another data file.
    pub fn is_rewritten(&self, table: &Table) -> bool {
        self.file != table.file
    }

    /// Returns whether the table has the same data files, also in its partitions.
    pub fn has_same_files(&self, table: &Table) -> bool {
        let now = Self::of(table);
        (self.file, self.partitions) == (now.file, now.partitions)
    }

    /// Compares this definition and the hash of its columns with the current table.
    pub fn repair(&self, shape: u64, table: &Table) -> Option<Repair> {
        let now = Self::of(table);
        let last = self.last_partition;
        let is_rewritten = self.is_rewritten(table);
        if self.key.differ(now.key, is_rewritten) {
            Some(Repair::Replace("a key column was altered"))
        } else if self.partitions != partitions_up_to(table, last)
            || table.partitions.iter().any(|p| p.id > last && p.file != p.id)
        {
            Some(Repair::Replace("a partition was attached, removed, truncated or rewritten"))
        } else if shape != table.shape() || self.values.differ(now.values, is_rewritten) {
            Some(Repair::Values)
        } else {
            (now.last_partition > last).then_some(Repair::NewPartitions(last))
        }
    }
}
