//! Remembers where the reading of each of a folder's files has stopped.
//!
//! A position has room for about a hundred files, and its watermarks only find those that may have
//! changed. A *bookmark* shows which bytes of such a file are unread, and follows it to a new name.
//! Its *label* stands for the file in the locations of its records, and so in the keys of a table
//! that has no other. Bookmarks do not decide what a new file means.

mod content;
mod differences;
mod moves;
mod store;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::io;
use std::time::{Duration, Instant};

use lakewright_connector::delivery::names::without_number;
use lakewright_connector::{SourceError, SourceNotice};
use regex::Regex;
use serde::{Deserialize, Serialize};

pub use self::content::Content;
pub use self::differences::Differences;
pub use self::moves::Lost;
use self::store::Head;
pub use self::store::SegmentStore;
use super::position::Position;
use crate::files::config::glob;
use crate::files::decode::entry::{Entry, is_false};
use crate::files::decode::open::entry_of;
use crate::files::find::listing::{FileInfo, Listing};
use crate::files::find::source::{SourceFile, digest};

/// The memory for the bookmarks of one stream.
pub const BUDGET: usize = 56 << 20;
/// The approximate memory of a bookmark, without its names.
const BOOKMARK_BYTES: usize = 384;
/// A growing file that takes this long to verify rests for [`REST_FACTOR`] times as long.
const SLOW_HASH: Duration = Duration::from_millis(200);
const REST_FACTOR: u32 = 10;

/// Whether a file's records were read. Release 1.1 wrote the other states, and a number for a copy.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
enum State {
    #[default]
    #[serde(rename = "present", alias = "gone", alias = "retired")]
    Read,
    #[serde(rename = "copyof")]
    Skipped(u64),
}

/// One file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct Bookmark {
    /// Increases in the order in which files are first read.
    id: u64,
    /// The latest name, or nothing if another file has taken it.
    pub name: String,
    /// The label, or nothing for a part of an export.
    pub label: String,
    state: State,
    /// The version that is being read, or has been.
    pub content: Content,
    /// The time of that version.
    pub arrived: i64,
    /// How far it was read.
    pub entry: Entry,
    /// Release 1.1 was interrupted while it replaced the rows of an earlier version.
    #[serde(skip_serializing_if = "is_false")]
    is_pending: bool,
    /// The file must be read again although it is unchanged.
    #[serde(skip_serializing_if = "is_false")]
    pub is_stale: bool,
    /// The file was read before there were bookmarks, so its records were not counted.
    #[serde(skip_serializing_if = "is_false")]
    is_adopted: bool,
}

impl Bookmark {
    /// Returns whether a listing shows the version that was last examined.
    fn is_current(&self, f: &FileInfo) -> bool {
        self.content.is_untouched(f) && self.content.time == f.time && !self.is_pending
    }

    /// Returns its name, or the one under which it was read if another file has taken that.
    pub fn last_name(&self) -> &str {
        match self.name.is_empty() {
            true => without_number(&self.label),
            false => &self.name,
        }
    }

    /// Returns whether records were read under its label.
    pub fn has_records(&self) -> bool {
        let was_read = self.entry.records > 0 || self.is_adopted && self.content.size > 0;
        was_read && self.state == State::Read && !self.label.is_empty()
    }

    fn bytes(&self) -> usize {
        BOOKMARK_BYTES + 2 * self.name.len() + self.label.len()
    }
}

/// The bookmarks in memory.
#[derive(Default)]
struct Marks {
    head: Head,
    /// Boxed, because ascending keys leave the nodes of the tree half empty.
    by_id: BTreeMap<u64, Box<Bookmark>>,
    by_name: HashMap<String, u64>,
    /// The bookmarks that differ from the stored segments.
    changed: BTreeSet<u64>,
    bytes: usize,
}

impl Marks {
    fn get(&self, id: u64) -> Option<&Bookmark> {
        self.by_id.get(&id).map(|mark| &**mark)
    }

    fn put(&mut self, mark: Bookmark) {
        if self.get(mark.id) == Some(&mark) {
            return;
        }
        self.remove(mark.id);
        if !mark.name.is_empty() {
            self.by_name.insert(mark.name.clone(), mark.id);
        }
        self.bytes += mark.bytes();
        self.by_id.insert(mark.id, Box::new(mark));
    }

    fn remove(&mut self, id: u64) {
        self.changed.insert(id);
        if let Some(old) = self.by_id.remove(&id) {
            self.bytes -= old.bytes();
            if self.by_name.get(&old.name) == Some(&id) {
                self.by_name.remove(&old.name);
            }
        }
    }
}

