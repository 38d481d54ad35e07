//! Converts raw records to typed, validated columns in one deterministic pass. A source batch and
//! its Bronze rows give the same result, which recovery, replay and rebuild rely on.
//!
//! 1. [`scan`] checks each record's syntax, depth and shape, and extracts the pack's fields as
//!    strings. It predicts keys from previous records. Flat source batches skip JSON
//!    ([`scan::columnar`]). Verifying a table never does, so it compares the two paths.
//! 2. [`values`] parses the strings and computes content hashes.
//! 3. [`verdict`] applies the pack's rules, determines keys, versions and operations, and builds
//!    quality results, dead letters and profiles.
//!
//! [`Pipeline`] runs these steps for a batch, and [`entity`] for each entity. [`bronze`] builds the
//! raw rows, and [`pack_cache`] caches compiled packs. [`subject`] recognizes erased people.
//! [`keys`] gives equal key values one spelling, and `lists` makes the rows of child tables.

pub mod arrival;
mod batch;
pub mod bronze;
pub mod entity;
pub mod keys;
mod lists;
pub mod pack_cache;
mod paths;
mod rejected_values;
pub mod scan;
mod scanned;
mod stored_csv;
pub mod subject;
pub mod values;
pub mod verdict;

pub use batch::{Context, Pipeline, PipelineOutput};
pub use entity::EntityBatch;

#[cfg(test)]
pub(crate) mod tests;
