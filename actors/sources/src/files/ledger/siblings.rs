//! Finds a file in the committed ledgers of the stream's other shards, because a new name can belong
//! to another shard than the old one. Only hashes stay in memory until one of them matches.

use std::collections::{HashMap, HashSet};
use std::sync::Arc;

use lakewright_connector::{OpenShard, SourceError, SourceHost};
use xxhash_rust::xxh3::xxh3_64;

use super::content::{digest, tag};
use super::moves::usable;
use super::{hash, Head, LedgerStore, Record, State, Term, Tracker};
use crate::files::engine::in_shard;
use crate::files::listing::FileInfo;
use crate::files::position::{Position, FINGERPRINT_BYTES};
use crate::files::source::{FileError, SourceFile};

/// Stands for a record of another ledger, whose own IDs start at 1.
pub(super) const FOREIGN: u64 = 0;

/// The ledger of another shard during one pass.
struct Sibling {
    head: Head,
    /// The records that resemble the pass's files, by their marks.
    records: Option<HashMap<u64, Arc<Record>>>,
}

/// The other shards of a stream.
pub struct Siblings {
    host: Arc<dyn SourceHost>,
    stream: String,
    own_key: String,
    /// Ends the keys of the current shards.
    suffix: String,
    /// The sorted marks of each segment's records.
    segments: HashMap<String, Vec<u64>>,
    /// The lengths of the fingerprints of files that have grown.
    head_bytes: HashSet<usize>,
    /// The sizes and inodes of the pass's files, and the names of the arrivals.
    expected: HashSet<u64>,
    /// The recent files of the others by size, until an own file has that size.
    arrivals: HashMap<u64, Vec<FileInfo>>,
    /// Those files by their size, scope and outline.
    outlined: HashMap<[u64; 3], Vec<FileInfo>>,
    current: Option<Vec<Sibling>>,
}

fn transient(e: SourceError) -> FileError {
    FileError::Transient(e.to_string())
}

fn inode_mark(id: &str, created: i64) -> u64 {
    hash(id) ^ created as u64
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
            self.beginning.as_ref().map_or(0, |first| first.head),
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
            current: None,
        }
    }

    pub(super) fn begin_pass<'a>(
        &mut self,
        files: impl Iterator<Item = &'a FileInfo>,
        foreign: &[FileInfo],
    ) {
        self.expected = files.flat_map(|f| [f.size, hash(&f.id)]).collect();
        self.current = None;
        self.outlined.clear();
        self.arrivals.clear();
        for f in foreign.iter().filter(|f| self.expected.contains(&f.size)) {
            self.arrivals.entry(f.size).or_default().push(f.clone());
        }
        self.expected.extend(self.arrivals.values().flatten().map(|f| hash(&f.name)));
    }

    /// Reads the positions and their new segments, once in a pass.
    fn refresh(&mut self, store: &LedgerStore) -> Result<(), SourceError> {
        if self.current.is_some() {
            return Ok(());
        }
        let (mut current, mut segments) = (Vec::new(), HashMap::new());
        for shard in self.host.stored_shards(&self.stream)? {
            if shard.key == self.own_key || !shard.key.ends_with(&self.suffix) {
                continue;
            }
            let position = Position::decode(shard.position.or(shard.former_position).as_ref());
            let Some(head) = position.ok().and_then(|position| position.ledger) else { continue };
            let head_bytes = |r: &Record| r.beginning.as_ref().map(|first| first.head_bytes());
            self.head_bytes.extend(head.changes.values().flatten().filter_map(head_bytes));
            for name in &head.segments {
                let mut marks = self.segments.remove(name);
                if marks.is_none() {
                    let ledger = store.load(&head.only(name))?.unwrap_or_default();
                    self.head_bytes.extend(ledger.all().filter_map(head_bytes));
                    marks.insert(ledger.all().flat_map(Record::marks).collect()).sort_unstable();
                }
                segments.insert(name.clone(), marks.unwrap_or_default());
            }
            current.push(Sibling { head, records: None });
        }
        self.segments = segments;
        self.current = Some(current);
        Ok(())
    }

    /// Returns the indexes of the siblings that have had a record with a mark.
    fn holders(&self, mark: u64) -> Vec<usize> {
        let has_mark = |head: &Head| {
            let mut segments = head.segments.iter().filter_map(|name| self.segments.get(name));
            head.changes.values().flatten().any(|record| record.marks().contains(&mark))
                || segments.any(|marks| marks.binary_search(&mark).is_ok())
        };
        let all = self.current.iter().flatten().enumerate();
        all.filter(|(_, sibling)| has_mark(&sibling.head)).map(|(at, _)| at).collect()
    }

    /// Returns the latest record with a mark.
    fn find(&mut self, store: &LedgerStore, mark: u64) -> Result<Option<Record>, SourceError> {
        let mut matches = Vec::new();
        for at in self.holders(mark) {
            let Some(sibling) = self.current.as_mut().map(|all| &mut all[at]) else { continue };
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
                        records.extend(
                            r.marks().into_iter().skip(1).map(|mark| (mark, Arc::clone(&record))),
                        );
                    }
                }
            }
            matches.extend(sibling.records.as_ref().and_then(|all| all.get(&mark)).cloned());
        }
        Ok(matches.into_iter().max_by_key(|record| record.content.time).map(Arc::unwrap_or_clone))
    }
}

