//! Extends a dismissal to later deliveries of the same record.

use std::collections::{BTreeSet, HashMap};

use lakewright_actors::reprocess::replay::MAX_ADDRESSES;
use lakewright_api::admin as pb;
use lakewright_catalog::keyspace::Dismissals;
use lakewright_catalog::records::Tenant;
use lakewright_catalog::Read as _;
use lakewright_proto::{Error, RecordAddress};
use sha2::{Digest as _, Sha256};

use super::PLAIN;
use crate::ingestion::open_letters::{close, History, DISMISSED};
use crate::service::AdminService;

/// The number of runs whose dismissals apply to later deliveries.
const MAX_RUNS: usize = 1_000;

/// Identifies a record by its bytes, its source and the cause of its rejection.
fn fingerprint(letter: &pb::DeadLetter) -> [u8; 32] {
    let pb::DeadLetter { connector_id, entity, reason, rule, payload_sha256, .. } = letter;
    let file = letter.location.rsplit_once('@').map_or("", |(file, _)| file);
    // The name of an upload starts with 16 digits that depend on its content.
    let file = file
        .split_once('-')
        .filter(|(tag, _)| tag.len() == 16 && hex::decode(tag).is_ok())
        .map_or(file, |(_, name)| name);
    Sha256::digest(format!("{connector_id} {entity} {reason} {rule} {payload_sha256} {file}"))
        .into()
}

impl AdminService {
    /// Closes the dead letters that were replayed, withdrawn or dismissed.
    pub(super) async fn mark_letters(
        &self,
        tenant: &Tenant,
        history: &mut History,
        letters: &mut [pb::DeadLetter],
    ) -> Result<(), Error> {
        history.mark(&self.services().catalog, tenant.id, letters)?;
        if history.dismissed.is_none() && letters.iter().any(|letter| letter.open) {
            history.dismissed = Some(Box::pin(self.dismissed_records(tenant, history)).await?);
        }
        let Some(dismissed) = history.dismissed.as_ref().filter(|all| !all.is_empty()) else {
            return Ok(());
        };
        for letter in letters.iter_mut().filter(|letter| letter.open) {
            let address: RecordAddress = letter.address.parse()?;
            if dismissed.get(&fingerprint(letter)).is_some_and(|first| *first < address) {
                close(letter, DISMISSED);
            }
        }
        Ok(())
    }

    async fn dismissed_records(
        &self,
        tenant: &Tenant,
        history: &mut History,
    ) -> Result<HashMap<[u8; 32], RecordAddress>, Error> {
        let (catalog, mut first) = (&self.services().catalog, HashMap::new());
        let all = catalog.view().scan::<Dismissals>(&tenant.id)?;
        let runs: BTreeSet<String> = all.iter().map(|(_, of)| format!("'{}'", of.run)).collect();
        if runs.is_empty() {
            return Ok(first);
        }
        let sql = format!(
            "SELECT {PLAIN} FROM system.dead_letters WHERE ingestion_run_id IN ({}) AND \
             payload_sha256 <> '' ORDER BY address_shard DESC, address_offset DESC LIMIT \
             {MAX_ADDRESSES}",
            Vec::from_iter(runs.into_iter().rev().take(MAX_RUNS)).join(", ")
        );
        let mut letters = self.letters(tenant, &sql, false).await?;
        history.mark(catalog, tenant.id, &mut letters)?;
        for letter in letters.iter().filter(|letter| letter.closed_as == DISMISSED) {
            first.insert(fingerprint(letter), letter.address.parse()?);
        }
        Ok(first)
    }
}
