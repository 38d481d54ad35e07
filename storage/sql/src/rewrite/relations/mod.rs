//! Rewrites of joins and subqueries that DataFusion cannot plan, or resolves wrongly.

mod grouping;
mod namespace;
pub(crate) mod queries;
pub(crate) mod shadowing;
mod syntax;
mod tables;
pub(crate) mod using;
mod widths;

pub(crate) use syntax::{alias_of, folded, table_alias};
pub use tables::Tables;
