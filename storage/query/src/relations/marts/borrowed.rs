//! The marts of other built-in packs that `reads:` lends to a built-in pack.

use std::sync::{Arc, OnceLock};

use lakewright_proto::{Layer, TenantId};
use lakewright_storage::error::Result as StorageResult;
use uuid::Uuid;

use super::overlay::Overlay;
use super::packs::{Definition, LoadedPack};
use crate::relations::scope::Scope;

/// A tenant without data that has every built-in pack. All tenants share the shapes of its marts.
pub(super) const TEMPLATE_TENANT: TenantId = TenantId(Uuid::max());

impl Scope {
    /// Returns the lender's mart that a name means in the session's own pack, and whether the
    /// tenant has pinned it.
    pub(crate) fn borrowed(
        &self,
        layer: Layer,
        name: &str,
    ) -> StorageResult<Option<(Definition, bool)>> {
        // A new built-in mart must not hide a table that a tenant's own pack reads.
        let borrows = |loaded: &Arc<LoadedPack>| {
            loaded.has_builtin_name(self.options.builtin) && loaded.mart(layer, name).is_none()
        };
        if layer != Layer::Gold || !self.overlay.pack.as_ref().is_some_and(borrows) {
            return Ok(None);
        }
        let packs = self.packs()?;
        let define =
            |pack: &Arc<LoadedPack>| Some((Arc::clone(pack), pack.mart(layer, name)?.clone()));
        Ok(self.lenders().find_map(|lender| {
            match packs.iter().find(|p| p.pack.name() == lender.pack.name()).and_then(define) {
                Some(pinned) => Some((pinned, true)),
                None => Some((define(&lender)?, false)),
            }
        }))
    }

    /// Returns whether a pack reads a mart as empty, because the tenant lacks its lender.
    pub(crate) fn lacks_lent_mart(
        &self,
        pack: &Arc<LoadedPack>,
        layer: Layer,
        name: &str,
    ) -> StorageResult<bool> {
        let mut scope = self.clone();
        scope.overlay.pack = Some(Arc::clone(pack));
        let is_lent = matches!(scope.borrowed(layer, name)?, Some((_, false)));
        Ok(is_lent && self.find(layer, name)?.is_none())
    }

    /// Returns the scope of [`TEMPLATE_TENANT`].
    pub(crate) fn template(&self) -> Self {
        let all =
            self.options.builtin.iter().filter_map(|(name, files)| self.keys.builtin(name, files));
        let mut scope = self.clone();
        scope.tenant = TEMPLATE_TENANT;
        scope.slug = "template".to_owned();
        scope.overrides = Arc::default();
        scope.definitions = None;
        scope.overlay = Overlay::new(Some(self.overlay.now_us), None, false);
        scope.overlay.packs = Arc::new(OnceLock::from(all.collect::<Arc<[_]>>()));
        scope
    }
}
