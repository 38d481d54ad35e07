//! Finds a file in the committed ledgers of the stream's other shards, because a new name can belong
//! to another shard than the old one. Only hashes stay in memory until one of them matches.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use lakewright_connector::delivery::heuristics::is_other_delivery;
use lakewright_connector::{OpenShard, SourceError, SourceHost};
use xxhash_rust::xxh3::xxh3_64;

use super::content::{tag, Content};
use super::labels::Version;
use super::moves::usable;
use super::{hash, Head, LedgerStore, Record, State, Term, Tracker};
use crate::files::decide::position::Position;
use crate::files::find::listing::FileInfo;
use crate::files::find::names::in_shard;
use crate::files::find::source::{digest, FileError, SourceFile, FINGERPRINT_BYTES};

/// Stands for a record of another ledger, whose own IDs start at 1.
pub(super) const FOREIGN: u64 = 0;

/// The sorted marks and label versions of some records.
#[derive(Default)]
struct Summary {
    marks: Vec<u64>,
    versions: Vec<Version>,
    /// The hashes of sampled records, each with the index of its version.
    samples: Vec<(u32, u32)>,
}

impl Summary {
    fn of<'a>(records: impl Iterator<Item = &'a Record>, head_bytes: &mut HashSet<usize>) -> Self {
        let (mut all, mut owners) = (Self::default(), Vec::new());
        for record in records {
            head_bytes.extend(record.beginning.as_ref().map(|first| first.head_bytes()));
            all.marks.extend(record.marks());
            all.marks.push(hash(&record.name) ^ record.content.tag);
            owners.extend(record.version().map(|version| (version, &record.sample)));
        }
        owners.sort_unstable_by_key(|(version, _)| (version.label, version.time));
        for (at, (version, sample)) in (0..).zip(owners) {
            all.versions.push(version);
            all.samples.extend(sample.iter().map(|hash| (*hash, at)));
        }
        all.marks.sort_unstable();
        all.samples.sort_unstable();
        all
    }

    fn version(&self, label: u64) -> Option<Version> {
        let end = self.versions.partition_point(|version| version.label <= label);
        self.versions[..end].last().copied().filter(|version| version.label == label)
    }
}

/// The ledger of another shard during one pass.
struct Sibling {
    head: Head,
    /// The records in the head.
    changes: Summary,
    /// The records that resemble the pass's files, by their marks.
    records: Option<HashMap<u64, Vec<Arc<Record>>>>,
}

/// The other shards of a stream.
pub struct Siblings {
    host: Arc<dyn SourceHost>,
    stream: String,
    own_key: String,
    /// Ends the keys of the current shards.
    suffix: String,
    segments: HashMap<String, Summary>,
    /// The lengths of the fingerprints of files that have grown.
    head_bytes: HashSet<usize>,
    /// The sizes and inodes of the pass's files, and the names of the arrivals.
    expected: HashSet<u64>,
    /// The recent files of the others by size, until an own file has that size.
    arrivals: HashMap<u64, Vec<FileInfo>>,
    /// Those files by their size, scope and outline.
    outlined: HashMap<[u64; 3], Vec<FileInfo>>,
    /// The files of the others that may have grown since their last commit.
    changed: Vec<FileInfo>,
    current: Vec<Sibling>,
}

fn transient(e: SourceError) -> FileError {
    FileError::Transient(e.to_string())
}

fn inode_mark(id: &str, created: i64) -> u64 {
    hash(id) ^ created as u64
}

/// Differs from the digest of a short file, whose copy must not be taken for the grown content.
fn head_mark(head: u64) -> u64 {
    !head
}

/// Returns a cheap hash that equal files share.
fn outline(file: &SourceFile, now: &FileInfo) -> Result<u64, FileError> {
    if file.is_remote() {
        return Ok(tag(now));
    }
    let (head, tail) = file.fingerprints(now.size)?;
    Ok(head ^ tail.rotate_left(1))
}

impl Record {
    /// Returns the values by which other shards find the record: its size, inode, content, first
    /// bytes if it has grown, and name.
    fn marks(&self) -> [u64; 5] {
        let own = &self.content;
        [
            own.size,
            inode_mark(&self.entry.id, own.created),
            own.digest.unwrap_or(own.tag) ^ self.scope,
            self.beginning.as_ref().map_or(0, |first| head_mark(first.head)),
            hash(&self.name),
        ]
    }
}

