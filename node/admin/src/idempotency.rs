//! Retries of the calls that give their request ID to their commands. Requests are identified by
//! their ID and content. Other calls use [`crate::retries`].

use lakewright_catalog::command::Requester;
use lakewright_catalog::keyspace::Runs;
use lakewright_catalog::records::Run;
use lakewright_proto::{Error, RunId, TenantId};
use prost::Message;
use uuid::Uuid;

use super::access::Caller;
use crate::base::Base;

/// Results are retained for a day, so older runs cannot belong to a retried request.
const RESULT_RETENTION_US: i64 = 24 * 3_600 * 1_000_000;

impl Base {
    /// Identifies the caller and request. The content may include secrets, so its digest is keyed
    /// with the cluster key.
    pub(super) fn requester<R: Message>(
        &self,
        caller: &Caller,
        request_id: &str,
        request: &R,
    ) -> Result<Requester, Error> {
        let principal = caller.principal.email.clone();
        if request_id.is_empty() {
            return Ok(Requester { principal, request: None, expected: None });
        }
        let call = std::any::type_name::<R>().rsplit("::").next().unwrap_or_default();
        let who = caller.principal.user_id;
        let content = request.encode_to_vec();
        let mark = self.keys().current.mark(&[
            call.as_bytes(),
            caller.tenant.id.as_bytes(),
            who.as_bytes(),
            &content,
        ]);
        Ok(Requester { principal, request: Some((request_id.parse()?, mark)), expected: None })
    }

    /// Returns the runs started by earlier attempts of a request, newest first. `step` returns a
    /// run's step name within the request.
    pub(super) fn runs_before(
        &self,
        tenant: TenantId,
        by: &Requester,
        step: impl Fn(&Run) -> String,
    ) -> Result<Vec<Run>, Error> {
        let mut started_runs = Vec::new();
        if by.request.is_none() {
            return Ok(started_runs);
        }
        let since = lakewright_storage::clock::now_us() - RESULT_RETENTION_US;
        let mut last = Uuid::max();
        loop {
            // Use one view per run, so that the scan does not block writes.
            let next = self
                .services()
                .catalog
                .view()
                .previous::<Runs>(&tenant, &(tenant, RunId(last)))
                .map_err(Error::from)?;
            let Some(((_, id), run)) = next.filter(|(_, run)| run.started_at >= since) else {
                return Ok(started_runs);
            };
            last = Uuid::from_u128(id.0.as_u128().saturating_sub(1));
            let created = self.services().catalog.previous_result(&by.step(&step(&run)))?;
            if created.is_some_and(|created| created.id == id.to_string()) {
                started_runs.push(run);
            }
        }
    }
}
