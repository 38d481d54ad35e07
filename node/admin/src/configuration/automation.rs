//! Lets planners and deployers work on a tenant's configuration without reading its rows.
//!
//! Their roles permit no other change. Only within a plan or an application does the principal have
//! the permissions of the equivalent calls. This module refuses the changes by which it would gain
//! rows, and removes from the result whatever was computed from them.

use std::collections::BTreeMap;

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{IdentityProviders, Watches};
use lakewright_catalog::records::{Role, User};
use lakewright_proto::{Error, ErrorCode, boxed, quote};
use lakewright_query::activity::Client;
use lakewright_server::auth::{Action, Principal, authorize};

use super::change::{Context, configuring};
use super::ownership::Ownership;
use super::secrets::MISSING_SECRET;
use super::{ConfigurationHandler, drift};
use crate::access::Caller;

const WITHHELD: &str = "the reason is withheld, because it may quote data";
/// Each missing secret takes another plan. With this many, all given values are used at once.
const MAX_MISSING_SECRETS: usize = 8;

fn refusal(message: impl Into<String>) -> Error {
    Error::new(ErrorCode::PermissionDenied, message)
}

/// Returns the caller as whom the files are planned or applied.
fn acting(caller: &Caller, action: Action) -> Result<Caller, Error> {
    let Caller { principal, tenant } = caller;
    // The users of `system` have authority over all tenants.
    let is_system = principal.is_of_system && principal.tenant_id == tenant.id;
    let chooses_own_grants = action == Action::ApplyConfiguration
        && caller.can(Action::RunQueries)
        && !caller.can(Action::QueryData)
        && !caller.can(Action::ManageAccess);
    match authorize(principal, action, tenant.id) {
        Ok(()) if is_system && !principal.is_system_admin => {
            Err(refusal("only its administrators can configure the tenant `system`"))
        }
        Ok(()) if chooses_own_grants => {
            Err(refusal("a deployer cannot also be a viewer, whose grants the files decide"))
        }
        Ok(()) if !is_system => Ok(configuring(caller)),
        Err(e) if principal.roles.contains(&Role::Planner) && !caller.can(Action::ReadPacks) => {
            Err(e)
        }
        _ => Ok(Caller { principal: principal.clone(), tenant: tenant.clone() }),
    }
}

impl ConfigurationHandler {
    /// Plans or applies a tenant's files, with the rights that the caller's roles give for that.
    #[boxed]
    pub(super) async fn configure_for(
        &self,
        caller: Caller,
        client: Client,
        request: pb::ApplyConfigurationRequest,
    ) -> Result<pb::ApplyConfigurationResponse, Error> {
        let action = match request.validate_only {
            true => Action::PlanConfiguration,
            false => Action::ApplyConfiguration,
        };
        let actor = acting(&caller, action)?;
        let is_delegated = actor.principal.configures.is_some();
        let replaces_secrets =
            caller.can(Action::ApplyConfiguration) || caller.can(Action::ManageConnectors);
        let ownership = Ownership::read(&self.base, &caller.tenant)?;
        let result = match is_delegated && !replaces_secrets {
            true => Box::pin(self.plan_without_secrets(&caller, client, &request)).await,
            false => self.configure(actor, client, request.clone(), &ownership).await,
        };
        let withholds = is_delegated && !caller.can(Action::QueryData);
        let mut response = match result {
            Err(e) if withholds => return Err(without_values(e, &request)),
            result => result?,
        };
        if withholds {
            withhold(&mut response, &request);
        }
        // A reader's application without changes must not hide drift.
        let has_changes = !response.changes.is_empty();
        let is_authority = is_delegated || caller.can(Action::ManageUsers);
        if !request.validate_only && (has_changes || is_authority) {
            let places = ownership.places();
            let noted = drift::note(self, &caller, client, &request, &places, has_changes);
            let noted = Box::pin(noted).await;
            if let Err(e) = noted {
                response.warnings.push(format!("drift will not be reported: {}", e.message));
            }
        }
        Ok(response)
    }

    /// Plans for a caller who may not replace secrets, and so must not learn whether a value is the
    /// stored one. A given value is used only where none is stored.
    async fn plan_without_secrets(
        &self,
        caller: &Caller,
        client: Client,
        request: &pb::ApplyConfigurationRequest,
    ) -> Result<pb::ApplyConfigurationResponse, Error> {
        let mut request = request.clone();
        let mut stand_ins = BTreeMap::new();
        for (name, value) in std::mem::take(&mut request.secrets) {
            if !value.is_empty() {
                let suffix = hex::encode(rand::random::<[u8; 8]>());
                stand_ins.insert(name.to_lowercase(), format!("{value}{suffix}"));
            }
        }
        loop {
            let ownership = Ownership::read(&self.base, &caller.tenant)?;
            let planned =
                self.configure(configuring(caller), client, request.clone(), &ownership).await;
            let missing = planned.as_ref().err().and_then(|e| e.arguments(MISSING_SECRET)?.first());
            let Some((name, value)) = missing.and_then(|name| stand_ins.remove_entry(name)) else {
                return planned;
            };
            request.secrets.insert(name, value);
            if request.secrets.len() == MAX_MISSING_SECRETS {
                request.secrets.extend(std::mem::take(&mut stand_ins));
            }
        }
    }
}

