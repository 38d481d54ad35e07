//! Clears the records of objects that are replaced or intact again, and repeats overdue repairs.

use std::collections::HashMap;
use std::time::Duration;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::DamageCommand;
use lakewright_catalog::keyspace::{Damages, DeletedTables, TableIds};
use lakewright_catalog::reads::lake::damage::publication_of;
use lakewright_catalog::records::{Contents, Damage};
use lakewright_proto::{Error, TenantId, boxed};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::retry::Backoff;
use object_store::ObjectMeta;
use tokio::time::Instant;

use super::locate::locate;
use super::{MAX_ATTEMPTS, propose};
use crate::services::Services;

/// The pause after each record, which bounds the requests to the store.
const PAUSE: Duration = Duration::from_millis(100);
const INTERVAL: Duration = Duration::from_secs(1);
/// The intervals at which the store is asked whether an object has been put back.
const PROBES: Backoff = Backoff::new(INTERVAL, Duration::from_secs(60));
/// The times after its discovery by which each attempt must have replaced an object.
const DEADLINES: Backoff = Backoff::new(Duration::from_secs(300), Duration::from_secs(4_800));

/// What the store has answered about a damaged object.
#[derive(Default)]
struct Probe {
    /// Its last listing, or `None` inside if it was missing.
    seen: Option<Option<ObjectMeta>>,
    count: u32,
    next: Option<Instant>,
}

/// Reviews the records of the tenants whose home this node is.
#[boxed]
pub(super) async fn watch(services: &Services) {
    let mut probes: HashMap<String, Probe> = HashMap::new();
    loop {
        let any = services
            .wait_for(|view| Ok(Some(view.all::<Damages>()?).filter(|all| !all.is_empty())));
        let all = any.await.unwrap_or_default();
        let mut earlier_probes = std::mem::take(&mut probes);
        for (_, damage) in all {
            if !services.is_home(damage.tenant) {
                continue;
            }
            let mut probe = earlier_probes.remove(&damage.path).unwrap_or_default();
            if let Err(e) = review(services, &damage, &mut probe).await {
                tracing::debug!(path = damage.path, error = %e, "cannot review a damaged object");
            }
            probes.insert(damage.path, probe);
            tokio::time::sleep(PAUSE).await;
        }
        tokio::time::sleep(INTERVAL).await;
    }
}

/// Notices the objects that have been put back, before a rebuild does without them.
#[boxed]
pub(crate) async fn review_sources(services: &Services, tenant: TenantId) -> Result<(), Error> {
    let all = services.catalog.view().damage_for(tenant)?;
    for damage in all {
        if matches!(
            damage.contents,
            Contents::Records(_) | Contents::FileList | Contents::Archive(_)
        ) {
            review(services, &damage, &mut Probe::default()).await?;
        }
    }
    Ok(())
}

async fn review(services: &Services, damage: &Damage, probe: &mut Probe) -> Result<(), Error> {
    let key = damage.key();
    let mut loss = None;
    let is_resolved = if damage.contents == Contents::Publication {
        // Recording the damage withdrew the table.
        let of_path = publication_of(&services.catalog.view(), damage.tenant, &damage.path)?;
        of_path.is_none_or(|publication| publication.announced.is_some())
    } else if let Some(object) = locate(services, &damage.path).await? {
        // The current day of a mart becomes history at midnight.
        loss.clone_from(&object.damage.loss);
        let mut is_intact = false;
        let is_in_repair = damage.is_unindexed && damage.loss.is_none();
        if !is_in_repair && probe.next.is_none_or(|next| next <= Instant::now()) {
            probe.next = Some(Instant::now() + PROBES.delay(probe.count));
            probe.count = probe.count.saturating_add(1);
            let seen = Some(services.store.head(&damage.path).await.ok());
            // Whatever implied a missing object may have ended.
            is_intact = (seen != probe.seen || seen == Some(None))
                && object.fault(services).await?.is_none();
            probe.seen = seen;
        }
        is_intact
    } else {
        true
    };
    let is_overdue = matches!(damage.contents, Contents::Build | Contents::Publication)
        && cluster_us() > damage.found_at + DEADLINES.delay_us(damage.failures)
        && services.outages.check().is_ok();
    let has_table = services.catalog.view().get::<TableIds>(&damage.table)?.is_some();
    let deleted = services.catalog.view().get::<DeletedTables>(&(damage.tenant, damage.table))?;
    let command = match loss {
        // The table can be brought back.
        _ if damage.is_unindexed && deleted.is_some() => return Ok(()),
        // Its keys may have been loaded again, so only a repair can make its rows readable.
        _ if is_resolved && damage.is_unindexed && has_table => DamageCommand::Reopen {
            tenant: damage.tenant,
            table: damage.table,
            accepts_loss: damage.is_accepted,
        },
        _ if is_resolved => {
            *probe = Probe::default();
            DamageCommand::Clear(key)
        }
        _ if damage.loss.is_some() => return Ok(()),
        Some(why) => DamageCommand::Lose(key, why),
        None if !is_overdue => return Ok(()),
        None if damage.failures + 1 < MAX_ATTEMPTS => DamageCommand::Repeat(key),
        None => DamageCommand::Lose(
            key,
            format!(
                "{MAX_ATTEMPTS} attempts have not replaced it; see the other alerts of its table"
            ),
        ),
    };
    propose(services, command).await
}
