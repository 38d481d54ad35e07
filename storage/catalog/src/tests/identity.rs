//! Token ancestry against a model, withdrawn credentials and cleanup.

use lakewright_proto::{ErrorCode, Feature, TokenId, UserId};
use proptest::prelude::*;

use super::compat_samples::{command, space};
use super::world::*;
use crate::Read as _;
use crate::command::{Command, Credential, Deletion, IdentityCommand};
use crate::keyspace::*;
use crate::reads::{tokens, users};
use crate::records::*;

const KINDS: [TokenKind; 3] = [TokenKind::Api, TokenKind::Session, TokenKind::Invitation];

fn user() -> User {
    let Command::InitCluster { admin, .. } = init() else { unreachable!() };
    User { id: UserId(id(0x900)), tenant_id: tenant(), email: "Ana@acme".into(), ..admin }
}

fn world() -> World {
    let mut w = World::new();
    w.done(Command::CreateUser(user()));
    w
}

fn key(n: usize) -> TokenKey {
    (tenant(), TokenId(id(0xa00 + n as u128)))
}

fn issue(n: usize, kind: TokenKind, by: Option<Credential>) -> Command {
    let Command::InitCluster { token, .. } = init() else { unreachable!() };
    let token = Token { id: key(n).1, tenant_id: tenant(), user_id: user().id, ..token };
    Command::Identity(IdentityCommand::Issue { token, hash: [100 + n as u8; 32], kind, by })
}

fn password(salt: u8) -> Password {
    Password { iterations: 1, salt: [salt; 16], hash: [2; 32] }
}

fn set_password(salt: u8, by: Option<Credential>) -> Command {
    let password = Some(password(salt));
    Command::Identity(IdentityCommand::SetPassword {
        tenant: tenant(),
        user: user().id,
        password,
        by,
    })
}

fn account() -> ExternalAccount {
    ExternalAccount { issuer: "i".into(), subject: "s".into(), detail: AccountDetail::default() }
}

fn set_address(email: &str) -> Command {
    Command::Identity(IdentityCommand::SetAddress(tenant(), user().id, email.into()))
}

fn bookmark() -> Bookmark {
    Bookmark { name: "n".into(), address: "/sql?q=1".into(), is_pinned: true, renames: vec![] }
}

fn renamed_bookmark() -> Bookmark {
    let table = SqlName::table("silver", "t");
    let rename = NameMove { from: table.column("a"), to: table.column("b") };
    Bookmark { renames: vec![rename], ..bookmark() }
}

fn save() -> Command {
    Command::SetBookmark((tenant(), user().id, "k".into()), Some(bookmark()))
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let roles = [("g".to_owned(), vec![Role::Analyst])].into();
    let provider = IdentityProvider { roles, ..Default::default() };
    let options = ProviderOptions {
        domains: vec!["d".into()],
        email_claim: Some("upn".into()),
        keeps_roles: true,
        console_url: Some("u".into()),
    };
    let restricted = Box::new(IdentityProvider { options, ..Default::default() });
    let groups = ["g".to_owned()].into();
    let detail = AccountDetail { object_id: Some("o".into()), groups, is_from_former_client: true };
    let detailed = ExternalAccount { detail, ..account() };
    let shortened = vec![(key(0).1, 2)];
    let renamed = User { former_emails: vec!["a@b".into()], ..user() };
    let saved = (tenant(), user().id, "k".to_owned());
    let watch = Watch { webhook: Some("w".into()), above: Some("1.5".into()), ..Watch::default() };
    let identity = |name: &str, c| command(name, Command::Identity(c));
    vec![
        space::<TokenDetails>(&TokenDetail {
            kind: KINDS[1],
            parent: Some(key(0)),
            last_used_at: Some(1),
        }),
        space::<TokenLimits>(&1),
        ("space-users-renamed".to_owned(), space::<Users>(&renamed).1),
        identity("Identity-options", IdentityCommand::SetProvider(tenant(), restricted, None)),
        identity("Identity-detail", IdentityCommand::Link(tenant(), user().id, detailed)),
        identity("Identity-unlink", IdentityCommand::Unlink(tenant(), user().id)),
        command("Identity-address", set_address("a@b")),
        identity(
            "Identity-limit",
            IdentityCommand::LimitTokens { tenant: tenant(), seconds: Some(1), shortened },
        ),
        space::<Bookmarks>(&bookmark()),
        ("space-bookmarks-renames".to_owned(), space::<Bookmarks>(&renamed_bookmark()).1),
        command("SetBookmark", save()),
        space::<Watches>(&watch),
        command("SetWatch", Command::SetWatch(saved.clone(), Some(watch.clone()))),
        command("NoteWatch", Command::NoteWatch(saved, Box::new(watch), WatchState::default())),
        space::<TokenChildren>(&tenant()),
        space::<Passwords>(&password(1)),
        space::<IdentityProviders>(&provider),
        space::<ExternalAccounts>(&account()),
        command("Identity-issue", issue(1, KINDS[2], Some(Credential::Token(key(0))))),
        command("Identity-password", set_password(1, Some(Credential::Password([3; 16])))),
        identity("Identity-revoke", IdentityCommand::RevokeTree(tenant(), key(0).1)),
        identity("Identity-use", IdentityCommand::NoteUse(vec![(key(0), 1)])),
        identity(
            "Identity-provider",
            IdentityCommand::SetProvider(tenant(), Box::new(provider), Some(secret())),
        ),
        identity("Identity-no-provider", IdentityCommand::DeleteProvider(tenant())),
        identity("Identity-link", IdentityCommand::Link(tenant(), user().id, account())),
    ]
}

