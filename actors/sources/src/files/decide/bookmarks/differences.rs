//! Compares a listing with the bookmarks, and adopts the files that were read before there were any.

use std::cmp::Reverse;
use std::collections::HashSet;

use xxhash_rust::xxh3::xxh3_64;

use super::{Bookmark, Bookmarks, Content};
use crate::files::decide::position::Position;
use crate::files::decode::entry::Entry;
use crate::files::decode::open::entry_of;
use crate::files::find::listing::{Extent, FileInfo};
use crate::files::find::source::{FileError, SourceFile, whole_limit};

/// The maximum length of each list of files.
const MAX_CANDIDATES: usize = 100_000;
/// The most names that are kept of a listing. With more, no file counts as removed.
const MAX_NAMES: usize = 1 << 20;
/// The bytes of local files that adoption hashes. Other files are known by their inode or ETag.
const ADOPTION_BYTES: u64 = 4 << 30;

/// The differences between a listing and the bookmarks.
#[derive(Default)]
pub struct Differences {
    /// The hashes of the listed names.
    names: HashSet<u64>,
    /// The last of the names that the listing has skipped.
    skipped: String,
    /// Whether files that have failed are tried again although they are unchanged.
    is_retry: bool,
    /// Files to examine even if the watermarks cover them.
    pub changed: Vec<FileInfo>,
    /// Files to adopt.
    old: Vec<FileInfo>,
}

impl Differences {
    /// Starts the comparison with a listing.
    pub fn new(extent: &Extent, is_retry: bool) -> Self {
        let skipped = if let Extent::After(name) = extent { name.clone() } else { String::new() };
        Self { skipped, is_retry, ..Self::default() }
    }
}

impl Bookmarks {
    /// Processes one listed file, which `is_assigned` if the shard reads it by itself.
    pub fn observe(
        &self,
        differences: &mut Differences,
        position: &Position,
        f: &FileInfo,
        is_assigned: bool,
    ) {
        if differences.names.len() < MAX_NAMES {
            differences.names.insert(xxh3_64(f.name.as_bytes()));
        }
        let head = &self.marks.head;
        let has_failed = |Bookmark { entry, .. }: &Bookmark| {
            entry.failed
                && (entry.size, entry.time, entry.modified, &entry.id)
                    == (f.size, f.time, f.modified, &f.id)
        };
        let was_matched =
            || self.adopted_names.as_ref().is_none_or(|pattern| pattern.is_match(&f.name));
        // Unless it follows a loss, adoption omits the old objects that `ascending_names` skips.
        let may_be_omitted =
            self.listing.is_bucket() && head.lost_until.is_none() && f.time <= self.adopted_until;
        let list = match self.named(&f.name) {
            _ if !is_assigned => return,
            Some(mark) if has_failed(mark) && !differences.is_retry => return,
            Some(mark) if mark.entry.failed || mark.is_stale => &mut differences.changed,
            Some(mark) if !mark.is_current(f) || !mark.entry.finished => &mut differences.changed,
            Some(mark) if head.is_adopting && mark.content.digest.is_none() => &mut differences.old,
            Some(_) => return,
            None if !position.done(f.time, &f.name) || head.is_partial => return,
            None if head.is_adopting && was_matched() => &mut differences.old,
            None if may_be_omitted => return,
            // A slow upload has the time of its start, and a moved directory's files keep theirs.
            None => &mut differences.changed,
        };
        if list.len() < MAX_CANDIDATES {
            list.push(f.clone());
        }
    }

    /// Keeps the names of a listing, which `is_caught_up` if it has found nothing to read.
    pub fn end_listing(&mut self, differences: Differences, is_caught_up: bool) {
        self.listed = differences;
        if is_caught_up {
            self.marks.head.is_adopting = false;
            self.listing.asked_pattern().clone_into(&mut self.marks.head.pattern);
        }
    }

    /// Returns false if the last listing shows that a name is gone.
    pub fn is_listed(&self, name: &str) -> bool {
        let Differences { names, skipped, .. } = &self.listed;
        let is_unknown = name <= skipped.as_str() || names.len() >= MAX_NAMES;
        !name.is_empty() && (is_unknown || names.contains(&xxh3_64(name.as_bytes())))
    }

    /// Adds the bookmark of a file that has an entry in a position without any.
    pub(super) fn adopt_entry(&mut self, name: &str, entry: &Entry) {
        let Entry { size, time, modified, id, .. } = entry.clone();
        let listed = Content::listed(&FileInfo { name: String::new(), size, time, modified, id });
        let is_hashed = entry.whole != 0
            && !entry.failed
            && entry.covered == size
            && size <= whole_limit(self.listing.is_bucket());
        let content = Content { digest: is_hashed.then_some(entry.whole), ..listed };
        let mark = Bookmark { entry: entry.clone(), is_adopted: true, ..self.create(name) };
        self.adopted_until = self.adopted_until.max(time);
        self.marks.put(Bookmark { content, arrived: time, ..mark });
    }

    /// Adds the files that only the watermarks cover, except objects that arrived late.
    pub fn adopt(
        &mut self,
        differences: &mut Differences,
        unread: &[FileInfo],
    ) -> Result<(), FileError> {
        let mut old = std::mem::take(&mut differences.old);
        if old.is_empty() {
            return Ok(());
        }
        if old.len() == MAX_CANDIDATES {
            self.forget_listed();
        }
        let unread: HashSet<&str> = unread.iter().map(|f| f.name.as_str()).collect();
        old.retain(|f| !unread.contains(f.name.as_str()));
        old.sort_unstable_by_key(|f| Reverse(f.time));
        for f in old {
            if self.named(&f.name).is_none() {
                self.adopt_entry(&f.name, &Entry { finished: true, ..entry_of(&f) });
            }
            if self.listing.is_bucket() || self.hashed + f.size > ADOPTION_BYTES {
                continue;
            }
            self.hashed += f.size;
            let content = SourceFile::open(&self.listing.root, &f)
                .and_then(|(file, now)| Ok(Content::of(&file, &now, None)?));
            match (content, self.named(&f.name).cloned()) {
                (Err(fault @ FileError::Transient(_)), _) => return Err(fault),
                (Ok(content), Some(mark)) if content.is_untouched(&f) => {
                    self.marks.put(Bookmark { content, ..mark });
                }
                _ => {}
            }
        }
        Ok(())
    }
}
