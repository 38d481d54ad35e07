//! The RPC that reports a node's status.

use lakewright_api::admin as pb;
use lakewright_api::advice;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Tables;
use lakewright_catalog::records::NodeState;
use lakewright_proto::Error;
use lakewright_server::auth::{Action, authorize};
use lakewright_server::cluster::fresh::Unconfirmed;
use lakewright_server::cluster::health::Readiness;
use lakewright_server::cluster::leader::health::seen;
use lakewright_server::platform::memory::resident_bytes;
use tonic::Request;

use super::ClusterHandler;
use crate::access::principal;
use crate::convert::{self, time};

impl ClusterHandler {
    pub(crate) async fn get_node(
        &self,
        request: Request<pb::GetNodeRequest>,
    ) -> Result<pb::Node, Error> {
        let principal = principal(&request)?;
        let is_confirmed = request.extensions().get::<Unconfirmed>().is_none();
        let facts = &self.facts;
        let health = &self.links.health;
        let readiness = health.readiness(self.base.services());
        let cluster_id =
            self.base.services().catalog.view().public_id(&self.base.services().cluster)?;
        let silent = self.links.news.silent();
        let mut dead = self.base.services().catalog.view().members()?;
        dead.retain(|member| seen(member, &silent) == NodeState::Dead);
        let mut node = pb::Node {
            dead_nodes: dead.iter().map(|member| member.id.0).collect(),
            id: self.base.services().node.0,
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
            warnings: Vec::new(),
            advice: Vec::new(),
            raft: Some(self.raft.state()),
            started_at: Some(time(facts.started_at)),
            zone: facts.zone.clone(),
            labels: facts.labels.clone().into_iter().collect(),
            memory_bytes: resident_bytes(),
            layers: Vec::new(),
        };
        let tenant_filter = (!principal.is_system_admin).then_some(principal.tenant_id);
        let problems = health.problems(self.base.services(), tenant_filter);
        let of_copy = self.base.services().catalog.view().site()?.notice();
        // Tenants can do nothing about the key.
        let of_key = health.key_warning(self.base.services()).filter(|_| principal.is_of_system);
        for warning in of_key.into_iter().chain(of_copy.filter(|notice| !problems.contains(notice)))
        {
            node.warnings.push(advice::text(warning, &mut node.advice));
        }
        for problem in problems {
            node.problems.push(advice::text(problem, &mut node.advice));
        }
        // The paths name tables that other roles may not know of.
        let maintains = authorize(&principal, Action::MaintainTables, principal.tenant_id).is_ok();
        if (maintains || principal.is_system_admin) && is_confirmed {
            node.problems
                .extend(lakewright_actors::repair::problems(self.base.services(), tenant_filter)?);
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
        let catalog = &self.base.services().catalog;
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
}
