//! A reader's use of its ledger: loading, saving, and the replacement of a rewritten file's rows.
//!
//! A rewritten keyless file is marked as pending and read from its start. When the pass ends, the
//! shard deletes the file's other rows and commits a position without the mark. A reader that finds
//! the mark reads the file again, so an interruption leaves no old row behind.

use std::collections::{HashMap, HashSet};
use std::io;
use std::sync::Arc;
use std::time::Instant;

use lakewright_connector::{SourceError, SourceNotice};

use super::{hash, Head, Ledger, LedgerStore, Record, Siblings, State, Term};
use crate::files::config::{FilesConfig, Format, Mode};
use crate::files::decide::position::Position;
use crate::files::decode::entry::Entry;
use crate::files::decode::partitions::Partitions;
use crate::files::find::listing::{FileInfo, Listing};
use crate::files::find::source::{digest, SourceFile};

/// The records that the current pass has dealt with.
#[derive(Default)]
pub(super) struct Pass {
    /// Their content was already looked for under other names.
    pub traced: HashSet<u64>,
    /// Their files were listed with appended bytes.
    pub grown: HashMap<u64, FileInfo>,
    /// They belong to other shards, which have yet to commit an append.
    pub growing: Vec<Record>,
    /// Their files are new.
    pub added: HashSet<u64>,
    /// The names of files that are read although they equal another, with the name of that one.
    pub twins: HashMap<String, String>,
    /// Some of their records were delivered.
    pub delivered: HashSet<u64>,
    /// They are read from the start to replace their rows. The value is false if the pass has also
    /// delivered another version.
    pub replacing: HashMap<u64, bool>,
}

/// Keeps a shard's ledger.
pub struct Tracker {
    pub(super) ledger: Ledger,
    pub(super) listing: Listing,
    pub(super) config: Arc<FilesConfig>,
    pub(super) stream: String,
    pub(super) shard: (u32, u32),
    pub(super) pass: Pass,
    /// Large growing files, and when they may be hashed again.
    pub(super) resting: HashMap<String, Instant>,
    /// The bytes of adopted files that were hashed.
    pub(super) hashed: u64,
    /// The position before a reset.
    pub(super) former: Option<Position>,
    /// Whether rows are identified by their place in a file.
    pub is_keyless: bool,
    /// The labels or names of the files whose delivery is not in effect.
    pub withdrawn: HashSet<String>,
    /// Whether an equal file is read if its name leaves open whether it is a copy.
    pub reads_doubtful_copies: bool,
    /// Notices for the engine to report.
    pub notices: Vec<SourceNotice>,
    /// The sizes of the copies that have become unread, as they may have in other shards.
    pub(super) released: HashSet<u64>,
    /// The other shards, if there are any.
    pub siblings: Option<Siblings>,
    /// The labels whose rows the latest replacement covers, and whether each is shared.
    pub rewritten: Option<Vec<(String, bool)>>,
    /// Whether that replacement waits for the shard to delete the old rows.
    pub awaits_deletes: bool,
    pub(super) store: LedgerStore,
    is_loaded: bool,
}

fn invalid_head(e: serde_json::Error) -> SourceError {
    SourceError::Fatal(format!("the file history in the stream's position is invalid: {e}"))
}

impl Tracker {
    /// Creates the tracker of a shard. `former` is the shard's position before a reset.
    pub fn new(
        listing: Listing,
        config: &Arc<FilesConfig>,
        stream: &str,
        shard: (u32, u32),
        store: LedgerStore,
        former: Option<Position>,
    ) -> Self {
        Self {
            ledger: Ledger::default(),
            listing,
            config: Arc::clone(config),
            stream: stream.to_owned(),
            shard,
            pass: Pass::default(),
            resting: HashMap::new(),
            hashed: 0,
            former,
            is_keyless: config.row_keys,
            withdrawn: HashSet::new(),
            reads_doubtful_copies: false,
            notices: Vec::new(),
            released: HashSet::new(),
            siblings: None,
            rewritten: None,
            awaits_deletes: false,
            store,
            is_loaded: false,
        }
    }

