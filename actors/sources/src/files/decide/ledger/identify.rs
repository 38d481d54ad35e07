//! Decides from an open file's content whether it is new, known, extended or rewritten.

use std::time::{Duration, Instant};

use lakewright_connector::delivery::heuristics::{kinship, Kinship};

use super::content::{tag, Content};
use super::siblings::FOREIGN;
use super::{Record, State, Term, Tracker};
use crate::files::config::Mode;
use crate::files::decode::entry::Entry;
use crate::files::decode::open::entry_of;
use crate::files::find::listing::FileInfo;
use crate::files::find::names::{is_log, is_numbered};
use crate::files::find::source::{digest, FileError, SourceFile};

/// A growing file that takes this long to verify rests for [`REST_FACTOR`] times as long.
const SLOW_HASH: Duration = Duration::from_millis(200);
const REST_FACTOR: u32 = 10;

/// What to do with a file.
pub struct Verdict {
    /// Where reading starts. If the entry is finished, there is nothing to read.
    pub entry: Entry,
    /// Stands for the file in keys and locations.
    pub label: String,
    /// Whether reading from the start replaces earlier rows.
    pub replaces: bool,
}

/// Returns an entry's progress with the metadata of another version.
pub(super) fn refreshed(entry: Entry, now: &FileInfo) -> Entry {
    Entry { size: now.size, time: now.time, modified: now.modified, id: now.id.clone(), ..entry }
}

impl Record {
    /// The next rotation overwrites such a file, possibly with lines that were never seen.
    pub(super) fn was_rotated(&self) -> bool {
        is_numbered(&self.name) && !self.label.starts_with(&self.name)
    }

    /// Returns whether a file that was appended to has given way to another inode, as a log does.
    fn may_be_rotated(&self, now: &FileInfo) -> bool {
        let is_log = self.beginning.as_ref().is_some_and(|first| first.is_in_place);
        is_log && self.entry.id != now.id && !self.sample.is_empty()
    }
}

impl Tracker {
    /// Examines a file and records its current version.
    pub fn identify(&mut self, file: &SourceFile, now: &FileInfo) -> Result<Verdict, FileError> {
        let own = self.ledger.named(&now.name).cloned();
        if self.config.mode != Mode::Changes {
            let content = Content::of(file, now, None)?;
            let record = own.unwrap_or_else(|| self.create(&now.name));
            return Ok(self.start(Record { content, ..record }, now, false));
        }
        let Some(own) = own.or_else(|| self.recall(&now.name)) else {
            return self.add(None, file, now);
        };
        let began = Instant::now();
        let continues = own.content.size > 0 && own.is_start_of(file, now)?;
        let has_grown = now.size > own.content.size;
        match own.state {
            State::CopyOf(_) if continues && !has_grown => {
                let content = Content::of(file, now, own.content.digest)?;
                Ok(self.skip(Record { content, ..own }, now))
            }
            State::CopyOf(original) => {
                self.ledger.remove(own.id);
                // A copy that outlives its original owns the rows.
                let is_heir =
                    |r: &Record| r.state == State::Gone && r.content.size <= own.content.size;
                if !self.shares_labels() && self.ledger.get(original).is_some_and(is_heir) {
                    self.rename(original, &now.name);
                    // With the original's inode, an edit of the copy would look like a rotation.
                    self.ledger.update(original, |r| {
                        (r.entry.id, r.content.created) = (own.entry.id, own.content.created);
                    });
                }
                self.identify(file, now)
            }
            _ if continues => {
                if has_grown && began.elapsed() > SLOW_HASH {
                    self.resting.insert(now.name.clone(), began + began.elapsed() * REST_FACTOR);
                }
                self.resume(own, file, now)
            }
            // With `row_keys`, the name alone identifies a file.
            State::Gone if !self.config.row_keys => self.add_successor(&own, file, now),
            _ if !own.may_have_rows() || !own.is_displaced_by(file, now)? => {
                self.add(Some(own), file, now)
            }
            _ if !self.pass.traced.contains(&own.id) => {
                self.follow_moves(vec![(own, true)], &[])?;
                self.identify(file, now)
            }
            _ if self.has_file_rows() && (is_log(&now.name) || own.was_rotated()) => {
                self.detach(own.id);
                self.add(None, file, now)
            }
            _ if self.samples_records() && own.may_be_rotated(now) => {
                self.add_successor(&own, file, now)
            }
            _ => self.add(Some(own), file, now),
        }
    }

