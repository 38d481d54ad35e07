//! Schedule RPCs.

use lakewright_actors::runs::schedule::{Rule, start_delay};
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Resource, Tagged as _};
use lakewright_catalog::keyspace::{Connectors, Schedules};
use lakewright_catalog::records::{Connector, ConnectorStatus, Schedule};
use lakewright_proto::{Error, ErrorCode, pages};
use lakewright_server::auth::Action;
use lakewright_storage::clock::now_us;
use tonic::Request;

use super::ConnectorHandler;
use crate::access::not_found;
use crate::convert::time;
use crate::pages::page;

const SECOND: i64 = 1_000_000;
/// Maximum delay of a scheduled start.
const MAX_JITTER_SECONDS: u64 = 24 * 3_600;

/// Validates a schedule, and returns the time at which it is first due.
pub(crate) fn first_start(cron: &str, zone: &str, jitter_seconds: u64) -> Result<i64, Error> {
    let invalid = |why: String| Error::new(ErrorCode::InvalidArgument, why);
    if jitter_seconds > MAX_JITTER_SECONDS {
        return Err(invalid("jitter must be at most one day".to_owned()));
    }
    let next = Rule::parse(cron, zone)?.next(now_us());
    next.ok_or_else(|| invalid(format!("cron expression {cron:?} matches no future time")))
}

impl ConnectorHandler {
    pub(crate) async fn set_schedule(
        &self,
        request: Request<pb::SetScheduleRequest>,
    ) -> Result<pb::Schedule, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let connector = self.base.connector(caller.tenant.id, &r.connector)?;
        let by = by.expecting(Resource::Schedule(connector.tenant_id, connector.id).at(&r.etag));
        let zone = if r.zone.is_empty() { "UTC".to_owned() } else { r.zone };
        let next_at = first_start(&r.cron, &zone, r.jitter_seconds)?;
        let schedule = Schedule {
            tenant_id: connector.tenant_id,
            connector_id: connector.id,
            cron: r.cron,
            zone,
            jitter_us: r.jitter_seconds as i64 * SECOND,
            created_at: 0,
            next_at,
            last_at: None,
            missed: 0,
            last_error: None,
            retry_at: 0,
        };
        self.base.make(&by, Command::SetSchedule(schedule)).await?;
        let key = (connector.tenant_id, connector.id);
        let set =
            self.base.services().catalog.view().get::<Schedules>(&key).map_err(Error::from)?;
        set.map(|s| message(&s, &connector)).ok_or_else(|| not_found("the new schedule"))
    }

    pub(crate) async fn list_schedules(
        &self,
        request: Request<pb::ListSchedulesRequest>,
    ) -> Result<pb::ListSchedulesResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ReadConnectors)?;
        let r = request.into_inner();
        let view = self.base.services().catalog.view();
        let mut all = Vec::new();
        for (key, schedule) in view.scan::<Schedules>(&caller.tenant.id).map_err(Error::from)? {
            let connector = view.get::<Connectors>(&key).map_err(Error::from)?;
            all.extend(connector.map(|connector| message(&schedule, &connector)));
        }
        let key = |s: &pb::Schedule| pages::key(&[&s.connector, &s.connector_id]);
        let (schedules, next_page_token) = page(all, r.page_size, &r.page_token, key)?;
        Ok(pb::ListSchedulesResponse { schedules, next_page_token })
    }

    pub(crate) async fn clear_schedule(
        &self,
        request: Request<pb::ClearScheduleRequest>,
    ) -> Result<pb::ClearScheduleResponse, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::ManageConnectors)?;
        let connector = self.base.connector(caller.tenant.id, &request.get_ref().connector)?;
        let command =
            Command::ClearSchedule { tenant: connector.tenant_id, connector: connector.id };
        self.base.propose(&caller.principal, &request.get_ref().request_id, command).await?;
        Ok(pb::ClearScheduleResponse {})
    }
}

fn message(s: &Schedule, connector: &Connector) -> pb::Schedule {
    let mut advice = Vec::new();
    let last_error =
        lakewright_api::advice::text(s.last_error.clone().unwrap_or_default(), &mut advice);
    let will_start = s.next_at < i64::MAX && connector.status == ConnectorStatus::Active;
    pb::Schedule {
        connector_id: s.connector_id.to_string(),
        connector: connector.name.clone(),
        cron: s.cron.clone(),
        zone: s.zone.clone(),
        jitter_seconds: (s.jitter_us / SECOND) as u64,
        created_at: Some(time(s.created_at)),
        next_at: will_start.then(|| time((s.next_at + start_delay(s)).max(s.retry_at))),
        last_at: s.last_at.map(time),
        missed: s.missed,
        last_error,
        advice,
        etag: s.etag(),
    }
}