    /// Reads the ledger of a position, unless it is in memory.
    pub fn load(&mut self, position: &Position) -> Result<(), SourceError> {
        if self.is_loaded {
            return Ok(());
        }
        let former = self.former.clone().filter(|_| position.ledger.is_none());
        let (from, url) = (former.as_ref().unwrap_or(position), hash(&self.config.url));
        let last_head = Head::of(from).map_err(invalid_head)?;
        match last_head.as_ref().map(|head| self.store.load(head)).transpose()? {
            Some(Some(ledger)) => self.ledger = ledger,
            stored => {
                if stored.is_some() {
                    let text = "the file history is missing or damaged in the object store, and \
                                is rebuilt from the current files; rows of files that were \
                                renamed or removed may be added again, and an upload that has \
                                exceeded `upload_hours` needs a run with --full";
                    self.note("file_ledger_lost", text.to_owned());
                }
                let mut head = Head::new(url, *from != Position::default());
                head.last = last_head.as_ref().map_or(0, |lost| lost.last);
                self.ledger = Ledger { head, ..Ledger::default() };
                from.entries.iter().for_each(|(name, entry)| self.adopt_entry(name, entry));
            }
        }
        let has_moved = std::mem::replace(&mut self.ledger.head.url, url) != url;
        if has_moved || former.is_some() {
            self.ledger.limit_fingerprints(0);
        }
        let affected = self.ledger.all().filter(|_| has_moved || former.is_some());
        for (id, state) in affected.map(|r| (r.id, r.state)).collect::<Vec<_>>() {
            if let State::CopyOf(original) = state {
                let is_present =
                    self.ledger.get(original).is_some_and(|r| r.state == State::Present);
                if !is_present || self.config.read_copies {
                    self.ledger.remove(id);
                }
                continue;
            }
            self.ledger.update(id, |record| {
                record.is_stale |= former.is_some();
                // A file with the same name in another folder is not a new version.
                if has_moved && state == State::Present {
                    record.state = State::Gone;
                }
                if has_moved {
                    record.sample.clear();
                }
            });
        }
        self.is_loaded = true;
        Ok(())
    }

    /// Stores the ledger in a position. Returns whether that changed the position.
    pub fn save(&mut self, position: &mut Position) -> Result<bool, SourceError> {
        let evicted = self.evict();
        self.store.save(&mut self.ledger)?;
        if evicted > 0 {
            let mut text = format!(
                "the file history is full and keeps at most a fingerprint of its {evicted} oldest \
                 files; after a rename, their rows can be added again, so move old files out of {}",
                self.config.url
            );
            if self.listing.is_bucket() {
                text +=
                    "; an object whose upload exceeds `upload_hours` now needs a run with --full";
            }
            self.note("file_ledger_full", text);
        }
        let head = Some(serde_json::to_value(&self.ledger.head).map_err(invalid_head)?);
        Ok(std::mem::replace(&mut position.ledger, head) != position.ledger)
    }

    /// Discards the changes that were not saved.
    pub fn roll_back(&mut self) {
        self.is_loaded = false;
        self.notices.clear();
        self.pass.replacing.values_mut().for_each(|is_exact| *is_exact = false);
    }

    pub(super) fn note(&mut self, kind: &'static str, message: String) {
        self.notices.push(SourceNotice { kind, message });
    }

    /// Returns whether each file owns its rows.
    pub(super) fn has_file_rows(&self) -> bool {
        self.has_labels() && !(self.config.keep_rewritten && self.config.skip_unchanged)
    }

    /// Returns whether the keys of rows start with the label of their file.
    pub(super) fn has_labels(&self) -> bool {
        self.is_keyless && self.config.mode == Mode::Changes
    }

    /// Equal bytes give equal records only within one scope.
    pub(super) fn scope(&self, name: &str) -> u64 {
        match self.config.format {
            Format::Document => hash(name),
            _ => Partitions::of(&self.config, name, "").hash(),
        }
    }

