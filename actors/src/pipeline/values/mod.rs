//! Converts the values of fields to typed columns.

pub mod cast;
pub mod content_hash;
pub mod extract;
pub mod floats;
pub mod lenient;
pub mod money;
pub mod parse;
pub mod typed;
pub mod unnamed_fields;
