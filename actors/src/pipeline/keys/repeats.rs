//! Detects different records of one file that share a guessed key.

use std::collections::HashMap;

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use lakewright_proto::RecordOperation;
use xxhash_rust::xxh3::xxh3_64_with_seed;

use super::split_location;
use crate::pipeline::{EntityBatch, PipelineOutput};

/// The maximum number of remembered keys per table, in 16 MiB.
const SLOTS: usize = 1 << 20;
/// The maximum number of files that one reader reports.
const MAX_REPORTS: usize = 10;

/// The keys of the file that is being read.
#[derive(Default)]
struct File {
    name: String,
    position: u64,
    is_reported: bool,
    /// Hashes of keys and contents. A key may evict another, but only in a large file.
    slots: Vec<(u64, u64)>,
    used: usize,
}

impl File {
    /// Adds a record, and returns whether an earlier one has the same key but other content.
    fn conflicts(&mut self, key: u64, content: u64) -> bool {
        if self.used * 4 >= self.slots.len() && self.slots.len() < SLOTS {
            let larger = vec![(0, 0); (self.slots.len() * 4).max(64)];
            self.used = 0;
            for (key, content) in std::mem::replace(&mut self.slots, larger) {
                if key != 0 {
                    self.conflicts(key, content);
                }
            }
        }
        let mask = self.slots.len() - 1;
        let home = key as usize & mask;
        let mut near = (home..home + 16).map(|at| at & mask);
        let at = near.find(|at| [0, key].contains(&self.slots[*at].0)).unwrap_or(home);
        let (old_key, old_content) = std::mem::replace(&mut self.slots[at], (key, content));
        self.used += usize::from(old_key == 0);
        old_key == key && old_content != content
    }
}

/// Follows the batches of one shard in order.
#[derive(Default)]
pub struct Repeats {
    by_table: HashMap<String, File>,
    reports: usize,
}

impl Repeats {
    /// Returns an alert message for each file in which a guessed key first repeats.
    pub fn check(&mut self, output: &PipelineOutput) -> Vec<String> {
        let batches = output.guessed_keys.iter().map(|at| &output.entities[*at]);
        batches.filter_map(|batch| self.check_table(output, batch)).flatten().collect()
    }

    fn check_table(&mut self, output: &PipelineOutput, batch: &EntityBatch) -> Option<Vec<String>> {
        let locations = output.bronze.column_by_name("_location")?.as_string_opt::<i32>()?;
        let all = output.bronze.column_by_name("_offset")?.as_primitive_opt::<Int64Type>()?;
        let own = batch.rows.column_by_name("_address_offset")?.as_primitive_opt::<Int64Type>()?;
        let (file, mut found) = (self.by_table.entry(batch.table.clone()).or_default(), Vec::new());
        for (row, offset) in own.values().iter().enumerate() {
            let location = locations.value((offset - all.value(0)) as usize);
            let Some((name, position)) = split_location(location) else { continue };
            if name != file.name || position <= file.position {
                *file = File { name: name.to_owned(), ..File::default() };
            }
            file.position = position;
            // Different versions are updates of one row.
            let key = xxh3_64_with_seed(batch.keys.value(row), batch.versions.value(row) as u64);
            if !file.is_reported
                && self.reports < MAX_REPORTS
                && batch.operations[row] == RecordOperation::Upsert
                && file.conflicts(key, batch.content_hash[row] as u64)
            {
                file.is_reported = true;
                self.reports += 1;
                found.push(format!(
                    "the guessed key of {} repeats within a file at {location}, so only the last \
                     of those records is a row; to restore the others, pin the pack with `key: \
                     {{per_record: true, rekey: true}}` or with a unique key and `rekey: true`",
                    batch.table
                ));
            }
        }
        Some(found)
    }
}
