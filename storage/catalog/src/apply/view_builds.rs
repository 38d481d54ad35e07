//! Decides whether the build of a view or mart is still wanted.

use lakewright_proto::{ErrorCode, Feature, Layer};

use super::clock_trust;
use crate::Rejection;
use crate::command::{CommitGold, PinViews};
use crate::keyspace::{GoldBuilds, Packs, Tables, ViewVersions};
use crate::records::{ClockJump, GoldBuild, Pack, Table};
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read as _;

/// Returns the newest build of a table.
pub(super) fn last_build(tx: &Tx<'_>, table: &Table) -> Result<Option<GoldBuild>, ApplyError> {
    Ok(tx.scan::<GoldBuilds>(&table.id)?.pop().map(|(_, build)| build))
}

/// Returns whether `reader` keeps its table and its days when that of `input` is dropped. The pack
/// of views tracks the dependencies among its relations, and a reader is built again.
pub(super) fn outlasts_input(
    tx: &Tx<'_>,
    reader: &Table,
    input: &Table,
) -> Result<bool, ApplyError> {
    let is_of_views = |table: &Table| -> Result<bool, ApplyError> {
        let Some(hash) = &table.pack else {
            return Ok(last_build(tx, table)?.is_some_and(|b| b.lineage().is_some()));
        };
        Ok(tx.get::<Packs>(hash)?.is_some_and(|pack| pack.name == PinViews::PACK))
    };
    Ok(tx.supports(Feature::Version2)?
        && input.layer == Layer::Gold
        && is_of_views(reader)?
        && is_of_views(input)?)
}

/// Returns whether a view supersedes a mart of this pack version that has the same name.
pub(super) fn yields_to_views(tx: &Tx<'_>, hash: &str) -> Result<bool, ApplyError> {
    Ok(tx.supports(Feature::SupersededMarts)?
        && tx.get::<Packs>(&hash.to_owned())?.is_some_and(|pack| pack.name != PinViews::PACK))
}

/// Returns whether a view took the name of another pack's mart during its build.
fn is_superseded(tx: &Tx<'_>, c: &CommitGold, views: &str) -> Result<bool, ApplyError> {
    let table = tx.get::<Tables>(&(c.tenant, Layer::Gold, c.spec.name.clone()))?;
    let has_table = table.is_some_and(|table| table.pack.as_ref() == Some(&c.build.pack));
    if c.spec.layer != Layer::Gold || has_table || !yields_to_views(tx, &c.build.pack)? {
        return Ok(false);
    }
    let path = PinViews::query_path(&c.spec.name);
    let views = tx.get::<Packs>(&views.to_owned())?;
    Ok(views.is_some_and(|pack| pack.files.iter().any(|file| file.path == path)))
}

/// Rejects a build of a future day, or of a view that was dropped or replaced while it ran.
pub(super) fn check_build(tx: &Tx<'_>, c: &CommitGold) -> Result<(), ApplyError> {
    let last_day = (tx.now + ClockJump::MIN) / 86_400_000_000;
    if i64::from(c.build.date) > last_day && clock_trust::is_checked(tx)? {
        return Rejection::BuildInFuture.refuse(&[&c.spec.name]);
    }
    let versions = tx.get::<ViewVersions>(&c.tenant)?.unwrap_or_default();
    let Some(pinned) = versions.last().filter(|pinned| **pinned != c.build.pack) else {
        return Ok(());
    };
    if is_superseded(tx, c, pinned)? {
        return Rejection::MartChanged.refuse(&[&c.spec.name]);
    }
    if c.build.is_frozen() || !versions.contains(&c.build.pack) && tx.has::<Packs>(&c.build.pack)? {
        return Ok(());
    }
    let path = PinViews::query_path(&c.spec.name);
    let query = |pack: Pack| pack.files.into_iter().find(|file| file.path == path);
    let built = tx.get::<Packs>(&c.build.pack)?.and_then(query);
    if built.is_some() && built == tx.get::<Packs>(pinned)?.and_then(query) {
        return Ok(());
    }
    let message = format!("the definition of {} changed during its build", c.spec.name);
    refuse(ErrorCode::Conflict, message)
}
