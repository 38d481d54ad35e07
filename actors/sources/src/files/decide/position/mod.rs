//! The bounded-size position of a file shard.
//!
//! Each file in progress or recently read has an [`Entry`]. Older entries of finished files are
//! evicted and covered by a watermark: all files with a time at or below `w` are done. A pass reads
//! files in name order, so during one, files with a time at or below `p` and a name at or below `n`
//! are also done. A file's time is its last-modified time on S3, or its ctime locally, which also
//! advances when the file is moved into the directory.
//!
//! An S3 object can appear with a time far below the watermark. [`Recent`] therefore tracks evicted
//! objects for the maximum upload duration, and any listed object that it lacks is read.
//!
//! A folder's bookmarks keep the entries that were evicted. Without bookmarks, such a file is read
//! again from the start when it changes.

pub mod filter;
pub mod recent;
pub mod sketch;
pub mod skip;

use std::collections::BTreeMap;

use lakewright_connector::SourceError;
use lakewright_proto::{Advise as _, SourcePosition, Step};
use serde::{Deserialize, Serialize};

use self::recent::Recent;
use self::skip::Skip;
use crate::files::decode::entry::{Entry, is_false};
use crate::files::find::listing::{Extent, FileInfo};
use crate::files::find::names::natural_order;

/// Maximum encoded size of all entries.
const ENTRY_BUDGET: usize = 24 << 10;
/// The target size after eviction.
const ENTRIES_LEFT: usize = ENTRY_BUDGET * 3 / 4;
/// The longest name that S3 allows.
const LONGEST_NAME: usize = 1024;
/// The reserved entry name under which [`Recent`] is stored.
const RECENT: &str = "";
/// The reserved entry name under which [`Inventory`] is stored. Older releases discard it.
const INVENTORY: &str = "/";

/// A summary of the files that were present at the last snapshot.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Inventory {
    /// The XOR of the hashes of their names.
    pub names: u64,
    /// Their number.
    pub files: u64,
}

/// The position of a shard.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Position {
    /// The format version.
    v: u32,
    /// Everything up to this time is done.
    w: i64,
    /// The bound of the running pass.
    p: i64,
    /// The pass is done up to this name.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    n: String,
    /// Whether passes run in the natural order of the names instead of their byte order.
    #[serde(rename = "o", default, skip_serializing_if = "is_false")]
    is_natural: bool,
    /// The head of the bookmarks, which commit with the position.
    #[serde(rename = "l", default, skip_serializing_if = "Option::is_none")]
    pub bookmarks: Option<serde_json::Value>,
    /// The range of names that listings skip.
    #[serde(rename = "s", default, skip_serializing_if = "Option::is_none")]
    skip: Option<Skip>,
    /// Files by name.
    #[serde(rename = "e", default)]
    pub entries: BTreeMap<String, Entry>,
    /// Objects whose entries were evicted, for buckets only.
    #[serde(skip)]
    recent: Option<Recent>,
    /// The files at the last snapshot.
    #[serde(skip)]
    pub inventory: Option<Inventory>,
}

impl Default for Position {
    fn default() -> Self {
        Self {
            v: 1,
            w: i64::MIN,
            p: i64::MIN,
            n: String::new(),
            is_natural: false,
            bookmarks: None,
            skip: None,
            entries: BTreeMap::new(),
            recent: None,
            inventory: None,
        }
    }
}

impl Position {
    /// Reads a stored position.
    pub fn decode(p: Option<&SourcePosition>) -> Result<Self, SourceError> {
        let Some(p) = p else { return Ok(Self::default()) };
        let bad = |why: String| {
            SourceError::fatal(
                format!("the stored position is not valid for the files connector ({why})")
                    .advise("; run `{}`", [Step::ResetConnector]),
            )
        };
        let mut position: Self = serde_json::from_str(&p.0).map_err(|e| bad(e.to_string()))?;
        if position.v != 1 {
            return Err(bad(format!("version {}", position.v)));
        }
        position.recent = position.entries.remove(RECENT).and_then(|e| Recent::from_entry(&e));
        let inventory = position.entries.remove(INVENTORY);
        position.inventory = inventory.map(|e| Inventory { names: e.head, files: e.size });
        Ok(position)
    }

