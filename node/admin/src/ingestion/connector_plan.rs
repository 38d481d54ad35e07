//! Estimates the cost of a connector's runs.

use std::time::Duration;

use lakewright_actors::runs::source::build_source;
use lakewright_api::admin as pb;
use lakewright_catalog::records::RunScope;
use lakewright_connector::StreamPlan;
use lakewright_proto::{Error, ErrorCode};
use lakewright_server::auth::Action;
use lakewright_storage::clock::now_us;
use tonic::Request;

use super::ConnectorHandler;
use super::runs::scope;
use crate::convert;

/// Timeout for the source's estimate.
const TIMEOUT: Duration = Duration::from_secs(180);

impl ConnectorHandler {
    pub(crate) async fn plan_connector(
        &self,
        request: Request<pb::PlanConnectorRequest>,
    ) -> Result<pb::PlanConnectorResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let r = request.into_inner();
        let record = self.base.connector(caller.tenant.id, &r.connector)?;
        let scope = scope(r.scope());
        let source = build_source(self.base.services(), &record)?;
        let discovered = source
            .discover()
            .await
            .map_err(|e| Error::new(ErrorCode::Unavailable, e.to_string()))?;
        let mut names: Vec<String> = discovered.into_iter().map(|s| s.name).collect();
        if !r.stream.is_empty() {
            if !names.contains(&r.stream) {
                let message = format!(
                    "connector {:?} has no stream {:?}; available streams: {}",
                    record.name,
                    r.stream,
                    names.join(", ")
                );
                return Err(Error::new(ErrorCode::NotFound, message));
            }
            names = vec![r.stream.clone()];
        }
        let mut requested = Vec::with_capacity(names.len());
        for name in names {
            // Full runs and backfills ignore the checkpoint.
            let position = match scope {
                RunScope::Incremental => {
                    let shards = self
                        .base
                        .services()
                        .catalog
                        .view()
                        .shards(record.tenant_id, record.id, &name)
                        .map_err(Error::from)?;
                    shards.into_iter().find(|s| scope.reads(&s.key)).and_then(|s| s.position)
                }
                RunScope::Full | RunScope::Backfill => None,
            };
            requested.push((name, position));
        }
        let unavailable = |why: String| {
            Error::new(
                ErrorCode::Unavailable,
                format!("cannot estimate a run of connector {:?}: {why}", record.name),
            )
        };
        let planned = tokio::time::timeout(TIMEOUT, source.plan(&requested, scope)).await;
        let planned = planned.map_err(|_| {
            unavailable(format!("the source did not respond within {} s", TIMEOUT.as_secs()))
        })?;
        let planned = planned.map_err(|e| unavailable(e.to_string()))?;
        Ok(pb::PlanConnectorResponse {
            streams: planned.streams.into_iter().map(message).collect(),
            total: planned.total.map(message),
        })
    }
}

fn message(p: StreamPlan) -> pb::StreamPlan {
    let takes_us = |d: Duration| i64::try_from(d.as_micros()).unwrap_or(i64::MAX);
    pb::StreamPlan {
        stream: p.stream,
        records: p.records,
        at_least: p.at_least,
        requests: p.requests,
        takes: p.takes.and_then(|d| prost_types::Duration::try_from(d).ok()),
        done_at: p.takes.map(|d| convert::time(now_us().saturating_add(takes_us(d)))),
        detail: p.detail,
        error: p.error.unwrap_or_default(),
    }
}
