//! The transaction of one log entry. It reads its own writes and commits atomically.

use std::collections::BTreeMap;

use lakewright_proto::{CommandId, Error, ErrorCode};
use lakewright_storage::error::Result;

use super::packed_commits::has_pages;
use super::pairs::{CLOCK_KEY, Change};
use super::store::{CatalogStore, encode_clock, piece_key, pieces_of, put_changes};
use super::view::Read;
use crate::keyspace::{AnswerExpiry, KeySpace};
use crate::records::ClusterRecord;
use crate::records::archive::Recalled;

/// An entry being applied.
pub struct Tx<'a> {
    store: &'a CatalogStore,
    /// Logical values of the entry's accepted commands, none where deleted.
    overlay: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    /// Changes made by the current command.
    current: BTreeMap<Vec<u8>, Option<Vec<u8>>>,
    /// Catalog time, microseconds since 1970.
    pub now: i64,
    /// The catalog version that the current command creates.
    pub version: u64,
    /// What the current command has brought from the archive.
    pub(crate) recalled: Recalled,
    /// Whether time was moved back, which is the only way that a commit record changes.
    is_rewound: bool,
}

impl<'a> Tx<'a> {
    pub(crate) fn new(store: &'a CatalogStore) -> Result<Self> {
        let (now, version) = store.clock()?;
        Ok(Self {
            store,
            overlay: BTreeMap::new(),
            current: BTreeMap::new(),
            recalled: Recalled::default(),
            now,
            version,
            is_rewound: false,
        })
    }

    /// Advances the time and version for the entry's next command.
    pub(crate) fn advance(&mut self, proposed_at: i64) {
        self.now = (self.now + 1).max(proposed_at);
        self.version += 1;
    }

    /// Moves time back.
    pub(crate) fn rewind(&mut self, to: i64) {
        self.now = to;
        self.is_rewound = true;
    }

    /// Puts a value.
    pub fn put<S: KeySpace>(&mut self, key: &S::Key, value: &S::Value) -> Result<()> {
        let bytes = S::encode(value)?;
        self.current.insert(S::key(key), Some(bytes));
        Ok(())
    }

    /// Puts an encoded value of any space.
    pub(crate) fn put_encoded(&mut self, key: Vec<u8>, value: Vec<u8>) {
        self.current.insert(key, Some(value));
    }

    /// Removes a key.
    pub fn remove<S: KeySpace>(&mut self, key: &S::Key) {
        self.current.insert(S::key(key), None);
    }

    /// Removes a key of any space.
    pub(crate) fn remove_key(&mut self, key: Vec<u8>) {
        self.current.insert(key, None);
    }

    /// Returns a required value, or a `NotFound` error that names `what`.
    pub fn need<S: KeySpace>(
        &self,
        key: &S::Key,
        what: impl FnOnce() -> String,
    ) -> Result<S::Value, ApplyError> {
        self.get::<S>(key)?.ok_or_else(|| {
            ApplyError::Refused(Error::new(
                ErrorCode::NotFound,
                format!("{} does not exist", what()),
            ))
        })
    }

    /// The cluster's record.
    pub fn cluster(&self) -> Result<ClusterRecord, ApplyError> {
        self.need::<crate::keyspace::Cluster>(&String::new(), || "the cluster".into())
    }

    /// Replaces the cluster's record.
    pub fn put_cluster(&mut self, record: &ClusterRecord) -> Result<()> {
        self.put::<crate::keyspace::Cluster>(&String::new(), record)
    }

    /// Returns up to `limit` expired responses stored before this entry, in expiry order.
    pub(crate) fn expired_answers(&self, limit: usize) -> Result<Vec<((u64, CommandId), ())>> {
        let last = AnswerExpiry::key(&(self.now as u64, CommandId(uuid::Uuid::max())));
        let pairs = self.store.logical_range(&[AnswerExpiry::PREFIX], &last, limit)?;
        pairs.into_iter().map(|(k, _)| Ok((AnswerExpiry::decode_key(&k)?, ()))).collect()
    }

    /// Returns whether a key exists, without decoding its value.
    pub(crate) fn has<S: KeySpace>(&self, key: &S::Key) -> Result<bool> {
        let key = S::key(key);
        match self.current.get(&key).or_else(|| self.overlay.get(&key)) {
            Some(value) => Ok(value.is_some()),
            None => Ok(self.store.physical(&key)?.is_some()),
        }
    }

    /// Counts the keys with a prefix, ignoring this entry's changes.
    pub(crate) fn stored_keys(&self, prefix: &[u8]) -> Result<u64> {
        Ok(self.store.head(prefix, usize::MAX)?.len() as u64)
    }

    /// Returns the selected keys that the current command has changed, and whether it removed each.
    pub(crate) fn changed_keys(&self, is_selected: fn(&[u8]) -> bool) -> Vec<(Vec<u8>, bool)> {
        let selected = self.current.iter().filter(|(key, _)| is_selected(key));
        selected.map(|(key, value)| (key.clone(), value.is_none())).collect()
    }

