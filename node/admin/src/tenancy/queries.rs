//! RPCs that list and cancel running queries.

use lakewright_api::admin as pb;
use lakewright_proto::{Error, ErrorCode, Step, invalid};
use lakewright_query::activity::{self, QueryInfo, Target};
use lakewright_server::auth::{Action, authorize};
use tonic::Request;

use super::logs::ActivityHandler;
use crate::access::Caller;
use crate::convert::time;
use crate::pages::page;

/// Returns the only user whose queries the caller may see and cancel, or `None` for all.
fn own_queries(Caller { principal, tenant }: &Caller) -> Result<Option<String>, Error> {
    match authorize(principal, Action::ReadAudit, tenant.id) {
        Ok(()) => Ok(None),
        // In another tenant, the same address is another user.
        Err(e) if principal.tenant_id != tenant.id => Err(e),
        Err(_) => Ok(Some(principal.email.clone())),
    }
}

impl ActivityHandler {
    pub(crate) async fn list_queries(
        &self,
        request: Request<pb::ListQueriesRequest>,
    ) -> Result<pb::ListQueriesResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadTenant)?;
        let list = activity::Request::List(own_queries(&caller)?);
        let activity = self.base.engine().activity().ask(caller.tenant.id, list).await?;
        let message = |q: QueryInfo| pb::RunningQuery {
            id: q.id.to_string(),
            node: q.node,
            principal: q.user,
            protocol: q.protocol,
            address: q.address.map(|address| address.ip().to_string()).unwrap_or_default(),
            started_at: Some(time(q.started_at)),
            statement: q.statement,
            rows: q.rows,
            state: q.state.name().to_owned(),
        };
        let r = request.get_ref();
        let (queries, next_page_token) = page(activity.queries, r.page_size, &r.page_token, |q| {
            format!("{:020} {}", q.started_at, q.id)
        })?;
        Ok(pb::ListQueriesResponse {
            queries: queries.into_iter().map(message).collect(),
            unreachable_nodes: activity.unreachable,
            next_page_token,
        })
    }

    pub(crate) async fn cancel_query(
        &self,
        request: Request<pb::CancelQueryRequest>,
    ) -> Result<pb::CancelQueryResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadTenant)?;
        let id: uuid::Uuid =
            request.get_ref().id.parse().map_err(|_| {
                invalid("invalid query ID").advise("; see `{}`", [Step::ListQueries])
            })?;
        let cancel = activity::Request::Cancel(own_queries(&caller)?, Target::Query(id));
        let done = self.base.engine().activity().ask(caller.tenant.id, cancel).await?;
        if done.is_cancelled {
            tracing::info!(tenant = caller.tenant.slug, principal = caller.principal.email, %id, "query cancelled");
            return Ok(pb::CancelQueryResponse {});
        }
        Err(match done.unreachable.first() {
            Some(node) => Error::new(
                ErrorCode::Unavailable,
                format!("query {id} was not found, but node {node} did not respond"),
            ),
            None => Error::new(
                ErrorCode::NotFound,
                format!("query {id} is not running or cannot be cancelled"),
            ),
        })
    }
}
