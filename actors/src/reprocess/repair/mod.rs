//! Repairs missing and damaged objects.
//!
//! The **scrub** reads the whole lake at a limited rate. A **suspect** is an object that could not
//! be read intact. If a second read confirms that, the catalog records it as **damage**.
//!
//! Reads and the scrub name suspects. [`report`] reads a suspect again and records it in the catalog,
//! which outdates the mart, index or Iceberg table that used it, so that its own job replaces it.
//! [`silver`] reproduces Silver tables, and [`review`] ends the records.

pub mod implied;
mod locate;
mod review;
mod silver;

use std::sync::Arc;
use std::sync::atomic::Ordering;

use futures::FutureExt as _;
use lakewright_catalog::command::{Command, DamageCommand};
use lakewright_catalog::keyspace::Damages;
use lakewright_catalog::records::{Contents, Damage, Table};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Advise as _, Error, ErrorCode, Step, TableId, TenantId, boxed};
use lakewright_storage::damage::{Fault, ObjectKind, next_suspects};

use self::locate::{Located, locate};
pub(crate) use self::review::review_sources;
pub(crate) use self::silver::objects;
use crate::services::Services;

/// The attempts after which an object counts as lost.
const MAX_ATTEMPTS: u32 = 5;
/// The objects that a status names.
const MAX_SHOWN: usize = 5;
/// How often an operation is repeated because it has found more damage.
const MAX_RETRIES: u32 = 16;

async fn propose(services: &Services, command: DamageCommand) -> Result<(), Error> {
    Box::pin(services.catalog.propose("node", Command::Damage(command))).await?;
    Ok(())
}

/// Confirms suspects and runs repairs until shutdown.
#[boxed]
pub async fn watch(services: Arc<Services>) {
    let confirm = async {
        loop {
            let _turn = services.rebuilds.suspects.turn.lock().await;
            tokio::select! {
                suspects = next_suspects() => report_suspects(&services, suspects).await,
                () = services.rebuilds.suspects.wanted.notified() => {}
            }
        }
    };
    tokio::select! {
        () = services.stop_fetching.cancelled() => {}
        () = confirm => {}
        () = silver::watch(&services) => {}
        () = review::watch(&services) => {}
    }
}

async fn report_suspects(services: &Services, suspects: Vec<String>) {
    for path in suspects {
        // Their writers also read objects that have expired, and replace lost ones themselves.
        let kind = ObjectKind::of(&path);
        if kind.is_some_and(|kind| locate::is_iceberg(kind) || kind == ObjectKind::Lance) {
            continue;
        }
        if let Err(e) = report(services, &path).await {
            tracing::info!(path, error = %e, "cannot check an object for damage");
        }
    }
}

/// Reads an object again, and records it if it is in use and missing or damaged. Returns whether it
/// is. An outage of the store is an error.
#[boxed]
pub async fn report(services: &Services, path: &str) -> Result<bool, Error> {
    let Some(object) = locate(services, path).await? else { return Ok(false) };
    if services.catalog.view().get::<Damages>(&object.damage.key())?.is_some() {
        return Ok(true);
    }
    let Some(fault) = object.fault(services).await? else { return Ok(false) };
    // A store that is unmounted or belongs to another cluster lacks objects that are not lost.
    services.check_store().await?;
    // The object may have been replaced and deleted meanwhile.
    let Some(Located { mut damage, .. }) = locate(services, path).await? else { return Ok(false) };
    damage.fault = match fault {
        Fault::Missing => "is missing".to_owned(),
        Fault::Damaged(why) => format!("is damaged ({why})"),
    };
    tracing::warn!(path, fault = damage.fault, "found a damaged object");
    if matches!(ObjectKind::of(path), Some(ObjectKind::Lance | ObjectKind::Checksums)) {
        // A dataset with a missing file is exported again, and checksums are optional.
        services.store.delete(path).await?;
        damage.loss = None;
    }
    propose(services, DamageCommand::Record(Box::new(damage))).await?;
    services.rebuilds.suspects.confirmed.fetch_add(1, Ordering::Relaxed);
    Ok(true)
}

/// Reads all objects of a Silver table and records the damaged ones.
#[boxed]
pub async fn examine(services: &Services, table: TableId) -> Result<(), Error> {
    let state = services.catalog.view().bucket_state(table, 0)?;
    for (path, _) in silver::objects(&state) {
        report(services, &path).await?;
    }
    Ok(())
}