    /// Returns the value that a key had before the current command.
    pub(crate) fn before_command(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        self.overlay.get(key).cloned().map_or_else(|| self.store.logical(key), Ok)
    }

    /// Keeps the current command's changes.
    pub(crate) fn accept(&mut self) {
        self.overlay.append(&mut self.current);
    }

    /// Discards the current command's changes.
    pub(crate) fn reject(&mut self) {
        self.current.clear();
    }

    /// The physical changes, with the clock and the given bookkeeping.
    pub(crate) fn into_changes(self, bookkeeping: Vec<Change>) -> Result<Vec<Change>> {
        let mut changes: BTreeMap<Vec<u8>, Option<Vec<u8>>> = BTreeMap::new();
        let mut removed = Vec::new();
        let mut replaced = Vec::new();
        let added: Vec<Vec<u8>> =
            self.overlay.keys().filter(|key| has_pages(key) && !self.is_rewound).cloned().collect();
        for (key, value) in self.overlay {
            if let Some(old) = self.store.physical(&key)? {
                for i in 0..pieces_of(&old) {
                    changes.insert(piece_key(&key, i), None);
                }
            } else if let Some(value) = value.as_ref().filter(|_| self.is_rewound)
                && self.store.logical(&key)?.is_some()
            {
                replaced.push((key, value.clone()));
                continue;
            }
            match value {
                Some(v) => put_changes(&key, v, &mut changes),
                None => {
                    removed.extend(has_pages(&key).then(|| key.clone()));
                    changes.insert(key, None);
                }
            }
        }
        self.store.unpack(&removed, replaced, &mut changes)?;
        for key in &added {
            self.store.pack(key, &mut changes)?;
        }
        changes.insert(CLOCK_KEY.to_vec(), Some(encode_clock(self.now, self.version)));
        let mut out: Vec<Change> = changes.into_iter().collect();
        out.extend(bookkeeping);
        Ok(out)
    }
}

impl Read for Tx<'_> {
    fn raw(&self, key: &[u8]) -> Result<Option<Vec<u8>>> {
        match self.current.get(key) {
            Some(v) => Ok(v.clone()),
            None => Ok(self.before_command(key)?.or_else(|| self.recalled.value(key))),
        }
    }

    fn raw_scan(&self, prefix: &[u8]) -> Result<Vec<(Vec<u8>, Vec<u8>)>> {
        let mut out: BTreeMap<Vec<u8>, Vec<u8>> =
            self.store.logical_scan(prefix)?.into_iter().collect();
        for layer in [&self.overlay, &self.current] {
            for (k, v) in layer.range(prefix.to_vec()..).take_while(|(k, _)| k.starts_with(prefix))
            {
                match v {
                    Some(v) => out.insert(k.clone(), v.clone()),
                    None => out.remove(k),
                };
            }
        }
        Ok(out.into_iter().collect())
    }

    fn raw_first(&self, from: &[u8], to: &[u8]) -> Result<Option<(Vec<u8>, Vec<u8>)>> {
        let mut at = from.to_vec();
        // Skip stored keys that this transaction has changed or deleted.
        let stored = loop {
            match self.store.logical_first(&at, to)? {
                Some((k, _)) if self.current.contains_key(&k) || self.overlay.contains_key(&k) => {
                    at = k;
                    at.push(0);
                }
                visible => break visible,
            }
        };
        let mut first = stored;
        for (layer, hidden_by) in [(&self.current, None), (&self.overlay, Some(&self.current))] {
            let layer_first = layer
                .range(from.to_vec()..)
                .take_while(|(k, _)| k.as_slice() <= to)
                .find_map(|(k, v)| match v {
                    Some(v) if hidden_by.is_none_or(|h| !h.contains_key(k)) => {
                        Some((k.clone(), v.clone()))
                    }
                    _ => None,
                });
            if let Some(entry) = layer_first
                && first.as_ref().is_none_or(|f| entry.0 < f.0)
            {
                first = Some(entry);
            }
        }
        Ok(first)
    }
}

/// The reason that a command was not applied.
#[derive(Debug)]
pub enum ApplyError {
    /// The command was rejected and changed nothing.
    Refused(Error),
    /// The state cannot be read or written, which stops the node.
    Failed(lakewright_storage::error::StorageError),
}

impl From<lakewright_storage::error::StorageError> for ApplyError {
    fn from(e: lakewright_storage::error::StorageError) -> Self {
        Self::Failed(e)
    }
}

/// Rejects a command with a message that is replicated state. New code uses [`crate::Rejection`].
pub(crate) fn refuse<T>(code: ErrorCode, message: impl Into<String>) -> Result<T, ApplyError> {
    Err(ApplyError::Refused(Error::new(code, message)))
}
