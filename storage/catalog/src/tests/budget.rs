//! What a tenant and a shard cost, and how long a rebuild takes.

use std::time::Duration;

use lakewright_proto::*;

use super::world::*;
use crate::command::*;
use crate::state::open::open;
use crate::{CACHE_BYTES, CatalogStore};

/// Bytes of the whole state, keys and all.
fn size(w: &World) -> usize {
    let mut out = Vec::new();
    w.store.export(&mut out).unwrap();
    out.len()
}

#[test]
fn an_idle_tenant_and_a_shard_are_small() {
    let mut w = World::new();
    let before = size(&w);
    for n in 1..=20u128 {
        let t = a_tenant(TENANT + n, &format!("tenant-{n}"));
        let user = lakewright_user(&t.id, n);
        w.done(Command::CreateTenant { tenant: t, tables: system_tables(TENANT + n) });
        w.done(Command::CreateUser(user));
    }
    let per_tenant = (size(&w) - before) / 20;
    assert!(per_tenant <= 16 << 10, "{per_tenant} bytes a tenant");
    w.start_run();
    let before = size(&w);
    let run = RunId(w.fresh());
    let open = w.store.view();
    let open_run = {
        use crate::Read;
        open.all::<crate::keyspace::OpenRuns>().unwrap()[0].1
    };
    drop(open);
    w.finish(open_run, crate::records::RunStatus::Cancelled);
    let Command::StartRun {
        tenant,
        connector,
        stream,
        mode,
        trigger,
        replay_of,
        bronze,
        scope,
        node,
        ..
    } = start_command(run, None)
    else {
        panic!()
    };
    let shards =
        (0..1_000).map(|n| (format!("inbox/2026/11/23/part-{n:05}.ndjson"), vec![])).collect();
    w.done(Command::StartRun {
        run,
        tenant,
        connector,
        stream,
        mode,
        trigger,
        replay_of,
        bronze,
        shards,
        scope,
        node,
    });
    let per_shard = (size(&w) - before) / 1_000;
    assert!(per_shard <= 1 << 10, "{per_shard} bytes a shard");
}

fn lakewright_user(tenant: &TenantId, n: u128) -> crate::records::User {
    crate::records::User {
        former_emails: Default::default(),
        id: UserId(id(0x9000 + n)),
        tenant_id: *tenant,
        email: format!("someone-{n}@example.com"),
        display_name: "Someone".into(),
        roles: vec![crate::records::Role::Analyst],
        status: crate::records::Status::Active,
        created_at: 0,
    }
}

/// A stream of `n` pairs of the size of a shard's record.
fn stream(n: u64) -> Vec<u8> {
    let mut out = b"LWCS\x01".to_vec();
    let value = [vec![0], vec![0x42; 300]].concat();
    for i in 0..n {
        out.extend_from_slice(&9u32.to_be_bytes());
        out.extend_from_slice(&(value.len() as u32).to_be_bytes());
        out.push(0x30);
        out.extend_from_slice(&i.to_be_bytes());
        out.extend_from_slice(&value);
    }
    out.extend_from_slice(&u32::MAX.to_be_bytes());
    out.extend_from_slice(&n.to_be_bytes());
    let crc = crc32fast::hash(&out);
    out.extend_from_slice(&crc.to_be_bytes());
    out
}

/// Returns this thread's CPU time, which excludes other load on the machine.
fn computed() -> Duration {
    let stat = std::fs::read_to_string("/proc/thread-self/stat").unwrap();
    let after_name = stat.rsplit_once(')').unwrap().1;
    let ticks: u64 =
        after_name.split_whitespace().skip(11).take(2).map(|n| n.parse::<u64>().unwrap()).sum();
    Duration::from_millis(ticks * 10)
}

/// Returns the CPU time that sled alone needs to store `n` pairs like those of [`stream`].
fn baseline(n: u64) -> Duration {
    let dir = tempfile::tempdir().unwrap();
    let opened = open(dir.path(), CACHE_BYTES).unwrap();
    let begun = computed();
    for first in (0..n).step_by(2_500) {
        let mut batch = sled::Batch::default();
        for i in first..n.min(first + 2_500) {
            batch.insert([&[0x30_u8][..], &i.to_be_bytes()[..]].concat(), vec![0x42_u8; 301]);
        }
        opened.tree.apply_batch(batch).unwrap();
    }
    computed() - begun
}

#[test]
fn a_rebuild_is_quick() {
    const RECORDS: u64 = 50_000;
    let bytes = stream(RECORDS);
    let baseline = baseline(RECORDS);
    let dir = tempfile::tempdir().unwrap();
    let (store, _) = CatalogStore::open(dir.path(), CACHE_BYTES).unwrap();
    let begun = computed();
    store.import(&mut bytes.as_slice()).unwrap();
    let took = computed() - begun;
    assert!(took < baseline * 4, "the import took {took:?}, and sled alone {baseline:?}");
}
