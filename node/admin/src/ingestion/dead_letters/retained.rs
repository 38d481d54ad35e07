//! Finds the open dead letters, which retention keeps.

use std::collections::HashMap;

use futures::future::BoxFuture;
use lakewright_actors::reprocess::resolved::Resolution::{Accepted, Superseded};
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{SourceShards, Tenants};
use lakewright_lifecycle::retention::{DeadLetters, OpenLetters};
use lakewright_proto::{Error, Layer, RecordAddress, ShardId, TenantId};

use super::DeadLetterHandler;

/// Returns the first offset of each shard that has not expired.
fn retained(handler: &DeadLetterHandler, tenant: TenantId) -> Result<HashMap<ShardId, u64>, Error> {
    let view = handler.base.services().catalog.view();
    let mut offsets = HashMap::new();
    for (_, shard) in view.scan::<SourceShards>(&tenant)? {
        offsets.insert(shard, view.first_retained(shard)?);
    }
    Ok(offsets)
}

fn add(open: &mut OpenLetters, letter: &pb::DeadLetter, address: RecordAddress) {
    let first = open.first.entry(address.shard).or_insert(address.offset);
    *first = address.offset.min(*first);
    let rejected_at = letter.rejected_at.as_ref().map_or(0, |at| at.seconds * 1_000_000);
    let oldest = open.oldest.entry(address.shard).or_insert(rejected_at);
    *oldest = rejected_at.min(*oldest);
}

impl DeadLetters for DeadLetterHandler {
    fn open_letters(&self, tenant: TenantId) -> BoxFuture<'_, Result<OpenLetters, Error>> {
        Box::pin(async move {
            let mut open = OpenLetters::default();
            let catalog = &self.base.services().catalog;
            let table = catalog.view().table_by_name(tenant, Layer::System, "dead_letters")?;
            let record = catalog.view().get::<Tenants>(&tenant)?;
            let Some(record) = record.filter(|_| table.is_some()) else { return Ok(open) };
            let retained = retained(self, tenant)?;
            // A letter whose record has expired cannot be replayed, and cannot be seen to be resolved.
            let is_retained = |address: &RecordAddress| {
                retained.get(&address.shard).is_some_and(|first| *first <= address.offset)
            };
            let visit = |letters: Vec<pb::DeadLetter>| {
                for letter in letters.iter().filter(|letter| letter.open) {
                    let address = letter.address.parse::<RecordAddress>().ok();
                    if let Some(address) = address.filter(is_retained) {
                        add(&mut open, letter, address);
                    }
                }
                true
            };
            self.scan_letters(&record, "", &[Accepted, Superseded], visit).await?;
            Ok(open)
        })
    }
}
