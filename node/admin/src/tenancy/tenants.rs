//! Tenant RPCs.

use std::sync::Arc;

use lakewright_actors::runs::system_tables;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Resource};
use lakewright_catalog::keyspace::{PackPins, Tenants};
use lakewright_catalog::records::{Status, Tenant};
use lakewright_catalog::usage::Usage;
use lakewright_proto::ids::validate_slug;
use lakewright_proto::{Error, ErrorCode, Feature, TenantId, reasons};
use lakewright_server::auth::{Action, Principal};
use tonic::Request;

use crate::access::{not_found, principal};
use crate::base::Base;
use crate::convert;
use crate::pages::page;

/// Handles the calls on tenants, their plans and their usage.
#[derive(Clone)]
pub(crate) struct TenantHandler {
    pub base: Arc<Base>,
}

impl TenantHandler {
    pub(crate) async fn create_tenant(
        &self,
        request: Request<pb::CreateTenantRequest>,
    ) -> Result<pb::Tenant, Error> {
        let caller = self.base.caller(&request, "", Action::ManageTenants)?;
        let r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        validate_slug("tenant slug", &r.slug)?;
        let id = TenantId::generate();
        let plan = self.chosen_plan(&r.plan_name)?;
        let name = if r.name.is_empty() { r.slug.clone() } else { r.name };
        let mut tenant = Tenant::new(id, r.slug, name, plan, 0);
        // A node of 1.1 cannot decode the field.
        if !self.base.services().catalog.supports(Feature::Version2)? {
            tenant.migrated_to = 0;
        }
        let created = self
            .base
            .make(&by, Command::CreateTenant { tables: system_tables(id)?, tenant })
            .await?;
        let created = self
            .base
            .services()
            .catalog
            .view()
            .get::<Tenants>(&created.id.parse()?)
            .map_err(Error::from)?;
        self.tenant_message(&created.ok_or_else(|| not_found("the new tenant"))?)
    }

    pub(crate) fn tenant_message(&self, tenant: &Tenant) -> Result<pb::Tenant, Error> {
        let view = self.base.services().catalog.view();
        let pack = view.scan::<PackPins>(&tenant.id)?.into_iter().map(|(_, hash)| hash).next();
        Ok(convert::tenant(tenant, pack.unwrap_or_default()))
    }

    pub(crate) async fn get_tenant(
        &self,
        request: Request<pb::GetTenantRequest>,
    ) -> Result<pb::Tenant, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadTenant)?;
        self.tenant_message(&caller.tenant)
    }

    pub(crate) async fn get_tenant_storage(
        &self,
        request: Request<pb::GetTenantStorageRequest>,
    ) -> Result<pb::TenantStorage, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadTenant)?;
        let counted = lakewright_actors::maintenance::count_storage::count_tenant(
            self.base.services(),
            caller.tenant.id,
        )
        .await;
        let counted = counted.map_err(|e| {
            Error::new(ErrorCode::Unavailable, format!("cannot list the object store: {e}"))
        })?;
        let layer = |u: Usage| pb::LayerStorage {
            layer: u.layer,
            objects: u.objects,
            bytes: u.bytes,
            replaced_bytes: u.replaced_bytes,
        };
        Ok(pb::TenantStorage { layers: counted.into_iter().map(layer).collect() })
    }

    pub(crate) async fn list_tenants(
        &self,
        request: Request<pb::ListTenantsRequest>,
    ) -> Result<pb::ListTenantsResponse, Error> {
        let principal = principal(&request)?;
        let r = request.into_inner();
        let mut all: Vec<Tenant> = self
            .base
            .services()
            .catalog
            .view()
            .all::<Tenants>()
            .map_err(Error::from)?
            .into_iter()
            .map(|(_, t)| t)
            .collect();
        all.retain(|t| principal.sees_all_tenants() || t.id == principal.tenant_id);
        let (rows, next_page_token) = page(all, r.page_size, &r.page_token, |t| t.slug.clone())?;
        Ok(pb::ListTenantsResponse {
            tenants: rows.iter().map(|t| self.tenant_message(t)).collect::<Result<_, _>>()?,
            next_page_token,
        })
    }

    pub(crate) async fn update_tenant(
        &self,
        request: Request<pb::UpdateTenantRequest>,
    ) -> Result<pb::Tenant, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageTenants)?;
        let r = request.into_inner();
        let plan = (!r.plan_name.is_empty()).then(|| self.chosen_plan(&r.plan_name)).transpose()?;
        let id = caller.tenant.id;
        self.change_tenant(
            &caller.principal,
            &r.request_id,
            &r.etag,
            Command::UpdateTenant { tenant: id, name: r.name, plan, status: None },
            id,
        )
        .await
    }

    pub(crate) async fn suspend_tenant(
        &self,
        request: Request<pb::SuspendTenantRequest>,
    ) -> Result<pb::Tenant, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageTenants)?;
        let r = request.into_inner();
        let status = Some(if r.suspended { Status::Suspended } else { Status::Active });
        let id = caller.tenant.id;
        self.change_tenant(
            &caller.principal,
            &r.request_id,
            "",
            Command::UpdateTenant { tenant: id, name: None, plan: None, status },
            id,
        )
        .await
    }

    async fn change_tenant(
        &self,
        principal: &Principal,
        request: &str,
        etag: &str,
        change: Command,
        id: TenantId,
    ) -> Result<pb::Tenant, Error> {
        self.base.propose_if(principal, request, Resource::Tenant(id).at(etag), change).await?;
        let tenant =
            self.base.services().catalog.view().get::<Tenants>(&id).map_err(Error::from)?;
        tenant.map(|t| self.tenant_message(&t)).transpose()?.ok_or_else(|| {
            not_found(format_args!("tenant {id}")).because(reasons::UNKNOWN_TENANT, &[])
        })
    }
}