    /// Encodes the position for storage.
    pub fn encode(&self) -> Result<SourcePosition, SourceError> {
        let mut whole = self.clone();
        if let Some(recent) = &self.recent {
            whole.entries.insert(RECENT.to_owned(), recent.entry());
        }
        if let Some(Inventory { names: head, files: size }) = self.inventory {
            let entry = Entry { head, size, finished: true, ..Entry::default() };
            whole.entries.insert(INVENTORY.to_owned(), entry);
        }
        serde_json::to_string(&whole)
            .map(SourcePosition)
            .map_err(|e| SourceError::fatal(format!("cannot encode the position: {e}")))
    }

    /// Marks every file as unread.
    pub fn rewind(&mut self) {
        *self = Self { inventory: self.inventory, is_natural: self.is_natural, ..Self::default() };
    }

    /// Switches to the natural order, unless a pass in byte order must finish first.
    pub fn use_natural_order(&mut self) {
        self.is_natural |= !self.is_in_pass();
    }

    /// Returns the key by which a pass orders a name.
    pub fn sort_key(&self, name: &str) -> Vec<u8> {
        match self.is_natural {
            true => natural_order(name),
            false => name.as_bytes().to_vec(),
        }
    }

    /// Returns whether a pass reads `name` no later than `last`.
    pub fn is_up_to(&self, name: &str, last: &str) -> bool {
        match self.is_natural && !last.is_empty() {
            true => natural_order(name) <= natural_order(last),
            false => name <= last,
        }
    }

    /// Returns whether the watermarks cover a file that has no entry.
    pub fn done(&self, time: i64, name: &str) -> bool {
        let is_passed = || time <= self.p && self.is_up_to(name, &self.n);
        match self.skip.as_ref().filter(|skip| name <= skip.name.as_str()) {
            Some(skip) => time <= skip.time || (skip.is_listed && is_passed()),
            None => time <= self.w || is_passed(),
        }
    }

    /// Returns the extent of the next listing. A new pass includes the skipped range if `is_over`
    /// returns true.
    pub fn extent(&mut self, is_over: impl FnOnce(&Skip) -> bool) -> Extent {
        let is_new_pass = !self.is_in_pass();
        let Some(skip) = &mut self.skip else { return Extent::Whole };
        skip.is_listed |= is_new_pass && is_over(skip);
        match skip.is_listed {
            true => Extent::Whole,
            false => Extent::After(skip.name.clone()),
        }
    }

    /// Returns the latest timestamp of the objects that the next listing skips.
    pub fn unlisted_until(&self) -> i64 {
        self.skip.as_ref().filter(|skip| !skip.is_listed).map_or(i64::MIN, |skip| skip.time)
    }

    /// Sets the skipped range unless one is already set. Returns whether it was set.
    pub fn skip(&mut self, skip: Skip) -> bool {
        let is_new = self.skip.is_none();
        self.skip.get_or_insert(skip);
        is_new
    }

    /// Starts a pass over all files whose time is at or below `bound`; a running pass keeps its
    /// own.
    pub fn begin_pass(&mut self, bound: i64) {
        self.p = self.bound(bound);
    }

    /// Returns whether a pass is in progress, possibly started by an earlier reader.
    pub fn is_in_pass(&self) -> bool {
        !self.n.is_empty()
    }

    /// Returns whether this pass must read a file. `now` is the time of the listing.
    pub fn wants(&self, f: &FileInfo, now: i64) -> bool {
        match self.entries.get(&f.name) {
            Some(e) => {
                let same = e.size == f.size
                    && e.modified == f.modified
                    && e.id == f.id
                    && !(e.failed && e.time != f.time);
                !(same && e.finished)
            }
            // A time in the future (a clock that was set back) cannot wait for the watermark.
            None => !self.done(f.time, &f.name) && (f.time <= self.p || f.time > now),
        }
    }

