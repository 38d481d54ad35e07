//! Lists deleted tables and brings them back, with the child tables that were deleted with them.

use std::sync::Arc;

use lakewright_actors::maintenance::erase_deleted::KEPT_US;
use lakewright_actors::packs::alter;
use lakewright_actors::packs::infer::stored::Files;
use lakewright_actors::packs::tables::{entity_of, plan_for};
use lakewright_api::{admin as pb, time};
use lakewright_catalog::command::{AlterTable, Command, PackReturn, Requester, TableChange};
use lakewright_catalog::keyspace::{DroppedTables, PackPins, Packs};
use lakewright_catalog::records::{DeletedTable, OperationKind, Pack, SqlTable, Table};
use lakewright_catalog::{Read as _, Rejection};
use lakewright_proto::{Error, ErrorCode, Layer};
use lakewright_query::views::Views;
use lakewright_server::auth::Action;
use lakewright_storage::pack::{Entity, EntityChange};
use tonic::Request;

use crate::access::Caller;
use crate::base::Base;
use crate::data::alter::family::Removal;
use crate::data::alter::tables::record_of;
use crate::data::alter::{AlterHandler, conflict};
use crate::migrate::MigrationHandler;
use crate::pages::{newest_first, page};

/// Describes a deleted table. Its children are among `others`.
fn message(deleted: &DeletedTable, others: &[DeletedTable]) -> pb::DeletedTable {
    let table = &deleted.table;
    let children = others.iter().filter(|other| other.deleted_with == Some(table.id));
    let mut children = Vec::from_iter(children.map(|child| message(child, &[])));
    children.sort_by(|a, b| a.table.cmp(&b.table));
    pb::DeletedTable {
        id: table.id.to_string(),
        table: deleted.qualified(),
        rows: table.rows,
        deleted_at: Some(time(deleted.deleted_at)),
        kept_until: Some(time(deleted.deleted_at + KEPT_US)),
        children,
    }
}

/// Returns the table with which a deleted table returns: itself, or the ancestor that took it along.
fn head_of<'a>(deleted: &'a DeletedTable, all: &'a [DeletedTable]) -> &'a DeletedTable {
    all.iter().find(|other| Some(other.table.id) == deleted.deleted_with).unwrap_or(deleted)
}

fn is_table_of(table: &Table, entity: &Entity) -> bool {
    table.buckets > 0
        && table.subject == entity.name()
        && table.streams.iter().any(|stream| entity.streams().contains(stream))
}

/// Handles the calls on deleted tables.
#[derive(Clone)]
pub(crate) struct UndeleteHandler {
    pub base: Arc<Base>,
    pub alter: Arc<AlterHandler>,
    pub migration: Arc<MigrationHandler>,
}

