//! Filters a listing down to the files that a pass may need to read. Only a bounded number of new
//! files is held in memory, whatever the bucket's size. The pass lists again to get the rest.

use std::collections::HashSet;

use super::Position;
use super::recent::{Recent, Unread};
use crate::files::find::listing::FileInfo;

/// Maximum new files kept per listing.
const MAX_NEW_FILES: usize = 250_000;

/// Filters a listing incrementally.
pub struct ListingFilter<'a> {
    position: &'a Position,
    /// The upper time bound for a pass that starts now.
    settled: i64,
    /// The upper time bound of the current pass.
    bound: i64,
    limit: usize,
    listed: Listed,
}

/// The filtered listing.
#[derive(Debug)]
pub struct Listed {
    /// Files that may have unread records.
    pub files: Vec<FileInfo>,
    /// Names of the listed files that have an entry in the position.
    pub known: HashSet<String>,
    /// Objects below the watermark that are known to be unread.
    pub late: Vec<FileInfo>,
    /// The latest timestamp at or before `settled`.
    pub newest: i64,
    /// The earliest timestamp after `settled`.
    pub fresh: i64,
    /// The last name kept, if the listing was truncated. Passes run in name order, so all later
    /// files wait for the next listing.
    pub cut: Option<String>,
    /// The objects below the watermark, for buckets only.
    pub done: Option<LateDetector>,
    new: Vec<FileInfo>,
}

/// Sketches of the objects below the watermark, used to detect late arrivals.
#[derive(Debug)]
pub struct LateDetector {
    /// The objects in this listing, in the position's age bands.
    listed: Recent,
    /// The sketches to store in the next position.
    next: Recent,
    /// For a position without sketches, the time after which every read object has an entry.
    since: i64,
    any: bool,
}

impl<'a> ListingFilter<'a> {
    /// Creates a filter. No more files can appear at or before `settled`. `longest_upload` is in
    /// microseconds, or `None` for a directory, where ctime is the arrival time.
    pub fn new(position: &'a Position, settled: i64, longest_upload: Option<i64>) -> Self {
        let bound = position.bound(settled);
        let done = longest_upload.map(|window| {
            // Unlisted objects must fall outside the window, or they would later appear to be late.
            let now = bound.max(position.unlisted_until().saturating_add(window));
            let next = Recent::new(now, window);
            let (listed, since) = position.recent().map_or_else(
                || (next.empty_like(), position.has_entries_since()),
                |r| (r.empty_like(), i64::MAX),
            );
            LateDetector { listed, next, since, any: false }
        });
        let listed = Listed {
            files: Vec::new(),
            known: HashSet::new(),
            late: Vec::new(),
            newest: i64::MIN,
            fresh: i64::MAX,
            cut: None,
            done,
            new: Vec::new(),
        };
        Self { position, settled, bound, limit: MAX_NEW_FILES, listed }
    }

    /// Overrides the limit on new files.
    #[cfg(test)]
    pub fn keeping(mut self, limit: usize) -> Self {
        self.limit = limit;
        self
    }

    /// Processes one listed file.
    pub fn observe(&mut self, f: FileInfo) {
        let listed = &mut self.listed;
        if f.time <= self.settled {
            listed.newest = listed.newest.max(f.time);
        } else {
            listed.fresh = listed.fresh.min(f.time);
        }
        if self.position.entries.contains_key(&f.name) {
            listed.known.insert(f.name.clone());
            listed.files.push(f);
        } else if self.position.done(f.time, &f.name) {
            let Some(done) = &mut listed.done else { return };
            done.any = true;
            if f.time > done.since {
                listed.late.push(f);
            } else {
                done.listed.add(&f);
                done.next.add(&f);
            }
        } else if f.time <= self.bound {
            if listed.cut.as_ref().is_none_or(|cut| self.position.is_up_to(&f.name, cut)) {
                listed.new.push(f);
            }
            if listed.new.len() >= 2 * self.limit {
                self.cut();
            }
        } else if f.time > self.settled {
            // The timestamp may be in the future, so do not wait for it to settle.
            listed.files.push(f);
        }
    }

    /// Keeps only the first new files in name order.
    fn cut(&mut self) {
        let new = &mut self.listed.new;
        if new.len() > self.limit {
            new.sort_by_cached_key(|f| self.position.sort_key(&f.name));
            new.truncate(self.limit);
            self.listed.cut = new.last().map(|f| f.name.clone());
        }
    }

    /// Returns the filtered listing.
    pub fn end(mut self) -> Listed {
        self.cut();
        let Listed { files, late, new, cut, .. } = &mut self.listed;
        for list in [&mut *files, late] {
            list.retain(|f| cut.as_ref().is_none_or(|cut| self.position.is_up_to(&f.name, cut)));
        }
        files.append(new);
        self.listed
    }
}

impl LateDetector {
    /// Detects late objects by comparing the listing with the position's sketches.
    pub fn unread(&self, position: &Position) -> Unread {
        match position.recent() {
            Some(recent) => recent.unread(&self.listed),
            // Force a checkpoint if there are objects to track.
            None => Unread::none(if self.any { usize::MAX } else { 0 }),
        }
    }

    /// Returns whether an object arrived late. Sketches yield only hashes, so a second listing
    /// calls this to find the objects.
    pub fn is_unread(&mut self, unread: &Unread, position: &Position, f: &FileInfo) -> bool {
        let is_late = position.done(f.time, &f.name)
            && !position.entries.contains_key(&f.name)
            && position.recent().is_some_and(|recent| recent.is_unread(unread, f));
        if is_late {
            self.next.remove(f);
        }
        is_late
    }

    /// Returns the sketches to store in the position.
    pub fn next(self) -> Recent {
        self.next
    }
}
