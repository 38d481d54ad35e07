//! Follows content that has left its name, as when a file is renamed or a log is rotated.

use std::collections::{HashMap, HashSet};
use std::io::Read as _;

use lakewright_connector::delivery::are_apart;
use lakewright_connector::delivery::names::{without_download, without_number};
use xxhash_rust::xxh3::Xxh3;

use super::{Bookmark, Bookmarks, Content};
use crate::files::config::{Compression, extensions};
use crate::files::decode::open::coding::{Coding, open_decoded};
use crate::files::find::listing::FileInfo;
use crate::files::find::names::family;
use crate::files::find::source::{FileError, SourceFile};

/// The number of lost files that one size or name leads to.
const CANDIDATES: usize = 8;

/// The bookmarks whose names no longer have their content.
#[derive(Default)]
pub struct Lost {
    by_inode: HashMap<String, u64>,
    by_size: HashMap<u64, Vec<u64>>,
    by_family: HashMap<String, Vec<u64>>,
    matched: HashSet<u64>,
}

/// Returns the hash of the first bytes of a compressed file.
fn unpacked_digest(file: &SourceFile, compression: Compression, size: u64) -> Option<u64> {
    let coding = Coding { compression, ..Coding::default() };
    let mut plain = open_decoded(file, coding, 0).ok()?.take(size);
    let mut hash = Xxh3::new();
    let mut buffer = vec![0; 64 << 10];
    loop {
        match plain.read(&mut buffer).ok()? {
            0 => return Some(hash.digest()),
            length => hash.update(&buffer[..length]),
        }
    }
}

impl Bookmarks {
    /// Returns those whose names are missing, or are among the `overwritten` ones.
    pub fn lost(&self, overwritten: &HashSet<&str>) -> Lost {
        let mut lost = Lost::default();
        for mark in self.all().filter(|mark| mark.content.size > 0 && !mark.is_pending) {
            if self.is_listed(&mark.name) && !overwritten.contains(mark.name.as_str()) {
                continue;
            }
            lost.by_inode.insert(mark.entry.id.clone(), mark.id);
            if mark.has_records() {
                lost.by_size.entry(mark.content.size).or_default().push(mark.id);
                lost.by_family.entry(family(&mark.label)).or_default().push(mark.id);
            }
        }
        lost
    }

    /// Returns the bookmark of a skipped copy's original, if that has left the folder.
    pub fn lost_original(&self, copy: &Bookmark) -> Option<Bookmark> {
        let digest = copy.content.digest.filter(|_| !copy.has_records())?;
        let is_equal = |mark: &&Bookmark| mark.content.digest == Some(digest) && mark.has_records();
        self.all().filter(is_equal).find(|mark| !self.is_listed(&mark.name)).cloned()
    }

    /// Forgets the moved files and copies whose rows are stored under `replaced` names, so that they
    /// are read under their own. Files that are `judged` together with those names already are.
    pub fn forget_copies(&mut self, replaced: &HashSet<&str>, judged: &HashSet<&str>) {
        let slices: HashSet<String> = replaced.iter().map(|name| without_download(name)).collect();
        let digests: HashSet<u64> =
            replaced.iter().filter_map(|name| self.named(name)?.content.digest).collect();
        let is_copy = |mark: &&Bookmark| {
            let is_elsewhere = !judged.contains(mark.name.as_str())
                && !slices.contains(&without_download(&mark.name));
            let has_their_rows = match mark.has_records() {
                true => replaced.contains(without_number(&mark.label)),
                false => mark.content.digest.is_some_and(|digest| digests.contains(&digest)),
            };
            has_their_rows && is_elsewhere && self.is_listed(&mark.name)
        };
        for id in Vec::from_iter(self.all().filter(is_copy).map(|mark| mark.id)) {
            self.marks.remove(id);
        }
    }

    /// Returns the lost bookmark that a file continues, as it is before [`Self::advance`].
    pub fn find_moved(
        &self,
        lost: &mut Lost,
        file: &SourceFile,
        now: &FileInfo,
    ) -> Result<Option<Bookmark>, FileError> {
        let lists = [lost.by_size.get(&now.size), lost.by_family.get(&family(&now.name))];
        let alike = lists.into_iter().flatten().flat_map(|ids| ids.iter().rev().take(CANDIDATES));
        let ids = Vec::from_iter(lost.by_inode.get(&now.id).into_iter().chain(alike).copied());
        for mark in ids.into_iter().filter_map(|id| self.marks.get(id)) {
            let name = mark.last_name();
            let old = &mark.content;
            // A move to another file system keeps only the modification time.
            let is_same_file =
                old.size == now.size && old.modified == now.modified && !file.is_remote()
                    || mark.entry.id == now.id && old.created != 0 && old.created == file.created();
            if lost.matched.contains(&mark.id) || name == now.name {
                continue;
            }
            let compression = extensions::compression(&now.name).1;
            let is_packed =
                compression != Compression::None && extensions::compression(name).1 != compression;
            let moved = if is_packed {
                let is_equal = unpacked_digest(file, compression, old.size) == old.digest;
                let content = is_equal.then(|| Content::of(file, now, None)).transpose()?;
                // Offsets count decompressed bytes, so reading it again gives the same keys.
                let content = content.filter(|_| old.digest.is_some() && mark.has_records());
                content.map(|content| Bookmark { content, is_stale: true, ..mark.clone() })
            } else {
                let may_be_moved =
                    is_same_file || mark.has_records() && !are_apart(name, &now.name);
                (may_be_moved && mark.is_start_of(file, now)?).then(|| mark.clone())
            };
            if moved.is_some() {
                lost.matched.insert(mark.id);
                return Ok(moved);
            }
        }
        Ok(None)
    }
}
