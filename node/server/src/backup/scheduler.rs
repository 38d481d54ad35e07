//! Online backups, on request or scheduled by the leader.

use std::fs::File;
use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};
use std::time::Duration;

use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, IndexCommand};
use lakewright_catalog::keyspace::{BackupPins, Conditions, Tenants};
use lakewright_catalog::records::{Alert, BACKUP_NEW, BACKUP_OLD};
use lakewright_proto::{Error, FileId, boxed};
use lakewright_raft::RaftStatus;
use lakewright_storage::clock::now_us;
use tokio::sync::Mutex;

use super::archive::{self, Listing};
use super::record::Backup;
use crate::platform::metric_names::{CATALOG_BACKUP, CATALOG_BACKUP_FAILURES};

/// Timeout for a catalog snapshot, which normally takes seconds.
const SNAPSHOT_TIMEOUT: Duration = Duration::from_secs(120);
/// Timeout for pinning index runs, which needs a quorum.
const PIN_TIMEOUT: Duration = Duration::from_secs(10);
/// Delay before the first backup, to avoid competing with startup.
const FIRST: Duration = Duration::from_secs(60);
/// Interval between retries and leadership checks.
const RETRY_INTERVAL: Duration = Duration::from_secs(60);
/// A catalog version that precedes all index runs, so that a pin on it keeps none.
const NO_RUNS: u64 = 0;

/// Writes backups of the catalog to the object store.
pub struct Backups {
    pub(super) services: Arc<Services>,
    pub(super) journal: super::journal::Progress,
    pub(super) verifying: Mutex<()>,
    pub(super) raft: RaftStatus,
    kept: usize,
    writing: Mutex<()>,
    /// Time of the newest known backup in microseconds since the Unix epoch, or 0 if unknown.
    written_at: AtomicI64,
    /// The last backup that `create_extra` wrote.
    extra: Mutex<Option<FileId>>,
    /// Start time in microseconds since the Unix epoch.
    begun_at: i64,
}

impl Backups {
    /// Creates a backup service that retains `kept` backups.
    pub fn new(services: Arc<Services>, raft: RaftStatus, kept: u64) -> Self {
        Self {
            services,
            raft,
            kept: usize::try_from(kept).unwrap_or(usize::MAX),
            writing: Mutex::default(),
            verifying: Mutex::default(),
            journal: Default::default(),
            extra: Mutex::default(),
            written_at: AtomicI64::new(0),
            begun_at: now_us(),
        }
    }

    /// Returns a current catalog snapshot and its metadata.
    #[boxed]
    pub async fn copy(&self) -> Result<(File, Backup), Error> {
        let id = FileId::generate();
        self.pin_index(id, None).await;
        let (copy, at) = self.raft.copy_state(SNAPSHOT_TIMEOUT).await?;
        let (copy, backup) = archive::describe(copy, at, now_us()).await?;
        self.pin_index(id, Some(backup.version)).await;
        Ok((copy, Backup { id, ..backup }))
    }

    /// Keeps a backup's key index runs. A failure does not stop the backup, because a restore can
    /// rebuild the tables whose runs are missing.
    async fn pin_index(&self, backup: FileId, version: Option<u64>) {
        let command = Command::Index(IndexCommand::PinBackup(backup, version));
        let catalog = &self.services.catalog;
        let pinned = tokio::time::timeout(PIN_TIMEOUT, Box::pin(catalog.propose("node", command)));
        let error = match pinned.await {
            Ok(Ok(_)) => return,
            Ok(Err(e)) => e.to_string(),
            Err(e) => e.to_string(),
        };
        tracing::warn!(%backup, error, "failed to update the index pin of a backup");
    }

    /// Lets the replaced index runs of deleted backups be reclaimed.
    async fn unpin_index(&self, backups: &[FileId]) {
        for backup in backups {
            let pin = self.services.catalog.view().get::<BackupPins>(backup).ok().flatten();
            if pin.is_some_and(|pin| pin.version != NO_RUNS) {
                self.pin_index(*backup, Some(NO_RUNS)).await;
            }
        }
    }

