//! Keeps the ledgers of a stream's shards in agreement about the rows of keyless files.
//!
//! A label can pass between shards, so its latest version in any ledger says which content its rows
//! have. If two files may depend on a label, neither writes under it. The one that changes takes a
//! new label, and retires the old one once no file has its content. Retiring twice does no harm.

use std::collections::{HashMap, HashSet};

use serde::{Deserialize, Serialize};

use super::content::Content;
use super::moves::usable;
use super::siblings::FOREIGN;
use super::survey::MAX_CANDIDATES;
use super::{hash, Record, State, Term, Tracker};
use crate::files::find::listing::{now_micros, Extent, FileInfo};
use crate::files::find::names::{family, is_log};
use crate::files::find::source::{FileError, SourceFile};

/// What one ledger knows about a label.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(super) struct Version {
    pub label: u64,
    pub time: i64,
    /// The digest of the content before any append.
    pub origin: Option<u64>,
    pub is_present: bool,
}

impl Record {
    /// Returns the version of the label, unless the record has no rows of its own.
    pub(super) fn version(&self) -> Option<Version> {
        (!matches!(self.state, State::CopyOf(_))).then(|| Version {
            label: hash(&self.label),
            time: self.content.time,
            origin: self.beginning.as_ref().map_or(self.content.digest, |first| first.digest),
            is_present: self.state == State::Present,
        })
    }

    /// Returns the record that tells other shards that the label has no rows.
    pub(super) fn tombstone(&self) -> Self {
        let time = now_micros().max(self.content.time.saturating_add(1));
        let (label, content) = (self.label.clone(), Content { time, ..Content::default() });
        Self { id: self.id, label, state: State::Gone, content, arrived: time, ..Self::default() }
    }
}

impl Tracker {
    /// Returns whether other shards can own or depend on this shard's rows.
    pub(super) fn shares_labels(&self) -> bool {
        self.siblings.is_some() && self.has_file_rows()
    }

    pub(super) fn latest(&self, label: u64) -> Option<Version> {
        let own = self.ledger.find(Term::Label, label).filter_map(Record::version);
        let others = self.siblings.iter().flat_map(|all| all.versions(label));
        own.chain(others).max_by_key(|version| version.time)
    }

    /// Returns whether another record has continued or retired a record's label.
    pub(super) fn is_superseded(&self, record: &Record) -> bool {
        self.shares_labels()
            && self.latest(hash(&record.label)).is_some_and(|last| last.time > record.content.time)
    }

    /// Marks skipped copies as unread if the rows of their original have been replaced.
    pub fn check_copies(&mut self) -> Result<(), FileError> {
        if self.ledger.all().all(|r| r.original.is_none()) {
            return Ok(());
        }
        self.refresh_siblings()?;
        let is_replaced = |was: Version| {
            self.latest(was.label)
                .is_some_and(|now| now.time > was.time && now.origin != was.origin)
        };
        let copies = self.ledger.all().filter(|r| r.original.is_some_and(is_replaced));
        for copy in copies.cloned().collect::<Vec<_>>() {
            self.release_copy(&copy);
        }
        Ok(())
    }

    /// Returns the record whose rows stand for a file, if they may also stand for other files.
    fn shared_rows(&mut self, own: &Record) -> Result<Option<Record>, FileError> {
        if matches!(own.state, State::CopyOf(_)) {
            let mark = own.content.digest.unwrap_or(own.content.tag) ^ own.scope;
            let is_original =
                |r: &Record| own.original.is_some_and(|was| was.label == hash(&r.label));
            let foreign = self.find_preferred(mark, |_, r| is_original(r))?;
            let all = self.ledger.find(Term::Content, mark).chain(&foreign);
            return Ok(all
                .filter(|r| !self.is_superseded(r))
                .min_by_key(|r| !is_original(r))
                .cloned());
        }
        let mut others = self.siblings.iter().flat_map(|all| all.versions(hash(&own.label)));
        let is_shared = others.any(|other| other.is_present) || self.is_superseded(own);
        Ok((is_shared && own.state == State::Present).then(|| own.clone()))
    }

