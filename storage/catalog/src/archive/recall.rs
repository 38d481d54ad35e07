//! Attaches to a command the old records that `apply` will read.

use std::borrow::Cow;

use lakewright_proto::{FileId, RunId, TableId, TenantId};
use lakewright_storage::error::Result;

use super::{RawKey, Recalled};
use crate::command::{
    Command, Deletion, Envelope, Expired, LifecycleCommand, QuotedValue, SubjectCommand,
};
use crate::keyspace::{Dropped, Files, KeySpace as _, Offsets, OperationRuns, PastRuns, Runs};
use crate::reads::erasable::{remaining_keys, remaining_table_keys};
use crate::records::{DroppedFile, FileRange};
use crate::{CatalogStore, Read as _, View};

impl Recalled {
    /// The number of keys that one command erases.
    pub(crate) const ERASE_STEP: usize = 1_000;
}

impl CatalogStore {
    /// Returns the envelope with the records that its command needs. Resident records are included,
    /// because they can be archived before the command is applied.
    pub fn recall<'a>(&self, envelope: &'a Envelope) -> Result<Cow<'a, Envelope>> {
        let view = self.view();
        let erasable = match &envelope.command {
            Command::Erase(tenant) => remaining_keys(&view, *tenant, Recalled::ERASE_STEP)?,
            Command::EraseTable { table, .. } => {
                remaining_table_keys(&view, *table, Recalled::ERASE_STEP)?
            }
            _ => Vec::new(),
        };
        let mut records = Vec::new();
        for key in keys_read(&view, &envelope.command)? {
            let Some(mut value) = view.raw(&key)? else { continue };
            if matches!(key[0], Runs::PREFIX | PastRuns::PREFIX) {
                // These texts can quote a person who is being erased, and no command keeps them.
                let mut run = Runs::decode(&value)?;
                run.error.iter_mut().chain(&mut run.gaps).for_each(|message| *message = "".into());
                value = Runs::encode(&run)?;
            } else if key[0] == Dropped::PREFIX {
                // The paths of a whole sweep could exceed the size of a command.
                let dropped = DroppedFile { path: String::new(), ..Dropped::decode(&value)? };
                value = Dropped::encode(&dropped)?;
            }
            records.push((key.into(), value.into()));
        }
        let recalled =
            Recalled { records, erasable: erasable.into_iter().map(RawKey::from).collect() };
        if recalled.is_empty() {
            return Ok(Cow::Borrowed(envelope));
        }
        Ok(Cow::Owned(Envelope { recalled, ..envelope.clone() }))
    }
}

/// Returns the keys of the old records that a command reads.
fn keys_read(view: &View<'_>, command: &Command) -> Result<Vec<Vec<u8>>> {
    let either = |key: (TenantId, RunId)| [Runs::key(&key), PastRuns::key(&key)];
    Ok(match command {
        Command::StartRun { tenant, run, replay_of, .. } => {
            let run_keys = [Runs::key(&(*tenant, *run)), OperationRuns::key(&(*tenant, *run))];
            replay_of.iter().flat_map(|id| either((*tenant, *id))).chain(run_keys).collect()
        }
        Command::FinishRun { tenant, run, .. } => {
            let is_open = view.get::<Runs>(&(*tenant, *run))?.is_some_and(|run| !run.is_over());
            Vec::from_iter((!is_open).then(|| Runs::key(&(*tenant, *run))))
        }
        Command::AdoptRun(adopted) => vec![Runs::key(&(adopted.tenant, adopted.run))],
        Command::Delete { tenant, what: Deletion::Runs(ids) } => {
            ids.iter().map(|id| Runs::key(&(*tenant, *id))).collect()
        }
        Command::Subject(SubjectCommand::Clear(tenant, _, values)) => {
            let runs = values.iter().filter_map(|value| match value {
                QuotedValue::Run(id) => Some((*tenant, *id)),
                _ => None,
            });
            runs.flat_map(either).collect()
        }
        Command::ForgetFiles { files } => {
            // A resident record that is archived meanwhile stays for the next sweep.
            let mut archived = Vec::new();
            for key in files.iter().map(Dropped::key) {
                if view.resident().raw(&key)?.is_none() {
                    archived.push(key);
                }
            }
            archived
        }
        Command::ReplaceBronze(repack) => boundaries(view, repack.table, &repack.inputs)?,
        Command::Lifecycle(LifecycleCommand::Expire(step)) => match &step.what {
            Expired::Files(files) => boundaries(view, step.table, files)?,
            Expired::BronzeCommits { shard, offsets, .. } => {
                offsets.iter().map(|offset| Offsets::key(&(*shard, *offset))).collect()
            }
            _ => Vec::new(),
        },
        _ => Vec::new(),
    })
}

/// Returns the keys that show whether adjacent Bronze files consist of whole commits.
fn boundaries(view: &View<'_>, table: TableId, files: &[FileId]) -> Result<Vec<Vec<u8>>> {
    let mut keys = Vec::new();
    for id in files.first().into_iter().chain(files.last()) {
        let range = view.get::<Files>(&(table, 0, *id))?.map(|entry| entry.range);
        if let Some(FileRange::Offsets { shard, first, count }) = range {
            keys.extend([first, first + count].map(|offset| Offsets::key(&(shard, offset))));
        }
    }
    Ok(keys)
}
