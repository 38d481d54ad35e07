//! Finds record boundaries and column names in files.

mod avro_schema;
mod binary;
pub(crate) mod csv;
pub(crate) mod envelope;
pub(crate) mod form;
pub(crate) mod framer;
pub(crate) mod header;
mod leaves;
pub(crate) mod lists;
mod lookahead;
pub(crate) mod parquet_footer;
mod quotes;
pub(crate) mod rows;
mod sample;
pub(crate) mod scanner;
pub(crate) mod sheet;
pub(crate) mod totals;
