//! Keyword and vector search.
//!
//! A **chunk**, which queries call a **passage**, is a piece of a row's text that is indexed and
//! embedded separately. A **term** is the form in which a word is indexed. A **cell** is the set of
//! vectors that have the same nearest centroid.
//!
//! An index is a list of segments, oldest first. Each segment is an immutable Lance dataset packed
//! into one object, so the catalog, garbage collection and backups treat it like any other file.
//!
//! - [`chunks`] splits texts, [`segment`] writes and opens segments, and [`segments`] caches them
//!   on local disk.
//! - [`index`] searches all segments together, with newer entries for a key superseding older ones.
//!   `words` implements keyword search, [`vectors`] nearest-neighbour search, and `ranking`
//!   combines their scores. [`analysis`] converts texts and queries to terms, and [`excerpt`]
//!   finds the matching part of a passage.
//! - [`embed`] computes embeddings with a [`service`], or with a model that [`models`] loads and
//!   [`encoder`] runs. Vectors are stored in separate segments by text ID, so unchanged text is
//!   embedded only once.
//! - [`export`] copies the live vectors to a dataset that other Lance tools can open, with the
//!   [`row_values`] by which they filter it.
//!
//! `lakewright-query` checks hits against the session's snapshot, so a row never matches by
//! outdated text.

pub mod analysis;
pub mod chunks;
pub mod embed;
pub mod encoder;
pub mod excerpt;
pub mod export;
mod flat;
pub mod index;
mod local_copy;
pub mod models;
mod ranking;
pub mod row_values;
pub mod segment;
pub mod segments;
pub mod service;
pub mod vectors;
mod words;

/// Returns the name of an index's vector table.
pub fn vectors_of(index: &str) -> String {
    format!("{index}__vectors")
}

/// Returns the index name if `table` is a vector table.
pub fn index_of(table: &str) -> Option<&str> {
    table.strip_suffix("__vectors")
}

/// Returns the version under which a segment is stored.
pub fn version_of(segment: &lakewright_storage::table::DataFile) -> &str {
    segment.partition.trim_start_matches("version=")
}

#[cfg(test)]
mod tests;
