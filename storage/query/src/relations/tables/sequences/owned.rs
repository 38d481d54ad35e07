//! The sequences that the columns of a table own.

use lakewright_proto::{Error, reasons};

use super::Sequence;
use super::counter::Counter;
use crate::relations::tables::definition::TableDefinition;
use crate::relations::views::invalid;

impl TableDefinition {
    /// Moves a column's sequences to its new name, or drops them with it.
    pub(crate) fn move_sequences(&mut self, old: &str, new: Option<&String>) {
        for sequence in
            self.owned.iter_mut().filter(|sequence| sequence.column.as_deref() == Some(old))
        {
            sequence.column = new.cloned();
        }
        self.owned.retain(|sequence| sequence.column.is_some());
    }

    /// Prepares the replacement of a column's default.
    pub(crate) fn release_default(&self, column: &str) -> Result<(), Error> {
        if self.identity_of(column).is_some() {
            let message = format!("column {column} is an identity column; use DROP IDENTITY");
            return Err(invalid(message).because(reasons::SYNTAX, &[]));
        }
        Ok(())
    }

    /// Restarts the sequences that the table owns. A rollback undoes that.
    pub(crate) fn restart_sequences(&mut self) {
        for sequence in &mut self.owned {
            sequence.counter = Counter::uncommitted(sequence.start);
        }
    }

    /// Returns the sequence of an identity column.
    pub(crate) fn identity_of(&self, column: &str) -> Option<&Sequence> {
        let mut all = self.owned.iter();
        all.find(|sequence| {
            sequence.identity.is_some() && sequence.column.as_deref() == Some(column)
        })
    }
}