impl Siblings {
    /// Creates the siblings of one of `count` shards.
    pub fn new(host: Arc<dyn SourceHost>, open: &OpenShard, count: u32) -> Self {
        Self {
            host,
            stream: open.stream.clone(),
            own_key: open.shard.key.clone(),
            suffix: format!("/{count}"),
            segments: HashMap::new(),
            head_bytes: HashSet::new(),
            expected: HashSet::new(),
            arrivals: HashMap::new(),
            outlined: HashMap::new(),
            changed: Vec::new(),
            current: Vec::new(),
        }
    }

    /// Reads the positions and their new segments.
    fn refresh(&mut self, store: &LedgerStore) -> Result<(), SourceError> {
        let (mut current, mut segments) = (Vec::new(), HashMap::new());
        for shard in self.host.stored_shards(&self.stream)? {
            if shard.key == self.own_key || !shard.key.ends_with(&self.suffix) {
                continue;
            }
            let position = Position::decode(shard.position.or(shard.former_position).as_ref());
            let Some(head) = position.ok().and_then(|position| Head::of(&position).ok()?) else {
                continue;
            };
            for name in &head.segments {
                let summary = match self.segments.remove(name) {
                    Some(known) => known,
                    None => {
                        let ledger = store.load(&head.only(name))?.unwrap_or_default();
                        Summary::of(ledger.all(), &mut self.head_bytes)
                    }
                };
                segments.insert(name.clone(), summary);
            }
            let changes = Summary::of(head.changes.values().flatten(), &mut self.head_bytes);
            current.push(Sibling { head, changes, records: None });
        }
        (self.segments, self.current) = (segments, current);
        Ok(())
    }

    /// Returns the parts of a ledger, newest first.
    fn parts<'a>(&'a self, of: &'a Sibling) -> impl Iterator<Item = &'a Summary> {
        let segments = of.head.segments.iter().rev().filter_map(|name| self.segments.get(name));
        std::iter::once(&of.changes).chain(segments)
    }

    /// Returns each sibling's version of a label.
    pub(super) fn versions(&self, label: u64) -> impl Iterator<Item = Version> + '_ {
        self.current
            .iter()
            .filter_map(move |of| self.parts(of).find_map(|part| part.version(label)))
    }

    /// Returns the indexes of the siblings that have had a record with a mark.
    fn holders(&self, mark: u64) -> Vec<usize> {
        let has_mark = |part: &Summary| part.marks.binary_search(&mark).is_ok();
        (0..self.current.len()).filter(|at| self.parts(&self.current[*at]).any(has_mark)).collect()
    }

    fn has(&self, mark: u64) -> bool {
        !self.holders(mark).is_empty()
    }

    /// Returns whether some sibling has had a record of a local file.
    pub(super) fn have_inode(&self, file: &SourceFile, now: &FileInfo) -> bool {
        file.created() != 0 && self.has(inode_mark(&now.id, file.created()))
    }

    /// Returns the versions whose sample has a record's hash.
    pub(super) fn sampled(&self, hash: u32) -> impl Iterator<Item = Version> + '_ {
        self.current.iter().flat_map(|of| self.parts(of)).flat_map(move |part| {
            let from = part.samples.partition_point(|(other, _)| *other < hash);
            let equal = part.samples[from..].iter().take_while(move |(other, _)| *other == hash);
            equal.map(|(_, at)| part.versions[*at as usize])
        })
    }

    /// Returns the latest record with a mark.
    fn find(&mut self, store: &LedgerStore, mark: u64) -> Result<Option<Record>, SourceError> {
        Ok(self.find_all(store, mark)?.pop().map(Arc::unwrap_or_clone))
    }

    /// Returns the records with a mark, oldest first.
    fn find_all(
        &mut self,
        store: &LedgerStore,
        mark: u64,
    ) -> Result<Vec<Arc<Record>>, SourceError> {
        let mut matches: Vec<Arc<Record>> = Vec::new();
        for at in self.holders(mark) {
            let sibling = &mut self.current[at];
            if sibling.records.is_none() {
                let ledger = store.load(&sibling.head)?.unwrap_or_default();
                let records = sibling.records.insert(HashMap::new());
                for r in ledger.all().filter(|r| r.may_have_rows() && !r.is_pending) {
                    let is_expected = [r.content.size, hash(&r.entry.id), hash(&r.name)]
                        .iter()
                        .any(|n| self.expected.contains(n));
                    if (is_expected || r.beginning.is_some())
                        && matches!(r.state, State::Present | State::Gone)
                    {
                        let record = Arc::new(r.clone());
                        for mark in r.marks().into_iter().skip(1) {
                            records.entry(mark).or_default().push(Arc::clone(&record));
                        }
                    }
                }
            }
            matches.extend(
                sibling
                    .records
                    .as_ref()
                    .and_then(|all| all.get(&mark))
                    .into_iter()
                    .flatten()
                    .cloned(),
            );
        }
        matches.sort_by_key(|record| record.content.time);
        Ok(matches)
    }
}

