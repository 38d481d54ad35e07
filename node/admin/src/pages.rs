//! Stateless pagination. A page token encodes the position to resume from.

use std::str::FromStr;

use lakewright_proto::{Error, ErrorCode};

/// Returns one page of a sorted list and the next page token.
pub(super) fn page<T>(all: Vec<T>, size: u32, token: &str) -> Result<(Vec<T>, String), Error> {
    let start = offset(token)?;
    let size = limit(size);
    let total = all.len();
    let rows: Vec<T> = all.into_iter().skip(start).take(size).collect();
    let end = start + rows.len();
    Ok((rows, if end < total { end.to_string() } else { String::new() }))
}

/// Parses a page token that counts the rows to skip.
pub(super) fn offset(text: &str) -> Result<usize, Error> {
    Ok(if text.is_empty() { 0 } else { token::<u32>(text)? as usize })
}

/// Parses a numeric page token.
pub(super) fn number(text: &str) -> Result<u64, Error> {
    token(text)
}

/// Parses a page token as a number or ID.
pub(super) fn token<T: FromStr>(text: &str) -> Result<T, Error> {
    text.parse()
        .map_err(|_| Error::new(ErrorCode::InvalidArgument, format!("invalid page token {text:?}")))
}

/// Applies the default and maximum page size.
pub(super) fn limit(size: u32) -> usize {
    match size {
        0 => 100,
        n => n.min(1_000) as usize,
    }
}
