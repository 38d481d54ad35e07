//! Finds records in the archive. Only the files whose ranges can contain a result are fetched.

use std::sync::Arc;

use lakewright_storage::error::Result;

use super::spaces;
use crate::codec::{below, end_of};
use crate::keyspace::{ArchiveFiles, KeySpace, StaleRecords};
use crate::records::archive::{ArchiveFile, RawKey};
use crate::state::pairs::Pair;
use crate::{Read, View};

/// Returns the first file whose range overlaps `[from, to]`.
pub(crate) fn first_file(
    catalog: &impl Read,
    from: &[u8],
    to: &[u8],
) -> Result<Option<ArchiveFile>> {
    let start = [&[ArchiveFiles::PREFIX], from].concat();
    let entry = catalog.raw_first(&start, &[ArchiveFiles::PREFIX, from[0] + 1])?;
    let file = entry.map(|(_, value)| ArchiveFiles::decode(&value)).transpose()?;
    Ok(file.filter(|file| from <= to && file.first[..] <= *to))
}

/// Returns whether the archived copy of a record is obsolete.
pub(crate) fn is_stale(catalog: &impl Read, key: &[u8]) -> Result<bool> {
    Ok(catalog.raw(&[&[StaleRecords::PREFIX], key].concat())?.is_some())
}

impl View<'_> {
    /// Returns the last archived key in the group of `key`. All later records are resident.
    pub fn last_archived<S: KeySpace>(&self, key: &S::Key) -> Result<Option<S::Key>> {
        let key = S::key(key);
        let Some(group) = spaces::group(&key) else { return Ok(None) };
        let file = self.last_file(group, &end_of(group))?;
        file.map(|file| S::decode_key(&file.last)).transpose()
    }

    /// Returns the last file whose range overlaps `[from, to]`.
    pub(crate) fn last_file(&self, from: &[u8], to: &[u8]) -> Result<Option<ArchiveFile>> {
        let file = match first_file(self, to, to)? {
            None => self.previous::<ArchiveFiles>(&(), &RawKey::copy_from_slice(to))?.map(|f| f.1),
            containing => containing,
        };
        Ok(file.filter(|file| from <= to && file.last[..] >= *from))
    }

    fn open_file(&self, file: &ArchiveFile) -> Result<Arc<Vec<Pair>>> {
        let archive = &self.store.archive;
        if let Some(records) = archive.cache.get(&(file.id, file.not_after)) {
            return Ok(records);
        }
        let records = Arc::new(self.released(|| archive.fetch(file))?);
        archive.cache.force_put((file.id, file.not_after), Arc::clone(&records), file.weight);
        Ok(records)
    }

    /// Returns the first archived records in `[from, to]`, at most `limit`.
    pub(crate) fn archived_range(&self, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<Pair>> {
        let mut collected = Vec::new();
        let mut at = from.to_vec();
        while collected.len() < limit {
            let Some(file) = first_file(self, &at, to)? else { break };
            let records = self.open_file(&file)?;
            for record in &records[records.partition_point(|(key, _)| *key < at)..] {
                if collected.len() == limit || record.0.as_slice() > to {
                    return Ok(collected);
                }
                if !is_stale(self, &record.0)? {
                    collected.push(record.clone());
                }
            }
            at = [&file.last[..], &[0]].concat();
        }
        Ok(collected)
    }

    /// Returns the last archived record in `[from, to]`.
    pub(crate) fn archived_last(&self, from: &[u8], to: &[u8]) -> Result<Option<Pair>> {
        let mut at = to.to_vec();
        while let Some(file) = self.last_file(from, &at)? {
            let records = self.open_file(&file)?;
            let earlier = &records[..records.partition_point(|(key, _)| *key <= at)];
            for record in earlier.iter().rev().take_while(|(key, _)| key.as_slice() >= from) {
                if !is_stale(self, &record.0)? {
                    return Ok(Some(record.clone()));
                }
            }
            at = below(file.first.to_vec());
        }
        Ok(None)
    }
}
