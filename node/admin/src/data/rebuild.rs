//! Table rebuild requests and status.

use lakewright_actors::reprocess::{rebuild, repair};
use lakewright_api::admin as pb;
use lakewright_catalog::command::Command;
use lakewright_catalog::records::Table;
use lakewright_proto::{Error, TenantId};
use lakewright_server::auth::{Action, authorize};
use tonic::Request;

use super::tables::TableHandler;
use crate::convert;

impl TableHandler {
    pub(crate) async fn rebuild_table(
        &self,
        request: Request<pb::RebuildTableRequest>,
    ) -> Result<pb::TableRebuild, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::MaintainTables)?;
        let r = request.into_inner();
        let table = self.base.table(caller.tenant.id, &r.table)?;
        if r.accept_loss {
            authorize(&caller.principal, Action::ManagePacks, caller.tenant.id)?;
        }
        repair::reopen(self.base.services(), &caller.principal.email, &table, r.accept_loss)
            .await?;
        let reason = format!("asked for by {}", caller.principal.email);
        let command = Command::RequestRebuild { tenant: caller.tenant.id, table: table.id, reason };
        self.base.propose(&caller.principal, &r.request_id, command).await?;
        let table = self.base.services().catalog.view().table(table.id).map_err(Error::from)?;
        Ok(self.table_rebuild(&table).unwrap_or_default())
    }

    /// Waits until the tables of a tenant's pinned packs have caught up with them.
    pub(crate) async fn await_rebuilds(&self, tenant: TenantId) -> Result<(), Error> {
        let catalog = &self.base.services().catalog;
        let tables = catalog.view().tables(tenant)?;
        for table in tables.iter().filter(|table| table.pending_rebuild.is_some()) {
            if catalog.view().is_defined(table)? {
                rebuild::await_table(self.base.services(), table.id).await?;
            }
        }
        Ok(())
    }

    /// Returns a table's rebuild status, or `None` if a rebuild was never requested.
    pub(crate) fn table_rebuild(&self, table: &Table) -> Option<pb::TableRebuild> {
        if table.pending_rebuild.is_none() && table.last_rebuild.is_none() {
            return None;
        }
        let failure = rebuild::failure(&self.base.services().catalog.view(), table).ok().flatten();
        let mut out =
            pb::TableRebuild { failure: failure.unwrap_or_default(), ..Default::default() };
        if let Some(wanted) = &table.pending_rebuild {
            out.reason.clone_from(&wanted.reason);
            out.requested_at = Some(convert::time(wanted.requested_at));
            let progress = self.base.services().rebuilds.progress(table.id).unwrap_or_default();
            out.commit = progress.commit.0;
            out.watermark = progress.watermark.0;
            out.records = progress.records;
        }
        if let Some(done) = &table.last_rebuild {
            out.done_at = Some(convert::time(done.at));
            out.pack.clone_from(&done.pack);
            out.upto = done.upto.0;
        }
        Some(out)
    }
}
