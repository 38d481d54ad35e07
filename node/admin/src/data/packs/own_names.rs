//! Gives the name of an unused built-in table to a tenant whose release did not have that table.

use lakewright_actors::packs::tables::plan_for;
use lakewright_catalog::command::{Command, Deletion};
use lakewright_proto::{invalid, Error, Layer, Release};
use lakewright_query::LoadedPack;
use lakewright_storage::pack::{Adaptation, Pack, ADAPTATION};

use super::{adapt, new_record};
use crate::access::Caller;
use crate::service::AdminService;

/// The tables that were added to `aws-partner`, with the first release that has them.
const ADDED: [(&str, Release); 9] = [
    ("customer_override", Release::V0_4),
    ("marketplace_entitlement", Release::V0_3),
    ("marketplace_invoice", Release::V0_3),
    ("marketplace_offer", Release::V0_3),
    ("marketplace_product", Release::V0_3),
    ("marketplace_public_offer", Release::V0_3),
    ("meter_usage", Release::V0_3),
    ("mrr_override", Release::V0_3),
    ("subscription", Release::V0_3),
];

/// Returns whether a pack leaves all streams of a table to other packs.
fn is_fallback(pack: &Pack, table: &str) -> bool {
    let entity = pack.entities().iter().find(|entity| entity.table() == table);
    entity.is_some_and(|entity| entity.streams().iter().all(|s| pack.settings().is_fallback(s)))
}

impl AdminService {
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
        let (table, release) = {
            let view = self.services().catalog.view();
            match view.table_by_name(tenant, Layer::Silver, name)? {
                Some(table) if table.rows == 0 => (table, view.compatibility(tenant)?),
                _ => return Ok(None),
            }
        };
        let is_newer = ADDED.iter().any(|(added, since)| *added == name && release < *since);
        let pinned = self.engine().packs(tenant)?;
        let owner = pinned.iter().find(|owner| {
            table.pack.as_deref() == Some(owner.pack.hash())
                && entity != Some(table.subject.as_str())
                && owner.has_builtin_name(self.engine().options().builtin)
                && (is_newer || is_fallback(&owner.pack, name))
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
        self.services().catalog.require(reduced.pack.feature())?;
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
