//! Audit log pagination and retention.

use lakewright_proto::*;

use super::world::*;
use crate::Read;
use crate::apply::audit::{KEEP, MAX_AUDIT_ENTRIES};
use crate::command::*;
use crate::keyspace::*;
use crate::records::NodeRecord;
use crate::state::transaction::Tx;

/// Runs a command that is rejected but still audited.
fn act(w: &mut World, of: TenantId, name: &str) {
    w.refused(Command::DeleteWebhook { tenant: of, name: name.into() });
}

fn acts(w: &World, of: Option<TenantId>) -> Vec<String> {
    w.store.view().audit(of, u64::MAX, usize::MAX).unwrap().into_iter().map(|a| a.action).collect()
}

#[test]
fn pages_are_newest_first_and_isolated_by_tenant() {
    let mut w = World::new();
    let other = TenantId(id(0x99));
    (0..25).for_each(|n| act(&mut w, tenant(), &format!("w{n}")));
    act(&mut w, other, "another's");
    let all = acts(&w, Some(tenant()));
    assert!(all[0].contains("w24") && all[24].contains("w0"), "{all:?}");
    assert!(all.iter().all(|a| !a.contains("another's")));
    assert_eq!(acts(&w, Some(other)).len(), 1);
    assert!(acts(&w, None)[0].contains("another's"));
    assert_eq!(acts(&w, None).len(), w.store.view().all::<Audit>().unwrap().len());
    let mut paged = Vec::new();
    let mut before = u64::MAX;
    loop {
        let page = w.store.view().audit(Some(tenant()), before, 7).unwrap();
        let Some(last) = page.last() else { break };
        before = last.at as u64;
        paged.extend(page.into_iter().map(|a| a.action));
    }
    assert_eq!(paged, all);
}

#[test]
fn new_entries_prune_expired_entries() {
    let mut w = World::new();
    (0..10).for_each(|n| act(&mut w, tenant(), &format!("old{n}")));
    w.now += KEEP;
    act(&mut w, tenant(), "new0");
    // Each entry prunes only a few.
    (1..6).for_each(|n| act(&mut w, tenant(), &format!("new{n}")));
    let left = acts(&w, Some(tenant()));
    assert_eq!(left.len(), 6, "{left:?}");
    assert!(left.iter().all(|a| a.contains("new")), "{left:?}");
    assert_eq!(w.store.view().get::<AuditCounts>(&tenant()).unwrap(), Some(6));
    assert_eq!(w.store.view().scan::<AuditOf>(&tenant()).unwrap().len(), 6);
}

#[test]
fn the_entry_limit_evicts_only_within_the_tenant() {
    let mut w = World::new();
    let other = TenantId(id(0x99));
    act(&mut w, other, "another's");
    act(&mut w, tenant(), "first");
    let before = acts(&w, Some(tenant())).len();
    let mut tx = Tx::new(&w.store).unwrap();
    tx.put::<AuditCounts>(&tenant(), &MAX_AUDIT_ENTRIES).unwrap();
    tx.accept();
    let version = tx.version;
    w.store.write(tx.into_changes(Vec::new()).unwrap(), version).unwrap();
    act(&mut w, tenant(), "one more");
    assert_eq!(acts(&w, Some(tenant())).len(), before);
    assert_eq!(w.store.view().get::<AuditCounts>(&tenant()).unwrap(), Some(MAX_AUDIT_ENTRIES));
    assert_eq!(acts(&w, Some(other)).len(), 1);
}

fn user_acts(w: &mut World, times: usize) {
    for _ in 0..times {
        let envelope = w.envelope(Command::DeleteWebhook { tenant: tenant(), name: "w".into() });
        w.send(&Envelope { principal: "user@acme".into(), ..envelope }).unwrap_err();
    }
}

fn daily(w: &World) -> Vec<u64> {
    let days = w.store.audit_days(tenant()).unwrap();
    assert!(days.iter().all(|(key, n)| key.1 == "delete_webhook" && n.actions == n.refused));
    days.values().map(|counts| counts.actions).collect()
}

#[test]
fn daily_counts_include_entries_from_before_the_upgrade_and_outlive_them() {
    let mut w = World::new();
    w.done(Command::PutNode(NodeRecord { level: 9, ..a_node(1) }));
    user_acts(&mut w, 100);
    let instant = w.now;
    user_acts(&mut w, 1_000);
    assert_eq!(daily(&w), [1_100]);
    assert!(w.store.view().all::<AuditTallies>().unwrap().is_empty());
    let then = w.store.audit_days_at(tenant(), instant).unwrap().unwrap();
    assert_eq!(then.values().map(|counts| counts.actions).sum::<u64>(), 100);

    w.done(Command::PutNode(NodeRecord { level: 10, ..a_node(1) }));
    w.now += 2 * KEEP;
    for n in 1..=300 {
        user_acts(&mut w, 1);
        assert_eq!(daily(&w), [1_100, n]);
    }
    assert_eq!(acts(&w, Some(tenant())).len(), 300);
    assert_eq!(w.store.audit_days_at(tenant(), instant).unwrap(), None);

    let version = w.store.view().audit_days_version(tenant()).unwrap();
    act(&mut w, tenant(), "by the node");
    assert_eq!(w.store.view().audit_days_version(tenant()).unwrap(), version);
    user_acts(&mut w, 1);
    assert!(w.store.view().audit_days_version(tenant()).unwrap() > version);
}
