//! The expired data of one table.

use std::collections::HashMap;

use lakewright_catalog::records::Table;
use lakewright_proto::FileId;
use lakewright_storage::error::Result;
use lakewright_storage::table::DataFile;

use crate::pass::Pass;

/// What retention removes from a table.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Due {
    /// The bytes freed in each file. They are estimated for a file that keeps some rows.
    pub files: HashMap<FileId, u64>,
    /// The number of rows.
    pub rows: u64,
    /// The name of a legal hold that keeps other data past its period.
    pub hold: Option<String>,
    /// The undecided records that keep other data past its period.
    pub undecided: Option<&'static str>,
}

impl Due {
    /// Adds a file from which `rows` of its physical rows are removed.
    pub(super) fn add(&mut self, file: &DataFile, rows: u64) {
        let share = (u128::from(file.size) * u128::from(rows)).checked_div(u128::from(file.rows));
        self.files.insert(file.id, share.map_or(file.size, |bytes| bytes as u64));
    }

    /// Returns whether an expired file must stay, and records the hold that keeps it.
    pub(super) async fn spares(
        &mut self,
        pass: &Pass,
        table: &Table,
        file: &DataFile,
    ) -> Result<bool> {
        if let Some(missing) = &pass.missing {
            return Ok(!missing.contains(&file.id));
        }
        let Some(hold) = pass.subject_hold(table, file).await? else { return Ok(false) };
        self.hold = Some(hold);
        Ok(true)
    }
}
