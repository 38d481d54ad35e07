//! Masks the columns that a source adds while it omits a masked one, which it may have renamed.

use lakewright_catalog::command::{Command, GrantCommand};
use lakewright_catalog::keyspace::TenantRules;
use lakewright_catalog::records::ColumnMask;
use lakewright_catalog::{Catalog, Read as _, Rejection};
use lakewright_proto::{Error, Layer, TenantId, boxed};
use lakewright_storage::pack::{Entity, FieldDef};

/// An inferred change of an entity.
pub struct Extension<'a> {
    /// The pinned entity.
    pub old: &'a Entity,
    /// The entity that fits the new records.
    pub new: &'a Entity,
    /// The columns of `old` that those records omit.
    pub lacking: Vec<String>,
}

impl Extension<'_> {
    /// Stores the masks, and returns a notice if there are any. Call this before the pin.
    #[boxed]
    pub async fn pass_on_masks(
        &self,
        catalog: &Catalog,
        tenant: TenantId,
        is_dry_run: bool,
    ) -> Result<Option<String>, Error> {
        let mut added: Vec<&FieldDef> = self.new.fields().iter().collect();
        added.retain(|new| self.old.fields().iter().all(|old| old.name != new.name));
        if added.is_empty() {
            return Ok(None);
        }
        let table = catalog.view().table_by_name(tenant, Layer::Silver, self.old.table())?;
        let Some(table) = table else { return Ok(None) };
        loop {
            let mut rules = catalog.view().get::<TenantRules>(&tenant)?.unwrap_or_default();
            let lost = self.old.fields().iter().find(|old| {
                self.lacking.contains(&old.name)
                    && (old.pii
                        || rules.masks.iter().any(|mask| mask.is_on(table.id, &old.name, None)))
            });
            let Some(lost) = lost else { return Ok(None) };
            let names = Vec::from_iter(added.iter().map(|new| new.name.as_str())).join(", ");
            if !is_dry_run {
                rules
                    .masks
                    .extend(added.iter().map(|new| ColumnMask::new(Some(&table), self.new, new)));
                let action = format!("mask {names} of {} in place of {}", table.name, lost.name);
                let command = Command::Grants(tenant, GrantCommand::Replace { rules, action });
                match catalog.propose("node", command).await.map_err(Error::from) {
                    Err(e) if Rejection::RulesChanged.caused(&e) => continue,
                    done => done?,
                };
            }
            return Ok(Some(format!(
                "the masked column {} is missing and may have been renamed, so the new columns \
                 ({names}) are masked until an administrator runs DROP MASK",
                lost.name
            )));
        }
    }
}
