//! The stored rows that a trace finds, and the count of those that it does not list.

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashSet};

use arrow::compute::cast;
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Float64Type, Int64Type};
use arrow_array::{Array as _, RecordBatch};
use arrow_schema::DataType;
use datafusion::logical_expr::LogicalPlan;
use lakewright_proto::{Layer, RecordAddress, ShardId};

use crate::planning::catalog::table_of;

/// A stored row that contributes to a result.
#[derive(Clone, Debug)]
pub struct Traced {
    /// The qualified name of its table.
    pub table: String,
    /// Its source key.
    pub key: String,
    /// The scope of the key.
    pub scope: String,
    /// The source record.
    pub address: RecordAddress,
    /// The marts between the result and the row, starting at the result.
    pub through: Vec<String>,
    /// The row, with the columns that the query uses.
    pub row: RecordBatch,
}

/// The result of a trace.
#[derive(Debug)]
pub struct TracedRows {
    /// The rows within the limit.
    pub rows: Vec<Traced>,
    /// The number of other rows.
    pub others: usize,
    /// Whether `others` is exact. Otherwise it is a lower bound.
    pub is_exact: bool,
    /// The reasons why rows may be missing.
    pub notices: Vec<String>,
}

#[derive(Default)]
pub(crate) struct Collected {
    pub(crate) rows: Vec<Traced>,
    /// Whether some rows were neither followed nor counted.
    pub(super) has_gaps: bool,
    /// The most rows that a truncated search of one Silver table has matched.
    pub(crate) matched: usize,
    /// The notices about truncated searches, which an exact count replaces.
    pub(super) cuts: BTreeSet<String>,
    scans: usize,
    seen: HashSet<(String, String, RecordAddress)>,
}

/// Returns whether each row of a plan is a different row of one Silver table.
pub(super) fn is_silver_rows(mut plan: &LogicalPlan) -> bool {
    loop {
        plan = match plan {
            LogicalPlan::Filter(node) => node.input.as_ref(),
            LogicalPlan::Projection(node) => node.input.as_ref(),
            LogicalPlan::Sort(node) => node.input.as_ref(),
            LogicalPlan::SubqueryAlias(node) => node.input.as_ref(),
            LogicalPlan::TableScan(scan) => {
                return matches!(table_of(scan), Some((Layer::Silver, _)));
            }
            _ => return false,
        };
    }
}

/// Returns the sum of the absolute values in the numeric columns of a row that are `amounts`.
fn size(row: &RecordBatch, amounts: &HashSet<String>) -> f64 {
    let mut total = 0.0;
    for (field, column) in row.schema_ref().fields().iter().zip(row.columns()) {
        if field.data_type().is_numeric() && amounts.contains(field.name()) {
            let Ok(values) = cast(column, &DataType::Float64) else { continue };
            total += values.as_primitive::<Float64Type>().iter().flatten().sum::<f64>().abs();
        }
    }
    total
}

impl Collected {
    /// Records the rows that have a source record. System tables name the columns without `_`.
    pub(crate) fn collect(&mut self, through: &[String], table: &str, rows: &RecordBatch) {
        self.scans += 1;
        let column =
            |name: &str| rows.column_by_name(name).or_else(|| rows.column_by_name(&name[1..]));
        for row in 0..rows.num_rows() {
            let value = |name: &str| column(name).filter(|values| values.is_valid(row));
            let text =
                |name: &str| Some(value(name)?.as_string_opt::<i32>()?.value(row).to_owned());
            let number = |name: &str| {
                u64::try_from(value(name)?.as_primitive_opt::<Int64Type>()?.value(row)).ok()
            };
            let Some((shard, offset)) = number("_address_shard").zip(number("_address_offset"))
            else {
                continue;
            };
            let address = RecordAddress { shard: ShardId(shard), offset };
            let key = text("_source_key").unwrap_or_default();
            if self.seen.insert((table.to_owned(), key.clone(), address)) {
                self.rows.push(Traced {
                    table: table.to_owned(),
                    key,
                    scope: text("_key_scope").unwrap_or_default(),
                    address,
                    through: through.to_vec(),
                    row: rows.slice(row, 1),
                });
            }
        }
    }

    /// Puts the largest rows first, because each input of a join or union arrives separately.
    pub(crate) fn rank(&mut self, amounts: &HashSet<String>) {
        // Floats that are not negative have the order of their bits.
        self.rows.sort_by_cached_key(|traced| Reverse(size(&traced.row, amounts).to_bits()));
    }

    /// Keeps the first `limit` rows and counts the others.
    pub(crate) fn finish(mut self, limit: usize, mut notices: BTreeSet<String>) -> TracedRows {
        // With several scans, the rows that a search left out may be among those found elsewhere.
        let is_exact = !self.has_gaps && (self.matched == 0 || self.scans == 1);
        if !is_exact {
            notices.append(&mut self.cuts);
        }
        let total = self.rows.len().max(self.matched);
        self.rows.truncate(limit);
        let others = total - self.rows.len();
        let notices = notices.into_iter().collect();
        TracedRows { rows: self.rows, others, is_exact, notices }
    }
}
