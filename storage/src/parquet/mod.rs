//! Immutable Parquet data files: written in a stream with bounded memory, labelled by a footer,
//! read whole or by record address.

mod chunk;
mod constants;
mod counters;
mod derived;
pub mod footer;
mod groups;
mod input;
mod intervals;
mod nullable;
mod origin;
mod pages;
mod profile;
mod reader;
mod repeated;
mod summaries;
mod writer;

#[cfg(test)]
mod tests;

pub use chunk::Chunk;
pub use constants::{is_absent_run, is_constant};
pub use footer::{Footer, Owner, Span};
pub use groups::GroupColumn;
pub use input::Input;
pub use origin::{Origin, OriginRun};
pub use pages::{Pages, WirePage};
pub use profile::{Profile, file_schema, view_schema};
pub use reader::FileReader;
pub use repeated::repeated;
pub use writer::{FileWriter, write_file};
