//! Cascading deletes and object limits.

use lakewright_proto::{ErrorCode, TokenId, UserId};

use super::world::*;
use crate::apply::limits::{Limit, RUNS, TENANTS, TOKENS, USERS};
use crate::command::{Command, CommitBronze, Deletion, Reply};
use crate::invariants;
use crate::keyspace::*;
use crate::records::{Pack, Role, RunStatus, Status, Token, User};
use crate::state::transaction::Tx;
use crate::{LATE_US, Read as _};

fn user(w: &mut World, email: &str) -> User {
    let user = User {
        id: UserId(w.fresh()),
        tenant_id: tenant(),
        email: email.into(),
        display_name: String::new(),
        roles: vec![Role::Analyst],
        status: Status::Active,
        created_at: 0,
        former_emails: Vec::new(),
    };
    w.done(Command::CreateUser(user.clone()));
    user
}

fn new_token(w: &mut World, user: &User) -> Command {
    let id = w.fresh();
    let tenant_id = user.tenant_id;
    let user_id = user.id;
    let token = Token {
        id: TokenId(id),
        tenant_id,
        user_id,
        name: "t".into(),
        created_at: 0,
        expires_at: None,
        revoked_at: None,
        scram: None,
    };
    let mut hash = [0; 32];
    hash[..16].copy_from_slice(id.as_bytes());
    Command::CreateToken { token, hash }
}

fn delete(what: Deletion) -> Command {
    Command::Delete { tenant: tenant(), what }
}

#[test]
fn deleting_a_user_deletes_only_their_tokens() {
    let mut w = World::new();
    let ana = user(&mut w, "ana@acme");
    let bob = user(&mut w, "bob@acme");
    for whose in [&ana, &ana, &bob] {
        let command = new_token(&mut w, whose);
        w.done(command);
    }
    let tokens = |w: &World| w.store.view().scan::<TokenIds>(&tenant()).unwrap();
    let ((_, of_bob), hash) = tokens(&w).pop().unwrap();
    w.done(delete(Deletion::User(ana.id)));
    assert_eq!(tokens(&w), [((tenant(), of_bob), hash)]);
    assert_eq!(w.refused(delete(Deletion::User(ana.id))), ErrorCode::NotFound);
    w.done(delete(Deletion::Token(of_bob)));
    assert!(w.store.view().get::<Tokens>(&hash).unwrap().is_none());
    // The e-mail is free again.
    user(&mut w, "ana@acme");
}

