//! Computes the change rows for replacing a table with its rebuild.

use std::sync::Arc;

use lakewright_proto::{FileId, boxed};
use tokio::task::JoinSet;

use super::compare::{Pairs, Side};
use super::digest::{Digests, Purpose};
use crate::error::{Result, StorageError};
use crate::keyindex::State;
use crate::silver::merge::changes::{Cause, ChangedRows, write_changes};
use crate::silver::merge::context::SilverContext;
use crate::silver::merge::finish::DeadRows;
use crate::table::DataFile;
use crate::table::Effect;

/// Counts of rows that differ in user-visible columns.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Differences {
    /// Rows only in the new table.
    pub inserted: u64,
    /// Rows in both tables with different values.
    pub updated: u64,
    /// Rows only in the old table.
    pub deleted: u64,
}

impl Differences {
    /// Adds the unchanged rows of a new table that has `rows` rows.
    pub fn effect(self, rows: u64) -> Effect {
        let Self { inserted, updated, deleted } = self;
        Effect { inserted, updated, deleted, unchanged: rows.saturating_sub(inserted + updated) }
    }
}

/// The location of a live row.
pub type Place = (FileId, u32);

/// Writes the differences between two tables as change files, sorting in `scratch`. The callback
/// receives the old and new location of each differing row. Uses the sort buffers plus
/// a few bits per row.
#[boxed]
pub async fn write_differences(
    live: Side<'_>,
    rebuilt: Side<'_>,
    scratch: &SilverContext,
    on_difference: &mut (dyn FnMut(Option<Place>, Option<Place>) + Send),
) -> Result<(Differences, Vec<DataFile>)> {
    Box::pin(differences_of(live, None, rebuilt, scratch, on_difference)).await
}

/// Like [`write_differences`], but compares only the `replaced` live rows, if any are given.
pub(super) async fn differences_of(
    live: Side<'_>,
    replaced: Option<&DeadRows>,
    rebuilt: Side<'_>,
    scratch: &SilverContext,
    on_difference: &mut (dyn FnMut(Option<Place>, Option<Place>) + Send),
) -> Result<(Differences, Vec<DataFile>)> {
    // Most full rebuilds change no value, which a checksum shows without sorting. Earlier
    // versions become change rows even then.
    let has_versions = rebuilt.context.keeps_versions;
    if replaced.is_none() && !has_versions && live.state.live_rows == rebuilt.state.live_rows {
        let [live_digests, rebuilt_digests] =
            digests(&live, None, &rebuilt, scratch, Purpose::Sum).await?;
        if live_digests.sum == rebuilt_digests.sum {
            return Ok(Default::default());
        }
    }
    let [live_digests, rebuilt_digests] =
        digests(&live, replaced, &rebuilt, scratch, Purpose::Pairs).await?;
    let mut a = live_digests.in_order().await?;
    let mut b = rebuilt_digests.in_order().await?;
    let mut pairs = Pairs::open(&mut a, &mut b).await?;
    let mut differences = Differences::default();
    let mut changed = ChangedRows::default();
    changed.old_schema = Some(Arc::clone(&live.context.schema));
    let place = |state: State| -> Option<Place> {
        match state {
            State::Live { file, row } => Some((file, row)),
            State::Tombstone => None,
        }
    };
    while let Some((left, right)) = pairs.next().await? {
        match (&left, &right) {
            (Some(l), Some(r)) if l.hash == r.hash => continue,
            (Some(_), Some(_)) => differences.updated += 1,
            (Some(_), None) => differences.deleted += 1,
            (None, _) => differences.inserted += 1,
        }
        let before = left.and_then(|e| place(e.state));
        let after = right.and_then(|e| place(e.state));
        on_difference(before, after);
        changed.insert(before, after);
    }
    let files = write_changes(
        rebuilt.context,
        live.state,
        &rebuilt.state.files,
        changed,
        rebuilt.state.watermark,
        Cause::Rebuild,
    )
    .await?;
    Ok((differences, files))
}

/// Hashes the visible columns of both sides, each on a core of its own.
async fn digests(
    live: &Side<'_>,
    replaced: Option<&DeadRows>,
    rebuilt: &Side<'_>,
    scratch: &SilverContext,
    purpose: Purpose,
) -> Result<[Digests; 2]> {
    let columns = visible_columns(rebuilt.context);
    // Dropping the set cancels its task.
    let mut other = JoinSet::new();
    other.spawn({
        let context = rebuilt.context.clone();
        let state = rebuilt.state.clone();
        let scratch = scratch.clone();
        let columns = columns.clone();
        async move {
            Digests::of_rows(&context, &state, None, &scratch, &columns, purpose, &|_| ()).await
        }
    });
    let live_digests =
        Digests::of_rows(live.context, live.state, replaced, scratch, &columns, purpose, &|_| ())
            .await?;
    let Some(Ok(rebuilt_digests)) = other.join_next().await else {
        return Err(StorageError::corrupt(
            "a comparison",
            "the task that reads the new rows failed",
        ));
    };
    Ok([live_digests, rebuilt_digests?])
}

/// Returns the user-visible columns. A different origin or pack version is not a row change.
pub(crate) fn visible_columns(context: &SilverContext) -> Vec<usize> {
    let compared = super::digest::compared_columns(context);
    let is_shown = |name: &str| !name.starts_with('_') || matches!(name, "_extra" | "_flags");
    compared.into_iter().filter(|i| is_shown(context.schema.field(*i).name())).collect()
}
