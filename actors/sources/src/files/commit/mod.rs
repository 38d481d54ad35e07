//! Stage 4: hands the shard batches of records, each with the position that commits with it.

mod ending;
pub mod engine;
mod exports;
mod intake;
mod pass;
pub mod reader;
mod slices;
pub mod suspects;
