//! Plans, access counts and the changes of audit entries.

use lakewright_proto::{ConnectorId, ErrorCode, FileId};

use super::world::*;
use crate::apply::audit::KEEP;
use crate::command::*;
use crate::keyspace::*;
use crate::reads::usage::access_days;
use crate::records::*;
use crate::Read;

pub(super) fn count(day: u32, period: u128) -> Command {
    let count = AccessCount { accesses: 3, refused: 1, rows: 5, took_us: 7 };
    let key = (tenant(), day, FileId(id(period)));
    Command::Usage(UsageCommand::Count(key, [("query".to_owned(), count)].into()))
}

fn accesses(w: &World, at: Option<i64>) -> Vec<u64> {
    access_days(&w.store.view(), tenant(), at).unwrap().values().map(|n| n.accesses).collect()
}

fn set_plan(name: &str) -> Command {
    Command::UpdateTenant { tenant: tenant(), name: None, plan: Some(name.into()), status: None }
}

#[test]
fn a_period_counts_once_and_its_total_outlives_it() {
    let mut w = World::new();
    w.done(count(1, 1));
    let first = w.store.clock().unwrap().0;
    for command in [count(1, 1), count(1, 2), count(2, 3)] {
        w.done(command);
    }
    assert_eq!(accesses(&w, None), [6, 3]);
    assert_eq!(accesses(&w, Some(first)), [3]);
    w.now += 2 * KEEP;
    w.done(count(800, 4));
    assert_eq!(accesses(&w, None), [6, 3, 3]);
    assert_eq!(w.store.view().all::<AccessPeriods>().unwrap().len(), 1);
    assert!(w.store.view().get::<AccessTallies>(&tenant()).unwrap().unwrap().known_since > first);
}

#[test]
fn a_plan_limits_only_while_it_is_defined() {
    let mut w = World::new();
    let create = |n: u128| Command::CreateConnector {
        connector: Connector { id: ConnectorId(id(n)), name: format!("c{n}"), ..a_connector() },
        secrets: Vec::new(),
    };
    w.done(set_plan("small"));
    w.done(create(901));
    let limits = PlanLimits { max_connectors: Some(3), ..PlanLimits::default() };
    w.done(Command::Usage(UsageCommand::SetPlan("small".into(), limits)));
    w.done(create(902));
    assert_eq!(w.refused(create(903)), ErrorCode::ResourceExhausted);
    w.done(Command::Usage(UsageCommand::DeletePlan("small".into())));
    w.done(create(903));
}

#[test]
fn changes_are_stored_once_every_node_can_compute_them() {
    let mut w = World::new();
    for (level, plan, expected) in [(15, "a", ""), (16, "b", r#"tenant acme: plan "a" -> "b""#)] {
        w.done(Command::PutNode(NodeRecord { level, ..a_node(1) }));
        w.done(set_plan(plan));
        assert_eq!(w.store.view().audit(Some(tenant()), u64::MAX, 1).unwrap()[0].changes, expected);
    }
}
