//! RPCs for sinks, which sync search indexes to external vector stores.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::Sinks;
use lakewright_catalog::records::{Sink, SinkKind};
use lakewright_proto::ids::validate_slug;
use lakewright_proto::{ConnectorId, Error, TenantId, invalid};
use lakewright_server::auth::{Action, authorize};
use tonic::Request;

use crate::access::not_found;
use crate::base::Base;
use crate::convert::time;
use crate::pages::page;

/// Maximum bytes in a URL or secret.
const MAX_TEXT: usize = 2_048;

/// Handles the calls on sinks.
#[derive(Clone)]
pub(crate) struct SinkHandler {
    pub base: Arc<Base>,
}

impl SinkHandler {
    pub(crate) async fn create_sink(
        &self,
        request: Request<pb::CreateSinkRequest>,
    ) -> Result<pb::Sink, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let r = request.into_inner();
        let tenant = caller.tenant.id;
        // A sink exports data, so creating one requires query permission.
        authorize(&caller.principal, Action::QueryData, tenant)?;
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let services = self.base.services();
        let created = match services.catalog.previous_result(&by)? {
            Some(created) => created,
            None => {
                let sink = record(tenant, &r)?;
                Box::pin(lakewright_sinks::check(services, self.base.engine(), &sink, &r.secret))
                    .await?;
                let seal = || self.base.seal(tenant, sink.id, Sink::SECRET, 1, &r.secret);
                let secret = (!r.secret.is_empty()).then(seal).transpose()?;
                self.base.make(&by, Command::CreateSink(sink, secret)).await?
            }
        };
        let sink = services.catalog.view().get::<Sinks>(&(tenant, r.name.clone()))?;
        let sink = sink.filter(|sink| sink.id.to_string() == created.id).map(message);
        sink.ok_or_else(|| not_found(format_args!("sink {:?} created by this request", r.name)))
    }

    pub(crate) async fn list_sinks(
        &self,
        request: Request<pb::ListSinksRequest>,
    ) -> Result<pb::ListSinksResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ReadConnectors)?;
        let all = self.base.services().catalog.view().scan::<Sinks>(&caller.tenant.id)?;
        let r = request.get_ref();
        let (sinks, next_page_token) =
            page(all, r.page_size, &r.page_token, |(_, sink)| sink.name.clone())?;
        let sinks = sinks.into_iter().map(|(_, sink)| message(sink)).collect();
        Ok(pb::ListSinksResponse { sinks, next_page_token })
    }

    pub(crate) async fn delete_sink(
        &self,
        request: Request<pb::DeleteSinkRequest>,
    ) -> Result<pb::DeleteSinkResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let r = request.into_inner();
        let command = Command::DeleteSink(caller.tenant.id, r.name);
        self.base.propose(&caller.principal, &r.request_id, command).await?;
        Ok(pb::DeleteSinkResponse {})
    }
}

pub(crate) fn record(tenant_id: TenantId, r: &pb::CreateSinkRequest) -> Result<Sink, Error> {
    validate_slug("sink name", &r.name)?;
    if r.url.len().max(r.secret.len()) > MAX_TEXT {
        return Err(invalid(format!(
            "a sink's url and secret are each limited to {MAX_TEXT} bytes"
        )));
    }
    let kind = match r.kind() {
        pb::SinkKind::Pgvector => SinkKind::Pgvector,
        pb::SinkKind::Opensearch => SinkKind::OpenSearch,
        pb::SinkKind::Pinecone => SinkKind::Pinecone,
        pb::SinkKind::Unspecified => {
            return Err(invalid("kind must be pgvector, opensearch or pinecone"));
        }
    };
    Ok(Sink {
        tenant_id,
        id: ConnectorId::generate(),
        name: r.name.clone(),
        index: r.index.clone(),
        kind,
        url: r.url.clone(),
        target: if r.target.is_empty() { r.index.clone() } else { r.target.clone() },
        created_at: 0,
        synced: None,
        last_error: None,
    })
}

fn message(sink: Sink) -> pb::Sink {
    let kind = match sink.kind {
        SinkKind::Pgvector => pb::SinkKind::Pgvector,
        SinkKind::OpenSearch => pb::SinkKind::Opensearch,
        SinkKind::Pinecone => pb::SinkKind::Pinecone,
    };
    pb::Sink {
        name: sink.name,
        index: sink.index,
        kind: kind.into(),
        url: sink.url,
        target: sink.target,
        created_at: Some(time(sink.created_at)),
        synced_at: sink.synced.map(|sync| time(sync.at)),
        rows: sink.synced.map_or(0, |sync| sync.rows),
        last_error: sink.last_error.unwrap_or_default(),
    }
}
