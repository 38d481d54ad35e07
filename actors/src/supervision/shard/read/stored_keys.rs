//! Finds stored rows for a source whose deletes name a row's values instead of its key.

use std::collections::HashMap;

use lakewright_connector::{DIGEST_END, Rows};
use lakewright_storage::pack::Entity;

use super::ReadLoop;
use crate::error::WorkError;
use crate::runs::live_keys::LiveKeys;

impl ReadLoop {
    /// Fails if the reader could not find its rows again, so that changes would add to them.
    pub(super) fn require_stored_keys(&self) -> Result<(), WorkError> {
        if !self.reader.has_digest_keys() {
            return Ok(());
        }
        let pipeline = &self.validator.pipeline;
        let need = if pipeline.entities().next().is_none() {
            "a pack that maps it"
        } else if pipeline.has_scopes() {
            "a pack without `key.scope`"
        } else if pipeline.entities().any(|entity| entity.is_rekeyed() && entity.is_per_record()) {
            "a pack that does not combine `per_record` with `rekey`"
        } else {
            return Ok(());
        };
        let stream = &self.shard.stream;
        Err(WorkError::broken(format!("stream {stream} has no key, so it needs {need}")))
    }

    /// Gives the reader up to the wanted number of keys for each digest, once Silver has the
    /// records before `offset`.
    pub(super) async fn supply_keys(
        &mut self,
        wanted: HashMap<String, usize>,
        offset: u64,
    ) -> Result<(), WorkError> {
        let is_rekeyed = self.validator.pipeline.entities().map(Entity::is_rekeyed).min();
        if is_rekeyed == Some(true) {
            // The pack finds the row by the values of the delete, so any key serves.
            let any = |(digest, count): (String, usize)| (digest.clone(), vec![digest; count]);
            self.reader.use_keys(wanted.into_iter().map(any).collect());
            return Ok(());
        }
        if !self.await_merge(offset).await? {
            return Ok(());
        }
        let shard = &self.shard;
        let catalog = &self.services.catalog;
        let scope = catalog.view().key_scope(shard)?;
        let alike = None;
        let only = Some(shard.id);
        let rows = Rows { stream: &shard.stream, scope: &scope, alike, only, max_keys: usize::MAX };
        let connector = (shard.tenant_id, shard.connector_id);
        let mut live = LiveKeys::open(catalog, &self.services.store, connector, rows)?;
        let mut keys_by_digest: HashMap<String, Vec<String>> =
            wanted.keys().map(|digest| (digest.clone(), Vec::new())).collect();
        let mut visit = |key: &str, _: i64| {
            let digest = key.split_once(DIGEST_END).map_or(key, |(digest, _)| digest);
            if let Some(keys) =
                keys_by_digest.get_mut(digest).filter(|keys| keys.len() < wanted[digest])
            {
                keys.push(key.to_owned());
            }
        };
        while live.read(&mut visit).await? {}
        // Each table of the stream lists the row.
        for keys in keys_by_digest.values_mut() {
            keys.sort_unstable();
            keys.dedup();
        }
        self.reader.use_keys(keys_by_digest);
        Ok(())
    }
}
