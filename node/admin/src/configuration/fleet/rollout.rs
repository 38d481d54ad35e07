//! Applies the plan of a fleet in waves, and stops at the first failure.

use futures::StreamExt as _;
use futures::stream::FuturesUnordered;
use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, FleetCommand};
use lakewright_catalog::records::Tenant;
use lakewright_proto::{Error, ErrorCode, Feature, Layer, TenantId};
use lakewright_server::auth::Principal;
use tonic::Request;

use super::plan::Step;
use super::{Fleet, named};
use crate::access::Caller;
use crate::configuration::definitions::pack_place;
use crate::configuration::drift;

/// The tenants of a wave that are applied at once, after the first has succeeded.
const PARALLEL: usize = 4;

type Applied = Result<pb::ApplyConfigurationResponse, Error>;

impl Fleet {
    pub(super) async fn roll_out(&self, steps: Vec<Step>) -> Result<(), Error> {
        self.handler.base.services().catalog.require(Feature::Version2)?;
        let mut waves: Vec<Vec<Step>> = Vec::new();
        for step in steps {
            let wave = self.tenant_of(&step).wave;
            match waves.last_mut().filter(|last| self.tenant_of(&last[0]).wave == wave) {
                Some(last) => last.push(step),
                None => waves.push(vec![step]),
            }
        }
        for mut wave in waves {
            // A tenant at which an earlier call failed must succeed before another one changes.
            wave.sort_by_key(|step| step.has_changes);
            self.run_wave(wave).await?;
        }
        Ok(())
    }

    fn tenant_of(&self, step: &Step) -> &pb::FleetTenant {
        &self.request.tenants[step.index]
    }

    async fn run_wave(&self, wave: Vec<Step>) -> Result<(), Error> {
        let mut waiting = wave.into_iter();
        let mut running = FuturesUnordered::new();
        let mut failed = Vec::new();
        let mut limit = 1;
        loop {
            while running.len() < limit && failed.is_empty() && self.require_wanted().is_ok() {
                let Some(step) = waiting.next() else { break };
                running.push(Box::pin(async move {
                    let result = Box::pin(self.apply_one(&step)).await;
                    (step, result)
                }));
            }
            let Some((step, result)) = running.next().await else { break };
            let tenant = self.tenant_of(&step);
            let state = match &result {
                Ok(applied) if applied.changes.is_empty() => pb::FleetState::Unchanged,
                Ok(_) => {
                    limit = PARALLEL;
                    pb::FleetState::Applied
                }
                Err(_) => {
                    failed.push(tenant.slug.as_str());
                    pb::FleetState::Failed
                }
            };
            self.report(tenant, state, result);
        }
        if !failed.is_empty() {
            let message = format!(
                "the rollout stopped at {}; correct the files or apply the previous ones",
                named(&failed)
            );
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        if waiting.len() == 0 { Ok(()) } else { self.require_wanted() }
    }

    async fn apply_one(&self, step: &Step) -> Applied {
        let tenant = self.tenant_of(step);
        let stored = self.stored(tenant)?;
        let (mut wanted, change) = self.wanted(tenant, stored.as_ref())?;
        if change.is_some() {
            wanted.id = Box::pin(self.write_tenant(&wanted, stored.is_none())).await?;
        }
        let mut request = self.request_for(tenant);
        if !self.request.fingerprint.is_empty() {
            request.fingerprint.clone_from(&step.fingerprint);
        }
        let source = drift::source(&request);
        let caller = || Caller { principal: self.principal.clone(), tenant: wanted.clone() };
        let mut applied =
            self.handler.configuration.configure_for(caller(), self.client, request).await?;
        Box::pin(self.build_marts(&caller(), source)).await?;
        applied.changes.splice(0..0, change);
        Ok(applied)
    }

    /// Returns a request that has the permissions of a configuration of `tenant`.
    fn configuring<T>(&self, tenant: TenantId, message: T) -> Request<T> {
        let mut request = Request::new(message);
        let principal = Principal { configures: Some(tenant), ..self.principal.clone() };
        request.extensions_mut().insert(principal);
        request.extensions_mut().insert(self.client);
        request
    }

    /// Creates or updates a tenant, and returns its ID.
    async fn write_tenant(&self, wanted: &Tenant, is_new: bool) -> Result<TenantId, Error> {
        let written = if is_new {
            let message = pb::CreateTenantRequest {
                slug: wanted.slug.clone(),
                name: wanted.name.clone(),
                plan_name: wanted.plan.clone(),
                ..Default::default()
            };
            self.handler
                .tenants
                .create_tenant(self.configuring(self.principal.tenant_id, message))
                .await?
        } else {
            let message = pb::UpdateTenantRequest {
                tenant: wanted.id.to_string(),
                name: Some(wanted.name.clone()),
                plan_name: wanted.plan.clone(),
                ..Default::default()
            };
            self.handler.tenants.update_tenant(self.configuring(wanted.id, message)).await?
        };
        written.id.parse()
    }

    /// Builds the declared marts. Those of a tenant's own users must not stop a rollout.
    async fn build_marts(&self, caller: &Caller, source: String) -> Result<(), Error> {
        let tenant = caller.tenant.id;
        let declared = drift::applied(&self.handler.base, tenant)?.unwrap_or_default().resources;
        let mut marts: Vec<(Layer, String)> = Vec::new();
        for (loaded, mart) in self.handler.base.engine().session(tenant, None)?.marts()? {
            if declared.contains_key(&pack_place(loaded.pack.name()))
                || declared.contains_key(&drift::view_name(&mart.name))
            {
                marts.push((mart.layer, mart.name));
            }
        }
        if !marts.is_empty()
            && let Some((mart, mut e)) =
                self.handler.marts.make_current(tenant, marts).await?.pop_first()
        {
            caller.withhold(&mut e.message);
            let message =
                format!("its files are applied, but {mart} cannot be built: {}", e.message);
            return Err(Error::new(ErrorCode::Unmet, message));
        }
        let built = Command::Fleet(tenant, FleetCommand::NoteBuilt(source));
        self.handler.base.propose(&self.principal, "", built).await.map(drop)
    }
}
