//! Reports the current state of a connector, and keeps it up to date after a test of its source.

use lakewright_actors::runs::source::advise_credentials;
use lakewright_actors::services::Services;
use lakewright_api::{admin as pb, advice};
use lakewright_catalog::command::Command;
use lakewright_catalog::records::Connector;
use lakewright_proto::{Error, ErrorCode, Feature};

/// Sets the `state` and `failure` of a connector's message.
pub(super) fn describe(
    services: &Services,
    connector: &Connector,
    message: &mut pb::Connector,
) -> Result<(), Error> {
    message.state = message.status;
    let Some(failure) = services.catalog.view().failure(connector)? else { return Ok(()) };
    if message.status() == pb::ConnectorStatus::Active {
        message.set_state(pb::ConnectorStatus::Failing);
    }
    let reason = failure
        .reason
        .unwrap_or_else(|| "the last attempt failed, and a test gives the cause".into());
    let reason =
        advise_credentials(services, connector, Error::new(ErrorCode::Unavailable, reason));
    let mut advice = Vec::new();
    let reason = advice::text(reason, &mut advice);
    let stream = failure.stream.unwrap_or_default();
    message.failure = Some(pb::ConnectorFailure { reason, stream, advice });
    Ok(())
}

/// Records the outcome of a test if it changes the state. The test is valid even if this fails.
pub(super) async fn note_test(services: &Services, connector: &Connector, has_passed: bool) {
    let catalog = &services.catalog;
    let note = async {
        let was_failing = catalog.view().source_failure(connector)?.is_some();
        let Connector { tenant_id, id, .. } = *connector;
        if !has_passed && !was_failing {
            catalog.propose("node", Command::NoteUnreadable(tenant_id, id)).await?;
        } else if has_passed && was_failing && catalog.supports(Feature::Version2)? {
            catalog.propose("node", Command::NoteReadable(tenant_id, id)).await?;
        }
        Ok::<_, Error>(())
    };
    if let Err(e) = note.await {
        tracing::warn!(connector = connector.name, error = %e, "cannot record the outcome of a test");
    }
}