    /// Handles a file that has the name of a removed one. Its records show whether it replaces it.
    fn add_successor(
        &mut self,
        old: &Record,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<Verdict, FileError> {
        self.detach(old.id);
        let verdict = self.add(None, file, now).inspect_err(|_| self.ledger.put(old.clone()))?;
        self.succeed(old);
        Ok(verdict)
    }

    /// Finds the record whose rows stand for a file, and whether the file is only a copy of it.
    fn find_known(
        &mut self,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<Option<(Record, bool)>, FileError> {
        let twin = match self.find_twin(file, now)? {
            Some(twin) if !self.is_delivery(&twin, file, now) => Some(twin),
            other => self.find_in_siblings(file, now)?.or(other),
        };
        let Some(twin) = twin else {
            let original = match self.find_grown(file, now)? {
                None => self.find_arrival(file, now)?,
                grown => grown,
            };
            let original = match original {
                None => self.find_forgotten(file, now)?,
                found => found,
            };
            return Ok(original.map(|record| (record, true)));
        };
        if self.is_delivery(&twin, file, now) {
            if let Some(original) = self.find_arrival(file, now)? {
                return Ok(Some((original, true)));
            }
        }
        let is_copy = twin.state == State::Present && !self.is_displaced(&twin)?;
        Ok(Some((twin, is_copy)))
    }

    /// Handles a file with a new name, or one that has overwritten the content `own`.
    fn add(
        &mut self,
        own: Option<Record>,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<Verdict, FileError> {
        // A keyed file that is overwritten, even with known content, is an update.
        let is_update = !self.is_keyless && own.as_ref().is_some_and(|own| own.content.size > 0);
        let mut known = if is_update { None } else { self.find_known(file, now)? };
        let delivered = known.take_if(|(twin, is_copy)| {
            let is_doubtful = self.reads_doubtful_copies
                && *is_copy
                && twin.content.size == now.size
                && kinship(&twin.name, &now.name) == Kinship::Sibling;
            (is_doubtful || self.is_delivery(twin, file, now))
                && (own.is_some() || !self.knows_inode(file, now))
        });
        if let Some((twin, _)) = &delivered {
            let name = if twin.name.is_empty() { &twin.label } else { &twin.name };
            self.pass.twins.insert(now.name.clone(), name.clone());
        }
        // A table without a key has the alert `file_overlaps` instead.
        if let Some((twin, _)) = delivered.filter(|_| !self.is_keyless) {
            self.note_reverted(&now.name, &twin);
        }
        let equal = known.as_ref().map(|(twin, _)| twin.content).filter(|c| c.size == now.size);
        let content = Content::of(file, now, equal.and_then(|content| content.digest))?;
        if let Some((mut twin, is_copy)) = known {
            if let Some(own) = &own {
                self.release(own);
            }
            if !twin.is_stale && (is_copy || equal.is_some_and(|old| !old.is_untouched(now))) {
                self.note_repeated(&now.name, &twin);
            }
            if !is_copy {
                if twin.id == FOREIGN {
                    twin = self.take_over(twin, &now.name);
                }
                return self.resume(twin, file, now);
            }
            let (state, arrived) = (State::CopyOf(twin.id), now.time);
            let is_watched = self.shares_labels() || self.is_keyless && twin.original.is_some();
            let original = twin.original.or(twin.version()).filter(|_| is_watched);
            let copy = Record { state, arrived, content, original, ..self.create(&now.name) };
            return Ok(self.skip(copy, now));
        }
        let Some(own) = own else {
            let record = Record { content, ..self.create(&now.name) };
            self.pass.added.insert(record.id);
            // A full run gives other keys to records that were read without partition values.
            let replaces =
                self.ledger.head.is_adopting && self.former.is_some() && record.scope != 0;
            return Ok(self.start(record, now, replaces));
        };
        if own.content.size == 0 {
            return Ok(self.start(Record { content, ..own }, now, false));
        }
        self.note_rewritten(&own, now);
        if self.keeps_rows() {
            self.detach(own.id);
            let record = Record { content, ..self.create(&now.name) };
            return Ok(self.start(record, now, false));
        }
        self.release_copies(own.id);
        Ok(self.start(Record { content, is_adopted: false, beginning: None, ..own }, now, true))
    }

    /// Finds a record of another name with exactly the file's content, preferably its original.
    pub(super) fn find_twin(
        &self,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<Option<Record>, FileError> {
        let scope = self.scope(&now.name);
        let is_alike = |r: &&Record| {
            (r.content.size, r.scope) == (now.size, scope)
                && r.name != now.name
                && r.may_have_rows()
                && (r.state == State::Present || !self.is_superseded(r))
        };
        let mut alike = self.ledger.find(Term::Size, now.size ^ scope).filter(is_alike);
        if self.config.read_copies || alike.next().is_none() {
            return Ok(None);
        }
        let mut other = None;
        for value in [digest(file, now.size)?, tag(now)] {
            for record in self.ledger.find(Term::Content, value ^ scope).filter(is_alike) {
                let is_original = !self.is_delivery(record, file, now);
                if (is_original || other.is_none()) && record.is_start_of(file, now)? {
                    if is_original {
                        return Ok(Some(record.clone()));
                    }
                    other = Some(record.clone());
                }
            }
        }
        Ok(other)
    }

    /// Continues a record whose content is the start of the file.
    fn resume(
        &mut self,
        mut old: Record,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<Verdict, FileError> {
        let has_grown = now.size > old.content.size;
        if has_grown {
            old.note_beginning(now);
        }
        // The row of an unterminated line would remain beside that of the completed line.
        let extends_line = self.has_file_rows()
            && !old.is_adopted
            && old.entry.open > 0
            && !matches!(file.read_at(old.content.size, 1)?.first(), None | Some(b'\r' | b'\n'));
        // Rows under a shared label are replaced only if their keys are known to change.
        let replaces = match old.is_shared {
            true => extends_line || old.is_adopted && old.scope != 0,
            false => old.entry.records > 0,
        };
        // The appended records are of no use without the part that was undone or held.
        let location = if self.has_labels() { &old.label } else { &old.name };
        let lacks_start = has_grown && self.withdrawn.remove(location);
        let content = Content::of(file, now, old.content.digest.filter(|_| !has_grown))?;
        let mut record = Record { name: now.name.clone(), state: State::Present, content, ..old };
        let is_interrupted = record.is_pending && !self.pass.replacing.contains_key(&record.id);
        let lacks_offset = has_grown && record.entry.covered == 0;
        if record.is_stale || is_interrupted || extends_line || lacks_offset || lacks_start {
            return Ok(self.start(record, now, replaces));
        }
        if record.is_read() && !has_grown {
            return Ok(self.skip(record, now));
        }
        record.entry = Entry { finished: false, failed: false, whole: 0, ..record.entry };
        // The old metadata makes a format that cannot be appended to start again.
        match has_grown {
            true => record.arrived = now.time,
            false => record.entry = refreshed(record.entry, now),
        }
        let replaces = replaces && !record.is_shared;
        Ok(self.decide(record, replaces))
    }

    fn start(&mut self, mut record: Record, now: &FileInfo, replaces: bool) -> Verdict {
        let is_pending = self.has_file_rows() && (replaces || record.is_pending);
        if is_pending && record.is_shared {
            // The shard then tells from the old label's rows whether they are all this file's.
            let own = format!("{}~{}", record.label, record.id);
            record.former_label = Some(std::mem::replace(&mut record.label, own));
            (record.is_shared, record.is_adopted) = (false, false);
        }
        record.sample.clear();
        let entry = Entry { denied: record.entry.denied, ..entry_of(now) };
        let (state, arrived) = (State::Present, now.time);
        self.decide(Record { state, arrived, entry, is_pending, is_stale: false, ..record }, false)
    }

    fn skip(&mut self, record: Record, now: &FileInfo) -> Verdict {
        let entry =
            Entry { finished: true, failed: false, denied: false, ..refreshed(record.entry, now) };
        self.decide(Record { entry, ..record }, false)
    }

    fn decide(&mut self, record: Record, replaces: bool) -> Verdict {
        let verdict = Verdict {
            entry: record.entry.clone(),
            label: if self.has_labels() { &record.label } else { &record.name }.clone(),
            replaces: self.has_file_rows() && (replaces || record.is_pending),
        };
        self.ledger.put(record);
        verdict
    }

    pub(super) fn note_repeated(&mut self, name: &str, twin: &Record) {
        let other = if twin.name.is_empty() { &twin.label } else { &twin.name };
        let text = format!(
            "skipped {name}: the same content was already read from {other}; set `read_copies` if \
             equal files are separate deliveries"
        );
        self.note("file_repeated", text);
    }

    pub(super) fn note_reverted(&mut self, name: &str, twin: &Record) {
        let text = format!(
            "{name} is named as another delivery than {}, so its rows return to an earlier \
             state; if it is a stray copy, use `lakewright undo`",
            twin.label
        );
        self.note("files_read_again", text);
    }

    fn note_rewritten(&mut self, old: &Record, now: &FileInfo) {
        if old.is_stale || !old.is_adopted && old.entry.records == 0 {
            return;
        }
        let (kind, what) = match (now.size < old.content.size, old.entry.id == now.id) {
            (true, true) => (
                "file_truncated",
                format!("was truncated to {} bytes (previously {})", now.size, old.content.size),
            ),
            (true, false) => ("file_replaced", "was replaced by a shorter file".to_owned()),
            (false, _) => ("file_replaced", "was replaced with different content".to_owned()),
        };
        let rows = match self.keeps_rows() {
            true => "",
            false => " and replacing its rows; `keep_rewritten` would keep them",
        };
        self.note(kind, format!("{} {what}; reading it again from the start{rows}", now.name));
    }
}
