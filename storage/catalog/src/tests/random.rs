//! Random command sequences: the invariants hold after each, and `apply` is a function of the log.

use lakewright_proto::*;
use proptest::prelude::*;

use super::rights::Known;
use super::world::*;
use crate::command::*;
use crate::invariants;
use crate::keyspace::{Dropped, Files, Shards, TableIds};
use crate::reads::manifests;
use crate::records::*;
use crate::{CatalogStore, Read as _};

#[derive(Clone, Debug)]
enum Step {
    Start,
    Finish(u8),
    /// A node fails to read a shard.
    Fail {
        shard: usize,
        by: u64,
    },
    Claim {
        shard: usize,
        by: u64,
    },
    ClaimBucket {
        by: u64,
    },
    /// `back` selects an earlier owner's epoch, where 0 is the latest.
    Bronze {
        accepted: u8,
        rejected: u8,
        back: usize,
        shift: bool,
        shard: usize,
    },
    Silver {
        back: usize,
        wrong: bool,
    },
    Read {
        shard: usize,
        back: usize,
    },
    Wait {
        shard: usize,
        back: usize,
        resumes: bool,
    },
    PutNode {
        node: u64,
        other: bool,
    },
    SetNodeState(u64, NodeState),
    /// Optional new owners of the two shards and the bucket.
    Assign([Option<u64>; 3]),
    Repeat,
    Reset,
    Forget,
    Replace {
        from: u8,
        n: u8,
    },
    ReplaceAppended {
        table: u128,
        from: u8,
        n: u8,
    },
    Fold {
        removed: bool,
        n: u8,
    },
    Sweep,
}

fn step() -> impl Strategy<Value = Step> {
    let node = || 1u64..4;
    let shard = || 0usize..2;
    let back = || prop_oneof![8 => Just(0usize), 2 => 1usize..4];
    let state = prop_oneof![
        3 => Just(NodeState::Active),
        2 => Just(NodeState::Dead),
        1 => Just(NodeState::Draining),
        1 => Just(NodeState::Left),
    ];
    let work = prop_oneof![
        2 => Just(Step::Start),
        1 => (0u8..3).prop_map(Step::Finish),
        1 => (shard(), node()).prop_map(|(shard, by)| Step::Fail { shard, by }),
        3 => (shard(), node()).prop_map(|(shard, by)| Step::Claim { shard, by }),
        2 => node().prop_map(|by| Step::ClaimBucket { by }),
        8 => (0u8..9, 0u8..4, back(), prop::bool::weighted(0.1), shard())
            .prop_map(|(accepted, rejected, back, shift, shard)| Step::Bronze { accepted, rejected, back, shift, shard }),
        5 => (back(), prop::bool::weighted(0.1)).prop_map(|(back, wrong)| Step::Silver { back, wrong }),
        1 => (shard(), back()).prop_map(|(shard, back)| Step::Read { shard, back }),
        1 => (shard(), back(), any::<bool>()).prop_map(|(shard, back, resumes)| Step::Wait { shard, back, resumes }),
        2 => Just(Step::Repeat),
        1 => Just(Step::Reset),
    ];
    let nodes = prop_oneof![
        2 => (node(), prop::bool::weighted(0.1)).prop_map(|(node, other)| Step::PutNode { node, other }),
        2 => (node(), state).prop_map(|(node, state)| Step::SetNodeState(node, state)),
        4 => prop::array::uniform3(prop::option::of(node())).prop_map(Step::Assign),
    ];
    let files = prop_oneof![
        1 => Just(Step::Forget),
        2 => (0u8..4, 2u8..5).prop_map(|(from, n)| Step::Replace { from, n }),
        2 => (0x40u128..0x42, 0u8..4, 2u8..5).prop_map(|(table, from, n)| Step::ReplaceAppended { table, from, n }),
        1 => (any::<bool>(), 1u8..4).prop_map(|(removed, n)| Step::Fold { removed, n }),
        1 => Just(Step::Sweep),
    ];
    prop_oneof![4 => work, 1 => nodes, 1 => files]
}

