//! Conversion of results and parameters to and from PostgreSQL's formats.

pub(crate) mod columns;
pub(crate) mod encode;
mod numeric;
pub(crate) mod parameters;

/// Days from 1970 to 2000, where binary dates start.
const EPOCH_DAYS: i32 = 10_957;
const DAY_MICROS: i64 = 86_400_000_000;
const EPOCH_MICROS: i64 = EPOCH_DAYS as i64 * DAY_MICROS;
