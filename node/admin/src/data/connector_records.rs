//! Removes the records of a deleted connector from every table.

use std::collections::HashSet;

use lakewright_actors::packs::tables::shards;
use lakewright_actors::transaction::{OperationKind, Target, Transaction, Undo};
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Tables;
use lakewright_catalog::records::{ConnectorStatus, Table};
use lakewright_proto::{Advise as _, ConnectorId, Error, ErrorCode, RecordAddress, RunId, Step};
use lakewright_server::auth::{Action, authorize};

use super::tables::TableHandler;
use crate::access::Caller;

impl TableHandler {
    /// Undoes a connector's runs, the latest first. An interrupted removal can be repeated.
    pub(crate) async fn remove_connector_records(
        &self,
        caller: &Caller,
        name: &str,
        is_preview: bool,
    ) -> Result<pb::DeleteResponse, Error> {
        let services = self.base.services();
        let tenant = caller.tenant.id;
        authorize(&caller.principal, Action::ManagePacks, tenant)?;
        authorize(&caller.principal, Action::ManageConnectors, tenant)?;
        let connector = self.base.past_connector(tenant, name)?;
        let note = "Other records are kept, as are Bronze, table history and the earlier days of \
                    marts. Closed months may be restated.";
        let response = pb::DeleteResponse {
            what: format!("the records of connector {} ({})", connector.name, connector.id),
            id: connector.id.to_string(),
            notes: vec![note.to_owned()],
            is_gone: false,
        };
        if is_preview {
            return Ok(response);
        }
        if !matches!(connector.status, ConnectorStatus::Deleted { .. }) {
            let message = format!("connector {} can still ingest; delete it first", connector.name);
            return Err(Error::new(ErrorCode::Unmet, message));
        }
        let tables = services.catalog.view().scan::<Tables>(&tenant)?;
        for (_, table) in tables {
            let mut undone = HashSet::new();
            while let Some(run) = self.last_run_in(&table, connector.id)? {
                if !undone.insert(run) {
                    let message =
                        format!("run {run} still has records in {0} after its undo", table.name)
                            .identifying(Step::ShowRun, run)
                            .advise("; see `{}`", [Step::ListOperations.on(&table.name)]);
                    return Err(Error::new(ErrorCode::Conflict, message));
                }
                let by = &caller.principal.email;
                let kind = OperationKind::Undo;
                let begin =
                    Transaction::begin(services, by, tenant, &table.name, kind, String::new());
                let undo =
                    Box::pin(Undo::plan(Box::pin(begin).await?, &Target::Id(run), false)).await?;
                Box::pin(undo.apply()).await?;
            }
        }
        Ok(response)
    }

    /// Returns a run of the connector whose records are still in effect in a Silver table.
    fn last_run_in(&self, table: &Table, connector: ConnectorId) -> Result<Option<RunId>, Error> {
        let view = self.base.services().catalog.view();
        for shard in shards(&view, table.tenant_id, &table.streams)? {
            if table.buckets == 0 || shard.connector_id != connector {
                continue;
            }
            let withdrawn = view.withdrawn(shard.id)?;
            if let Some(offset) = (0..shard.next_offset).rfind(|at| !withdrawn.contains(*at)) {
                return Ok(Some(view.commit_of(RecordAddress { shard: shard.id, offset })?.run));
            }
        }
        Ok(None)
    }
}
