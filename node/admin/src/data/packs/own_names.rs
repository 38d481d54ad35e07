//! Lets a tenant's tables and views take the names of built-in tables that are not in use.

use lakewright_actors::packs::tables::plan_for;
use lakewright_catalog::command::{Command, Deletion};
use lakewright_proto::{Error, Layer, invalid};
use lakewright_query::LoadedPack;
use lakewright_storage::pack::{ADAPTATION, Adaptation, Pack};

use super::{PackHandler, adapt, new_record};
use crate::access::Caller;

impl PackHandler {
    /// Frees the names of a pack's tables. Returns a notice for each built-in table that gave way.
    pub(super) async fn free_table_names(
        &self,
        caller: &Caller,
        pack: &LoadedPack,
    ) -> Result<Vec<String>, Error> {
        let mut notices = Vec::new();
        if !pack.has_builtin_name(self.base.engine().options().builtin) {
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
        let tenant = caller.tenant.id;
        let by = &caller.principal;
        let table =
            self.base.services().catalog.view().table_by_name(tenant, Layer::Silver, name)?;
        let Some(table) = table.filter(|table| table.rows == 0) else { return Ok(None) };
        let pinned = self.base.engine().packs(tenant)?;
        let owner = pinned.iter().find(|owner| {
            table.pack.as_deref() == Some(owner.pack.hash())
                && entity != Some(table.subject.as_str())
                && owner.has_builtin_name(self.base.engine().options().builtin)
                && adapt::is_optional(&owner.pack, name)
        });
        let Some(owner) = owner else { return Ok(None) };
        if !self.base.services().catalog.view().all_records(&table)?.is_empty() {
            return Ok(None);
        }
        // This fails if a view or a policy reads the table.
        self.tables.plan_table_deletion(caller, &table)?;
        let mut files = owner.files.clone();
        let mut adaptation = Adaptation::read(&files).map_err(|e| invalid(e.to_string()))?;
        adaptation.omitted.insert(name.to_owned());
        files.retain(|(path, _)| path != ADAPTATION);
        files.push((ADAPTATION.to_owned(), adaptation.file()?));
        let parsed = Pack::parse(&files).map_err(|e| invalid(e.to_string()))?;
        let reduced = LoadedPack::new(parsed, files);
        let (tables, _) = plan_for(self.base.services(), tenant, &reduced.pack)?;
        let hash = reduced.pack.hash().to_owned();
        self.base.propose(by, "", Command::PutPack(new_record(&reduced, tenant))).await?;
        self.base.propose(by, "", Command::PinPack { tenant, hash, tables }).await?;
        self.base
            .propose(by, "", Command::Delete { tenant, what: Deletion::Table(table.id) })
            .await?;
        Ok(Some(format!(
            "the empty table {name} of pack {} is left out, because yours has its name",
            owner.pack.name()
        )))
    }
}
