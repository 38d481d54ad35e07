//! Applies archive commands, and keeps the archive consistent with all other commands.

use xxhash_rust::xxh3::xxh3_64;

use super::limits::{RUNS, decrement};
use crate::command::{Command, Envelope, Reply};
use crate::keyspace::{ArchiveFiles, KeySpace as _, ReplacedArchiveFiles, Runs, StaleRecords};
use crate::records::ArchiveReplacement;
use crate::records::archive::{ArchiveCommand, ArchiveStep, RawKey, Recalled, path};
use crate::state::archive::read::{first_file, is_stale};
use crate::state::archive::spaces::is_archived;
use crate::state::transaction::{ApplyError, Tx};
use crate::{ORPHAN_AGE_US, Read as _, Rejection, written_at};

type Done = Result<Reply, ApplyError>;

/// Applies a command with its recalled records, and marks the archived records that it changes.
pub(crate) fn with_archive(
    tx: &mut Tx<'_>,
    envelope: &Envelope,
    apply: impl FnOnce(&mut Tx<'_>, &Command) -> Done,
) -> Done {
    let mut records = Vec::new();
    for (key, value) in &envelope.recalled.records {
        // The record may have been deleted since the proposer read it.
        if is_covered(tx, key)? && !is_stale(tx, key)? {
            records.push((key.clone(), value.clone()));
        }
    }
    records.sort();
    tx.recalled = Recalled { records, erasable: envelope.recalled.erasable.clone() };
    let result = apply(tx, &envelope.command);
    tx.recalled = Recalled::default();
    if result.is_ok() && !matches!(envelope.command, Command::Archive(_)) {
        for (key, is_removed) in tx.changed_keys(is_archived) {
            if is_covered(tx, &key)? && (is_removed || tx.before_command(&key)?.is_none()) {
                tx.put::<StaleRecords>(&RawKey::from(key), &())?;
            }
        }
    }
    result
}

fn is_covered(tx: &Tx<'_>, key: &[u8]) -> Result<bool, ApplyError> {
    Ok(is_archived(key) && first_file(tx, key, key)?.is_some())
}

impl Recalled {
    /// Returns a record's value. The records must be sorted.
    pub(crate) fn value(&self, key: &[u8]) -> Option<Vec<u8>> {
        let at = self.records.binary_search_by(|(record_key, _)| record_key[..].cmp(key)).ok()?;
        Some(self.records[at].1.to_vec())
    }
}

pub(crate) fn apply(tx: &mut Tx<'_>, command: &ArchiveCommand) -> Done {
    match command {
        ArchiveCommand::Step(step) => apply_step(tx, step)?,
        ArchiveCommand::Forget(files) => {
            files.iter().for_each(|id| tx.remove::<ReplacedArchiveFiles>(id));
        }
    }
    Ok(Reply::Done)
}

fn require(is_current: bool) -> Result<(), ApplyError> {
    match is_current {
        true => Ok(()),
        false => Rejection::ArchiveChanged.refuse(&[]),
    }
}

fn apply_step(tx: &mut Tx<'_>, step: &ArchiveStep) -> Result<(), ApplyError> {
    for file in &step.replaced {
        require(tx.get::<ArchiveFiles>(&file.last)?.as_ref() == Some(file))?;
        tx.remove::<ArchiveFiles>(&file.last);
        if !step.added.contains(file) {
            tx.put::<ReplacedArchiveFiles>(
                &file.id,
                &ArchiveReplacement { version: tx.version, at: tx.now },
            )?;
        }
    }
    for key in &step.purged {
        require(!is_covered(tx, key)?)?;
        tx.remove::<StaleRecords>(key);
    }
    for file in &step.added {
        let may_be_swept =
            written_at(&path(file.id)).is_some_and(|at| at + ORPHAN_AGE_US / 2 < tx.now);
        require(!may_be_swept || step.replaced.contains(file))?;
        require(is_archived(&file.first) && first_file(tx, &file.first, &file.last)?.is_none())?;
        tx.put::<ArchiveFiles>(&file.last, file)?;
    }
    for (key, hash) in &step.moved {
        require(step.added.iter().any(|file| file.first <= *key && *key <= file.last))?;
        require(tx.raw(key)?.is_some_and(|value| xxh3_64(&value) == *hash))?;
        tx.remove_key(key.to_vec());
        if tx.has::<StaleRecords>(key)? {
            tx.remove::<StaleRecords>(key);
        }
    }
    if let Some((key, _)) = step.moved.first().filter(|(key, _)| key[0] == Runs::PREFIX) {
        decrement(tx, Runs::decode_key(key)?.0, &RUNS, step.moved.len() as u64)?;
    }
    Ok(())
}
