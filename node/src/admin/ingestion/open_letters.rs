//! Determines which dead letters are open. A dead letter is open until a later replay accepts its
//! record or rejects it again, or until its row is written by a later record or a rebuild.

use std::collections::hash_map::Entry;
use std::collections::{BTreeSet, HashMap, HashSet};

use lakewright_actors::reprocess::resolved::{resolutions, Resolution};
use lakewright_actors::services::Services;
use lakewright_api::admin as pb;
use lakewright_proto::{Error, ErrorCode, Layer, RecordAddress, RunId, ShardId, TenantId};
use lakewright_storage::catalog::keyspace::{Shards, Tables};
use lakewright_storage::catalog::{Catalog, Read as _};

/// The latest replay of each record, loaded lazily per shard.
#[derive(Debug, Default)]
pub(crate) struct LastReplays {
    by_shard: HashMap<ShardId, HashMap<u64, RunId>>,
}

impl LastReplays {
    /// Sets the `open` field of each dead letter.
    pub(crate) fn mark(
        &mut self,
        catalog: &Catalog,
        tenant: TenantId,
        letters: &mut [pb::DeadLetter],
    ) -> Result<(), Error> {
        for letter in letters {
            let address: RecordAddress = letter.address.parse()?;
            let last = match self.by_shard.entry(address.shard) {
                Entry::Occupied(known) => known.into_mut(),
                Entry::Vacant(unknown) => {
                    let view = catalog.view();
                    let own = view
                        .get::<Shards>(&address.shard)
                        .map_err(Error::from)?
                        .is_some_and(|s| s.tenant_id == tenant);
                    unknown.insert(if own {
                        view.last_replays(address.shard).map_err(Error::from)?
                    } else {
                        HashMap::new()
                    })
                }
            };
            letter.open = is_open(last.get(&address.offset), letter)?;
        }
        Ok(())
    }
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
        let (mut candidates, mut addresses) = (Vec::new(), BTreeSet::new());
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
            letter.open = !resolved.get(&address).is_some_and(|how| ways.contains(how));
            closed += u64::from(!letter.open);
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
        let (read, replay) = (RunId::generate(), RunId::generate());
        assert!(is_open(None, &letter(read, "3/17", "schema")).unwrap());
        assert!(!is_open(Some(&replay), &letter(read, "3/17", "schema")).unwrap());
        assert!(
            is_open(Some(&replay), &letter(replay, "3/17", "schema")).unwrap(),
            "it was rejected again"
        );
    }

    #[test]
    fn replay_skips_closed_and_truncated_records_and_counts_each_once() {
        let (read, replay) = (RunId::generate(), RunId::generate());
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
        let mut checks = LastReplays { by_shard: [(ShardId(3), last)].into() };
        let dir = tempfile::tempdir().unwrap();
        let store = std::sync::Arc::new(
            lakewright_storage::catalog::CatalogStore::open(dir.path(), 1 << 20).unwrap().0,
        );
        let proposer =
            lakewright_storage::catalog::LocalProposer::new(std::sync::Arc::clone(&store));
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
