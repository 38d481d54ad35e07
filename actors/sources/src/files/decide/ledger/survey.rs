//! Compares a listing with the ledger, and adopts the files that were read before it existed.

use std::cmp::Reverse;
use std::collections::HashSet;
use std::time::Instant;

use super::content::Content;
use super::moves::usable;
use super::{Record, State, Tracker};
use crate::files::config::Mode;
use crate::files::decide::position::recent::is_multipart;
use crate::files::decide::position::Position;
use crate::files::decide::snapshot::mirrors;
use crate::files::decode::entry::Entry;
use crate::files::decode::open::entry_of;
use crate::files::find::listing::{Extent, FileInfo};
use crate::files::find::source::{whole_limit, FileError, SourceFile, FILE_SKIPPED};

/// The maximum length of each list of files.
pub(super) const MAX_CANDIDATES: usize = 100_000;
/// The bytes of local files that adoption hashes. Other files are known by their inode or ETag.
const ADOPTION_BYTES: u64 = 4 << 30;

/// The differences between a listing and the ledger.
#[derive(Default)]
pub struct Survey {
    /// The records whose names are listed.
    seen: HashSet<u64>,
    /// Files to examine even if the watermarks cover them.
    pub changed: Vec<FileInfo>,
    /// Uploads that may have finished late. Reading them could repeat rows or restore an old export.
    pub late: Vec<FileInfo>,
    /// New files.
    new: Vec<FileInfo>,
    /// The recent files of other shards.
    foreign: Vec<FileInfo>,
    /// Files to adopt.
    old: Vec<FileInfo>,
    /// The time of the newest adopted file, once it is needed.
    adopted_until: Option<i64>,
}

impl Tracker {
    /// Processes one listed file. Returns the time at which its content arrived.
    pub fn observe(&self, survey: &mut Survey, position: &Position, f: &FileInfo) -> i64 {
        let (head, has_changes) = (&self.ledger.head, self.config.mode == Mode::Changes);
        let record = self.ledger.named(&f.name);
        survey.seen.extend(record.map(|record| record.id));
        let list = match record {
            Some(r) if !r.is_current(f) => Some(&mut survey.changed),
            Some(r) if r.entry.failed => None,
            Some(r) if r.state == State::Gone || has_changes && (r.is_pending || !r.is_read()) => {
                Some(&mut survey.changed)
            }
            Some(r) => (head.is_adopting && r.content.digest.is_none()).then_some(&mut survey.old),
            None if !position.done(f.time, &f.name) => Some(&mut survey.new),
            None if head.is_partial => None,
            None if head.is_adopting => Some(&mut survey.old),
            None if !has_changes || self.may_precede_ledger(survey, f) => {
                (self.listing.is_bucket() && is_multipart(&f.id)).then_some(&mut survey.late)
            }
            // A slow upload has the time of its start, and a moved directory's files keep theirs.
            None => Some(&mut survey.changed),
        };
        if let Some(list) = list.filter(|list| list.len() < MAX_CANDIDATES) {
            list.push(f.clone());
        }
        record.filter(|r| r.is_read() && r.is_current(f)).map_or(f.time, |r| r.arrived)
    }

    /// Adoption omits the old objects that a listing with `ascending_names` skips.
    fn may_precede_ledger(&self, survey: &mut Survey, f: &FileInfo) -> bool {
        let adopted = self.ledger.all().filter(|record| record.is_adopted);
        let newest = || adopted.map(|record| record.arrived).max().unwrap_or(i64::MIN);
        self.listing.is_bucket() && f.time <= *survey.adopted_until.get_or_insert_with(newest)
    }

    /// Processes a listed file of another shard or stream.
    pub fn observe_foreign(&self, survey: &mut Survey, position: &Position, f: FileInfo) {
        let is_wanted = self.siblings.is_some() && survey.foreign.len() < MAX_CANDIDATES;
        let is_recent = || !position.done(f.time, &f.name) || self.released.contains(&f.size);
        if is_wanted && is_recent() && self.is_foreign(&f.name) {
            survey.foreign.push(f);
        }
    }

