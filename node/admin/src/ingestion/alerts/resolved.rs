//! Decides from the catalog whether the cause of an alert has gone.

use lakewright_actors::runs::mapped_streams;
use lakewright_actors::transaction::files::held_by_stream;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Connectors, Publications, Schedules};
use lakewright_catalog::records::{Alert, ConnectorStatus};
use lakewright_proto::{ConnectorId, Error, Layer, TenantId};
use lakewright_query::marts::last_build;

use super::AlertHandler;

/// The failures that are raised once and then retried, and so stay open until they are resolved.
pub(super) const LASTING: [&str; 5] =
    ["delivery_held", "mart_failed", "publish_stalled", "rebuild_failed", "schedule_failed"];

impl AlertHandler {
    pub(super) fn is_resolved(&self, tenant: TenantId, alert: &Alert) -> Result<bool, Error> {
        let catalog = &self.base.services().catalog;
        let subject = alert.subject.as_str();
        if let Some(key) = alert.connector.map(|id| (tenant, id)) {
            let view = catalog.view();
            if view
                .get::<Connectors>(&key)?
                .is_some_and(|c| matches!(c.status, ConnectorStatus::Deleted { .. }))
            {
                return Ok(true);
            }
            if alert.kind == "delivery_held" {
                // The subject is the connector's ID and the stream.
                let stream = subject.split_once('/').map_or(subject, |(_, stream)| stream);
                return Ok(!held_by_stream(&view, tenant)?.contains_key(stream));
            }
            if alert.kind == "schedule_failed" {
                return Ok(view.get::<Schedules>(&key)?.is_none_or(|s| s.last_error.is_none()));
            }
        }
        Ok(match alert.kind.as_str() {
            "stream_unknown" => match subject.split_once('/') {
                // A subject with the connector's ID is that of a tap's undeclared stream.
                Some((connector, stream)) if connector.parse::<ConnectorId>().is_err() => {
                    mapped_streams(self.base.services(), tenant)?.contains(stream)
                }
                _ => false,
            },
            "mart_failed" => self.is_built_or_gone(tenant, alert)?,
            "rates_outdated" => self.rates.following_rates(tenant)?.is_empty(),
            "rebuild_failed" => {
                let table = catalog.view().table_by_name(tenant, Layer::Silver, subject)?;
                table.is_none_or(|table| table.pending_rebuild.is_none())
            }
            "publish_stalled" => {
                let all = catalog.view().scan::<Publications>(&tenant)?;
                !all.iter().any(|((_, layer, name), p)| {
                    p.failure.is_some() && format!("{layer}.{name}") == subject
                })
            }
            _ => false,
        })
    }

    fn is_built_or_gone(&self, tenant: TenantId, alert: &Alert) -> Result<bool, Error> {
        let name = alert.subject.as_str();
        let packs = self.base.engine().packs(tenant)?;
        let is_index =
            packs.iter().flat_map(|p| p.pack.search()).any(|i| name.starts_with(&i.name));
        let layer = match self.marts.mart(tenant, name) {
            Ok(mart) => mart.layer,
            Err(_) if is_index => Layer::Platinum,
            Err(_) => return Ok(true),
        };
        let view = self.base.services().catalog.view();
        let Some(table) = view.table_by_name(tenant, layer, name)? else { return Ok(false) };
        Ok(last_build(&view, table.id)?.is_some_and(|build| build.built_at > alert.at))
    }
}
