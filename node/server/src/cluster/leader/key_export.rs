//! The alert about a cluster key that exists only on disposable disks.

use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Conditions;
use lakewright_catalog::records::{Alert, KEY_EXPORTED, KEY_NOT_EXPORTED};
use lakewright_proto::Error;

use crate::cluster::health::Health;

const SUBJECT: &str = "cluster key";

/// Raises or ends the alert if the leader's warning has changed.
pub(super) async fn report(services: &Services, health: &Health) -> Result<(), Error> {
    let catalog = &services.catalog;
    let tenant = services.cluster.system_tenant;
    let condition = (tenant, KEY_NOT_EXPORTED.to_owned(), SUBJECT.to_owned());
    let is_raised = catalog.view().get::<Conditions>(&condition)?.is_some();
    let command = Command::RaiseAlert(match (health.key_warning(services), is_raised) {
        (Some(message), false) => Alert::new(tenant, KEY_NOT_EXPORTED, SUBJECT, message),
        (None, true) => Alert::new(tenant, KEY_EXPORTED, SUBJECT, "the cluster key has a copy"),
        _ => return Ok(()),
    });
    catalog.propose("leader", command).await?;
    Ok(())
}
