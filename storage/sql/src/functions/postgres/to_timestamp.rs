//! Corrects `to_timestamp`. DataFusion's reads an integer as a local time, saturates on overflow,
//! rejects the local times around a daylight saving transition, and can omit the time zone.

use std::sync::Arc;

use arrow::array::AsArray as _;
use arrow::datatypes::Float64Type;
use arrow_schema::{DataType, FieldRef, TimeUnit};
use datafusion::common::config::ConfigOptions;
use datafusion::error::Result as DfResult;
use datafusion::execution::FunctionRegistry;
use datafusion::logical_expr::{
    ColumnarValue, ReturnFieldArgs, ScalarFunctionArgs, ScalarUDF, ScalarUDFImpl, Signature,
};

use crate::functions::casts::{checked, convert, from_micros};
use crate::functions::time::clock::timestamp_out_of_range;
use crate::scalar::over_columns;

/// Replaces DataFusion's `to_timestamp`.
pub(super) fn register(registry: &mut dyn FunctionRegistry) -> DfResult<()> {
    let builtin = registry.udf("to_timestamp")?;
    registry.register_udf(Arc::new(Zoned(builtin).into())).map(drop)
}

#[derive(Debug, PartialEq, Eq, Hash)]
struct Zoned(Arc<ScalarUDF>);

impl ScalarUDFImpl for Zoned {
    fn name(&self) -> &str {
        self.0.name()
    }

    fn signature(&self) -> &Signature {
        self.0.signature()
    }

    fn return_type(&self, types: &[DataType]) -> DfResult<DataType> {
        self.0.return_type(types)
    }

    fn return_field_from_args(&self, args: ReturnFieldArgs<'_>) -> DfResult<FieldRef> {
        self.0.return_field_from_args(args)
    }

    fn with_updated_config(&self, config: &ConfigOptions) -> Option<ScalarUDF> {
        self.0.inner().with_updated_config(config).map(|updated| Self(Arc::new(updated)).into())
    }

    fn invoke_with_args(&self, args: ScalarFunctionArgs) -> DfResult<ColumnarValue> {
        let promised = args.return_field.data_type().clone();
        if let [value] = args.args.as_slice() {
            return over_columns(&args, |columns, _| {
                if !value.data_type().is_numeric() {
                    return convert(&columns[0], &promised);
                }
                let micros = |seconds: f64| match seconds.abs() < 1e12 {
                    true => Ok(seconds as i64 * 1_000_000 + (seconds.fract() * 1e6).round() as i64),
                    false => Err(timestamp_out_of_range()),
                };
                let seconds = checked(&columns[0], &DataType::Float64)?;
                from_micros(&seconds.as_primitive::<Float64Type>().try_unary(micros)?, &promised)
            });
        }
        let timestamps = self.0.inner().invoke_with_args(args)?;
        if timestamps.data_type() == promised {
            Ok(timestamps)
        } else {
            // The values are instants, which a direct cast would read as local times.
            let utc = DataType::Timestamp(TimeUnit::Nanosecond, Some("UTC".into()));
            timestamps.cast_to(&utc, None)?.cast_to(&promised, None)
        }
    }
}
