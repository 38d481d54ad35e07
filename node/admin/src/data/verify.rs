//! Verifies a table against Bronze in a background task and streams its progress.

use std::sync::Arc;

use lakewright_actors::reprocess::verify::{Progress, Report, verify_from_bronze, verify_index};
use lakewright_api::admin as pb;
use lakewright_proto::{Error, ErrorCode};
use lakewright_server::auth::Action;
use tokio::sync::{mpsc, oneshot};
use tokio_stream::wrappers::ReceiverStream;
use tonic::Request;

use super::unique_keys::UniqueKeyHandler;
use super::verifications::Verifications;
use crate::base::Base;
use crate::follow::{StreamItem, failure, follow};

/// Handles the calls that verify tables and connectors.
#[derive(Clone)]
pub(crate) struct VerifyHandler {
    pub base: Arc<Base>,
    pub verifications: Arc<Verifications>,
    pub unique_keys: Arc<UniqueKeyHandler>,
}

impl VerifyHandler {
    pub(crate) async fn verify_table_from_bronze(
        &self,
        request: Request<pb::VerifyTableFromBronzeRequest>,
    ) -> Result<ReceiverStream<StreamItem<pb::VerifyTableProgress>>, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::MaintainTables)?;
        let table = self.base.table(caller.tenant.id, &request.get_ref().table)?;
        if table.buckets == 0 {
            return Err(Error::new(
                ErrorCode::InvalidArgument,
                "only Silver tables can be verified against Bronze; specify silver.TABLE",
            ));
        }
        let turn = self.verifications.acquire_verify_permit(caller.tenant.id).await?;
        let (sender, updates) = mpsc::channel(4);
        let services = Arc::clone(self.base.services());
        self.base.services().work.spawn(async move {
            let work = |progress: Arc<_>| async move {
                verify_from_bronze(&services, table.id, &progress).await
            };
            let last = |update, report| pb::VerifyTableProgress {
                report: Some(report_message(&report)),
                ..update
            };
            follow("verification", turn, sender, message, work, last).await;
        });
        Ok(ReceiverStream::new(updates))
    }

    pub(crate) async fn verify_table(
        &self,
        request: Request<pb::VerifyTableRequest>,
    ) -> Result<pb::VerifyTableResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::MaintainTables)?;
        let table = self.base.table(caller.tenant.id, &request.get_ref().table)?;
        if table.buckets == 0 {
            return Err(Error::new(
                ErrorCode::InvalidArgument,
                "only Silver tables have a key index to verify",
            ));
        }
        let turn = self.verifications.acquire_verify_permit(caller.tenant.id).await?;
        let (sender, receiver) = oneshot::channel();
        let services = Arc::clone(self.base.services());
        // Use a separate task so that temporary objects are removed even if the caller disconnects.
        self.base.services().work.spawn(async move {
            let mut sender = sender;
            let outcome = verify_index(&services, table.id, sender.closed()).await;
            drop(turn);
            // The caller may have disconnected.
            let _ = sender.send(outcome);
        });
        let lost = |_| {
            Error::new(
                ErrorCode::Unavailable,
                "verification ended without a result; nothing was changed, so you can retry",
            )
        };
        let report = receiver.await.map_err(lost)?.map_err(|e| failure("verification", e))?;
        let keys = match Box::pin(self.unique_keys.check_keys(&caller.tenant, &table)).await {
            // Damaged files also fail the query, and the faults describe them better.
            Err(_) if !report.faults.is_empty() => Default::default(),
            checked => checked?,
        };
        Ok(pb::VerifyTableResponse {
            files_checked: report.files,
            rows_checked: report.rows,
            keys_checked: report.keys,
            faults: report.faults.into_iter().chain(keys.fault(&table.name)).collect(),
            duplicate_rows: keys.duplicates,
            compares_spelling: keys.compares_spelling,
        })
    }
}

fn message(p: &Progress) -> pb::VerifyTableProgress {
    pb::VerifyTableProgress {
        commit: p.commit.0,
        watermark: p.watermark.0,
        records: p.records,
        rows_compared: p.compared,
        rows_to_compare: p.to_compare,
        report: None,
    }
}

fn report_message(r: &Report) -> pb::VerifyTableReport {
    pb::VerifyTableReport {
        watermark: r.watermark.0,
        commits_merged: r.commits,
        records_merged: r.records,
        rows_checked: r.comparison.rows,
        keys_checked: r.comparison.keys,
        faults: r.comparison.faults.clone(),
        fault_count: r.comparison.fault_count,
    }
}
