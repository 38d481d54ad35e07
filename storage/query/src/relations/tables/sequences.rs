//! The values of `serial` columns. The open transactions of a node share them, so that concurrent
//! inserts do not conflict. A commit detects a value that another node has taken too.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::{Arc, Weak};

use lakewright_proto::{quote, Error, TableId};
use parking_lot::Mutex;

use super::rows::Rows;
use crate::relations::scope::Scope;
use crate::relations::tables::definition::Constraint;
use crate::relations::views::{SavedView, Views};

/// The last value that was taken, by column.
pub(crate) type Sequences = Mutex<BTreeMap<String, i64>>;

static IN_USE: Mutex<BTreeMap<TableId, Weak<Sequences>>> = Mutex::new(BTreeMap::new());

/// Returns the sequences of a committed table.
pub(super) fn shared(scope: &Scope, table: TableId, key: &str) -> Result<Arc<Sequences>, Error> {
    let own = {
        let mut all = IN_USE.lock();
        all.retain(|_, own| own.strong_count() > 0);
        let own = all.get(&table).and_then(Weak::upgrade).unwrap_or_default();
        all.insert(table, Arc::downgrade(&own));
        own
    };
    // The previous user may have committed after this statement began.
    let views = Views::of(&scope.resources.packs(scope.tenant)?);
    if let Some(committed) = views.all.get(key) {
        committed.advance(&mut own.lock());
    }
    Ok(own)
}

impl SavedView {
    fn sequences(&self) -> impl Iterator<Item = (&String, &i64)> {
        self.table.iter().flat_map(|table| &table.sequences)
    }

    pub(crate) fn is_serial(&self, column: &str) -> bool {
        self.sequences().any(|(name, _)| name == column)
    }

    /// Moves other sequences past the values that this table has taken.
    pub(crate) fn advance(&self, others: &mut BTreeMap<String, i64>) {
        for (name, last) in self.sequences() {
            let other = others.entry(name.clone()).or_default();
            *other = (*other).max(*last);
        }
    }

    /// Takes the next values of a column, if it is `serial`.
    pub(crate) fn next_values(
        &mut self,
        rows: &Rows,
        column: &str,
        count: usize,
    ) -> Option<Range<i64>> {
        let last = self.table.as_mut()?.sequences.get_mut(column)?;
        let sequences =
            rows.base.as_ref().map(|base| Arc::clone(&base.sequences)).unwrap_or_default();
        let mut taken = sequences.lock();
        let first = taken.get(column).map_or(*last, |other| (*other).max(*last)) + 1;
        *last = first + count as i64 - 1;
        taken.insert(column.to_owned(), *last);
        Some(first..*last + 1)
    }

    /// Returns the keys that two concurrent transactions must not both insert.
    pub(crate) fn contended_keys(&self) -> Vec<Constraint> {
        let serials = self.sequences().map(|(name, _)| vec![quote::identifier(name)]);
        self.unique_keys().into_iter().chain(serials).map(Constraint::Unique).collect()
    }
}
