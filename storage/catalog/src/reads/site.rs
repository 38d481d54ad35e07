//! The lake's identity, and the integrations that a copy of it has paused.

use std::collections::BTreeMap;

use lakewright_proto::{ClusterId, TenantId};
use lakewright_storage::error::Result;

use crate::keyspace::{Connectors, Sinks, Sites, Tenants};
use crate::records::{ClusterRecord, ConnectorStatus, Integration, Sink, Site};
use crate::state::view::{Read as _, View};

impl View<'_> {
    /// Returns the lake's place and identity.
    pub fn site(&self) -> Result<Site> {
        Ok(self.get::<Sites>(&String::new())?.unwrap_or_default())
    }

    /// Returns the ID by which users and other systems know the cluster.
    pub fn public_id(&self, cluster: &ClusterRecord) -> Result<ClusterId> {
        Ok(self.site()?.clone_id.unwrap_or(cluster.id))
    }

    /// Returns the sinks of a tenant that this cluster may write to.
    pub fn running_sinks(&self, tenant: TenantId) -> Result<Vec<Sink>> {
        let site = self.site()?;
        let sinks = self.scan::<Sinks>(&tenant)?.into_iter().map(|(_, sink)| sink);
        Ok(sinks.filter(|sink| !site.pauses(&Integration::Sink(tenant, sink.id))).collect())
    }

    /// Returns the paused integrations by their names, `TENANT/KIND/NAME` or `glue`. A `viewer` sees
    /// none of other tenants.
    pub fn paused_integrations(
        &self,
        viewer: Option<TenantId>,
    ) -> Result<BTreeMap<String, Integration>> {
        let mut named = BTreeMap::new();
        for integration in self.site()?.paused.into_iter().map(|paused| paused.integration) {
            if viewer.zip(integration.tenant()).is_none_or(|(viewer, owner)| viewer == owner) {
                named.extend(self.integration_name(&integration)?.map(|name| (name, integration)));
            }
        }
        Ok(named)
    }

    /// Returns `None` if the integration was deleted.
    fn integration_name(&self, integration: &Integration) -> Result<Option<String>> {
        let (tenant, name) = match integration {
            Integration::Glue => return Ok(Some("glue".to_owned())),
            Integration::Mail(tenant) => (tenant, Some("mail/server".to_owned())),
            Integration::Webhook(tenant, name) => (tenant, Some(format!("webhook/{name}"))),
            Integration::Connector(tenant, id) => {
                let stored = self.get::<Connectors>(&(*tenant, *id))?;
                let live = stored.filter(|c| !matches!(c.status, ConnectorStatus::Deleted { .. }));
                (tenant, live.map(|connector| format!("connector/{}", connector.name)))
            }
            Integration::Sink(tenant, id) => {
                let entry =
                    self.scan::<Sinks>(tenant)?.into_iter().find(|(_, sink)| sink.id == *id);
                (tenant, entry.map(|(_, sink)| format!("sink/{}", sink.name)))
            }
        };
        Ok(self
            .get::<Tenants>(tenant)?
            .zip(name)
            .map(|(tenant, name)| format!("{}/{name}", tenant.slug)))
    }
}
