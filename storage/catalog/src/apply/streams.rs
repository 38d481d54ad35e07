//! Stores the source schemas of streams, and requests to copy rows again.

use lakewright_proto::ErrorCode;

use crate::command::Reply;
use crate::keyspace::{Runs, StreamStates};
use crate::records::{StreamChange, StreamKey};
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

/// The recurring events that a stream remembers.
const MAX_REPORTED: usize = 256;

pub(super) fn note(
    tx: &mut Tx<'_>,
    key: &StreamKey,
    change: &StreamChange,
) -> Result<Reply, ApplyError> {
    super::live_connectors::existing(tx, &(key.0, key.1))?;
    let mut state = tx.get::<StreamStates>(key)?.unwrap_or_default();
    match change {
        StreamChange::Schema(schema) => (state.schema, state.mismatch) = (schema.clone(), None),
        StreamChange::Mismatch(why) => state.mismatch = Some(why.clone()),
        StreamChange::Request(_) if state.recopy.is_some() => {
            return refuse(
                ErrorCode::Conflict,
                format!("stream {} is already being verified", key.2),
            );
        }
        StreamChange::Request(recopy) => state.recopy = Some(recopy.clone()),
        StreamChange::Complete(id) => state.recopy = state.recopy.filter(|open| open.id != *id),
        StreamChange::Event { run: id, kind, topic } => {
            let is_resident = tx.has::<Runs>(&(key.0, *id))?;
            let run = if is_resident { tx.get::<Runs>(&(key.0, *id))? } else { None };
            if let Some(mut run) = run {
                *run.events.entry(kind.clone()).or_default() += 1;
                tx.put::<Runs>(&(key.0, *id), &run)?;
            }
            let new = topic.filter(|topic| !state.reported.contains(topic));
            state.reported.extend(new);
            if state.reported.len() > MAX_REPORTED {
                state.reported.remove(0);
            }
        }
    }
    tx.put::<StreamStates>(key, &state)?;
    Ok(Reply::Done)
}
