//! Makes a file wait while another shard has yet to commit an earlier one with the same content.
//! `delivery::decide` then finds that one in the ledger, as if the two had arrived in different runs.
//!
//! Skipping a copy at once would lose its rows if the original vanished before it was read. A file
//! waits only for an earlier one, so two files never wait for each other, and no run waits for either.

use std::collections::HashMap;
use std::collections::hash_map::Entry;
use std::sync::Arc;

use lakewright_catalog::records::LoadedFile;
use lakewright_connector::delivery::names::{file_name, without_download};
use lakewright_connector::delivery::{
    Delivered, Incoming, Ledger, Outcome, Policy, are_apart, decide,
};
use lakewright_connector::{SourceError, SourceHost};

use super::Engine;
use super::survey::content_of;
use crate::files::decide::bookmarks::Content;
use crate::files::decide::position::Position;
use crate::files::decode::partitions::partition_prefix;
use crate::files::find::listing::FileInfo;
use crate::files::find::names::{shard_key, shard_of};
use crate::files::find::source::{FileError, SourceFile};

/// The uncommitted files that all shards of a stream keep, together.
const MAX_UNCOMMITTED: usize = 200_000;
/// The files of each of its groups that a file is compared with.
const COMPARED: usize = 8;

/// For the name of a new file, the earlier files of other shards that it may equal.
pub(super) type Candidates = HashMap<String, Vec<FileInfo>>;

/// Orders equal files. A copy has a longer name than its original, even if it has arrived first.
fn rank(f: &FileInfo) -> (usize, i64, &str) {
    (f.name.len(), f.time, &f.name)
}

/// Returns the groups of files that may equal a file. Among many of one size, the digits of its name
/// single out the likely original.
fn groups(f: &FileInfo) -> [(u64, String, Option<String>); 2] {
    let name = without_download(file_name(&f.name));
    let digits: String = name.chars().filter(char::is_ascii_digit).collect();
    [Some(digits), None].map(|digits| (f.size, partition_prefix(&f.name), digits))
}

/// Collects the listed files that other shards have yet to commit.
#[derive(Default)]
pub(super) struct Uncommitted {
    /// The committed position of each shard, or none if there are no others.
    positions: Vec<Position>,
    files: Vec<FileInfo>,
}

impl Uncommitted {
    /// Processes a listed file of another one of `count` shards.
    pub fn observe(&mut self, f: FileInfo, count: u32) {
        let Some(position) = self.positions.get(shard_of(&f.name, count) as usize) else { return };
        let is_committed = match position.entries.get(&f.name) {
            Some(e) => e.finished && e.size == f.size && e.modified == f.modified,
            None => position.done(f.time, &f.name),
        };
        if !is_committed && f.size > 0 && self.files.len() < MAX_UNCOMMITTED / count as usize {
            self.files.push(f);
        }
    }
}

/// What a shard knows about the other shards of its stream.
#[derive(Default)]
pub struct Siblings {
    /// Supplies their positions. Unset if there are none.
    pub host: Option<Arc<dyn SourceHost>>,
    /// The files that they had yet to commit at the last listing, in order of [`rank`].
    uncommitted: Vec<FileInfo>,
    /// The files that wait, by name, each with the one that it waits for.
    pub(super) waiting: HashMap<String, (FileInfo, FileInfo)>,
}

impl Siblings {
    /// Reads the positions of `count` shards. The ledger is read later, so it has all that they cover.
    pub(super) fn begin_listing(
        &self,
        stream: &str,
        count: u32,
    ) -> Result<Uncommitted, SourceError> {
        let Some(host) = &self.host else { return Ok(Uncommitted::default()) };
        let stored = host.stored_shards(stream)?;
        let position = |index: u32| {
            let key = shard_key(index, count);
            let shard = stored.iter().find(|shard| shard.key == key);
            // A shard reports its own invalid position.
            Position::decode(shard.and_then(|shard| shard.position.as_ref())).unwrap_or_default()
        };
        Ok(Uncommitted { positions: (0..count).map(position).collect(), files: Vec::new() })
    }

