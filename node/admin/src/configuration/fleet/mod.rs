//! Plans, applies and reports on the configurations of many tenants.
//!
//! A **fleet** is the tenants of one such call. A **wave** is those with the same wave number, and
//! the waves are applied in order.
//!
//! A call first makes a [`plan`] for every tenant, and starts the [`rollout`] only if all are valid.
//! It keeps no state of its own, so the same call continues after a failure or a crash.

mod plan;
mod rollout;
mod status;

use std::collections::BTreeSet;
use std::sync::Arc;

use lakewright_actors::services::in_progress::Work;
use lakewright_api::admin as pb;
use lakewright_proto::ids::validate_slug;
use lakewright_proto::{Error, ErrorCode, invalid};
use lakewright_query::activity::Client;
use lakewright_server::auth::{Action, Principal, authorize};
use prost::Message as _;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::{Request, Status};

use super::{ConfigurationHandler, client_of, lock};
use crate::base::Base;
use crate::data::marts::MartHandler;
use crate::follow::Responses;
use crate::ingestion::alerts::AlertHandler;
use crate::tenancy::tenants::TenantHandler;

const MAX_TENANTS: usize = 10_000;
/// As much as a request for one tenant can hold.
const MAX_DIRECTORY_BYTES: usize = 4 << 20;
/// The tenants that an error names, because it travels in a header.
const MAX_NAMED_TENANTS: usize = 10;

/// One call of `ApplyFleet`.
struct Fleet {
    handler: FleetHandler,
    principal: Principal,
    client: Client,
    /// Its tenants are in the order of their waves.
    request: pb::ApplyFleetRequest,
    updates: mpsc::Sender<Result<pb::FleetProgress, Status>>,
}

fn validate(request: &pb::ApplyFleetRequest) -> Result<(), Error> {
    if !(1..=MAX_TENANTS).contains(&request.tenants.len()) {
        return Err(invalid(format!("a fleet must have from 1 to {MAX_TENANTS} tenants")));
    }
    for (name, directory) in &request.directories {
        if directory.encoded_len() > MAX_DIRECTORY_BYTES {
            return Err(invalid(format!("{name} exceeds {} MiB", MAX_DIRECTORY_BYTES >> 20)));
        }
    }
    let mut slugs = BTreeSet::new();
    for pb::FleetTenant { slug, directory, .. } in &request.tenants {
        validate_slug("tenant slug", slug)?;
        if slug == "system" {
            return Err(invalid("the tenant `system` cannot be part of a fleet"));
        } else if !slugs.insert(slug) {
            return Err(invalid(format!("tenant {slug} is listed twice")));
        } else if request
            .directories
            .get(directory)
            .is_none_or(|directory| directory.files.is_empty())
        {
            return Err(invalid(format!("tenant {slug}: {directory} has no configuration files")));
        }
    }
    Ok(())
}

/// Lists tenants for an error.
fn named(slugs: &[&str]) -> String {
    let shown = &slugs[..slugs.len().min(MAX_NAMED_TENANTS)];
    match slugs.len() - shown.len() {
        0 => shown.join(", "),
        others => format!("{} and {others} more", shown.join(", ")),
    }
}

/// Handles the calls on the configuration of all tenants.
#[derive(Clone)]
pub(crate) struct FleetHandler {
    pub base: Arc<Base>,
    pub tenants: Arc<TenantHandler>,
    pub marts: Arc<MartHandler>,
    pub alerts: Arc<AlertHandler>,
    pub configuration: Arc<ConfigurationHandler>,
}

impl FleetHandler {
    pub(crate) async fn apply_fleet(
        &self,
        request: Request<pb::ApplyFleetRequest>,
    ) -> Result<Responses<pb::FleetProgress>, Error> {
        let principal = self.base.caller(&request, "", Action::ReadTenant)?.principal;
        let client = client_of(&request);
        let mut request = request.into_inner();
        validate(&request)?;
        if principal.is_of_system && !request.validate_only {
            authorize(&principal, Action::ApplyConfiguration, principal.tenant_id)?;
        }
        request.tenants.sort_by_key(|tenant| (tenant.wave == 0, tenant.wave));
        // All messages fit, so that a slow reader cannot keep the lock.
        let (updates, responses) = mpsc::channel(2 * request.tenants.len() + 1);
        let fleet = Fleet { handler: self.clone(), principal, client, request, updates };
        let busy = self.base.services().in_progress.begin(Work::Request);
        // A client that disconnects must not leave half of a tenant's changes.
        tokio::spawn(async move {
            let last = Box::pin(fleet.run_exclusively()).await;
            let last =
                last.map(|fingerprint| pb::FleetProgress { fingerprint, ..Default::default() });
            // The caller may have disconnected.
            let _ = fleet.updates.try_send(last.map_err(Status::from));
            drop(busy);
        });
        Ok(ReceiverStream::new(responses))
    }
}

impl Fleet {
    /// Two rollouts at once would leave some tenants with the files of each, so they take the lock
    /// of the tenant `system`. The users of other tenants reach only their own.
    async fn run_exclusively(&self) -> Result<String, Error> {
        let work = Box::pin(self.run());
        if self.request.validate_only || !self.principal.is_of_system {
            return work.await;
        }
        let catalog = &self.handler.base.services().catalog;
        Box::pin(lock::holding(catalog, self.principal.tenant_id, work)).await
    }

    /// Returns the fingerprint of the plan.
    async fn run(&self) -> Result<String, Error> {
        let plan = Box::pin(self.plan()).await?;
        let expected = &self.request.fingerprint;
        let has_changes = plan.steps.iter().any(|step| step.has_changes);
        if !expected.is_empty() && *expected != plan.fingerprint && has_changes {
            let why = "the files or the tenants have changed since that plan; review a new one";
            return Err(Error::new(ErrorCode::Conflict, why));
        }
        if !self.request.validate_only {
            Box::pin(self.roll_out(plan.steps)).await?;
        }
        Ok(plan.fingerprint)
    }

    /// Returns the request that applies one tenant's files.
    fn request_for(&self, tenant: &pb::FleetTenant) -> pb::ApplyConfigurationRequest {
        let directory = self.request.directories.get(&tenant.directory);
        let mut variables = tenant.variables.clone();
        variables.entry("tenant".to_owned()).or_insert_with(|| tenant.slug.clone());
        pb::ApplyConfigurationRequest {
            tenant: tenant.slug.clone(),
            files: directory.map(|directory| directory.files.clone()).unwrap_or_default(),
            variables,
            secrets: self.request.secrets.clone(),
            prune: self.request.prune,
            ..Default::default()
        }
    }

    fn report(
        &self,
        tenant: &pb::FleetTenant,
        state: pb::FleetState,
        result: Result<pb::ApplyConfigurationResponse, Error>,
    ) {
        let mut update = pb::FleetProgress {
            tenant: tenant.slug.clone(),
            wave: tenant.wave,
            state: state.into(),
            ..Default::default()
        };
        match result {
            Ok(plan) => update.plan = Some(plan),
            Err(e) => update.error = e.message,
        }
        // The caller may have disconnected.
        let _ = self.updates.try_send(Ok(update));
    }

    /// Fails if the caller has disconnected or the node is stopping.
    fn require_wanted(&self) -> Result<(), Error> {
        match self.updates.is_closed() || self.handler.base.services().stop_fetching.is_cancelled()
        {
            true => Err(Error::new(
                ErrorCode::Cancelled,
                "the call was interrupted between two tenants; repeat it to continue",
            )),
            false => Ok(()),
        }
    }
}
