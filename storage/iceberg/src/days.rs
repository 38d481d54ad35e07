//! Gives the rows of a mart their day, although a file that days share has the date of the first.
//!
//! A table of one day is partitioned by it. A reader takes a column from the partition only if the
//! file lacks its field ID, so that table publishes `as_of_date` under an ID that no file has.
//!
//! A snapshot must not list a file twice. A table of all days therefore has a copy of a shared file
//! for each later day.

use std::sync::Arc;

use iceberg::spec::{PartitionSpec, Schema, Transform};
use lakewright_catalog::SilverFile;
use lakewright_catalog::reads::lake::days::COLUMN;
use lakewright_storage::error::Result;
use lakewright_storage::table::schemas::ELEMENT_ID;

use crate::error::invalid;

/// The field ID of a partition's day. A list element adds its column's ID, which is never zero.
pub(crate) const PARTITION_DAY: i32 = ELEMENT_ID;

/// Returns the day for which a file is listed, if its rows contain another.
pub(crate) fn moved_day(file: &SilverFile) -> Option<u32> {
    let stored = file.stored_on()?;
    file.day().filter(|day| *day != stored)
}

/// Returns the day of files that all have the same, and the files as they are stored.
pub(crate) fn split_day(files: &[SilverFile]) -> (u32, Vec<SilverFile>) {
    let day = files.first().and_then(SilverFile::day).unwrap_or_default();
    let as_stored = |file: &SilverFile| match file.stored_on() {
        Some(stored) => file.clone().listed_on(stored),
        None => file.clone(),
    };
    (day, files.iter().map(as_stored).collect())
}

pub(crate) fn is_partitioned(schema: &Schema) -> bool {
    schema.field_by_id(PARTITION_DAY).is_some()
}

pub(crate) fn partition_spec(schema: &Schema) -> Result<PartitionSpec> {
    if !is_partitioned(schema) {
        return Ok(PartitionSpec::unpartition_spec());
    }
    PartitionSpec::builder(Arc::new(schema.clone()))
        .add_partition_field(COLUMN, COLUMN, Transform::Identity)
        .and_then(|builder| builder.build())
        .map_err(invalid)
}