    /// Keeps the files of a listing, and ends the wait for any that are committed, changed or gone.
    pub(super) fn end_listing(&mut self, listed: Uncommitted) {
        let mut files = listed.files;
        files.sort_unstable_by(|a, b| rank(a).cmp(&rank(b)));
        self.waiting.retain(|_, (_, original)| {
            let found = files.binary_search_by(|f| rank(f).cmp(&rank(original)));
            found.is_ok()
        });
        self.uncommitted = files;
    }

    /// Returns whether the listed version of a file still waits.
    pub(super) fn is_waiting(&self, f: &FileInfo) -> bool {
        self.waiting.get(&f.name).is_some_and(|(seen, _)| seen == f)
    }

    /// Returns the candidates of those new files that have any.
    pub(super) fn candidates(&self, policy: &Policy, files: &[FileInfo]) -> Candidates {
        // With a key, a copy doubles no rows.
        if policy.is_keyed || policy.is_forced || self.uncommitted.is_empty() {
            return Candidates::new();
        }
        let mut members: HashMap<_, Vec<&FileInfo>> =
            files.iter().flat_map(groups).map(|group| (group, Vec::new())).collect();
        for other in &self.uncommitted {
            for group in groups(other) {
                if let Some(list) = members.get_mut(&group).filter(|list| list.len() < COMPARED) {
                    list.push(other);
                }
            }
        }
        let mut candidates = Candidates::new();
        for f in files {
            for group in groups(f) {
                for other in members.get(&group).into_iter().flatten().copied() {
                    if rank(other) < rank(f) && !are_apart(&other.name, &f.name) {
                        candidates.entry(f.name.clone()).or_default().push(other.clone());
                    }
                }
            }
        }
        candidates
    }
}

impl Engine {
    /// Returns the entry that another shard's file will have in the ledger, unless it is unreadable.
    fn expected(&self, f: &FileInfo) -> Result<Option<Delivered>, FileError> {
        let hashed = SourceFile::open(&self.listing.root, f)
            .and_then(|(file, now)| Ok(Content::hashed(&file, &now, None)?));
        let content = match hashed {
            Ok(content) => content,
            Err(fault @ FileError::Transient(_)) => return Err(fault),
            Err(_) => return Ok(None),
        };
        let file = LoadedFile {
            size: content.size,
            content: content_of(&f.name, &content),
            modified: content.modified,
            ..LoadedFile::default()
        };
        Ok(Some(Delivered {
            name: f.name.clone(),
            path: format!("{}{}", self.root_path(), f.name),
            file,
            arrived: i64::MAX,
            ..Delivered::default()
        }))
    }

    /// Returns the indexes of the new files that would be skipped or held if an equal candidate were
    /// in the ledger, each with that candidate.
    pub(super) fn find_originals(
        &self,
        policy: &Policy,
        ledger: &Ledger,
        candidates: &Candidates,
        versions: &[(FileInfo, Content)],
        incoming: &[Incoming],
    ) -> Result<HashMap<usize, FileInfo>, FileError> {
        let mut entries = HashMap::<&str, Option<Delivered>>::new();
        let mut originals = HashMap::new();
        let mut twins = Vec::new();
        for (at, (now, _)) in versions.iter().enumerate() {
            let content = incoming[at].content;
            for other in candidates.get(&now.name).into_iter().flatten() {
                let expected = match entries.entry(other.name.as_str()) {
                    Entry::Occupied(known) => known.into_mut(),
                    Entry::Vacant(unknown) => unknown.insert(self.expected(other)?),
                };
                let Some(twin) = expected.as_ref().filter(|of| of.file.content == content) else {
                    continue;
                };
                // Its shard may have committed it since the listing.
                if !ledger.files().any(|old| old.file.content == content && old.path == twin.path) {
                    originals.insert(at, other.clone());
                    twins.push(twin.clone());
                    break;
                }
            }
        }
        if originals.is_empty() {
            return Ok(originals);
        }
        let root = self.root_path();
        let future = Ledger::new(ledger.all().iter().cloned().chain(twins).collect());
        let plan = decide(policy, &future, incoming, &|old| self.is_gone(&root, old));
        for decided in plan.deliveries {
            if !matches!(decided.outcome, Outcome::Copy(_) | Outcome::Held(_)) {
                originals.remove(&decided.files[0]);
            }
        }
        Ok(originals)
    }
}