    /// Writes a backup and prunes old ones. Nothing is pruned during a restore's deletion hold,
    /// since an older backup may still be needed.
    #[boxed]
    pub async fn create(&self) -> Result<Backup, Error> {
        // Ending a segment here lets it be deleted as soon as this backup is the oldest.
        if let Err(e) = self.services.catalog.persist().await {
            tracing::warn!(error = %e, "backing up the catalog although its journal is behind");
        }
        self.write().await
    }

    pub(super) async fn write(&self) -> Result<Backup, Error> {
        let _one_at_a_time = self.writing.lock().await;
        // A node that missed a restore must not write or delete backups.
        self.services.check_store().await?;
        let others = self.list().await?.backups;
        let (copy, mut backup) = self.copy().await?;
        backup.has_spares =
            self.kept <= 1 || others.iter().all(|other| other.incarnation != backup.incarnation);
        let backup = archive::write(&self.services.store, copy, backup).await?;
        self.services.check_store().await?;
        self.written_at.store(backup.created_at, Ordering::Relaxed);
        self.publish_age();
        let is_held = {
            let view = self.services.catalog.view();
            view.holds_objects(view.store().clock().map_err(Error::from)?.0).map_err(Error::from)?
        };
        if !is_held && let Err(e) = Box::pin(self.prune()).await {
            tracing::warn!(error = %e, "failed to delete old catalog backups; will retry after the next backup");
        }
        tracing::info!(backup = %backup.id, version = backup.version, bytes = backup.size, "the catalog was backed up");
        Ok(backup)
    }

    /// Deletes old backups, and what only they need.
    async fn prune(&self) -> Result<(), Error> {
        self.unpin_index(&archive::prune(&self.services.store, self.kept, now_us()).await?).await;
        let oldest = self.list().await?.backups.iter().map(|backup| backup.version).min();
        lakewright_catalog::archive::sweep(&self.services.catalog, oldest.unwrap_or(0)).await
    }

    /// Creates a backup that replaces the previous extra one if the gap stays below `every`, so
    /// that frequent extra backups do not displace the scheduled ones. Deletes the earlier
    /// journal, which can quote erased values.
    #[boxed]
    pub async fn create_extra(&self, every: Duration) -> Result<(), Error> {
        let mut extra = self.extra.lock().await;
        let before = self.list().await?.backups;
        let backup = self.create().await?;
        super::segment::prune(&self.services.store, &backup).await?;
        let previous = extra.replace(backup.id);
        if let [last, older, ..] = before.as_slice() {
            let is_close = every.is_zero() || !due_in(older.created_at, now_us(), every).is_zero();
            if previous == Some(last.id) && is_close {
                archive::delete(&self.services.store, last.id).await?;
                self.unpin_index(&[last.id]).await;
            }
        }
        Ok(())
    }

    /// Publishes the time of the newest backup as a metric.
    pub fn publish_age(&self) {
        let at = self.written_at.load(Ordering::Relaxed);
        if at > 0 {
            metrics::gauge!(CATALOG_BACKUP).set(at as f64 / 1e6);
        }
    }

    /// Lists the backups.
    #[boxed]
    pub async fn list(&self) -> Result<Listing, Error> {
        archive::list(&self.services.store).await
    }

    /// Writes scheduled backups whenever this node is the leader, until shutdown.
    #[boxed]
    pub async fn keep(self: Arc<Self>, every: Duration) {
        if every.is_zero() {
            return;
        }
        let mut wait = FIRST.min(every);
        loop {
            tokio::select! {
                () = tokio::time::sleep(wait) => {}
                () = self.services.stop_fetching.cancelled() => return,
            }
            wait = match self.create_if_due(every).await {
                Ok(next) => next,
                Err(e) => {
                    tracing::warn!(error = %e, "catalog backup failed; will retry");
                    metrics::counter!(CATALOG_BACKUP_FAILURES).increment(1);
                    self.alert_if_overdue(every, &e).await;
                    RETRY_INTERVAL.min(every)
                }
            };
        }
    }

