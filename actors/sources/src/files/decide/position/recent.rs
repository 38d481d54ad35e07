//! Tracks recently read objects to detect late arrivals. S3 timestamps a multipart object with the
//! start of its upload, so it can appear behind the watermark. Sketches of names and ETags identify
//! it, using about a kilobyte for any number of objects.
//!
//! A sketch can decode only a few differences between listings, so there is one per age band.
//! Expiring the oldest objects then overflows only their band, in which a late object is about to
//! expire anyway.

use std::collections::HashSet;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD_NO_PAD;

use super::sketch::{Key, Sketch};
use crate::files::decode::entry::Entry;
use crate::files::find::listing::FileInfo;

/// Cells per sketch, newest band first. The first decodes about 20 differences and the others one
/// or two. Each band extends twice as far back as the previous one.
const CELLS: [usize; 4] = [40, 12, 12, 12];

/// Objects that were read.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Recent {
    /// The reference time for ages, in Unix microseconds.
    now: i64,
    /// The maximum upload duration in microseconds. Older objects are not tracked.
    window: i64,
    ages: [Sketch; CELLS.len()],
}

/// The difference between a listing and the objects already read.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Unread {
    /// Objects that appeared late.
    keys: HashSet<Key>,
    /// The number of objects that are no longer listed.
    pub gone: usize,
    /// Whether deletions overflowed the newest sketch, so that read objects may be treated as late.
    pub in_doubt: bool,
}

impl Unread {
    /// Creates a result with `gone` deleted objects and no late ones.
    pub fn none(gone: usize) -> Self {
        Self { gone, ..Self::default() }
    }

    /// Returns whether no objects appeared late.
    pub fn is_empty(&self) -> bool {
        self.keys.is_empty() && !self.in_doubt
    }
}

/// The identity of an object's version.
fn key(name: &str, size: u64, modified: i64, tag: &str) -> Key {
    Key::of(format!("{name}\0{size}\0{modified}\0{tag}").as_bytes())
}

/// Returns whether an ETag ends in a part count, which indicates a multipart upload.
pub fn is_multipart(tag: &str) -> bool {
    tag.trim_matches('"')
        .rsplit_once('-')
        .is_some_and(|(_, n)| !n.is_empty() && n.bytes().all(|b| b.is_ascii_digit()))
}

impl Recent {
    /// Creates an empty set.
    pub fn new(now: i64, window: i64) -> Self {
        Self { now, window, ages: CELLS.map(Sketch::new) }
    }

    /// Returns the age band of a timestamp, with 0 the newest, or `None` if it is too old.
    fn age(&self, time: i64) -> Option<usize> {
        (0..CELLS.len())
            .find(|i| time > self.now.saturating_sub(self.window >> (CELLS.len() - 1 - i)))
    }

    /// Marks a listed object as read.
    pub fn add(&mut self, f: &FileInfo) {
        self.put(f.time, key(&f.name, f.size, f.modified, &f.id));
    }

    /// Marks a file as read when its entry is evicted from the position.
    pub fn add_entry(&mut self, name: &str, e: &Entry) {
        self.put(e.time, key(name, e.size, e.modified, &e.id));
    }

    fn put(&mut self, time: i64, key: Key) {
        if let Some(age) = self.age(time) {
            self.ages[age].add(key);
        }
    }

    /// Reverts an earlier `add`.
    pub fn remove(&mut self, f: &FileInfo) {
        if let Some(age) = self.age(f.time) {
            self.ages[age].remove(key(&f.name, f.size, f.modified, &f.id));
        }
    }

    /// Returns an empty set with the same age bands.
    pub fn empty_like(&self) -> Self {
        Self::new(self.now, self.window)
    }

    /// Compares the objects already read with the listed objects below the watermark.
    pub fn unread(&self, listed: &Self) -> Unread {
        let mut unread = Unread::default();
        for (age, (now, then)) in listed.ages.iter().zip(&self.ages).enumerate() {
            match now.difference(then) {
                Some((keys, others)) => {
                    unread.keys.extend(keys);
                    unread.gone = unread.gone.saturating_add(others);
                }
                None => (unread.gone, unread.in_doubt) = (usize::MAX, unread.in_doubt || age == 0),
            }
        }
        unread
    }

    /// Returns whether an object is unread. If uncertain, prefers reading it twice to missing it.
    pub fn is_unread(&self, unread: &Unread, f: &FileInfo) -> bool {
        unread.keys.contains(&key(&f.name, f.size, f.modified, &f.id))
            || (unread.in_doubt && self.age(f.time) == Some(0) && is_multipart(&f.id))
    }

    /// Encodes the set as a placeholder file entry, which older releases ignore.
    pub fn entry(&self) -> Entry {
        let is_empty = self.ages.iter().all(Sketch::is_empty);
        let bytes: Vec<u8> =
            if is_empty { Vec::new() } else { self.ages.iter().flat_map(Sketch::bytes).collect() };
        Entry {
            time: self.now,
            modified: self.window,
            id: STANDARD_NO_PAD.encode(bytes),
            finished: true,
            ..Entry::default()
        }
    }

    /// Decodes the set from its placeholder entry.
    pub fn from_entry(e: &Entry) -> Option<Self> {
        let bytes = STANDARD_NO_PAD.decode(&e.id).ok()?;
        let mut recent = Self::new(e.time, e.modified);
        let mut rest = bytes.as_slice();
        for sketch in recent.ages.iter_mut().filter(|_| !bytes.is_empty()) {
            let (sketch_bytes, others) = rest.split_at_checked(sketch.bytes().count())?;
            *sketch = Sketch::from_bytes(sketch_bytes);
            rest = others;
        }
        rest.is_empty().then_some(recent)
    }
}