    /// Returns the record of a file that has not been read.
    pub(super) fn create(&mut self, name: &str) -> Record {
        self.ledger.head.last += 1;
        let id = self.ledger.head.last;
        let is_taken = self.ledger.find(Term::Label, hash(name)).next().is_some()
            || !self.config.row_keys && self.ledger.fingerprint(hash(name)).is_some();
        let label =
            if is_taken && self.has_file_rows() { format!("{name}~{id}") } else { name.into() };
        // Keyed files reuse labels, which matters if the pack later drops its key.
        self.ledger.head.has_unknown_rows |= !self.has_file_rows();
        let is_shared = self.ledger.head.has_unknown_rows && label == name && !self.config.row_keys;
        Record {
            id,
            name: name.to_owned(),
            label,
            is_shared,
            scope: self.scope(name),
            ..Record::default()
        }
    }

    /// Records how far a file was read.
    pub fn remember(&mut self, name: &str, entry: &Entry) {
        let mut record = self.ledger.named(name).cloned().unwrap_or_else(|| self.create(name));
        if entry.failed && entry.covered == 0 {
            // The file did not open, so the earlier progress still applies.
            let Entry { size, time, modified, id, finished, failed, denied, .. } = entry.clone();
            record.entry =
                Entry { size, time, modified, id, finished, failed, denied, ..record.entry };
        } else {
            if entry.records > record.entry.records {
                self.pass.delivered.insert(record.id);
            }
            record.entry = entry.clone();
        }
        self.ledger.put(record);
    }

    /// Records the digest of an object that was read to its end.
    pub fn finish(&mut self, name: &str, file: &SourceFile) -> io::Result<()> {
        if let Some(id) =
            self.ledger.named(name).filter(|r| r.content.digest.is_none()).map(|r| r.id)
        {
            let digest = digest(file, file.size)?;
            self.ledger.update(id, |record| record.content.digest = Some(digest));
        }
        Ok(())
    }

    /// Notes that a file changed while it was read.
    pub fn interrupt(&mut self, name: &str) {
        self.pass.delivered.extend(self.ledger.named(name).map(|record| record.id));
    }

    /// Starts to replace the rows of a file that is read from its start.
    pub fn begin_replacement(&mut self, name: &str) {
        let Some(id) = self.ledger.named(name).map(|record| record.id) else { return };
        self.ledger.update(id, |record| record.is_pending = true);
        *self.pass.replacing.entry(id).or_insert(true) &= !self.pass.delivered.contains(&id);
    }

    /// Keeps the old rows of a file whose new version is unusable.
    pub fn cancel_replacement(&mut self, name: &str, why: &str) {
        if let Some(id) = self.ledger.named(name).filter(|r| r.is_pending).map(|r| r.id) {
            self.ledger.update(id, |record| record.is_pending = false);
            self.pass.replacing.insert(id, false);
            let text = format!("no rows were deleted because {name} {why}");
            self.note("absence_refused", text);
        }
    }

    /// Returns whether the shard must collect the keys of the current batches.
    pub fn is_replacing(&self) -> bool {
        !self.pass.replacing.is_empty()
    }

    /// Ends a pass. Returns whether the shard must delete old rows before reading continues.
    pub fn end_pass(&mut self) -> bool {
        self.rewritten.take_if(|_| !self.awaits_deletes);
        self.report_overlap();
        self.settle_successors();
        let Pass { replacing, .. } = std::mem::take(&mut self.pass);
        let is_due = |r: &&Record| {
            r.state == State::Retired || r.is_read() && replacing.get(&r.id) == Some(&true)
        };
        let due: Vec<Record> = self.ledger.all().filter(is_due).cloned().collect();
        if !due.is_empty() || !replacing.is_empty() {
            let former = due.iter().filter_map(|r| Some((r.former_label.clone()?, true)));
            let own = due.iter().map(|r| (r.label.clone(), r.is_shared));
            self.rewritten = Some(own.chain(former).collect());
            self.awaits_deletes = true;
        }
        for record in due {
            match record.state {
                State::Retired if self.shares_labels() && record.content.size > 0 => {
                    self.ledger.put(record.tombstone())
                }
                State::Retired => self.ledger.remove(record.id),
                _ => self.ledger.put(Record { is_pending: false, ..record }),
            }
        }
        self.awaits_deletes
    }

    /// Notes that a complete listing has found nothing to read.
    pub fn caught_up(&mut self) {
        self.ledger.head.is_adopting = false;
        self.released.clear();
    }
}
