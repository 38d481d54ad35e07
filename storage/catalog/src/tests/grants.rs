//! Access rules: concurrent changes, memberships and deleted users.

use lakewright_proto::{ErrorCode, UserId};
use proptest::prelude::*;

use super::compat_samples::command;
use super::world::*;
use crate::Read as _;
use crate::command::{Command, Deletion, GrantCommand};
use crate::keyspace::{KeySpace as _, TenantRules};
use crate::records::*;

fn rules() -> AccessRules {
    let mut rules = AccessRules::default();
    let sales = Grantee::Group("sales".into());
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
    let policy =
        RowPolicy { to: [ann].into(), is_restrictive: false, condition: "a".into(), binding: None };
    let security = RowSecurity { is_enabled: true, policies: [("p".into(), policy)].into() };
    rules.row_security.insert("gold.t".into(), security);
    rules
}

fn bound_rules() -> AccessRules {
    use TypeClass::{Boolean, Number, Text, Time};
    let read = BoundRelation {
        columns: [("a".into(), Some(Text)), ("b".into(), None)].into(),
        listed: [Boolean, Number, Time].map(|class| ("c".into(), Some(class))).into(),
        owner: Some(UserId(id(7))),
    };
    let names = BoundNames { reads: [("gold.u".into(), read)].into(), ..BoundNames::default() };
    let mut rules = AccessRules::default();
    for (name, binding) in
        [("p", PolicyBinding::Bound(names)), ("q", PolicyBinding::Failed("a".into()))]
    {
        let to = [Grantee::Public].into();
        let binding = Some(binding);
        let policy = RowPolicy { to, is_restrictive: false, condition: "a".into(), binding };
        rules.row_security.entry("gold.t".into()).or_default().policies.insert(name.into(), policy);
    }
    rules
}

fn preset() -> Command {
    let mut rules = AccessRules::default();
    rules.groups.entry("finance".into()).or_default().preset = Some(["metrics.m".into()].into());
    rules
        .entry(&Grantee::Group("finance".into()), &Securable::Table("metrics".into(), "m".into()))
        .extend([Privilege::Compare, Privilege::Trace, Privilege::Close]);
    Command::Grants(tenant(), GrantCommand::Replace { rules, action: "a".into() })
}

fn replace() -> Command {
    Command::Grants(tenant(), GrantCommand::Replace { rules: rules(), action: "a".into() })
}

fn provide() -> Command {
    let user = UserId(id(7));
    let groups = ["sales".into()].into();
    Command::Grants(tenant(), GrantCommand::Provide { user, email: "a@b".into(), groups })
}

/// The first is the user in [`rules`].
fn viewer(n: usize) -> User {
    User {
        id: UserId(id(7 + 0x900 * n as u128)),
        tenant_id: tenant(),
        email: format!("{n}@b.example"),
        display_name: "a".into(),
        roles: vec![Role::Viewer],
        status: Status::Active,
        created_at: 0,
        former_emails: Vec::new(),
    }
}

fn stored(w: &World) -> AccessRules {
    w.store.view().get::<TenantRules>(&tenant()).unwrap().unwrap()
}

fn kept_rules() -> AccessRules {
    let mask = ColumnMask {
        table: Some(lakewright_proto::TableId(id(8))),
        column: "a".into(),
        column_id: Some(1_000),
        path: Some("$.a".into()),
        streams: vec!["s".into()],
        is_raw: false,
    };
    let mut rules = AccessRules { masks: [mask].into(), ..rules() };
    rules.follow_names(&[renaming()]);
    rules
}

