//! RPCs for plans.

use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, Resource, Tagged as _, UsageCommand};
use lakewright_catalog::keyspace::Plans;
use lakewright_catalog::records::PlanLimits;
use lakewright_catalog::{Read as _, Rejection};
use lakewright_proto::ids::validate_slug;
use lakewright_proto::{Error, invalid};
use lakewright_server::auth::Action;
use tonic::Request;

use super::tenants::TenantHandler;
use crate::pages::page;

pub(super) fn message(name: String, limits: PlanLimits) -> pb::Plan {
    pb::Plan {
        etag: limits.etag(),
        name,
        max_users: limits.max_users,
        max_connectors: limits.max_connectors,
        max_storage_bytes: limits.max_storage_bytes,
        max_queries: limits.max_queries,
        max_connections: limits.max_connections,
        query_timeout_ms: limits.query_timeout_ms,
    }
}

impl TenantHandler {
    /// Returns the plan that a request selects. Only `standard` and `large` need no definition.
    pub(crate) fn chosen_plan(&self, name: &str) -> Result<String, Error> {
        let name = if name.is_empty() { "standard" } else { name }.to_owned();
        if !matches!(name.as_str(), "standard" | "large")
            && self.base.services().catalog.view().get::<Plans>(&name)?.is_none()
        {
            return Err(Rejection::PlanMissing.error(&[&name]));
        }
        Ok(name)
    }

    pub(crate) async fn set_plan(
        &self,
        request: Request<pb::SetPlanRequest>,
    ) -> Result<pb::Plan, Error> {
        let caller = self.base.caller(&request, "", Action::ManageTenants)?;
        let r = request.into_inner();
        let plan = r.plan.unwrap_or_default();
        validate_slug("plan name", &plan.name)?;
        if [
            plan.max_users,
            plan.max_connectors,
            plan.max_storage_bytes,
            plan.max_queries,
            plan.max_connections,
            plan.query_timeout_ms,
        ]
        .contains(&Some(0))
        {
            return Err(invalid("a limit must be greater than 0; omit it for no limit"));
        }
        let limits = PlanLimits {
            max_users: plan.max_users,
            max_connectors: plan.max_connectors,
            max_storage_bytes: plan.max_storage_bytes,
            max_queries: plan.max_queries,
            max_connections: plan.max_connections,
            query_timeout_ms: plan.query_timeout_ms,
        };
        let etag = limits.etag();
        let expected = Resource::Plan(plan.name.clone()).at(&r.etag);
        let command = Command::Usage(UsageCommand::SetPlan(plan.name.clone(), limits));
        self.base.propose_if(&caller.principal, &r.request_id, expected, command).await?;
        Ok(pb::Plan { etag, ..plan })
    }

    pub(crate) async fn list_plans(
        &self,
        request: Request<pb::ListPlansRequest>,
    ) -> Result<pb::ListPlansResponse, Error> {
        self.base.caller(&request, "", Action::ManageTenants)?;
        let r = request.into_inner();
        let all = self.base.services().catalog.view().all::<Plans>()?;
        let all: Vec<pb::Plan> =
            all.into_iter().map(|(name, limits)| message(name, limits)).collect();
        let (plans, next_page_token) =
            page(all, r.page_size, &r.page_token, |plan| plan.name.clone())?;
        Ok(pb::ListPlansResponse { plans, next_page_token })
    }

    pub(crate) async fn delete_plan(
        &self,
        request: Request<pb::DeletePlanRequest>,
    ) -> Result<pb::DeletePlanResponse, Error> {
        let caller = self.base.caller(&request, "", Action::ManageTenants)?;
        let r = request.into_inner();
        validate_slug("plan name", &r.name)?;
        let command = Command::Usage(UsageCommand::DeletePlan(r.name));
        self.base.propose(&caller.principal, &r.request_id, command).await?;
        Ok(pb::DeletePlanResponse {})
    }
}
