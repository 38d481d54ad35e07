//! Packs old commit records into compressed pages. A busy shard writes tens of thousands a day, and
//! they are immutable and rarely read. Inserts occasionally pack the oldest entries of their group.
//! Packing is transparent to reads.

pub(crate) mod page_cache;

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_storage::error::{Result, StorageError};

use super::pairs::Pair;
use super::store::{CatalogStore, piece_key, pieces_of, put_changes};
use crate::keyspace::{BronzeCommits, KeySpace, LookupCommits, Offsets, SilverCommits};
use page_cache::Page;

/// Append-only key spaces, each with the length of the key prefix that identifies a group.
const GROUPS: [(u8, usize); 4] = [
    (BronzeCommits::PREFIX, 1),
    (Offsets::PREFIX, 9),
    (SilverCommits::PREFIX, 21),
    (LookupCommits::PREFIX, 21),
];
/// Key prefix of pages. The key of the page's last entry follows.
const PAGES: u8 = 0xf1;
/// Page format 1: this byte, the uncompressed length, then zstd-compressed, length-prefixed keys
/// and values. All lengths are little-endian u32.
const FORMAT: u8 = 1;
/// Entries per page. A sled leaf holds 16 values and should stay below 128 KiB for the cache. Tests
/// use small pages so that they all exercise packing.
const PAGE: usize = if cfg!(test) { 3 } else { 32 };
/// Number of recent entries per group left unpacked, since they serve most reads.
const KEPT: usize = if cfg!(test) { 4 } else { 1_024 };
/// On average, one in this many inserts checks whether a page can be packed.
const PACK_CHECK_INTERVAL: u32 = if cfg!(test) { 1 } else { PAGE as u32 / 2 };
fn group(key: &[u8]) -> Option<&[u8]> {
    let (_, length) = GROUPS.iter().find(|(space, _)| key.first() == Some(space))?;
    key.get(..*length)
}

/// Whether a space has pages.
pub(crate) fn has_pages(key: &[u8]) -> bool {
    GROUPS.iter().any(|(space, _)| key.first() == Some(space))
}

fn page_key(last: &[u8]) -> Vec<u8> {
    [&[PAGES], last].concat()
}

/// Merges pairs in key order, up to `limit`. Unpacked entries take precedence.
pub(crate) fn merged(direct: Vec<Pair>, cold: Vec<Pair>, limit: usize) -> Vec<Pair> {
    if cold.is_empty() {
        return direct;
    }
    let mut all: BTreeMap<_, _> = cold.into_iter().collect();
    all.extend(direct);
    all.into_iter().take(limit).collect()
}

impl CatalogStore {
    /// Returns packed entries starting at `from`, while `wanted` returns true.
    pub(crate) fn cold(
        &self,
        from: &[u8],
        wanted: impl Fn(&[u8]) -> bool,
        limit: usize,
    ) -> Result<Vec<Pair>> {
        let mut out = Vec::new();
        let mut at = from.to_vec();
        while has_pages(from) {
            let Some((last, page)) = self.page_from(&at)? else { break };
            let begin = page.partition_point(|(key, _)| key.as_slice() < from);
            for pair in &page[begin..] {
                if out.len() == limit || !wanted(&pair.0) {
                    return Ok(out);
                }
                out.push(pair.clone());
            }
            at = last;
            at.push(0);
        }
        Ok(out)
    }

    /// The last entry of a page at or before a key.
    pub(crate) fn cold_before(&self, to: &[u8]) -> Result<Option<Pair>> {
        if !has_pages(to) {
            return Ok(None);
        }
        if let Some((_, page)) = self.page_from(to)? {
            let end = page.partition_point(|(key, _)| key.as_slice() <= to);
            if let Some(entry) = page[..end].last() {
                return Ok(Some(entry.clone()));
            }
        }
        let earlier = self
            .direct_previous(&page_key(to))?
            .filter(|(key, _)| key.starts_with(&page_key(&to[..1])));
        // The page's lower bound is unknown here, so cache it for its last key only.
        earlier.map_or(Ok(None), |(key, value)| {
            Ok(self.open_page(&key, &value, &key[1..])?.last().cloned())
        })
    }

    /// The first page that ends at or after a key of its space.
    fn page_from(&self, key: &[u8]) -> Result<Option<(Vec<u8>, Page)>> {
        if let Some(cached) = self.pages.find(key).filter(|(last, _)| last.first() == key.first()) {
            return Ok(Some(cached));
        }
        let next_page = self
            .direct_next(&page_key(key))?
            .filter(|(stored_key, _)| stored_key.starts_with(&page_key(&key[..1])));
        next_page
            .map(|(stored_key, value)| {
                Ok((stored_key[1..].to_vec(), self.open_page(&stored_key, &value, key)?))
            })
            .transpose()
    }

