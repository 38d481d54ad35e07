//! Exports a tenant's configuration as [`files`], and makes a tenant match such files.
//!
//! A **resource** is one thing that the files declare, such as a connector or a user. A **change**
//! describes how one resource differs from its files, and a **step** holds the calls that make it.
//! A **plan** is the checked steps, and an **application** carries one out. To **prune** is to
//! delete the resources that earlier files declared and these omit.
//!
//! Each of the [`kinds`], and the [`definitions`], compares its files with the catalog and checks the
//! differences. Only a [`plan`] that is valid as a whole is applied, through the ordinary calls.

mod automation;
mod change;
#[cfg(test)]
mod coverage_tests;
mod definitions;
mod drift;
mod files;
pub(crate) mod fleet;
mod kinds;
mod lock;
mod meaning;
mod ownership;
mod plan;
mod renames;
mod secrets;
mod variables;

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_actors::services::in_progress::Work;
use lakewright_api::admin as pb;
use lakewright_proto::{Error, ErrorCode, boxed, invalid};
use lakewright_query::activity::Client;
use lakewright_query::tables::is_lost_conflict;
use lakewright_server::auth::Action;
use tonic::Request;

use self::change::{Change, Context};
use self::files::Files;
use self::ownership::Ownership;
use self::plan::Plan;
use self::variables::Variables;
use crate::access::Caller;
use crate::base::Base;
use crate::data::packs::PackHandler;
use crate::data::sinks::SinkHandler;
use crate::data::tables::TableHandler;
use crate::identity::IdentityHandler;
use crate::ingestion::ConnectorHandler;
use crate::lake::LakeHandler;
use crate::logins::Logins;
use crate::tenancy::grants::GrantHandler;
use crate::tenancy::users::UserHandler;
use crate::tenancy::watches::WatchHandler;
use crate::tenancy::watches::mail::server::MailServerHandler;
use crate::tenancy::webhooks::WebhookHandler;

/// The applied changes that an error names, because it travels in a header.
const MAX_NAMED_CHANGES: usize = 20;
/// Attempts of an application that changes of access rules or SQL tables overtake.
const MAX_ATTEMPTS: usize = 10;

fn client_of<T>(request: &Request<T>) -> Client {
    request.extensions().get::<Client>().copied().unwrap_or_default()
}

/// Exports, plans and applies the configuration of a tenant.
#[derive(Clone)]
pub(crate) struct ConfigurationHandler {
    pub base: Arc<Base>,
    pub identity: Arc<IdentityHandler>,
    pub users: Arc<UserHandler>,
    pub grants: Arc<GrantHandler>,
    pub watches: Arc<WatchHandler>,
    pub mail_server: Arc<MailServerHandler>,
    pub webhooks: Arc<WebhookHandler>,
    pub connectors: Arc<ConnectorHandler>,
    pub tables: Arc<TableHandler>,
    pub packs: Arc<PackHandler>,
    pub sinks: Arc<SinkHandler>,
    pub lake: Arc<LakeHandler>,
    pub logins: Arc<Logins>,
}

impl ConfigurationHandler {
    pub(crate) async fn export_configuration(
        &self,
        request: Request<pb::ExportConfigurationRequest>,
    ) -> Result<pb::ExportConfigurationResponse, Error> {
        let caller = &self.base.caller(&request, &request.get_ref().tenant, Action::ReadTenant)?;
        let client = client_of(&request);
        let secrets = &BTreeMap::new();
        let ownership = &Ownership::default();
        let cx = Context { handler: self, caller, client, prunes: false, ownership, secrets };
        Ok(pb::ExportConfigurationResponse { files: plan::export(cx).await?.into_messages() })
    }

