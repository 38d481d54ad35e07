//! Chooses the columns that identify a table's rows.
//!
//! The **leaves** of a table hold its rows: its partitions, or the table itself and those that
//! inherit from it. The WAL identifies a changed row by the **logged key** of its leaf, or by all its
//! values. A key is **unproven** if no valid constraint makes it unique and not null in the whole
//! table. The reader then checks it in the source, before a copy and for each insert and delete.

use std::collections::BTreeSet;

use lakewright_connector::SourceError;
use lakewright_proto::quote;
use serde::Deserialize;

use super::Table;

#[derive(Clone, Debug, Default, Deserialize)]
pub struct KeyColumn {
    pub name: String,
    /// The schema of the operators that order it.
    pub operator_schema: String,
    /// The type of a composite column, which the server cannot infer for a literal.
    pub cast: Option<String>,
}

impl KeyColumn {
    pub fn literal(&self, text: &str) -> String {
        match &self.cast {
            Some(composite) => format!("{}::{composite}", quote::literal(text)),
            None => quote::literal(text),
        }
    }
}

fn names(key: &[KeyColumn]) -> BTreeSet<&str> {
    key.iter().map(|column| column.name.as_str()).collect()
}

impl Table {
    /// Replaces the table's own key with one that the WAL has for the rows of every leaf.
    pub fn take_key_from_leaves(&mut self) {
        let leaves = self.partitions.iter().map(|leaf| &leaf.logged_key);
        let itself = (!self.is_partitioned).then_some(&self.logged_key);
        let logged: Vec<&Vec<KeyColumn>> =
            itself.into_iter().chain(leaves).filter(|key| !key.is_empty()).collect();
        let declared = names(&self.key_columns);
        let is_proven = !declared.is_empty()
            && !self.is_inherited()
            && logged.iter().all(|key| names(key).is_superset(&declared));
        if is_proven {
            return;
        }
        let common = logged
            .iter()
            .find(|key| logged.iter().all(|other| names(other).is_superset(&names(key))));
        if common.is_none() && !logged.is_empty() {
            self.refusal = Some(format!(
                "the {} of table {} have different keys; give them the same key, or set REPLICA \
                 IDENTITY FULL on each",
                self.leaf_kind(),
                self.sql()
            ));
        }
        self.has_unproven_key = common.is_some();
        self.key_columns = common.map(|key| key.to_vec()).unwrap_or_default();
    }

    fn leaf_kind(&self) -> &'static str {
        match self.is_partitioned {
            true => "partitions",
            false => "inheriting tables",
        }
    }

    /// Returns the error for rows that the key does not tell apart. It quotes no value.
    pub fn ambiguous_key(&self) -> SourceError {
        let leaves = match self.partitions.is_empty() {
            true => String::new(),
            false => format!(" and on each of its {}", self.leaf_kind()),
        };
        SourceError::fatal(format!(
            "the key ({}) of table {} is null or repeated in some rows; correct them, or set \
             REPLICA IDENTITY FULL on the table{leaves}",
            self.key.join(", "),
            self.sql()
        ))
    }
}

#[cfg(test)]
mod tests {
    //! Tests of the choice of a key.

    use super::*;
    use crate::postgres::table::Partition;

    fn key(names: &str) -> Vec<KeyColumn> {
        let column = |name: char| KeyColumn { name: name.to_string(), ..KeyColumn::default() };
        names.chars().map(column).collect()
    }

    #[test]
    fn the_key_is_in_the_log_of_every_leaf() {
        // Each letter is a column, and `?` marks an unproven key.
        for (is_partitioned, declared, leaves, expected) in [
            (true, "ab", ["ab", "ba"], "ab"),
            (true, "ab", ["abc", ""], "ab"),
            (true, "ab", ["a", "ab"], "a?"),
            (true, "", ["a", ""], "a?"),
            (true, "", ["", ""], ""),
            (true, "", ["a", "b"], "refused"),
            (false, "a", ["a", "a"], "a?"),
            (false, "a", ["", ""], ""),
        ] {
            let leaf = |names| Partition { logged_key: key(names), ..Partition::default() };
            let mut table = Table {
                is_partitioned,
                key_columns: key(declared),
                partitions: leaves.map(leaf).to_vec(),
                ..Table::default()
            };
            table.take_key_from_leaves();
            let mut chosen: String = table.key_columns.iter().map(|c| c.name.as_str()).collect();
            chosen.extend(table.has_unproven_key.then_some("?"));
            chosen.extend(table.refusal.map(|_| "refused"));
            assert_eq!(chosen, expected, "{declared} with {leaves:?}");
        }
    }
}