    /// Opens a page, the first one that ends at or after `from`.
    fn open_page(&self, key: &[u8], value: &[u8], from: &[u8]) -> Result<Page> {
        if let Some(page) = self.pages.get(&key[1..], from) {
            return Ok(page);
        }
        let page = Arc::new(unpack_entries(&self.join(key, value)?)?);
        self.pages.put(&key[1..], from, &page);
        Ok(page)
    }

    /// Invalidates the cached pages among the written keys.
    pub(crate) fn pages_written<'a>(&self, keys: impl Iterator<Item = &'a [u8]>) {
        keys.filter_map(|key| key.strip_prefix(&[PAGES])).for_each(|last| self.pages.written(last));
    }

    /// Adds the changes that delete or replace packed entries. A page keeps its key even if its
    /// last entry is deleted.
    pub(crate) fn unpack(
        &self,
        removed: &[Vec<u8>],
        replaced: Vec<Pair>,
        changes: &mut BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    ) -> Result<()> {
        let mut left: BTreeMap<Vec<u8>, Vec<Pair>> = BTreeMap::new();
        for (key, value) in replaced {
            let Some((last, page)) = self.page_from(&key)? else { continue };
            if let Ok(at) = page.binary_search_by(|(entry_key, _)| entry_key.cmp(&key)) {
                left.entry(last).or_insert_with(|| page.to_vec())[at].1 = value;
            }
        }
        for key in removed {
            let Some((last, page)) = self.page_from(key)? else { continue };
            if page.binary_search_by(|(entry_key, _)| entry_key.cmp(key)).is_ok() {
                left.entry(last)
                    .or_insert_with(|| page.to_vec())
                    .retain(|(entry_key, _)| entry_key != key);
            }
        }
        for (last, entries) in left {
            let key = page_key(&last);
            let pieces = self.physical(&key)?.map_or(0, |old| pieces_of(&old));
            changes.extend((0..pieces).map(|i| (piece_key(&key, i), None)));
            if entries.is_empty() {
                changes.insert(key, None);
            } else {
                put_changes(&key, pack_entries(&entries)?, changes);
            }
        }
        Ok(())
    }

    /// Adds the changes that pack the oldest entries of a new key's group, if there are enough.
    pub(crate) fn pack(
        &self,
        new: &[u8],
        changes: &mut BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    ) -> Result<()> {
        let Some(group) =
            group(new).filter(|_| crc32fast::hash(new).is_multiple_of(PACK_CHECK_INTERVAL))
        else {
            return Ok(());
        };
        let mut keys = self.head(group, PAGE + KEPT)?;
        if keys.len() < PAGE + KEPT {
            return Ok(());
        }
        keys.truncate(PAGE);
        if keys.iter().any(|key| changes.contains_key(key)) {
            return Ok(());
        }
        let mut entries = Vec::with_capacity(PAGE);
        for key in keys {
            let Some(value) = self.physical(&key)? else { continue };
            changes.extend((0..pieces_of(&value)).map(|i| (piece_key(&key, i), None)));
            changes.insert(key.clone(), None);
            let value = self.join(&key, &value)?;
            entries.push((key, value));
        }
        if let Some((last, _)) = entries.last() {
            put_changes(&page_key(last), pack_entries(&entries)?, changes);
        }
        Ok(())
    }
}

fn pack_entries(entries: &[Pair]) -> Result<Vec<u8>> {
    let mut plain = Vec::new();
    for part in entries.iter().flat_map(|(key, value)| [key, value]) {
        plain.extend_from_slice(&(part.len() as u32).to_le_bytes());
        plain.extend_from_slice(part);
    }
    let mut out = vec![FORMAT];
    out.extend_from_slice(&(plain.len() as u32).to_le_bytes());
    out.extend(
        zstd::bulk::compress(&plain, 3).map_err(|e| StorageError::io("packing old commits", e))?,
    );
    Ok(out)
}

fn unpack_entries(bytes: &[u8]) -> Result<Vec<Pair>> {
    let damaged = |why: &str| StorageError::corrupt("a page of old commits", why);
    let [FORMAT, a, b, c, d, packed @ ..] = bytes else {
        return Err(damaged("unknown format"));
    };
    let length = u32::from_le_bytes([*a, *b, *c, *d]) as usize;
    let plain = zstd::bulk::decompress(packed, length).map_err(|e| damaged(&e.to_string()))?;
    let mut rest = plain.as_slice();
    let mut part = || {
        let (length, after) = rest.split_first_chunk::<4>()?;
        let (part, after) = after.split_at_checked(u32::from_le_bytes(*length) as usize)?;
        rest = after;
        Some(part.to_vec())
    };
    let mut entries = Vec::with_capacity(PAGE);
    while let Some(key) = part() {
        entries.push((key, part().ok_or_else(|| damaged("it is truncated"))?));
    }
    Ok(entries)
}

#[cfg(test)]
mod tests;
