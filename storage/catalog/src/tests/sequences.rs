//! The counters of sequences, the tables that a commit requires to be unchanged, and frozen samples.

use lakewright_proto::Layer;

use super::compat_samples::{command, space};
use super::world::*;
use crate::Read as _;
use crate::command::{Command, MoveSequence, Reply, SequenceStep, UnchangedTable};
use crate::keyspace::SequenceCounters;
use crate::records::{SequencePosition, SequenceRange, SequenceRule};

const START: SequencePosition = SequencePosition { value: 1, is_called: false };
const RULE: SequenceRule = SequenceRule { increment: 2, min: 1, max: 9, cycles: false };

fn moving(counter: &str, step: SequenceStep, unused: &[&str]) -> Command {
    Command::MoveSequence(MoveSequence {
        tenant: tenant(),
        counter: counter.into(),
        initial: START,
        step,
        unused: unused.iter().map(|id| (*id).to_owned()).collect(),
        is_durable: true,
    })
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    vec![
        space::<SequenceCounters>(&START),
        command("MoveSequence", moving("c", SequenceStep::Take(RULE, 3), &["u"])),
        command("MoveSequence-set", moving("c", SequenceStep::Set(START), &[])),
    ]
}

#[test]
fn a_counter_gives_each_value_once_until_it_is_deleted() {
    let mut w = World::new();
    let mut take = |counter, unused: &[&str]| {
        w.propose(moving(counter, SequenceStep::Take(RULE, 3), unused)).unwrap()
    };
    let after = |value| SequencePosition { value, is_called: true };
    let range = |before, count| Reply::Sequence(SequenceRange { before, count });
    assert_eq!(take("a", &[]), range(START, 3));
    assert_eq!(take("a", &[]), range(after(5), 2));
    assert_eq!(take("a", &[]), range(after(9), 0));
    assert_eq!(take("b", &["a"]), range(START, 3));
    let left = w.store.view().scan::<SequenceCounters>(&tenant()).unwrap();
    assert_eq!(left, [((tenant(), "b".to_owned()), after(5))]);
}

#[test]
fn a_range_ends_where_single_steps_end() {
    for (min, max) in [(-3, 8), (i64::MAX - 7, i64::MAX), (i64::MIN, i64::MIN + 7)] {
        for increment in [1, -1, 3, -5, i64::MAX, i64::MIN] {
            for (cycles, is_called) in [(false, false), (false, true), (true, false), (true, true)]
            {
                let rule = SequenceRule { increment, min, max, cycles };
                let start = SequencePosition { value: min + 2, is_called };
                let mut stepped = start;
                let mut steps = 0;
                for count in 1..30 {
                    if let Some(value) = rule.next(stepped) {
                        stepped = SequencePosition { value, is_called: true };
                        steps += 1;
                    }
                    let mut moved = start;
                    let range = rule.take(&mut moved, count);
                    assert_eq!((moved, range.count), (stepped, steps), "{rule:?} {count}");
                }
            }
        }
    }
}

#[test]
fn a_read_holds_until_its_table_is_built_again() {
    let mut w = World::new();
    let first = w.gold(100, 5, 10);
    w.done(Command::CommitGold(first));
    let table = w.store.view().table_by_name(tenant(), Layer::Gold, "funnel").unwrap().unwrap();
    let read = UnchangedTable {
        layer: Layer::Gold,
        name: table.name,
        id: table.id,
        version: table.version,
    };
    assert!(read.holds(&w.store.view(), tenant()).unwrap());
    let second = w.gold(100, 6, 11);
    w.done(Command::CommitGold(second));
    assert!(!read.holds(&w.store.view(), tenant()).unwrap());
}