fn renaming() -> NameChange {
    let exposure =
        Exposure { columns: ["a".into()].into(), reads: ["silver.s".into()].into(), query: None };
    NameChange {
        schema: "gold".into(),
        from_schema: None,
        from: Some("t".into()),
        to: Some("u".into()),
        exposure,
    }
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let slack = Webhook { format: WebhookFormat::Slack, ..a_webhook("slack") };
    let bind = GrantCommand::Replace { rules: bound_rules(), action: "a".into() };
    let kept = GrantCommand::Replace { rules: kept_rules(), action: "a".into() };
    let mut pin = super::views::version(0, None);
    if let Command::PinViews(pin) = &mut pin {
        pin.names.push(renaming());
    }
    let mut rules_19 = rules();
    rules_19.follow_names(&[NameChange { exposure: Exposure::in_pack("a"), ..renaming() }]);
    rules_19
        .entry(&Grantee::Public, &Securable::NewTables("metrics".into()))
        .insert(Privilege::Totals);
    let totals = GrantCommand::Replace { rules: rules_19, action: "a".into() };
    vec![
        command("Grants-totals", Command::Grants(tenant(), totals)),
        command("Grants-kept", Command::Grants(tenant(), kept)),
        command("PinViews-names", pin),
        command("Grants-bound", Command::Grants(tenant(), bind)),
        ("space-access_rules".to_owned(), TenantRules::encode(&rules()).unwrap()),
        command("Grants-preset", preset()),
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
    let mut w = World::new();
    let ann = UserId(id(7));
    let create = Command::CreateUser(viewer(0));
    for command in [create, replace(), provide()] {
        w.done(command);
    }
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

proptest! {
    #![proptest_config(ProptestConfig::with_cases(16))]

    /// An administrator edits a copy of the rules while users sign in and are deleted.
    #[test]
    fn an_edit_undoes_no_later_change(
        steps in prop::collection::vec((0u8..8, 0usize..3, any::<bool>()), 20),
    ) {
        let mut w = World::new();
        for n in 0..3 {
            w.done(Command::CreateUser(viewer(n)));
        }
        w.done(replace());
        // Whether each user has a grant and a group, or `None` once they are deleted.
        let mut model = [Some((true, false)), Some((false, false)), Some((false, false))];
        let mut copy = stored(&w);
        let mut is_current = true;
        for (how, n, is_given) in steps {
            let user = viewer(n).id;
            let groups = ["sales".to_owned()].into_iter().filter(|_| is_given).collect();
            let provide = GrantCommand::Provide { user, email: "a@b".into(), groups };
            if how < 2 {
                copy = stored(&w);
                is_current = true;
            }
            match (how, model[n]) {
                (_, None) => {
                    let code = w.refused(Command::Grants(tenant(), provide));
                    prop_assert_eq!(code, ErrorCode::NotFound);
                    continue;
                }
                (0..=3, Some((_, is_member))) => {
                    let mut rules = copy.clone();
                    *rules.entry(&Grantee::User(user), &Securable::Database) =
                        is_given.then_some(Privilege::Raw).into_iter().collect();
                    let edit = GrantCommand::Replace { rules, action: "a".into() };
                    let is_done = w.propose(Command::Grants(tenant(), edit)).is_ok();
                    prop_assert_eq!(is_done, is_current);
                    if is_done {
                        model[n] = Some((is_given, is_member));
                    }
                }
                (4..=6, Some((is_granted, _))) => {
                    w.done(Command::Grants(tenant(), provide));
                    model[n] = Some((is_granted, is_given));
                }
                _ => {
                    w.done(Command::Delete { tenant: tenant(), what: Deletion::User(user) });
                    model[n] = None;
                }
            }
            is_current = false;
            let now = stored(&w);
            for (n, expected) in model.iter().enumerate() {
                let to = Grantee::User(viewer(n).id);
                let grant = now.grant(&to, &Securable::Database);
                let is_granted = grant.is_some_and(|grant| !grant.privileges.is_empty());
                let is_member = now.memberships(&to).contains(&Grantee::Group("staff".into()));
                prop_assert_eq!((is_granted, is_member), expected.unwrap_or_default());
            }
        }
    }
}
