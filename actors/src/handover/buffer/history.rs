//! Model test: for any order of events, each batch is taken once, all credit is released, and no
//! merge waits for a batch that cannot arrive.
#![expect(clippy::unwrap_used, reason = "tests")]

use std::future::Future;
use std::pin::Pin;
use std::sync::Weak;

use futures::FutureExt as _;
use lakewright_proto::TenantId;
use proptest::prelude::*;
use uuid::Uuid;

use super::tests::commit;
use super::*;
use crate::handover::credit::Credit;

const TABLES: usize = 2;
/// The number of commits, each of which feeds all tables.
const COMMITS: u64 = 6;
/// A timeout that the test never reaches.
const LONG_TIMEOUT: Duration = Duration::from_secs(3_600);

#[derive(Clone, Debug)]
enum Step {
    /// A batch is announced.
    Announce(usize, u64),
    /// An announced batch arrives.
    Arrive(usize),
    /// An announced batch is lost.
    Lose(usize),
    /// A batch arrives unannounced.
    Offer(usize, u64),
    /// A merge requests the next commit.
    Take(usize),
    /// A merge commits its batches.
    Commit(usize),
    /// A merge fails and restarts from its watermark.
    Fail(usize),
    /// A merge stops without notifying the buffer.
    Stop(usize),
    /// A merge moves to another node, or back.
    Turn(usize),
    Sweep,
}

fn step() -> impl Strategy<Value = Step> {
    let table = || 0..TABLES;
    let which = any::<usize>;
    prop_oneof![
        6 => (table(), 1..=COMMITS).prop_map(|(table, seq)| Step::Announce(table, seq)),
        5 => which().prop_map(Step::Arrive),
        2 => which().prop_map(Step::Lose),
        3 => (table(), 1..=COMMITS).prop_map(|(table, seq)| Step::Offer(table, seq)),
        8 => table().prop_map(Step::Take),
        2 => table().prop_map(Step::Commit),
        1 => table().prop_map(Step::Fail),
        1 => table().prop_map(Step::Stop),
        1 => table().prop_map(Step::Turn),
        2 => Just(Step::Sweep),
    ]
}

struct Merge<'a> {
    table: TableId,
    here: bool,
    /// The last commit merged durably.
    watermark: u64,
    /// The last commit consumed, with or without a batch.
    taken: u64,
    /// The position last reported to the buffer. Batches up to it are discarded.
    past: u64,
    /// The pending `take` call.
    waits: Option<Pin<Box<dyn Future<Output = Option<CommittedBatch>> + 'a>>>,
}

/// The buffer and its expected contents.
struct World<'a> {
    exchange: &'a HandoverBuffer,
    credit: &'a Credit,
    merges: Vec<Merge<'a>>,
    pending: Vec<(usize, u64, PendingHandover<'a>)>,
    held: BTreeMap<(usize, u64), Weak<Permit>>,
}

fn bronze(seq: u64) -> BronzeCommit {
    commit(seq, seq % 2, seq * 10)
}

