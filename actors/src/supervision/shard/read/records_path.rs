//! Keeps a reader of files and its table agreed on where JSON documents have their records.

use lakewright_catalog::command::OperationStep;
use lakewright_connector::records_path::{RecordsPath, nested_fields};

use super::ReadLoop;
use super::files::target;
use crate::error::WorkError;

impl ReadLoop {
    /// Returns the path that it shares with a reader of files.
    pub(super) async fn share_records_path(&mut self) -> Result<RecordsPath, WorkError> {
        let shared = self.records_path.get_or_insert_default().clone();
        if let Some((entity, _)) = target(&self.validator)? {
            shared.update(|paths| paths.fields = nested_fields(entity));
        }
        self.agree_on_records_path().await?;
        Ok(shared)
    }

    /// Gives the reader its table's path, or records the first one that the reader has detected.
    /// That must precede the commit of its records, because a file is resumed by offset.
    pub(super) async fn agree_on_records_path(&mut self) -> Result<(), WorkError> {
        let Some(shared) = self.records_path.clone() else { return Ok(()) };
        let Some((_, table)) = target(&self.validator)? else {
            // Without a table, each document is examined on its own.
            shared.update(|paths| paths.table = None);
            return Ok(());
        };
        match (table.records_path, shared.get().table) {
            (Some(recorded), _) => shared.update(|paths| paths.table = Some(recorded)),
            (None, Some(detected)) => {
                let key = (table.tenant_id, table.name.as_str(), self.run.id);
                let step = OperationStep::SetRecordsPath(Some(detected));
                Box::pin(self.services.propose_step("node", key, step)).await?;
            }
            (None, None) => {}
        }
        Ok(())
    }
}
