//! Maps an instant to the catalog version that a table had then. Commit records are kept until
//! they expire, and their times increase with their keys.

use std::collections::BTreeMap;

use lakewright_proto::{CommitSeq, Layer, TenantId};
use lakewright_storage::error::Result;

use crate::keyspace::{
    BronzeCommits, KeySpace, LoadSpans, LookupCommits, SilverCommits, TableEvents,
};
use crate::records::{LookupCommit, Table, TableEvent};
use crate::state::view::{Read as _, View};

/// Lookup refreshes examined to find the one that filled a new column.
const MAX_REFRESHES: usize = 1_024;

/// The reason why an earlier state cannot be reconstructed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unknown {
    /// The cause.
    pub why: &'static str,
    /// The first instant that can be reconstructed, or `None` until a rebuild finishes.
    pub first: Option<i64>,
}

/// The last catalog version before a table's next commit, or `u64::MAX` if there is none.
pub type Cut = std::result::Result<u64, Unknown>;

fn before_upgrade(first: i64) -> Unknown {
    Unknown { why: "an earlier release did not record all of its commits", first: Some(first) }
}

impl Unknown {
    /// Describes a state that retention has made incomplete.
    pub fn expired(first: i64) -> Self {
        Self { why: "its history has expired under the retention policy", first: Some(first) }
    }
}

/// A table's events with their times, oldest first.
struct Events(Vec<(i64, TableEvent)>);

impl Events {
    /// Returns the time and version of the first rebuild after `at`.
    fn next_rebuild(&self, at: i64) -> Option<(i64, u64)> {
        self.0.iter().find_map(|(time, event)| match event {
            TableEvent::Rebuilt { version, .. } if *time > at => Some((*time, *version)),
            _ => None,
        })
    }

    /// Returns the time of the last rebuild that has no event.
    fn unrecorded_rebuild(&self, table: &Table) -> Option<i64> {
        let first = self.0.iter().find_map(|(_, event)| match event {
            TableEvent::Rebuilt { previous, .. } => Some(*previous),
            _ => None,
        });
        first.unwrap_or(table.last_rebuild.as_ref().map(|rebuilt| rebuilt.at))
    }
}

/// The entries on either side of a boundary, each with the number in its key.
struct Boundary<V> {
    before: Option<(u64, V)>,
    after: Option<(u64, V)>,
}

