//! What follows from the declarations of key spaces: erasure, the search of a tenant, and waking.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_proto::{FileId, Layer, TableId, TenantId, TokenId};

use super::compat::{everything, newest};
use super::erasure_of_level_20 as released;
use super::world::*;
use crate::codec::KeyPart as _;
use crate::command::{Command, Deletion};
use crate::keyspace::owner::{KeyStart, Owner};
use crate::keyspace::*;
use crate::reads::erasable::{remaining_keys, remaining_table_keys};
use crate::records::*;
use crate::state::transaction::Tx;
use crate::{Catalog, LocalProposer, Read as _};

/// Changes the state without a command.
pub(super) fn edit(w: &World, change: impl FnOnce(&mut Tx<'_>)) {
    let mut tx = Tx::new(&w.store).unwrap();
    change(&mut tx);
    tx.accept();
    let version = tx.version;
    let changes = tx.into_changes(Vec::new()).unwrap();
    w.store.write(changes, version).unwrap();
}

pub(super) fn sample(space: &str) -> Vec<u8> {
    let name = format!("space-{space}");
    hex::decode(newest(&name).or_else(|| newest(&format!("{name}-current"))).unwrap()).unwrap()
}

/// Gives the tenant a record in every space that it can own.
fn populate(w: &World) {
    edit(w, |tx| {
        let (_, shard) = tx.scan::<SourceShards>(&tenant()).unwrap().remove(0);
        let stream = tx.get::<Shards>(&shard).unwrap().unwrap().stream;
        let ((_, run), _) = tx.scan::<Runs>(&tenant()).unwrap().remove(0);
        let (_, table) = tx.scan::<Tables>(&tenant()).unwrap().remove(0);
        for space in SPACES.iter().filter(|space| space.owners[0].erases()) {
            let Owner::InKey(start, _) = space.owners[0] else { panic!("{}", space.name) };
            let mut key = vec![space.prefix];
            match start {
                KeyStart::Tenant => tenant().put(&mut key),
                KeyStart::Table => table.id.put(&mut key),
                KeyStart::Shard => shard.put(&mut key),
                KeyStart::ShardOfStream => (tenant(), stream.clone(), shard).put(&mut key),
                KeyStart::Run => run.put(&mut key),
            }
            if tx.raw_scan(&key).unwrap().is_empty() {
                while (space.key_texts)(&key).is_err() {
                    assert!(key.len() < 200, "zeros are no key of {}", space.name);
                    key.push(0);
                }
                tx.put_encoded(key, sample(space.name));
            }
        }
        let (key, _) = tx.scan::<TokenIds>(&tenant()).unwrap().remove(0);
        // The sample is the hash of the system tenant's token.
        let hash = [0x70; 32];
        tx.put::<TokenIds>(&key, &hash).unwrap();
        tx.put_encoded(Tokens::key(&hash), sample(Tokens::NAME));
        let parent = (tenant(), TokenId(id(0x7001)));
        let detail = TokenDetail { parent: Some(parent), ..Default::default() };
        tx.put::<TokenDetails>(&key, &detail).unwrap();
        tx.put::<TokenChildren>(&(parent.1, key.1), &tenant()).unwrap();
        let ((_, user_id), user) = tx.scan::<Users>(&tenant()).unwrap().remove(0);
        let user = User { id: user_id, tenant_id: tenant(), email: "Ana@acme".into(), ..user };
        tx.put::<Users>(&(tenant(), user_id), &user).unwrap();
        tx.put::<UserEmails>(&(user.email.clone(), tenant()), &user_id).unwrap();
        tx.put_encoded(Passwords::key(&Password::key(&user)), sample(Passwords::NAME));
        let published = Publications::key(&(tenant(), Layer::Silver, "t".into()));
        tx.put_encoded(published, sample(Publications::NAME));
        let dropped = Table { id: TableId(id(0x7002)), ..table };
        tx.put::<DroppedTables>(&dropped.id, &dropped).unwrap();
        tx.put_encoded(Buckets::key(&(dropped.id, 0)), sample(Buckets::NAME));
        let file = (1, FileId(id(0x7003)));
        let replaced = ReplacedRun { table: dropped.id, added: 1, removed: 2 };
        tx.put::<ReplacedRuns>(&file, &replaced).unwrap();
        let unreferenced = Dropped::decode(&sample(Dropped::NAME)).unwrap();
        tx.put::<Dropped>(&file, &DroppedFile { table: dropped.id, ..unreferenced }).unwrap();
    });
}

/// A cluster whose tenant has a shard, a run, tables and a record in every other space.
fn populated() -> World {
    let (mut w, _) = everything();
    // `everything` winds the IDs back to keep the frozen ones.
    w.next_id = 0x10_000;
    populate(&w);
    w
}

/// A record as `each_tenant_record` reports it.
#[derive(Debug, PartialEq)]
struct Visited {
    space: &'static str,
    texts: Vec<String>,
}

fn records_of(w: &World, tenant: TenantId) -> BTreeMap<Vec<u8>, Visited> {
    let mut exported = Vec::new();
    w.store.export(&mut exported).unwrap();
    let World { store, dir: _dir, .. } = World::empty();
    store.import(&mut exported.as_slice()).unwrap();
    let store = Arc::new(store);
    let catalog = Catalog::new(Arc::clone(&store), Arc::new(LocalProposer::new(store)));
    let mut all = BTreeMap::new();
    catalog
        .each_tenant_record(tenant, |record| {
            all.insert(
                record.key.to_vec(),
                Visited { space: record.space, texts: record.texts()? },
            );
            Ok(())
        })
        .unwrap();
    all
}

#[test]
fn prefixes_and_names_are_unique() {
    let prefixes: BTreeSet<u8> = SPACES.iter().map(|space| space.prefix).collect();
    let names: BTreeSet<&str> = SPACES.iter().map(|space| space.name).collect();
    assert_eq!((prefixes.len(), names.len()), (SPACES.len(), SPACES.len()));
}

#[test]
fn only_a_key_that_starts_with_its_tenant_wakes_it() {
    for space in SPACES.iter().filter(|space| space.wakes == Wakes::Tenant) {
        assert!(matches!(space.owners[..], [Owner::InKey(KeyStart::Tenant, _)]), "{}", space.name);
    }
}

#[test]
fn the_records_of_a_tenant_cover_every_owned_space_and_no_other_tenant() {
    let w = populated();
    let tenant_records = records_of(&w, tenant());
    let owned = SPACES.iter().filter(|space| !matches!(space.owners[..], [Owner::Cluster]));
    let unseen = owned
        .map(|space| space.name)
        .filter(|name| tenant_records.values().all(|r| r.space != *name));
    assert_eq!(unseen.collect::<Vec<_>>(), [Erasures::NAME, FinalUsages::NAME]);
    assert!(
        tenant_records.contains_key(&Buckets::key(&(TableId(id(0x7002)), 0))),
        "of a dropped table"
    );

    let system = w.store.view().cluster().unwrap().unwrap().system_tenant;
    let others = records_of(&w, system);
    assert!(!others.is_empty());
    let shared = others
        .iter()
        .filter(|(key, r)| tenant_records.contains_key(*key) && r.space != Packs::NAME);
    assert_eq!(shared.map(|(_, record)| record.space).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn texts_include_keys_values_and_binary_fields() {
    let w = World::new();
    let condition = (tenant(), "kind".to_owned(), "Ana Díaz".to_owned());
    let file = PackFile { path: "a.sql".into(), content: b"SELECT 'ana@acme'".to_vec() };
    edit(&w, |tx| {
        tx.put::<Conditions>(&condition, &7).unwrap();
        tx.put::<Packs>(&"p1".to_owned(), &Pack { files: vec![file], ..pack() }).unwrap();
    });
    let tenant_records = records_of(&w, tenant());
    assert_eq!(tenant_records[&Conditions::key(&condition)].texts, ["kind", "Ana Díaz"]);
    let texts = &tenant_records[&Packs::key(&"p1".to_owned())].texts;
    assert!(["a.sql", "SELECT 'ana@acme'"].iter().all(|text| texts.iter().any(|t| t == text)));
}

#[test]
fn deleting_a_tenant_erases_every_space_that_it_owns() {
    let mut w = populated();
    let before = records_of(&w, tenant());
    let system = w.store.view().cluster().unwrap().unwrap().system_tenant;
    let others = records_of(&w, system);
    // A legal hold would block the deletion.
    let holds = w.store.view().scan::<Holds>(&tenant()).unwrap();
    edit(&w, |tx| holds.iter().for_each(|(key, _)| tx.remove::<Holds>(key)));
    w.done(Command::Delete { tenant: tenant(), what: Deletion::Tenant });
    edit(&w, |tx| holds.iter().for_each(|(key, hold)| tx.put::<Holds>(key, hold).unwrap()));
    while w.store.view().has_tenant_records(tenant()).unwrap() {
        w.done(Command::Erase(tenant()));
    }
    let dropped = w.store.view().all::<DroppedTables>().unwrap();
    for (table, _) in dropped.into_iter().filter(|(_, table)| table.tenant_id == tenant()) {
        while w.store.view().get::<DroppedTables>(&table).unwrap().is_some() {
            w.done(Command::EraseTable { table, is_gone: true });
        }
    }

    let exists = |key: &[u8]| w.store.view().raw(key).unwrap().is_some();
    let left = before.iter().filter(|(key, _)| exists(key)).map(|(_, record)| record.space);
    // The audit log expires, other tenants can use a pack, and jobs clean up after the others.
    let outliving =
        ["audit", "audit_counts", "audit_of", "packs", "dropped", "publications", "replaced_runs"];
    assert_eq!(left.filter(|space| !outliving.contains(space)).collect::<Vec<_>>(), [""; 0]);
    assert!(others.keys().all(|key| exists(key)));
}

#[test]
fn batches_equal_those_of_earlier_builds() {
    let w = populated();
    edit(&w, |tx| {
        for space in SPACES.iter().filter(|space| space.since.level() > 20) {
            let pairs = tx.raw_scan(&[space.prefix]).unwrap();
            pairs.into_iter().for_each(|(key, _)| tx.remove_key(key));
        }
    });
    let all = remaining_keys(&w.store.view(), tenant(), usize::MAX).unwrap();
    assert!(all.len() > 80, "{}", all.len());
    let tables = w.store.view().tables(tenant()).unwrap();
    for limit in 1..=all.len() + 1 {
        let view = w.store.view();
        let expected = released::remaining_keys(&view, tenant(), limit).unwrap();
        assert_eq!(remaining_keys(&view, tenant(), limit).unwrap(), expected, "{limit}");
        for table in &tables {
            let expected = released::remaining_table_keys(&view, table.id, limit).unwrap();
            assert_eq!(remaining_table_keys(&view, table.id, limit).unwrap(), expected);
        }
    }
    loop {
        let batch = remaining_keys(&w.store.view(), tenant(), 3).unwrap();
        assert_eq!(batch, released::remaining_keys(&w.store.view(), tenant(), 3).unwrap());
        if batch.is_empty() {
            break;
        }
        edit(&w, |tx| batch.into_iter().for_each(|key| tx.remove_key(key)));
    }
}
