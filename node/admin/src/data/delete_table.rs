//! Deletion of tables that no pinned pack defines.

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Deletion;
use lakewright_catalog::keyspace::TenantRules;
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, ErrorCode, Layer};
use lakewright_query::views::{Views, base};
use lakewright_search::index_of;

use super::tables::TableHandler;
use crate::access::Caller;
use crate::deletion_plan::DeletionPlan;

impl TableHandler {
    pub(crate) fn plan_table_deletion(
        &self,
        caller: &Caller,
        table: &Table,
    ) -> Result<DeletionPlan, Error> {
        let shown = format!("{}.{}", table.layer, table.name);
        let views = self.base.views(caller.tenant.id)?;
        if let Some(view) = views.all.get(&table.name).filter(|_| table.layer == Layer::Gold) {
            let message = match view.is_table() {
                true => {
                    format!("{shown} was created with SQL; use DROP TABLE in a PostgreSQL client")
                }
                false => format!("{shown} is a materialized view; use DROP VIEW"),
            };
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        let readers = views.readers(|read| read == shown);
        if !readers.is_empty() {
            let message = format!("views read {shown}; drop {} first", Views::list(&readers));
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        let rules = self.base.services().catalog.view().get::<TenantRules>(&caller.tenant.id)?;
        let policies = rules.unwrap_or_default().policies_where(|of, names| {
            of != shown && names.reads.keys().any(|read| base(read) == shown)
        });
        if let Some(policy) = policies.first() {
            let message = format!("{policy} reads {shown}; alter the policy first");
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        let pins = self
            .base
            .services()
            .catalog
            .view()
            .pinned_packs(caller.tenant.id)
            .map_err(Error::from)?;
        for record in pins {
            let pack = self.base.services().packs.pack(&self.base.services().catalog, &record.hash);
            let pack = pack.map_err(|e| Error::new(ErrorCode::Unavailable, e.to_string()))?;
            // A derived table would be recreated immediately.
            let name = index_of(&table.name).unwrap_or(&table.name);
            let is_made =
                pack.marts().iter().any(|m| (m.layer, &m.name) == (table.layer, &table.name))
                    || table.layer == Layer::Platinum
                        && pack.search().iter().any(|i| i.name == name);
            if is_made {
                let message = format!(
                    "pack {} defines {shown}; pin a version without this table first",
                    record.name
                );
                return Err(Error::new(ErrorCode::Conflict, message));
            }
        }
        let changes =
            if table.changes.is_some() { " Its change history is also deleted." } else { "" };
        let mut notes = vec![format!(
            "It contains {} rows.{changes} Bronze records are kept, so pinning a pack that \
             defines the table recreates it.",
            table.rows
        )];
        if self.base.services().catalog.view().retained_offsets(table)?.is_some() {
            notes.push("Rows whose source records have expired cannot be recreated.".to_owned());
        }
        notes.push(undelete_note(table));
        let response = pb::DeleteResponse {
            what: format!("table {shown}"),
            id: table.id.to_string(),
            notes,
            is_gone: false,
        };
        Ok(DeletionPlan { what: vec![Deletion::Table(table.id)], response })
    }
}

/// Returns the note that says how a deletion is undone.
pub(super) fn undelete_note(table: &Table) -> String {
    format!("For a day, you can undelete {}.", table.name)
}
