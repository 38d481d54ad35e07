//! Gives the runner of questions and reports one user's access to a tenant's data.

use futures::StreamExt as _;
use futures::future::BoxFuture;
use lakewright_api::admin as pb;
use lakewright_flight::{InternalQuery, SqlUser};
use lakewright_metrics::Calendar;
use lakewright_metrics::question::Outline;
use lakewright_proto::{Error, boxed};
use lakewright_query::QuerySession;
use lakewright_query::activity::Client;
use lakewright_reports::reader::{Model, Reader};
use lakewright_reports::rows::{Passport, Query};
use lakewright_server::auth::{Action, Principal, authorize};
use tonic::Request;

use super::ReportHandler;
use crate::base::Base;
use crate::convert;
use crate::ingest::BulkIngestEndpoint;

/// System tables that require the same permission as their admin API calls.
const GUARDED: [(&str, Action); 3] =
    [("access_log", Action::ReadAudit), ("users", Action::ReadUsers), ("audit", Action::ReadAudit)];

/// Returns a principal as a user of SQL. Fails unless they may query.
pub fn sql_user(base: &Base, principal: &Principal) -> Result<SqlUser, Error> {
    let can = |action: Action| authorize(principal, action, principal.tenant_id).is_ok();
    let hidden = GUARDED.iter().filter(|(_, action)| !can(*action)).map(|(table, _)| *table);
    let is_preview = principal.previewer.is_some();
    Ok(SqlUser {
        rights: base.reader(principal)?,
        tenant_id: principal.tenant_id,
        slug: principal.tenant_slug.clone(),
        principal: principal.email.clone(),
        user_id: principal.user_id,
        hidden: hidden.collect(),
        previewer: principal.previewer.clone(),
        may_send: !is_preview && BulkIngestEndpoint::admit(principal).is_ok(),
        may_write: !is_preview && (can(Action::ManagePacks) || can(Action::ManageAccess)),
        is_stale: false,
        client: Client { token: Some(principal.token_id), ..Client::default() },
        plan: base.engine().activity().limits(principal.tenant_id)?,
    })
}

/// A user's access.
pub(super) struct Access {
    pub handler: ReportHandler,
    pub principal: Principal,
    /// Has the definitions, and runs the queries that are not logged.
    pub session: QuerySession,
    /// The user under whom each query is logged. Without one, whoever uses an answer logs that.
    pub logged: Option<SqlUser>,
}

impl Access {
    /// Returns a call of the user's, so that its handler decides what they see.
    fn request<T>(&self, message: T) -> Request<T> {
        let mut request = Request::new(message);
        request.extensions_mut().insert(self.principal.clone());
        request
    }

    #[boxed]
    async fn start(&self, sql: &str, zone: Option<&str>) -> Result<Query, Error> {
        if let Some(user) = &self.logged {
            let queries = self.handler.queries.get().cloned().unwrap_or_default();
            let InternalQuery { schema, passport, batches } =
                queries.start(user.clone(), sql, zone).await?;
            return Ok(Query { schema, passport: Passport::parse(passport.to_json())?, batches });
        }
        let zoned = zone.map(|zone| self.session.in_zone(zone)).transpose()?;
        let session = zoned.as_ref().unwrap_or(&self.session);
        let planned = session.plan(sql).await?;
        let passport = Passport::parse(session.passport(&planned).await?.to_json())?;
        let stream = session.run(planned).await?;
        Ok(Query { schema: stream.schema(), passport, batches: stream.fuse().boxed() })
    }

    #[boxed]
    async fn all_closings(&self, metrics: Vec<String>) -> Result<Vec<pb::Closing>, Error> {
        let tenant = self.principal.tenant_id;
        let mut closings = Vec::new();
        // Without metrics, only a user who may close months gets them.
        if metrics.is_empty()
            && self.handler.base.permit(&self.principal, Action::CloseMonths, tenant).is_err()
        {
            return Ok(closings);
        }
        let mut asked =
            pb::ListClosingsRequest { metrics, page_size: u32::MAX, ..Default::default() };
        loop {
            let page = self.handler.metrics.list_closings(self.request(asked.clone())).await?;
            closings.extend(page.closings);
            if page.next_page_token.is_empty() {
                return Ok(closings);
            }
            asked.page_token = page.next_page_token;
        }
    }

    #[boxed]
    async fn listed_marts(&self) -> Result<Vec<pb::Mart>, Error> {
        let asked = pb::ListMartsRequest { page_size: u32::MAX, ..Default::default() };
        Ok(self.handler.marts.list_marts(self.request(asked)).await?.marts)
    }
}

impl Reader for Access {
    fn is_viewer(&self) -> bool {
        self.session.rights().is_some()
    }

    fn calendar(&self) -> Result<Calendar, Error> {
        Ok(self.session.definitions()?.calendar.clone())
    }

    fn model(&self, metric: &str) -> Result<Model, Error> {
        let definitions = self.session.definitions_for(metric)?;
        let (model, _) = definitions.metric(metric)?;
        if self.is_viewer() {
            self.session.require_model(&model.name)?;
        }
        let schema = model.schema.as_ref().map(|name| format!("{name}.")).unwrap_or_default();
        let table = format!("{schema}{}", model.table);
        Ok(Model { outline: Outline::of(model, &definitions.calendar), table })
    }

    fn query<'a>(
        &'a self,
        sql: &'a str,
        zone: Option<&'a str>,
    ) -> BoxFuture<'a, Result<Query, Error>> {
        self.start(sql, zone)
    }

    fn closings(&self, metrics: Vec<String>) -> BoxFuture<'_, Result<Vec<pb::Closing>, Error>> {
        self.all_closings(metrics)
    }

    fn empty_tables(&self) -> Result<Vec<String>, Error> {
        let view = self.handler.base.services().catalog.view();
        let mut names = Vec::new();
        for table in view.tables(self.principal.tenant_id)? {
            let table = view.committed_table(table)?;
            if convert::table(&table).rows == 0 {
                names.push(format!("{}.{}", table.layer, table.name));
            }
        }
        Ok(names)
    }

    fn marts(&self) -> BoxFuture<'_, Result<Vec<pb::Mart>, Error>> {
        self.listed_marts()
    }
}
