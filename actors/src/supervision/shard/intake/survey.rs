//! Samples a file's records as its table reads them, for loads and for watched folders alike.

use std::fmt::Write as _;

use arrow::compute::cast;
use arrow::util::display::{ArrayFormatter, FormatOptions};
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Int64Type, TimestampMicrosecondType};
use arrow_array::{ArrayRef, RecordBatch};
use arrow_schema::{DataType, TimeUnit};
use chrono::NaiveDate;
use lakewright_connector::RawBatch;
use lakewright_connector::delivery::{Policy, Survey};
use lakewright_connector::records_path::as_written;
use lakewright_proto::{Error, ShardId};
use lakewright_storage::pack::{FieldDef, FieldType};

use crate::packs::infer::keys::naming::{dates_export, dates_record, is_period};
use crate::pipeline::Pipeline;

/// Returns the values of a column as microseconds, if they date their records.
fn times(name: &str, kind: FieldType, values: &ArrayRef) -> Option<Vec<i64>> {
    if !dates_record(name) {
        return None;
    }
    let month = |text: &str| {
        let first = NaiveDate::parse_from_str(&format!("{text}-01"), "%Y-%m-%d").ok()?;
        Some(first.and_hms_opt(0, 0, 0)?.and_utc().timestamp_micros())
    };
    match values.data_type() {
        DataType::Date32 | DataType::Timestamp(..) => {
            let times = cast(values, &DataType::Timestamp(TimeUnit::Microsecond, None)).ok()?;
            Some(times.as_primitive::<TimestampMicrosecondType>().iter().flatten().collect())
        }
        _ if kind == FieldType::Text && is_period(name) => {
            Some(values.as_string_opt::<i32>()?.iter().flatten().filter_map(month).collect())
        }
        _ => None,
    }
}

/// Returns the values of a column of years as microseconds, if it has several. A single year may
/// be that of a month.
fn years(name: &str, values: &ArrayRef) -> Option<Vec<i64>> {
    let is_year = is_period(name) && name.ends_with("year");
    let years = values.as_primitive_opt::<Int64Type>().filter(|_| is_year)?;
    let first = years.iter().flatten().min()?;
    let last = years.iter().flatten().max()?;
    let start = |year: i64| {
        let day = NaiveDate::from_yo_opt(i32::try_from(year).ok()?, 1)?;
        Some(day.and_hms_opt(0, 0, 0)?.and_utc().timestamp_micros())
    };
    (last.abs_diff(first) > 1).then(|| years.iter().flatten().filter_map(start).collect())
}

fn is_export_time(def: &FieldDef) -> bool {
    matches!(def.kind, FieldType::Date | FieldType::Timestamp | FieldType::LocalTimestamp)
        && dates_export(&def.name)
}

/// Returns whether [`times`] or [`years`] may read a column.
fn may_date(def: &FieldDef) -> bool {
    def.kind.arrow(0).is_temporal() && dates_record(&def.name) || is_period(&def.name)
}

/// Returns the values of each row as one text, without the time of its export.
fn unstamped<'a>(rows: &RecordBatch, columns: impl Iterator<Item = &'a FieldDef>) -> Vec<String> {
    let options = FormatOptions::default();
    let mut texts = vec![String::new(); rows.num_rows()];
    let kept = columns.filter(|def| !is_export_time(def));
    for values in kept.filter_map(|def| rows.column_by_name(&def.name)) {
        let Ok(formatter) = ArrayFormatter::try_new(values, &options) else { continue };
        for (row, text) in texts.iter_mut().enumerate() {
            // A value that cannot be shown is left out of the comparison.
            write!(text, "{}\0", formatter.value(row)).ok();
        }
    }
    texts
}

/// Adds the next batch of a file to its survey. Call this on the blocking pool.
pub fn examine(
    pipeline: &Pipeline,
    policy: &Policy,
    batch: &RawBatch,
    survey: &mut Survey,
) -> Result<(), Error> {
    if survey.is_full() {
        return Ok(());
    }
    let is_first = survey.count() == 0;
    let written = || batch.payload.iter().flatten().map(as_written);
    let entity = pipeline.entities().next();
    // The time of an export makes each of its records differ from those of the one before.
    let is_stamped = entity.is_some_and(|entity| entity.fields().iter().any(is_export_time));
    if !is_stamped {
        survey.add_records(written());
    }
    let Some(entity) = entity else { return Ok(()) };
    // The pack of a table whose rows are identified by position names a key too.
    let is_keyed = policy.is_keyed && batch.key.is_none();
    if !is_stamped && !is_keyed && !entity.fields().iter().any(may_date) {
        return Ok(());
    }
    let output = pipeline.normalise(batch, ShardId(0), 0, 0)?;
    let Some(accepted) = output.entities.iter().find(|rows| rows.entity == entity.name()) else {
        return Ok(());
    };
    let rows = &accepted.rows;
    let texts = |name: &str| rows.column_by_name(name)?.as_string_opt::<i32>();
    let columns = || entity.fields().iter().filter(|def| !def.name.starts_with('_'));
    if is_stamped {
        let values = unstamped(rows, columns());
        // Rejected records count too.
        let rest = written().skip(values.len());
        survey.add_records(values.iter().map(String::as_bytes).chain(rest));
    }
    if let Some(keys) = texts("_source_key").filter(|_| is_keyed) {
        survey.add_keys(keys.iter().flatten());
        let described = columns().filter(|def| is_first && def.kind == FieldType::Text);
        for values in described.filter_map(|def| texts(&def.name)) {
            survey.add_texts(values.iter().flatten());
        }
    }
    let stored = || columns().filter_map(|def| Some((def, rows.column_by_name(&def.name)?)));
    let dates = stored().filter_map(|(def, all)| Some((def, times(&def.name, def.kind, all)?)));
    let coarser = stored().filter_map(|(def, all)| Some((def, years(&def.name, all)?)));
    for (def, values) in dates.chain(coarser) {
        if survey.add_times(&def.name, values.into_iter()) {
            break;
        }
    }
    Ok(())
}
