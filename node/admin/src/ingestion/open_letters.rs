//! Determines which dead letters are open. One closes when it is replayed or dismissed, when its
//! record is withdrawn, or when a later record or a rebuild resolves it.

use std::collections::hash_map::Entry;
use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use lakewright_actors::reprocess::corrected::corrected;
use lakewright_actors::reprocess::resolved::{Resolution, resolutions};
use lakewright_actors::services::Services;
use lakewright_api::admin as pb;
use lakewright_catalog::keyspace::{Dismissals, Shards, Tables};
use lakewright_catalog::records::OffsetSet;
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::{Error, ErrorCode, Layer, RecordAddress, RunId, ShardId, TenantId};

/// Values of `closed_as`.
pub(super) const REPLAYED: &str = "replayed";
pub(super) const DISMISSED: &str = "dismissed";
const RESOLVED: &str = "resolved";

/// What the catalog records about the dead letters of one shard.
#[derive(Default)]
struct ShardHistory {
    last_replays: HashMap<u64, RunId>,
    withdrawn: OffsetSet,
    /// The dismissed offsets of each run and entity, as the end of each range by its start.
    dismissed: HashMap<(RunId, String), BTreeMap<u64, u64>>,
}

impl ShardHistory {
    fn read(catalog: &Catalog, tenant: TenantId, shard: ShardId) -> Result<Self, Error> {
        let view = catalog.view();
        let mut history = Self::default();
        if view.get::<Shards>(&shard)?.is_some_and(|s| s.tenant_id == tenant) {
            history.last_replays = view.last_replays(shard)?;
            history.withdrawn = view.withdrawn(shard)?;
        }
        for (_, dismissal) in view.scan::<Dismissals>(&(tenant, shard))? {
            let ends = history.dismissed.entry((dismissal.run, dismissal.entity)).or_default();
            for (first, count) in dismissal.ranges {
                let end = ends.entry(first).or_default();
                *end = (first + count).max(*end);
            }
        }
        // Simultaneous dismissals can overlap, so drop the ranges that lie within another.
        for ends in history.dismissed.values_mut() {
            let mut covered = 0_u64;
            ends.retain(|_, end| {
                let is_new = *end > covered;
                covered = covered.max(*end);
                is_new
            });
        }
        Ok(history)
    }

    fn is_dismissed(&self, letter: &pb::DeadLetter, offset: u64) -> Result<bool, Error> {
        let ends = self.dismissed.get(&(letter.ingestion_run_id.parse()?, letter.entity.clone()));
        let before = ends.and_then(|ends| ends.range(..=offset).next_back());
        Ok(before.is_some_and(|(_, end)| offset < *end))
    }
}

/// The replays, dismissals and withdrawals in the catalog, loaded lazily per shard.
#[derive(Default)]
pub(crate) struct History {
    by_shard: HashMap<ShardId, ShardHistory>,
    /// The first dismissed delivery of each record, by its fingerprint, once it is needed.
    pub(super) dismissed: Option<HashMap<[u8; 32], RecordAddress>>,
}

impl History {
    /// Sets `open` and `closed_as` of each dead letter.
    pub(crate) fn mark(
        &mut self,
        catalog: &Catalog,
        tenant: TenantId,
        letters: &mut [pb::DeadLetter],
    ) -> Result<(), Error> {
        for letter in letters {
            let RecordAddress { shard, offset } = letter.address.parse()?;
            let history = match self.by_shard.entry(shard) {
                Entry::Occupied(cached) => cached.into_mut(),
                Entry::Vacant(new) => new.insert(ShardHistory::read(catalog, tenant, shard)?),
            };
            letter.open = true;
            if !is_open(history.last_replays.get(&offset), letter)? {
                close(letter, REPLAYED);
            } else if history.withdrawn.contains(offset) {
                close(letter, "withdrawn");
            } else if history.is_dismissed(letter, offset)? {
                close(letter, DISMISSED);
            }
        }
        Ok(())
    }
}

pub(super) fn close(letter: &mut pb::DeadLetter, how: &str) {
    letter.open = false;
    letter.closed_as = how.to_owned();
}

/// Closes the open dead letters that were resolved in one of these ways, and returns their count.
pub(crate) async fn close_resolved(
    services: &Services,
    tenant: TenantId,
    letters: &mut [pb::DeadLetter],
    ways: &[Resolution],
) -> Result<u64, Error> {
    let tables =
        services.catalog.view().scan::<Tables>(&(tenant, Layer::Silver)).map_err(Error::from)?;
    let mut closed = 0;
    for (_, table) in tables {
        let mut candidates = Vec::new();
        let mut addresses = BTreeSet::new();
        for letter in &mut *letters {
            if letter.open && letter.entity == table.subject && !letter.source_key.is_empty() {
                let address: RecordAddress = letter.address.parse()?;
                addresses.insert(address);
                candidates.push((address, letter));
            }
        }
        if candidates.is_empty() {
            continue;
        }
        let resolved = resolutions(services, &table, &addresses).await.map_err(|e| {
            let message = format!("cannot compare dead letters with silver.{}: {e}", table.name);
            Error::new(ErrorCode::Unavailable, message)
        })?;
        for (address, letter) in candidates {
            if resolved.get(&address).is_some_and(|how| ways.contains(how)) {
                close(letter, RESOLVED);
                closed += 1;
            }
        }
    }
    Ok(closed + Box::pin(close_corrected(services, letters)).await?)
}

