//! Verifies a connector's tables against its source, and streams the result for each.

use std::sync::Arc;

use lakewright_actors::reprocess::source::{Comparison, Verification};
use lakewright_actors::runs::source::build_source;
use lakewright_api::admin as pb;
use lakewright_catalog::records::ConnectorStatus;
use lakewright_proto::{Advise as _, Error, ErrorCode, Layer, Step};
use lakewright_server::auth::Action;
use tokio::sync::mpsc;
use tokio_stream::wrappers::ReceiverStream;
use tonic::Request;

use super::verify::VerifyHandler;
use crate::access::not_found;
use crate::follow::StreamItem;

impl VerifyHandler {
    pub(crate) async fn verify_connector(
        &self,
        request: Request<pb::VerifyConnectorRequest>,
    ) -> Result<ReceiverStream<StreamItem<pb::SourceComparison>>, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::RunConnectors)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        let services = Arc::clone(self.base.services());
        let record = self.base.connector(tenant, &r.connector)?;
        let source = build_source(&services, &record)?;
        let name = &record.name;
        if !source.can_recopy() {
            let why = format!(
                "connector {name:?} is of kind {}; only postgres connectors can be verified",
                record.kind
            );
            return Err(Error::new(ErrorCode::InvalidArgument, why));
        }
        if record.status == ConnectorStatus::Paused {
            let why = format!("connector {name:?} is paused")
                .advise("; run `{}`", [Step::ResumeConnector.on(name)]);
            return Err(Error::new(ErrorCode::Conflict, why));
        }
        let discovered = source.discover().await.map_err(|e| {
            Error::new(ErrorCode::Unavailable, format!("cannot read from connector {name:?}: {e}"))
        })?;
        let tables = services.catalog.view().tables(tenant)?;
        let mut streams: Vec<String> = discovered.into_iter().map(|stream| stream.name).collect();
        streams.retain(|stream| {
            (r.stream.is_empty() || r.stream == *stream)
                && tables.iter().any(|t| t.layer == Layer::Silver && t.streams.contains(stream))
        });
        if streams.is_empty() {
            let named =
                if r.stream.is_empty() { String::new() } else { format!(" {:?}", r.stream) };
            return Err(not_found(format_args!("a mapped stream{named} of connector {name:?}")));
        }
        let turn = self.verifications.acquire_verify_permit(tenant).await?;
        let (sender, results) = mpsc::channel(4);
        let principal = caller.principal.email.clone();
        let repairs = !r.check_only;
        let work = async move {
            for stream in &streams {
                let verification = Verification {
                    services: &services,
                    principal: &principal,
                    record: &record,
                    source: &*source,
                    stream,
                };
                let outcome = tokio::select! {
                    outcome = verification.run(repairs) => outcome,
                    () = sender.closed() => return,
                    () = services.stop_fetching.cancelled() => Err(Error::new(ErrorCode::Unavailable, "the node is stopping")),
                };
                // One stream's failure does not hide the results of the others.
                let tables: Vec<_> = match outcome {
                    Ok(tables) => tables.into_iter().map(message).collect(),
                    Err(e) => vec![pb::SourceComparison { error: e.message, ..Default::default() }],
                };
                for table in tables {
                    let _ = sender
                        .send(Ok(pb::SourceComparison { stream: stream.clone(), ..table }))
                        .await;
                }
            }
            // The caller may start another verification as soon as the stream ends.
            drop(turn);
        };
        let workers = &self.base.services().work;
        workers.spawn(workers.clone().of_tenant(tenant, work));
        Ok(ReceiverStream::new(results))
    }
}

fn message((comparison, remaining): (Comparison, u64)) -> pb::SourceComparison {
    pb::SourceComparison {
        table: comparison.table,
        source_rows: comparison.source_rows,
        silver_rows: comparison.silver_rows,
        rejected: comparison.rejected,
        missing: comparison.missing,
        changed: comparison.changed,
        surplus: comparison.surplus,
        differing_ranges: comparison.ranges.len() as u64,
        remaining,
        lost: comparison.losses.lost.into_iter().collect(),
        approximated: comparison.losses.approximated.into_iter().collect(),
        ..Default::default()
    }
}
