//! Counting the crashes of inputs, and frozen samples.

use lakewright_proto::ShardId;

use super::compat_samples::{command, space};
use super::world::*;
use crate::Read as _;
use crate::command::Command;
use crate::keyspace::SuspectInputs;
use crate::records::{ConnectorStatus, SourceInput, Suspect};

fn crash(process: u128, inputs: &[SourceInput]) -> Command {
    Command::RecordCrash { tenant: tenant(), process: id(process), inputs: inputs.to_vec() }
}

fn batch(shard: ShardId, from: u64, until: u64) -> SourceInput {
    SourceInput::Records { shard, from, until }
}

fn counts(w: &World) -> Vec<(SourceInput, usize)> {
    let suspects = w.store.view().get::<SuspectInputs>(&tenant()).unwrap().unwrap();
    suspects.into_iter().map(|suspect| (suspect.input, suspect.crashes.len())).collect()
}

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let inputs = [SourceInput::File(1), batch(ShardId(2), 3, 4)];
    let suspects = inputs.map(|input| Suspect { input, crashes: vec![id(5)] }).to_vec();
    vec![space::<SuspectInputs>(&suspects), command("RecordCrash", crash(5, &inputs))]
}

#[test]
fn a_crash_counts_once_and_only_until_the_shard_has_passed_its_batch() {
    let mut w = World::new();
    let file = SourceInput::File(7);
    let (_, shard) = w.start_run();
    for _ in 0..2 {
        w.done(crash(1, &[file, batch(shard, 0, 10)]));
    }
    w.done(crash(2, &[batch(shard, 10, 20)]));
    w.done(crash(3, &[file, batch(shard, 15, 30)]));
    assert_eq!(counts(&w), [(file, 2), (batch(shard, 0, 10), 1), (batch(shard, 10, 20), 2)]);

    let status = ConnectorStatus::Active;
    w.done(Command::SetConnectorStatus { tenant: tenant(), connector: connector(), status });
    assert_eq!(counts(&w), [(file, 2)]);
}

#[test]
fn many_suspects_do_not_displace_an_input_that_is_set_aside() {
    let mut w = World::new();
    let files: Vec<_> = (0..1_000).map(SourceInput::File).collect();
    w.done(crash(1, &files[..1]));
    w.done(crash(2, &files));
    let counts = counts(&w);
    assert_eq!((counts.len(), counts[0], counts[255]), (256, (files[0], 2), (files[999], 1)));
}
