//! Raises the alert of a failed build, from which the notices of its readers are derived.

use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Alerts;
use lakewright_catalog::records::Alert;
use lakewright_proto::{Error, Layer, Message, TableId, TenantId};
use uuid::Uuid;

use super::Round;

/// Raises the alert, unless an equal one follows the build at `built_at`.
pub(crate) async fn report_failure(
    services: &Services,
    tenant: TenantId,
    (layer, name): (Layer, &str),
    cause: &Error,
    built_at: Option<i64>,
) {
    let message = format!(
        "{layer}.{name} could not be built: {cause}; retrying when its inputs change, and at least \
         hourly"
    );
    let alert =
        Alert::new(tenant, "mart_failed", name.to_owned(), Message::of(message, &cause.advice));
    // A requested build and a scheduled one can fail together.
    let _turn = services.rebuilds.hold(TableId(Uuid::new_v5(&tenant.0, b"failures"))).await;
    let is_reported = built_at.is_some_and(|built_at| {
        let raised = services.catalog.view().scan::<Alerts>(&tenant).unwrap_or_default();
        raised.iter().any(|(_, old)| old.at > built_at && old.message == alert.message)
    });
    if is_reported {
        return;
    }
    if let Err(e) = services.catalog.propose("node", Command::RaiseAlert(alert)).await {
        tracing::warn!(error = %Error::from(e), "an alert could not be raised");
    }
}

impl Round {
    /// Reports a requested build that leaves stale rows. The scheduler reports a new definition,
    /// which the request may still take back.
    pub(super) async fn report_stale(&self, services: &Services, at: usize, cause: &Error) {
        let node = &self.nodes[at];
        let Some(last) = &node.last else { return };
        if last.pack == node.pack.pack.hash() && !last.is_frozen() && !self.current()[at] {
            let table = (node.mart.layer, node.mart.name.as_str());
            report_failure(services, self.tenant, table, cause, Some(last.built_at)).await;
        }
    }
}
