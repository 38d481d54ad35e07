//! Plans, access counts and the changes of audit entries.

use std::collections::BTreeSet;

use lakewright_proto::{ConnectorId, ErrorCode, FileId};
use proptest::prelude::*;

use super::world::*;
use crate::Read;
use crate::apply::audit::KEEP;
use crate::command::*;
use crate::keyspace::*;
use crate::reads::usage::access_days;
use crate::records::*;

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

fn create(n: u128) -> Command {
    Command::CreateConnector {
        connector: Connector { id: ConnectorId(id(n)), name: format!("c{n}"), ..a_connector() },
        secrets: Vec::new(),
    }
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

proptest! {
    #![proptest_config(ProptestConfig::with_cases(16))]

    /// Nodes repeat their counts, and send them in any order.
    #[test]
    fn totals_are_exact_at_every_instant(
        counts in prop::collection::vec((1u32..4, 0u128..4), 16),
    ) {
        let mut w = World::new();
        let mut counted = BTreeSet::new();
        let mut history = Vec::new();
        for (day, period) in counts {
            w.done(count(day, period));
            counted.insert((day, period));
            let total = |of: u32| 3 * counted.iter().filter(|key| key.0 == of).count() as u64;
            let expected: Vec<u64> = (1..4).map(total).filter(|n| *n > 0).collect();
            prop_assert_eq!(&accesses(&w, None), &expected);
            history.push((w.store.clock().unwrap().0, expected));
        }
        for (at, expected) in history {
            prop_assert_eq!(accesses(&w, Some(at)), expected);
        }
    }

    #[test]
    fn a_tenant_grows_only_within_its_current_plan(
        steps in prop::collection::vec((0u8..4, 0u64..6), 16),
    ) {
        let mut w = World::new();
        let mut limit = None::<u64>;
        let mut connectors = 1u64;
        w.done(set_plan("small"));
        for (how, size) in steps {
            if how == 0 {
                limit = Some(size);
                let limits = PlanLimits { max_connectors: limit, ..PlanLimits::default() };
                w.done(Command::Usage(UsageCommand::SetPlan("small".into(), limits)));
            } else if how == 1 {
                let deleted = w.propose(Command::Usage(UsageCommand::DeletePlan("small".into())));
                prop_assert_eq!(deleted.is_ok(), limit.is_some());
                limit = None;
            } else {
                let is_created = w.propose(create(900 + u128::from(connectors))).is_ok();
                prop_assert_eq!(is_created, limit.is_none_or(|limit| connectors < limit));
                connectors += u64::from(is_created);
            }
        }
    }
}
