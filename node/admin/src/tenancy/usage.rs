//! Measures a tenant's usage, and keeps that of a deleted tenant.

use std::ops::Range;

use chrono::{DateTime, Datelike as _, Months, NaiveDate};
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, FleetCommand};
use lakewright_catalog::keyspace::{AccessPeriods, FinalUsages, Plans};
use lakewright_catalog::reads::usage;
use lakewright_catalog::records::{FinalUsage, MonthUsage, Tenant};
use lakewright_proto::{Error, Feature, TenantId, invalid};
use lakewright_query::activity;
use lakewright_server::auth::Action;
use lakewright_storage::clock::cluster_us;
use tonic::Request;

use super::plans;
use super::tenants::TenantHandler;
use crate::access::{Caller, not_found, principal};
use crate::sql::Columns;

/// The months that are kept of a deleted tenant. Those before the last may not be invoiced yet.
const FINAL_MONTHS: u32 = 3;

/// The days of a UTC month.
pub(crate) struct Month(Range<NaiveDate>);

impl Month {
    fn from_first(first: NaiveDate) -> Self {
        Self(first..first.checked_add_months(Months::new(1)).unwrap_or(first))
    }

    fn before_now(months: u32) -> Self {
        let today = DateTime::from_timestamp_micros(cluster_us()).unwrap_or_default().date_naive();
        let first = today.with_day(1).and_then(|day| day.checked_sub_months(Months::new(months)));
        Self::from_first(first.unwrap_or(today))
    }

    /// Reads `YYYY-MM`. An empty text is the current month.
    pub(crate) fn parse(text: &str) -> Result<Self, Error> {
        if text.is_empty() {
            return Ok(Self::before_now(0));
        }
        let first = format!("{text}-01").parse().ok().filter(|_| text.len() == 7);
        first
            .map(Self::from_first)
            .ok_or_else(|| invalid(format!("invalid month {text:?}; expected YYYY-MM")))
    }

    fn name(&self) -> String {
        self.0.start.format("%Y-%m").to_string()
    }
}

impl TenantHandler {
    pub(crate) async fn get_tenant_usage(
        &self,
        request: Request<pb::GetTenantUsageRequest>,
    ) -> Result<pb::TenantUsage, Error> {
        let pb::GetTenantUsageRequest { tenant: name, month } = request.get_ref();
        if principal(&request)?.sees_all_tenants()
            && let Some(erasure) = self.deleted_tenant(name)?
        {
            let month = Month::parse(month)?;
            return self.final_usage(&erasure.tenant, &month)?.ok_or_else(|| {
                not_found(format_args!("the usage of deleted tenant {name} in {}", month.name()))
            });
        }
        let tenant = self.base.caller(&request, name, Action::ReadTenant)?.tenant;
        Box::pin(self.monthly_usage(&tenant, &Month::parse(month)?)).await
    }

    pub(crate) async fn monthly_usage(
        &self,
        tenant: &Tenant,
        month: &Month,
    ) -> Result<pb::TenantUsage, Error> {
        let measured = self.measure(tenant, std::slice::from_ref(month)).await?;
        let limits = usage::limits(&self.base.services().catalog.view(), tenant.id)?;
        let plan = plans::message(tenant.plan.clone(), limits);
        Ok(message(tenant, plan, measured, month).unwrap_or_default())
    }

    /// Returns a deleted tenant's usage, if that of the month was kept.
    pub(crate) fn final_usage(
        &self,
        tenant: &Tenant,
        month: &Month,
    ) -> Result<Option<pb::TenantUsage>, Error> {
        let view = self.base.services().catalog.view();
        let limits = view.get::<Plans>(&tenant.plan)?.unwrap_or_default();
        let plan = plans::message(tenant.plan.clone(), limits);
        Ok(view.get::<FinalUsages>(&tenant.id)?.and_then(|kept| message(tenant, plan, kept, month)))
    }

