//! Stores, pins and deletes pack versions.

use lakewright_proto::{ErrorCode, Feature, Layer, TenantId};

use super::limits::{PACKS, decrement};
use super::table_definitions::ensure_table;
use crate::command::{Reply, TableSpec};
use crate::keyspace::{DeletedTables, PackPins, Packs, PastRates, Tables, Tenants, ViewVersions};
use crate::records::Pack;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

pub(super) fn put_pack(tx: &mut Tx<'_>, pack: &Pack) -> Result<Reply, ApplyError> {
    let mut stored = match tx.get::<Packs>(&pack.hash)? {
        Some(stored) if stored.is_derived && !pack.is_derived => {
            Pack { created_at: tx.now, is_derived: false, ..stored }
        }
        Some(stored) => stored,
        None => Pack { created_at: tx.now, tenants: Default::default(), ..pack.clone() },
    };
    // Identical content is stored once for all tenants.
    stored.tenants.extend(pack.tenants.iter().copied());
    tx.put::<Packs>(&pack.hash, &stored)?;
    Ok(Reply::Done)
}

pub(super) fn pin_pack(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    hash: &str,
    tables: &[TableSpec],
) -> Result<Reply, ApplyError> {
    tx.need::<Tenants>(&tenant, || "the tenant".into())?;
    let pack = tx.need::<Packs>(&hash.to_owned(), || format!("pack {hash}"))?;
    super::grants::keep_limits(tx, tenant, &pack, tables)?;
    super::grants::follow_pack(tx, tenant, &pack)?;
    let mut silver = Vec::new();
    // Create change tables first, because Silver tables reference them.
    for spec in tables.iter().filter(|s| s.changes.is_none()) {
        ensure_table(tx, tenant, spec, Some(hash))?;
    }
    for spec in tables.iter().filter(|s| s.changes.is_some()) {
        silver.push(ensure_table(tx, tenant, spec, Some(hash))?);
    }
    super::grants::adopt_masks(tx, tenant, &pack)?;
    keep_replaced_rates(tx, tenant, &pack)?;
    tx.put::<PackPins>(&(tenant, pack.name), &hash.to_owned())?;
    Ok(Reply::Tables(silver))
}

pub(super) fn replace_pack(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    old: &str,
    new: &Pack,
    tables: &[TableSpec],
) -> Result<Reply, ApplyError> {
    if tx.get::<PackPins>(&(tenant, new.name.clone()))?.as_deref() != Some(old) {
        let message = format!("pack {} was changed concurrently; try again", new.name);
        return refuse(ErrorCode::Conflict, message);
    }
    put_pack(tx, new)?;
    pin_pack(tx, tenant, &new.hash, tables)
}

/// Lets `known_at` read earlier rates, even after their pack version is deleted.
fn keep_replaced_rates(tx: &mut Tx<'_>, tenant: TenantId, new: &Pack) -> Result<(), ApplyError> {
    let pinned = tx.get::<PackPins>(&(tenant, new.name.clone()))?;
    let Some(hash) = pinned.filter(|hash| *hash != new.hash) else { return Ok(()) };
    if !tx.supports(Feature::PastRates)? {
        return Ok(());
    }
    let Some(old) = tx.get::<Packs>(&hash)? else { return Ok(()) };
    let [old_rates, new_rates] = [&old, new].map(|pack| {
        let files = pack.files.iter().map(|file| (file.path.clone(), file.content.clone()));
        lakewright_storage::pack::Pack::rates_in(&files.collect::<Vec<_>>())
    });
    let added = new_rates.keys().filter(|key| !old_rates.contains_key(*key));
    let replaced: Vec<_> = old_rates
        .keys()
        .chain(added)
        .filter(|key| old_rates.get(*key) != new_rates.get(*key))
        .map(|key| (key.0.clone(), key.1, old_rates.get(key).map(i128::to_string)))
        .collect();
    if !replaced.is_empty() {
        let key = (tenant, new.name.clone(), tx.now as u64);
        tx.put::<PastRates>(&key, &replaced)?;
    }
    Ok(())
}

/// Deletes a pack version for one tenant. The caller must check that no record depends on it.
pub(super) fn pack(tx: &mut Tx<'_>, tenant: TenantId, hash: &String) -> Result<(), ApplyError> {
    let mut pack = tx.need::<Packs>(hash, || format!("pack {hash}"))?;
    if !pack.tenants.remove(&tenant) {
        return refuse(ErrorCode::NotFound, format!("pack {hash} is none that the tenant loaded"));
    }
    // All tenants can use the system tenant's packs.
    let is_shared = tx.cluster()?.system_tenant == tenant;
    let pins = if is_shared { tx.all::<PackPins>()? } else { tx.scan::<PackPins>(&tenant)? };
    if pins.iter().any(|(_, pinned)| pinned == hash) {
        return refuse(
            ErrorCode::Conflict,
            format!("this version of {} is in use: pin another one first", pack.name),
        );
    }
    let tables =
        if is_shared { tx.all::<Tables>()? } else { tx.scan::<Tables>(&(tenant, Layer::Silver))? };
    if let Some((_, table)) = tables.iter().find(|(_, table)| table.pack.as_ref() == Some(hash)) {
        let which = if table.tenant_id == tenant {
            format!("table silver.{}", table.name)
        } else {
            "a table of another tenant".to_owned()
        };
        return refuse(
            ErrorCode::Conflict,
            format!("{which} is of this version of {}, and of no later one", pack.name),
        );
    }
    if pack.tenants.is_empty() {
        tx.remove::<Packs>(hash);
    } else {
        tx.put::<Packs>(hash, &pack)?;
    }
    Ok(decrement(tx, tenant, &PACKS, 1)?)
}

/// Versions retained per tenant. Each holds all views, so keeping all would take quadratic space.
const KEPT_VERSIONS: usize = 10;

/// Records a new version and deletes old ones, except those that built a table's current rows.
pub(super) fn retain_recent(
    tx: &mut Tx<'_>,
    tenant: TenantId,
    newest: &str,
) -> Result<(), ApplyError> {
    let mut versions = tx.get::<ViewVersions>(&tenant)?.unwrap_or_default();
    versions.retain(|hash| hash != newest);
    versions.push(newest.to_owned());
    let recent = versions.split_off(versions.len().saturating_sub(KEPT_VERSIONS));
    let marts = tx.scan::<Tables>(&(tenant, Layer::Gold))?;
    let deleted = tx.scan::<DeletedTables>(&tenant)?;
    let built =
        || marts.iter().map(|mart| &mart.1).chain(deleted.iter().map(|entry| &entry.1.table));
    let mut kept = Vec::new();
    for hash in versions {
        if built().any(|table| table.pack.as_ref() == Some(&hash)) {
            kept.push(hash);
        } else if let Err(e @ ApplyError::Failed(_)) = pack(tx, tenant, &hash) {
            // A refusal is ignored, because a user may have deleted the version already.
            return Err(e);
        }
    }
    kept.extend(recent);
    Ok(tx.put::<ViewVersions>(&tenant, &kept)?)
}
