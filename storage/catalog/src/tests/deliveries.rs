//! The ledger of deliveries is bounded, and a held delivery is withdrawn as it commits.

use lakewright_proto::{RunId, ShardId};

use super::compat_samples::{command, space};
use super::world::*;
use crate::Read as _;
use crate::command::*;
use crate::keyspace::{Deliveries, LateDeliveries};
use crate::records::*;

/// Returns a part of one record.
fn part(shard: ShardId, run: RunId, number: u64, offset: u64) -> Delivery {
    Delivery {
        shard,
        number,
        run,
        file: LoadedFile {
            name: "a.csv".into(),
            content: Some(7),
            size: 9,
            ..LoadedFile::default()
        },
        offsets: (offset..offset + 1).into(),
        deletes: false,
        at: 0,
        version: 0,
        followed: None,
        question: None,
        yields_to: Default::default(),
        compared: None,
        is_staged: false,
    }
}

fn held(part: Delivery) -> Delivery {
    let choices = vec![Disposition::Merge, Disposition::Append, Disposition::Replace];
    Delivery {
        question: Some(Question {
            file: "a.csv".into(),
            reason: "r".into(),
            choices,
            ..Question::default()
        }),
        ..part
    }
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let followed = Some(FollowedPack { before: "p0".into(), after: "p1".into() });
    let delivery = Delivery { followed, ..held(part(shard, run, 0, 0)) };
    let commit =
        CommitBronze { deliveries: vec![delivery.clone()], ..w.bronze(shard, epoch, run, 0, 1, 0) };
    let mut late = held(part(shard, run, 1, 1));
    late.yields_to = delivery.records();
    late.compared = Some([(shard, 1)].into());
    late.question.iter_mut().for_each(|asked| asked.corrects = delivery.records());
    let mut regrown = held(part(shard, run, 1, 1));
    regrown.question.iter_mut().for_each(|asked| asked.continues = delivery.records());
    let skipped = Operation::new(delivery.id(), OperationKind::Run, "", "a.csv".into());
    let step = |name: &str, step| {
        command(
            name,
            Command::Operation(OperationCommand {
                tenant: tenant(),
                table: "t".into(),
                id: run,
                step,
            }),
        )
    };
    let mut staged = Delivery { is_staged: true, ..part(shard, run, 2, 2) };
    let export = Export { series: "s".into(), version: 1, listing: 2, time: 3, modified: 4 };
    staged.file.export = Some(Box::new(export));
    let event = StreamChange::Event { run, kind: "k".into(), topic: Some(1) };
    vec![
        step("Operation-staged-deliveries", OperationStep::ReinstateDeliveries(vec![staged])),
        step("Operation-slice", OperationStep::SetSlice(Some(Slice::Column(3)))),
        step("Operation-table-slice", OperationStep::SetSlice(Some(Slice::Table))),
        step("Operation-records-path", OperationStep::SetRecordsPath(Some("data".into()))),
        step("Operation-withhold", OperationStep::Withhold),
        step("Operation-hold", OperationStep::Hold(delivery.question.clone())),
        command(
            "NoteStream-event",
            Command::NoteStream((tenant(), connector(), "s".into()), event),
        ),
        space::<Deliveries>(&delivery),
        ("space-deliveries-continues".to_owned(), space::<Deliveries>(&regrown).1),
        space::<LateDeliveries>(&()),
        step("Operation-late-deliveries", OperationStep::ReinstateDeliveries(vec![late])),
        command("CommitBronze-deliveries", Command::CommitBronze(commit)),
        step("Operation-skip", OperationStep::Skip(Box::new(skipped))),
        step("Operation-disposition", OperationStep::SetDisposition(Some(Disposition::Append))),
        step("Operation-deliveries", OperationStep::ReinstateDeliveries(vec![delivery])),
    ]
}

#[test]
fn a_held_delivery_stays_withdrawn_and_outlives_later_ones() {
    let mut w = World::new();
    let (run, shard) = w.start_run();
    let epoch = w.claim(shard);
    let last = MAX_DELIVERIES + 2;
    let part = |number, offset| part(shard, run, number, offset);
    for (first, deliveries) in
        [(0, vec![part(0, 0), held(part(1, 1))]), (2, vec![part(1, 2), part(2, 3), part(last, 3)])]
    {
        let commit = CommitBronze { deliveries, ..w.bronze(shard, epoch, run, first, 2, 0) };
        w.done(Command::CommitBronze(commit));
    }
    let view = w.store.view();
    assert_eq!(view.withdrawn(shard).unwrap(), OffsetSet::from(1..3));
    let kept = view.scan::<Deliveries>(&shard).unwrap();
    let keys: Vec<_> = kept.iter().map(|(_, of)| Delivery::key_of(of.id())).collect();
    assert_eq!(keys, [Some((shard, 0)), Some((shard, 1)), Some((shard, last))]);
    assert_eq!(Delivery::key_of(RunId::generate()), None);
}
