//! Cluster membership RPCs: status, join tokens, draining and removal.

pub(crate) mod backup;
pub(crate) mod keys;
pub(crate) mod node;
mod place;
mod scrub;

use std::sync::Arc;

use lakewright_actors::placement::UnitId;
use lakewright_actors::supervision::root::{Work, work_of};
use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, Resource, Tagged as _};
use lakewright_catalog::keyspace::Nodes;
use lakewright_catalog::records::{JoinToken, NodeRecord, NodeState};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::{Error, ErrorCode, NodeId, TenantId};
use lakewright_raft::RaftStatus;
use lakewright_server::auth::Action;
use lakewright_server::cluster::leader::health::seen;
use lakewright_server::cluster::leader::reconciler::unplaced;
use lakewright_server::cluster::links::Links;
use lakewright_server::cluster::{clock, quorum};
use lakewright_server::scrub::Scrubber;
use lakewright_storage::clock::now_us;
use sha2::{Digest as _, Sha256};
use tonic::Request;

use super::access::{not_found, principal};
use super::convert::time;
use crate::base::Base;
use crate::node_info::NodeInfo;

const DEFAULT_TTL_S: i64 = 3_600;
const LONGEST_TTL_S: i64 = 7 * 86_400;

/// Handles the calls on nodes, members, the cluster key and scrubs.
#[derive(Clone)]
pub(crate) struct ClusterHandler {
    pub base: Arc<Base>,
    pub facts: Arc<NodeInfo>,
    pub links: Links,
    pub raft: RaftStatus,
    pub scrubber: Arc<Scrubber>,
}

impl ClusterHandler {
    pub(super) async fn get_cluster(
        &self,
        request: Request<pb::GetClusterRequest>,
    ) -> Result<pb::Cluster, Error> {
        principal(&request)?;
        let links = &self.links;
        let catalog = &self.base.services().catalog;
        let members = catalog.view().members().map_err(Error::from)?;
        let work = work(catalog).map_err(Error::from)?;
        let alone = members.len() < 2;
        let needed = quorum::needed(links, &members).await;
        let leader = self.raft.state().leader;
        let checked = |n: &NodeRecord| pb::Member {
            needed_for_quorum: needed.contains(&n.id.0),
            ..member(n, links, &work, alone)
        };
        let id = catalog.view().public_id(&self.base.services().cluster)?;
        Ok(pb::Cluster {
            id: id.to_string(),
            leader,
            members: members.iter().map(checked).collect(),
            unplaced: unplaced(&work, &members, &links.news.refusals()),
        })
    }

    pub(super) async fn check_clock(
        &self,
        request: Request<pb::CheckClockRequest>,
    ) -> Result<pb::ClockStatus, Error> {
        let caller = self.base.caller(&request, "", Action::ManageNodes)?;
        let catalog = &self.base.services().catalog;
        if request.get_ref().accept {
            clock::rewind(catalog, Some(caller.principal.email.as_str())).await?;
        }
        let now = clock::Reading::take(catalog)?;
        let (state, problem) =
            now.problem().map_or(("ok", String::new()), |(state, problem)| (state, problem.text));
        Ok(pb::ClockStatus {
            state: state.to_owned(),
            clock: Some(time(now.clock)),
            catalog: Some(time(now.catalog)),
            problem,
        })
    }

    pub(super) async fn create_join_token(
        &self,
        request: Request<pb::CreateJoinTokenRequest>,
    ) -> Result<pb::CreateJoinTokenResponse, Error> {
        let caller = self.base.caller(&request, "", Action::ManageNodes)?;
        let r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let ttl = r.ttl.map_or(DEFAULT_TTL_S, |d| d.seconds);
        if !(1..=LONGEST_TTL_S).contains(&ttl) {
            return Err(Error::new(
                ErrorCode::InvalidArgument,
                "a join token's lifetime must be between 1 second and 7 days",
            ));
        }
        let secret = format!("lwj_{}", hex::encode(rand::random::<[u8; 32]>()));
        let hash: [u8; 32] = Sha256::digest(secret.as_bytes()).into();
        let created_at = now_us();
        let requested = created_at + ttl * 1_000_000;
        let expires_at = caller.principal.cap_expiry(Some(requested)).unwrap_or(requested);
        let token = JoinToken { created_at, expires_at, used_by: None };
        let command = Command::CreateJoinToken { hash, token };
        let new_id = command.created_id();
        if self.base.make(&by, command).await?.id != new_id {
            let message = "this request already created a join token, which cannot be shown again; if \
                 you lost it, retry with a new request_id and let the first token expire";
            return Err(Error::new(ErrorCode::AlreadyExists, message));
        }
        let members = self.base.services().catalog.view().members().map_err(Error::from)?;
        let join =
            members.into_iter().filter(|n| n.state == NodeState::Active).map(|n| n.cluster_address);
        Ok(pb::CreateJoinTokenResponse {
            token: secret,
            expires_at: Some(time(expires_at)),
            join: join.collect(),
        })
    }

