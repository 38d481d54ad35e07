//! Keeps a ledger within its budget by reducing the records of its oldest files to fingerprints.

use std::sync::Arc;

use lakewright_connector::delivery::heuristics::is_same_series;
use serde::{Deserialize, Serialize};

use super::content::{tag, Content};
use super::labels::Version;
use super::siblings::FOREIGN;
use super::{hash, Ledger, Record, State, Term, Tracker};
use crate::files::decode::entry::Entry;
use crate::files::find::listing::FileInfo;
use crate::files::find::names::natural_order;
use crate::files::find::source::{digest, FileError, SourceFile};

/// The hash of a label, the size if the file of that name has the content or else 0, and the
/// content's digest or tag combined with its scope.
type Fingerprint = (u64, u64, u64);

const PRINT_BYTES: usize = size_of::<Fingerprint>() + size_of::<u32>();

/// The files of one eviction.
#[derive(Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Forgotten {
    by_label: Vec<Fingerprint>,
    by_content: Vec<u32>,
}

impl Forgotten {
    fn new(mut by_label: Vec<Fingerprint>) -> Self {
        by_label.sort_unstable();
        let mut by_content: Vec<u32> = (0..by_label.len() as u32).collect();
        by_content.sort_unstable_by_key(|at| by_label[*at as usize].2);
        Self { by_label, by_content }
    }

    pub fn bytes(&self) -> usize {
        self.by_label.len() * PRINT_BYTES
    }

    fn with_label(&self, label: u64) -> Option<Fingerprint> {
        let end = self.by_label.partition_point(|print| print.0 <= label);
        self.by_label[..end].last().copied().filter(|print| print.0 == label)
    }

    fn with_content(&self, content: u64) -> Option<Fingerprint> {
        let print = |at: &u32| self.by_label[*at as usize];
        let at = self.by_content.binary_search_by_key(&content, |at| print(at).2).ok()?;
        Some(print(&self.by_content[at]))
    }
}

impl Ledger {
    fn forgotten(&self) -> impl Iterator<Item = &Forgotten> {
        self.find(Term::Forgotten, 0).filter_map(|record| record.forgotten.as_deref())
    }

    /// Returns the latest fingerprint of a label.
    pub(super) fn fingerprint(&self, label: u64) -> Option<Fingerprint> {
        self.forgotten().filter_map(|files| files.with_label(label)).last()
    }

    /// Drops the oldest fingerprints until the rest fit a budget.
    pub(super) fn limit_fingerprints(&mut self, budget: usize) {
        let all: Vec<_> = self.find(Term::Forgotten, 0).map(|r| (r.id, r.bytes())).collect();
        let mut total = 0;
        for (id, bytes) in all.into_iter().rev() {
            total += bytes;
            if total > budget {
                self.remove(id);
            }
        }
    }
}

impl Tracker {
    /// Evicts the oldest records, starting with those of removed files. Returns their number.
    pub(super) fn evict(&mut self) -> usize {
        let (ledger, budget) = (&mut self.ledger, self.store.budget);
        if ledger.bytes <= budget {
            return 0;
        }
        let may_go = |r: &&Record| {
            r.forgotten.is_none() && (r.state == State::Gone || r.entry.finished && !r.is_pending)
        };
        // These go last, because a fingerprint does not link a keyless file with its copies.
        let is_keyless = self.is_keyless;
        let is_linked = |r: &Record| {
            is_keyless
                && (r.version().is_none() || ledger.find(Term::Original, r.id).next().is_some())
        };
        let mut old: Vec<_> = ledger
            .all()
            .filter(may_go)
            .map(|r| (is_linked(r), r.state != State::Gone, r.arrived, r.id))
            .collect();
        old.sort_unstable();
        ledger.head.has_unknown_rows = true;
        let (mut prints, mut count) = (Vec::new(), 0);
        for (_, is_listed, _, id) in old {
            // Leave headroom so that eviction does not run for every file.
            if ledger.bytes + prints.len() * PRINT_BYTES <= budget / 10 * 9 {
                break;
            }
            let is_owner = |r: &&Record| r.is_read() && r.may_have_rows() && r.version().is_some();
            prints.extend(ledger.get(id).filter(is_owner).and_then(|r| {
                let Content { size, digest, tag, .. } = r.content;
                let content = if self.listing.is_bucket() { tag } else { digest? };
                let size = if is_listed && r.label == r.name { size } else { 0 };
                Some((hash(&r.label), size, content ^ r.scope))
            }));
            ledger.head.is_partial |= is_listed;
            ledger.remove(id);
            count += 1;
        }
        // A file that was only touched must not displace the fingerprints of others.
        prints.retain(|print: &Fingerprint| ledger.fingerprint(print.0) != Some(*print));
        if !prints.is_empty() {
            ledger.head.last += 1;
            let (id, forgotten) = (ledger.head.last, Some(Arc::new(Forgotten::new(prints))));
            ledger.put(Record { id, state: State::Gone, forgotten, ..Record::default() });
            ledger.limit_fingerprints(budget / 2);
        }
        count
    }

    /// Restores the record of a name from its fingerprint.
    pub(super) fn recall(&mut self, name: &str) -> Option<Record> {
        let (label, size, content) = self.ledger.fingerprint(hash(name))?;
        if size == 0 || self.ledger.find(Term::Label, label).next().is_some() {
            return None;
        }
        let tag = content ^ self.scope(name);
        let record = Record {
            label: name.to_owned(),
            content: Content { size, digest: Some(tag), tag, ..Content::default() },
            entry: Entry { records: 1, finished: true, ..Entry::default() },
            is_shared: !self.config.row_keys,
            ..self.create(name)
        };
        self.ledger.put(record.clone());
        Some(record)
    }

    /// Returns a stand-in for the evicted record of a file's content.
    pub(super) fn find_forgotten(
        &self,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<Option<Record>, FileError> {
        if self.config.read_copies || self.ledger.forgotten().next().is_none() {
            return Ok(None);
        }
        let own = if file.is_remote() { tag(now) } else { digest(file, now.size)? };
        let content = own ^ self.scope(&now.name);
        let has_rows = |print: &Fingerprint| {
            !self.is_keyless
                || self.ledger.fingerprint(print.0) == Some(*print)
                    && self.ledger.find(Term::Label, print.0).next().is_none()
        };
        let mut prints = self.ledger.forgotten().filter_map(|files| files.with_content(content));
        let Some((label, ..)) = prints.find(has_rows) else { return Ok(None) };
        let original = Some(Version { label, time: 0, origin: Some(own), is_present: false });
        // The file is a delivery if it follows the last one of its series.
        let mut newest_first = self.ledger.records.values().rev();
        let last = newest_first.find(|r| is_same_series(&r.label, &now.name));
        let is_earlier = |r: &Record| natural_order(&r.label) < natural_order(&now.name);
        let label = last
            .filter(|r| r.version().is_some() && is_earlier(r))
            .map(|r| r.label.clone())
            .unwrap_or_default();
        let name = "an earlier file".to_owned();
        Ok(Some(Record { id: FOREIGN, name, label, original, ..Record::default() }))
    }
}
