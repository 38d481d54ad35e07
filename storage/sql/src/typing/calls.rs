//! The argument and result types of scalar, aggregate and window functions.

use std::sync::Arc;

use arrow_schema::{DataType, Field, FieldRef};
use datafusion::common::DFSchema;
use datafusion::error::Result as DfResult;
use datafusion::functions::core::expr_fn::{get_field, r#struct};
use datafusion::functions_aggregate::count::count_udaf;
use datafusion::logical_expr::type_coercion::functions::fields_with_udf;
use datafusion::logical_expr::{Expr, Operator, WindowFunctionDefinition, when};

use super::expressions::{assemble, describe};
use super::operators::arithmetic;
use super::types::{Kind, Origin, Type, UNCONSTRAINED, decimal, element, retyped};
use super::values::{Purpose, Value};
use super::{Pass, math};
use crate::dialect::aggregates::aggregate;
use crate::functions::casts::bytes::OCTET_LENGTH;
use crate::functions::spans::LENGTH;
use crate::functions::total;
use crate::scalar::{ResultType, Scalar};

/// Returns whether an argument, or its elements, must have the common type of such arguments.
fn is_uniform(name: &str, at: usize, count: usize) -> bool {
    match name {
        "coalesce" | "greatest" | "least" | "make_array" | "nullif" | "nvl" | "is_among" => true,
        "gcd" | "lcm" => true,
        "lag" | "lead" | "array_resize" => at != 1,
        "nvl2" => at != 0,
        "width_bucket" => count == 2,
        _ => match name.strip_prefix("array_").unwrap_or_default() {
            "append" | "concat" | "except" | "has" | "has_all" | "has_any" => true,
            "intersect" | "prepend" | "union" => true,
            "position" | "positions" | "remove" | "remove_all" | "remove_n" => at < 2,
            "replace" | "replace_all" | "replace_n" => at < 3,
            _ => false,
        },
    }
}

/// Returns the type of a result. `first` is the common type of the arguments, or that of the first.
fn declared_kind(declared: ResultType, first: &Type, result: &Type) -> Kind {
    match declared {
        ResultType::Integer => Kind::Int4,
        ResultType::Numeric => Kind::Numeric,
        ResultType::Bpchar => Kind::Named("bpchar"),
        ResultType::OfArgument
            if first.kind != Kind::Unknown && first.element() == result.element() =>
        {
            first.kind
        }
        ResultType::OfArgument | ResultType::OfResult => result.kind,
    }
}

/// Does the same for a function that is not a [`Scalar`], such as one of DataFusion's.
fn result_kind(name: &str, first: &Type, result: &Type) -> Kind {
    let kind = first.kind;
    match name {
        "sum" if kind.is_number() => match kind {
            Kind::Int2 | Kind::Int4 => Kind::Int8,
            _ => kind.max(Kind::Decimal),
        },
        "avg" | "stddev" | "stddev_pop" | "var" | "var_pop"
            if kind.is_integer() || kind.is_numeric() =>
        {
            Kind::Numeric
        }
        "median" if kind.is_numeric() => Kind::Numeric,
        "factorial" => Kind::Decimal,
        "array_length" | "array_ndims" | "array_position" | "array_positions" | "array_upper"
        | "cardinality" | "json_length" | "ntile" | "regexp_instr" => Kind::Int4,
        "bit_length" | "character_length" | "strpos" => Kind::Int4,
        "tid_in" => Kind::Named("tid"),
        "uuid" | "uuid_in" => Kind::Named("uuid"),
        _ if selects(name) => declared_kind(ResultType::OfArgument, first, result),
        _ => result.kind,
    }
}

/// Returns whether a function returns values or elements of its arguments, or others of their type.
fn selects(name: &str) -> bool {
    matches!(name, "abs" | "flatten" | "max" | "min" | "plain" | "single_match")
        || matches!(name, "bit_and" | "bit_or" | "bit_xor" | "generate_series")
        || name.ends_with("_value")
        || name.starts_with("array_") && !matches!(name, "array_distance" | "array_to_string")
        || is_uniform(name, 2, 3)
}

/// Returns the types to which a function's signature converts these arguments.
fn coerced(call: &Expr, args: &[Value]) -> DfResult<Vec<FieldRef>> {
    let field = |arg: &Value| Arc::new(Field::new("", arg.of.held.clone(), true));
    let fields: Vec<FieldRef> = args.iter().map(field).collect();
    match call {
        Expr::ScalarFunction(call) => fields_with_udf(&fields, call.func.as_ref()),
        Expr::AggregateFunction(call) => fields_with_udf(&fields, call.func.as_ref()),
        Expr::WindowFunction(call) => match &call.fun {
            WindowFunctionDefinition::AggregateUDF(f) => fields_with_udf(&fields, f.as_ref()),
            WindowFunctionDefinition::WindowUDF(f) => fields_with_udf(&fields, f.as_ref()),
        },
        _ => Ok(fields),
    }
}

/// Replaces the decimals of unknown scale in a struct or array, which JSON would pad.
fn without_padding(data_type: &DataType) -> DataType {
    let inner = |field: &FieldRef| retyped(field, without_padding(field.data_type()));
    match data_type {
        DataType::Struct(fields) => DataType::Struct(fields.iter().map(inner).collect()),
        DataType::List(item) => DataType::List(inner(item)),
        _ if *data_type == UNCONSTRAINED => DataType::Float64,
        _ => data_type.clone(),
    }
}

/// Converts an argument that the function would accept but handle badly.
fn adapt(name: &str, arg: &mut Value) -> DfResult<()> {
    if matches!(name, "timezone" | "to_char") && arg.of.kind == Kind::Date {
        arg.of.kind = Kind::Timestamptz;
    }
    let is_instant =
        arg.of.kind == Kind::Timestamptz && matches!(name, "date_part" | "timezone" | "to_char");
    if is_instant || name.starts_with("concat") || name.contains("json") {
        arg.make_timestamp();
    }
    match name {
        "concat" | "concat_ws" | "array_to_string" | "string_agg" => arg.trim(),
        "to_char" if arg.of.is_wide() => arg.hold_as(&decimal(38, arg.of.scale().min(18), false)),
        "to_char" if arg.of.kind != Kind::Numeric => Ok(()),
        "to_char" | "div" if arg.of.held.is_floating() => arg.approximate(&decimal(20, 18, false)),
        // The mean of two values needs one more place.
        "median" if arg.of.held.is_decimal() => {
            arg.convert(decimal(arg.whole(), arg.of.scale() + 1, true))
        }
        // DataFusion's sum of 256-bit decimals wraps around, so the values must leave room for it.
        "sum" if matches!(arg.of.held, DataType::Decimal256(67.., _)) => {
            arg.convert(decimal(66 - arg.of.scale(), arg.of.scale(), true))
        }
        "sum" if arg.of.held.is_unsigned_integer() => arg.convert(DataType::Int64),
        "pg_typeof" if arg.of.kind.is_numeric() => arg.make_decimal(),
        "pg_typeof" => arg.convert(arg.of.shown()),
        "arrow_cast" | "arrow_try_cast" if arg.expr.as_literal().is_some() => arg.make_float(),
        "array_element" | "array_slice" if arg.of.held.is_decimal() => arg.convert(DataType::Int64),
        "approx_distinct" if arg.of.held.is_decimal() => arg.hold_as(&DataType::Utf8),
        "array_distance" | "array_normalize" | "cosine_distance" | "inner_product" | "log"
        | "power" | "nanvl" | "atan2" | "to_unixtime" | "whole_seconds" => arg.make_float(),
        _ if name.starts_with("approx_") || name.starts_with("to_timestamp") => arg.make_float(),
        _ if name.contains("json") => arg.convert(without_padding(&arg.of.held)),
        _ => Ok(()),
    }
}

/// Removes the calls that only keep names distinct, so that equal window calls are recognized.
fn unwrap_coalesce(expr: &mut Expr) {
    if let Expr::ScalarFunction(call) = expr
        && call.name() == "coalesce"
        && call.args.len() == 1
    {
        *expr = call.args.swap_remove(0);
        unwrap_coalesce(expr);
    }
}

impl Pass {
    /// Types a call. `operands` has its arguments, followed by its filter and keys.
    pub(super) fn call(
        &mut self,
        call: Expr,
        mut operands: Vec<Value>,
        schema: &DFSchema,
    ) -> DfResult<Value> {
        if matches!(call, Expr::WindowFunction(_)) {
            operands.iter_mut().for_each(|operand| unwrap_coalesce(&mut operand.expr));
        }
        let (name, count) = describe(&call).unwrap_or_default();
        let is_volatile = name == "avg" && operands.iter().any(|value| value.expr.is_volatile());
        let name = &*name.to_owned();
        let args = &mut operands[..count];
        self.choose_form(name, args);
        if args.iter().all(|arg| arg.of.is_scalar_number()) {
            if let Some(result) = math::call(name, args)? {
                return Ok(result);
            }
            let is_exact = |v: &Value| !v.of.kind.is_float() && !v.of.held.is_floating();
            match (name, &mut *args) {
                // The sum and the count would see different values.
                ("avg", [value]) if is_volatile => value.make_float()?,
                ("avg", [value]) if is_exact(value) => return average(call, operands, schema),
                _ => {}
            }
        }
        if let ("arrow_cast" | "arrow_try_cast", [value, to]) = (name, &mut *args) {
            let to = to.as_text().and_then(|name| name.parse::<DataType>().ok());
            if value.of.origin != Origin::Table && to.is_some_and(|to| to.is_string()) {
                value.trim()?;
            }
        }
        if let ("min" | "max", Expr::WindowFunction(_), [span]) = (name, &call, &mut *args)
            && let interval_type @ DataType::Interval(_) = span.of.held.clone()
        {
            // Arrow compares the months first, so 40 days would be less than a month.
            let interval = span.expr.clone();
            let pair = r#struct(vec![LENGTH.call(vec![interval.clone()]), interval.clone()]);
            span.expr = when(interval.is_not_null(), pair).end()?;
            let extreme = get_field(assemble(call, operands, schema)?.expr, "c1");
            return Ok(Value::new(extreme, Kind::Other, interval_type));
        }
        if name == "character_length" && args.iter().any(|arg| arg.of.held.is_binary()) {
            return assemble(OCTET_LENGTH.udf().call(vec![Expr::default()]), operands, schema);
        }
        self.times.arguments(name, &call, args);
        let uniform = args.iter_mut().enumerate().filter(|(at, _)| is_uniform(name, *at, count));
        let mut first = self.unify(uniform.map(|(_, arg)| arg).collect(), Purpose::Arguments)?;
        args.iter_mut().try_for_each(|arg| adapt(name, arg))?;
        self.follow_signature(&call, args)?;
        if first.kind == Kind::Unknown {
            first = args.first().map(|arg| arg.of.clone()).unwrap_or_default();
        }
        let field = args.first().and_then(Value::as_text).unwrap_or_default().to_owned();
        let time = args.get(1).map(|time| time.of.kind);
        let declared = match &call {
            Expr::ScalarFunction(call) => Scalar::of(&call.func).map(|function| function.sql_type),
            _ => None,
        };
        let mut result = assemble(call, operands, schema)?;
        result.of.kind = match (name, time) {
            // `extract` becomes `date_part` with the field in upper case.
            ("date_part", _) if field.contains(char::is_lowercase) => Kind::Float8,
            ("date_part", _) if result.of.held.is_integer() => Kind::Decimal,
            ("date_part", _) if field == "JULIAN" => Kind::Numeric,
            ("date_part", _) => {
                let is_day = time == Some(Kind::Date);
                let places = if field.starts_with("MILLI") { 3 } else { 6 };
                result.convert(decimal(17, if is_day { 0 } else { places }, false))?;
                Kind::Decimal
            }
            ("date_trunc", Some(Kind::Date)) => Kind::Timestamptz,
            _ => match declared {
                Some(declared) => declared_kind(declared, &first, &result.of),
                None => result_kind(name, &first, &result.of),
            },
        };
        // Unlike a rank, such a value can exceed `bigint`, as a stored one can.
        if name.starts_with("arrow_") && result.of.kind == Kind::Rank {
            result.of.origin = Origin::Table;
        }
        Ok(result)
    }

    /// Types the parameters among the arguments, and makes the conversions that Arrow gets wrong.
    fn follow_signature(&mut self, call: &Expr, args: &mut [Value]) -> DfResult<()> {
        let matters = |arg: &Value| {
            let element_type = arg.of.element();
            element_type.is_decimal()
                || element_type.is_floating()
                || matches!(arg.expr, Expr::Placeholder(_))
        };
        if !args.iter().any(matters) {
            return Ok(());
        }
        let Ok(fields) = coerced(call, args) else {
            return args.iter_mut().try_for_each(Value::make_float);
        };
        for (arg, field) in args.iter_mut().zip(fields) {
            let wanted = element(field.data_type());
            if wanted.is_numeric() || *wanted == DataType::Boolean {
                self.infer(arg, &Type::of(field.data_type().clone()));
            }
            if wanted.is_floating() {
                arg.make_float()?;
            } else if wanted.is_decimal() && arg.of.element().is_floating() {
                arg.hold_as(wanted)?;
            } else if wanted.is_string() {
                arg.trim()?;
            }
        }
        Ok(())
    }
}

/// Expresses an exact `avg` as a quotient, which then has PostgreSQL's digits.
fn average(call: Expr, operands: Vec<Value>, schema: &DFSchema) -> DfResult<Value> {
    let mut summed = operands.clone();
    summed[0].make_decimal()?;
    adapt("sum", &mut summed[0])?;
    let part = |function, operands| -> DfResult<Value> {
        let mut call = call.clone();
        if let Some((called, _)) = aggregate(&mut call) {
            *called = function;
        }
        assemble(call, operands, schema)
    };
    let sum = part(Arc::new(total::sum()), summed)?;
    arithmetic(sum, Operator::Divide, part(count_udaf(), operands)?)
}
