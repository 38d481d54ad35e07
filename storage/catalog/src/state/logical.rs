//! Reads the state's logical pairs, joining split values and opening packed pages.

use lakewright_storage::error::{Result, StorageError};
use sled::IVec;

use super::database::sled_error;
use super::packed_commits::{has_pages, merged};
use super::pairs::Pair;
use super::store::{CatalogStore, IN_PIECES, WHOLE, piece_key, pieces_of};

impl CatalogStore {
    pub(crate) fn physical(&self, key: &[u8]) -> Result<Option<IVec>> {
        self.tree().get(key).map_err(sled_error)
    }

    /// A logical value, its pieces joined.
    pub(crate) fn logical(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        match self.physical(key)? {
            None => {
                Ok(self.cold(key, |cold_key| cold_key == key, 1)?.pop().map(|(_, value)| value))
            }
            Some(v) => self.join(key, &v).map(Some),
        }
    }

    pub(crate) fn join(&self, key: &[u8], physical: &[u8]) -> Result<Vec<u8>> {
        match physical.split_first() {
            Some((&WHOLE, rest)) => Ok(rest.to_vec()),
            Some((&IN_PIECES, _)) => {
                let count = pieces_of(physical);
                let mut out = Vec::new();
                for i in 0..count {
                    let piece = self.physical(&piece_key(key, i))?;
                    let piece = piece.ok_or_else(|| {
                        StorageError::corrupt(
                            "a large catalog value",
                            format!("piece {i} is missing"),
                        )
                    })?;
                    out.extend_from_slice(&piece);
                }
                Ok(out)
            }
            _ => Err(StorageError::corrupt("a catalog value", "it is empty")),
        }
    }

    /// Logical pairs under a prefix, in key order.
    pub(crate) fn logical_scan(&self, prefix: &[u8]) -> Result<Vec<Pair>> {
        let direct = self
            .tree()
            .scan_prefix(prefix)
            .map(|pair| self.whole_pair(pair))
            .collect::<Result<_>>()?;
        Ok(merged(
            direct,
            self.cold(prefix, |key| key.starts_with(prefix), usize::MAX)?,
            usize::MAX,
        ))
    }

    fn whole_pair(&self, pair: sled::Result<(IVec, IVec)>) -> Result<Pair> {
        let (k, v) = pair.map_err(sled_error)?;
        Ok((k.to_vec(), self.join(&k, &v)?))
    }

    /// The first keys that have a prefix, at most `limit`.
    pub(crate) fn head(&self, prefix: &[u8], limit: usize) -> Result<Vec<Vec<u8>>> {
        let tree = self.tree();
        let keys = tree.scan_prefix(prefix).keys().take(limit);
        keys.map(|k| k.map(|k| k.to_vec()).map_err(sled_error)).collect()
    }

    /// The first logical pair in `[from, to]`.
    pub(crate) fn logical_first(&self, from: &[u8], to: &[u8]) -> Result<Option<Pair>> {
        Ok(self.logical_range(from, to, 1)?.pop())
    }

    /// The first logical pairs in `[from, to]`, at most `limit`.
    pub(crate) fn logical_range(&self, from: &[u8], to: &[u8], limit: usize) -> Result<Vec<Pair>> {
        if from > to {
            return Ok(Vec::new());
        }
        let direct = self
            .tree()
            .range(from.to_vec()..=to.to_vec())
            .take(limit)
            .map(|pair| self.whole_pair(pair))
            .collect::<Result<_>>()?;
        Ok(merged(direct, self.cold(from, |key| key <= to, limit)?, limit))
    }

    /// The last logical pair at or before `to` that has the prefix.
    pub(crate) fn logical_previous(&self, prefix: &[u8], to: &[u8]) -> Result<Option<Pair>> {
        let direct = self.direct_previous(to)?.filter(|(key, _)| key.starts_with(prefix));
        let direct = direct.map(|pair| self.whole_pair(Ok(pair))).transpose()?;
        if !has_pages(to) {
            return Ok(direct);
        }
        let cold = self.cold_before(to)?.filter(|(key, _)| key.starts_with(prefix));
        Ok(merged(direct.into_iter().collect(), cold.into_iter().collect(), 2).pop())
    }

    /// Returns the first physical pair at or after a key, without copying.
    pub(crate) fn direct_next(&self, from: &[u8]) -> Result<Option<(IVec, IVec)>> {
        self.tree().range(from..).next().transpose().map_err(sled_error)
    }

    /// The last physical pair at or before a key.
    pub(crate) fn direct_previous(&self, to: &[u8]) -> Result<Option<(IVec, IVec)>> {
        self.tree().range(..=to).next_back().transpose().map_err(sled_error)
    }
}
