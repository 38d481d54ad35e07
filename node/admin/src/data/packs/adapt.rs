//! Adapts a built-in pack to a tenant's own tables and to its `compatibility` setting.

use lakewright_api::admin as pb;
use lakewright_catalog::keyspace::Packs;
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Behaviour, Error, Layer, TenantId};
use lakewright_server::packs::BUILTIN;
use lakewright_storage::pack::{Adaptation, Entity, Pack, ADAPTATION};

/// The setting of `aws-partner` that [`Behaviour::ImpliedStages`] turns on.
const IMPLIED_STAGES: &str = "implied_stages";

/// Returns the file that adapts a pack, if it needs one.
pub(super) fn file(
    view: &View<'_>,
    tenant: TenantId,
    pack: &Pack,
) -> Result<Option<pb::PackFile>, Error> {
    if BUILTIN.iter().all(|(name, _)| *name != pack.name()) {
        return Ok(None);
    }
    let mut adaptation = Adaptation::default();
    for entity in pack.entities().iter().filter(|entity| is_optional(pack, entity.table())) {
        let Some(table) = view.table_by_name(tenant, Layer::Silver, entity.table())? else {
            continue;
        };
        // An entity that was renamed within the pack is an error, which the plan reports.
        if table.subject != entity.name() && !is_version_of(view, table.pack.as_ref(), pack)? {
            adaptation.omitted.insert(table.name);
        }
    }
    if pack.settings().list().any(|[name, ..]| name == IMPLIED_STAGES)
        && !view.compatibility(tenant)?.has(Behaviour::ImpliedStages)
    {
        adaptation.defaults.insert(IMPLIED_STAGES.to_owned(), false);
    }
    let file = pb::PackFile { path: ADAPTATION.to_owned(), content: adaptation.file()? };
    Ok((!adaptation.is_empty()).then_some(file))
}

fn is_version_of(view: &View<'_>, hash: Option<&String>, pack: &Pack) -> Result<bool, Error> {
    let Some(hash) = hash else { return Ok(false) };
    Ok(view.get::<Packs>(hash)?.is_some_and(|record| record.name == pack.name()))
}

/// Returns whether a pack can ingest and index records without one of its tables.
pub(crate) fn is_optional(pack: &Pack, table: &str) -> bool {
    let lookups = pack.entities().iter().flat_map(Entity::lookups);
    lookups.flat_map(|lookup| &lookup.steps).all(|step| step.table != table)
        && pack.search().iter().all(|index| !index.is_on(Layer::Silver, table))
}
