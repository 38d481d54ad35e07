//! Commits a tenant's views and table definitions, and retains versions of the pack that holds the views.

use lakewright_proto::{ErrorCode, Layer};

use super::packs::{self, retain_recent};
use super::view_builds::{check_build, yields_to_views};
use super::{erasures, gold, grants, limits, lineage, sql_records, undelete};
use crate::command::{Command, CommitGold, PinViews, Reply, TableBuild};
use crate::keyspace::{GoldBuilds, PackPins, Tables, ViewVersions};
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

pub(super) fn pin(tx: &mut Tx<'_>, c: &PinViews) -> Result<Reply, ApplyError> {
    super::isolation::check(tx, c.tenant, &c.unchanged)?;
    let name = c.pack.as_ref().map_or(PinViews::PACK, |pack| &pack.name);
    if tx.get::<PackPins>(&(c.tenant, name.to_owned()))? != c.replaces {
        return refuse(ErrorCode::Conflict, "the views were changed concurrently; try again");
    }
    sql_records::check(tx, c.tenant, c.records.as_deref())?;
    let rules = grants::brought_by(tx, c)?;
    if let Some(pack) = &c.pack {
        packs::put_pack(tx, pack)?;
        packs::pin_pack(tx, c.tenant, &pack.hash, &[])?;
    }
    grants::follow_commit(tx, c, rules)?;
    super::bookmark_renames::note_commit(tx, c)?;
    if let Some(records) = &c.records {
        sql_records::store(tx, c.tenant, records)?;
    }
    for name in &c.drops {
        if let Some(table) = tx.get::<Tables>(&(c.tenant, Layer::Gold, name.clone()))? {
            if let Some(definition) = c.deleted.get(name) {
                undelete::delete(tx, c.tenant, table.id, undelete::Definition::Sql(definition))?;
                continue;
            }
            match &table.pack {
                Some(hash) if yields_to_views(tx, hash)? => erasures::supersede_mart(tx, table)?,
                _ => erasures::begin_table(tx, c.tenant, table.id)?,
            }
        }
    }
    let pinned = c.pack.as_ref().map(|pack| &pack.hash).or(c.replaces.as_ref());
    let stored_versions = tx.get::<ViewVersions>(&c.tenant)?.unwrap_or_default();
    // This reads all Gold tables, which most changes of rows can skip.
    let adds = c.pack.is_some()
        || c.tables.iter().any(|table| !stored_versions.contains(&table.pack.hash));
    if let Some(pinned) = pinned.filter(|_| adds || !c.drops.is_empty()) {
        retain_recent(tx, c.tenant, pinned)?;
    }
    for TableBuild { pack, commit } in &c.tables {
        limits::admit(tx, &Command::PutPack(pack.clone()))?;
        packs::put_pack(tx, pack)?;
        // As the oldest version, it is deleted once no table has its rows.
        let mut versions = tx.get::<ViewVersions>(&c.tenant)?.unwrap_or_default();
        versions.retain(|hash| *hash != pack.hash);
        versions.insert(0, pack.hash.clone());
        tx.put::<ViewVersions>(&c.tenant, &versions)?;
        check_build(tx, commit)?;
        gold::commit(tx, commit)?;
        lineage::note_build(tx, commit)?;
    }
    for build in &c.builds {
        if !is_overtaken(tx, build)? {
            check_build(tx, build)?;
            gold::commit(tx, build)?;
            lineage::note_build(tx, build)?;
        }
    }
    Ok(Reply::Done)
}

/// Returns whether the previous definition was built from a newer snapshot in the meantime.
fn is_overtaken(tx: &Tx<'_>, c: &CommitGold) -> Result<bool, ApplyError> {
    let Some(table) = tx.get::<Tables>(&(c.tenant, Layer::Gold, c.spec.name.clone()))? else {
        return Ok(false);
    };
    let builds = tx.between::<GoldBuilds>(&(table.id, c.build.date), &(table.id, u32::MAX), 2)?;
    Ok(builds.iter().any(|(_, last)| last.snapshot > c.build.snapshot))
}
