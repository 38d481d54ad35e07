//! Explains that a run has left out files that it could not read in full.

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Alerts, Connectors};
use lakewright_catalog::records::Run;
use lakewright_connector::is_damage;
use lakewright_proto::{Error, SourceKind};

use crate::base::Base;

/// Returns the cause for the latest such file, if the run has any. A file raises its alert once,
/// but every run counts it.
pub(super) fn describe(base: &Base, run: &Run) -> Result<Option<String>, Error> {
    let kinds: Vec<&str> =
        run.events.keys().map(String::as_str).filter(|kind| is_damage(kind)).collect();
    if kinds.is_empty() {
        return Ok(None);
    }
    // Other sources report these kinds for a message or page, and do not return to it.
    let catalog = &base.services().catalog;
    let connector = catalog.view().get::<Connectors>(&(run.tenant_id, run.connector_id))?;
    if connector.is_none_or(|connector| connector.kind != SourceKind::Files.name()) {
        return Ok(None);
    }
    let subject = format!("{}/{}", run.connector_id, run.entity);
    let mut cause = kinds.join(", ");
    catalog.each::<Alerts>(&run.tenant_id, |_, alert| {
        if alert.subject == subject && kinds.contains(&alert.kind.as_str()) {
            cause = alert.message;
        }
    })?;
    Ok(Some(format!(
        "stream {} has files that were not read, and each run tries them again: {cause}",
        run.entity
    )))
}
