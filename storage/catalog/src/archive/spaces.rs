//! The key spaces that are archived, and the records that must stay resident.
//!
//! `apply` sees only resident records. A command that reads an old record of these spaces needs
//! either a rule in `is_in_use` or an entry in the `recall` module.

use lakewright_storage::error::Result;

use crate::keyspace::*;
use crate::reads::lake::operations::transaction_of;
use crate::records::{ClockJump, TableEvent};
use crate::state::store::Pair;
use crate::{run_deletion_blocker, Read as _, View};

/// Returns the length of the key prefix that identifies a group, if the space is archived.
pub(super) fn group_length(space: u8) -> Option<usize> {
    match space {
        BronzeCommits::PREFIX => Some(1),
        // By shard.
        Offsets::PREFIX | Packed::PREFIX | Replays::PREFIX => Some(9),
        // By tenant.
        Runs::PREFIX | PastRuns::PREFIX | OperationRuns::PREFIX => Some(17),
        // By table.
        Operations::PREFIX | TableEvents::PREFIX => Some(17),
        // By table and bucket.
        SilverCommits::PREFIX | LookupCommits::PREFIX => Some(21),
        _ => None,
    }
}

/// Returns whether a key or a key prefix belongs to an archived space.
pub(crate) fn is_archived(key: &[u8]) -> bool {
    key.first().is_some_and(|space| group_length(*space).is_some())
}

/// Returns the group of a key in an archived space.
pub(super) fn group(key: &[u8]) -> Option<&[u8]> {
    key.get(..group_length(*key.first()?)?)
}

/// Replaces the times after `limit` that a fast clock has left in a record.
pub(super) fn limit_times((key, value): &mut Pair, limit: i64) -> Result<()> {
    fn edit<S: KeySpace>(value: &mut Vec<u8>, change: impl FnOnce(&mut S::Value)) -> Result<()> {
        let mut record = S::decode(value)?;
        change(&mut record);
        *value = S::encode(&record)?;
        Ok(())
    }
    let cap = |time: &mut i64| *time = limit.min(*time);
    match key[0] {
        Runs::PREFIX | PastRuns::PREFIX => edit::<Runs>(value, |run| {
            run.ended_at.iter_mut().chain([&mut run.started_at]).for_each(cap);
        }),
        BronzeCommits::PREFIX => edit::<BronzeCommits>(value, |c| cap(&mut c.committed_at)),
        SilverCommits::PREFIX => edit::<SilverCommits>(value, |c| cap(&mut c.committed_at)),
        LookupCommits::PREFIX => edit::<LookupCommits>(value, |c| cap(&mut c.committed_at)),
        Operations::PREFIX => edit::<Operations>(value, |of| cap(&mut of.started_at)),
        _ => Ok(()),
    }
}

/// Returns whether `apply` or every query may still read a record. `view` must be resident.
pub(super) fn is_in_use(view: &View<'_>, key: &[u8], value: &[u8]) -> Result<bool> {
    Ok(match key[0] {
        Runs::PREFIX => {
            let run = Runs::decode(value)?;
            // Empty runs are pruned instead.
            run.commits == 0
                || run.ended_at.is_none()
                || run_deletion_blocker(view, &run)?.is_some()
                || transaction_of(view, run.tenant_id, run.id)?.is_some()
        }
        OperationRuns::PREFIX => {
            let (tenant, run) = OperationRuns::decode_key(key)?;
            transaction_of(view, tenant, run)?.is_some()
        }
        BronzeCommits::PREFIX => {
            let commit = BronzeCommits::decode(value)?;
            for table in commit.feeds {
                if view.get::<Buckets>(&(table, 0))?.is_some_and(|b| b.watermark <= commit.seq) {
                    return Ok(true);
                }
            }
            false
        }
        Replays::PREFIX => view.get::<BronzeCommits>(&Replays::decode_key(key)?.1)?.is_some(),
        Operations::PREFIX => {
            let table = view.get::<TableIds>(&Operations::decode_key(key)?.0)?;
            let Some(table) = table else { return Ok(false) };
            // An open run extends its entry each time the source's columns change.
            let run = view.get::<Runs>(&(table.tenant_id, Operations::decode(value)?.id))?;
            run.is_some_and(|run| run.ended_at.is_none())
        }
        TableEvents::PREFIX => {
            // The key is a time, which can be corrected only while the event is resident.
            let now = view.store().clock()?.0.min(lakewright_storage::clock::now_us());
            let age = now - TableEvents::decode_key(key)?.1 as i64;
            age < 2 * ClockJump::MAX_DOWNTIME
                || view.cluster()?.is_some_and(|cluster| cluster.doubts_clock())
                || !matches!(TableEvents::decode(value)?, TableEvent::Rebuilt { .. })
        }
        _ => false,
    })
}
