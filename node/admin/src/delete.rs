//! The `Delete` RPC, which previews or performs a deletion.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_api::admin::delete_request::What;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Deletion};
use lakewright_catalog::keyspace::{TokenIds, Tokens};
use lakewright_proto::{Error, ErrorCode, TokenId};
use lakewright_server::auth::Action;
use tonic::Request;

use super::access::{Caller, not_found, token_owner_filter};
use crate::base::Base;
use crate::data::alter::AlterHandler;
use crate::data::packs::PackHandler;
use crate::data::tables::TableHandler;
use crate::deletion_plan::DeletionPlan;
use crate::ingestion::ConnectorHandler;
use crate::tenancy::tenants::TenantHandler;

/// Handles the `Delete` call.
#[derive(Clone)]
pub(crate) struct DeleteHandler {
    pub base: Arc<Base>,
    pub tenants: Arc<TenantHandler>,
    pub connectors: Arc<ConnectorHandler>,
    pub tables: Arc<TableHandler>,
    pub packs: Arc<PackHandler>,
    pub alter: Arc<AlterHandler>,
}

impl DeleteHandler {
    pub(super) async fn delete(
        &self,
        request: Request<pb::DeleteRequest>,
    ) -> Result<pb::DeleteResponse, Error> {
        let r = request.get_ref().clone();
        let what = r.what.clone().ok_or_else(|| {
            Error::new(ErrorCode::InvalidArgument, "specify a resource to delete")
        })?;
        let may = |action| self.base.caller(&request, &r.tenant, action);
        let mut caller = match &what {
            What::Token(_) => may(Action::ManageOwnTokens).or_else(|_| may(Action::ManageTokens)),
            What::User(_) => may(Action::ManageUsers),
            What::Runs(_) => may(Action::ManageConnectors),
            What::Pack(_) => may(Action::ManagePacks),
            What::Table(_) | What::ConnectorRecords(_) => may(Action::MaintainTables),
            What::WholeTenant(_) => self.base.caller(&request, "", Action::ManageTenants),
        }?;
        if let What::WholeTenant(name) = &what {
            if let Some(gone) = self.tenants.erasure(name)? {
                return Ok(gone);
            }
            caller.tenant = self.base.tenant(&caller.principal, name)?;
        }
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        if self.base.services().catalog.previous_result(&by)?.is_some() {
            return Ok(pb::DeleteResponse {
                what: "the requested resource (in an earlier attempt)".to_owned(),
                ..Default::default()
            });
        }
        let deletion = match what {
            What::Token(id) => self.plan_token_deletion(&caller, &id),
            What::User(name) => self.plan_user_deletion(&caller, &name),
            What::Runs(runs) => self.connectors.plan_run_deletion(&caller, &runs),
            What::Pack(name) => self.packs.plan_pack_deletion(&caller, &name).await,
            What::Table(name) => {
                let table = self.base.table(caller.tenant.id, &name)?;
                if self.base.defining_pack(&table)?.is_some() {
                    return Box::pin(self.alter.drop_table(&caller, &by, &table, r.plan)).await;
                }
                self.tables.plan_table_deletion(&caller, &table)
            }
            What::ConnectorRecords(name) => {
                return Box::pin(self.tables.remove_connector_records(&caller, &name, r.plan))
                    .await;
            }
            What::WholeTenant(_) => {
                if !r.plan {
                    Box::pin(self.tenants.keep_usage(&caller)).await?;
                }
                self.tenants.plan_tenant_deletion(&caller.tenant)
            }
        }?;
        // The last step uses the request's ID, so its completion implies that all steps completed.
        let last = deletion.what.len().saturating_sub(1);
        let steps = deletion.what.into_iter().enumerate();
        for (n, what) in steps.filter(|_| !r.plan) {
            // Identify steps by content, because a retry may find different items.
            let by = if n == last { by.clone() } else { by.step(&format!("{what:?}")) };
            self.base.make(&by, Command::Delete { tenant: caller.tenant.id, what }).await?;
        }
        Ok(deletion.response)
    }

    fn plan_token_deletion(&self, caller: &Caller, id: &str) -> Result<DeletionPlan, Error> {
        let token: TokenId = id.parse()?;
        let view = self.base.services().catalog.view();
        let hash = view.get::<TokenIds>(&(caller.tenant.id, token)).map_err(Error::from)?;
        let record =
            hash.map(|hash| view.get::<Tokens>(&hash)).transpose().map_err(Error::from)?.flatten();
        let record = record.ok_or_else(|| not_found("the token"))?;
        token_owner_filter(&caller.principal, caller.tenant.id, Some(record.user_id))?;
        let notes = vec!["Requests that use it will be rejected.".to_owned()];
        let response = pb::DeleteResponse {
            what: format!("token {} ({token})", record.name),
            id: token.to_string(),
            notes,
            is_gone: false,
        };
        Ok(DeletionPlan { what: vec![Deletion::Token(token)], response })
    }

    fn plan_user_deletion(&self, caller: &Caller, name: &str) -> Result<DeletionPlan, Error> {
        let user = self.base.user(caller.tenant.id, name)?;
        let view = self.base.services().catalog.view();
        let mut tokens = 0;
        for (_, hash) in view.scan::<TokenIds>(&caller.tenant.id).map_err(Error::from)? {
            tokens += usize::from(
                view.get::<Tokens>(&hash)
                    .map_err(Error::from)?
                    .is_some_and(|t| t.user_id == user.id),
            );
        }
        let notes = vec![format!(
            "The user's tokens ({tokens}) are also deleted. Audit log entries are kept."
        )];
        let response = pb::DeleteResponse {
            what: format!("user {} ({})", user.email, user.id),
            id: user.id.to_string(),
            notes,
            is_gone: false,
        };
        Ok(DeletionPlan { what: vec![Deletion::User(user.id)], response })
    }
}