#[test]
fn records_of_a_deleted_run_can_be_replayed() {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let go = delete(Deletion::Runs(vec![run]));
    assert_eq!(w.refused(go.clone()), ErrorCode::Conflict, "still running");
    let epoch = w.claim(shard);
    let records = w.bronze(shard, epoch, run, 0, 10, 2);
    w.done(Command::CommitBronze(records));
    w.finish(run, RunStatus::Settling);
    assert_eq!(w.refused(go.clone()), ErrorCode::Conflict, "it waits for its merge");
    let bucket = w.claim_bucket();
    let merge = w.merge(bucket).unwrap();
    w.done(Command::CommitSilver(merge));
    assert_eq!(w.refused(go.clone()), ErrorCode::Conflict, "the quality summary needs it");
    let (next, _) = w.start_run();
    let records = w.bronze(shard, epoch, next, 12, 1, 0);
    w.done(Command::CommitBronze(records));
    let merge = w.merge(bucket).unwrap();
    w.done(Command::CommitSilver(merge));
    w.finish(next, RunStatus::Settling);
    w.done(go);
    let view = w.store.view();
    assert!(view.get::<Runs>(&(tenant(), run)).unwrap().is_none());
    assert_eq!(view.run(tenant(), run).unwrap().unwrap().scan, 1);
    assert_eq!(view.get::<Counts>(&(tenant(), RUNS.name.to_owned())).unwrap(), Some(1));
    drop(view);
    let (again, _) = w.start(Some(run));
    w.finish(again, RunStatus::Settling);
    invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn only_unused_pack_versions_can_be_deleted() {
    let mut w = World::new();
    let private_pack = Pack { tenants: [tenant()].into(), ..pack() };
    let old = private_pack.hash.clone();
    w.done(Command::PutPack(private_pack.clone()));
    let go = |hash: &str| delete(Deletion::Pack(hash.to_owned()));
    assert_eq!(w.refused(go(&old)), ErrorCode::Conflict, "it is pinned");
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    w.done(Command::PutPack(Pack { hash: "p2".into(), ..private_pack }));
    w.done(Command::PinPack { tenant: tenant(), hash: "p2".into(), tables: silver_specs() });
    w.done(go(&old));
    assert_eq!(w.refused(go(&old)), ErrorCode::NotFound);
    // A reader that still uses the old version can no longer commit with it.
    let late = w.bronze(shard, epoch, run, 0, 3, 0);
    assert_eq!(
        (late.pack.as_str(), w.refused(Command::CommitBronze(late.clone()))),
        ("p1", ErrorCode::Conflict)
    );
    w.done(Command::CommitBronze(CommitBronze { pack: "p2".into(), ..late }));
}

#[test]
fn only_unreferenced_tables_can_be_deleted() {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let bucket = w.claim_bucket();
    let records = w.bronze(shard, epoch, run, 0, 10, 0);
    w.done(Command::CommitBronze(records));
    let go = |table| delete(Deletion::Table(table));
    assert_eq!(w.refused(go(bronze())), ErrorCode::InvalidArgument);
    assert_eq!(w.refused(go(silver())), ErrorCode::Conflict, "the pack defines it");
    w.done(Command::PutPack(Pack { hash: "p2".into(), ..pack() }));
    w.done(Command::PinPack { tenant: tenant(), hash: "p2".into(), tables: vec![] });
    assert_eq!(w.refused(go(silver())), ErrorCode::Conflict, "records wait for their merge");
    let merge = w.merge(bucket).unwrap();
    w.done(Command::CommitSilver(merge));
    let mart = w.gold(20_000, 1, 7);
    let reads_it = !mart.build.inputs.is_empty();
    let Reply::Gold(mart) = w.done(Command::CommitGold(mart)) else { panic!("no mart") };
    if reads_it {
        assert_eq!(w.refused(go(silver())), ErrorCode::Conflict, "a mart reads it");
    }
    w.done(go(mart));
    w.done(go(silver()));
    assert!(w.store.view().table(silver()).is_err());
    // The table's record is kept until its files are deleted.
    let is_listed = |w: &World| w.store.view().get::<DroppedTables>(&silver()).unwrap().is_some();
    w.done(Command::EraseTable { table: silver(), is_gone: true });
    assert!(is_listed(&w) && !w.store.view().has_table_records(silver()).unwrap());
    w.done(Command::EraseTable { table: silver(), is_gone: true });
    assert!(!is_listed(&w));
    invariants::check_all(&w.store.view()).unwrap();
}

#[test]
fn nothing_is_left_of_a_deleted_tenant() {
    // Compare with a catalog that never had the tenant, ignoring counters and audit entries.
    let keys = |w: &World| {
        let all = SPACES.iter().filter(|Space { name, .. }| {
            !["cluster", "answers", "answer_expiry", "erasures", "dropped"].contains(name)
        });
        let all = all.filter(|Space { name, .. }| !name.starts_with("audit") && *name != "counts");
        all.flat_map(|space| w.store.view().raw_scan(&[space.prefix]).unwrap())
            .map(|(key, _)| key)
            .collect::<Vec<_>>()
    };
    let mut w = World::empty();
    w.done(init());
    let before = keys(&w);
    let mut w = World::new();
    w.done(Command::PutPack(Pack { tenants: [tenant()].into(), ..pack() }));
    let ana = user(&mut w, "ana@acme");
    let token = new_token(&mut w, &ana);
    w.done(token);
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let bucket = w.claim_bucket();
    // Enough commits to need several erase steps and to pack most of them.
    for n in 0..600 {
        let records = w.bronze(shard, epoch, run, n, 1, 0);
        w.done(Command::CommitBronze(records));
        if n % 50 == 0 {
            let merge = w.merge(bucket).unwrap();
            w.done(Command::CommitSilver(merge));
        }
    }
    w.done(Command::SetSchedule(a_schedule()));
    w.done(Command::CreateWebhook(a_webhook("ops")));
    let gone = delete(Deletion::Tenant);
    w.done(gone.clone());
    assert_eq!(w.refused(gone), ErrorCode::NotFound);
    assert!(w.store.view().tenant_by_slug("acme").unwrap().is_none());
    let mut steps = 0;
    while w.store.view().has_tenant_records(tenant()).unwrap() {
        w.done(Command::Erase(tenant()));
        steps += 1;
    }
    assert!(steps > 1);
    assert_eq!(keys(&w), before);
    invariants::check_all(&w.store.view()).unwrap();

    // Cleanup completes only when a pass finds nothing after the grace period.
    let erasure = |w: &World| w.store.view().get::<Erasures>(&tenant()).unwrap().unwrap();
    let look = |count| Command::Erased {
        tenant: tenant(),
        found: count,
        objects: count,
        bytes: 10 * count,
    };
    w.done(look(7));
    w.done(look(0));
    assert!(erasure(&w).gone_at.is_none() && !erasure(&w).is_due(w.now));
    w.now += LATE_US;
    assert!(erasure(&w).is_due(w.now));
    w.done(look(0));
    let shown = erasure(&w);
    assert_eq!(
        (shown.objects, shown.bytes, shown.gone_at, shown.is_due(i64::MAX)),
        (7, 70, Some(w.now), false)
    );
    // The name is free.
    w.done(Command::CreateTenant { tenant: a_tenant(0x98, "acme"), tables: vec![] });
}

#[test]
fn the_last_administrator_cannot_be_deleted() {
    let mut w = World::new();
    let system = w.store.view().cluster().unwrap().unwrap().system_tenant;
    let ((_, admin), record) = w.store.view().scan::<Users>(&system).unwrap().remove(0);
    let go = Command::Delete { tenant: system, what: Deletion::User(admin) };
    assert_eq!(w.refused(go.clone()), ErrorCode::InvalidArgument);
    w.done(Command::CreateUser(User {
        id: UserId(id(0x77)),
        email: "second@system".into(),
        ..record
    }));
    w.done(go);
}

#[test]
fn the_token_limit_error_names_the_remedy() {
    let mut w = World::new();
    let ana = user(&mut w, "ana@acme");
    let create_token = new_token(&mut w, &ana);
    w.done(create_token);
    let counted = |w: &World, of, limit: &Limit| {
        w.store.view().get::<Counts>(&(of, limit.name.to_owned())).unwrap().unwrap()
    };
    // The system tenant predates the counter.
    let installation = lakewright_proto::TenantId(id(0));
    assert_eq!(
        (
            counted(&w, installation, &TENANTS),
            counted(&w, tenant(), &USERS),
            counted(&w, tenant(), &TOKENS)
        ),
        (2, 1, 1)
    );
    {
        let mut tx = Tx::new(&w.store).unwrap();
        tx.put::<Counts>(&(tenant(), TOKENS.name.to_owned()), &TOKENS.max_count).unwrap();
        tx.accept();
        let version = tx.version;
        let changes = tx.into_changes(Vec::new()).unwrap();
        w.store.write(changes, version).unwrap();
    }
    let more = new_token(&mut w, &ana);
    let refusal = w.propose(more).unwrap_err();
    assert!(
        refusal.code == ErrorCode::ResourceExhausted
            && refusal.message.contains("lakewright token delete"),
        "{refusal}"
    );
    let (_, old) = w
        .store
        .view()
        .scan::<TokenIds>(&tenant())
        .unwrap()
        .pop()
        .map(|((_, id), hash)| (hash, id))
        .unwrap();
    w.done(delete(Deletion::Token(old)));
    let more = new_token(&mut w, &ana);
    w.done(more);
}

#[test]
fn the_table_limit_error_names_the_remedy() {
    let mut w = World::new();
    let (table, there) = {
        let view = w.store.view();
        (view.table(silver()).unwrap(), view.tables(tenant()).unwrap().len())
    };
    {
        let mut tx = Tx::new(&w.store).unwrap();
        for n in there..10_000 {
            tx.put::<Tables>(&(tenant(), table.layer, format!("t{n}")), &table).unwrap();
        }
        tx.accept();
        let version = tx.version;
        let changes = tx.into_changes(Vec::new()).unwrap();
        w.store.write(changes, version).unwrap();
    }
    let mart = w.gold(100, 5, 10);
    let refusal = w.propose(Command::CommitGold(mart)).unwrap_err();
    assert!(refusal.message.contains("lakewright table delete"), "{refusal}");
}
