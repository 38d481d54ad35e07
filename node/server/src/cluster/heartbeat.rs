//! Each node sends the leader its load and status twice per second. The leader responds with the
//! status of all nodes.

use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use lakewright_actors::placement::UnitId;
use lakewright_actors::services::Services;
use lakewright_api::cluster::{BeatAnswer, BeatRequest, InProgress, Refusal, UnitLoad};
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Nodes;
use lakewright_catalog::records::NodeState;
use lakewright_proto::{ConnectorId, boxed};
use lakewright_storage::clock::{self, now_us};
use tokio_util::sync::CancellationToken;

use super::health::avoided;
use super::leader::health::Gauges;
use super::links::Links;
use super::membership::resync;
use super::peers::within;

/// The heartbeat interval.
pub const EVERY: Duration = Duration::from_millis(500);
pub(super) const RESPONSE_TIMEOUT: Duration = Duration::from_millis(1_500);
/// An upper bound on one heartbeat and the following pause.
const CHANGE_WITHIN: Duration = Duration::from_secs(3);

/// How long the work that a client begins on a draining node may take without being reported.
const BRIEF_WORK: Duration = Duration::from_secs(5);
/// Allows for the difference between a node's clock and the leader's.
const CLOCK_MARGIN: Duration = Duration::from_secs(1);

/// Returns the age from which a drain waits for a piece of work. That includes all work from before
/// the drain. Clients that stay connected can always begin more, and stopping lets brief work finish.
fn awaited_age(draining_for_us: i64) -> Duration {
    let draining_for = Duration::from_micros(draining_for_us.try_into().unwrap_or(0));
    draining_for.saturating_sub(CLOCK_MARGIN).min(BRIEF_WORK)
}

fn beat_request(services: &Services, links: &Links, leaving: bool) -> BeatRequest {
    let loads = services.loads.now().into_iter().map(|(unit, rate)| match unit {
        UnitId::Shard(shard) => {
            UnitLoad { shard: shard.0, bytes_per_second: rate, ..Default::default() }
        }
        UnitId::Bucket(table, bucket) => UnitLoad {
            table: table.to_string(),
            bucket,
            bytes_per_second: rate,
            ..Default::default()
        },
    });
    let refusal = |(connector, version): (ConnectorId, u64)| Refusal {
        connector: connector.to_string(),
        version,
    };
    let digest = services.catalog.store().digest();
    let record = services.catalog.view().get::<Nodes>(&services.node).ok().flatten();
    let draining = record.as_ref().filter(|node| node.state == NodeState::Draining);
    let age = draining.map_or(Duration::ZERO, |node| awaited_age(now_us() - node.since));
    let in_progress = InProgress {
        state_since: record.map_or(0, |node| node.since),
        counts: services.in_progress.counts_older_than(age).into_iter().collect(),
    };
    BeatRequest {
        in_progress: Some(in_progress),
        node: services.node.0,
        cluster_address: links.address.clone(),
        loads: loads.collect(),
        leaving,
        cores: std::thread::available_parallelism()
            .map_or(0, |n| u32::try_from(n.get()).unwrap_or(u32::MAX)),
        process: links.process.clone(),
        lacks_store: services.outages.unusable().is_some(),
        refusals: services.refusals.all().into_iter().map(refusal).collect(),
        clock_ahead: clock::ahead(),
        catalog_at: digest.at,
        catalog_sum: digest.sum,
    }
}

/// Sends a heartbeat and returns whether the leader received it.
#[boxed]
pub async fn send_heartbeat(services: &Services, links: &Links, leaving: bool) -> bool {
    let Some(leader) = links.here.leader_id() else { return false };
    let beat_request = beat_request(services, links, leaving);
    if leader == services.node.0 {
        clock::set_ahead(0);
        let roll = links.members.roll();
        links.beats.record_beat(
            BeatRequest { clock_ahead: clock::ahead(), ..beat_request },
            &roll,
            Some(true),
        );
        *links.news.known.lock() = links.beats.known(&roll.behind);
        return true;
    }
    let Some(Ok(mut client)) =
        links.here.address_of(leader).map(|address| links.peers.to(&address))
    else {
        return false;
    };
    let sent_at = now_us();
    let Ok(answer) = within(RESPONSE_TIMEOUT, client.beat(beat_request)).await else {
        return false;
    };
    if answer.heard && !leaving {
        // Assume that the leader read its clock halfway through the round trip.
        clock::set_ahead(sent_at + (now_us() - sent_at) / 2 - answer.clock);
        take(links, &answer);
        *links.news.known.lock() = answer.known;
    }
    answer.heard
}

/// Stops this process if the leader reports a duplicate node or a diverged catalog.
fn take(links: &Links, answer: &BeatAnswer) {
    if !answer.twin.is_empty() {
        links.end(super::membership::join::duplicate_node_error(&answer.twin));
    } else if answer.catalog_differs {
        links.end(resync::schedule(&links.data));
    }
}

/// Sends heartbeats and logs leader changes until shutdown.
#[boxed]
pub async fn run(services: Arc<Services>, links: Links, stop: CancellationToken) {
    let mut last_leader = None;
    let mut gauges = Gauges::default();
    let mut version = 0;
    loop {
        let leader = links.here.leader_id();
        let members = services.catalog.view().members();
        if let Ok(members) = members {
            gauges.publish(&members, leader, &links.members.roll().behind, &links.news.silent());
            services.outages.set_avoided(avoided(&members, |node| links.news.lacks_store(node)));
        }
        if leader != last_leader {
            match leader {
                Some(leader) => tracing::info!(leader, "the cluster has a leader"),
                None => {
                    let missing_seconds = links.here.without_leader().as_secs();
                    tracing::warn!(missing_seconds, "{}", links.here.no_leader_error().message);
                }
            }
            last_leader = leader;
        }
        let beat = async {
            match leader {
                None => probe_peers(&services, &links).await,
                Some(_) => {
                    links.news.clear_unreachable();
                    let is_heard = send_heartbeat(&services, &links, false).await;
                    // Heartbeats can succeed while replication is stalled.
                    let before = std::mem::replace(
                        &mut version,
                        services.catalog.store().published_version(),
                    );
                    let lag = links.news.behind(services.node.0).unwrap_or(0);
                    if is_heard && (lag == 0 || version != before) {
                        links.health.record_contact();
                    }
                }
            }
            tokio::time::sleep(EVERY).await;
        };
        tokio::select! {
            () = beat => {}
            // Report to a new leader immediately.
            true = links.here.wait_for_new_leader(leader, CHANGE_WITHIN) => {}
            () = stop.cancelled() => return,
        }
    }
}

/// Probes the other nodes while there is no leader.
pub(super) async fn probe_peers(services: &Services, links: &Links) {
    let beat_request = BeatRequest { node: services.node.0, ..Default::default() };
    let others = links.members.roll().nodes.into_iter().filter(|(id, _)| *id != services.node.0);
    let requests = others.map(|(id, node)| {
        let beat_request = beat_request.clone();
        async move {
            let answers = match links.peers.to(&node.rpc_addr) {
                Ok(mut client) => within(RESPONSE_TIMEOUT, client.beat(beat_request)).await.is_ok(),
                Err(_) => false,
            };
            (!answers).then_some(id)
        }
    });
    *links.news.silent.lock() = join_all(requests).await.into_iter().flatten().collect();
}
