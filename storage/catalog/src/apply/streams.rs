//! Stores the source schemas of streams, and requests to copy rows again.

use lakewright_proto::ErrorCode;

use crate::command::Reply;
use crate::keyspace::StreamStates;
use crate::records::{StreamChange, StreamKey};
use crate::state::transaction::{refuse, ApplyError, Tx};
use crate::state::view::Read;

pub(super) fn note(
    tx: &mut Tx<'_>,
    key: &StreamKey,
    change: &StreamChange,
) -> Result<Reply, ApplyError> {
    super::deleted::existing(tx, &(key.0, key.1))?;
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
    }
    tx.put::<StreamStates>(key, &state)?;
    Ok(Reply::Done)
}
