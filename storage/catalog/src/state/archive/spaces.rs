//! The key spaces that are archived.

use std::collections::BTreeSet;

use lakewright_proto::{ConnectorId, Feature};
use lakewright_storage::error::Result;

use crate::codec::encode_value;
use crate::keyspace::times::Times;
use crate::keyspace::*;
use crate::records::RunStatus;
use crate::state::pairs::Pair;

/// Returns the length of the key prefix that identifies a group, if the space is archived.
pub(crate) fn group_length(space: u8) -> Option<usize> {
    match space {
        BronzeCommits::PREFIX | Dropped::PREFIX => Some(1),
        // By shard.
        Offsets::PREFIX | Packed::PREFIX | Replays::PREFIX => Some(9),
        // By tenant.
        Runs::PREFIX | PastRuns::PREFIX | OperationRuns::PREFIX => Some(17),
        // By table.
        Operations::PREFIX | TableEvents::PREFIX | LoadSpans::PREFIX => Some(17),
        EndedFiles::PREFIX | EndedVectors::PREFIX => Some(17),
        // By table and bucket.
        SilverCommits::PREFIX | LookupCommits::PREFIX => Some(21),
        _ => None,
    }
}

/// Returns whether a key or a key prefix belongs to an archived space.
pub(crate) fn is_archived(key: &[u8]) -> bool {
    key.first().is_some_and(|space| group_length(*space).is_some())
}

/// Returns the group of a key in an archived space.
pub(crate) fn group(key: &[u8]) -> Option<&[u8]> {
    key.get(..group_length(*key.first()?)?)
}

/// Replaces the times after `limit` that a fast clock has left in a record.
pub(crate) fn limit_times((key, value): &mut Pair, limit: i64) -> Result<()> {
    let Some(map) = Space::of(key).and_then(|space| space.times.as_ref()) else { return Ok(()) };
    // A file is sorted by key, so a record whose key has such a time remains as it is.
    let limited = map(&mut Times::new(limit, 0, Feature::NEWEST.level()), key, value)?;
    if let Some((_, new)) = limited.filter(|(new_key, _)| new_key == key) {
        *value = new;
    }
    Ok(())
}

/// Hashes a filter. The result is stored.
pub(crate) fn label(
    connector: Option<ConnectorId>,
    status: Option<RunStatus>,
    replays: bool,
) -> Result<u32> {
    Ok(xxhash_rust::xxh3::xxh3_64(&encode_value(&(connector, status, replays))?) as u32)
}

/// Returns the labels of a file's records.
pub(crate) fn labels(records: &[Pair]) -> Result<BTreeSet<u32>> {
    let mut labels = BTreeSet::new();
    let mut seen = BTreeSet::new();
    for (_, value) in records.iter().filter(|(key, _)| key[0] == Runs::PREFIX) {
        let run = Runs::decode(value)?;
        let is_replay = run.replay_of.is_some();
        if !seen.insert((run.connector_id, run.status as u8, is_replay)) {
            continue;
        }
        for connector in [None, Some(run.connector_id)] {
            for status in [None, Some(run.status)] {
                labels.insert(label(connector, status, false)?);
                labels.insert(label(connector, status, is_replay)?);
            }
        }
    }
    Ok(labels)
}