/// A shard's bookmarks.
pub struct Bookmarks {
    marks: Marks,
    listing: Listing,
    store: SegmentStore,
    /// The position before a reset.
    former: Option<Position>,
    /// The last listing.
    listed: Differences,
    /// Large growing files, and when they may be hashed again.
    resting: HashMap<String, Instant>,
    /// The bytes of adopted files that were hashed.
    hashed: u64,
    /// The time of the newest adopted file.
    adopted_until: i64,
    /// The pattern that the files to adopt must match, because no others were read.
    adopted_names: Option<Regex>,
    is_loaded: bool,
    /// Notices for the engine to report.
    pub notices: Vec<SourceNotice>,
}

fn invalid_head(e: serde_json::Error) -> SourceError {
    SourceError::fatal(format!("the file history in the stream's position is invalid: {e}"))
}

impl Bookmarks {
    /// Creates those of a shard. `former` is its position before a reset.
    pub fn new(listing: Listing, store: SegmentStore, former: Option<Position>) -> Self {
        Self {
            marks: Marks::default(),
            listing,
            store,
            former,
            listed: Differences::default(),
            resting: HashMap::new(),
            hashed: 0,
            adopted_until: i64::MIN,
            adopted_names: None,
            is_loaded: false,
            notices: Vec::new(),
        }
    }

    /// Reads the bookmarks of a position, unless they are in memory.
    pub fn load(&mut self, position: &Position) -> Result<(), SourceError> {
        if self.is_loaded {
            return Ok(());
        }
        let former = self.former.clone().filter(|_| position.bookmarks.is_none());
        let from = former.as_ref().unwrap_or(position);
        let last_head = Head::of(from).map_err(invalid_head)?;
        match last_head.as_ref().map(|head| self.store.load(head)).transpose()? {
            Some(Some(marks)) => self.marks = marks,
            stored => {
                if stored.is_some() {
                    let text = "the file history is missing or damaged in the object store, and \
                                is rebuilt from the current files; an upload that has exceeded \
                                `upload_hours` since the last run needs a full run";
                    self.note("file_ledger_lost", text.to_owned());
                }
                let mut head =
                    Head::new(*from != Position::default(), self.listing.asked_pattern());
                if let Some(lost) = last_head {
                    head.last = lost.last;
                    head.pattern = lost.pattern;
                    // After a reset, every file is to be read again.
                    head.lost_until = former.is_none().then(|| from.bound(i64::MIN));
                }
                self.marks = Marks { head, ..Marks::default() };
                from.entries.iter().for_each(|(name, entry)| self.adopt_entry(name, entry));
            }
        }
        if former.is_some() {
            let was_read = |mark: &&Bookmark| mark.has_records() || mark.label.is_empty();
            let read = self.all().filter(was_read).filter(|mark| !mark.name.is_empty());
            for mark in Vec::from_iter(read.cloned()) {
                self.marks.put(Bookmark { is_stale: true, ..mark });
            }
        }
        let adopted = self.all().filter(|mark| mark.is_adopted).map(|mark| mark.arrived);
        self.adopted_until = adopted.max().unwrap_or(i64::MIN);
        let head = &self.marks.head;
        let pattern =
            Some(&head.pattern).filter(|pattern| !pattern.is_empty() && self.is_recovering());
        self.adopted_names = pattern.and_then(|pattern| glob::compile(pattern).ok());
        self.is_loaded = true;
        Ok(())
    }

    /// Returns whether lost bookmarks are being rebuilt, which needs a listing of every object.
    pub fn is_recovering(&self) -> bool {
        self.marks.head.is_adopting && self.marks.head.lost_until.is_some()
    }

    /// Returns whether a file may have had a bookmark that was lost and not rebuilt.
    pub fn may_have_lost(&self, f: &FileInfo) -> bool {
        self.marks.head.lost_until.is_some_and(|until| f.time <= until)
            && self.named(&f.name).is_none_or(|mark| !mark.is_adopted)
    }

    /// Returns whether a bookmark replaces a lost one, so that its label is only a guess.
    pub fn is_rebuilt(&self, mark: &Bookmark) -> bool {
        mark.is_adopted && self.marks.head.lost_until.is_some()
    }

