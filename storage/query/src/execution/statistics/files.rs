//! Combines the statistics of a table's files.

use arrow_schema::{Field, Schema};
use lakewright_catalog::SilverFile;

use super::{ColumnEstimate, Estimate};

/// The assumed size of a raw record.
const PAYLOAD_WIDTH: f64 = 1_024.0;

/// The estimate for all columns of a whole table. A scan attaches it to its first file.
#[derive(Clone, Debug)]
pub(crate) struct TableEstimate(pub Estimate);

impl TableEstimate {
    pub fn new(schema: &Schema, files: &[SilverFile], live_rows: usize) -> Self {
        let rows = live_rows.max(1) as f64;
        let columns = schema.fields().iter().map(|field| column(field, files, rows)).collect();
        Self(Estimate { rows, columns })
    }
}

fn column(field: &Field, files: &[SilverFile], source_rows: f64) -> ColumnEstimate {
    let mut rows = 0.0;
    let mut nulls = 0.0;
    let mut bytes = 0.0;
    let mut spans = 0.0;
    let mut most = 1.0_f64;
    let mut total = 0.0;
    let mut bounds: Option<(i64, i64)> = None;
    let span = |(low, high): (i64, i64)| high.abs_diff(low) as f64 + 1.0;
    for SilverFile { file, .. } in files {
        let Some(summary) = file.summary(field.name()) else { continue };
        rows += file.rows as f64;
        nulls += summary.nulls as f64;
        bytes += f64::from(summary.width) * file.rows.saturating_sub(summary.nulls) as f64;
        most = most.max(summary.distinct as f64);
        total += summary.distinct as f64;
        if let Some((low, high)) = summary.bounds_as(field.data_type()) {
            spans += span((low, high));
            bounds = Some(bounds.map_or((low, high), |(l, h)| (l.min(low), h.max(high))));
        }
    }
    let mut estimate = ColumnEstimate::unknown(field.data_type(), source_rows);
    if rows * 2.0 >= source_rows {
        // Files with overlapping ranges share more values the more these repeat within a file.
        let are_disjoint = bounds.is_some_and(|all| spans < 1.5 * span(all));
        let distinct = if are_disjoint { total } else { most + (total - most) * total / rows };
        estimate.distinct = Some(distinct.min(bounds.map_or(source_rows, span)).min(source_rows));
        estimate.null_fraction = nulls / rows;
        estimate.bounds = bounds;
        estimate.width = bytes / rows;
    }
    // Precompressed payloads are not sampled.
    if field.name().starts_with("payload") {
        estimate.width = estimate.width.max(PAYLOAD_WIDTH);
    }
    estimate
}
