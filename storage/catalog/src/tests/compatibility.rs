//! How the tenants of earlier releases get their `compatibility`.

use lakewright_proto::{NodeId, TenantId};

use super::world::*;
use crate::Read as _;
use crate::apply::release::release_of;
use crate::command::Command;
use crate::keyspace::{Audit, Tenants};
use crate::records::*;

fn register(w: &mut World, node: u64, level: u32) {
    w.done(Command::PutNode(NodeRecord { level, ..a_node(node) }));
}

fn release(w: &World, id: TenantId) -> Release {
    let view = w.store.view();
    release_of(&view, &view.get::<Tenants>(&id).unwrap().unwrap()).unwrap()
}

#[test]
fn the_release_is_stored_when_the_last_older_node_leaves() {
    let mut w = World::new();
    let later = a_tenant(0x99, "later");
    let ids = [tenant(), later.id];
    let stored = |w: &World| {
        ids.map(|id| w.store.view().get::<Tenants>(&id).unwrap().unwrap().compatibility)
    };
    register(&mut w, 1, 16);
    w.done(Command::CreateTenant { tenant: later, tables: vec![] });
    register(&mut w, 2, 17);
    let expected = [Release::V0_3, Release::V0_4];
    assert_eq!(stored(&w), [None, None]);
    assert_eq!(ids.map(|id| release(&w, id)), expected);
    w.done(Command::SetNodeState { node: NodeId(1), state: NodeState::Left });
    assert_eq!(stored(&w), expected.map(Some));
}

#[test]
fn the_oldest_token_decides_after_the_audit_entry_has_expired() {
    let verifier = Box::new(ScramKeys { stored: [1; 32], server: [2; 32] });
    for (scram, expected) in [(None, Release::V0_3), (Some(verifier), Release::V0_4)] {
        let mut w = World::new();
        let Command::InitCluster { admin, token, .. } = init() else { unreachable!() };
        w.now += 401 * 86_400 * 1_000_000;
        w.done(Command::CreateUser(User { tenant_id: tenant(), ..admin }));
        let token = Token { tenant_id: tenant(), scram, ..token };
        w.done(Command::CreateToken { token, hash: [0x77; 32] });
        let view = w.store.view();
        let created_at = view.get::<Tenants>(&tenant()).unwrap().unwrap().created_at;
        assert_eq!(view.get::<Audit>(&(created_at as u64)).unwrap(), None);
        drop(view);
        assert_eq!(release(&w, tenant()), expected);
    }
}

#[test]
fn an_upgrade_from_the_first_release_is_recognized() {
    for (level, expected) in [(4, Release::V0_1), (8, Release::V0_3)] {
        let mut w = World::new();
        register(&mut w, 1, level);
        register(&mut w, 1, crate::levels::LEVEL);
        assert_eq!(release(&w, tenant()), expected);
    }
}
