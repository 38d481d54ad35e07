//! Follows the streams that pass from one pack to another: it rebuilds a table that has missed
//! records, and refuses one that would receive none.

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_actors::packs::tables::EntityPlan;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, Layer, invalid};
use lakewright_query::LoadedPack;
use lakewright_server::packs::BUILTIN;
use lakewright_storage::pack::Entity;

use super::PackStep;
use crate::configuration::change::Context;

/// The pinned packs by name.
type Pinned = BTreeMap<String, Arc<LoadedPack>>;

/// Returns the pack that a run chooses for a stream: the first that maps it, unless as a fallback.
fn reader_of<'a>(pinned: &'a Pinned, stream: &str) -> Option<&'a Arc<LoadedPack>> {
    let mut mapping = Vec::from_iter(pinned.values());
    mapping.retain(|loaded| loaded.pack.entities_for(stream).next().is_some());
    let first = mapping.iter().find(|loaded| !loaded.pack.settings().is_fallback(stream));
    first.or(mapping.last()).copied()
}

/// Returns the pack that reads a stream, if it keeps the records from a table.
fn rival_of<'a>(pinned: &'a Pinned, stream: &str, table: &str) -> Option<&'a Arc<LoadedPack>> {
    let reader = reader_of(pinned, stream)?;
    let is_fed = reader.pack.readers_of(stream).any(|entity| entity.table() == table);
    (!is_fed).then_some(reader)
}

/// Fails if one of the tenant's own packs would begin to keep records from another.
fn require_fed([before, after]: [&Pinned; 2], loaded: &LoadedPack) -> Result<(), Error> {
    let name = loaded.pack.name();
    for entity in loaded.pack.entities() {
        let table = entity.table();
        for stream in entity.streams() {
            let Some(rival) = rival_of(after, stream, table) else { continue };
            let was_mapped = before
                .get(name)
                .is_some_and(|old| old.pack.readers_of(stream).any(|was| was.table() == table));
            let is_known = was_mapped && rival_of(before, stream, table).is_some();
            let is_intended = loaded.pack.settings().is_fallback(stream)
                || loaded.has_builtin_name(BUILTIN)
                || rival.has_builtin_name(BUILTIN);
            if !is_known && !is_intended {
                return Err(invalid(format!(
                    "table {table} of pack {name} would receive no records, because pack {} also \
                     maps stream {stream}; define both entities in one pack",
                    rival.pack.name()
                )));
            }
        }
    }
    Ok(())
}

/// Returns why a stored table lacks records that it now receives.
fn reason([before, after]: [&Pinned; 2], table: &Table, entity: &Entity) -> Option<String> {
    for stream in entity.streams().iter().filter(|stream| table.streams.contains(*stream)) {
        if let Some(rival) = rival_of(before, stream, &table.name)
            && rival_of(after, stream, entity.table()).is_none()
        {
            let name = rival.pack.name();
            return Some(format!("it catches up on the records that pack {name} has read"));
        }
    }
    None
}

/// Returns the plan of an entity, if its pack changes.
fn plan_of<'a>(steps: &'a mut [PackStep], pack: &str, entity: &str) -> Option<&'a mut EntityPlan> {
    let step = steps.iter_mut().find(|step| step.candidate.pack.pack.name() == pack)?;
    Arc::get_mut(&mut step.candidate)?.entities.iter_mut().find(|plan| plan.entity == entity)
}

/// Adds the requests to the last step, so that they follow all pins. No candidate may be shared yet.
pub(super) fn request(cx: Context<'_>, steps: &mut [PackStep]) -> Result<(), Error> {
    let Some(last) = steps.len().checked_sub(1) else { return Ok(()) };
    let tenant = cx.id();
    let named = |loaded: &Arc<LoadedPack>| (loaded.pack.name().to_owned(), Arc::clone(loaded));
    let before = Pinned::from_iter(cx.handler.base.engine().packs(tenant)?.iter().map(named));
    let mut after = before.clone();
    for step in steps.iter() {
        after.retain(|name, _| step.candidate.former_name.as_ref() != Some(name));
        after.extend([named(&step.candidate.pack)]);
    }
    let catalog = &cx.handler.base.services().catalog;
    for (name, loaded) in &after {
        require_fed([&before, &after], loaded)?;
        for entity in loaded.pack.entities() {
            let plan = plan_of(steps, name, entity.name());
            let renamed = plan.as_ref().and_then(|plan| plan.rename.as_ref()).map(|of| of.table);
            let table = match renamed {
                Some(id) => Some(catalog.view().table(id)?),
                None => catalog.view().table_by_name(tenant, Layer::Silver, entity.table())?,
            };
            let Some(table) = table.filter(|table| table.buckets > 0) else { continue };
            let Some(reason) = reason([&before, &after], &table, entity) else {
                continue;
            };
            // The pin rebuilds a table that returns.
            if !catalog.view().is_defined(&table)? {
                continue;
            }
            if let Some(plan) = plan {
                plan.rebuild.get_or_insert_with(|| reason.clone());
            }
            let note = format!("table {} is rebuilt, because {reason}", entity.table());
            steps[last].change.notes.push(note);
            steps[last].rebuilds.push(Command::RequestRebuild { tenant, table: table.id, reason });
        }
    }
    Ok(())
}
