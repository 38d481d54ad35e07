//! Records gaps in catalog time, and applies the decisions about them.

use lakewright_storage::error::Result;

use super::clock_trust::is_checked;
use crate::Rejection;
use crate::command::{ClockCommand, Reply};
use crate::keyspace::{Cluster, Schedules};
use crate::records::{ClockJump, ClusterRecord};
use crate::state::transaction::{ApplyError, Tx};
use crate::state::view::Read as _;

/// A command can take this long to reach the log, so a smaller difference is not a wrong clock.
const DELAY_US: i64 = 60 * 1_000_000;

/// Advances to the next command. A gap is recorded first, so that no command can act on it unseen.
pub(super) fn advance(tx: &mut Tx<'_>, proposed_at: i64) -> Result<()> {
    let gap = proposed_at.saturating_sub(tx.now);
    tx.advance(proposed_at);
    if gap > ClockJump::MIN && is_checked(tx)? {
        note(tx, gap)?;
        tx.accept();
    }
    Ok(())
}

fn note(tx: &mut Tx<'_>, by: i64) -> Result<()> {
    let Some(mut cluster) = tx.get::<Cluster>(&String::new())? else { return Ok(()) };
    let jump = ClockJump { at: tx.now, by };
    cluster.clock_jump = Some(cluster.clock_jump.map_or(jump, |last| last.followed_by(jump)));
    tx.put_cluster(&cluster)
}

pub(super) fn apply(tx: &mut Tx<'_>, c: &ClockCommand) -> Result<Reply, ApplyError> {
    let last = tx.cluster()?.clock_jump;
    let clock_jump = match c {
        ClockCommand::Note(by) => {
            last.filter(|jump| jump.by >= *by).or(Some(ClockJump { at: tx.now, by: *by }))
        }
        ClockCommand::Confirm(jump) if last == Some(*jump) => None,
        ClockCommand::Confirm(_) => return Rejection::ClockChanged.refuse(&[]),
        ClockCommand::Rewind { to, is_confirmed, schedules } => {
            for &(tenant, connector, next_at) in schedules {
                if let Some(mut schedule) = tx.get::<Schedules>(&(tenant, connector))? {
                    schedule.next_at = schedule.next_at.min(next_at);
                    tx.put::<Schedules>(&(tenant, connector), &schedule)?;
                }
            }
            let to = if tx.now.saturating_sub(*to) > DELAY_US { *to } else { tx.now };
            let rest = last.map(|jump| ClockJump { at: to, by: jump.by - (tx.now - to) });
            super::rewind::rewind(tx, to)?;
            rest.filter(|rest| !is_confirmed && rest.by > ClockJump::MIN)
        }
    };
    let cluster = ClusterRecord { clock_jump, ..tx.cluster()? };
    tx.put_cluster(&cluster)?;
    Ok(Reply::Done)
}