    pub(super) async fn set_member_state(
        &self,
        request: Request<pb::SetMemberStateRequest>,
    ) -> Result<pb::Member, Error> {
        let caller = self.base.caller(&request, "", Action::ManageNodes)?;
        let r = request.into_inner();
        let node = NodeId(r.node);
        let state = match r.state() {
            pb::MemberState::Active => NodeState::Active,
            pb::MemberState::Draining => NodeState::Draining,
            pb::MemberState::Left => NodeState::Left,
            other => {
                let message = format!(
                    "node state must be ACTIVE, DRAINING or LEFT, not {}",
                    other.as_str_name()
                );
                return Err(Error::new(ErrorCode::InvalidArgument, message));
            }
        };
        let expected = Resource::Member(node).at(&r.etag);
        self.base
            .propose_if(
                &caller.principal,
                &r.request_id,
                expected,
                Command::SetNodeState { node, state },
            )
            .await?;
        let catalog = &self.base.services().catalog;
        let record = catalog
            .view()
            .get::<Nodes>(&node)
            .map_err(Error::from)?
            .ok_or_else(|| not_found(format_args!("node {node}")))?;
        Ok(member(&record, &self.links, &work(catalog).map_err(Error::from)?, false))
    }
}

/// Lists the work of all tenants, using one catalog view per tenant.
fn work(catalog: &Catalog) -> lakewright_storage::Result<Vec<(TenantId, Work)>> {
    let mut all = Vec::new();
    for tenant in catalog.tenants()? {
        all.extend(
            work_of(&catalog.view(), tenant)?
                .unwrap_or_default()
                .into_iter()
                .map(|work| (tenant, work)),
        );
    }
    Ok(all)
}

fn member(node: &NodeRecord, links: &Links, work: &[(TenantId, Work)], alone: bool) -> pb::Member {
    let has = |bucket: bool| {
        let its = work.iter().filter(|(_, w)| {
            matches!(w.unit, UnitId::Bucket(..)) == bucket && w.at.map_or(alone, |at| at == node.id)
        });
        its.count() as u64
    };
    let state = match seen(node, &links.news.silent()) {
        NodeState::Active => pb::MemberState::Active,
        NodeState::Draining => pb::MemberState::Draining,
        NodeState::Dead => pb::MemberState::Dead,
        NodeState::Left => pb::MemberState::Left,
    };
    let in_progress = links.news.in_progress(node).filter(|_| state != pb::MemberState::Dead);
    pb::Member {
        report_pending: state == pb::MemberState::Draining && in_progress.is_none(),
        in_progress: in_progress.into_iter().flatten().collect(),
        id: node.id.0,
        name: node.name.clone(),
        state: state as i32,
        since: Some(time(node.since)),
        version: node.version.clone(),
        zone: node.zone.clone(),
        labels: node.labels.clone().into_iter().collect(),
        cluster_address: node.cluster_address.clone(),
        admin_address: node.admin_address.clone(),
        flight_address: node.flight_address.clone(),
        voter: links.members.votes(node.id.0),
        needed_for_quorum: node.state == NodeState::Draining && links.members.votes(node.id.0),
        behind: links.news.behind(node.id.0),
        shards: has(false),
        buckets: has(true),
        clock_ahead: links.news.clock_ahead(node.id.0) as f64 / 1e6,
        etag: node.etag(),
    }
}