/// Closes the dead letters without a key of their own whose lines were corrected.
async fn close_corrected(
    services: &Services,
    letters: &mut [pb::DeadLetter],
) -> Result<u64, Error> {
    let mut by_shard: BTreeMap<ShardId, Vec<(u64, &mut pb::DeadLetter)>> = BTreeMap::new();
    for letter in letters {
        let Some((file, _)) = letter.location.rsplit_once('@') else { continue };
        let key = letter.source_key.trim();
        let is_positional = key.strip_prefix(file).is_some_and(|rest| rest.starts_with(['#', '@']));
        if letter.open && (key.is_empty() || is_positional) {
            let RecordAddress { shard, offset } = letter.address.parse()?;
            by_shard.entry(shard).or_default().push((offset, letter));
        }
    }
    let mut closed = 0;
    for (shard, letters) in by_shard {
        let offsets = letters.iter().map(|(offset, _)| *offset).collect();
        let corrected_offsets = corrected(services, shard, &offsets).await.map_err(|e| {
            let message = format!("cannot compare dead letters with later files: {e}");
            Error::new(ErrorCode::Unavailable, message)
        })?;
        for (_, letter) in
            letters.into_iter().filter(|(offset, _)| corrected_offsets.contains(offset))
        {
            close(letter, RESOLVED);
            closed += 1;
        }
    }
    Ok(closed)
}

fn is_open(last: Option<&RunId>, letter: &pb::DeadLetter) -> Result<bool, Error> {
    Ok(match last {
        None => true,
        Some(run) => letter.ingestion_run_id.parse::<RunId>()? == *run,
    })
}

/// The open, untruncated dead letters selected for a replay, with counts of skipped records.
#[derive(Debug, Default)]
pub(crate) struct ReplaySelection {
    /// Dead letters to replay.
    pub letters: Vec<pb::DeadLetter>,
    /// Number of records with truncated payloads.
    pub skipped: u64,
    open: HashSet<String>,
    closed: HashSet<String>,
}

impl ReplaySelection {
    /// Adds a page of marked dead letters. Closed ones accumulate indefinitely, so only their
    /// addresses are kept.
    pub(crate) fn add(&mut self, letters: Vec<pb::DeadLetter>) {
        for letter in letters {
            if !letter.open {
                self.closed.insert(letter.address);
            } else if letter.reason == "oversize" {
                self.skipped += 1;
                self.open.insert(letter.address);
            } else {
                self.open.insert(letter.address.clone());
                self.letters.push(letter);
            }
        }
    }

    /// Returns the number of records with an open dead letter.
    pub(crate) fn open(&self) -> usize {
        self.open.len()
    }

    /// Returns the number of records whose dead letters are all closed.
    pub(crate) fn already_replayed(&self) -> u64 {
        self.closed.difference(&self.open).count() as u64
    }
}

#[cfg(test)]
mod tests {
    //! Tests for dead letter status and replay selection.

    #![expect(clippy::unwrap_used, reason = "tests")]

    use super::*;

    fn letter(run: RunId, address: &str, reason: &str) -> pb::DeadLetter {
        pb::DeadLetter {
            ingestion_run_id: run.to_string(),
            address: address.into(),
            reason: reason.into(),
            ..Default::default()
        }
    }

    #[test]
    fn dead_letter_is_open_until_its_record_is_replayed() {
        let read = RunId::generate();
        let replay = RunId::generate();
        assert!(is_open(None, &letter(read, "3/17", "schema")).unwrap());
        assert!(!is_open(Some(&replay), &letter(read, "3/17", "schema")).unwrap());
        assert!(
            is_open(Some(&replay), &letter(replay, "3/17", "schema")).unwrap(),
            "it was rejected again"
        );
    }

    #[test]
    fn replay_skips_closed_and_truncated_records_and_counts_each_once() {
        let read = RunId::generate();
        let replay = RunId::generate();
        let last: HashMap<u64, RunId> = [(1, replay), (2, replay)].into();
        let mut letters = vec![
            letter(read, "3/1", "schema"),
            // Rejected by two entities, then accepted by both.
            letter(read, "3/1", "parse"),
            // Rejected again by the replay.
            letter(read, "3/2", "schema"),
            letter(replay, "3/2", "schema"),
            letter(read, "3/3", "schema"),
            letter(read, "3/4", "oversize"),
        ];
        let history = ShardHistory { last_replays: last, ..ShardHistory::default() };
        let mut checks = History { by_shard: [(ShardId(3), history)].into(), dismissed: None };
        let dir = tempfile::tempdir().unwrap();
        let store = std::sync::Arc::new(
            lakewright_catalog::CatalogStore::open(dir.path(), 1 << 20).unwrap().0,
        );
        let proposer = lakewright_catalog::LocalProposer::new(std::sync::Arc::clone(&store));
        let catalog = Catalog::new(store, std::sync::Arc::new(proposer));
        checks.mark(&catalog, TenantId::generate(), &mut letters).unwrap();
        let mut chosen = ReplaySelection::default();
        // Record 3/2 appears as closed on the first page and open on the second.
        let second = letters.split_off(3);
        chosen.add(letters);
        chosen.add(second);
        let addresses: Vec<&str> = chosen.letters.iter().map(|l| l.address.as_str()).collect();
        assert_eq!(
            (addresses, chosen.skipped, chosen.already_replayed()),
            (vec!["3/2", "3/3"], 1, 1)
        );
    }
}