/// Repeats the repair of a Silver table that has lost objects.
#[boxed]
pub async fn reopen(
    services: &Services,
    principal: &str,
    table: &Table,
    accepts_loss: bool,
) -> Result<(), Error> {
    let damaged = services.catalog.view().damage_to(table)?;
    if damaged.iter().any(|damage| damage.contents == Contents::Silver) {
        let step = DamageCommand::Reopen { tenant: table.tenant_id, table: table.id, accepts_loss };
        services.catalog.propose(principal, Command::Damage(step)).await?;
    }
    Ok(())
}

/// Stops reporting the objects that are recorded as lost, except Silver files.
#[boxed]
pub async fn accept_losses(services: &Services, principal: &str) -> Result<(), Error> {
    let all = services.catalog.view().all::<Damages>()?;
    for (key, damage) in all {
        if damage.loss.is_some() && !damage.is_accepted && damage.contents != Contents::Silver {
            services
                .catalog
                .propose(principal, Command::Damage(DamageCommand::Accept(key)))
                .await?;
        }
    }
    Ok(())
}

/// Describes the damage that affects a tenant, or all of it.
pub fn problems(services: &Services, tenant: Option<TenantId>) -> Result<Vec<String>, Error> {
    let view = services.catalog.view();
    let mut all = match tenant {
        Some(tenant) => view.damage_for(tenant)?,
        None => view.all::<Damages>()?.into_iter().map(|(_, damage)| damage).collect(),
    };
    all.retain(|damage| !damage.is_accepted_loss());
    let more = (all.len() > MAX_SHOWN)
        .then(|| format!("{} objects are damaged in all; see system.damaged_objects", all.len()));
    Ok(all.iter().take(MAX_SHOWN).map(Damage::describe).chain(more).collect())
}

/// Fails if a table cannot merge, because even the index of its remaining rows could not be derived.
pub fn require_index(view: &View<'_>, table: &Table) -> Result<(), Error> {
    if !view.damage_to(table)?.iter().any(|of| of.is_lost_silver() && of.is_index()) {
        return Ok(());
    }
    let why = format!(
        "table {0} has lost its key index and rows; put back the files in system.damaged_objects",
        table.name
    )
    .advise(", or run `{}`", [Step::AcceptLoss.on(format_args!("silver.{}", table.name))]);
    Err(Error::new(ErrorCode::DataLoss, why))
}

/// Returns whether a tenant is known to lack objects that cannot be derived.
pub(crate) fn has_losses(services: &Services, tenant: TenantId) -> Result<bool, Error> {
    Ok(services.catalog.view().damage_for(tenant)?.iter().any(|damage| damage.loss.is_some()))
}

/// Repeats an operation that has failed because it was the first to read a damaged object.
pub struct Retry<'a> {
    services: &'a Services,
    confirmed: u64,
    retries: u32,
}

impl<'a> Retry<'a> {
    /// Starts before the first attempt.
    pub fn new(services: &'a Services) -> Self {
        let confirmed = services.rebuilds.suspects.confirmed.load(Ordering::Relaxed);
        Self { services, confirmed, retries: 0 }
    }

    /// Returns whether this node has recorded damage since the last call.
    #[boxed]
    pub(crate) async fn has_found_damage(&mut self) -> bool {
        let suspects = &self.services.rebuilds.suspects;
        let (_turn, ()) =
            futures::join!(suspects.turn.lock(), async { suspects.wanted.notify_one() });
        report_suspects(self.services, next_suspects().now_or_never().unwrap_or_default()).await;
        let confirmed = suspects.confirmed.load(Ordering::Relaxed);
        std::mem::replace(&mut self.confirmed, confirmed) != confirmed
    }

    /// Returns whether to repeat a failed attempt, once the tenant's tables are repaired.
    #[boxed]
    pub async fn is_due(&mut self, tenant: TenantId) -> bool {
        self.retries += 1;
        let services = self.services;
        let repaired = services.wait_for(|view| {
            Ok((!view.damage_for(tenant)?.iter().any(Damage::is_repairing_silver)).then_some(()))
        });
        self.retries <= MAX_RETRIES && self.has_found_damage().await && repaired.await.is_ok()
    }
}
