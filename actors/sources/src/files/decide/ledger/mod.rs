//! The ledger of the files that a shard has read, by content and in order of arrival.
//!
//! The position's watermarks find the files that may have changed. The ledger decides what a change
//! means: nothing, an append, a rewrite, a move or a copy. A record follows its content from name to
//! name, and keeps the label that the keys of its rows start with.

mod content;
mod deliveries;
mod forgotten;
mod history;
mod identify;
mod labels;
mod moves;
mod parts;
mod siblings;
mod store;
mod survey;
mod tracker;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use serde::{Deserialize, Serialize};
use xxhash_rust::xxh3::xxh3_64;

use self::content::Content;
use self::forgotten::Forgotten;
use self::history::{Beginning, Predecessor};
pub use self::identify::Verdict;
use self::labels::Version;
pub use self::siblings::Siblings;
use self::store::Head;
pub use self::store::LedgerStore;
pub use self::survey::Survey;
pub use self::tracker::Tracker;
use crate::files::decode::entry::{is_false, Entry};
use crate::files::find::listing::FileInfo;

/// The memory for the ledgers of one stream.
pub const BUDGET: usize = 56 << 20;
/// The approximate memory of a record and its index entries, without the names.
const RECORD_BYTES: usize = 624;

/// Where a record's content is.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum State {
    /// In the named file.
    #[default]
    Present,
    /// In the named file, which was skipped because it equals this other record.
    CopyOf(u64),
    /// In no listed file. Its rows stay.
    Gone,
    /// Overwritten by a file that was read before. Its rows have yet to be deleted.
    Retired,
}

/// One file.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
struct Record {
    /// Increases in the order in which files are first read.
    id: u64,
    /// The latest name, or empty if another file has taken it.
    name: String,
    /// Stands for the file in the keys of a keyless table.
    label: String,
    /// The label of an earlier version, whose rows an undo can bring back.
    #[serde(skip_serializing_if = "Option::is_none")]
    former_label: Option<String>,
    state: State,
    content: Content,
    /// The hash of the values that the path adds to the records, or 0.
    scope: u64,
    /// The time of the version that was read.
    arrived: i64,
    entry: Entry,
    /// The version before the first append.
    #[serde(skip_serializing_if = "Option::is_none")]
    beginning: Option<Box<Beginning>>,
    /// The smallest hashes of a keyless file's records, in ascending order.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    sample: Vec<u32>,
    /// The file that had the name before, until this one is read.
    #[serde(skip_serializing_if = "Option::is_none")]
    predecessor: Option<Predecessor>,
    /// What a copy was matched with, if the ledger may not see that record change.
    #[serde(skip_serializing_if = "Option::is_none")]
    original: Option<Version>,
    /// The evicted files that the record stands for, instead of one file.
    #[serde(skip_serializing_if = "Option::is_none")]
    forgotten: Option<Arc<Forgotten>>,
    /// Rows of an earlier version may remain.
    #[serde(skip_serializing_if = "is_false")]
    is_pending: bool,
    /// The file must be read again although it is unchanged.
    #[serde(skip_serializing_if = "is_false")]
    is_stale: bool,
    /// The file was read before the ledger existed.
    #[serde(skip_serializing_if = "is_false")]
    is_adopted: bool,
    /// Earlier files of the same name, which the ledger does not know, may have rows under the label.
    #[serde(skip_serializing_if = "is_false")]
    is_shared: bool,
}

/// What records are found by.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Term {
    Name,
    Label,
    Size,
    /// The digest, or the tag if there is none.
    Content,
    Original,
    /// Has the value 0 for every file that was appended to.
    Grown,
    /// Has the value 0 for every record of evicted files.
    Forgotten,
}

fn hash(text: &str) -> u64 {
    xxh3_64(text.as_bytes())
}

impl Record {
    /// Returns whether a listing shows the version that was last examined.
    fn is_current(&self, f: &FileInfo) -> bool {
        let e = &self.entry;
        match e.failed {
            true => (e.size, e.time, e.modified, &e.id) == (f.size, f.time, f.modified, &f.id),
            false => self.content.is_untouched(f) && self.content.time == f.time,
        }
    }

    /// Files without records are equal by chance, so they are never matched with each other.
    fn may_have_rows(&self) -> bool {
        self.content.size > 0 && (self.entry.records > 0 || !self.entry.finished || self.is_adopted)
    }

    fn is_read(&self) -> bool {
        self.entry.finished && !self.entry.failed && !self.is_stale
    }

    fn terms(&self) -> Vec<(Term, u64, u64)> {
        let Content { size, digest, tag, .. } = self.content;
        let mut terms = vec![(Term::Name, hash(&self.name), self.id)];
        terms.extend(self.former_label.iter().map(|label| (Term::Label, hash(label), self.id)));
        terms.extend(self.beginning.is_some().then_some((Term::Grown, 0, self.id)));
        terms.extend(self.forgotten.is_some().then_some((Term::Forgotten, 0, self.id)));
        match self.state {
            State::CopyOf(original) => terms.push((Term::Original, original, self.id)),
            _ => terms.extend([
                (Term::Label, hash(&self.label), self.id),
                (Term::Size, size ^ self.scope, self.id),
                (Term::Content, digest.unwrap_or(tag) ^ self.scope, self.id),
            ]),
        }
        terms
    }

    fn bytes(&self) -> usize {
        let forgotten = self.forgotten.as_deref().map_or(0, Forgotten::bytes);
        RECORD_BYTES + self.name.len() + self.label.len() + forgotten
    }
}

/// The records in memory.
#[derive(Default)]
struct Ledger {
    head: Head,
    /// Boxed, because ascending keys leave the nodes of the tree half empty.
    records: BTreeMap<u64, Box<Record>>,
    index: BTreeSet<(Term, u64, u64)>,
    /// The records that differ from the stored segments.
    changed: BTreeSet<u64>,
    bytes: usize,
}

impl Ledger {
    fn get(&self, id: u64) -> Option<&Record> {
        self.records.get(&id).map(|record| &**record)
    }

    fn all(&self) -> impl Iterator<Item = &Record> {
        self.records.values().map(|record| &**record)
    }

    fn find(&self, term: Term, value: u64) -> impl Iterator<Item = &Record> {
        let found = self.index.range((term, value, 0)..=(term, value, u64::MAX));
        found.filter_map(|(.., id)| self.get(*id))
    }

    fn named(&self, name: &str) -> Option<&Record> {
        self.find(Term::Name, hash(name)).find(|record| record.name == name)
    }

    fn put(&mut self, record: Record) {
        if self.get(record.id) != Some(&record) {
            self.remove(record.id);
            self.index.extend(record.terms());
            self.bytes += record.bytes();
            self.records.insert(record.id, Box::new(record));
        }
    }

    fn remove(&mut self, id: u64) {
        self.changed.insert(id);
        if let Some(old) = self.records.remove(&id) {
            self.bytes -= old.bytes();
            for term in old.terms() {
                self.index.remove(&term);
            }
        }
    }

    fn update(&mut self, id: u64, change: impl FnOnce(&mut Record)) {
        if let Some(mut record) = self.get(id).cloned() {
            change(&mut record);
            self.put(record);
        }
    }
}
