//! Frozen samples of the record of damage.

use lakewright_proto::{ShardId, TableId, TenantId};
use uuid::Uuid;

use super::compat_samples::{command, space};
use crate::command::*;
use crate::keyspace::Damages;
use crate::records::*;

pub(super) fn samples() -> Vec<(String, Vec<u8>)> {
    let tenant = TenantId(Uuid::from_u128(1));
    let table = TableId(Uuid::from_u128(2));
    let mut records = RecordSet::default();
    records.insert(ShardId(3), &(4..5).into());
    let damage = Damage {
        tenant,
        table,
        path: "p".into(),
        contents: Contents::Records(records),
        fault: "is missing".into(),
        found_at: 6,
        failures: 7,
        loss: Some("l".into()),
        is_accepted: false,
        is_unindexed: false,
        unmerged: vec![table],
    };
    let stage = RebuildStage { table, attempt: Uuid::nil(), number: 0, delta: Default::default() };
    let step = Box::new(RebuildCommand::Stage(stage));
    let sample = |name: &str, step| command(name, Command::Damage(step));
    vec![
        space::<Damages>(&damage),
        sample("Damage-repeat", DamageCommand::Repeat(damage.key())),
        sample("Damage-lose", DamageCommand::Lose(damage.key(), "l".into())),
        sample("Damage-clear", DamageCommand::Clear(damage.key())),
        sample("Damage-accept", DamageCommand::Accept(damage.key())),
        sample(
            "Damage-reindex",
            DamageCommand::Reindex {
                table,
                version: 8,
                runs: Vec::new(),
                omitted: vec!["p".into()],
            },
        ),
        sample("Damage-record", DamageCommand::Record(Box::new(damage))),
        sample("Damage-reopen", DamageCommand::Reopen { tenant, table, accepts_loss: true }),
        sample("Damage-replace", DamageCommand::Replace { step, is_exact: true }),
    ]
}