    /// Gives each changed file whose rows may stand for other files a label of its own.
    pub(super) fn separate(&mut self, changed: &[FileInfo]) -> Result<(), FileError> {
        let mut left = Vec::new();
        for f in changed {
            let Some(own) = self.ledger.named(&f.name).cloned() else { continue };
            if own.state == State::Gone && self.is_superseded(&own) {
                self.detach(own.id);
            }
            let Some(rows) = self.shared_rows(&own)? else { continue };
            let continues = SourceFile::open(&self.listing.root, f)
                .and_then(|(file, now)| Ok(own.is_start_of(&file, &now)?));
            let Some(continues) = usable(continues)? else { continue };
            if !continues || f.size > own.content.size {
                let is_rotated = Record { name: f.name.clone(), ..rows.clone() }.was_rotated();
                let may_retire = continues || !(self.keeps_rows() || is_log(&f.name) || is_rotated);
                left.push((own, rows, may_retire));
            }
        }
        let held = self.held_labels(&left)?;
        for (own, rows, may_retire) in left {
            if own.id == rows.id {
                self.detach(own.id);
                self.ledger.update(own.id, |r| r.content.time = i64::MIN);
            } else {
                self.ledger.remove(own.id);
            }
            let mut new = self.create(&own.name);
            if may_retire && !held.contains(&rows.label) {
                let id = if rows.id == FOREIGN { self.id_for(&rows.label) } else { rows.id };
                self.ledger.put(Record { id, ..rows.tombstone() });
                new.label = format!("{}~{}", new.name, new.id);
                (new.former_label, new.is_pending, new.is_shared) = (Some(rows.label), true, false);
            } else {
                self.pass.added.insert(new.id);
            }
            self.ledger.put(new);
        }
        Ok(())
    }

    /// Returns the labels that a file still depends on, given the files that have `left` them.
    fn held_labels(&self, left: &[(Record, Record, bool)]) -> Result<HashSet<String>, FileError> {
        let (mut held, mut found) = (HashSet::new(), Vec::new());
        if left.is_empty() {
            return Ok(held);
        }
        let marks = |f: &FileInfo| [f.size, hash(&f.id), hash(&f.name)];
        let mut by_mark = HashMap::<u64, Vec<(&Record, &Record)>>::new();
        for (own, rows, _) in left {
            let identities = [&rows.entry.id, &rows.name].map(|text| hash(text));
            for mark in identities.into_iter().chain([rows.content.size]) {
                by_mark.entry(mark).or_default().push((own, rows));
            }
        }
        let around = self.listing.surroundings();
        let listed = around.each(&Extent::Whole, &mut |f| {
            if found.len() < MAX_CANDIDATES && marks(&f).iter().any(|m| by_mark.contains_key(m)) {
                found.push(f);
            }
        });
        listed.map_err(|e| FileError::Transient(e.to_string()))?;
        for f in &found {
            let Some((file, now)) = usable(SourceFile::open_hashed(&around.root, f))? else {
                continue;
            };
            for (own, rows) in marks(f).iter().filter_map(|mark| by_mark.get(mark)).flatten() {
                let is_related = self.is_read(&f.name) && self.scope(&f.name) == rows.scope
                    || family(&f.name) == family(&own.name) && !self.is_read(&f.name);
                // The original's own shard decides what a change to that file means.
                let is_original = own.id != rows.id
                    && rows.state == State::Present
                    && (f.name == rows.name || rows.is_same_inode(&file, &now));
                if f.name != own.name
                    && is_related
                    && (is_original
                        || (!self.is_read(&f.name) || !self.is_delivery(rows, &file, &now))
                            && rows.is_start_of(&file, &now)?)
                {
                    held.insert(rows.label.clone());
                }
            }
        }
        Ok(held)
    }
}
