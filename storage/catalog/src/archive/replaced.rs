//! The rules for archiving the entries of replaced files, which are needed only for about a day.
//!
//! The sweep deletes the records of `Dropped`, so they become stale like any others. Those of
//! `EndedFiles` and `EndedVectors` are not deleted one by one, which would rewrite a file of every
//! table for every sweep. They expire when the oldest readable version passes them.

use lakewright_proto::FileId;
use lakewright_proto::time::DAY_US;
use lakewright_storage::error::Result;

use super::ArchiveFile;
use crate::codec::end_of;
use crate::keyspace::{Dropped, EndedFiles, EndedVectors, KeySpace as _};
use crate::state::archive::read::first_file;
use crate::{CatalogStore, View};

/// The age in microseconds by which most replaced index runs have been deleted.
const SETTLED_US: i64 = 2 * 60 * 1_000_000;
/// The age in microseconds by which the sweep has passed a dropped object, unless it is blocked.
const OVERDUE_US: i64 = 2 * DAY_US;

/// Returns the key of `Dropped` before which the records are older than `age_us`. Their keys are
/// times, which can be corrected only while they are resident, so none is while the clock is in doubt.
fn dropped_before(view: &View<'_>, age_us: i64) -> Result<Vec<u8>> {
    let now = view.store().clock()?.0.min(lakewright_storage::clock::now_us());
    let is_in_doubt = view.cluster()?.is_some_and(|cluster| cluster.doubts_clock());
    let at = if is_in_doubt { 0 } else { u64::try_from(now - age_us).unwrap_or(0) };
    Ok(Dropped::key(&(at, FileId(uuid::Uuid::nil()))))
}

/// Returns the last key of `Dropped` that can be archived.
pub(super) fn last_settled(view: &View<'_>) -> Result<Vec<u8>> {
    dropped_before(view, SETTLED_US)
}

/// Returns the oldest version that can be read.
pub(super) fn oldest_readable(view: &View<'_>) -> Result<u64> {
    Ok(view.cluster()?.map_or(0, |cluster| cluster.oldest_readable))
}

/// Returns whether a key is that of an entry which no version from `oldest` on includes.
pub(super) fn has_expired(key: &[u8], oldest: u64) -> bool {
    match key[0] {
        EndedFiles::PREFIX => EndedFiles::decode_key(key).is_ok_and(|key| key.1 <= oldest),
        EndedVectors::PREFIX => EndedVectors::decode_key(key).is_ok_and(|key| key.1 <= oldest),
        _ => false,
    }
}

/// Returns the files that can be discarded unread. This blocks.
///
/// A lost file of `Dropped` would stop the sweep forever, so it is included once it is overdue. Its
/// objects are then deleted as orphans.
pub(super) fn expired_files(store: &CatalogStore) -> Result<Vec<ArchiveFile>> {
    let (oldest, overdue) = {
        let view = store.view();
        (oldest_readable(&view)?, dropped_before(&view, OVERDUE_US)?)
    };
    let mut expired = Vec::new();
    for space in [EndedFiles::PREFIX, EndedVectors::PREFIX, Dropped::PREFIX] {
        let mut from = vec![space];
        let to = end_of(&[space]);
        loop {
            let Some(file) = first_file(&store.view(), &from, &to)? else { break };
            from = [&file.last[..], &[0]].concat();
            if space != Dropped::PREFIX {
                expired.extend(has_expired(&file.last, oldest).then_some(file));
            } else if file.last[..] < overdue[..]
                && store.archive.fetch(&file).is_err_and(|e| e.is_lost())
            {
                expired.push(file);
            } else {
                break;
            }
        }
    }
    Ok(expired)
}