impl World<'_> {
    fn offer(&mut self, table: usize, seq: u64) {
        let permit = Arc::new(self.credit.try_acquire(TenantId(Uuid::nil()), 1).unwrap());
        if seq > self.merges[table].past {
            // This replaces any batch already buffered.
            self.held.insert((table, seq), Arc::downgrade(&permit));
        }
        self.exchange.offer(
            self.merges[table].table,
            CommitSeq(seq),
            CommittedBatch { permits: vec![permit], ..CommittedBatch::default() },
        );
    }

    fn happen(&mut self, step: &Step) {
        match *step {
            Step::Announce(table, seq) => {
                let from = bronze(seq);
                self.pending.push((
                    table,
                    seq,
                    self.exchange.announce(self.merges[table].table, from.shard, seq * 10),
                ));
            }
            Step::Arrive(which) if !self.pending.is_empty() => {
                let (table, seq, _pending) = self.pending.swap_remove(which % self.pending.len());
                self.offer(table, seq);
            }
            Step::Lose(which) if !self.pending.is_empty() => {
                drop(self.pending.swap_remove(which % self.pending.len()))
            }
            Step::Offer(table, seq) => self.offer(table, seq),
            Step::Take(table) => {
                let exchange = self.exchange;
                let merge = &mut self.merges[table];
                if merge.here && merge.waits.is_none() && merge.taken < COMMITS {
                    merge.past = merge.taken;
                    let id = merge.table;
                    let next = bronze(merge.taken + 1);
                    merge.waits = Some(Box::pin(async move { exchange.take(id, &next).await }));
                }
            }
            Step::Commit(table) => {
                let merge = &mut self.merges[table];
                merge.watermark = merge.taken;
                self.exchange.drop_up_to(merge.table, CommitSeq(merge.watermark));
            }
            Step::Fail(table) => {
                self.merges[table].begin_again();
                self.exchange.drop_table(self.merges[table].table);
                self.held.retain(|(of, _), _| *of != table);
            }
            Step::Stop(table) => self.merges[table].begin_again(),
            Step::Turn(table) => {
                self.merges[table].begin_again();
                self.merges[table].here ^= true;
            }
            Step::Sweep => self.sweep(),
            Step::Arrive(_) | Step::Lose(_) => {}
        }
    }

    fn sweep(&mut self) {
        let merges = &self.merges;
        let merged = |table| {
            Ok(merges.iter().find(|m| m.table == table && m.here).map(|m| CommitSeq(m.watermark)))
        };
        self.exchange.keep(merged).unwrap();
        self.held.retain(|(table, seq), _| merges[*table].here && *seq > merges[*table].watermark);
    }

    /// Polls the merges, checking that each gets its batch or waits for an announced one.
    fn settle(&mut self) -> Result<(), TestCaseError> {
        for (table, merge) in self.merges.iter_mut().enumerate() {
            let Some(take) = merge.waits.as_mut() else { continue };
            let seq = merge.taken + 1;
            let expected = self.held.remove(&(table, seq));
            let may_come = self.pending.iter().any(|c| (c.0, c.1) == (table, seq));
            match take.as_mut().now_or_never() {
                None => prop_assert!(
                    expected.is_none() && may_come,
                    "table {} waits for commit {}, which is not pending",
                    table,
                    seq
                ),
                Some(taken) => {
                    let got = taken.map(|batch| Arc::downgrade(&batch.permits[0]));
                    let right = match (&got, &expected) {
                        (Some(got), Some(expected)) => got.ptr_eq(expected),
                        (None, None) => !may_come,
                        _ => false,
                    };
                    prop_assert!(
                        right,
                        "table {} got {:?} of commit {}, where {:?} was held",
                        table,
                        got,
                        seq,
                        expected
                    );
                    merge.taken = seq;
                    merge.past = seq;
                    merge.waits = None;
                }
            }
        }
        let sole_permits = self.held.values().filter(|permit| permit.strong_count() == 1).count();
        prop_assert_eq!(sole_permits, self.held.len(), "a batch was dropped before it was taken");
        prop_assert_eq!(
            self.credit.in_use(),
            (sole_permits as u64) << 10,
            "an unneeded batch still holds credit"
        );
        Ok(())
    }
}

impl Merge<'_> {
    fn begin_again(&mut self) {
        self.taken = self.watermark;
        self.waits = None;
    }
}

fn run(steps: &[Step]) -> Result<(), TestCaseError> {
    let exchange = HandoverBuffer::with_timeout(LONG_TIMEOUT);
    let credit = Credit::new(1 << 30, 1 << 30);
    let merge = |n| Merge {
        table: TableId(Uuid::from_u128(n)),
        here: true,
        watermark: 0,
        taken: 0,
        past: 0,
        waits: None,
    };
    let merges = (1..=TABLES as u128).map(merge).collect();
    let mut world = World {
        exchange: &exchange,
        credit: &credit,
        merges,
        pending: Vec::new(),
        held: BTreeMap::new(),
    };
    for step in steps {
        world.happen(step);
        world.settle()?;
    }
    // Once no batches are pending, all merges must finish and release all credit.
    world.pending.clear();
    world.settle()?;
    for table in 0..TABLES {
        world.merges[table].here = true;
        while world.merges[table].taken < COMMITS {
            world.happen(&Step::Take(table));
            world.settle()?;
        }
    }
    prop_assert_eq!(credit.in_use(), 0);
    Ok(())
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(256))]

    #[test]
    fn batches_are_taken_once_without_leaks_or_needless_waits(steps in prop::collection::vec(step(), 1..80)) {
        // The timeout needs a timer.
        let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().unwrap();
        runtime.block_on(async { run(&steps) })?;
    }
}
