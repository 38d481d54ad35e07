//! Drops and renames Silver tables and their columns by editing the pack that defines them.

mod columns;
mod dependents;
pub(crate) mod family;
pub(crate) mod saved_items;
pub(crate) mod tables;
mod values;

use std::sync::Arc;

use lakewright_actors::transaction::Transaction;
use lakewright_api::admin as pb;
use lakewright_api::admin::alter_table_request::Change;
use lakewright_catalog::command::{AlterTable, Command, TableChange};
use lakewright_catalog::records::{HoldScope, OperationKind, Table};
use lakewright_proto::{Error, ErrorCode, Step, boxed, invalid};
use lakewright_query::LoadedPack;
use lakewright_query::tables::TableEdit;
use lakewright_server::auth::{Action, Principal};
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Status};

use super::packs::PackHandler;
use crate::access::Caller;
use crate::base::Base;

/// A table to change, and the pinned pack that defines it.
struct Target {
    table: Table,
    pack: Arc<LoadedPack>,
}

impl Target {
    fn command(&self, change: TableChange) -> Command {
        let Table { tenant_id, id, name, .. } = &self.table;
        Command::AlterTable(AlterTable {
            tenant: *tenant_id,
            table: *id,
            name: name.clone(),
            change,
        })
    }
}

pub(crate) fn conflict(message: String) -> Error {
    Error::new(ErrorCode::Conflict, message)
}

/// Describes a change for the user and the audit log.
fn describe(table: &str, change: &Change) -> String {
    match change {
        Change::Rename(new) => format!("rename table {table} to {new:.80}"),
        Change::DropColumn(column) => format!("drop column {table}.{column:.80}"),
        Change::RenameColumn(c) => {
            format!("rename column {table}.{:.80} to {:.80}", c.column, c.name)
        }
        Change::RetypeColumn(c) => {
            format!("retype column {table}.{:.80} to {:.80}", c.column, c.new_type)
        }
    }
}

/// Drops and renames tables and columns, and changes the types of columns.
#[derive(Clone)]
pub struct AlterHandler {
    pub(crate) base: Arc<Base>,
    pub(crate) packs: Arc<PackHandler>,
}

impl AlterHandler {
    pub(crate) async fn alter_table(
        &self,
        request: Request<pb::AlterTableRequest>,
    ) -> Result<ReceiverStream<Result<pb::AlterTableResponse, Status>>, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManagePacks)?;
        let pb::AlterTableRequest { table, change, plan, .. } = request.into_inner();
        let change = change.ok_or_else(|| invalid("specify a change"))?;
        let table = self.target(&self.base.table(caller.tenant.id, &table)?)?.table;
        let handler = self.clone();
        let (sender, result) = mpsc::channel(1);
        self.base.services().work.spawn(async move {
            let work = async {
                match &change {
                    Change::Rename(new) => {
                        Box::pin(handler.rename_table(&caller, &table, new, plan)).await
                    }
                    _ => Box::pin(handler.alter_column(&caller, &table, &change, plan)).await,
                }
            };
            let done = tokio::select! {
                done = work => done,
                () = sender.closed() => return,
            };
            let table_id = table.id.to_string();
            let change = describe(&table.name, &change);
            let done = done.map(|done| pb::AlterTableResponse { table_id, change, ..done });
            // The caller may have gone.
            let _ = sender.send(done.map_err(Status::from)).await;
        });
        Ok(ReceiverStream::new(result))
    }

    /// Runs `DROP TABLE` or `ALTER TABLE` on a Silver table, or only checks it.
    ///
    /// The caller must have authorized the user.
    #[boxed]
    pub async fn edit_table(
        &self,
        by: &Principal,
        name: &str,
        edit: &TableEdit,
        is_plan: bool,
    ) -> Result<(), Error> {
        let caller = &Caller { tenant: self.base.tenant(by, "")?, principal: by.clone() };
        let table = self.base.table(caller.tenant.id, &format!("silver.{name}"))?;
        let change = match edit.clone() {
            TableEdit::Drop => {
                let by = caller.principal.email.as_str().into();
                return Box::pin(self.drop_table(caller, &by, &table, is_plan)).await.map(drop);
            }
            TableEdit::Rename(new) => {
                return Box::pin(self.rename_table(caller, &table, &new, is_plan)).await.map(drop);
            }
            TableEdit::DropColumn(column, _) => Change::DropColumn(column),
            TableEdit::RenameColumn(column, name) => {
                Change::RenameColumn(pb::ColumnRename { column, name })
            }
            TableEdit::RetypeColumn(column, new_type) => {
                Change::RetypeColumn(pb::ColumnRetype { column, new_type, ..Default::default() })
            }
        };
        Box::pin(self.alter_column(caller, &table, &change, is_plan)).await.map(drop)
    }

    /// Reads a table again, and checks that it can be changed.
    fn target(&self, listed_table: &Table) -> Result<Target, Error> {
        let catalog = &self.base.services().catalog;
        let table = catalog.view().table(listed_table.id)?;
        let shown = format!("{}.{}", listed_table.layer, listed_table.name);
        if table.name != listed_table.name {
            return Err(conflict(format!("{shown} has been renamed to {}", table.name)));
        }
        let Some((pack, changes)) = self.base.defining_pack(&table)?.zip(table.changes) else {
            return Err(invalid(format!(
                "{shown} is not a Silver table that a pinned pack defines"
            )));
        };
        let view = catalog.view();
        let on_person = view
            .holds(table.tenant_id)?
            .into_iter()
            .find(|hold| matches!(hold.scope, HoldScope::Subject(_)));
        if let Some(hold) = view.hold_on(&view.table(changes)?)?.or(on_person) {
            return Err(conflict(format!("{shown} is under legal hold {:?}", hold.name))
                .advise("; release it with `{}`", [Step::ReleaseHold.on(&hold.name)]));
        }
        Ok(Target { table, pack })
    }

    pub(crate) async fn lock_table(
        &self,
        caller: &Caller,
        table: &str,
        kind: OperationKind,
        summary: String,
    ) -> Result<Transaction, Error> {
        let Caller { principal, tenant } = caller;
        Transaction::begin(self.base.services(), &principal.email, tenant.id, table, kind, summary)
            .await
    }
}
