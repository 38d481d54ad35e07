//! The alerts about nodes that have stopped responding.

use lakewright_actors::services::Services;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::{Conditions, Nodes};
use lakewright_catalog::records::{Alert, NODE_BACK, NODE_DEAD, NodeState};
use lakewright_proto::{Advise as _, Error, Feature, Step};
use lakewright_storage::clock::cluster_us;

/// A restart takes less time, and so raises no alert.
const GRACE_US: i64 = 30_000_000;

/// Raises an alert for each node that has been dead for a while, and ends it when that changes.
pub(super) async fn report(services: &Services) -> Result<(), Error> {
    let catalog = &services.catalog;
    let tenant = services.cluster.system_tenant;
    let nodes = catalog.view().all::<Nodes>()?;
    for (id, node) in nodes {
        let subject = format!("node {id}");
        let condition = (tenant, NODE_DEAD.to_owned(), subject.clone());
        let is_raised = catalog.view().get::<Conditions>(&condition)?.is_some();
        let (kind, message) = match (node.state, is_raised) {
            (NodeState::Dead, false) if cluster_us() - node.since >= GRACE_US => {
                let problem = format!("{subject} is not responding; restart it");
                let wording = " or, if its disk is lost, run `{}`";
                (NODE_DEAD, problem.advise(wording, [Step::RemoveNode.on(id)]))
            }
            (NodeState::Dead, _) | (_, false) => continue,
            (NodeState::Left, true) => (NODE_BACK, format!("{subject} was removed").into()),
            (_, true) => (NODE_BACK, format!("{subject} responds again").into()),
        };
        // The previous release does not know this condition, and would not store it.
        if catalog.require(Feature::Version2).is_ok() {
            let alert = Alert::new(tenant, kind, subject, message);
            catalog.propose("leader", Command::RaiseAlert(alert)).await?;
        }
    }
    Ok(())
}
