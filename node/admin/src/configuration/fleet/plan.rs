//! Plans every tenant of a fleet, including those that do not exist yet.

use lakewright_api::admin as pb;
use lakewright_catalog::records::{Status, Tenant};
use lakewright_proto::{Error, ErrorCode, TenantId, invalid};
use prost::Message as _;
use sha2::{Digest as _, Sha256};

use super::{Fleet, named};
use crate::access::Caller;
use crate::configuration::change::Change;
use crate::configuration::drift;
use crate::configuration::files::yaml;

/// The work that one tenant needs.
pub(super) struct Step {
    /// Its position in the request.
    pub index: usize,
    /// Without changes, only its marts remain to be built.
    pub has_changes: bool,
    /// That of the changes by its files. Empty for a new tenant.
    pub fingerprint: String,
}

/// A valid plan for all tenants.
pub(super) struct Plan {
    pub steps: Vec<Step>,
    pub fingerprint: String,
}

fn describe(name: &str, plan: &str) -> Result<String, Error> {
    yaml(&serde_json::json!({ "name": name, "plan": plan }))
}

impl Fleet {
    /// Reports each tenant's plan, and fails if any is invalid.
    pub(super) async fn plan(&self) -> Result<Plan, Error> {
        let mut digest = Sha256::new();
        let mut steps = Vec::new();
        let mut failed = Vec::new();
        for (index, tenant) in self.request.tenants.iter().enumerate() {
            self.require_wanted()?;
            // Planning seldom waits, and would keep other requests off the thread.
            tokio::task::yield_now().await;
            let stored = self.stored(tenant)?;
            if stored.as_ref().is_some_and(|stored| stored.status == Status::Suspended) {
                self.report(tenant, pb::FleetState::Suspended, Ok(Default::default()));
                continue;
            }
            let plan = match Box::pin(self.plan_one(tenant, stored.as_ref())).await {
                Ok(plan) => plan,
                Err(e) => {
                    failed.push(tenant.slug.as_str());
                    self.report(tenant, pb::FleetState::Failed, Err(e));
                    continue;
                }
            };
            for change in &plan.changes {
                digest.update(tenant.slug.encode_length_delimited_to_vec());
                digest.update(change.encode_length_delimited_to_vec());
            }
            let has_changes = !plan.changes.is_empty();
            if has_changes || !self.request.validate_only && !self.is_built(tenant, stored)? {
                steps.push(Step { index, has_changes, fingerprint: plan.fingerprint.clone() });
            }
            let state =
                if has_changes { pb::FleetState::Planned } else { pb::FleetState::Unchanged };
            self.report(tenant, state, Ok(plan));
        }
        if !failed.is_empty() {
            let names = named(&failed);
            return Err(invalid(format!("the plan failed for {names}; nothing was changed")));
        }
        Ok(Plan { steps, fingerprint: hex::encode(&digest.finalize()[..16]) })
    }

    /// Returns a tenant's record, or `None` if the caller could create it.
    pub(super) fn stored(&self, tenant: &pb::FleetTenant) -> Result<Option<Tenant>, Error> {
        if !self.principal.sees_all_tenants() {
            return self.handler.base.tenant(&self.principal, &tenant.slug).map(Some);
        }
        Ok(self.handler.base.services().catalog.view().tenant_by_slug(&tenant.slug)?)
    }

    /// Returns whether a rollout of these files has built the tenant's marts. Otherwise, the next
    /// call would pass a tenant at which this one has failed.
    fn is_built(&self, tenant: &pb::FleetTenant, stored: Option<Tenant>) -> Result<bool, Error> {
        let Some(stored) = stored else { return Ok(false) };
        let source = drift::source(&self.request_for(tenant));
        let applied = drift::applied(&self.handler.base, stored.id)?;
        Ok(applied.is_some_and(|applied| applied.is_built && applied.source == source))
    }

    /// Returns a tenant's record as it will be, and the change that this needs.
    pub(super) fn wanted(
        &self,
        tenant: &pb::FleetTenant,
        stored: Option<&Tenant>,
    ) -> Result<(Tenant, Option<pb::ConfigurationChange>), Error> {
        let slug = &tenant.slug;
        let mut wanted = match stored {
            Some(stored) => stored.clone(),
            None => {
                let plan = self.handler.tenants.chosen_plan("")?;
                Tenant::new(TenantId::generate(), slug.clone(), slug.clone(), plan, 0)
            }
        };
        if !tenant.name.is_empty() {
            wanted.name.clone_from(&tenant.name);
        }
        if !tenant.plan_name.is_empty() && tenant.plan_name != wanted.plan {
            wanted.plan = self.handler.tenants.chosen_plan(&tenant.plan_name)?;
        }
        let before = stored.map(|stored| describe(&stored.name, &stored.plan)).transpose()?;
        let after = describe(&wanted.name, &wanted.plan)?;
        let change = Change::between("tenant", "", before, Some(after));
        if change.is_some() && !self.principal.sees_all_tenants() {
            let why = "only a user of the tenant `system` can change a tenant's name or plan";
            return Err(Error::new(ErrorCode::PermissionDenied, why));
        }
        Ok((wanted, change.as_ref().map(Change::message)))
    }

    async fn plan_one(
        &self,
        tenant: &pb::FleetTenant,
        stored: Option<&Tenant>,
    ) -> Result<pb::ApplyConfigurationResponse, Error> {
        let (wanted, change) = self.wanted(tenant, stored)?;
        let planned_tenants = self.handler.base.services().catalog.planned_tenants();
        let _planned = stored.is_none().then(|| planned_tenants.add(wanted.clone()));
        let request = pb::ApplyConfigurationRequest {
            validate_only: true,
            skip_effects: self.request.skip_effects
                || !self.request.validate_only
                || stored.is_none(),
            ..self.request_for(tenant)
        };
        let caller = Caller { principal: self.principal.clone(), tenant: wanted };
        let mut plan =
            self.handler.configuration.configure_for(caller, self.client, request).await?;
        if stored.is_none() {
            // It depends on the ID, which is provisional.
            plan.fingerprint.clear();
        }
        plan.changes.splice(0..0, change);
        Ok(plan)
    }
}