impl Tracker {
    /// Returns whether some shard of the stream reads a file.
    pub(super) fn is_read(&self, name: &str) -> bool {
        !self.listing.is_one_file()
            && self.listing.is_included(name)
            && self.config.feeds(name, &self.stream)
    }

    /// Returns whether another shard of the stream reads a file.
    pub(super) fn is_foreign(&self, name: &str) -> bool {
        !in_shard(name, self.shard) && self.is_read(name)
    }

    pub(super) fn refresh_siblings(&mut self) -> Result<(), FileError> {
        self.siblings.as_mut().map_or(Ok(()), |all| all.refresh(&self.store)).map_err(transient)
    }

    /// Prepares to compare a pass's files with the ledgers and the recent files of other shards.
    pub(super) fn survey_siblings(
        &mut self,
        own: &[&FileInfo],
        foreign: &[FileInfo],
    ) -> Result<(), FileError> {
        if own.is_empty() {
            return Ok(());
        }
        self.refresh_siblings()?;
        let has_file_rows = self.has_file_rows();
        let Some(all) = &mut self.siblings else { return Ok(()) };
        all.expected = own.iter().flat_map(|f| [f.size, hash(&f.id)]).collect();
        all.outlined.clear();
        all.arrivals.clear();
        for f in foreign.iter().filter(|f| has_file_rows && all.expected.contains(&f.size)) {
            all.arrivals.entry(f.size).or_default().push(f.clone());
        }
        let is_changed = |f: &&FileInfo| all.has(hash(&f.name)) && !all.has(hash(&f.name) ^ tag(f));
        all.changed = foreign.iter().filter(is_changed).cloned().collect();
        let others = all.arrivals.values().flatten().chain(&all.changed);
        all.expected.extend(others.map(|f| hash(&f.name)));
        let known = own.iter().filter_map(|f| self.ledger.named(&f.name));
        all.expected.extend(known.map(|record| record.content.size));
        Ok(())
    }

    /// Returns another shard's record with a mark, unless it is superseded.
    pub(super) fn find_marked(&mut self, mark: u64) -> Result<Option<Record>, FileError> {
        self.find_preferred(mark, |_, _| true)
    }

    /// Like [`Self::find_marked`], with a choice between equal deliveries, which share marks.
    pub(super) fn find_preferred(
        &mut self,
        mark: u64,
        is_preferred: impl Fn(&Self, &Record) -> bool,
    ) -> Result<Option<Record>, FileError> {
        let Some(siblings) = &mut self.siblings else { return Ok(None) };
        let all = siblings.find_all(&self.store, mark).map_err(transient)?;
        let found = all.iter().rfind(|record| is_preferred(self, record)).or(all.last());
        let found = found.map(|record| Record::clone(record));
        let found = found.filter(|record| !self.is_superseded(record));
        Ok(found.map(|record| Record { id: FOREIGN, predecessor: None, ..record }))
    }

    /// Returns the digest of a file, unless it cannot be read.
    pub(super) fn digest_listed(&self, f: &FileInfo) -> Result<Option<u64>, FileError> {
        let opened = SourceFile::open(&self.listing.root, f);
        usable(opened.and_then(|(file, now)| Ok(digest(&file, now.size)?)))
    }

