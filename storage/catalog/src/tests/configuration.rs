//! The commands that apply a tenant's configuration, and their frozen samples.

use super::compat_samples::{command, space};
use super::ownership::edit;
use super::world::*;
use crate::command::{Command, Configure};
use crate::keyspace::{AppliedResources, ConfigurationLocks, TenantRules, Tenants};
use crate::records::{AccessRules, AppliedNames, ConfigurationLock, UserGroup};
use crate::{Read as _, Rejection};

fn names() -> AppliedNames {
    [("totals".to_owned(), Some(lakewright_proto::UserId(id(2))))].into()
}

fn note() -> Command {
    Command::NoteApplied(tenant(), [("view".to_owned(), names())].into())
}

fn configure(steps: Vec<Command>, revision: u64) -> Command {
    let groups = [("sales".to_owned(), UserGroup::default())].into();
    let rules = Some(AccessRules { revision, groups, ..AccessRules::default() });
    let action = "group sales".to_owned();
    Command::Configure(Box::new(Configure { tenant: tenant(), steps, rules, action }))
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    vec![
        space::<ConfigurationLocks>(&ConfigurationLock { holder: id(1), renewed_at: 1 }),
        space::<AppliedResources>(&names()),
        command("LockConfiguration", Command::LockConfiguration(tenant(), id(1))),
        command("UnlockConfiguration", Command::UnlockConfiguration(tenant(), id(1))),
        command("NoteApplied", note()),
        command("Configure", configure(vec![note()], 1)),
    ]
}

#[test]
fn the_steps_and_the_rules_commit_together_or_not_at_all() {
    let mut w = World::new();
    let stored = |w: &World| {
        let view = w.store.view();
        let names = view.get::<AppliedResources>(&(tenant(), "view".to_owned())).unwrap();
        (names.is_some(), view.get::<TenantRules>(&tenant()).unwrap().is_some())
    };
    let record = w.store.view().get::<Tenants>(&tenant()).unwrap().unwrap();
    let missing = Command::DeleteWebhook { tenant: tenant(), name: "ops".to_owned() };
    let refusal = w.store.rehearse(&record, &[("note", &note()), ("webhook ops", &missing)]);
    assert!(refusal.unwrap_err().message.starts_with("webhook ops: "));
    let rehearsed = w.store.rehearse(&record, &[("rules", &configure(vec![note()], 0))]).unwrap();
    assert!(rehearsed.groups.contains_key("sales"));
    w.propose(configure(vec![note(), missing], 0)).unwrap_err();
    assert!(Rejection::RulesChanged.caused(&w.propose(configure(vec![note()], 7)).unwrap_err()));
    assert_eq!(stored(&w), (false, false));

    w.propose(configure(vec![note()], 0)).unwrap();
    assert_eq!(stored(&w), (true, true));
}

#[test]
fn the_lock_has_one_holder_until_it_is_released_or_expires() {
    let mut w = World::new();
    let lock = |w: &mut World, by| w.propose(Command::LockConfiguration(tenant(), id(by))).is_ok();
    assert!(lock(&mut w, 1) && lock(&mut w, 1) && !lock(&mut w, 2));
    w.propose(Command::UnlockConfiguration(tenant(), id(2))).unwrap();
    assert!(!lock(&mut w, 2));
    w.propose(Command::UnlockConfiguration(tenant(), id(1))).unwrap();
    assert!(lock(&mut w, 2));

    edit(&w, |tx| {
        let mut stored_lock = tx.get::<ConfigurationLocks>(&tenant()).unwrap().unwrap();
        stored_lock.renewed_at -= ConfigurationLock::LIFETIME_US;
        tx.put::<ConfigurationLocks>(&tenant(), &stored_lock).unwrap();
    });
    assert!(lock(&mut w, 1) && !lock(&mut w, 2));
}
