//! Mart status and rebuild RPCs.

use std::collections::BTreeMap;
use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::records::{GoldBuild, Table};
use lakewright_marts::{Status, status};
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, boxed};
use lakewright_query::activity;
use lakewright_server::auth::Action;
use lakewright_storage::clock::now_us;
use lakewright_storage::pack::{Days, Mart};
use tonic::Request;

use crate::access::not_found;
use crate::base::Base;
use crate::convert;
use crate::pages::page;

/// Handles the calls on marts.
#[derive(Clone)]
pub struct MartHandler {
    pub(crate) base: Arc<Base>,
}

impl MartHandler {
    pub(crate) async fn list_marts(
        &self,
        request: Request<pb::ListMartsRequest>,
    ) -> Result<pb::ListMartsResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ListTables)?;
        let mut all =
            status(self.base.services(), self.base.engine(), caller.tenant.id, None, now_us())
                .await?;
        if let Some(session) = self.base.listing(&caller)? {
            all.retain(|status| session.is_granted(status.mart.layer, &status.mart.name));
        }
        let mut marts: Vec<pb::Mart> = all.into_iter().map(message).collect();
        for mart in &mut marts {
            withhold_causes(&caller, mart);
        }
        marts.sort_by(|a, b| a.name.cmp(&b.name));
        let r = request.get_ref();
        let (marts, next_page_token) =
            page(marts, r.page_size, &r.page_token, |mart| mart.name.clone())?;
        Ok(pb::ListMartsResponse { marts, next_page_token })
    }

    pub(crate) async fn rebuild_mart(
        &self,
        request: Request<pb::RebuildMartRequest>,
    ) -> Result<pb::Mart, Error> {
        let caller =
            self.base.caller(&request, &request.get_ref().tenant, Action::RunConnectors)?;
        let tenant = caller.tenant.id;
        let name = &request.get_ref().mart;
        let reads = self.mart_status(tenant, &self.mart(tenant, name)?).await?.reads;
        if reads.iter().any(|table| table == "system.access_days") {
            self.base.engine().activity().ask(tenant, activity::Request::Count).await?;
        }
        self.build_mart(tenant, name).await.map_err(|mut e| {
            if e.code != ErrorCode::Unavailable {
                caller.withhold(&mut e.message);
            }
            e
        })
    }

    /// Builds a mart in full, after its stale upstream marts.
    pub(crate) async fn build_mart(&self, tenant: TenantId, name: &str) -> Result<pb::Mart, Error> {
        let mart = self.mart(tenant, name)?;
        let handler = self.clone();
        let layer = mart.layer;
        let name = mart.name.clone();
        let build = async move {
            lakewright_marts::build(
                handler.base.services(),
                handler.base.engine(),
                tenant,
                layer,
                &name,
                now_us(),
            )
            .await
        };
        // Encoding files is CPU-intensive, so keep it off the request threads.
        self.base.services().work.clone().of_tenant(tenant, Box::pin(build)).await?;
        self.mart_status(tenant, &mart).await.map(message)
    }

    /// Builds those of the marts that are out of date, and returns the failures by qualified name.
    #[boxed]
    pub async fn make_current(
        &self,
        tenant: TenantId,
        marts: Vec<(Layer, String)>,
    ) -> Result<BTreeMap<String, Error>, Error> {
        let handler = self.clone();
        let build = async move {
            lakewright_marts::make_current(
                handler.base.services(),
                handler.base.engine(),
                tenant,
                &marts,
            )
            .await
        };
        self.base.services().work.clone().of_tenant(tenant, Box::pin(build)).await
    }

    /// Finds a mart by its plain or qualified name.
    pub(crate) fn mart(&self, tenant: TenantId, name: &str) -> Result<Mart, Error> {
        let all = self.base.engine().session(tenant, None)?.marts()?;
        let available: Vec<String> = all.iter().map(|(_, m)| m.name.clone()).collect();
        let matching_marts = all
            .into_iter()
            .map(|(_, mart)| mart)
            .filter(|m| m.name == name || format!("{}.{}", m.layer, m.name) == name);
        matching_marts.min_by_key(|mart| mart.layer).ok_or_else(|| {
            not_found(format_args!("mart {name:?} (available marts: {})", available.join(", ")))
        })
    }

    pub(crate) async fn mart_status(&self, tenant: TenantId, mart: &Mart) -> Result<Status, Error> {
        let mut statuses =
            status(self.base.services(), self.base.engine(), tenant, Some(mart), now_us()).await?;
        statuses.pop().ok_or_else(|| not_found(format_args!("mart {:?}", mart.name)))
    }

    /// Finds a table. If it is that of a mart without a build, the error gives the reason.
    pub(crate) async fn built_table(&self, tenant: TenantId, name: &str) -> Result<Table, Error> {
        let name = name.strip_suffix("__days").unwrap_or(name);
        let missing = match self.base.table(tenant, name) {
            Ok(table) => return Ok(table),
            Err(e) => e,
        };
        let Ok(mart) = self.mart(tenant, name) else { return Err(missing) };
        let Some(why) = self.mart_status(tenant, &mart).await?.waiting else {
            return self.base.table(tenant, name);
        };
        let message = format!("mart {}.{} has never been built: {why}", mart.layer, mart.name);
        Err(Error::new(missing.code, message))
    }
}

/// Removes what may quote data, unless the caller can read all of it.
pub(crate) fn withhold_causes(caller: &crate::access::Caller, mart: &mut pb::Mart) {
    caller.withhold(&mut mart.error);
    caller.withhold(&mut mart.waiting);
    mart.advice.retain(|advice| mart.error.contains(&advice.clause));
}

pub(crate) fn message(status: Status) -> pb::Mart {
    let error = status.error.unwrap_or_default();
    let mart = status.mart;
    let last = status.last.as_ref();
    let took = last.and_then(|b| {
        prost_types::Duration::try_from(std::time::Duration::from_micros(
            b.took_us.max(0).unsigned_abs(),
        ))
        .ok()
    });
    pb::Mart {
        name: mart.name,
        description: mart.description,
        pack: status.pack,
        grain: mart.grain,
        days: match (mart.layer, mart.days) {
            (Layer::Gold, Days::All) => "all".to_owned(),
            _ => "latest".to_owned(),
        },
        stale: status.is_stale,
        advice: lakewright_api::advice::encode(&error.advice),
        error: error.text,
        waiting: status.waiting.unwrap_or_default(),
        reads: status.reads,
        refresh: last.map(GoldBuild::method).unwrap_or_default().to_owned(),
        full_reason: last.and_then(GoldBuild::full_reason).unwrap_or_default().to_owned(),
        changed_keys: last.and_then(GoldBuild::changed_keys).unwrap_or_default(),
        built_at: last.map(|b| convert::time(b.built_at)),
        as_of_date: last.filter(|b| b.date > 0).map(|b| day_text(b.date)).unwrap_or_default(),
        rows: last.map_or(0, |b| b.rows),
        snapshot: last.map_or(0, |b| b.snapshot),
        took,
    }
}

/// Formats days since the Unix epoch as `YYYY-MM-DD`.
pub(crate) fn day_text(date: u32) -> String {
    let day = chrono::DateTime::from_timestamp(i64::from(date) * 86_400, 0);
    day.map(|d| d.date_naive().to_string()).unwrap_or_default()
}