/// The next command of a step, if the step makes sense here.
fn command(w: &mut World, step: &Step, model: &mut Known) -> Option<Command> {
    let finish = |run, status, read_by| Command::FinishRun {
        tenant: tenant(),
        run,
        status,
        error: None,
        breaks: false,
        read_by,
    };
    Some(match step {
        Step::Start => {
            let id = RunId(w.fresh());
            model.run.get_or_insert(id);
            start_command(id, None)
        }
        Step::Finish(n) => finish(
            model.run?,
            [RunStatus::Settling, RunStatus::Failed, RunStatus::Cancelled][*n as usize],
            None,
        ),
        Step::Fail { shard, by } => {
            finish(model.run?, RunStatus::Failed, Some((model.shards[*shard].0, NodeId(*by))))
        }
        Step::Claim { shard, by } => {
            Command::ClaimShard { shard: model.shards[*shard].0, node: NodeId(*by) }
        }
        Step::ClaimBucket { by } => {
            Command::ClaimBucket { table: silver(), bucket: 0, node: NodeId(*by) }
        }
        Step::Bronze { accepted, rejected, back, shift, shard } => {
            let (shard, rights) = &model.shards[*shard];
            let next = w.store.view().get::<Shards>(shard).unwrap().unwrap().next_offset;
            let first = next + u64::from(*shift);
            Command::CommitBronze(w.bronze(
                *shard,
                rights.of(*back),
                model.run?,
                first,
                u64::from(*accepted),
                u64::from(*rejected),
            ))
        }
        Step::Silver { back, wrong } => {
            let mut m = w.merge(model.bucket.of(*back))?;
            if *wrong {
                m.delta.outcomes.pop();
            }
            Command::CommitSilver(m)
        }
        Step::Read { shard, back } => {
            let (shard, rights) = &model.shards[*shard];
            Command::ShardRead { run: model.run?, shard: *shard, epoch: rights.of(*back) }
        }
        Step::Wait { shard, back, resumes } => {
            let (shard, rights) = &model.shards[*shard];
            let why = (!resumes).then(|| "a quota".to_owned().into());
            Command::RunWaits { run: model.run?, shard: *shard, epoch: rights.of(*back), why }
        }
        Step::PutNode { node, other } => {
            let registered = a_node(*node);
            Command::PutNode(if *other {
                NodeRecord { instance: "another disk".into(), ..registered }
            } else {
                registered
            })
        }
        Step::SetNodeState(node, state) => {
            Command::SetNodeState { node: NodeId(*node), state: *state }
        }
        Step::Assign(to) => {
            let shards = model
                .shards
                .iter()
                .zip(to)
                .filter_map(|((shard, _), to)| Some((*shard, NodeId((*to)?))))
                .collect();
            Command::Assign {
                shards,
                buckets: to[2].map(|to| (silver(), 0, NodeId(to))).into_iter().collect(),
            }
        }
        Step::Reset => {
            Command::ResetStream { tenant: tenant(), connector: connector(), stream: "s".into() }
        }
        Step::Forget => Command::ForgetFiles { files: vec![(w.now as u64, FileId(id(1)))] },
        Step::Replace { from, n } => {
            let mut entries = entries(w, bronze(), false);
            entries.sort_by_key(|e| match e.range {
                FileRange::Offsets { shard, first, .. } => (shard, first),
                _ => (ShardId(0), 0),
            });
            let chosen: Vec<FileEntry> =
                entries.into_iter().skip(usize::from(*from)).take(usize::from(*n)).collect();
            let output = w.file(0x30, chosen.iter().map(|e| e.file.rows).sum());
            Command::ReplaceBronze(ReplaceBronze {
                table: bronze(),
                inputs: chosen.iter().map(|e| e.file.id).collect(),
                output,
            })
        }
        Step::ReplaceAppended { table, from, n } => {
            let mut entries = entries(w, TableId(id(*table)), false);
            entries.sort_by_key(FileEntry::place);
            let chosen: Vec<FileEntry> =
                entries.into_iter().skip(usize::from(*from)).take(usize::from(*n)).collect();
            let output = w.file(*table, chosen.iter().map(|e| e.file.rows).sum());
            let inputs = chosen.iter().map(|e| e.file.id).collect();
            Command::ReplaceAppended(ReplaceAppended { table: TableId(id(*table)), inputs, output })
        }
        Step::Fold { removed, n } => {
            let entries: Vec<FileEntry> =
                entries(w, bronze(), *removed).into_iter().take(usize::from(*n)).collect();
            let id = FileId(w.fresh());
            let path = format!("_lakewright/manifests/tenant_id={}/{id}", tenant());
            let (manifest, _) = manifests::encode(id, path, bronze(), 0, &entries).ok()?;
            Command::FoldFiles {
                table: bronze(),
                bucket: 0,
                manifest,
                files: entries.iter().map(|e| e.file.id).collect(),
            }
        }
        Step::Sweep => {
            let dropped = w.store.view().all::<Dropped>().unwrap();
            Command::ForgetFiles { files: dropped.into_iter().map(|(key, _)| key).collect() }
        }
        Step::Repeat => return None,
    })
}

/// Entries of a table's files in the catalog, live or removed.
fn entries(w: &World, table: TableId, removed: bool) -> Vec<FileEntry> {
    let view = w.store.view();
    let Some(table) = view.all::<TableIds>().unwrap().into_iter().find(|(id, _)| *id == table)
    else {
        return Vec::new();
    };
    let entries = view.scan::<Files>(&table.0).unwrap().into_iter().map(|(_, e)| e);
    entries.filter(|e| e.removed.is_some() == removed).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 24, ..ProptestConfig::default() })]
    #[test]
    fn invariants_hold_and_apply_is_a_function_of_the_log(steps in prop::collection::vec(step(), 1..60)) {
        let mut w = World::new();
        let mut model = Known::new(&mut w);
        let mut last: Option<(Envelope, CommandResult)> = None;
        for step in &steps {
            let Some(command) = command(&mut w, step, &mut model) else {
                if let (Step::Repeat, Some((envelope, answer))) = (step, &last) {
                    prop_assert_eq!(&w.send(envelope), answer);
                }
                continue;
            };
            let envelope = w.envelope(command);
            let answer = w.send(&envelope);
            model.learn(&w, &envelope.command, &answer)?;
            last = Some((envelope, answer));
            invariants::check_all(&w.store.view()).unwrap();
        }
        let other = tempfile::tempdir().unwrap();
        let (store, _) = CatalogStore::open(other.path(), 1 << 20).unwrap();
        for (i, (now, batch)) in w.log.iter().enumerate() {
            store.apply_entry(&(i as u64 + 1).to_be_bytes(), None, *now, batch).unwrap();
        }
        let mut a = Vec::new();
        let mut b = Vec::new();
        let mut c = Vec::new();
        w.store.export(&mut a).unwrap();
        store.export(&mut b).unwrap();
        prop_assert_eq!(&a, &b);
        let third = tempfile::tempdir().unwrap();
        let (copy, _) = CatalogStore::open(third.path(), 1 << 20).unwrap();
        copy.import(&mut a.as_slice()).unwrap();
        copy.export(&mut c).unwrap();
        prop_assert_eq!(&a, &c);
    }
}
