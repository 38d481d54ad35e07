//! Publishing to Iceberg, Glue, Lance and OpenLineage.

pub mod glue;
pub mod lineage;
pub mod tables;
pub mod vectors;
