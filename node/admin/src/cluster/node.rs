//! Node status and audit log RPCs.

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Tables, Tenants};
use lakewright_proto::Error;
use lakewright_server::auth::{Action, authorize};
use lakewright_server::cluster::fresh::Unconfirmed;
use lakewright_server::cluster::health::Readiness;
use lakewright_server::platform::memory::resident_bytes;
use tonic::Request;

use crate::access::principal;
use crate::convert::{self, time};
use crate::pages::{limit, position, token_at};
use crate::service::AdminService;

/// A page of the audit log ends once its actions have this size.
const AUDIT_PAGE_BYTES: usize = 1 << 20;

impl AdminService {
    pub(crate) async fn get_node(
        &self,
        request: Request<pb::GetNodeRequest>,
    ) -> Result<pb::Node, Error> {
        let principal = principal(&request)?;
        let is_confirmed = request.extensions().get::<Unconfirmed>().is_none();
        let facts = self.facts();
        let health = &self.links().health;
        let readiness = health.readiness(self.services());
        let cluster_id = self.services().catalog.view().public_id(&self.services().cluster)?;
        let mut node = pb::Node {
            id: self.services().node.0,
            version: lakewright_proto::version!().to_owned(),
            name: facts.name.clone(),
            cluster_id: cluster_id.to_string(),
            admin_address: facts.admin_address.clone(),
            flight_address: facts.flight_address.clone(),
            metrics_address: facts.metrics_address.clone(),
            console_address: facts.console_address.clone(),
            postgres_address: facts.postgres_address.clone(),
            storage_url: facts.storage_url.clone(),
            health: pb::NodeHealth::Ok as i32,
            ready: Some(readiness == Readiness::Ready),
            problems: Vec::new(),
            warnings: health.key_warning(self.services()).into_iter().collect(),
            raft: Some(self.raft_state()),
            started_at: Some(time(facts.started_at)),
            zone: facts.zone.clone(),
            labels: facts.labels.clone().into_iter().collect(),
            memory_bytes: resident_bytes(),
            layers: Vec::new(),
        };
        let tenant_filter = (!principal.is_system_admin).then_some(principal.tenant_id);
        node.problems = health.problems(self.services(), tenant_filter);
        let of_copy = self.services().catalog.view().site()?.notice().map(str::to_owned);
        node.warnings.extend(of_copy.filter(|notice| !node.problems.contains(notice)));
        // The paths name tables that other roles may not know of.
        let maintains = authorize(&principal, Action::MaintainTables, principal.tenant_id).is_ok();
        if (maintains || principal.is_system_admin) && is_confirmed {
            node.problems
                .extend(lakewright_actors::repair::problems(self.services(), tenant_filter)?);
        }
        if !node.problems.is_empty() {
            node.health = pb::NodeHealth::Degraded as i32;
        }
        if readiness == Readiness::Stopping {
            node.health = pb::NodeHealth::Stopping as i32;
        }
        if !is_confirmed {
            // The token may have been revoked, so omit the sizes of tables.
            return Ok(node);
        }
        let catalog = &self.services().catalog;
        let tenants = if principal.is_system_admin {
            catalog.tenants().map_err(Error::from)?
        } else {
            vec![principal.tenant_id]
        };
        for id in tenants {
            for ((_, layer, _), t) in catalog.view().scan::<Tables>(&id).map_err(Error::from)? {
                let code = convert::layer(layer) as i32;
                let at = node.layers.iter().position(|l| l.layer == code).unwrap_or_else(|| {
                    node.layers.push(pb::LayerSummary { layer: code, ..Default::default() });
                    node.layers.len() - 1
                });
                let sum = &mut node.layers[at];
                sum.tables += 1;
                sum.files += t.files;
                sum.rows += t.rows;
                sum.bytes += t.bytes;
            }
        }
        node.layers.sort_by_key(|l| l.layer);
        Ok(node)
    }

    pub(crate) async fn list_audit(
        &self,
        request: Request<pb::ListAuditRequest>,
    ) -> Result<pb::ListAuditResponse, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ReadAudit)?;
        let whole = caller.principal.is_system_admin && request.get_ref().tenant.is_empty();
        let r = request.into_inner();
        let view = self.services().catalog.view();
        // The token has the last entry's timestamp, so new entries do not shift pages.
        let before = position::<pb::AuditEntry, u64>(&r.page_token)?.unwrap_or(u64::MAX);
        let tenant = (!whole).then_some(caller.tenant.id);
        let mut rows = view.audit(tenant, before, limit(r.page_size)).map_err(Error::from)?;
        let (count, mut bytes) = (rows.len(), 0);
        rows.retain(|entry| {
            let fits = bytes < AUDIT_PAGE_BYTES;
            bytes += entry.action.len();
            fits
        });
        let full = count == limit(r.page_size) || rows.len() < count;
        let last = rows.last().filter(|_| full).map(|e| e.at);
        let next_page_token = last.map(token_at::<pb::AuditEntry>).unwrap_or_default();
        let mut entries = Vec::with_capacity(rows.len());
        for e in rows {
            let tenant = match e.tenant {
                Some(id) => view
                    .get::<Tenants>(&id)
                    .map_err(Error::from)?
                    .map(|t| t.slug)
                    .unwrap_or_default(),
                None => String::new(),
            };
            entries.push(pb::AuditEntry {
                at: Some(time(e.at)),
                refused: e.refusal().unwrap_or_default(),
                command_id: e.command.to_string(),
                tenant,
                principal: e.principal,
                action: e.action,
                changes: e.changes,
            });
        }
        Ok(pb::ListAuditResponse { entries, next_page_token })
    }
}
