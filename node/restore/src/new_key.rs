//! Replaces a lost cluster key. Tables are not encrypted with it, but secrets are lost with it.

use lakewright_catalog::command::{Command, LifecycleCommand, Reseal, SubjectCommand};
use lakewright_catalog::keyspace::{Connectors, Sinks, SubjectErasures, Tenants};
use lakewright_catalog::reads::sealed::{StaleSecrets, find_stale_secrets};
use lakewright_catalog::records::{
    ConnectorStatus, ErasureStep, Hold, HoldScope, IdentityProvider, MailServer, SubjectErasure,
    Tenant,
};
use lakewright_catalog::{Catalog, Read as _, View};
use lakewright_proto::Error;
use lakewright_server::secrets::{KeyRing, TicketKey};

/// What the loss of the secrets requires.
#[derive(Default)]
struct Plan {
    commands: Vec<Command>,
    /// What the operator must do.
    steps: Vec<String>,
}

/// Makes the configured key the cluster's, and returns what the operator must do.
pub(super) async fn adopt(catalog: &Catalog, keys: &KeyRing) -> Result<Vec<String>, Error> {
    let fingerprint = keys.current.fingerprint();
    let lost = find_stale_secrets(&catalog.view(), &fingerprint)?;
    let tenants = catalog.view().all::<Tenants>()?;
    let mut plan = Plan::default();
    for (_, tenant) in tenants {
        plan.add(&catalog.view(), &tenant, &lost)?;
    }
    for ((tenant, name), _) in lost.webhooks {
        plan.commands.push(Command::DeleteWebhook { tenant, name });
    }
    let mut reseal = Reseal { fingerprint: Some(fingerprint), discards: true, ..Reseal::default() };
    for old in lost.ticket_keys {
        let new = TicketKey::generate(keys, old.id, old.created_at)?;
        reseal.ticket_keys.push((old, new));
    }
    for command in plan.commands.into_iter().chain([Command::Reseal(reseal)]) {
        catalog.propose("restore", command).await?;
    }
    plan.steps.push("keep a copy of the new cluster key".to_owned());
    Ok(plan.steps)
}

impl Plan {
    fn add(&mut self, view: &View<'_>, of: &Tenant, lost: &StaleSecrets) -> Result<(), Error> {
        let keys = Vec::from_iter(lost.secrets.iter().map(|(key, _)| key).filter(|k| k.0 == of.id));
        let tenant = of.id;
        let mut steps = Vec::new();
        let mut admits_erased = false;
        // People are known only by hashes under this key.
        if keys.contains(&&SubjectErasure::secret_key(tenant)) {
            let requests = view.scan::<SubjectErasures>(&tenant)?.into_iter();
            for ((_, number), old) in requests.filter(|(_, request)| !request.is_lifted) {
                let step = if old.step.is_open() { ErasureStep::Cancelled } else { old.step };
                let ended = SubjectErasure { step, is_lifted: true, waiting_for: None, ..old };
                self.commands.push(Command::Subject(SubjectCommand::Reinstate(Box::new(ended))));
                steps.push(format!("request erasure {number} again before you ingest anything"));
                admits_erased = true;
            }
            let holds = view.holds(tenant)?.into_iter();
            for hold in holds.filter(|hold| matches!(hold.scope, HoldScope::Subject(_))) {
                steps.push(format!("place hold {} again; it now covers all tables", hold.name));
                let release = LifecycleCommand::ReleaseHold(tenant, hold.name.clone());
                let place =
                    LifecycleCommand::PlaceHold(tenant, Hold { scope: HoldScope::Tenant, ..hold });
                self.commands.extend([release, place].map(Command::Lifecycle));
            }
        }
        for ((_, id), connector) in view.scan::<Connectors>(&tenant)? {
            let fields = Vec::from_iter(keys.iter().filter(|k| k.1 == id).map(|k| k.2.as_str()));
            let name = &connector.name;
            steps.push(match connector.status {
                ConnectorStatus::Deleted { .. } => continue,
                _ if !fields.is_empty() => {
                    format!("set {} of connector {name}, and resume it", fields.join(", "))
                }
                _ if admits_erased => format!("resume connector {name}"),
                _ => continue,
            });
            let status = ConnectorStatus::Paused;
            self.commands.push(Command::SetConnectorStatus { tenant, connector: id, status });
        }
        for ((_, name), sink) in view.scan::<Sinks>(&tenant)? {
            if keys.contains(&&sink.secret_key()) {
                steps.push(format!("create sink {name} again"));
                self.commands.push(Command::DeleteSink(tenant, name));
            }
        }
        let webhooks = lost.webhooks.iter().filter(|(key, _)| key.0 == tenant);
        steps.extend(webhooks.map(|(key, _)| format!("create webhook {} again", key.1)));
        if keys.contains(&&MailServer::secret_key(tenant)) {
            steps.push("set the password of the mail server".to_owned());
        }
        if keys.contains(&&IdentityProvider::secret_key(tenant)) {
            steps.push("set the client secret of the identity provider".to_owned());
        }
        self.steps.extend(steps.iter().map(|step| format!("in tenant {}, {step}", of.slug)));
        Ok(())
    }
}
