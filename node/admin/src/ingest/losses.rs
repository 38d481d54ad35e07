//! Finds the values of a bulk ingestion that Silver cannot store.

use std::collections::BTreeSet;

use arrow::compute::cast;
use arrow_array::cast::AsArray as _;
use arrow_array::types::{Float64Type, Int64Type, IntervalMonthDayNanoType};
use arrow_array::{make_array, Array as _, ArrayRef, RecordBatch};
use arrow_schema::TimeUnit::Nanosecond;
use arrow_schema::{ArrowError, DataType, IntervalUnit};
use lakewright_catalog::records::Alert;
use lakewright_proto::TenantId;

/// The names of the affected columns.
#[derive(Default)]
pub(super) struct Losses {
    non_finite: BTreeSet<String>,
    nanoseconds: BTreeSet<String>,
}

impl Losses {
    pub fn observe(&mut self, batch: &RecordBatch) -> Result<(), ArrowError> {
        let mut columns = batch.schema_ref().fields().iter().zip(batch.columns());
        columns.try_for_each(|(field, values)| self.observe_column(field.name(), values))
    }

    fn observe_column(&mut self, name: &str, values: &ArrayRef) -> Result<(), ArrowError> {
        let (names, is_affected) = match values.data_type() {
            DataType::Float16 | DataType::Float32 | DataType::Float64 => {
                let floats = cast(values, &DataType::Float64)?;
                let mut floats = floats.as_primitive::<Float64Type>().iter().flatten();
                (&mut self.non_finite, floats.any(|n| !n.is_finite()))
            }
            DataType::Timestamp(Nanosecond, _)
            | DataType::Time64(Nanosecond)
            | DataType::Duration(Nanosecond) => {
                let counts = cast(values, &DataType::Int64)?;
                let mut counts = counts.as_primitive::<Int64Type>().iter().flatten();
                (&mut self.nanoseconds, counts.any(|n| n % 1_000 != 0))
            }
            DataType::Interval(IntervalUnit::MonthDayNano) => {
                let mut spans = values.as_primitive::<IntervalMonthDayNanoType>().iter().flatten();
                (&mut self.nanoseconds, spans.any(|span| span.nanoseconds % 1_000 != 0))
            }
            _ => {
                for child in values.to_data().child_data() {
                    self.observe_column(name, &make_array(child.clone()))?;
                }
                return Ok(());
            }
        };
        if is_affected {
            names.insert(name.to_owned());
        }
        Ok(())
    }

    pub fn alerts(self, tenant: TenantId, table: &str) -> Vec<Alert> {
        let list = |names: BTreeSet<String>| Vec::from_iter(names).join(", ");
        let mut alerts = Vec::new();
        if !self.non_finite.is_empty() {
            let text = format!(
                "a bulk ingestion stored NaN or infinite values as null in {}",
                list(self.non_finite)
            );
            alerts.push(Alert::new(tenant, "non_finite_numbers", table, text));
        }
        if !self.nanoseconds.is_empty() {
            let text = format!(
                "a bulk ingestion sent nanoseconds in {}, but timestamp, time and interval columns \
                 store microseconds; send integers to keep them",
                list(self.nanoseconds)
            );
            alerts.push(Alert::new(tenant, "nanoseconds_truncated", table, text));
        }
        alerts
    }
}
