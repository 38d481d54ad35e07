//! Recognizes an erased person in records and rows, knowing only HMACs of their identifiers.

mod former;
mod key;
mod matcher;
mod records;
mod text;

pub use former::FormerColumn;
pub use key::ErasureKey;
pub use matcher::{holds_values, Subject};
pub use text::{can_identify, cells, fields};

#[cfg(test)]
mod tests;
