//! Migrates what earlier releases stored, after an upgrade and after the restore of an older backup.
//!
//! A tenant's record says whether it has been migrated, so a restore brings back the need together
//! with the data. The steps start once every node has been upgraded. Until they end, the planner
//! rewrites stored SQL in memory through [`upgrade`], so it never runs with another meaning.
//!
//! Each step is a file with a function that proposes catalog commands and must be
//! idempotent: a node can be killed between any two commands, and two nodes can migrate the same
//! tenant at once. An error repeats all steps later, so a step raises an alert for whatever only a
//! user can repair.

mod builtin;
mod current_rows;
mod folders;
mod fragments;
mod join_keys;
mod mart_days;
mod metrics;
mod operands;
mod pack_files;
mod packs;
mod patterns;
mod policies;
mod quotients;
mod reading;
mod samples;
mod saved_queries;
mod stored;
mod syntax;
mod table_expressions;
mod tables;
#[cfg(test)]
mod tests;
mod text;
mod types;
mod undeleted;
mod views;

use std::sync::Arc;
use std::time::Duration;

use futures::{FutureExt as _, StreamExt as _};
use lakewright_actors::services::jobs::{Cadence, TenantJob};
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::{Alert, Tenant};
use lakewright_proto::{Error, ErrorCode, Feature, Message, TenantId, boxed};

use stored::Stored;

use crate::base::Base;
use crate::data::packs::PackHandler;
use crate::ingestion::alerts::AlertHandler;
pub use stored::POSTGRES_DIVISION;
pub use text::upgrade;

/// Alert kind: something that an earlier release stored needs a change by a user.
const UPGRADE_INCOMPLETE: &str = "upgrade_incomplete";
/// The time for which migrations can delay the start of a node.
const STARTUP_LIMIT: Duration = Duration::from_secs(30);
/// The number of tenants that a node migrates at once.
const MAX_TENANTS: usize = 4;

/// Runs the steps in order.
async fn run_steps(handler: &MigrationHandler, tenant: &Tenant) -> Result<(), Error> {
    folders::run(handler, tenant).boxed().await?;
    reading::run(handler, tenant).boxed().await?;
    tables::run(handler, tenant).boxed().await?;
    builtin::run(handler, tenant).boxed().await?;
    mart_days::run(handler, tenant).boxed().await?;
    packs::run(handler, tenant).boxed().await?;
    metrics::run(handler, tenant).boxed().await?;
    views::run(handler, tenant).boxed().await?;
    table_expressions::rewrite(handler, tenant, None).boxed().await?;
    policies::rewrite(handler, tenant, None).boxed().await?;
    saved_queries::run(handler, tenant).boxed().await?;
    current_rows::run(handler, tenant).boxed().await?;
    samples::run(handler, tenant).boxed().await?;
    Ok(())
}

/// Migrates a tenant, unless that has been done.
async fn migrate(handler: &MigrationHandler, tenant: TenantId) -> Result<(), Error> {
    let Some(record) = unmigrated(handler, tenant)? else { return Ok(()) };
    if let Err(e) = run_steps(handler, &record).boxed().await {
        if !is_temporary(&e) {
            let message = format!("the migration of this tenant fails, and is retried: {e}");
            alert(handler, tenant, "migration", &message).await?;
        }
        return Err(e);
    }
    let done = Command::NoteMigration(tenant, Feature::Version2.level());
    handler.base.services().catalog.propose("node", done).await?;
    tracing::info!(tenant = record.slug, "migrated the data of an earlier release");
    Ok(())
}

fn is_temporary(error: &Error) -> bool {
    matches!(error.code, ErrorCode::Conflict | ErrorCode::Unavailable | ErrorCode::UnknownOutcome)
}

/// Returns a tenant's record, if it exists and awaits its migration.
fn unmigrated(handler: &MigrationHandler, tenant: TenantId) -> Result<Option<Tenant>, Error> {
    let record = handler.base.services().catalog.view().get::<Tenants>(&tenant)?;
    Ok(record.filter(|record| !record.is_migrated()))
}

/// Fails if another node has finished the migration. A step calls it after reading definitions,
/// because a user may since have written them for this release.
fn require_unmigrated(handler: &MigrationHandler, tenant: TenantId) -> Result<(), Error> {
    match unmigrated(handler, tenant)? {
        Some(_) => Ok(()),
        None => Err(Error::new(ErrorCode::Conflict, "another node has migrated the tenant")),
    }
}

/// Raises an alert with the required change, unless the same one is open.
/// `subject` names the object, as in `view deals`.
async fn alert(
    handler: &MigrationHandler,
    tenant: TenantId,
    subject: &str,
    message: impl Into<Message>,
) -> Result<(), Error> {
    let alert = Alert::new(tenant, UPGRADE_INCOMPLETE, subject, message);
    let is_same = |open: &Alert| open.subject == subject && open.message == alert.message;
    if handler.alerts.unresolved(tenant, i64::MIN)?.iter().any(is_same) {
        return Ok(());
    }
    handler.base.services().catalog.propose("node", Command::RaiseAlert(alert)).await?;
    Ok(())
}

/// Migrates tenants on their home nodes, and then makes their built-in packs follow the release.
pub struct MigrationJob(pub Arc<MigrationHandler>);

impl MigrationJob {
    /// Migrates all tenants before the node serves. What fails or takes too long is left to the job.
    #[boxed]
    pub async fn run_at_startup(&self) -> Result<(), Error> {
        let tenants = self.0.base.services().catalog.tenants()?;
        let attempt = |tenant: TenantId| async move {
            if !self.applies(tenant).unwrap_or(false) {
                return;
            }
            if let Err(e) = self.run(tenant, &mut None).await {
                tracing::warn!(%tenant, error = %e, "cannot migrate a tenant; will retry");
            }
        };
        let all = futures::stream::iter(tenants).for_each_concurrent(MAX_TENANTS, attempt);
        if tokio::time::timeout(STARTUP_LIMIT, all).await.is_err() {
            tracing::warn!("the migration continues while the node serves");
        }
        Ok(())
    }
}

impl TenantJob for MigrationJob {
    type State = Option<builtin::Attempt>;

    fn name(&self) -> &'static str {
        "migrations"
    }

    fn cadence(&self) -> Cadence {
        Cadence {
            start_after: Duration::ZERO,
            min_interval: Duration::from_secs(1),
            max_tenants: MAX_TENANTS,
        }
    }

    fn applies(&self, tenant: TenantId) -> Result<bool, Error> {
        let has_work = unmigrated(&self.0, tenant)?.is_some() || builtin::is_due(&self.0, tenant)?;
        Ok(has_work && self.0.base.services().catalog.supports(Feature::Version2)?)
    }

    #[boxed]
    async fn run(&self, tenant: TenantId, last: &mut Self::State) -> Result<Option<i64>, Error> {
        migrate(&self.0, tenant).await?;
        builtin::follow(&self.0, tenant, last).boxed().await
    }
}

/// Rewrites what earlier releases stored.
#[derive(Clone)]
pub struct MigrationHandler {
    pub(crate) base: Arc<Base>,
    pub(crate) packs: Arc<PackHandler>,
    pub(crate) alerts: Arc<AlertHandler>,
}
