//! Relates a file to content that no longer exists: a log before it grew, or an earlier file of the
//! same name.

use std::collections::HashMap;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use super::moves::usable;
use super::{Record, State, Term, Tracker};
use crate::files::find::listing::FileInfo;
use crate::files::find::names::is_log;
use crate::files::find::source::{digest, FileError, SourceFile, FINGERPRINT_BYTES};

/// The number of record hashes kept for a file.
const SAMPLE: usize = u8::BITS as usize;

/// A file as it was before it grew.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Beginning {
    /// The bytes that were read, and the fingerprint of the first ones.
    covered: u64,
    pub head: u64,
    pub digest: Option<u64>,
    /// Whether the inode stayed the same, as that of a log does.
    pub is_in_place: bool,
}

impl Beginning {
    /// Returns the number of bytes in the fingerprint.
    pub fn head_bytes(&self) -> usize {
        self.covered.min(FINGERPRINT_BYTES) as usize
    }
}

/// The record that a file may be a new version of.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Predecessor {
    id: u64,
    /// A bit for each hash in its sample that the new file has too.
    repeated: u8,
}

impl Record {
    /// Remembers the version before the first append.
    pub(super) fn note_beginning(&mut self, now: &FileInfo) {
        let Self { entry, content, .. } = &*self;
        let has_records = entry.covered > 0 && (entry.records > 0 || self.is_adopted);
        if has_records && self.beginning.is_none() {
            self.beginning = Some(Box::new(Beginning {
                covered: entry.covered,
                head: entry.head,
                digest: content.digest,
                is_in_place: entry.id == now.id,
            }));
        }
    }
}

impl Tracker {
    /// Notes that a file is longer than its record.
    pub(super) fn note_growth(&mut self, id: u64, now: &FileInfo) {
        self.pass.grown.insert(id, now.clone());
        self.ledger.update(id, |record| record.note_beginning(now));
    }

    /// Finds a file that had exactly this content at some time while it grew.
    pub(super) fn find_grown(
        &mut self,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<Option<Record>, FileError> {
        if self.config.read_copies {
            return Ok(None);
        }
        let foreign = self.grown_in_siblings(file)?;
        let (scope, mut head) = (self.scope(&now.name), None);
        for record in self.ledger.find(Term::Grown, 0).chain(&foreign).chain(&self.pass.growing) {
            let Some(first) = &record.beginning else { continue };
            let listed = self.pass.grown.get(&record.id);
            let size = listed.map_or(record.content.size, |f| f.size);
            let is_other = record.name != now.name
                && record.state != State::Retired
                && !self.is_superseded(record);
            if !is_other || record.scope != scope || !(first.covered..=size).contains(&now.size) {
                continue;
            }
            if head.is_none() {
                head = Some(file.read_at(0, FINGERPRINT_BYTES as usize)?);
            }
            let length = first.head_bytes();
            if head.as_ref().and_then(|head| head.get(..length)).map(xxh3_64) != Some(first.head) {
                continue;
            }
            let known = || FileInfo {
                name: record.name.clone(),
                id: record.entry.id.clone(),
                size,
                ..FileInfo::default()
            };
            let start = || -> Result<u64, FileError> {
                let listed = listed.cloned().unwrap_or_else(known);
                Ok(digest(&SourceFile::open(&self.listing.root, &listed)?.0, now.size)?)
            };
            let own = Some(digest(file, now.size)?);
            if own == first.digest || record.state == State::Present && own == usable(start())? {
                return Ok(Some(record.clone()));
            }
        }
        Ok(None)
    }

    /// Returns whether the engine must pass the hashes of its records to [`Self::sample`].
    pub fn samples_records(&self) -> bool {
        !self.keeps_rows() && !self.config.row_keys
    }

    /// Takes the hashes of a file's next records.
    pub fn sample(&mut self, name: &str, hashes: &[u32]) {
        let Some(mut record) = self.ledger.named(name).cloned() else { return };
        if let Some(before) = &mut record.predecessor {
            let earlier = self.ledger.get(before.id).into_iter().flat_map(|old| &old.sample);
            for (bit, hash) in earlier.enumerate() {
                before.repeated |= u8::from(hashes.contains(hash)) << bit;
            }
        }
        for hash in hashes {
            if record.sample.get(SAMPLE - 1).is_none_or(|largest| hash < largest) {
                if let Err(at) = record.sample.binary_search(hash) {
                    record.sample.truncate(SAMPLE - 1);
                    record.sample.insert(at, *hash);
                }
            }
        }
        self.ledger.put(record);
    }

    /// Marks the unread file that has taken the name of `old` for comparison with it.
    pub(super) fn succeed(&mut self, old: &Record) {
        let new = self.ledger.named(&old.name).filter(|r| !r.entry.finished).map(|r| r.id);
        if let Some(id) = new.filter(|_| self.samples_records() && !is_log(&old.name)) {
            self.ledger
                .update(id, |r| r.predecessor = Some(Predecessor { id: old.id, repeated: 0 }));
        }
    }

    /// Reports a new file that has half of an earlier file's sample, as a moved and edited one does.
    pub(super) fn report_overlap(&mut self) {
        let added = self.pass.added.iter().filter_map(|id| self.ledger.get(*id));
        let added: Vec<&Record> =
            added.filter(|r| r.predecessor.is_none() && !r.sample.is_empty()).collect();
        if added.is_empty() || self.config.read_copies {
            return;
        }
        let mut is_known: HashMap<u32, bool> =
            added.iter().flat_map(|r| &r.sample).map(|hash| (*hash, false)).collect();
        let earlier = self.ledger.all().filter(|r| !self.pass.added.contains(&r.id));
        let has_rows = |r: &&Record| r.state != State::Retired && !self.is_superseded(r);
        for hash in earlier.filter(has_rows).flat_map(|r| &r.sample) {
            is_known.entry(*hash).and_modify(|is_known| *is_known = true);
        }
        let is_repeated = |hash: &&u32| {
            let mut others = self.siblings.iter().flat_map(|all| all.sampled(**hash));
            is_known[*hash]
                || others.any(|was| self.latest(was.label).is_none_or(|now| now.time <= was.time))
        };
        let overlaps =
            |r: &&Record| 2 * r.sample.iter().filter(is_repeated).count() >= r.sample.len();
        if let Some(name) = added.into_iter().filter(overlaps).map(|r| &r.name).min() {
            let text = format!(
                "{name} adds records that were already read from another file; if it is an edited \
                 version of that file, give the table a key or undo the run that read the earlier one"
            );
            self.note("file_overlaps", text);
        }
    }

    /// Retires each file whose successor repeats at least half of its records.
    pub(super) fn settle_successors(&mut self) {
        let read = self.ledger.all().filter(|r| r.is_read() && r.entry.records > 0);
        let due: Vec<_> = read.filter_map(|r| Some((r.predecessor?, r.clone()))).collect();
        for (before, mut new) in due {
            if let Some(old) =
                self.ledger.get(before.id).filter(|r| r.state == State::Gone).cloned()
            {
                let repeated = before.repeated.count_ones() as usize;
                let outcome = if repeated > 0 && 2 * repeated >= old.sample.len() {
                    self.release(&old);
                    new.former_label = Some(old.label);
                    "repeats its records, so the earlier rows are deleted; `keep_rewritten` would \
                     keep them"
                } else {
                    "is read as a further delivery, so the earlier rows stay; set `keep_rewritten` \
                     if that is always intended"
                };
                let text = format!("{} has the name of a removed file and {outcome}", new.name);
                self.note("file_replaced", text);
            }
            self.ledger.put(Record { predecessor: None, ..new });
        }
    }
}
