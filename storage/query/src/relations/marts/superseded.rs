//! Built-in marts whose names a tenant uses for its own marts and views. Such a mart is not stored,
//! and the packs that read it compute it.

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{GoldBuilds, TenantRules};
use lakewright_catalog::records::Securable;
use lakewright_proto::{Error, Layer, TableId};
use lakewright_storage::error::Result as StorageResult;
use lakewright_storage::pack::Mart;

use super::packs::{LoadedPack, VIEWS};
use crate::relations::resources::RESTRICTED;
use crate::relations::scope::Scope;

/// What a name means if both a view and a built-in mart have it.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Meaning {
    View,
    BuiltinMart,
}

impl Scope {
    /// Returns `None` if no view has the name. Analysts cannot change what packs read, and nobody
    /// can change what built-in packs read.
    pub(crate) fn meaning_of(&self, layer: Layer, name: &str) -> StorageResult<Option<Meaning>> {
        let views = self.saved_views()?;
        let view = views.all.get(name).filter(|_| layer == Layer::Gold);
        let reader = self.overlay.pack.as_ref().filter(|_| self.is_in_other_pack());
        Ok(view.map(|view| match reader {
            Some(pack) if !view.is_model() || pack.has_builtin_name(self.options.builtin) => {
                Meaning::BuiltinMart
            }
            _ => Meaning::View,
        }))
    }

    /// Returns whether the tenant has loaded a built-in table or given it access rules, which a view
    /// of the same name would inherit.
    fn is_adopted(&self, layer: Layer, name: &str) -> StorageResult<bool> {
        let rules = self.catalog.view().get::<TenantRules>(&self.tenant)?.unwrap_or_default();
        let table = Securable::Table(layer.as_str().to_owned(), name.to_owned());
        Ok(rules.grants.iter().any(|grant| grant.on == table)
            || rules.row_security.contains_key(&format!("{layer}.{name}"))
            || layer == Layer::Silver && self.find(layer, name)?.is_some_and(|t| t.rows > 0))
    }

    /// Returns whether a new view can take a name from the table that has it in `layer`. The
    /// tenant's name wins, unless the table is its own or is in use.
    pub(crate) fn cedes_to_views(&self, layer: Layer, name: &str) -> StorageResult<bool> {
        let table = format!("{layer}.{name}");
        let is_read = !self.saved_views()?.readers(|read| read == table).is_empty();
        let is_adopted = match layer {
            // An analyst must not redirect the queries with which administrators audit them.
            Layer::System => RESTRICTED.contains(&name),
            _ => self.is_adopted(layer, name)?,
        };
        if is_read || is_adopted {
            return Ok(false);
        }
        let packs = self.packs()?;
        let mut owners = Vec::from_iter(packs.iter().filter(|p| p.pack.name() != VIEWS));
        owners
            .retain(|p| p.entity(name).is_some() || p.pack.marts().iter().any(|m| m.name == name));
        let has_table = |pack: &LoadedPack| match layer {
            Layer::Silver => pack.entity(name).is_some(),
            _ => pack.mart(layer, name).is_some(),
        };
        Ok((layer == Layer::System || owners.iter().any(|pack| has_table(pack)))
            && owners.iter().all(|pack| pack.has_builtin_name(self.options.builtin)))
    }

    /// Returns whether a pinned built-in pack has this Gold mart, even if it is superseded.
    pub(crate) fn has_builtin_mart(&self, name: &str) -> Result<bool, Error> {
        let packs = self.packs()?;
        let builtin = self.options.builtin;
        Ok(packs.iter().any(|p| p.has_builtin_name(builtin) && p.mart(Layer::Gold, name).is_some()))
    }

    /// Returns whether `gold.NAME` is a built-in mart in the SQL of the session's pack.
    pub(crate) fn means_builtin_mart(&self, name: &str) -> Result<bool, Error> {
        let definition = self.definition(Layer::Gold, name)?;
        let builtin = self.options.builtin;
        Ok(definition.is_some_and(|(pack, _)| pack.has_builtin_name(builtin))
            || self.borrowed(Layer::Gold, name)?.is_some())
    }

    /// Returns the table of a built-in mart that the first build of a tenant's mart drops. A table
    /// with earlier days is never dropped, because they cannot be computed again.
    pub(crate) fn superseded_table(
        &self,
        pack: &LoadedPack,
        mart: &Mart,
    ) -> Result<Option<TableId>, Error> {
        let builtin = self.options.builtin;
        if mart.layer != Layer::Gold || pack.has_builtin_name(builtin) {
            return Ok(None);
        }
        let Some(table) = self.find(Layer::Gold, &mart.name)? else { return Ok(None) };
        let Some(hash) = &table.pack else { return Ok(None) };
        // A copy of the built-in mart continues its table.
        let is_foreign = self.resources.pack(hash)?.is_some_and(|writer| {
            writer.has_builtin_name(builtin)
                && writer.mart(Layer::Gold, &mart.name).is_some_and(|old| old.sql != mart.sql)
        });
        let view = self.catalog.view();
        let is_dropped = is_foreign
            && view.between::<GoldBuilds>(&(table.id, 0), &(table.id, u32::MAX), 2)?.len() < 2;
        Ok(is_dropped.then_some(table.id))
    }
}