#[test]
fn a_withdrawn_credential_authorizes_nothing() {
    let mut w = world();
    let [first, second] = [0, 1].map(|n| Some(Credential::Token(key(n))));
    w.done(issue(0, TokenKind::Invitation, None));
    w.done(issue(1, TokenKind::Invitation, None));
    assert_eq!(w.refused(set_password(1, first)), ErrorCode::Unauthenticated);
    w.done(set_password(1, second));
    assert_eq!(w.refused(set_password(2, second)), ErrorCode::Unauthenticated);
    let old = Some(Credential::Password([1; 16]));
    w.done(set_password(2, old));
    assert_eq!(w.refused(issue(2, TokenKind::Session, old)), ErrorCode::Unauthenticated);
}

#[test]
fn deleting_a_user_or_tenant_leaves_no_credentials_or_bookmarks() {
    for what in [Deletion::User(user().id), Deletion::Tenant] {
        let mut w = world();
        w.done(set_password(1, None));
        w.done(issue(0, TokenKind::Api, None));
        w.done(issue(1, TokenKind::Session, Some(Credential::Token(key(0)))));
        w.done(Command::Identity(IdentityCommand::Link(tenant(), user().id, account())));
        w.done(save());
        let is_tenant = matches!(what, Deletion::Tenant);
        w.done(Command::Delete { tenant: tenant(), what });
        if is_tenant {
            w.done(Command::Erase(tenant()));
        }
        w.done(Command::Identity(IdentityCommand::NoteUse(vec![(key(0), 1)])));
        for prefix in TokenDetails::PREFIX..=Bookmarks::PREFIX {
            assert!(w.store.view().raw_scan(&[prefix]).unwrap().is_empty(), "{prefix:x}");
        }
    }
}

#[test]
fn an_address_names_one_user() {
    let mut w = world();
    let create = |n, email: &str| {
        Command::CreateUser(User { id: UserId(id(n)), email: email.into(), ..user() })
    };
    let email_of = |w: &World, address: &str| {
        users::named(&w.store.view(), tenant(), address).map(|user| user.unwrap().email)
    };
    // Earlier levels admit a pair.
    w.done(create(0x901, "ana@acme"));
    w.done(Command::PutNode(NodeRecord { level: Feature::Accounts.level(), ..a_node(1) }));
    assert_eq!(w.refused(create(0x902, "ANA@acme")), ErrorCode::AlreadyExists);
    assert!(email_of(&w, "ANA@acme").is_err());
    w.done(set_address("Émile@acme"));
    assert_eq!(email_of(&w, "ANA@acme").unwrap(), "ana@acme");
    assert_eq!(w.refused(set_address("Ana@acme")), ErrorCode::AlreadyExists);
    w.done(set_address("kim@acme"));
    assert_eq!(email_of(&w, "émile@acme").unwrap(), "kim@acme");
    w.done(create(0x902, "émile@acme"));
    assert_eq!(email_of(&w, "Émile@acme").unwrap(), "émile@acme");
    assert!(!is_same_address("\u{212a}im@acme", "kim@acme"));
}

#[test]
fn a_domain_at_google_needs_a_managed_account() {
    let options = ProviderOptions { domains: vec!["acme.example".into()], ..Default::default() };
    let other = IdentityProvider { options, ..Default::default() };
    let google = IdentityProvider { issuer: "https://accounts.google.com".into(), ..other.clone() };
    assert!(other.admits_domain("a@ACME.example", None));
    assert!(!other.admits_domain("a@notacme.example", None));
    let hosted = [Some("acme.example"), Some("other.example"), None];
    assert_eq!(hosted.map(|hd| google.admits_domain("a@acme.example", hd)), [true, false, false]);
    assert!(google.issuers().contains(&"accounts.google.com") && other.issuers().len() == 1);
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(16))]

    /// The model keeps the original tree, even when a token in its middle is deleted.
    #[test]
    fn revocation_follows_the_original_tree(
        tree in prop::collection::vec((0usize..99, 0usize..2), 10),
        steps in prop::collection::vec((0usize..10, 0u8..3), 6),
    ) {
        let mut w = world();
        let parent = |n: usize| tree[n].0.checked_rem(n);
        for (n, (_, kind)) in tree.iter().enumerate() {
            w.done(issue(n, KINDS[*kind], parent(n).map(|p| Credential::Token(key(p)))));
        }
        // Whether each token is revoked, or `None` once it is deleted.
        let mut model = [Some(false); 10];
        for (root, how) in steps {
            let (tenant, token) = key(root);
            let result = w.propose(match how {
                0 => Command::Identity(IdentityCommand::RevokeTree(tenant, token)),
                1 => Command::RevokeToken { tenant, token },
                _ => Command::Delete { tenant, what: Deletion::Token(token) },
            });
            prop_assert_eq!(result.is_ok(), model[root].is_some());
            let ends_with = |n: &usize| parent(*n).filter(|_| how == 0 || tree[*n].1 == 1);
            for (n, state) in model.iter_mut().enumerate() {
                if result.is_ok() && std::iter::successors(Some(n), ends_with).any(|p| p == root) {
                    *state = state.map(|_| true).filter(|_| (n, how) != (root, 2));
                }
                let stored = tokens::by_id(&w.store.view(), key(n)).unwrap();
                prop_assert_eq!(stored.map(|t| t.revoked_at.is_some()), *state);
            }
        }
    }
}
