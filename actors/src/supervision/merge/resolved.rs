//! Finds rejected records whose rows have since been written without a replay.
//!
//! A dead letter stores neither its key scope nor its version, so its record is validated again
//! and then compared with the key index.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use lakewright_catalog::records::Table;
use lakewright_proto::{CommitSeq, RecordAddress, boxed};
use lakewright_storage::keyindex::{Entry, Key, KeyIndex, Name, NameColumns, Names};

use crate::error::WorkError;
use crate::pipeline::entity::Identity;
use crate::pipeline::{EntityBatch, PipelineOutput};
use crate::services::Services;
use crate::supervision::merge::from_bronze::{ranges, revalidate};

/// Why a dead letter no longer needs attention.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Resolution {
    /// A rebuild accepted the record.
    Accepted,
    /// A later record replaced or deleted the row.
    Superseded,
}

/// A rejected record's place in the order of its key.
struct Rejected {
    name: Name,
    address: RecordAddress,
    commit: CommitSeq,
    version: i64,
    /// Whether it is in the index although an element of it is rejected.
    is_partly_merged: bool,
}

impl Rejected {
    fn resolved_by(&self, current: &Entry) -> Option<Resolution> {
        if current.address == self.address {
            return (!self.is_partly_merged).then_some(Resolution::Accepted);
        }
        let is_later = if current.address.shard == self.address.shard {
            current.address.offset > self.address.offset
        } else {
            current.commit > self.commit
        };
        let is_current = current.version >= self.version || current.is_absent();
        (is_later && is_current).then_some(Resolution::Superseded)
    }
}

/// Returns the records among `addresses` that are resolved in a Silver table.
#[boxed]
pub async fn resolutions(
    services: &Services,
    table: &Table,
    addresses: &BTreeSet<RecordAddress>,
) -> Result<BTreeMap<RecordAddress, Resolution>, WorkError> {
    let rejected = by_key(services, table, addresses).await?;
    let keys: Vec<Key> = rejected.keys().copied().collect();
    let names =
        Names::from_iter(rejected.iter().filter_map(|(key, of)| Some((*key, of.first()?.name))));
    let mut resolved = BTreeMap::new();
    for bucket in 0..table.buckets {
        let state = services.catalog.view().bucket_state(table.id, bucket)?;
        let index = KeyIndex::open(&services.store, &state.index, &services.blocks).await?;
        let visit = |entry: Entry| {
            for record in rejected.get(&entry.key).into_iter().flatten() {
                resolved.extend(record.resolved_by(&entry).map(|how| (record.address, how)));
            }
        };
        index.lookup_named(&keys, &names, visit).await?;
    }
    Ok(resolved)
}

/// Reads the records from Bronze and groups them by their key under the table's pack.
async fn by_key(
    services: &Services,
    table: &Table,
    addresses: &BTreeSet<RecordAddress>,
) -> Result<BTreeMap<Key, Vec<Rejected>>, WorkError> {
    let mut rejected: BTreeMap<Key, Vec<Rejected>> = BTreeMap::new();
    let Some(pack) = &table.pack else { return Ok(rejected) };
    let packs = [services.packs.pack(&services.catalog, pack)?];
    // The commits of one shard and run share a pipeline, so each file is read once.
    let mut groups = HashMap::new();
    for address in addresses {
        // Dead letters outlive a deleted Bronze table.
        let Some(commit) = services.catalog.view().find_commit(*address)? else { continue };
        let seq = commit.seq;
        let group = groups.entry((commit.shard, commit.run)).or_insert((commit, BTreeMap::new()));
        group.1.insert(address.offset, seq);
    }
    for (first, commits) in groups.into_values() {
        let offsets: Vec<u64> = commits.keys().copied().collect();
        revalidate(services, &first, &ranges(&offsets), &packs, |outputs| {
            let batches = outputs.into_iter().flat_map(PipelineOutput::into_batches);
            for batch in batches.filter(|batch| batch.entity == table.subject) {
                let partial = batch.rejected.iter().filter(|_| table.parent.is_some());
                let partial: BTreeSet<u64> = partial.map(|record| record.offset).collect();
                for Identity { offset, key, name, version } in identities(batch) {
                    let address = RecordAddress { shard: first.shard, offset };
                    let is_partly_merged = partial.contains(&offset);
                    let record = |&commit: &CommitSeq| Rejected {
                        name,
                        address,
                        commit,
                        version,
                        is_partly_merged,
                    };
                    rejected.entry(key).or_default().extend(commits.get(&offset).map(record));
                }
            }
        })
        .await?;
    }
    Ok(rejected)
}

/// Returns the identities of a batch's records. The current pack may accept some of them.
fn identities(batch: EntityBatch) -> Vec<Identity> {
    let EntityBatch { rows, keys, versions, rejected: mut all, .. } = batch;
    if let Some(offsets) = rows.column_by_name("_address_offset") {
        let offsets = offsets.as_primitive::<Int64Type>();
        let names = NameColumns::of(&rows);
        let identity = |row| Identity::at(row, offsets, &keys, &versions, names.name(row));
        all.extend((0..rows.num_rows()).filter_map(identity));
    }
    all
}
