//! The run format below catalog level 12: entries of fixed width and one Bloom filter.

pub(super) mod reader;
pub(super) mod writer;