impl Tracker {
    /// Returns whether another shard of the stream reads a file.
    pub(super) fn is_foreign(&self, name: &str) -> bool {
        !in_shard(name, self.shard)
            && !self.listing.is_one_file()
            && self.listing.is_included(name)
            && self.config.feeds(name, &self.stream)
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
        let is_equal = self.digest_listed(&first)? == Some(digest(file, now.size)?);
        Ok(is_equal.then(|| Record { id: FOREIGN, name: first.name, ..Record::default() }))
    }

    /// Finds another shard's record of a file that was renamed or copied.
    pub(super) fn find_in_siblings(
        &mut self,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<Option<Record>, FileError> {
        let scope = self.scope(&now.name);
        let Some(siblings) = &mut self.siblings else { return Ok(None) };
        siblings.refresh(&self.store).map_err(transient)?;
        let mut marks = Vec::new();
        if !file.is_remote() {
            marks.push(inode_mark(&now.id, file.created()));
        }
        if !self.config.read_copies && !siblings.holders(now.size).is_empty() {
            marks.extend([digest(file, now.size)? ^ scope, tag(now) ^ scope]);
        }
        for mark in marks {
            let Some(record) = siblings.find(&self.store, mark).map_err(transient)? else {
                continue;
            };
            if record.is_start_of(file, now)? {
                return Ok(Some(Record { id: FOREIGN, predecessor: None, ..record }));
            }
        }
        Ok(None)
    }

    /// Returns the records of other shards that have grown and that start like a file.
    pub(super) fn grown_in_siblings(
        &mut self,
        file: &SourceFile,
    ) -> Result<Vec<Record>, FileError> {
        let mut records = Vec::new();
        if let Some(siblings) = self.siblings.as_mut().filter(|all| !all.head_bytes.is_empty()) {
            let head = file.read_at(0, FINGERPRINT_BYTES as usize)?;
            let marks: Vec<u64> =
                siblings.head_bytes.iter().filter_map(|n| head.get(..*n)).map(xxh3_64).collect();
            for mark in marks {
                let record = siblings.find(&self.store, mark).map_err(transient)?;
                records.extend(record.map(|record| Record { id: FOREIGN, ..record }));
            }
        }
        Ok(records)
    }

    /// Continues another shard's record under a new name. Its label keeps the keys of its rows.
    pub(super) fn take_over(&mut self, record: Record, name: &str) -> Record {
        let is_outdated = |r: &&Record| r.label == record.label && r.state == State::Gone;
        let outdated = self.ledger.find(Term::Label, hash(&record.label)).find(is_outdated);
        let id = outdated.map(|r| r.id).unwrap_or_else(|| self.create(name).id);
        let scope = self.scope(name);
        let is_stale = record.is_stale || self.former.is_some();
        Record { id, scope, is_stale, is_pending: scope != record.scope, ..record }
    }
}
