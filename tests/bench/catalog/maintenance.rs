//! The commands of a node's background jobs, without their files.

use lakewright_catalog::command::{Command, ReplaceAppended, ReplaceBronze};
use lakewright_catalog::reads::manifests;
use lakewright_catalog::records::FileEntry;
use lakewright_catalog::{appended, fold_due, repack_due};
use lakewright_proto::FileId;
use lakewright_storage::table::DataFile;

use crate::stream::{Stream, file};
use crate::{DAY_US, Fallible};

/// Returns the IDs of files, and the file that replaces them.
fn combine(inputs: &[FileEntry], now: i64) -> (Vec<FileId>, DataFile) {
    let mut output = file(inputs.iter().map(|entry| entry.file.rows).sum(), now);
    output.partition.clone_from(&inputs[0].file.partition);
    (inputs.iter().map(|entry| entry.file.id).collect(), output)
}

impl Stream {
    /// Repacks and folds the files that are due.
    pub async fn repack(&self, now: i64) -> Fallible<()> {
        let repacks = repack_due(&self.catalog.view(), &|_| true, now, usize::MAX)?;
        for plan in repacks {
            let table = plan.table;
            let (inputs, output) = combine(&plan.inputs, now);
            self.propose(Command::ReplaceBronze(ReplaceBronze { table, inputs, output })).await?;
        }
        let tables = self.catalog.view().tables(self.tenant)?;
        for table in tables {
            let groups = appended::due(&self.catalog.view(), &table)?;
            for group in groups {
                let (inputs, output) = combine(&group.files, now);
                let replace = ReplaceAppended { table: table.id, inputs, output };
                self.propose(Command::ReplaceAppended(replace)).await?;
            }
        }
        let folds = fold_due(&self.catalog.view(), &|_| true, usize::MAX)?;
        for plan in folds {
            let id = FileId::generate();
            let table = plan.table;
            let bucket = plan.bucket;
            let path = format!("tenant_id={}/{id}.manifest", self.tenant);
            let (manifest, _) = manifests::encode(id, path, table, bucket, &plan.entries)?;
            let files = plan.entries.iter().map(|entry| entry.file.id).collect();
            self.propose(Command::FoldFiles { table, bucket, manifest, files }).await?;
        }
        Ok(())
    }

    /// Forgets the files that were dropped a day ago.
    pub async fn sweep(&self, now: i64) -> Fallible<()> {
        loop {
            let due = self.catalog.view().sweep_due(now, DAY_US)?;
            if due.is_empty() {
                return Ok(());
            }
            let files = due.into_iter().map(|(at, id, _)| (at, id)).collect();
            self.propose(Command::ForgetFiles { files }).await?;
        }
    }
}
