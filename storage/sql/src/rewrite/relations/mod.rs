//! Rewrites of joins and subqueries that DataFusion cannot plan, or resolves wrongly.

mod grouping;
mod namespace;
mod outputs;
pub(crate) mod queries;
pub(crate) mod series;
pub(crate) mod shadowing;
mod spelling;
mod syntax;
pub(crate) mod tables;
pub(crate) mod using;
mod widths;

pub(crate) use syntax::{
    alias_of, column, derived, folded, has_natural_join, literal, select_from, table_alias,
    using_columns,
};
pub use tables::Tables;
