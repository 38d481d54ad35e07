//! Ends the streaming runs of a tenant that has reached the storage limit of its plan. The catalog
//! refuses new runs, but these would never end.

use std::sync::Arc;
use std::time::Duration;

use lakewright_actors::services::Services;
use lakewright_actors::services::jobs::{Cadence, TenantJob};
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::OpenRuns;
use lakewright_catalog::reads::usage::{limits, storage_bytes};
use lakewright_catalog::records::{RunMode, RunStatus};
use lakewright_catalog::{Read as _, Rejection};
use lakewright_proto::{Error, TenantId, boxed};

/// Enforces the storage limit after a tenant's tables have changed.
pub struct StorageLimitJob(pub Arc<Services>);

impl StorageLimitJob {
    fn commands(&self, tenant: TenantId) -> Result<Vec<Command>, Error> {
        let view = self.0.catalog.view();
        let mut commands = Vec::new();
        let limit = limits(&view, tenant)?.max_storage_bytes.unwrap_or(u64::MAX);
        if storage_bytes(&view, tenant)? < limit {
            return Ok(commands);
        }
        for (_, run) in view.scan::<OpenRuns>(&tenant)? {
            if view.run(tenant, run)?.is_some_and(|run| run.mode == RunMode::Streaming) {
                let error = Some(Rejection::PlanLimit.error(&[&limit, &"bytes"]).into());
                commands.push(Command::FinishRun {
                    tenant,
                    run,
                    status: RunStatus::Failed,
                    error,
                    breaks: false,
                    read_by: None,
                });
            }
        }
        Ok(commands)
    }
}

impl TenantJob for StorageLimitJob {
    type State = ();

    fn name(&self) -> &'static str {
        "storage_limit"
    }

    fn cadence(&self) -> Cadence {
        Cadence {
            start_after: Duration::ZERO,
            min_interval: Duration::from_secs(5),
            max_tenants: 2,
        }
    }

    fn applies(&self, tenant: TenantId) -> Result<bool, Error> {
        Ok(limits(&self.0.catalog.view(), tenant)?.max_storage_bytes.is_some())
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, _: &mut ()) -> Result<Option<i64>, Error> {
        for command in self.commands(tenant)? {
            self.0.catalog.propose("node", command).await?;
        }
        Ok(None)
    }
}
