//! Restores the catalog into a scratch directory and compares it with the live one.

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use lakewright_api::admin::BackupVerification;
use lakewright_catalog::CACHE_BYTES;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::Alert;
use lakewright_proto::{Advise as _, Error, ErrorCode, Step, boxed};
use lakewright_storage::damage::{Fault, suspect};

use super::journal::checksum_at;
use super::survivor::Scratch;
use super::{Backups, archive, inventory, message, segment};

/// The delay before the first verification, so that frequent restarts do not prevent it.
const FIRST: Duration = Duration::from_secs(5_400);
/// The bytes of table files that a verification reads by default.
const READ_BYTES: u64 = 256 << 20;
/// The number of missing and damaged objects that a result names.
const MAX_NAMED: usize = 20;

impl Backups {
    /// Checks that the lake restores the live catalog, and raises an alert if not. The scratch
    /// directory is created in `data`. Unless `read_all` is set, only the newest objects are read.
    #[boxed]
    pub async fn verify(&self, data: &Path, read_all: bool) -> Result<BackupVerification, Error> {
        let _one_at_a_time = self.verifying.try_lock().map_err(|_| {
            Error::new(ErrorCode::Conflict, "this node is already verifying its backups")
        })?;
        let services = &self.services;
        services.check_store().await?;
        let mut result = self.compare(data).await?;
        if !result.differences.is_empty() {
            // A newer backup may have replaced this one meanwhile.
            result = self.compare(data).await?;
        }
        let budget = if read_all { u64::MAX } else { READ_BYTES };
        let inspection = inventory::inspect(&services.catalog, &services.store, budget).await?;
        result.unread_objects = inspection.unread;
        for (number, (path, fault)) in inspection.faults.iter().enumerate() {
            suspect(path);
            let text = match fault {
                Fault::Missing => {
                    result.missing_objects += 1;
                    format!("{path} is missing from the lake")
                }
                Fault::Damaged(why) => {
                    result.damaged_objects += 1;
                    format!("{path} is damaged: {why}")
                }
            };
            result.differences.extend((number < MAX_NAMED).then_some(text));
        }
        if let Some(first) = result.differences.first() {
            let text = format!("a restore would differ from the live cluster: {first}")
                .advise("; see `{}`", [Step::VerifyBackup]);
            let alert =
                Alert::new(services.cluster.system_tenant, "backup_differs", "catalog", text);
            services.catalog.propose("node", Command::RaiseAlert(alert)).await?;
        }
        Ok(result)
    }

    async fn compare(&self, data: &Path) -> Result<BackupVerification, Error> {
        let store = &self.services.store;
        let incarnation = self.services.cluster.incarnation;
        let backup = self.list().await?.backups.into_iter().find(|b| b.incarnation == incarnation);
        let mut result =
            BackupVerification { backup: backup.as_ref().map(message), ..Default::default() };
        let differs = |result, why: &str| {
            let differences = vec![why.advise("; run `{}`", [Step::CreateBackup]).text];
            Ok(BackupVerification { differences, ..result })
        };
        let Some(backup) = backup else { return differs(result, "the lake has no valid backup") };
        let live = self.services.catalog.store().tail.entries();
        let until = live.last().map_or(0, |entry| entry.index);
        let acknowledged = self.journal.stored.load(Ordering::Relaxed).min(until);

        let scratch = Scratch::next_to(&data.join("verify"))?;
        let copy = scratch.0.join("backup");
        let directory = scratch.0.join("catalog");
        let loaded = async {
            if let Some(damage) = archive::fetch(store, &backup, &copy).await? {
                return Err(damage);
            }
            archive::load(copy.clone(), directory, CACHE_BYTES).await
        };
        let state = match loaded.await {
            Err(e) if matches!(e.code, ErrorCode::DataLoss | ErrorCode::NotFound) => {
                return differs(result, &format!("backup {} is damaged: {}", backup.id, e.message));
            }
            state => state?,
        };
        let replayed =
            segment::replay(store, &state, incarnation, backup.log_index, until, None).await?;
        let (time, version) = state.clock()?;
        result.version = version;
        result.catalog_time = Some(lakewright_api::time(time));
        match (replayed.gap, checksum_at(&live, replayed.index)) {
            (Some(gap), _) => differs(result, &gap),
            _ if replayed.index < acknowledged => {
                differs(result, &format!("the journal lacks the changes after version {version}"))
            }
            (_, Some(sum)) if sum == state.digest().sum => Ok(result),
            (_, Some(_)) => differs(result, &format!("the catalogs differ at version {version}")),
            (_, None) => {
                let why =
                    format!("this node has no checksum of version {version}; retry on the leader");
                Err(Error::new(ErrorCode::Unavailable, why))
            }
        }
    }

    /// Verifies at an interval whenever this node is the leader, until shutdown.
    #[boxed]
    pub async fn keep_verifying(self: Arc<Self>, every: Duration, data: PathBuf) {
        let work = async {
            let mut wait = FIRST.min(every);
            while !every.is_zero() {
                tokio::time::sleep(wait).await;
                wait = FIRST.min(every);
                if self.raft.leads() {
                    match Box::pin(self.verify_and_renew(&data)).await {
                        Ok(()) => wait = every,
                        Err(e) => {
                            tracing::warn!(error = %e, "failed to verify the backups; will retry")
                        }
                    }
                }
            }
        };
        self.services.stop_fetching.run_until_cancelled(work).await;
    }

    /// A new backup makes a damaged backup or journal harmless.
    async fn verify_and_renew(&self, data: &Path) -> Result<(), Error> {
        if !self.verify(data, false).await?.differences.is_empty() {
            self.create().await?;
        }
        Ok(())
    }
}