    /// Stores the bookmarks in a position. Returns whether that changed the position.
    pub fn save(&mut self, position: &mut Position) -> Result<bool, SourceError> {
        self.evict();
        self.store.save(&mut self.marks)?;
        let head = Some(serde_json::to_value(&self.marks.head).map_err(invalid_head)?);
        Ok(std::mem::replace(&mut position.bookmarks, head) != position.bookmarks)
    }

    /// Keeps the budget by dropping the oldest bookmarks, first those of removed files.
    fn evict(&mut self) {
        if self.marks.bytes <= self.store.budget {
            return;
        }
        let finished = self.all().filter(|mark| mark.entry.finished);
        let mut oldest = Vec::from_iter(
            finished.map(|mark| (self.is_listed(&mark.name), mark.arrived, mark.id)),
        );
        oldest.sort_unstable();
        let mut has_lost_listed = false;
        for (is_listed, _, id) in oldest {
            // Leave headroom so that eviction does not run for every file.
            if self.marks.bytes <= self.store.budget / 10 * 9 {
                break;
            }
            has_lost_listed |= is_listed;
            self.marks.remove(id);
        }
        if has_lost_listed {
            self.forget_listed();
        }
    }

    /// Notes that some listed files were read but have no bookmark.
    fn forget_listed(&mut self) {
        if !std::mem::replace(&mut self.marks.head.is_partial, true) {
            let text = "the file history is full, so its oldest files are read again if they are \
                        renamed or touched, and an upload that exceeds `upload_hours` needs a full \
                run; move old files out of the folder";
            self.note("file_ledger_full", text.to_owned());
        }
    }

    /// Discards the changes that were not saved.
    pub fn roll_back(&mut self) {
        self.is_loaded = false;
        self.notices.clear();
    }

    fn note(&mut self, kind: &'static str, message: String) {
        self.notices.push(SourceNotice::new(kind, message));
    }

    /// Returns all of them, oldest first.
    pub fn all(&self) -> impl Iterator<Item = &Bookmark> {
        self.marks.by_id.values().map(|mark| &**mark)
    }

    /// Returns the bookmark of a name.
    pub fn named(&self, name: &str) -> Option<&Bookmark> {
        self.marks.get(*self.marks.by_name.get(name)?)
    }

    /// Returns whether the listed version of a file needs no reading.
    pub fn is_current(&self, f: &FileInfo) -> bool {
        self.named(&f.name).is_some_and(|mark| mark.is_current(f) && !mark.is_stale)
    }

    /// Returns the digest of the listed version of a file, if it is known.
    pub fn digest(&self, f: &FileInfo) -> Option<u64> {
        self.named(&f.name).filter(|mark| mark.is_current(f))?.content.digest
    }

    /// Stores a bookmark in place of any other with its name.
    fn put(&mut self, mark: Bookmark) {
        if let Some(old) = self.named(&mark.name).map(|old| old.id).filter(|id| *id != mark.id) {
            self.marks.remove(old);
        }
        self.marks.put(mark);
    }

    /// Returns a new bookmark whose label is its name.
    fn create(&mut self, name: &str) -> Bookmark {
        self.marks.head.last += 1;
        let id = self.marks.head.last;
        Bookmark { id, name: name.to_owned(), label: name.to_owned(), ..Bookmark::default() }
    }

    /// Returns the label of the next new file, which is numbered if its name `is_taken` by the
    /// records of another.
    pub fn next_label(&self, name: &str, is_taken: bool) -> String {
        match is_taken {
            true => format!("{name}~{}", self.marks.head.last + 1),
            false => name.to_owned(),
        }
    }

    /// Starts to read a new file or version.
    pub fn begin(&mut self, now: &FileInfo, content: Content, label: String) {
        let mark = self.create(&now.name);
        self.put(Bookmark { label, content, arrived: now.time, entry: entry_of(now), ..mark });
    }

    /// Starts to read a file again under its label.
    pub fn restart(&mut self, now: &FileInfo) {
        if let Some(mark) = self.named(&now.name).cloned() {
            self.marks.put(Bookmark { entry: entry_of(now), is_stale: false, ..mark });
        }
    }

    /// Records a file whose records are not needed, and returns its entry.
    pub fn skip(&mut self, now: &FileInfo, content: Content) -> Entry {
        let entry = Entry { finished: true, ..entry_of(now) };
        let mark = self.create(&now.name);
        let state = State::Skipped(0);
        self.put(Bookmark { state, content, arrived: now.time, entry: entry.clone(), ..mark });
        entry
    }

