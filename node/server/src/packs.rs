//! Built-in packs, embedded in the executable.

use lakewright_query::BuiltinPacks;

/// The name and files of each directory in `packs`, collected by `build.rs`.
pub const BUILTIN: BuiltinPacks = include!(concat!(env!("OUT_DIR"), "/packs.rs"));
