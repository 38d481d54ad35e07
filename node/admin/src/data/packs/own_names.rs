//! Lets a tenant's tables and views take the names of built-in tables that are not in use.

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_actors::packs::tables::plan_for;
use lakewright_catalog::command::{Command, Deletion, PinViews};
use lakewright_proto::{invalid, Error, Layer, TenantId};
use lakewright_query::views::ViewChange;
use lakewright_query::LoadedPack;
use lakewright_server::packs::BUILTIN;
use lakewright_storage::pack::{Adaptation, Pack, ADAPTATION};

use super::{adapt, new_record};
use crate::access::Caller;
use crate::service::AdminService;

impl AdminService {
    /// Returns the new version of the pack of views, or `None` if the pinned one can stay. It has a
    /// query file for each name of a superseded built-in mart, whose late builds the catalog rejects.
    pub(super) fn changed_view_pack(
        &self,
        tenant: TenantId,
        change: &ViewChange,
    ) -> Result<Option<Arc<LoadedPack>>, Error> {
        let pinned = self.engine().packs(tenant)?;
        let builtin = pinned.iter().filter(|pack| pack.has_builtin_name(BUILTIN));
        let mut markers = BTreeSet::new();
        for mart in builtin.flat_map(|pack| pack.pack.marts()) {
            if change.views.all.get(&mart.name).is_some_and(|view| !view.is_mart()) {
                markers.insert(PinViews::query_path(&mart.name));
            }
        }
        let current = pinned.iter().find(|pack| pack.pack.name() == PinViews::PACK);
        let is_stored = |marker: &String| {
            current.is_some_and(|pack| pack.files.iter().any(|(path, _)| path == marker))
        };
        let mut views = match change.pack_beside_records() {
            Some(views) => views,
            None if markers.iter().all(is_stored) => return Ok(None),
            None => change.views.outlined(),
        };
        self.mark_new_views(tenant, &mut views)?;
        let mut files = views.files()?;
        files.extend(markers.into_iter().map(|path| (path, Vec::new())));
        let pack = Pack::parse(&files).map_err(|e| invalid(format!("the views have {e}")))?;
        Ok(Some(LoadedPack::new(pack, files)))
    }

    /// Frees the names of a pack's tables. Returns a notice for each built-in table that gave way.
    pub(super) async fn free_table_names(
        &self,
        caller: &Caller,
        pack: &LoadedPack,
    ) -> Result<Vec<String>, Error> {
        let mut notices = Vec::new();
        if !pack.has_builtin_name(self.engine().options().builtin) {
            for entity in pack.pack.entities() {
                let freed = self.free_table_name(caller, entity.table(), Some(entity.name()));
                notices.extend(Box::pin(freed).await?);
            }
        }
        Ok(notices)
    }

    /// Leaves a built-in table out of its pack, unless it has records or is that of `entity`.
    pub(crate) async fn free_table_name(
        &self,
        caller: &Caller,
        name: &str,
        entity: Option<&str>,
    ) -> Result<Option<String>, Error> {
        let (tenant, by) = (caller.tenant.id, &caller.principal);
        let table = self.services().catalog.view().table_by_name(tenant, Layer::Silver, name)?;
        let Some(table) = table.filter(|table| table.rows == 0) else { return Ok(None) };
        let pinned = self.engine().packs(tenant)?;
        let owner = pinned.iter().find(|owner| {
            table.pack.as_deref() == Some(owner.pack.hash())
                && entity != Some(table.subject.as_str())
                && owner.has_builtin_name(self.engine().options().builtin)
                && adapt::is_optional(&owner.pack, name)
        });
        let Some(owner) = owner else { return Ok(None) };
        if !self.services().catalog.view().all_records(&table)?.is_empty() {
            return Ok(None);
        }
        // This fails if a view or a policy reads the table.
        self.plan_table_deletion(caller, &table)?;
        let mut files = owner.files.clone();
        let mut adaptation = Adaptation::read(&files).map_err(|e| invalid(e.to_string()))?;
        adaptation.omitted.insert(name.to_owned());
        files.retain(|(path, _)| path != ADAPTATION);
        files.push((ADAPTATION.to_owned(), adaptation.file()?));
        let parsed = Pack::parse(&files).map_err(|e| invalid(e.to_string()))?;
        let reduced = LoadedPack::new(parsed, files);
        let (tables, _) = plan_for(self.services(), tenant, &reduced.pack)?;
        let hash = reduced.pack.hash().to_owned();
        self.propose(by, "", Command::PutPack(new_record(&reduced, tenant))).await?;
        self.propose(by, "", Command::PinPack { tenant, hash, tables }).await?;
        self.propose(by, "", Command::Delete { tenant, what: Deletion::Table(table.id) }).await?;
        Ok(Some(format!(
            "the empty table {name} of pack {} is left out, because yours has its name",
            owner.pack.name()
        )))
    }
}