/// Fails for a change by which a deployer would gain access to rows. `users` are the planned ones.
pub(super) fn require_safe(
    cx: Context<'_>,
    changes: &[pb::ConfigurationChange],
    users: &[User],
) -> Result<(), Error> {
    let by = Principal { configures: None, ..cx.caller.principal.clone() };
    let may = |action| authorize(&by, action, cx.id()).is_ok();
    // An administrator can appoint any reader.
    if cx.caller.principal.configures.is_none() || may(Action::ManageUsers) {
        return Ok(());
    }
    let account = users.iter().find(|user| user.id == by.user_id);
    if account.is_some_and(|user| user.roles.iter().any(|role| !by.roles.contains(role))) {
        return Err(refusal(format!("user {}: a deployer cannot give itself a role", by.email)));
    }
    for change in changes.iter().filter(|change| !change.after.is_empty()) {
        match change.kind.as_str() {
            "identity provider" => require_known_issuer(cx, &change.after)?,
            "webhook" if !may(Action::ManageWebhooks) => require_no_data(cx, change)?,
            "mail server" if !may(Action::ManageMail) => {
                let why = "an administrator must apply this change, because reports are sent to it";
                return Err(refusal(format!("mail server: {why}")));
            }
            _ => {}
        }
    }
    Ok(())
}

/// Whoever controls an issuer can sign in as any user.
fn require_known_issuer(cx: Context<'_>, provider: &str) -> Result<(), Error> {
    let provider: serde_yaml_ng::Value = serde_yaml_ng::from_str(provider).unwrap_or_default();
    let issuer = provider["issuer"].as_str().unwrap_or_default();
    let view = cx.handler.base.services().catalog.view();
    for tenant in [cx.id(), cx.caller.principal.tenant_id] {
        if view.get::<IdentityProviders>(&tenant)?.is_some_and(|provider| provider.issuer == issuer)
        {
            return Ok(());
        }
    }
    Err(refusal(format!(
        "identity provider: a deployer cannot choose the issuer {issuer}; an administrator must \
         apply this change"
    )))
}

/// Fails for a webhook that receives more than alerts, from which values are removed.
fn require_no_data(cx: Context<'_>, change: &pb::ConfigurationChange) -> Result<(), Error> {
    let name = &change.name;
    let webhook: serde_yaml_ng::Value = serde_yaml_ng::from_str(&change.after).unwrap_or_default();
    let watches = cx.handler.base.services().catalog.view().scan::<Watches>(&cx.id())?;
    let why = if watches.iter().any(|(_, watch)| watch.webhook.as_ref() == Some(name)) {
        "a watch sends figures to it"
    } else if webhook["format"].as_str() == Some("openlineage") {
        "OpenLineage events can quote data"
    } else {
        return Ok(());
    };
    Err(refusal(format!("webhook {name}: an administrator must apply this change, because {why}")))
}

/// Replaces each quoted text that the caller did not write.
fn redacted(message: &str, request: &pb::ApplyConfigurationRequest) -> String {
    let is_given = |text: &&str| {
        let files = request.files.iter().flat_map(|file| [&file.path, &file.content]);
        files.chain(request.variables.values()).any(|variable| variable.contains(*text))
    };
    quote::redact(message, &Vec::from_iter(message.split(['"', '\'']).filter(is_given)))
}

fn without_values(e: Error, request: &pb::ApplyConfigurationRequest) -> Error {
    let message = redacted(&e.message, request);
    if message == e.message { e } else { Error::new(e.code, message) }
}

/// Leaves the names of what moves, and removes the figures.
fn withhold(
    response: &mut pb::ApplyConfigurationResponse,
    request: &pb::ApplyConfigurationRequest,
) {
    let notes = response.changes.iter_mut().flat_map(|change| &mut change.notes);
    for text in notes.chain(&mut response.warnings) {
        *text = redacted(text, request);
    }
    let Some(effects) = &mut response.effects else { return };
    effects.figures_withheld = true;
    for notice in &mut effects.notices {
        *notice = redacted(notice, request);
    }
    for table in &mut effects.tables {
        table.rows = 0;
        table.records = 0;
        table.bytes = 0;
    }
    let reason = |failed: &str| if failed.is_empty() { "" } else { WITHHELD }.to_owned();
    effects.entities.retain(|entity| entity.added + entity.vanished + entity.changed > 0);
    for entity in &mut effects.entities {
        *entity = pb::EntityDiff {
            entity: entity.entity.clone(),
            table: entity.table.clone(),
            rebuilt: entity.rebuilt,
            looked_up: entity.looked_up,
            ..Default::default()
        };
    }
    effects.marts.retain(|mart| {
        !mart.failed.is_empty()
            || mart.rows_before != mart.rows_after
            || mart.columns.iter().any(|column| column.before != column.after)
    });
    for mart in &mut effects.marts {
        let failed = reason(&mart.failed);
        *mart = pb::MartDiff { mart: mart.mart.clone(), failed, ..Default::default() };
    }
    for metric in &mut effects.metrics {
        *metric = pb::MetricDiff {
            metric: metric.metric.clone(),
            month: metric.month.clone(),
            failed: reason(&metric.failed),
            ..Default::default()
        };
    }
}
