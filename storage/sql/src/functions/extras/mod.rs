//! PostgreSQL's string, pattern, numeric and ordered-set functions that DataFusion lacks.

pub(super) mod alternatives;
mod forms;
mod like;
mod numbers;
mod parse_time;
mod strings;
mod to_number;

pub use forms::array_elements;
pub(super) use forms::rewrite;
pub(super) use strings::SUBSTITUTE;

use crate::scalar::Scalar;

/// Returns the functions.
pub(super) fn functions() -> impl Iterator<Item = Scalar> {
    like::FUNCTIONS
        .into_iter()
        .chain(numbers::FUNCTIONS)
        .chain(strings::FUNCTIONS)
        .chain([parse_time::FUNCTION, to_number::FUNCTION])
}
