//! Name rewrites for columns, functions and set operations.

pub(crate) mod aggregates;
pub(crate) mod columns;
pub mod duplicates;
pub(crate) mod functions;
pub mod star;
pub(crate) mod unions;
