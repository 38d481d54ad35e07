//! Extends a dismissal to later deliveries of the same record.

use std::collections::{BTreeSet, HashMap};

use lakewright_actors::reprocess::replay::MAX_ADDRESSES;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Dismissals;
use lakewright_catalog::records::Tenant;
use lakewright_proto::{Error, RecordAddress};
use sha2::{Digest as _, Sha256};

use super::{COMPARED, DeadLetterHandler, PLAIN, of_addresses};
use crate::ingestion::open_letters::{DISMISSED, History, close};

/// The number of runs whose dismissals apply to later deliveries.
const MAX_RUNS: usize = 1_000;

/// Returns the query for dead letters with their hashes, which are stored only for oversize records.
fn hashed(condition: &str) -> String {
    let hash = "coalesce(payload_sha256, encode(sha256(payload), 'hex')) AS payload_sha256";
    format!(
        "SELECT {} FROM system.dead_letters WHERE {condition} ORDER BY address_shard DESC, \
         address_offset DESC LIMIT {MAX_ADDRESSES}",
        PLAIN.replace("payload_sha256", hash)
    )
}

/// Identifies a record by its size, its source, the cause of its rejection and any hash.
fn fingerprint(letter: &pb::DeadLetter, hash: &str) -> [u8; 32] {
    let pb::DeadLetter { connector_id, entity, reason, rule, payload_bytes, .. } = letter;
    let file = letter.location.rsplit_once('@').map_or("", |(file, _)| file);
    // The name of an upload starts with 16 digits that depend on its content.
    let file = file
        .split_once('-')
        .filter(|(tag, _)| tag.len() == 16 && hex::decode(tag).is_ok())
        .map_or(file, |(_, name)| name);
    Sha256::digest(format!("{connector_id} {entity} {reason} {rule} {payload_bytes} {hash} {file}"))
        .into()
}

impl DeadLetterHandler {
    /// Closes the dead letters that were replayed, withdrawn or dismissed.
    pub(super) async fn mark_letters(
        &self,
        tenant: &Tenant,
        history: &mut History,
        letters: &mut [pb::DeadLetter],
    ) -> Result<(), Error> {
        history.mark(&self.base.services().catalog, tenant.id, letters)?;
        if history.dismissed.is_none() && letters.iter().any(|letter| letter.open) {
            history.dismissed = Some(Box::pin(self.dismissed_records(tenant, history)).await?);
        }
        let Some(dismissed) = history.dismissed.as_ref().filter(|all| !all.is_empty()) else {
            return Ok(());
        };
        let follows = |letter: &pb::DeadLetter, hash: &str| {
            let both = dismissed
                .get(&fingerprint(letter, hash))
                .zip(letter.address.parse::<RecordAddress>().ok());
            both.is_some_and(|(first, address)| *first < address)
        };
        // Only these are worth reading their payloads.
        let alike: Vec<usize> = (0..letters.len())
            .filter(|at| letters[*at].open && follows(&letters[*at], ""))
            .collect();
        for chunk in alike.chunks(COMPARED) {
            let addresses: Vec<String> =
                chunk.iter().map(|at| letters[*at].address.clone()).collect();
            let sql = hashed(&of_addresses(&addresses)?.unwrap_or_default());
            let redelivered = Box::pin(self.selected_letters(tenant, &sql)).await?;
            let hashes: HashMap<String, String> =
                redelivered.into_iter().map(|of| (of.address, of.payload_sha256)).collect();
            for at in chunk {
                if hashes
                    .get(&letters[*at].address)
                    .is_some_and(|hash| follows(&letters[*at], hash))
                {
                    close(&mut letters[*at], DISMISSED);
                }
            }
        }
        Ok(())
    }

    async fn dismissed_records(
        &self,
        tenant: &Tenant,
        history: &mut History,
    ) -> Result<HashMap<[u8; 32], RecordAddress>, Error> {
        let catalog = &self.base.services().catalog;
        let mut first = HashMap::new();
        let all = catalog.view().scan::<Dismissals>(&tenant.id)?;
        let runs: BTreeSet<String> = all.iter().map(|(_, of)| format!("'{}'", of.run)).collect();
        if runs.is_empty() {
            return Ok(first);
        }
        let runs = Vec::from_iter(runs.into_iter().rev().take(MAX_RUNS)).join(", ");
        let sql = hashed(&format!("ingestion_run_id IN ({runs})"));
        let mut letters = self.selected_letters(tenant, &sql).await?;
        history.mark(catalog, tenant.id, &mut letters)?;
        for letter in letters.iter().filter(|letter| letter.closed_as == DISMISSED) {
            for hash in ["", letter.payload_sha256.as_str()] {
                first.insert(fingerprint(letter, hash), letter.address.parse()?);
            }
        }
        Ok(first)
    }
}
