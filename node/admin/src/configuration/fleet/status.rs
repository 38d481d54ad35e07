//! Lists the health, drift, packs and usage of tenants. It names things, and quotes no message,
//! because a message can quote a row.

use lakewright_api::{admin as pb, time};
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Conditions, Connectors, Erasures, TableFreshness, Tenants};
use lakewright_catalog::records::Tenant;
use lakewright_proto::{Error, TenantId, pages};
use lakewright_query::activity::Client;
use lakewright_server::auth::{Action, Principal};
use tonic::Request;

use super::FleetHandler;
use crate::access::Caller;
use crate::configuration::{client_of, drift};
use crate::pages::page;
use crate::tenancy::usage::Month;

/// A tenant, and the time of its deletion.
struct Member {
    tenant: Tenant,
    deleted_at: Option<i64>,
}

impl FleetHandler {
    pub(crate) async fn list_fleet(
        &self,
        request: Request<pb::ListFleetRequest>,
    ) -> Result<pb::ListFleetResponse, Error> {
        let caller = self.base.caller(&request, "", Action::MonitorTenant)?;
        let client = client_of(&request);
        let r = request.into_inner();
        let month = Month::parse(&r.month)?;
        let key = |member: &Member| pages::key(&[&member.tenant.slug, &member.tenant.id]);
        let (members, next_page_token) =
            page(self.members(&caller)?, r.page_size, &r.page_token, key)?;
        let mut tenants = Vec::new();
        for Member { tenant, deleted_at } in members {
            tokio::task::yield_now().await;
            let mut status = pb::FleetStatus {
                tenant: Some(self.tenants.tenant_message(&tenant)?),
                deleted_at: deleted_at.map(time),
                ..Default::default()
            };
            if deleted_at.is_some() {
                status.usage = self.tenants.final_usage(&tenant, &month)?;
            } else {
                let read = self.read_status(&caller.principal, client, tenant, &month, &mut status);
                // One damaged tenant must not hide the others.
                if let Err(e) = Box::pin(read).await {
                    status.error = e.redacted();
                }
            }
            tenants.push(status);
        }
        Ok(pb::ListFleetResponse { tenants, next_page_token })
    }

    fn members(&self, caller: &Caller) -> Result<Vec<Member>, Error> {
        if !caller.principal.sees_all_tenants() {
            return Ok(vec![Member { tenant: caller.tenant.clone(), deleted_at: None }]);
        }
        let view = self.base.services().catalog.view();
        let mut all = Vec::new();
        for (_, tenant) in view.all::<Tenants>()? {
            if tenant.id != caller.tenant.id {
                all.push(Member { tenant, deleted_at: None });
            }
        }
        for (_, erasure) in view.all::<Erasures>()? {
            all.push(Member { tenant: erasure.tenant, deleted_at: Some(erasure.deleted_at) });
        }
        Ok(all)
    }

    async fn read_status(
        &self,
        principal: &Principal,
        client: Client,
        tenant: Tenant,
        month: &Month,
        status: &mut pb::FleetStatus,
    ) -> Result<(), Error> {
        let id = tenant.id;
        self.read_health(id, status)?;
        status.usage = Some(Box::pin(self.tenants.monthly_usage(&tenant, month)).await?);
        let caller = Caller { principal: principal.clone(), tenant };
        let exported = drift::export(&self.configuration, &caller, client).await?;
        status.packs = drift::pack_versions(&exported);
        if let Some(applied) = drift::applied(&self.base, id)? {
            status.applied_at = Some(time(applied.applied_at));
            status.drift = drift::changed(&applied, exported)?;
        }
        Ok(())
    }

    fn read_health(&self, tenant: TenantId, status: &mut pb::FleetStatus) -> Result<(), Error> {
        let catalog = &self.base.services().catalog;
        let arrivals = catalog.view().scan::<TableFreshness>(&tenant)?;
        status.last_record_at = arrivals.iter().map(|(_, arrival)| arrival.at).max().map(time);
        let conditions = catalog.view().scan::<Conditions>(&tenant)?;
        let stale = conditions.into_iter().filter(|((_, kind, _), _)| kind == "freshness");
        status.stale_tables.extend(stale.map(|((.., table), _)| table));
        let connectors = catalog.view().scan::<Connectors>(&tenant)?;
        for (_, connector) in connectors {
            // The next load restarts a broken connector of loads.
            if !connector.reads_uploads() && catalog.view().failure(&connector)?.is_some() {
                status.failing_connectors.push(connector.name);
            }
        }
        for alert in self.alerts.unresolved(tenant, i64::MAX)? {
            match alert.kind.as_str() {
                "mart_failed" => status.failing_marts.push(alert.subject),
                "rebuild_failed" => status.stale_tables.push(alert.subject),
                _ => {}
            }
        }
        for names in
            [&mut status.stale_tables, &mut status.failing_connectors, &mut status.failing_marts]
        {
            names.sort_unstable();
            names.dedup();
        }
        Ok(())
    }
}
