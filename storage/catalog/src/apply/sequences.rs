//! Moves the counters of SQL sequences.

use crate::command::{MoveSequence, Reply};
use crate::keyspace::{SequenceCounters, Tenants};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;

pub(super) fn apply(tx: &mut Tx<'_>, c: &MoveSequence) -> Result<Reply, ApplyError> {
    tx.need::<Tenants>(&c.tenant, || format!("tenant {}", c.tenant))?;
    for counter in &c.unused {
        tx.remove::<SequenceCounters>(&(c.tenant, counter.clone()));
    }
    let key = (c.tenant, c.counter.clone());
    let mut position = tx.get::<SequenceCounters>(&key)?.unwrap_or(c.initial);
    let range = c.step.apply(&mut position);
    tx.put::<SequenceCounters>(&key, &position)?;
    Ok(Reply::Sequence(range))
}