    /// Returns the time bound of the current pass, or of a new pass up to `bound`.
    pub fn bound(&self, bound: i64) -> i64 {
        if self.is_in_pass() { self.p } else { bound.max(self.w) }
    }

    /// Returns the objects whose entries were evicted. Older releases did not store them.
    pub fn recent(&self) -> Option<&Recent> {
        self.recent.as_ref()
    }

    /// Replaces the set of recently read objects.
    pub fn remember(&mut self, recent: Recent) {
        self.recent = Some(recent);
    }

    /// Returns the time after which [`shrink`](Self::shrink) cannot have evicted any entry.
    pub fn has_entries_since(&self) -> i64 {
        let time = |e: &Entry| if e.finished { e.time } else { i64::MAX };
        let mut newest: Vec<(i64, usize)> =
            self.entries.iter().map(|(name, e)| (time(e), cost(name))).collect();
        newest.sort_unstable_by(|a, b| b.cmp(a));
        if newest.is_empty() {
            // Only the watermark is available.
            return i64::MAX;
        }
        let mut left = ENTRIES_LEFT - cost("") - LONGEST_NAME;
        for (time, bytes) in newest {
            match left.checked_sub(bytes) {
                Some(rest) => left = rest,
                None => return time,
            }
        }
        // No entry was ever evicted.
        i64::MIN
    }

    /// Advances the pass beyond a file.
    pub fn advance_past(&mut self, f: &FileInfo) {
        if f.time <= self.p && !self.is_up_to(&f.name, &self.n) {
            self.n.clone_from(&f.name);
        }
        // A file that failed to open has no entry. Track it so that it does not look late every
        // time.
        if let (Some(recent), false) = (&mut self.recent, self.entries.contains_key(&f.name)) {
            recent.add(f);
        }
    }

    /// Ends the pass. Returns whether this cleared the skipped range.
    pub fn end_pass(&mut self) -> bool {
        self.w = self.w.max(self.p);
        self.n.clear();
        self.skip.take_if(|skip| skip.is_listed).is_some()
    }

    /// Marks files with permission errors for retry.
    pub fn try_denied(&mut self) {
        self.entries.values_mut().filter(|e| e.denied).for_each(|e| e.finished = false);
    }

    /// Removes the entries of deleted files. Returns the names of those not fully read.
    pub fn forget_missing(&mut self, exists: impl Fn(&str) -> bool) -> Vec<String> {
        let mut lost = Vec::new();
        let skip = self.skip.as_ref().filter(|skip| !skip.is_listed);
        self.entries.retain(|name, e| {
            let keep = exists(name) || skip.is_some_and(|skip| *name <= skip.name);
            if !keep && !e.finished {
                lost.push(name.clone());
            }
            keep
        });
        lost
    }

    /// Evicts the oldest finished entries below the watermark until the rest fit the budget.
    pub fn shrink(&mut self) {
        let mut total: usize = self.entries.keys().map(|n| cost(n)).sum();
        if total <= ENTRY_BUDGET {
            return;
        }
        let may_go = self.entries.iter().filter(|(n, e)| e.finished && self.done(e.time, n));
        let mut old: Vec<(bool, i64, String)> =
            may_go.map(|(n, e)| (e.denied, e.time, n.clone())).collect();
        old.sort_unstable();
        for (.., name) in old {
            // Leave headroom so that eviction does not run for every file.
            if total <= ENTRIES_LEFT {
                break;
            }
            total -= cost(&name);
            if let (Some(e), Some(recent)) = (self.entries.remove(&name), &mut self.recent) {
                recent.add_entry(&name, &e);
            }
        }
    }
}

/// Estimates the encoded size of an entry.
fn cost(name: &str) -> usize {
    name.len() + 175
}
