//! Derives conditions from a set of keys that statistics and indexes understand. They exclude no
//! row of those keys.

use std::sync::Arc;

use arrow::compute::cast;
use arrow_array::Array as _;
use arrow_schema::{DataType, TimeUnit};
use datafusion::common::ScalarValue;
use datafusion::datasource::source_as_provider;
use datafusion::error::Result as DfResult;
use datafusion::logical_expr::{
    ColumnarValue, Expr, ExprSchemable as _, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl,
    Signature, TableScan, lit,
};
use lakewright_proto::sql_type::SqlType;
use lakewright_proto::time::DAY_US;
use lakewright_sql::declared;

use super::columns::{are_interchangeable, is_text, is_time, truncated};
use super::key_set::{HAS_KEY, HasKey, KeySet};
use super::reads::snapshot_of;
use crate::execution::table::columns::lookup::Lookup;

/// Maximum values of an IN list that no index serves. Its planning time grows with its length.
const MAX_LISTED: usize = 64;

/// Returns up to how many values an index of a scanned column is faster than a scan.
fn indexed_values(scan: &TableScan, column: &str) -> Option<usize> {
    let provider = source_as_provider(&scan.source).ok()?;
    let position = provider.schema().index_of(column).ok()?;
    Lookup::paying_values(&snapshot_of(provider.as_ref())?.estimate().0, position)
}

/// Returns a call of a [`Hint`] for each column of a scan that a part of the key is computed from.
pub(super) fn hints(scan: &TableScan, key: &[Expr], set: &Arc<KeySet>) -> DfResult<Vec<Expr>> {
    let mut hints = Vec::new();
    for (at, part) in key.iter().enumerate() {
        let Some(column) = truncated(part) else { continue };
        let Some(name) = column.try_as_col().map(|column| &column.name) else { continue };
        let hint = Hint {
            test: HasKey::new(set.project(&[at])?),
            column: name.clone(),
            of: column.get_type(scan.projected_schema.as_ref())?,
            max_listed: indexed_values(scan, name).unwrap_or(0).max(MAX_LISTED) as u64,
            is_truncated: column != part,
            is_plain: scan.source.get_column_default(name).is_none()
                || declared::of_scan(scan, name) == Some(SqlType::Uuid),
        };
        hints.push(ScalarUDF::from(hint).call(vec![column.clone()]));
    }
    Ok(hints)
}

/// Stands for the conditions on a column until the plan is optimized, because their constants differ
/// in each refresh.
#[derive(Debug, PartialEq, Eq, Hash)]
pub(super) struct Hint {
    /// The test of one part of the key.
    test: HasKey,
    column: String,
    of: DataType,
    max_listed: u64,
    /// Whether that part is the column rounded down to a unit of time.
    is_truncated: bool,
    /// False if the column's declared type changes the meaning of a constant.
    is_plain: bool,
}

impl Hint {
    /// Returns the conditions. There are none if the argument is no longer the stored column.
    pub fn conditions(&self, args: &[Expr]) -> DfResult<Vec<Expr>> {
        let values = &self.test.keys;
        if values.count() == 0 {
            return Ok(vec![lit(false)]);
        }
        let of = &self.of;
        let mut hints = Vec::new();
        let is_stored =
            |arg: &&Expr| arg.try_as_col().is_some_and(|column| column.name == self.column);
        let Some(column) = args.first().filter(is_stored) else { return Ok(hints) };
        let Some([low, high]) = values.range()? else { return Ok(hints) };
        if self.is_truncated {
            hints.extend(day_before(&low, of).map(|low| column.clone().gt_eq(lit(low))));
            return Ok(hints);
        }
        let is_ordered = of.is_integer() || is_time(of);
        let is_comparable = is_ordered || is_text(of) && self.is_plain;
        if !are_interchangeable(of, &low.data_type()) || !is_comparable {
            return Ok(hints);
        }
        if let (true, Ok(low), Ok(high)) = (is_ordered, low.cast_to(of), high.cast_to(of)) {
            hints.extend([column.clone().gt_eq(lit(low)), column.clone().lt_eq(lit(high))]);
        }
        if values.count() <= self.max_listed && !is_time(of) {
            // A value that the column's type cannot hold becomes null, and is in no row.
            let all = cast(&values.columns()?[0], of)?;
            let rows = (0..all.len()).filter(|row| all.is_valid(*row));
            let list = rows.map(|row| ScalarValue::try_from_array(&all, row).map(lit));
            let list = list.collect::<DfResult<Vec<_>>>()?;
            hints.extend((!list.is_empty()).then(|| column.clone().in_list(list, false)));
        }
        Ok(hints)
    }
}

impl ScalarUDFImpl for Hint {
    fn name(&self) -> &'static str {
        HAS_KEY
    }

    fn signature(&self) -> &Signature {
        self.test.signature()
    }

    fn return_type(&self, _: &[DataType]) -> DfResult<DataType> {
        Ok(DataType::Boolean)
    }

    fn invoke_with_args(&self, _: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        Ok(ColumnarValue::Scalar(ScalarValue::Boolean(Some(true))))
    }
}

/// Returns a time in another type. The margin covers time zones and casts that round up.
fn day_before(time: &ScalarValue, to: &DataType) -> Option<ScalarValue> {
    let micros = match time {
        ScalarValue::Date32(days) => i64::from((*days)?).checked_mul(DAY_US)?,
        ScalarValue::TimestampMicrosecond(micros, _) => (*micros)?,
        _ => return None,
    };
    let micros = micros.checked_sub(DAY_US)?;
    match to {
        DataType::Date32 => {
            Some(ScalarValue::Date32(Some(micros.div_euclid(DAY_US).try_into().ok()?)))
        }
        DataType::Timestamp(TimeUnit::Microsecond, zone) => {
            Some(ScalarValue::TimestampMicrosecond(Some(micros), zone.clone()))
        }
        _ => None,
    }
}
