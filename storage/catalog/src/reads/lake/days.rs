//! The files of a mart by day. A file that several days share is listed once for each, with that
//! day as its partition.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::Layer;
use lakewright_proto::time::DAY_US;
use lakewright_storage::error::Result;
use lakewright_storage::paths::{Day, Key};
use lakewright_storage::table::statistics::Unit;

use crate::keyspace::GoldBuilds;
use crate::records::Table;
use crate::{Read as _, SilverFile, TableSnapshot, View};

/// The column that has a row's day.
pub const COLUMN: &str = "as_of_date";

/// Returns whether a stored column has the day of a build. A relation's own column of the same name
/// is nullable.
pub fn is_build_day(field: &arrow_schema::Field) -> bool {
    field.name() == COLUMN && !field.is_nullable()
}
const PARTITION: &str = "date=";

fn number(day: Day) -> Option<u32> {
    u32::try_from(day.0.signed_duration_since(Day::of_micros(0).0).num_days()).ok()
}

impl SilverFile {
    /// Returns the day on which a Gold file was written, which its rows contain.
    pub fn stored_on(&self) -> Option<u32> {
        match self.file.path.parse() {
            Ok(Key::Gold { date, .. }) => number(date),
            _ => None,
        }
    }

    /// Returns the day for which a Gold file is listed.
    pub fn day(&self) -> Option<u32> {
        let listed = self.file.partition.strip_prefix(PARTITION).and_then(|day| day.parse().ok());
        listed.map(Day).and_then(number).or_else(|| self.stored_on())
    }

    /// Lists a Gold file for a day.
    #[must_use]
    pub fn listed_on(mut self, day: u32) -> Self {
        if self.day() != Some(day) {
            let day = i64::from(day);
            self.file.partition = format!("{PARTITION}{}", Day::of_micros(day * DAY_US).0);
            for summary in self.file.statistics.iter_mut().filter(|of| of.column == COLUMN) {
                summary.bounds = Some((Unit::Days, day, day));
            }
        }
        self
    }
}

impl TableSnapshot {
    /// Removes the files of a mart's earlier days. Even a build without rows has a file.
    pub fn keep_newest_day(&mut self) {
        let newest = self.files.iter().filter_map(SilverFile::day).max();
        self.files.retain(|file| file.day() == newest);
    }
}

impl View<'_> {
    /// Returns whether the newest build of a mart at a version has no file, so that its files do not
    /// show the newest day. Releases before 2.0 wrote none for an empty mart that keeps all days.
    pub fn is_newest_day_unfiled(&self, table: &Table, version: u64) -> Result<bool> {
        if table.layer != Layer::Gold || table.version > version {
            return Ok(false);
        }
        let last = self.previous::<GoldBuilds>(&table.id, &(table.id, u32::MAX))?;
        Ok(last.is_some_and(|(_, build)| build.files.is_empty() && !build.expires_days()))
    }

    /// Returns a table as queries see it at a version.
    pub fn daily_snapshot(&self, table: &Table, version: u64) -> Result<TableSnapshot> {
        let readable = self.readable_version(table, version)?;
        let mut snapshot = self.table_snapshot(table, Some(readable))?;
        if table.layer != Layer::Gold {
            snapshot.table = self.committed_table_at(snapshot.table, version)?;
            return Ok(snapshot);
        }
        // The days that have the files of each day. The first of them may have expired.
        let mut shared = BTreeMap::<u32, Vec<u32>>::new();
        let mut build_days = BTreeSet::new();
        for (_, build) in self.scan::<GoldBuilds>(&table.id)? {
            build_days.insert(build.date);
            let Some(kept) = build.kept() else { continue };
            if (kept.from..kept.until.unwrap_or(u64::MAX)).contains(&version) {
                let first = build_days.get(&kept.day).copied();
                shared.entry(kept.day).or_insert_with(|| Vec::from_iter(first)).push(build.date);
            }
        }
        if shared.is_empty() {
            return Ok(snapshot);
        }
        for file in std::mem::take(&mut snapshot.files) {
            match file.stored_on().and_then(|day| shared.get(&day)) {
                Some(days) => {
                    snapshot.files.extend(days.iter().map(|d| file.clone().listed_on(*d)))
                }
                None => snapshot.files.push(file),
            }
        }
        Ok(snapshot)
    }
}
