//! Computes with timestamps and intervals where the declared type would change the result.
//!
//! DataFusion combines a date and a `timestamptz` as nanoseconds without a zone. It holds the
//! difference of timestamps as a duration, so a sum would carry hours into days.

use std::collections::HashSet;
use std::mem::take;

use arrow_schema::DataType::{self, Date32, Duration, Interval, Time64, Timestamp};
use arrow_schema::TimeUnit::{self, Microsecond};
use datafusion::logical_expr::{Expr, cast};

use super::ResultTypes;
use super::types::{element, with_element};
use super::values::{Purpose, Value};
use crate::functions::spans::INTERVAL;

/// The conversions that a plan has needed.
#[derive(Default)]
pub(super) struct Times {
    /// Whether a value may no longer have its declared type.
    pub(super) has_changes: bool,
    /// The units of the durations that became intervals.
    units: HashSet<TimeUnit>,
}

/// Adds a cast, even to a constant, because the analyzer supplies the session's time zone.
fn hold(value: &mut Value, to: DataType) {
    value.expr = cast(take(&mut value.expr), to.clone());
    value.of.held = to;
}

impl Times {
    /// Converts the dates among timestamps, and the durations among intervals.
    pub(super) fn unify(&mut self, values: &mut [&mut Value], why: Purpose) {
        let times = values
            .iter()
            .map(|v| &v.of.held)
            .filter(|data_type| matches!(data_type, Timestamp(..)));
        let zone = times.map(|data_type| matches!(data_type, Timestamp(_, Some(_)))).max();
        let has_interval = values.iter().any(|value| value.of.held == INTERVAL);
        for value in values {
            match (&value.of.held, zone) {
                (Date32, Some(has_zone)) => {
                    hold(value, Timestamp(Microsecond, has_zone.then(|| "UTC".into())));
                    self.has_changes |= why != Purpose::Comparison;
                }
                (Duration(_), _) if has_interval && why != Purpose::Comparison => {
                    self.make_interval(value)
                }
                _ => {}
            }
        }
    }

    /// Prepares the operands of an arithmetic operator.
    pub(super) fn operands(&mut self, both: &mut [Value]) {
        if both.iter().all(|value| matches!(value.of.held, Duration(_))) {
            both.iter_mut().for_each(|value| self.make_interval(value));
        }
    }

    /// Prepares the arguments of a call.
    pub(super) fn arguments(&mut self, name: &str, call: &Expr, args: &mut [Value]) {
        let ("avg" | "sum" | "interval_over" | "interval_times", [first, ..]) = (name, args) else {
            return;
        };
        // Only durations support DISTINCT.
        let is_distinct = matches!(call, Expr::AggregateFunction(f) if f.params.distinct)
            || matches!(call, Expr::WindowFunction(f) if f.params.distinct);
        if !is_distinct || matches!(first.of.held, Time64(_)) {
            self.make_interval(first);
        }
    }

    /// Prepares the operand of a cast. Only a duration converts to a number, which counts its unit.
    pub(super) fn before_cast(&self, value: &mut Value, to: &DataType) {
        let unit = self.units.iter().next().filter(|_| self.units.len() == 1);
        if let Some(unit) = unit.filter(|_| value.of.held == INTERVAL && to.is_numeric()) {
            hold(value, Duration(*unit));
        }
    }

    fn make_interval(&mut self, value: &mut Value) {
        match value.of.held {
            Duration(unit) => _ = self.units.insert(unit),
            Time64(_) => {}
            _ => return,
        }
        self.has_changes = true;
        hold(value, INTERVAL);
    }
}

/// Converts a result to its declared type, as far as its reader can tell the difference.
pub(super) fn to_declared(value: &mut Value, declared: &DataType, to: ResultTypes) {
    let is_arrow = matches!(to, ResultTypes::Stored | ResultTypes::Arrow);
    let wanted = match (value.of.element(), element(declared)) {
        (Timestamp(own_unit, own_zone), Timestamp(unit, zone)) => {
            let unit = if is_arrow { unit } else { own_unit };
            if unit == own_unit && zone.is_some() == own_zone.is_some() {
                return;
            }
            Timestamp(*unit, zone.clone())
        }
        (Timestamp(..), Date32) => Date32,
        (Interval(_), Duration(unit)) if is_arrow => Duration(*unit),
        _ => return,
    };
    let data_type = with_element(&value.of.held, &wanted);
    hold(value, data_type);
}
