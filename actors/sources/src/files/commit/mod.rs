//! Stage 4: hands the shard batches of records, each with the position that commits with it.

pub mod engine;
pub mod reader;
