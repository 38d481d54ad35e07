//! The responses to a node's own commands are soon forgotten, and none is ever applied twice.

use std::sync::Arc;
use std::sync::atomic::{AtomicI64, Ordering};

use lakewright_proto::time::DAY_US;
use lakewright_proto::*;
use proptest::prelude::*;

use super::compat_samples::space;
use super::ownership::edit;
use super::world::*;
use crate::apply::responses::{RETRY_COMMANDS, RETRY_US};
use crate::archive::{ArchiveCommand, ArchiveFile, ArchiveStep};
use crate::command::*;
use crate::keyspace::*;
use crate::records::*;
use crate::{Catalog, CatalogStore, Outcome, ProposeError, Read as _, Rejection, encode_command};

/// Samples of levels 23 and 24, for the tests in `compat`.
pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let key = || Dropped::key(&(1, FileId(id(2)))).into();
    let file = ArchiveFile {
        id: FileId(id(3)),
        first: key(),
        last: key(),
        weight: 4,
        crc: 5,
        labels: Default::default(),
        not_after: None,
    };
    let step = ArchiveCommand::Step(ArchiveStep { added: vec![file], ..ArchiveStep::default() });
    let stamped = Envelope {
        id: CommandId(id(1)),
        stamp: Some(6),
        ..Envelope::new("node", Command::Archive(step))
    };
    let w = World::new();
    let cluster = w.store.view().cluster().unwrap().unwrap();
    let cluster = ClusterRecord { expired_stamp: Some(7), ..cluster };
    vec![
        space::<RecentAnswers>(&RecentAnswer { at: 1, reply: vec![2] }),
        ("space-cluster-expired".to_owned(), Cluster::encode(&cluster).unwrap()),
        ("command-Archive-stamped".to_owned(), encode_command(&stamped).unwrap()),
        super::compat_samples::command("NoteRequest", Command::NoteRequest("n".into())),
        ("command-SetSchedule-etag".to_owned(), encode_command(&reschedule(1)).unwrap()),
    ]
}

/// Replaces the schedule of `a_schedule`.
fn reschedule(n: u128) -> Envelope {
    let mut schedule = a_schedule();
    let expected = Resource::Schedule(tenant(), connector()).at(&schedule.etag());
    schedule.cron = format!("{n} 1 * * *");
    let command = Command::SetSchedule(schedule);
    Envelope { id: CommandId(id(9_000 + n)), expected, ..Envelope::new("node", command) }
}

#[test]
fn the_log_accepts_one_update_of_an_etag() {
    let mut w = World::new();
    w.done(Command::SetSchedule(a_schedule()));
    w.send(&reschedule(1)).unwrap();
    assert!(Rejection::EtagOutdated.caused(&w.send(&reschedule(2)).unwrap_err()));
    w.send(&reschedule(1)).unwrap();
}

/// Applies one command per second.
struct EverySecond(Arc<CatalogStore>, AtomicI64);

#[async_trait::async_trait]
impl crate::Proposer for EverySecond {
    async fn propose(&self, command: Vec<u8>) -> Outcome {
        let now = self.1.fetch_add(1_000_000, Ordering::Relaxed);
        Outcome::Done(self.0.apply_entry(b"1", None, now, &[command]).unwrap().remove(0))
    }
}

#[tokio::test]
async fn responses_do_not_accumulate_once_every_node_is_upgraded() {
    let World { store, dir: _dir, now, .. } = World::new();
    let store = Arc::new(store);
    let log = EverySecond(Arc::clone(&store), AtomicI64::new(now));
    let catalog = Catalog::new(Arc::clone(&store), Arc::new(log));
    let propose = async |command: Command| catalog.propose("node", command).await.unwrap();
    let node = |n, level| Command::PutNode(NodeRecord { level, ..a_node(n) });
    let counts = || {
        let view = store.view();
        (view.all::<Answers>().unwrap().len(), view.all::<RecentAnswers>().unwrap().len() as u64)
    };
    let level = crate::levels::PREVIOUS_LEVEL;
    for command in [Command::Tick, Command::Tick, node(1, level - 1), node(2, level), Command::Tick]
    {
        propose(command).await;
    }
    assert_eq!(counts().1, 0, "an older node would stop at a stamp");
    propose(node(1, level)).await;

    let request = Envelope::new("ana", Command::Tick);
    let internal =
        Envelope { stamp: Some(store.clock().unwrap().1), ..Envelope::new("node", Command::Tick) };
    for envelope in [&internal, &request, &internal] {
        catalog.propose_envelope(envelope).await.unwrap();
    }
    let (for_a_day, _) = counts();
    for _ in 0..2 * RETRY_COMMANDS {
        propose(Command::Tick).await;
    }
    assert_eq!(counts(), (for_a_day, RETRY_COMMANDS));
    assert!(store.view().get::<Answers>(&request.id).unwrap().is_some());
    assert!(matches!(catalog.propose_envelope(&internal).await, Err(ProposeError::Unknown(_))));

    // A node that has just started cannot know how far behind it is.
    let log = EverySecond(Arc::clone(&store), AtomicI64::new(now));
    Catalog::new(Arc::clone(&store), Arc::new(log)).propose("node", Command::Tick).await.unwrap();
    assert_eq!(counts().0, for_a_day + 1);
}

/// A stamped command that some node has created.
struct Pending {
    envelope: Envelope,
    /// Its first response, and when that was given.
    first: Option<(CommandResult, i64)>,
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(24))]

    #[test]
    fn no_delay_or_clock_applies_a_command_twice(
        steps in prop::collection::vec((0..12u8, 0..1_000usize), 80),
    ) {
        let mut w = World::new();
        let (_, shard) = w.start_run();
        let epochs = |w: &World| w.store.view().cluster().unwrap().unwrap().last_epoch;
        let mut all = Vec::<Pending>::new();
        let mut is_rewound = false;
        for (step, n) in steps {
            let (now, version) = w.store.clock().unwrap();
            match step {
                0..=2 => {
                    // Each application issues an epoch, so a second one would show.
                    let claim = w.envelope(Command::ClaimShard { shard, node: NodeId(1) });
                    let envelope = Envelope { stamp: Some(version), ..claim };
                    all.push(Pending { envelope, first: None });
                }
                3 => w.now += [RETRY_US / 2, 2 * RETRY_US, 2 * DAY_US][n % 3],
                4 => edit(&w, |tx| tx.version += RETRY_COMMANDS),
                5 => {
                    w.now -= 2 * RETRY_US;
                    is_rewound = true;
                    let rewind =
                        ClockCommand::Rewind { to: w.now, is_confirmed: true, schedules: vec![] };
                    w.done(Command::Clock(rewind));
                }
                _ if all.is_empty() => {}
                _ => {
                    let index = n % all.len();
                    let before = epochs(&w);
                    let pending = &mut all[index];
                    let result = w.send(&pending.envelope);
                    let is_expired =
                        result.as_ref().is_err_and(|e| Rejection::CommandExpired.caused(e));
                    if let Some((first, at)) = &pending.first {
                        prop_assert_eq!(epochs(&w), before);
                        prop_assert!(result == *first || is_expired && (is_rewound || now - at > RETRY_US));
                    } else {
                        prop_assert_eq!(epochs(&w), before + u64::from(!is_expired));
                        prop_assert!(!is_expired || pending.envelope.stamp < Some(version));
                        pending.first = Some((result, w.store.clock().unwrap().0));
                    }
                }
            }
        }
    }
}
