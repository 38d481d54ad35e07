//! Gives the erasure job access to publishing and backups.

use std::sync::Arc;
use std::time::Duration;

use lakewright_actors::services::Services;
use lakewright_erasure::job::{Host, KeptBackup};
use lakewright_proto::{Error, TenantId, boxed};
use lakewright_publish::tables::Publisher;
use lakewright_server::backup::Backups;
use lakewright_storage::clock::now_us;

pub(super) struct ErasureHost {
    pub services: Arc<Services>,
    pub publisher: Arc<Publisher>,
    pub backups: Arc<Backups>,
    pub backup_every: Duration,
    pub backups_kept: u64,
}

impl Host for ErasureHost {
    #[boxed]
    async fn republish(&self, tenant: TenantId) -> Result<(), Error> {
        Box::pin(self.publisher.purge(tenant)).await?;
        Box::pin(lakewright_publish::vectors::purge(&self.services, tenant)).await.map(drop)
    }

    #[boxed]
    async fn back_up(&self) -> Result<(), Error> {
        self.backups.create_extra(self.backup_every).await
    }

    #[boxed]
    async fn backups(&self) -> Result<Vec<KeptBackup>, Error> {
        let all = self.backups.list().await?.backups;
        let held_until =
            self.services.catalog.view().cluster()?.and_then(|cluster| cluster.held_until);
        let every = i64::try_from(self.backup_every.as_micros()).unwrap_or(i64::MAX);
        let kept = all.into_iter().zip(0u64..).map(|(backup, newer)| {
            let rounds = i64::try_from(self.backups_kept.saturating_sub(newer)).unwrap_or(i64::MAX);
            let displaced = now_us().saturating_add(every.saturating_mul(rounds.max(1)));
            KeptBackup {
                id: backup.id.to_string(),
                version: backup.version,
                created_at: backup.created_at,
                expires_at: (every > 0)
                    .then(|| displaced.max(held_until.unwrap_or(0).saturating_add(every))),
            }
        });
        Ok(kept.collect())
    }
}
