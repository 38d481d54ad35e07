//! Converts a document to one record with a path, title and text. A node parses documents in a
//! child process, so that a parser's fault costs only the document.

mod child;
mod extract;
mod pdf;
mod pool;
mod word;

use std::sync::Arc;

use arrow_array::{ArrayRef, RecordBatch, StringArray};

pub use child::{serve, ARGUMENT};
pub use pool::isolate;

/// Maximum document size in bytes.
pub const MAX_BYTES: u64 = 64 << 20;

/// The notice kind for an unreadable document.
pub const BAD_DOCUMENT: &str = "bad_document";

/// Why a document has no record.
#[derive(Debug, thiserror::Error)]
pub enum DocumentError {
    /// The document is corrupt, unsupported or beyond a limit.
    #[error("cannot parse the document: {0}")]
    Bad(String),
    /// The node cannot run the parser at present.
    #[error("cannot start the document parser: {0}")]
    Unavailable(std::io::Error),
}

fn is_pdf(head: &[u8]) -> bool {
    head.starts_with(b"%PDF")
}

/// Returns whether a file name or URL is that of a Word file.
pub fn is_word(name: &str) -> bool {
    name.rsplit_once('.').is_some_and(|(_, extension)| extension.eq_ignore_ascii_case("docx"))
}

/// Returns whether a document is a PDF or a Word file, which must not be decoded as text.
pub fn is_binary(name: &str, head: &[u8]) -> bool {
    is_pdf(head) || is_word(name) && !head.trim_ascii_start().starts_with(b"<")
}

/// Converts a document to a record. `bytes` is a binary document or decoded text.
pub fn record(name: &str, bytes: &[u8]) -> Result<RecordBatch, DocumentError> {
    let column = |text: String| -> ArrayRef { Arc::new(StringArray::from(vec![text])) };
    let columns = fields(name, bytes)?.map(|(name, text)| (name, column(text)));
    RecordBatch::try_from_iter(columns).map_err(|e| DocumentError::Bad(e.to_string()))
}

/// Extracts a document's fields as name-value pairs. Blocks until a parser is free.
pub fn fields(name: &str, bytes: &[u8]) -> Result<[(&'static str, String); 3], DocumentError> {
    let (title, text) = match pool::installed() {
        Some(pool) => pool.parse(name, bytes)?,
        None => extract::title_and_text(name, bytes).map_err(DocumentError::Bad)?,
    };
    Ok([("path", name.to_owned()), ("title", title), ("text", text)])
}