    pub(crate) async fn apply_configuration(
        &self,
        request: Request<pb::ApplyConfigurationRequest>,
    ) -> Result<pb::ApplyConfigurationResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadTenant)?;
        let client = client_of(&request);
        let r = request.into_inner();
        if r.files.is_empty() {
            return Err(invalid("there are no configuration files"));
        } else if r.validate_only {
            return self.configure_for(caller, client, r).await;
        }
        // A client that disconnects must not leave half of the changes.
        let handler = self.clone();
        let task = tokio::spawn(async move {
            let _busy = handler.base.services().in_progress.begin(Work::Request);
            handler.configure_for(caller, client, r).await
        });
        task.await.map_err(|e| Error::new(ErrorCode::Internal, format!("cannot apply: {e}")))?
    }

    #[boxed]
    async fn configure(
        &self,
        caller: Caller,
        client: Client,
        r: pb::ApplyConfigurationRequest,
        ownership: &Ownership,
    ) -> Result<pb::ApplyConfigurationResponse, Error> {
        let secrets = r.secrets.iter().map(|(name, value)| (name.to_lowercase(), value.clone()));
        let secrets = &BTreeMap::from_iter(secrets);
        let cx =
            Context { handler: self, caller: &caller, client, prunes: r.prune, ownership, secrets };
        // This plan is made without the lock, so that only a permitted change can hold it.
        let (Plan { definitions, access, .. }, mut response) = planned(cx, &r).await?;
        require_reviewed(&r, &response)?;
        if r.validate_only && !r.skip_effects {
            definitions.try_builds(cx).await?;
            response.effects = Some(match response.changes.is_empty() {
                true => pb::ConfigurationEffects::default(),
                false => Box::pin(meaning::of(cx, &definitions, &access.change)).await?,
            });
        }
        if r.validate_only {
            return Ok(response);
        }
        drop((definitions, access));
        if !response.changes.is_empty() || ownership.is_outdated(r.prune) {
            let mut done = Vec::new();
            let work = Box::pin(apply(cx, &r, &mut done));
            let result =
                Box::pin(lock::holding(&self.base.services().catalog, cx.id(), work)).await;
            response = result.map_err(|e| with_progress(e, &done))?;
        }
        if let Err(mut e) = self.tables.await_rebuilds(cx.id()).await {
            caller.withhold(&mut e.message);
            return Err(e);
        }
        Ok(response)
    }
}

/// Plans and makes the changes, and again the remaining ones if another change overtakes them.
async fn apply(
    cx: Context<'_>,
    r: &pb::ApplyConfigurationRequest,
    done: &mut Vec<Change>,
) -> Result<pb::ApplyConfigurationResponse, Error> {
    let mut first = None::<pb::ApplyConfigurationResponse>;
    let mut attempts = 0;
    loop {
        let ownership = &Ownership::read(&cx.handler.base, &cx.caller.tenant)?;
        let cx = Context { ownership, ..cx };
        let (plan, response) = planned(cx, r).await?;
        let is_remainder = first
            .as_ref()
            .is_some_and(|first| response.changes.iter().all(|rest| first.changes.contains(rest)));
        if !is_remainder {
            require_reviewed(r, &response)?;
        }
        let response = first.get_or_insert(response);
        attempts += 1;
        match Box::pin(plan.apply(cx, done)).await {
            Ok(()) => return Ok(std::mem::take(response)),
            Err(e) if attempts < MAX_ATTEMPTS && is_lost_conflict(&e) => {}
            Err(e) => return Err(e),
        }
    }
}

/// Fails if the request expects another plan.
fn require_reviewed(
    r: &pb::ApplyConfigurationRequest,
    plan: &pb::ApplyConfigurationResponse,
) -> Result<(), Error> {
    if !r.fingerprint.is_empty() && r.fingerprint != plan.fingerprint && !plan.changes.is_empty() {
        let why = "the files or the tenant have changed since that plan; review a new one";
        return Err(Error::new(ErrorCode::Conflict, why));
    }
    Ok(())
}

/// Returns the plan and its description.
async fn planned<'a>(
    cx: Context<'a>,
    r: &pb::ApplyConfigurationRequest,
) -> Result<(Plan<'a>, pb::ApplyConfigurationResponse), Error> {
    let mut attempts = 1;
    let plan = loop {
        let variables = Variables(r.variables.clone().into_iter().collect());
        match Box::pin(plan::plan(cx, Files::new(&r.files, variables)?)).await {
            Err(e) if attempts < MAX_ATTEMPTS && is_lost_conflict(&e) => attempts += 1,
            result => break result?,
        }
    };
    let changes = plan.changes();
    let warnings = plan.steps.warnings.clone();
    automation::require_safe(cx, &changes, &plan.access.change.new_users)?;
    let fingerprint = plan::fingerprint(cx, &changes);
    Ok((plan, pb::ApplyConfigurationResponse { changes, fingerprint, effects: None, warnings }))
}

/// Adds the changes that were made before an error.
fn with_progress(e: Error, done: &[Change]) -> Error {
    if done.is_empty() {
        return e;
    }
    let mut names = Vec::from_iter(done.iter().take(MAX_NAMED_CHANGES).map(Change::title));
    let others = done.len() - names.len();
    names.extend((others > 0).then(|| format!("{others} more")));
    let message = format!(
        "{}\nalready applied: {}\napply the files again to make the remaining changes",
        e.message,
        names.join(", ")
    );
    // Other codes tell a client that nothing has changed.
    Error { code: ErrorCode::Conflict, message, ..e }
}
