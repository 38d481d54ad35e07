//! Stores the responses to commands, so that a retry is answered instead of applied again.
//!
//! A client can repeat its request for a day. A node retries its own command only for minutes, and
//! stamps it with the catalog version that it had reached. Responses to stamped commands are
//! forgotten in the order of their stamps, and a command whose stamp has been passed is never
//! applied. Time only decides how soon that happens, so no pause or wrong clock applies one twice.

use lakewright_proto::CommandId;
use lakewright_proto::time::DAY_US;
use lakewright_storage::error::Result;
use sha2::{Digest, Sha256};

use crate::Rejection;
use crate::codec::encode_value;
use crate::command::{CommandResult, Envelope};
use crate::keyspace::{AnswerExpiry, Answers, Cluster, RecentAnswers};
use crate::propose::reused_id_error;
use crate::records::{Answer, CreatedObject, RecentAnswer};
use crate::state::transaction::Tx;
use crate::state::view::Read as _;

/// How long the response to a stamped command is kept, in microseconds. This covers its retries.
pub(crate) const RETRY_US: i64 = 5 * 60 * 1_000_000;
/// The number of later commands for which it is also kept, up to a day. A clock that steps ahead
/// then does not expire the commands that are on their way.
pub(crate) const RETRY_COMMANDS: u64 = 1_024;
/// Maximum expired responses of each kind deleted per log entry.
const FORGET_PER_ENTRY: usize = 1_024;

/// Where the response to a command is stored.
pub(super) enum Slot {
    /// In `Answers`, with this fingerprint of the request or the command.
    Day([u8; 32]),
    /// In `RecentAnswers`, under this stamp. Its ID was generated, so no other command has it.
    Recent(u64),
}

impl Slot {
    pub(super) fn of(envelope: &Envelope) -> Result<Self> {
        Ok(match (envelope.stamp, envelope.request) {
            (Some(stamp), _) => Self::Recent(stamp),
            (None, Some(mark)) => Self::Day(mark),
            (None, None) => Self::Day(Sha256::digest(encode_value(&envelope.command)?).into()),
        })
    }

    /// Returns the encoded response to a command that must not be applied.
    pub(super) fn earlier(&self, tx: &Tx<'_>, id: CommandId) -> Result<Option<Vec<u8>>> {
        let error = match *self {
            Self::Day(hash) => match tx.get::<Answers>(&id)? {
                None => return Ok(None),
                Some(first) if first.content_hash == hash => return Ok(Some(first.reply)),
                Some(_) => reused_id_error(id),
            },
            Self::Recent(stamp) => {
                if let Some(first) = tx.get::<RecentAnswers>(&(stamp, id))? {
                    return Ok(Some(first.reply));
                }
                let expired = tx.get::<Cluster>(&String::new())?.and_then(|c| c.expired_stamp);
                if expired.is_none_or(|expired| expired < stamp) {
                    return Ok(None);
                }
                Rejection::CommandExpired.stored(&[])
            }
        };
        encode_value(&CommandResult::Err(error)).map(Some)
    }

    /// Stores a response and returns it encoded. Rejections are stored too, so that a delayed
    /// duplicate cannot succeed later.
    pub(super) fn store(
        self,
        tx: &mut Tx<'_>,
        envelope: &Envelope,
        result: &CommandResult,
    ) -> Result<Vec<u8>> {
        let id = envelope.id;
        let at = tx.now;
        let reply = encode_value(result)?;
        match self {
            Self::Day(content_hash) => {
                let created = (envelope.request.is_some() && result.is_ok())
                    .then(|| CreatedObject { id: envelope.command.created_id(), at });
                tx.put::<Answers>(
                    &id,
                    &Answer { content_hash, reply: reply.clone(), made: created },
                )?;
                tx.put::<AnswerExpiry>(&((at + DAY_US) as u64, id), &())?;
            }
            Self::Recent(stamp) => {
                tx.put::<RecentAnswers>(&(stamp, id), &RecentAnswer { at, reply: reply.clone() })?;
            }
        }
        Ok(reply)
    }
}

/// Deletes the responses that no retry needs.
pub(super) fn expire(tx: &mut Tx<'_>) -> Result<()> {
    for (key, ()) in tx.expired_answers(FORGET_PER_ENTRY)? {
        tx.remove::<Answers>(&key.1);
        tx.remove::<AnswerExpiry>(&key);
    }
    expire_recent(tx)?;
    tx.accept();
    Ok(())
}

fn expire_recent(tx: &mut Tx<'_>) -> Result<()> {
    let mut from = (0, CommandId(uuid::Uuid::nil()));
    let last = (u64::MAX, CommandId(uuid::Uuid::max()));
    let mut expired = None;
    for _ in 0..FORGET_PER_ENTRY {
        let Some((key, answer)) = tx.between::<RecentAnswers>(&from, &last, 1)?.pop() else {
            break;
        };
        let is_recent = tx.version.saturating_sub(key.0) <= RETRY_COMMANDS;
        if tx.now.saturating_sub(answer.at) <= if is_recent { DAY_US } else { RETRY_US } {
            break;
        }
        tx.remove::<RecentAnswers>(&key);
        from = key;
        expired = Some(key.0);
    }
    if expired.is_none() {
        return Ok(());
    }
    let Some(mut cluster) = tx.get::<Cluster>(&String::new())? else { return Ok(()) };
    cluster.expired_stamp = cluster.expired_stamp.max(expired);
    tx.put_cluster(&cluster)
}