impl UndeleteHandler {
    pub(crate) async fn list_deleted_tables(
        &self,
        request: Request<pb::ListDeletedTablesRequest>,
    ) -> Result<pb::ListDeletedTablesResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::MaintainTables)?;
        let all = self.base.services().catalog.view().deleted_tables(caller.tenant.id)?;
        let heads = all.iter().filter(|deleted| deleted.deleted_with.is_none());
        let r = request.get_ref();
        let (tables, next_page_token) = page(
            heads.map(|deleted| message(deleted, &all)).collect(),
            r.page_size,
            &r.page_token,
            |t: &pb::DeletedTable| newest_first(t.deleted_at) + &t.id,
        )?;
        Ok(pb::ListDeletedTablesResponse { tables, next_page_token })
    }

    pub(crate) async fn undelete_table(
        &self,
        request: Request<pb::UndeleteTableRequest>,
    ) -> Result<pb::UndeleteTableResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::MaintainTables)?;
        let deleted = self.deleted_table(&caller, &request.get_ref().table)?;
        let mut notes = Vec::new();
        if let Some(sql_table) = &deleted.sql {
            self.base.services().catalog.view().check_undelete(&deleted)?;
            // Its inserted rows are traced to a Silver table, which was deleted with it.
            let seeds = Views::default().with_deleted(&deleted.table.name, sql_table)?.seeds();
            for seed in seeds {
                let seed = format!("silver.{seed}");
                if self.base.table(caller.tenant.id, &seed).is_err() {
                    Box::pin(self.undelete(&caller, &self.deleted_table(&caller, &seed)?)).await?;
                    notes.push(format!("Its seed {seed} is also back."));
                }
            }
        }
        let mut ancestors = Vec::new();
        while let Some(parent) = self.deleted_parent(ancestors.last().unwrap_or(&deleted))? {
            ancestors.push(parent);
        }
        // No ancestor returns for a table that cannot.
        for head in ancestors.iter().chain([&deleted]) {
            self.require_returnable(&self.deleted_family(head)?)?;
        }
        for ancestor in ancestors.iter().rev() {
            Box::pin(self.undelete(&caller, ancestor)).await?;
            notes.push(format!("It belongs to {}, which is also back.", ancestor.qualified()));
        }
        let children = self.base.services().catalog.view().deleted_children(&deleted)?;
        notes.extend(Box::pin(self.undelete(&caller, &deleted)).await?);
        Ok(pb::UndeleteTableResponse { table: Some(message(&deleted, &children)), notes })
    }

    /// Finds a deleted table by ID, or the last one with a name. A child table stands for the
    /// ancestor with which it was deleted.
    fn deleted_table(&self, caller: &Caller, wanted: &str) -> Result<DeletedTable, Error> {
        let all = self.base.services().catalog.view().deleted_tables(caller.tenant.id)?;
        let named = all.iter().find(|deleted| {
            deleted.table.id.to_string() == wanted
                || deleted.qualified() == wanted
                || deleted.address().1 == wanted
        });
        let named = named.ok_or_else(|| Rejection::NotDeleted.error(&[&wanted]))?;
        Ok(head_of(named, &all).clone())
    }

    /// Returns what must return before a child table, if its parent was deleted after it.
    fn deleted_parent(&self, child: &DeletedTable) -> Result<Option<DeletedTable>, Error> {
        if !child.was_pinned || child.table.parent.is_none() {
            return Ok(None);
        }
        let pack = alter::parse(&self.files_of(&child.table.pack.clone().unwrap_or_default())?)?;
        let Some(list) = entity_of(&pack, &child.table)?.list() else { return Ok(None) };
        let view = self.base.services().catalog.view();
        let tenant = child.table.tenant_id;
        if view.tables(tenant)?.iter().any(|table| is_table_of(table, &list.parent)) {
            return Ok(None);
        }
        let all = view.deleted_tables(tenant)?;
        let parent = all.iter().rev().find(|other| {
            other.deleted_at >= child.deleted_at && is_table_of(&other.table, &list.parent)
        });
        Ok(parent.map(|parent| head_of(parent, &all).clone()))
    }

    fn files_of(&self, hash: &String) -> Result<Files, Error> {
        let stored = self.base.services().catalog.view().get::<Packs>(hash)?;
        let pack = stored.ok_or_else(|| Rejection::DefinitionDeleted.error(&[hash]))?;
        Ok(pack.files.into_iter().map(|file| (file.path, file.content)).collect())
    }

    /// Returns a deleted table with the child tables that were deleted with it.
    fn deleted_family(&self, head: &DeletedTable) -> Result<Vec<DeletedTable>, Error> {
        let mut family = self.base.services().catalog.view().deleted_children(head)?;
        family.push(head.clone());
        Ok(family)
    }

    /// Fails if one of these tables cannot return, for example because its name is taken.
    fn require_returnable(&self, family: &[DeletedTable]) -> Result<(), Error> {
        for member in family {
            self.base.services().catalog.view().check_undelete(member)?;
            let Table { tenant_id, name, layer, .. } = &member.table;
            let views = self.base.views(*tenant_id)?;
            if views.all.get(name).is_some_and(|view| *layer == Layer::Gold || !view.is_table()) {
                let why =
                    format!("view {name} has taken the table's name; drop or rename it first");
                return Err(Error::new(ErrorCode::AlreadyExists, why));
            }
        }
        Ok(())
    }

    /// Brings back a table and its child tables in one command, and returns notes for the user.
    async fn undelete(
        &self,
        caller: &Caller,
        deleted: &DeletedTable,
    ) -> Result<Vec<String>, Error> {
        let catalog = &self.base.services().catalog;
        let tenant = caller.tenant.id;
        let table = &deleted.table;
        let mut family = self.deleted_family(deleted)?;
        // A fixed order prevents deadlocks.
        family.sort_by(|a, b| a.table.name.cmp(&b.table.name));
        let mut locks = Vec::new();
        for member in &family {
            let name = &member.table.name;
            let summary = format!("undelete table {name}");
            locks.push(self.alter.lock_table(caller, name, OperationKind::Alter, summary).await?);
        }
        let views = self.base.views(tenant)?;
        self.require_returnable(&family)?;
        let (record, pin) = match &deleted.sql {
            Some(sql_table) => Some(self.plan_sql_return(&views, table, sql_table).await?),
            None => deleted.was_pinned.then(|| self.plan_return(table, &family)).transpose()?,
        }
        .unzip();
        let pack = record.as_ref().filter(|_| deleted.was_pinned);
        let mut notes =
            Vec::from_iter(pack.map(|of| format!("Pack {} defines it again.", of.name)));
        for child in family.iter().filter(|member| member.deleted_with.is_some()) {
            notes.push(format!("Its child table {} is also back.", child.table.name));
        }
        let name = table.name.clone();
        let change = TableChange::Undelete(pin);
        let command = Command::AlterTable(AlterTable { tenant, table: table.id, name, change });
        let by = Requester::from(caller.principal.email.as_str());
        Box::pin(self.alter.swap_pack(&by, table, record, command)).await?;
        if deleted.rules != Default::default() {
            notes.push("Its grants, row policies and masks apply again.".to_owned());
        }
        if catalog.view().table(table.id)?.pending_rebuild.is_some() {
            notes.push(
                "It shows its earlier rows until a rebuild has added later records.".to_owned(),
            );
        }
        for lock in locks {
            lock.finish().await?;
        }
        for member in &family {
            Box::pin(self.migration.migrate_undeleted(member)).await?;
        }
        Ok(notes)
    }

    /// Plans the version of the views that defines a deleted table again.
    async fn plan_sql_return(
        &self,
        views: &Views,
        table: &Table,
        sql_table: &SqlTable,
    ) -> Result<(Pack, PackReturn), Error> {
        let session = self.base.view_session(table.tenant_id)?;
        let change =
            session.check_views(views, views.with_deleted(&table.name, sql_table)?).await?;
        // The command gives the table a record if the others have one.
        let stored = if views.records.is_some() { change.views.outlined() } else { change.views };
        let files = stored.files()?;
        let record = record_of(table.tenant_id, &alter::parse(&files)?, files);
        let pin =
            PackReturn { old: views.hash.clone(), new: record.hash.clone(), tables: Vec::new() };
        Ok((record, pin))
    }

    /// Plans the pack version that defines a deleted table and the rest of its `family` again.
    fn plan_return(
        &self,
        head: &Table,
        family: &[DeletedTable],
    ) -> Result<(Pack, PackReturn), Error> {
        let catalog = &self.base.services().catalog;
        let tenant = head.tenant_id;
        let files = self.files_of(&head.pack.clone().unwrap_or_default())?;
        let last = alter::parse(&files)?;
        let old = catalog.view().get::<PackPins>(&(tenant, last.name().to_owned()))?;
        let pinned = old.as_ref().map(|hash| self.files_of(hash)).transpose()?;
        let files = Removal::of(&last, &files, &head.name)?.reverse(pinned)?;
        let new = alter::parse(&files)?;
        let (mut tables, _) = plan_for(self.base.services(), tenant, &new)?;
        for DeletedTable { table, .. } in family {
            let before = entity_of(&last, table)?;
            let after = entity_of(&new, table)?;
            let change = EntityChange::between(before, after);
            if !change.refused.is_empty() || before.silver_schema() != after.silver_schema() {
                return Err(conflict(format!(
                    "the pinned version of pack {} would give table {} other columns or keys; pin \
                     the version that followed the deletion first",
                    new.name(),
                    table.name
                )));
            }
            // The table and its changes were planned as new ones, with other column IDs.
            for id in table.changes.into_iter().chain([table.id]) {
                let stored = catalog.view().get::<DroppedTables>(&id)?;
                let stored = stored.ok_or_else(|| Rejection::NotDeleted.error(&[&table.name]))?;
                if let Some(spec) = tables.iter_mut().find(|spec| spec.name == stored.name) {
                    spec.schema_ipc = stored.schema_ipc;
                    spec.rebuild = change.reason().filter(|_| id == table.id);
                }
            }
        }
        let pin = PackReturn { old, new: new.hash().to_owned(), tables };
        Ok((record_of(tenant, &new, files), pin))
    }
}
