//! Finds the rows of a table that come from some of its records.

use lakewright_catalog::records::RecordSet;
use lakewright_proto::{Error, ShardId};

use crate::destination::Destination;
use crate::host::Lake;
use crate::internal;

/// The ranges of records in one query.
const QUERY_RANGES: usize = 32;

/// Returns SQL conditions, of which a row meets one if it comes from some records.
pub(super) fn address_tests(records: &RecordSet) -> Vec<String> {
    let mut tests = Vec::new();
    for (ShardId(shard), offsets) in records.shards() {
        tests.extend(offsets.ranges().map(|range| {
            format!(
                "_address_shard = {shard} AND _address_offset BETWEEN {} AND {}",
                range.start,
                range.end - 1
            )
        }));
    }
    tests
}

/// Counts the rows that come from some records.
pub(crate) async fn count_rows(
    lake: &Lake,
    to: &Destination,
    records: &RecordSet,
) -> Result<u64, Error> {
    let tests = address_tests(records);
    let mut count = 0;
    for tests in tests.chunks(QUERY_RANGES) {
        let query =
            format!("SELECT count(*) FROM silver.\"{}\" WHERE {}", to.name, tests.join(" OR "));
        count +=
            to.check(lake, &query).await?.concat().concat().parse::<u64>().map_err(internal)?;
    }
    Ok(count)
}
