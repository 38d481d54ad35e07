//! Helpers that several sources use.

pub mod batch;
pub mod document;
pub mod messages;
pub mod newest;
pub mod positions;
pub mod rotation;
pub mod text;

pub use lakewright_connector::aws::{self, clock};
pub use lakewright_connector::settings;

/// The UTF-8 byte order mark.
pub const BOM: &[u8] = b"\xef\xbb\xbf";
