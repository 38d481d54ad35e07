//! Keeps a reader of files and its table agreed on where JSON documents have their records.

use lakewright_catalog::command::OperationStep;
use lakewright_catalog::keyspace::Connectors;
use lakewright_catalog::Read as _;
use lakewright_connector::records_path::RecordsPath;

use super::files::target;
use super::ReadLoop;
use crate::error::WorkError;

impl ReadLoop {
    /// Starts to share the path with a reader of files.
    pub(super) async fn share_records_path(&mut self) -> Result<(), WorkError> {
        let key = (self.shard.tenant_id, self.shard.connector_id);
        let connector = self.services.catalog.view().get::<Connectors>(&key)?;
        if connector.is_some_and(|own| own.kind == "files") {
            self.reader.use_records_path(self.records_path.insert(RecordsPath::default()));
        }
        self.agree_on_records_path().await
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
                let (key, step) = (
                    (table.tenant_id, table.name.as_str(), self.run.id),
                    OperationStep::SetRecordsPath(Some(detected)),
                );
                Box::pin(self.services.propose_step("node", key, step)).await?;
            }
            (None, None) => {}
        }
        Ok(())
    }
}
