//! Records that a source delivers as typed columns instead of bytes.
//!
//! A *flat* record has only scalar members. Its payload is the JSON object that its columns render
//! to, and is produced only when something reads it. The rendering is a stored format: keys and
//! rebuilds depend on it.

mod all_values;
mod columns;
mod convert;
mod json;
mod payloads;
mod stored;

pub use all_values::{AllValues, float_word};
pub use columns::{MEMBER_OVERHEAD, RecordColumns, Texts, member_texts};
pub use json::{is_number, with_all_digits, write_objects};
pub use payloads::Payloads;
pub use stored::{
    FIRST_MEMBER_ID, MIN_COLUMN_RECORDS, conform, is_member, render_payloads, with_payloads,
};

#[cfg(test)]
mod tests;
