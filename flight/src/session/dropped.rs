//! pandas replaces a table with `DROP TABLE` followed by ingestion. For a Silver table, the session
//! defers the drop and combines the two into an atomic replacement.

use std::collections::BTreeMap;

use lakewright_proto::{invalid, Error};

/// Tables that a session has dropped but not yet replaced.
#[derive(Default)]
pub(crate) struct PendingDrops {
    /// The client's driver has begun a transaction.
    pub(crate) has_transaction: bool,
    /// Whether ingestion was attempted for each table. If so, the client has seen it fail.
    tables: BTreeMap<String, bool>,
    /// The SQL table that was dropped last, whose replacement is a SQL table too.
    pub(crate) sql_table: Option<String>,
}

impl PendingDrops {
    pub(crate) fn add(&mut self, table: &str) -> Result<(), Error> {
        if !self.has_transaction {
            return Err(invalid(format!(
                "DROP TABLE does not delete a table; run `lakewright table delete {table}`, or, to \
                 replace it in one transaction, connect without autocommit"
            )));
        }
        self.tables.insert(table.to_owned(), false);
        Ok(())
    }

    pub(crate) fn has_pending(&self) -> bool {
        !self.tables.is_empty()
    }

    pub(crate) fn is_pending(&self, table: &str) -> bool {
        self.tables.contains_key(table)
    }

    /// Records that a statement has dropped a SQL table.
    pub(crate) fn note_sql_drop(&mut self, table: &str) {
        self.sql_table = Some(table.to_owned());
    }

    pub(crate) fn was_sql_table(&self, table: &str) -> bool {
        self.sql_table.as_deref() == Some(table)
    }

    /// Records an ingestion attempt and returns whether the table has a pending drop.
    pub(crate) fn mark_ingesting(&mut self, table: &str) -> bool {
        self.tables.get_mut(table).map(|was_sent| *was_sent = true).is_some()
    }

    /// Clears the pending drop after successful ingestion.
    pub(crate) fn mark_replaced(&mut self, table: &str) {
        self.tables.remove(table);
    }

    /// Clears all pending drops. Fails if the client may wrongly assume that a table was deleted.
    pub(crate) fn end(&mut self) -> Result<(), Error> {
        match std::mem::take(&mut self.tables).into_iter().find(|(_, was_sent)| !was_sent) {
            None => Ok(()),
            Some((table, _)) => Err(invalid(format!(
                "{table} was not dropped because no replacement was ingested; use `lakewright \
                 table delete`"
            ))),
        }
    }
}
