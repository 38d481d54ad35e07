//! The `serial` columns of release 1.0 and earlier, whose last value is in the table's definition.
//! Once every node supports sequences, the next change of such a table converts them. Until then,
//! a commit detects a value that another transaction has taken too.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use lakewright_catalog::records::SequencePosition;
use lakewright_proto::quote;
use xxhash_rust::xxh3::xxh3_128;

use super::counter::Counter;
use super::{default_name, IntegerType, Sequence, ID_PREFIX};
use crate::relations::tables::definition::Constraint;
use crate::relations::views::{SavedView, Views};

/// Starts the ID of the counter of such a column.
pub(super) const COUNTER_PREFIX: &str = "serial";

impl SavedView {
    fn serials(&self) -> impl Iterator<Item = (&String, &i64)> {
        self.table.iter().flat_map(|table| &table.sequences)
    }

    pub(crate) fn has_serials(&self) -> bool {
        self.serials().next().is_some()
    }

    pub(super) fn is_serial(&self, column: &str) -> bool {
        self.serials().any(|(name, _)| name == column)
    }

    /// Returns the sequences that replace these columns' counters. Every node derives the same IDs,
    /// so transactions that convert a table at the same time do not conflict.
    pub(super) fn serial_sequences(&self, key: &str) -> Vec<Sequence> {
        let sequence = |(column, last): (&String, &i64)| {
            let id = format!("{:032x}", xxh3_128(format!("{key}\0{column}\0{last}").as_bytes()));
            let initial = SequencePosition { value: (*last).max(1), is_called: *last > 0 };
            let kind = self.integer_type(column).unwrap_or(IntegerType::Big);
            Sequence {
                counter: Counter::committed(format!("{COUNTER_PREFIX}{id}"), initial),
                id: format!("{ID_PREFIX}{id}"),
                column: Some(column.clone()),
                ..Sequence::new(default_name(self.address(key).1, column, 0), kind)
            }
        };
        self.serials().map(sequence).collect()
    }

    /// Replaces the counters in the definition by sequences.
    pub(crate) fn convert_serials(view: &mut Arc<Self>, key: &str) {
        for sequence in view.serial_sequences(key) {
            let table = Arc::make_mut(view).table.get_or_insert_default();
            table.sequences.clear();
            table.defaults.extend(sequence.column.clone().zip(Some(sequence.default_sql())));
            table.owned.push(sequence);
        }
    }

    /// Moves other counters past the values that this table has taken.
    pub(crate) fn advance(&self, others: &mut BTreeMap<String, i64>) {
        for (name, last) in self.serials() {
            let other = others.entry(name.clone()).or_default();
            *other = (*other).max(*last);
        }
    }

    /// Takes the next values of a column, if its counter is in the definition.
    pub(crate) fn next_serials(&mut self, column: &str, count: usize) -> Option<Range<i64>> {
        let last = self.table.as_mut()?.sequences.get_mut(column)?;
        let first = *last + 1;
        *last += count as i64;
        Some(first..*last + 1)
    }

    /// Returns the keys that two concurrent transactions must not both insert.
    pub(crate) fn contended_keys(&self) -> Vec<Constraint> {
        let serials = self.serials().map(|(name, _)| vec![quote::identifier(name)]);
        self.unique_keys().into_iter().chain(serials).map(Constraint::Unique).collect()
    }
}

impl Views {
    /// Converts the `serial` columns of all tables that other sessions can write.
    pub(crate) fn convert_serials(&mut self) {
        for (key, view) in self.all.iter_mut().filter(|(_, view)| !view.is_temporary()) {
            SavedView::convert_serials(view, key);
        }
    }
}
