//! Makes the built-in packs that a tenant has not edited follow the release.
//!
//! Pinning a built-in pack records its digest in the tenant. A later release replaces the pack if
//! the pinned version still has that digest. Versions before 2.0 recorded nothing, so their digests
//! are listed once.

use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt as _;
use lakewright_actors::services::jobs::after;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{TenantRules, Tenants};
use lakewright_catalog::records::{Release, Tenant};
use lakewright_proto::{Advise as _, Error, Step, TenantId};
use lakewright_query::LoadedPack;
use lakewright_server::packs::BUILTIN;
use lakewright_storage::clock::cluster_us;

use super::{MigrationHandler, alert, is_temporary};
use crate::data::packs::builtin::{is_noted, note};
use crate::data::packs::companion::builtin_files;
use crate::data::packs::settings::with_settings;

/// The digest of each built-in pack of each release before 2.0.
const RELEASED: &str = include_str!("released_packs.txt");
/// The setting of `aws-partner` that was off for the tenants of releases before 0.4.
const IMPLIED_STAGES: &str = "implied_stages";
/// The interval between attempts to replace a pack while no definition changes.
const RETRY_AFTER: Duration = Duration::from_secs(3_600);

/// An attempt that left an outdated pack pinned.
pub struct Attempt {
    /// The pinned versions and the revision of the access rules, which can be the obstacle.
    definitions: (Vec<String>, u64),
    retry_at: i64,
}

/// Returns whether a release before 2.0 had a pack built in.
pub(super) fn is_released(pack: &LoadedPack) -> bool {
    pack.has_builtin_name(BUILTIN) && RELEASED.contains(&pack.digest())
}

/// Records the unedited packs of the releases before 2.0, and reports the edited ones.
pub(super) async fn run(handler: &MigrationHandler, tenant: &Tenant) -> Result<(), Error> {
    for pack in handler.base.engine().packs(tenant.id)?.iter() {
        if is_released(pack) && !is_noted(tenant, pack) {
            note(&handler.base, tenant.id, pack).await?;
        }
        if pack.has_builtin_name(BUILTIN) && !pack.is_builtin(BUILTIN) && !is_released(pack) {
            let name = pack.pack.name();
            let message = format!(
                "pack {name} was edited, so it lacks the corrections of this release, and its totals \
                 are unknown while any of their sources lacks an exchange rate; move your edits to a pack of your own").advise(", and run `{}`", [Step::LoadPack.on(name)]);
            alert(handler, tenant.id, &format!("pack {name}"), message).await?;
        }
    }
    Ok(())
}

/// Returns whether a tenant has a built-in pack that is outdated or not yet recorded.
pub(super) fn is_due(handler: &MigrationHandler, tenant: TenantId) -> Result<bool, Error> {
    let Some(record) = handler.base.services().catalog.view().get::<Tenants>(&tenant)? else {
        return Ok(false);
    };
    let packs = handler.base.engine().packs(tenant)?;
    let mut builtin = packs.iter().filter(|pack| pack.has_builtin_name(BUILTIN));
    Ok(builtin.any(|pack| pack.is_builtin(BUILTIN) != is_noted(&record, pack)))
}

/// Replaces the outdated packs. Returns the time of the next attempt, if one of them stays.
pub(super) async fn follow(
    handler: &MigrationHandler,
    tenant: TenantId,
    last: &mut Option<Attempt>,
) -> Result<Option<i64>, Error> {
    let Some(record) = handler.base.services().catalog.view().get::<Tenants>(&tenant)? else {
        return Ok(None);
    };
    let mut outdated = Vec::new();
    for pack in handler.base.engine().packs(tenant)?.iter() {
        handler.packs.note_builtin(tenant, pack).await?;
        if pack.has_builtin_name(BUILTIN) && !pack.is_builtin(BUILTIN) && is_noted(&record, pack) {
            outdated.push(Arc::clone(pack));
        }
    }
    // Nodes of two versions would replace each other's packs. An upgraded node wakes this job.
    let members = handler.base.services().catalog.view().members()?;
    if outdated.is_empty() || members.windows(2).any(|pair| pair[0].version != pair[1].version) {
        return Ok(None);
    }
    let now = cluster_us();
    let current = definitions(handler, tenant)?;
    if let Some(same) =
        last.as_ref().filter(|attempt| attempt.definitions == current && now < attempt.retry_at)
    {
        return Ok(Some(same.retry_at));
    }
    // A pack can need the new version of one that it reads.
    outdated.sort_by_key(|pack| pack.pack.reads().len());
    let refused = replace_all(handler, &record, outdated).boxed().await?;
    for (pack, why) in &refused {
        let name = pack.pack.name();
        let message = format!(
            "pack {name} lacks the corrections of this release, because {why}\nChange what is \
             listed; the pack is then replaced automatically"
        );
        alert(handler, tenant, &format!("pack {name}"), message).await?;
    }
    let retry_at = after(now, RETRY_AFTER);
    *last = Some(Attempt { definitions: definitions(handler, tenant)?, retry_at });
    Ok((!refused.is_empty()).then_some(retry_at))
}

fn definitions(handler: &MigrationHandler, tenant: TenantId) -> Result<(Vec<String>, u64), Error> {
    let packs = handler.base.engine().packs(tenant)?;
    let rules = handler.base.services().catalog.view().get::<TenantRules>(&tenant)?;
    let hashes = packs.iter().map(|pack| pack.pack.hash().to_owned()).collect();
    Ok((hashes, rules.map_or(0, |rules| rules.revision)))
}

/// Replaces packs until none is left, or all that are left are refused. Returns those, with the reasons.
async fn replace_all(
    handler: &MigrationHandler,
    tenant: &Tenant,
    mut outdated: Vec<Arc<LoadedPack>>,
) -> Result<Vec<(Arc<LoadedPack>, String)>, Error> {
    loop {
        let mut refused = Vec::new();
        for pack in &outdated {
            match replace(handler, tenant, pack).boxed().await {
                Ok(()) => {}
                Err(e) if is_temporary(&e) => return Err(e),
                Err(e) => refused.push((Arc::clone(pack), e.message)),
            }
        }
        if refused.is_empty() || refused.len() == outdated.len() {
            return Ok(refused);
        }
        outdated = refused.into_iter().map(|(pack, _)| pack).collect();
    }
}

/// Pins this release's version of a pack, which inherits the rates and settings of the old one.
async fn replace(
    handler: &MigrationHandler,
    tenant: &Tenant,
    old: &LoadedPack,
) -> Result<(), Error> {
    let name = old.pack.name();
    let new = handler.packs.pack_or_files(tenant.id, name, builtin_files(name))?;
    let has_setting = |pack: &LoadedPack| {
        pack.pack.settings().list().any(|[setting, ..]| setting == IMPLIED_STAGES)
    };
    let mut settings = Vec::new();
    if tenant.compatibility < Some(Release::V0_4) && has_setting(&new) && !has_setting(old) {
        let value = false.to_string();
        settings.push(pb::PackSetting {
            name: IMPLIED_STAGES.to_owned(),
            value,
            ..Default::default()
        });
    }
    let files = with_settings(&new, &settings)?.unwrap_or_else(|| new.files.clone());
    handler.packs.replace_version(&"node".into(), tenant.id, old, files).await?;
    tracing::info!(tenant = tenant.slug, pack = name, "pinned this release's built-in pack");
    Ok(())
}
