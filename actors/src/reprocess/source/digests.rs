//! Counts and checksums the rows of a source and of Silver by key range. An external sort of the
//! rows' digests then classifies the differences in bounded memory. All calls can block.

use std::fmt::Display;
use std::path::Path;
use std::sync::Arc;

use arrow_array::cast::AsArray as _;
use arrow_array::types::Int64Type;
use arrow_array::{ArrayRef, RecordBatch};
use arrow_schema::SchemaRef;
use lakewright_catalog::records::Recopy;
use lakewright_proto::RecordOperation;
use lakewright_storage::pack::{Entity, FieldSource};
use lakewright_storage::silver::conform;

use super::losses::Losses;
use crate::error::WorkError;
use crate::pipeline::PipelineOutput;
use crate::pipeline::values::content_hash;
use crate::supervision::shard::Sorter;

/// The origin of a digest, in its two lowest bits.
const SOURCE: usize = 0;
const SILVER: usize = 1;
/// Marks a key that is not compared.
const SKIPPED: usize = 2;

/// The differences between a source table and a Silver table.
#[derive(Clone, Debug, Default)]
pub struct Comparison {
    /// The Silver table.
    pub table: String,
    /// The source rows that the pack accepts.
    pub source_rows: u64,
    /// The Silver rows from this stream.
    pub silver_rows: u64,
    /// The source rows that the pack rejects, which are not compared.
    pub rejected: u64,
    /// Rows that only the source has.
    pub missing: u64,
    /// Rows whose values differ.
    pub changed: u64,
    /// Rows that only Silver has.
    pub surplus: u64,
    /// The key ranges of those rows, in ascending order.
    pub ranges: Vec<u16>,
    /// The values that the pack does not keep, which no copy repairs.
    pub losses: Losses,
}

/// The digests of both sides of one table.
pub(super) struct Digests {
    entity: Entity,
    /// The shard, the key and the compared columns.
    schema: SchemaRef,
    /// The shards whose rows are compared.
    shards: Vec<i64>,
    /// The count and checksum of each range, on each side.
    ranges: Vec<[(u64, u128); 2]>,
    rows: Sorter,
    comparison: Comparison,
}

fn failed(e: impl Display) -> WorkError {
    WorkError::restart(format!("cannot compute the checksums of its rows: {e}"))
}

impl Digests {
    pub fn new(entity: &Entity, shards: Vec<i64>, spill_dir: &Path) -> Result<Self, WorkError> {
        let all = entity.silver_schema();
        let read = entity.fields().iter().filter(|def| matches!(def.source, FieldSource::Path(..)));
        let names =
            ["_address_shard", "_source_key"].into_iter().chain(read.map(|def| def.name.as_str()));
        let places = names.map(|name| all.index_of(name)).collect::<Result<Vec<_>, _>>();
        Ok(Self {
            entity: entity.clone(),
            schema: Arc::new(places.and_then(|places| all.project(&places)).map_err(failed)?),
            shards,
            ranges: vec![[(0, 0); 2]; Recopy::RANGES],
            rows: Sorter::new(spill_dir),
            comparison: Comparison { table: entity.table().to_owned(), ..Comparison::default() },
        })
    }

    pub fn table(&self) -> &str {
        &self.comparison.table
    }

    /// Returns the columns to read from Silver.
    pub fn schema(&self) -> SchemaRef {
        Arc::clone(&self.schema)
    }

    pub fn add_source(&mut self, output: &PipelineOutput) -> Result<(), WorkError> {
        if let Some(batch) = output.entities.iter().find(|batch| batch.entity == self.entity.name())
        {
            self.comparison.losses.add_rows(&batch.rows);
            self.comparison.rejected += batch.counts.rejected;
            self.add(SOURCE, &batch.rows, |row| batch.operations[row] == RecordOperation::Upsert)?;
        }
        self.comparison.losses.add_rejected(&self.entity, &output.dead_letters);
        self.skip(&output.dead_letters)
    }

    pub fn add_silver(&mut self, rows: &RecordBatch) -> Result<(), WorkError> {
        self.add(SILVER, rows, |_| true)
    }

    /// Leaves out the keys that changed during the comparison.
    pub fn add_recent(&mut self, output: &PipelineOutput) -> Result<(), WorkError> {
        self.skip(&output.quality)
    }

    /// Leaves out the keys of quality results or dead letters.
    fn skip(&mut self, results: &RecordBatch) -> Result<(), WorkError> {
        let entities = results["entity"].as_string::<i32>();
        for (entity, key) in entities.iter().zip(results["source_key"].as_string::<i32>()) {
            if let Some(key) = key.filter(|_| entity == Some(self.entity.name())) {
                self.push(Recopy::hash(key), 0, SKIPPED)?;
            }
        }
        Ok(())
    }

    fn add(
        &mut self,
        side: usize,
        rows: &RecordBatch,
        is_live: impl Fn(usize) -> bool,
    ) -> Result<(), WorkError> {
        let rows = conform(rows, &self.schema)?;
        let shards = rows.column(0).as_primitive::<Int64Type>();
        let keys = rows.column(1).as_string::<i32>();
        let hashed: Vec<&ArrayRef> = rows.columns()[1..].iter().collect();
        let hashes = content_hash::rows(&hashed, rows.num_rows()).map_err(failed)?;
        for (row, content) in hashes.into_iter().enumerate() {
            if is_live(row) && self.shards.contains(&shards.value(row)) {
                let key = Recopy::hash(keys.value(row));
                let (count, sum) = &mut self.ranges[usize::from(Recopy::range(key))][side];
                *count += 1;
                *sum = sum.wrapping_add(content);
                self.push(key, content as u64, side)?;
            }
        }
        Ok(())
    }

    fn push(&mut self, key: u64, content: u64, side: usize) -> Result<(), WorkError> {
        self.rows
            .push((u128::from(key) << 64) | u128::from(content << 2) | side as u128)
            .map_err(failed)
    }

    pub fn compare(self) -> Result<Comparison, WorkError> {
        let Self { ranges, rows, mut comparison, .. } = self;
        let total = |side: usize| ranges.iter().map(|range| range[side].0).sum::<u64>();
        comparison.source_rows = total(SOURCE);
        comparison.silver_rows = total(SILVER);
        if ranges.iter().all(|[source, silver]| source == silver) {
            return Ok(comparison);
        }
        let mut sorted = rows.sorted().map_err(failed)?;
        let mut next = sorted.pop().map_err(failed)?;
        while let Some(key) = next.map(|digest| digest >> 64) {
            let mut sides = [(0_u64, 0_u64); 3];
            while let Some(digest) = next.filter(|digest| digest >> 64 == key) {
                let (count, sum) = &mut sides[digest as usize & 3];
                *count += 1;
                *sum = sum.wrapping_add(digest as u64 >> 2);
                next = sorted.pop().map_err(failed)?;
            }
            let [source, silver, skipped] = sides;
            if skipped.0 > 0 || source == silver {
                continue;
            }
            comparison.missing += source.0.saturating_sub(silver.0);
            comparison.surplus += silver.0.saturating_sub(source.0);
            comparison.changed += u64::from(source.0 == silver.0);
            let range = Recopy::range(key as u64);
            if comparison.ranges.last() != Some(&range) {
                comparison.ranges.push(range);
            }
        }
        Ok(comparison)
    }
}
