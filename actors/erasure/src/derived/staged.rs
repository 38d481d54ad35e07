//! Handles uploaded files and pushed requests, which can hold the only copy of other people's
//! records until they are ingested.

use futures::TryStreamExt as _;
use lakewright_actors::pipeline::subject::Subject;
use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Connectors, Runs};
use lakewright_catalog::records::{RunStatus, SubjectErasure};
use lakewright_proto::{Error, ErrorCode, upload};
use lakewright_storage::integrity::sidecar::is_sidecar;
use lakewright_storage::paths::{self, UPLOAD_ROOT};

/// Fails while a request that was pushed before the erasure awaits ingestion, which suppresses the
/// person's records and deletes it.
pub async fn check_inboxes(
    services: &Services,
    request: &SubjectErasure,
    subject: &Subject,
) -> Result<(), Error> {
    // Without the pack, an ID cannot be recognized in a request.
    let is_recognizable = request.terms.iter().all(|term| term.is_email);
    let connectors = services.catalog.view().scan::<Connectors>(&request.tenant)?;
    for (_, connector) in connectors {
        let mut objects = services.store.list(&paths::inbox(request.tenant, connector.id));
        while let Some(object) = objects.try_next().await? {
            if object.last_modified.timestamp_micros() > request.requested_at {
                continue;
            }
            let body = match services.store.get(object.location.as_ref()).await {
                Err(e) if e.code() == ErrorCode::NotFound => continue,
                body => body?,
            };
            if !is_recognizable || subject.text(&body) {
                let why = format!(
                    "connector {} must ingest the requests in its inbox; start a run",
                    connector.name
                );
                return Err(Error::new(ErrorCode::Unavailable, why));
            }
        }
    }
    Ok(())
}

/// Deletes the earlier uploads of connectors that were ingested. Returns the number of the others.
pub async fn delete_uploads(services: &Services, request: &SubjectErasure) -> Result<u64, Error> {
    let tenant = request.tenant;
    let mut ingested = Vec::new();
    let connectors = services.catalog.view().scan::<Connectors>(&tenant)?;
    for (_, connector) in connectors {
        let Some(name) = upload::name_in_config(&connector.config_json) else { continue };
        let mut until = 0;
        let mut is_running = false;
        services.catalog.each::<Runs>(&tenant, |_, run| {
            if run.connector_id == connector.id && run.replay_of.is_none() {
                is_running |= run.status == RunStatus::Running;
                if run.status == RunStatus::Succeeded && run.counts.read > 0 {
                    until = run.started_at.max(until);
                }
            }
        })?;
        ingested.extend((!is_running).then(|| (paths::uploads(tenant, &name) + "/", until)));
    }
    let mut objects = services.store.list(&format!("{UPLOAD_ROOT}/tenant_id={tenant}"));
    let mut kept = 0;
    let waiting = paths::waiting_uploads(tenant);
    while let Some(object) = objects.try_next().await? {
        let path = object.location.to_string();
        let at = object.last_modified.timestamp_micros();
        if path.starts_with(&waiting) {
            continue;
        }
        // Inboxes keep hashed idempotency keys among the uploads.
        if at > request.requested_at || path.contains("-keys/") || is_sidecar(&path) {
            continue;
        }
        if ingested.iter().any(|(root, until)| path.starts_with(root) && at < *until) {
            services.store.delete(&path).await?;
        } else {
            kept += 1;
        }
    }
    Ok(kept)
}
