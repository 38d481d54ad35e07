//! Selects finished runs for deletion.

use std::collections::HashSet;

use lakewright_api::admin as pb;
use lakewright_catalog::command::Deletion;
use lakewright_catalog::keyspace::Runs;
use lakewright_catalog::run_deletion_blocker;
use lakewright_proto::{Error, ErrorCode, RunId};

use super::ConnectorHandler;
use crate::access::Caller;
use crate::deletion_plan::DeletionPlan;

/// Runs per catalog command.
const BATCH: usize = 1_000;

impl ConnectorHandler {
    pub(crate) fn plan_run_deletion(
        &self,
        caller: &Caller,
        requested: &pb::RunsToDelete,
    ) -> Result<DeletionPlan, Error> {
        // Explicitly listed runs cause an error if they cannot be deleted.
        let mut ids: Vec<RunId> =
            requested.ids.iter().map(|id| id.parse()).collect::<Result<_, _>>()?;
        ids.sort_unstable();
        ids.dedup();
        if let Some(before) = &requested.ended_before {
            let before = before.seconds.saturating_mul(1_000_000);
            let catalog = &self.base.services().catalog;
            let named = ids.iter().copied().collect::<HashSet<RunId>>();
            let mut failed = None;
            let scan = catalog.each::<Runs>(&caller.tenant.id, |(_, id), run| {
                let is_old = run.ended_at.is_some_and(|end| end < before) && !named.contains(&id);
                match is_old.then(|| run_deletion_blocker(&catalog.view(), &run)) {
                    Some(Ok(None)) => ids.push(id),
                    Some(Err(e)) => failed = Some(e),
                    _ => {}
                }
            });
            scan.and(failed.map_or(Ok(()), Err)).map_err(Error::from)?;
        }
        if ids.is_empty() {
            return Err(Error::new(ErrorCode::NotFound, "no matching runs to delete"));
        }
        let what = if let [id] = ids.as_slice() {
            format!("run {id}")
        } else {
            format!("{} runs", ids.len())
        };
        let notes = vec![
            "Ledgers are also deleted. Ingested records are kept, and dead letters can still \
             be replayed."
                .to_owned(),
        ];
        let response = pb::DeleteResponse { what, id: String::new(), notes, is_gone: false };
        Ok(DeletionPlan {
            what: ids.chunks(BATCH).map(|ids| Deletion::Runs(ids.to_vec())).collect(),
            response,
        })
    }
}
