//! Distinguishes a new delivery of known content from a copy or a renamed file.

use lakewright_connector::delivery::heuristics::{is_other_delivery, is_stamped};
use lakewright_connector::delivery::names::without_number;

use super::content::{tag, Content};
use super::{Record, State, Term, Tracker};
use crate::files::decode::entry::Entry;
use crate::files::find::listing::FileInfo;
use crate::files::find::source::SourceFile;

impl Record {
    /// Returns the name under which the file was first read.
    fn first_name(&self) -> &str {
        without_number(&self.label)
    }

    /// Returns whether a name stands for another delivery than this file.
    pub(super) fn is_other_delivery(&self, name: &str) -> bool {
        let own = if is_stamped(&self.name) { self.name.as_str() } else { self.first_name() };
        is_other_delivery(own, name)
    }
}

/// What is known about a file that is about to be read.
pub struct Sighting {
    /// The hash of its bytes, unless it is an unread object.
    pub digest: Option<u64>,
    /// Whether it neither continues nor may replace an earlier file.
    pub is_added: bool,
    /// An earlier file of the folder with the same content.
    pub twin: Option<String>,
}

impl Tracker {
    /// Describes a file that was just identified.
    pub fn sighting(&self, name: &str) -> Sighting {
        let own = self.ledger.named(name);
        Sighting {
            digest: own.and_then(|r| r.content.digest),
            is_added: own
                .is_some_and(|r| self.pass.added.contains(&r.id) && r.predecessor.is_none()),
            twin: self.pass.twins.get(name).cloned(),
        }
    }

    /// Notes that a new file adds no rows, so that no overlap is reported.
    pub fn note_held(&mut self, name: &str) {
        if let Some(own) = self.ledger.named(name) {
            self.pass.added.remove(&own.id);
        }
    }

    /// Records a file as unread, because the watermark of names may pass it before it is read.
    pub fn keep_unread(&mut self, name: &str) {
        let head = &self.ledger.head;
        // Otherwise the next listing finds any file that has no record.
        let is_needed = self.listing.is_bucket() || head.is_partial || head.is_adopting;
        if is_needed && self.ledger.named(name).is_none() && self.recall(name).is_none() {
            let unread = self.create(name);
            self.pass.added.insert(unread.id);
            self.ledger.put(unread);
        }
    }

    /// Returns whether a file must be read although `twin` has its content.
    pub(super) fn is_delivery(&self, twin: &Record, file: &SourceFile, now: &FileInfo) -> bool {
        if self.config.keep_rewritten && twin.name.is_empty() && twin.first_name() == now.name {
            return true;
        }
        // A move to another file system keeps only the modification time.
        let is_moved = !file.is_remote()
            && twin.content.modified == now.modified
            && (twin.state == State::Gone || twin.content.is_untouched(now));
        !is_moved && !twin.is_same_inode(file, now) && twin.is_other_delivery(&now.name)
    }

    /// Returns whether a local file was examined before, under any name and by any shard.
    pub(super) fn knows_inode(&self, file: &SourceFile, now: &FileInfo) -> bool {
        self.ledger.find(Term::Content, tag(now)).any(|copy| copy.is_same_inode(file, now))
            || self.siblings.as_ref().is_some_and(|all| all.have_inode(file, now))
    }

    /// Reduces a copy whose name is missing to its inode, so that no new name makes it a delivery.
    pub(super) fn forget_copy(&mut self, copy: Record) {
        let Record { id, content, entry, arrived, .. } = copy;
        self.ledger.remove(id);
        if content.created != 0 {
            let content = Content { digest: None, ..content };
            let entry = Entry { id: entry.id, finished: true, ..Entry::default() };
            let state = State::Gone;
            self.ledger.put(Record { id, state, content, entry, arrived, ..Record::default() });
        }
    }
}