    /// Finds an equal file that another shard has yet to commit. A file that was appended to gets
    /// the rows, or else the first name.
    pub(super) fn find_arrival(
        &mut self,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<Option<Record>, FileError> {
        if self.config.read_copies || now.size == 0 {
            return Ok(None);
        }
        let mut outlined = Vec::new();
        for f in self.siblings.iter().filter_map(|all| all.arrivals.get(&now.size)).flatten() {
            let own =
                SourceFile::open(&self.listing.root, f).and_then(|(file, _)| outline(&file, f));
            outlined
                .extend(usable(own)?.map(|own| ([f.size, self.scope(&f.name), own], f.clone())));
        }
        let scope = self.scope(&now.name);
        let Some(siblings) = &mut self.siblings else { return Ok(None) };
        siblings.arrivals.remove(&now.size);
        for (key, f) in outlined {
            siblings.outlined.entry(key).or_default().push(f);
        }
        let alike = siblings.outlined.get(&[now.size, scope, outline(file, now)?]);
        let mut alike: Vec<FileInfo> = alike.cloned().unwrap_or_default();
        alike.retain(|f| !is_other_delivery(&f.name, &now.name));
        alike.sort_unstable_by(|a, b| a.name.cmp(&b.name));
        let mut first = None;
        for f in alike {
            let is_first = f.name < now.name
                || match siblings.find(&self.store, hash(&f.name)).map_err(transient)? {
                    Some(record) => record.is_start_of(file, now)?,
                    None => false,
                };
            if is_first {
                first = Some(f);
                break;
            }
        }
        let Some(first) = first else { return Ok(None) };
        let content = Content {
            digest: Some(digest(file, now.size)?),
            time: first.time,
            ..Content::default()
        };
        let is_equal = self.digest_listed(&first)? == content.digest;
        let (name, label) = (first.name.clone(), first.name);
        Ok(is_equal.then(|| Record { id: FOREIGN, name, label, content, ..Record::default() }))
    }

    /// Finds another shard's record of a file that was renamed or copied.
    pub(super) fn find_in_siblings(
        &mut self,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<Option<Record>, FileError> {
        let scope = self.scope(&now.name);
        let Some(siblings) = &self.siblings else { return Ok(None) };
        let mut marks = Vec::new();
        if !file.is_remote() {
            marks.push(inode_mark(&now.id, file.created()));
        }
        if !self.config.read_copies && siblings.has(now.size) {
            marks.extend([digest(file, now.size)? ^ scope, tag(now) ^ scope]);
        }
        for mark in marks {
            let Some(record) =
                self.find_preferred(mark, |own, r| !own.is_delivery(r, file, now))?
            else {
                continue;
            };
            if record.is_start_of(file, now)? {
                return Ok(Some(record));
            }
        }
        Ok(None)
    }

    /// Returns the records of other shards that have grown and may start like a file.
    pub(super) fn grown_in_siblings(
        &mut self,
        file: &SourceFile,
    ) -> Result<Vec<Record>, FileError> {
        let mut records = Vec::new();
        if let Some(siblings) = self.siblings.as_mut().filter(|all| !all.head_bytes.is_empty()) {
            let head = file.read_at(0, FINGERPRINT_BYTES as usize)?;
            let heads: Vec<u64> =
                siblings.head_bytes.iter().filter_map(|n| head.get(..*n)).map(xxh3_64).collect();
            for mark in heads.into_iter().map(head_mark) {
                let record = siblings.find(&self.store, mark).map_err(transient)?;
                records.extend(record.map(|record| Record { id: FOREIGN, ..record }));
            }
        }
        let changed = self.siblings.as_mut().map(|all| std::mem::take(&mut all.changed));
        for f in changed.unwrap_or_default() {
            let Some(mut record) = self.find_marked(hash(&f.name))? else { continue };
            let has_grown = SourceFile::open(&self.listing.root, &f).and_then(|(file, now)| {
                Ok(now.size > record.content.size && !record.is_displaced_by(&file, &now)?)
            });
            if usable(has_grown)? == Some(true) {
                record.note_beginning(&f);
                (record.content.size, record.content.digest, record.entry.id) =
                    (f.size, None, f.id);
                self.pass.growing.push(record);
            }
        }
        Ok(records)
    }

    /// Returns the ID for a record that continues another shard's label.
    pub(super) fn id_for(&mut self, label: &str) -> u64 {
        let is_outdated = |r: &&Record| r.label == label && r.state == State::Gone;
        let outdated = self.ledger.find(Term::Label, hash(label)).find(is_outdated).map(|r| r.id);
        outdated.unwrap_or_else(|| self.create(label).id)
    }

    /// Continues another shard's record under a new name. Its label keeps the keys of its rows.
    pub(super) fn take_over(&mut self, record: Record, name: &str) -> Record {
        let id = self.id_for(&record.label);
        let scope = self.scope(name);
        let is_stale = record.is_stale || self.former.is_some();
        Record { id, scope, is_stale, is_pending: scope != record.scope, ..record }
    }
}