    /// Records a part of an export that `was_read`, or that has changed nothing.
    pub fn mark_part(&mut self, f: &FileInfo, content: Content, was_read: bool) {
        let is_same = |mark: &&Bookmark| {
            mark.is_current(f) || content.digest.is_some() && mark.content.digest == content.digest
        };
        let mark = match self.named(&f.name).filter(is_same).filter(|_| !was_read).cloned() {
            Some(mark) => mark,
            None => {
                let entry = Entry { finished: true, ..entry_of(f) };
                Bookmark { label: String::new(), entry, ..self.create(&f.name) }
            }
        };
        let content = Content { digest: content.digest.or(mark.content.digest), ..content };
        self.put(Bookmark { content, arrived: f.time, is_stale: false, is_pending: false, ..mark });
    }

    /// Records a file as unread, because the watermark of names may pass it before it is read.
    pub fn keep_unread(&mut self, name: &str) {
        let head = &self.marks.head;
        // Otherwise the next listing finds any file that has no bookmark.
        let is_needed = self.listing.is_bucket() || head.is_partial || head.is_adopting;
        if is_needed && self.named(name).is_none() {
            let unread = self.create(name);
            self.marks.put(unread);
        }
    }

    /// Records how far a file was read.
    pub fn remember(&mut self, name: &str, entry: &Entry) {
        let mut mark = self.named(name).cloned().unwrap_or_else(|| self.create(name));
        if entry.failed {
            // The earlier progress still applies.
            let Entry { size, time, modified, id, finished, failed, denied, .. } = entry.clone();
            let progress = if entry.covered == 0 { mark.entry } else { entry.clone() };
            mark.entry = Entry { size, time, modified, id, finished, failed, denied, ..progress };
        } else {
            mark.entry = entry.clone();
        }
        self.marks.put(mark);
    }

    /// Records the digest of an object that was read to its end.
    pub fn finish(&mut self, name: &str, file: &SourceFile) -> io::Result<()> {
        if let Some(mut mark) = self.named(name).filter(|m| m.content.digest.is_none()).cloned() {
            mark.content.digest = Some(digest(file, file.size)?);
            self.marks.put(mark);
        }
        Ok(())
    }

    /// Returns a file's bookmark, if the file starts with that content. Nothing is stored.
    pub fn continued(&mut self, file: &SourceFile, now: &FileInfo) -> io::Result<Option<Bookmark>> {
        let Some(mark) = self.named(&now.name).cloned() else { return Ok(None) };
        let began = Instant::now();
        let is_usable = !mark.is_pending && (mark.content.size > 0 || mark.is_current(now));
        if !is_usable || !mark.is_start_of(file, now)? {
            return Ok(None);
        }
        if now.size > mark.content.size && began.elapsed() > SLOW_HASH {
            self.resting.insert(now.name.clone(), began + began.elapsed() * REST_FACTOR);
        }
        Ok(Some(mark))
    }

    /// Moves a bookmark to a file that starts with its content. Returns where reading continues.
    pub fn advance(
        &mut self,
        mark: Bookmark,
        file: &SourceFile,
        now: &FileInfo,
    ) -> io::Result<Entry> {
        let has_grown = now.size > mark.content.size;
        let content = Content::of(file, now, mark.content.digest.filter(|_| !has_grown))?;
        let finished = mark.entry.finished && !mark.entry.failed && !has_grown;
        let mut entry = Entry { finished, failed: false, denied: false, whole: 0, ..mark.entry };
        if !has_grown {
            let Entry { size, time, modified, id, .. } = entry_of(now);
            entry = Entry { size, time, modified, id, ..entry };
        }
        if let Some(old) = self.named(&now.name).filter(|old| old.id != mark.id).cloned() {
            // A rotation moves a chain of files, so that content may have a new name too.
            self.marks.put(Bookmark { name: String::new(), ..old });
        }
        let arrived = if has_grown { now.time } else { mark.arrived };
        self.put(Bookmark {
            name: now.name.clone(),
            content,
            arrived,
            entry: entry.clone(),
            ..mark
        });
        Ok(entry)
    }

    /// Removes the large growing files that were verified a short while ago.
    pub fn omit_resting(&mut self, files: &mut Vec<FileInfo>) {
        self.resting.retain(|_, until| *until > Instant::now());
        let is_read = |f: &FileInfo| self.named(&f.name).is_some_and(|mark| mark.entry.finished);
        files.retain(|f| !(self.resting.contains_key(&f.name) && is_read(f)));
    }
}
