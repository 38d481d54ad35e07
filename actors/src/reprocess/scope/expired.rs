//! Finds the keys of expired records in their rows.

use std::collections::BTreeSet;

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use futures::TryStreamExt as _;
use lakewright_proto::{RecordAddress, ShardId, boxed};
use lakewright_storage::deletion_vector;
use lakewright_storage::keyindex::record_id;
use lakewright_storage::silver::live_rows;
use roaring::RoaringTreemap;

use super::{Change, Scope};
use crate::error::WorkError;

const COLUMNS: [&str; 4] = ["_address_shard", "_address_offset", "_key_scope", "_source_key"];

impl Change<'_> {
    /// Adds the keys of the rows that the scope's expired records have written.
    #[boxed]
    pub(super) async fn add_expired_keys(
        &self,
        scope: &mut Scope,
        source_keys: &mut BTreeSet<String>,
    ) -> Result<(), WorkError> {
        if scope.expired.is_empty() {
            return Ok(());
        }
        let Self { services, table, live, .. } = *self;
        let mut scratch = Vec::new();
        for file in &live.files {
            let vector = live.deletion_vectors.iter().find(|vector| vector.data_file == file.id);
            let deleted = match vector {
                Some(vector) => deletion_vector::read(&services.store, vector).await?,
                None => RoaringTreemap::new(),
            };
            let mut batches = live_rows(&services.store, file, &deleted, Some(&COLUMNS)).await?;
            while let Some(rows) = batches.try_next().await? {
                let shards = rows["_address_shard"].as_primitive::<Int64Type>();
                let offsets = rows["_address_offset"].as_primitive::<Int64Type>();
                let scopes = rows["_key_scope"].as_string::<i32>();
                let keys = rows["_source_key"].as_string::<i32>();
                for row in 0..rows.num_rows() {
                    let shard = ShardId(shards.value(row) as u64);
                    let address = RecordAddress { shard, offset: offsets.value(row) as u64 };
                    if scope.expired.contains(address) {
                        let within = scopes.value(row);
                        let key = keys.value(row);
                        let id =
                            record_id(table.tenant_id, &table.subject, within, key, &mut scratch);
                        scope.keys.push(id);
                        source_keys.insert(key.to_owned());
                    }
                }
            }
        }
        Ok(())
    }
}