    /// Updates the names in the ledger. Returns the names that content has moved to.
    pub fn review(&mut self, survey: &Survey, extent: &Extent) -> Result<Vec<String>, FileError> {
        let own: Vec<&FileInfo> = survey.changed.iter().chain(&survey.new).collect();
        self.survey_siblings(&own, &survey.foreign)?;
        let last_listed = self.ledger.head.last;
        if self.shares_labels() {
            self.separate(&survey.changed)?;
        }
        let is_missing = |r: &&Record| {
            matches!(r.state, State::Present | State::CopyOf(_))
                && r.id <= last_listed
                && !survey.seen.contains(&r.id)
                && !matches!(extent, Extent::After(skipped) if r.name <= *skipped)
        };
        let (mut lost, has_changes) = (Vec::new(), self.config.mode == Mode::Changes);
        for record in self.ledger.all().filter(is_missing).cloned().collect::<Vec<_>>() {
            match record.state {
                State::CopyOf(_) => self.forget_copy(record),
                _ if has_changes => lost.push((record, false)),
                _ => self.ledger.put(Record { state: State::Gone, ..record }),
            }
        }
        for f in survey.changed.iter().filter(|_| has_changes) {
            let record = self.ledger.named(&f.name).filter(|r| r.state == State::Present);
            let Some(record) = record.filter(|r| r.may_have_rows()) else { continue };
            let is_displaced = SourceFile::open(&self.listing.root, f)
                .and_then(|(file, now)| Ok(record.is_displaced_by(&file, &now)?));
            if usable(is_displaced)? == Some(true) {
                lost.push((record.clone(), true));
            } else if f.size > record.content.size {
                self.note_growth(record.id, f);
            }
        }
        if lost.is_empty() {
            return Ok(Vec::new());
        }
        let foreign = survey.foreign.iter().filter(|_| self.has_file_rows());
        let recent: Vec<&FileInfo> = own.into_iter().chain(foreign).collect();
        self.follow_moves(lost, &recent)
    }

    /// Removes the large growing files that were verified a short while ago.
    pub fn omit_resting(&mut self, found: &mut Vec<FileInfo>) {
        self.resting.retain(|_, until| *until > Instant::now());
        let is_settled = |r: &Record| r.is_read() && !r.is_pending;
        found.retain(|f| {
            !(self.resting.contains_key(&f.name)
                && self.ledger.named(&f.name).is_some_and(is_settled))
        });
    }

    /// Adds the record of a file that has an entry in a position without a ledger.
    pub(super) fn adopt_entry(&mut self, name: &str, entry: &Entry) {
        let Entry { size, time, modified, id, .. } = entry.clone();
        let listed = Content::listed(&FileInfo { name: String::new(), size, time, modified, id });
        let is_hashed = entry.whole != 0
            && !entry.failed
            && entry.covered == size
            && size <= whole_limit(self.listing.is_bucket());
        let content = Content { digest: is_hashed.then_some(entry.whole), ..listed };
        let (entry, record) = (entry.clone(), self.create(name));
        self.ledger.put(Record { content, entry, arrived: time, is_adopted: true, ..record });
    }

    /// Adds the files that only the watermarks cover, except objects that arrived late.
    pub fn adopt(&mut self, survey: &mut Survey, unread: &[FileInfo]) -> Result<(), FileError> {
        let mut old = std::mem::take(&mut survey.old);
        if old.is_empty() {
            return Ok(());
        }
        let is_partial = old.len() == MAX_CANDIDATES;
        let unread: HashSet<&str> = unread.iter().map(|f| f.name.as_str()).collect();
        old.retain(|f| !unread.contains(f.name.as_str()));
        old.sort_unstable_by_key(|f| Reverse(f.time));
        // A mirror reads all files again when their names change.
        if self.listing.is_bucket() && !mirrors(&self.config) {
            self.report_unconfirmed(&old, is_partial);
        }
        for f in old {
            if self.ledger.named(&f.name).is_none() {
                self.adopt_entry(&f.name, &Entry { finished: true, ..entry_of(&f) });
            }
            let Some(id) = self.ledger.named(&f.name).map(|record| record.id) else { continue };
            survey.seen.insert(id);
            if self.listing.is_bucket() || self.hashed + f.size > ADOPTION_BYTES {
                continue;
            }
            self.hashed += f.size;
            let content = SourceFile::open(&self.listing.root, &f)
                .and_then(|(file, now)| Ok(Content::of(&file, &now, None)?));
            if let Some(content) = usable(content)?.filter(|content| content.is_untouched(&f)) {
                self.ledger.update(id, |record| record.content = content);
            }
        }
        self.ledger.head.is_partial |= is_partial;
        Ok(())
    }

    /// Reports the uploads that adoption assumes were read. Reading them could repeat their rows.
    fn report_unconfirmed(&mut self, old: &[FileInfo], is_partial: bool) {
        let mut uploads =
            old.iter().filter(|f| is_multipart(&f.id) && self.ledger.named(&f.name).is_none());
        if let Some(FileInfo { name, .. }) = uploads.next() {
            let others = match uploads.count() {
                0 => String::new(),
                count => format!(" and {count} more"),
            };
            let text = format!(
                "the new file history counts {name}{others} as read, but an upload that took \
                 longer than `upload_hours` may have been skipped; if rows are missing, start a \
                 run with --full"
            );
            self.note(FILE_SKIPPED, text);
        }
        if is_partial && !self.ledger.head.is_partial {
            let text = "the new file history cannot list all objects that were read, so an object \
                        whose upload exceeds `upload_hours` needs a run with --full";
            self.note("file_ledger_full", text.to_owned());
        }
    }
}
