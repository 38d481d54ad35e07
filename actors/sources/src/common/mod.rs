//! Helpers that several sources use.

pub mod aws;
pub mod batch;
pub mod cells;
pub mod clock;
pub mod document;
pub mod messages;
pub mod newest;
pub mod positions;
pub mod rotation;
pub mod settings;

/// The UTF-8 byte order mark.
pub const BOM: &[u8] = b"\xef\xbb\xbf";
