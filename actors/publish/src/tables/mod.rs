//! Publishes tables as Iceberg.
//!
//! A table is published in three steps, each of which can be repeated after a crash: write the
//! metadata, commit it to the catalog by compare-and-swap, and announce it in the version hint and
//! the external catalog. The sweep keeps a snapshot's files until a later one has been announced.

mod job;
mod mirror;
mod pace;
mod publisher;
mod requests;
mod steps;

pub use job::PublishJob;
pub use mirror::{Mirror, Published};
pub use publisher::{Options, Publisher};
pub use requests::names;