    /// Returns the delay until the next check.
    async fn create_if_due(&self, every: Duration) -> Result<Duration, Error> {
        let leads = self.raft.leads();
        // A former leader keeps its backup age metric up to date.
        if !leads && self.written_at.load(Ordering::Relaxed) == 0 {
            return Ok(RETRY_INTERVAL.min(every));
        }
        let incarnation = self.services.cluster.incarnation;
        let last = self.list().await?.backups.into_iter().find(|b| b.incarnation == incarnation);
        if let Some(last) = &last {
            self.written_at.store(last.created_at, Ordering::Relaxed);
            self.publish_age();
        }
        if !leads {
            return Ok(RETRY_INTERVAL.min(every));
        }
        if let Some(last) = last {
            let wait = due_in(last.created_at, now_us(), self.interval(last.created_at, every)?);
            if !wait.is_zero() {
                return Ok(wait.min(every));
            }
        }
        let backup = self.create().await?;
        self.raise(BACKUP_NEW, "catalog backups have resumed".to_owned()).await;
        self.interval(backup.created_at, every)
    }

    /// Returns the backup interval. A new cluster changes quickly, so the interval starts short and
    /// doubles up to `every`.
    fn interval(&self, last: i64, every: Duration) -> Result<Duration, Error> {
        let view = self.services.catalog.view();
        let founded = view
            .get::<Tenants>(&self.services.cluster.system_tenant)
            .map_err(Error::from)?
            .map_or(0, |t| t.created_at);
        let age = Duration::from_micros(u64::try_from(last.saturating_sub(founded)).unwrap_or(0));
        Ok(age.max(FIRST).min(every))
    }

    /// Raises an alert if the newest backup is overdue.
    async fn alert_if_overdue(&self, every: Duration, why: &Error) {
        // Without a known backup, measure from this node's start.
        let last = match self.written_at.load(Ordering::Relaxed) {
            0 => self.begun_at,
            at => at,
        };
        let age = Duration::from_micros(u64::try_from(now_us().saturating_sub(last)).unwrap_or(0));
        if self.raft.leads() && age > every * 2 {
            let minutes = age.as_secs() / 60;
            self.raise(
                BACKUP_OLD,
                format!(
                    "the newest catalog backup is {minutes} minutes old and new backups are \
                     failing: {why}"
                ),
            )
            .await;
        }
    }

    /// Raises an alert only when the condition changes, even across leader changes.
    async fn raise(&self, kind: &str, message: String) {
        let alert = Alert::new(self.services.cluster.system_tenant, kind, "catalog", message);
        let condition = (alert.tenant, BACKUP_OLD.to_owned(), alert.subject.clone());
        let is_raised =
            self.services.catalog.view().get::<Conditions>(&condition).is_ok_and(|c| c.is_some());
        if is_raised == (kind == BACKUP_OLD) {
            return;
        }
        if let Err(e) = self.services.catalog.propose("node", Command::RaiseAlert(alert)).await {
            tracing::warn!(error = %Error::from(e), "failed to raise an alert");
        }
    }
}

/// Returns the time until the next backup, which is due at once if the last is far in the future.
fn due_in(last_us: i64, now_us: i64, every: Duration) -> Duration {
    let age = Duration::from_micros(now_us.abs_diff(last_us));
    every.saturating_sub(age)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_backup_is_due_an_interval_after_the_last() {
        let hour = Duration::from_secs(3_600);
        assert_eq!(due_in(0, 600_000_000, hour), Duration::from_secs(3_000));
        assert_eq!(due_in(0, 4_000_000_000, hour), Duration::ZERO);
        assert_eq!(due_in(4_000_000_000, 0, hour), Duration::ZERO);
    }
}
