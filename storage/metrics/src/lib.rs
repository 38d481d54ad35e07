//! Metric definitions, read from `metrics.yaml` and `metrics/*.yaml` in a tenant's packs.
//!
//! A metric's **formula** is its expression with the references to other metrics expanded. Each
//! aggregate in it is a **part**, whose **timing** (`at`, `window` and `ago`) selects the rows that
//! count for a period. A **word** is a name that a comparison uses like a value of a column, but
//! that stands for a SQL condition.
//!
//! This crate parses, validates and merges definitions. `lakewright-query` plans them.

mod calendar;
mod definitions;
mod formula;
mod load;
mod merge;
mod parse;
pub mod question;
pub mod report;
mod style;
mod table;

pub use calendar::{Calendar, Grain, Span};
pub use definitions::{
    CONVERTED, CURRENCY, Customer, Definitions, Detail, Fault, Join, KNOWN_AT, LACKS_RATE,
    MASKED_INPUT, MISSING, Metric, Model, ORDER, Origin, RateCheck, SCHEMA, UNCONVERTED,
};
pub use formula::{Aggregate, At, Formula, Function, Joined, Operator, Part, Timing, Window};
pub use load::{check, for_tenant, of_versions, with_packs, with_table};
pub use parse::is_metrics_file;
pub use style::{Format, Order, Style};
pub use table::{ColumnKind, ROW_COUNT, SAVED_PACK, TableFile, TableModelName};

#[cfg(test)]
mod tests;
