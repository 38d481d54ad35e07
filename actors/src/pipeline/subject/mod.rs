//! Recognizes an erased person in records and rows, knowing only HMACs of their identifiers.
//!
//! A **subject** is the identifiers and row keys of one or more people, and a **term** is one
//! hashed identifier. A record is either about the subject, or has only a **reference** to them, as
//! in `owner_email`. A **claim** is what an erased key says about a record that has no identifier.
//! It can be limited to a **generation**: the records of a table between two replacements.

mod claims;
mod encodings;
mod former;
mod generations;
mod identity;
mod key;
mod matcher;
mod records;
mod references;
mod roles;
mod text;

pub use encodings::{any_decoding, compose};
pub use former::FormerColumn;
pub use generations::{Generation, Generations, Place};
pub use identity::Identity;
pub use key::ErasureKey;
pub use matcher::{Subject, holds_values};
pub use references::Reference;
pub use roles::Role;
pub use text::{can_identify, cells, fields, is_email};

#[cfg(test)]
mod tests;
