//! Access rules: concurrent changes, memberships and deleted users.

use lakewright_proto::{ErrorCode, UserId};

use super::compat_samples::command;
use super::world::*;
use crate::command::{Command, Deletion, GrantCommand};
use crate::keyspace::{KeySpace as _, TenantRules};
use crate::records::*;
use crate::Read as _;

fn rules() -> AccessRules {
    let (mut rules, sales) = (AccessRules::default(), Grantee::Group("sales".into()));
    let ann = Grantee::User(UserId(id(7)));
    rules.groups.entry("sales".into()).or_default();
    rules.groups.entry("staff".into()).or_default().members.insert(sales.clone());
    rules.entry(&ann, &Securable::Database).insert(Privilege::Raw);
    rules
        .entry(&Grantee::Public, &Securable::Schema("gold".into()))
        .extend([Privilege::Usage, Privilege::Files]);
    rules.entry(&sales, &Securable::NewTables("gold".into())).insert(Privilege::Select);
    rules
        .entry(&sales, &Securable::Table("gold".into(), "t".into()))
        .extend([Privilege::Unmask, Privilege::BypassRls]);
    let policy = RowPolicy { to: [ann].into(), is_restrictive: false, condition: "a".into() };
    let security = RowSecurity { is_enabled: true, policies: [("p".into(), policy)].into() };
    rules.row_security.insert("gold.t".into(), security);
    rules
}

fn replace() -> Command {
    Command::Grants(tenant(), GrantCommand::Replace { rules: rules(), action: "a".into() })
}

fn provide() -> Command {
    let (user, groups) = (UserId(id(7)), ["sales".into()].into());
    Command::Grants(tenant(), GrantCommand::Provide { user, email: "a@b".into(), groups })
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let slack = Webhook { format: WebhookFormat::Slack, ..a_webhook("slack") };
    vec![
        ("space-access_rules".to_owned(), TenantRules::encode(&rules()).unwrap()),
        command("Grants-replace", replace()),
        command("Grants-provide", provide()),
        command("CreateWebhook-slack", Command::CreateWebhook(slack)),
    ]
}

#[test]
fn a_change_of_outdated_rules_is_refused() {
    let mut w = World::new();
    w.done(replace());
    assert_eq!(w.refused(replace()), ErrorCode::Conflict);
}

#[test]
fn a_deleted_user_loses_memberships_grants_and_policies() {
    let (mut w, ann) = (World::new(), UserId(id(7)));
    let create = Command::CreateUser(User {
        id: ann,
        tenant_id: tenant(),
        email: "a@b.example".into(),
        display_name: "a".into(),
        roles: vec![Role::Viewer],
        status: Status::Active,
        created_at: 0,
    });
    assert_eq!(create.level(), AccessRules::LEVEL);
    for command in [create, replace(), provide()] {
        w.done(command);
    }
    let stored = |w: &World| w.store.view().get::<TenantRules>(&tenant()).unwrap().unwrap();
    let is_staff = |w: &World| {
        stored(w).memberships(&Grantee::User(ann)).contains(&Grantee::Group("staff".into()))
    };
    assert!(is_staff(&w));
    w.done(Command::Delete { tenant: tenant(), what: Deletion::User(ann) });
    assert!(!is_staff(&w));
    assert_eq!(stored(&w).grant(&Grantee::User(ann), &Securable::Database), None);
    let closed = RowSecurity { is_enabled: true, ..RowSecurity::default() };
    assert_eq!(stored(&w).row_security["gold.t"], closed);
}