impl View<'_> {
    /// Returns the version of a Silver table and of its change table at an instant.
    pub fn silver_cut(&self, table: &Table, at: i64) -> Result<Cut> {
        let rows = self.expiry(table.id)?;
        let changes = table.changes.map(|id| self.expiry(id)).transpose()?.unwrap_or_default();
        // Expired rows leave no change rows, so no earlier state that had them can be restored.
        let kept_from = rows.removed_at.unwrap_or(rows.before).max(rows.before).max(changes.before);
        if kept_from > at.max(0) {
            return Ok(Err(Unknown::expired(kept_from)));
        }
        if let first @ Some(_) = self.history_from(table)?.filter(|first| *first > at) {
            return Ok(Err(Unknown { why: "a file of the table was lost", first }));
        }
        let events = self.events(table)?;
        if let Some(first) = events.unrecorded_rebuild(table).filter(|time| *time > at) {
            return Ok(Err(before_upgrade(first)));
        }
        if let Some((created, TableEvent::CreatedLate)) = events.0.first() {
            let first = events.next_rebuild(*created).map(|(time, _)| time);
            if first.is_none_or(|first| at < first) {
                return Ok(Err(Unknown { why: "a later pack version added the table", first }));
            }
        }
        let mut next: Vec<u64> = events.next_rebuild(at).iter().map(|rebuild| rebuild.1).collect();
        for bucket in 0..table.buckets {
            let merges = self.bisect::<SilverCommits>(
                |n| (table.id, bucket, CommitSeq(n)),
                |(.., seq)| seq.0,
                |commit| commit.committed_at > at,
            )?;
            next.extend(merges.after.map(|(_, commit)| commit.version));
            next.extend(self.next_refresh(table, bucket, at)?);
        }
        // A load takes effect when it ends, whenever its records were merged.
        let spans =
            self.bisect::<LoadSpans>(|n| (table.id, n), |key| key.1, |of| of.ended_at > at)?;
        next.extend(spans.after.map(|(from, _)| from));
        next.extend(self.loading(table)?.map(|of| of.from).filter(|from| *from <= table.version));
        let cut = next.into_iter().min().map_or(u64::MAX, |version| version - 1);
        Ok(match changes.removed_at {
            Some(removed) if cut < changes.version => Err(Unknown::expired(removed)),
            _ => Ok(cut),
        })
    }

    /// Returns the version of the quality results or dead letters at an instant. Bronze commits and
    /// rebuilds append to these tables.
    pub fn system_cut(&self, table: &Table, at: i64) -> Result<Cut> {
        if table.updated_at <= at {
            return Ok(Ok(u64::MAX));
        }
        for bronze in self.tables(table.tenant_id)?.iter().filter(|t| t.layer == Layer::Bronze) {
            let kept_from = self.expiry(bronze.id)?.before;
            if kept_from > at.max(0) {
                return Ok(Err(Unknown::expired(kept_from)));
            }
        }
        let commits = self.bisect::<BronzeCommits>(CommitSeq, |s| s.0, |c| c.committed_at > at)?;
        let mut first = None;
        if commits.after.as_ref().is_some_and(|(_, commit)| commit.version.is_none()) {
            let old = self.bisect::<BronzeCommits>(CommitSeq, |s| s.0, |c| c.version.is_some())?;
            first = old.before.map(|(_, commit)| commit.committed_at);
        }
        let mut next: Vec<u64> = commits.after.iter().filter_map(|(_, c)| c.version).collect();
        for silver in self.tables(table.tenant_id)?.iter().filter(|t| t.last_rebuild.is_some()) {
            let events = self.events(silver)?;
            first = first.max(events.unrecorded_rebuild(silver));
            next.extend(events.next_rebuild(at).map(|(_, version)| version));
        }
        Ok(match first.filter(|first| *first > at) {
            Some(first) => Err(before_upgrade(first.min(table.updated_at))),
            None => Ok(next.into_iter().min().map_or(u64::MAX, |version| version - 1)),
        })
    }

    /// Returns the columns of a Silver table that had not been filled at an instant.
    pub fn unknown_columns(&self, table: &Table, at: i64) -> Result<BTreeMap<String, Unknown>> {
        let events = self.events(table)?;
        let mut unknown = BTreeMap::new();
        for (added, event) in &events.0 {
            if let TableEvent::Altered { unknown: columns, since, .. } = event
                && (*since..=*added).contains(&at)
            {
                let why = "the column was added or changed its type later";
                let why = Unknown { why, first: Some(added + 1) };
                unknown.extend(columns.iter().map(|column| (column.clone(), why)));
            }
            let TableEvent::Added { columns, by_rebuild } = event else { continue };
            let first = match by_rebuild {
                true => events.next_rebuild(*added).map(|(time, _)| time),
                false => Some(self.refreshed_at(table, &events, *added)?),
            };
            if first.is_none_or(|first| at < first) {
                let why = Unknown { why: "a later pack version added the column", first };
                unknown.extend(columns.iter().map(|column| (column.clone(), why)));
            }
        }
        Ok(unknown)
    }

    /// Returns whether a rebuild may have changed lookup columns without writing change rows.
    pub fn has_unlisted_lookups(&self, table: &Table) -> Result<bool> {
        Ok(table.lookups.is_some() && self.events(table)?.unrecorded_rebuild(table).is_some())
    }

    /// Returns whether a release that recorded no events may have added a lookup column after `at`.
    pub fn may_lack_lookups(&self, tenant: TenantId, at: i64) -> Result<bool> {
        let commits = self.bisect::<BronzeCommits>(CommitSeq, |s| s.0, |c| c.committed_at > at)?;
        if commits.before.is_none_or(|(_, commit)| commit.version.is_some()) {
            return Ok(false);
        }
        for table in self.tables(tenant)?.iter().filter(|table| table.lookups.is_some()) {
            for bucket in 0..table.buckets {
                if self.next_refresh(table, bucket, at)?.is_some() {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Returns the watermark of a bucket's last merge before an instant, or 0.
    pub fn merged_before(&self, table: &Table, bucket: u32, at: i64) -> Result<CommitSeq> {
        let key = |n| (table.id, bucket, CommitSeq(n));
        let boundary =
            self.bisect::<SilverCommits>(key, |key| key.2.0, |c| c.committed_at >= at)?;
        Ok(CommitSeq(boundary.before.map_or(0, |(seq, _)| seq)))
    }

    /// Returns when the full lookup refresh that was requested at `requested` last changed rows.
    fn refreshed_at(&self, table: &Table, events: &Events, requested: i64) -> Result<i64> {
        let next_event = events.0.iter().map(|(at, _)| *at).find(|at| *at > requested);
        let is_full = |c: &LookupCommit| {
            c.sources.iter().all(|range| range.from == 0)
                && next_event.is_none_or(|at| c.committed_at < at)
        };
        let mut last = requested;
        for bucket in 0..table.buckets {
            let Some(first) = self.next_refresh(table, bucket, requested)? else { continue };
            let from = (table.id, bucket, first);
            let to = (table.id, bucket, u64::MAX);
            let refreshes = self.between::<LookupCommits>(&from, &to, MAX_REFRESHES)?;
            for (_, commit) in refreshes.iter().take_while(|(_, commit)| is_full(commit)) {
                last = last.max(commit.committed_at);
            }
        }
        Ok(last)
    }

    /// Returns the version of the first lookup refresh after `at`.
    fn next_refresh(&self, table: &Table, bucket: u32, at: i64) -> Result<Option<u64>> {
        let key = |version| (table.id, bucket, version);
        let boundary = self.bisect::<LookupCommits>(key, |key| key.2, |c| c.committed_at > at)?;
        Ok(boundary.after.map(|(version, _)| version))
    }

    fn events(&self, table: &Table) -> Result<Events> {
        let events = self.scan::<TableEvents>(&table.id)?.into_iter();
        Ok(Events(events.map(|((_, at), event)| (at as i64, event)).collect()))
    }

    /// Finds where `is_after` becomes true among sparsely numbered entries.
    fn bisect<S: KeySpace>(
        &self,
        key: impl Fn(u64) -> S::Key,
        number: impl Fn(&S::Key) -> u64,
        is_after: impl Fn(&S::Value) -> bool,
    ) -> Result<Boundary<S::Value>> {
        let mut boundary = Boundary { before: None, after: None };
        let mut low = 0;
        let mut high = u64::MAX;
        // Starting just after the archive keeps a search for a recent instant out of it.
        let mut start = self.last_archived::<S>(&key(0))?.map(|last| number(&last) + 1);
        while low < high {
            let middle = start.take().unwrap_or(u64::midpoint(low, high));
            let entry = self.between::<S>(&key(middle), &key(high - 1), 1)?.pop();
            match entry.map(|(key, value)| (number(&key), value)) {
                Some(entry) if !is_after(&entry.1) => {
                    low = entry.0 + 1;
                    boundary.before = Some(entry);
                }
                entry => {
                    high = middle;
                    boundary.after = entry.or(boundary.after.take());
                }
            }
        }
        Ok(boundary)
    }
}