    /// Stores the usage of a tenant that is about to be deleted.
    pub(crate) async fn keep_usage(&self, caller: &Caller) -> Result<(), Error> {
        if !self.base.services().catalog.supports(Feature::Version2)? {
            return Ok(());
        }
        let months = Vec::from_iter((0..FINAL_MONTHS).map(Month::before_now));
        let measured = match self.measure(&caller.tenant, &months).await {
            // A damaged tenant must remain deletable.
            Err(e) if !e.code.is_retryable() => {
                tracing::warn!(error = e.redacted(), "cannot keep the usage of a deleted tenant");
                return Ok(());
            }
            measured => measured?,
        };
        let command = Command::Fleet(caller.tenant.id, FleetCommand::KeepUsage(measured));
        self.base.propose(&caller.principal, "", command).await.map(drop)
    }

    async fn measure(&self, tenant: &Tenant, months: &[Month]) -> Result<FinalUsage, Error> {
        let id = tenant.id;
        let recent = self.base.engine().activity().ask(id, activity::Request::Uncounted).await?;
        let mut measured = self.accesses(id, months, recent)?;
        for month in months {
            let runs = format!(
                "SELECT CAST(sum(read) AS BIGINT) AS records, CAST(sum(bytes) AS BIGINT) AS bytes \
                 FROM system.runs WHERE replay_of IS NULL AND started_at >= '{}' AND started_at < '{}'",
                month.0.start, month.0.end
            );
            let batches = Box::pin(self.base.rows(tenant, &runs)).await?;
            let total = measured.months.entry(month.name()).or_default();
            for batch in batches.iter().filter(|batch| batch.num_rows() > 0) {
                total.records_ingested = Columns(batch).number("records", 0)? as u64;
                total.bytes_ingested = Columns(batch).number("bytes", 0)? as u64;
            }
        }
        Ok(measured)
    }

    /// Combines the catalog's figures with those that the nodes have not added to it yet.
    fn accesses(
        &self,
        id: TenantId,
        months: &[Month],
        recent: activity::Response,
    ) -> Result<FinalUsage, Error> {
        let view = self.base.services().catalog.view();
        let mut counts = Vec::from_iter(usage::access_days(&view, id, None)?);
        for (day, period, kinds) in recent.uncounted {
            if view.get::<AccessPeriods>(&(id, day, period))?.is_none() {
                counts.extend(kinds.into_iter().map(|(kind, count)| ((day, kind), count)));
            }
        }
        let date =
            |day: u32| DateTime::from_timestamp(i64::from(day) * 86_400, 0).unwrap_or_default();
        let of_month = |month: &Month| {
            let mut counts = counts.clone();
            counts.retain(|((day, _), _)| month.0.contains(&date(*day).date_naive()));
            let accepted = |kind: &str| -> u64 {
                let of_kind = counts.iter().filter(|(key, _)| key.1 == kind);
                of_kind.map(|(_, n)| n.accesses - n.refused).sum()
            };
            MonthUsage {
                queries: accepted("query"),
                exports: accepted("export"),
                logins: accepted("login"),
                refused: counts.iter().map(|(_, n)| n.refused).sum(),
                rows_returned: counts.iter().map(|(_, n)| n.rows).sum(),
                query_ms: counts.iter().map(|(_, n)| n.took_us).sum::<u64>() / 1_000,
                ..Default::default()
            }
        };
        Ok(FinalUsage {
            users: usage::users(&view, id)?,
            connectors: usage::connectors(&view, id)?,
            storage_bytes: usage::storage_bytes(&view, id)?,
            months: months.iter().map(|month| (month.name(), of_month(month))).collect(),
            unreachable_nodes: recent.unreachable,
        })
    }
}

/// Returns `None` for a month before those that were measured. Later ones have no activity.
fn message(
    tenant: &Tenant,
    plan: pb::Plan,
    measured: FinalUsage,
    month: &Month,
) -> Option<pb::TenantUsage> {
    let month = month.name();
    measured.months.keys().next().filter(|first| **first <= month)?;
    let total = measured.months.get(&month).copied().unwrap_or_default();
    Some(pb::TenantUsage {
        tenant: tenant.slug.clone(),
        plan: Some(plan),
        users: measured.users,
        connectors: measured.connectors,
        storage_bytes: measured.storage_bytes,
        month,
        queries: total.queries,
        exports: total.exports,
        logins: total.logins,
        refused: total.refused,
        rows_returned: total.rows_returned,
        query_ms: total.query_ms,
        records_ingested: total.records_ingested,
        bytes_ingested: total.bytes_ingested,
        unreachable_nodes: measured.unreachable_nodes,
    })
}
