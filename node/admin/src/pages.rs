//! The page sizes and tokens of list calls. Lists that are read with SQL use a `Cursor` instead.

use std::fmt::Display;
use std::str::FromStr;

use lakewright_proto::{Error, pages};

/// Returns one page of a list, in the order of its unique keys, and the next page token.
pub(super) fn page<T>(
    all: Vec<T>,
    size: u32,
    token: &str,
    key_of: impl Fn(&T) -> String,
) -> Result<(Vec<T>, String), Error> {
    let position: Option<String> = position::<T, _>(token)?;
    let (entries, next) = pages::page(all, limit(size), &position.unwrap_or_default(), key_of)?;
    Ok((entries, if next.is_empty() { next } else { token_at::<T>(next) }))
}

/// Returns the start of the tokens of a list of `T`, by which another list refuses them.
fn prefix<T>() -> String {
    let kind = std::any::type_name::<T>().rsplit(':').next().unwrap_or_default();
    format!("{}-", kind.trim_matches(|c: char| !c.is_ascii_alphanumeric()))
}

/// Returns the token for a position in a list of `T`, such as the time or ID of the last entry.
pub(super) fn token_at<T>(position: impl Display) -> String {
    format!("{}{position}", prefix::<T>())
}

/// Returns the position of a token from [`token_at`], or `None` for the first page.
pub(super) fn position<T, P: FromStr>(token: &str) -> Result<Option<P>, Error> {
    if token.is_empty() {
        return Ok(None);
    }
    let position = token.strip_prefix(&prefix::<T>()).and_then(|text| text.parse().ok());
    position.map(Some).ok_or_else(|| pages::invalid_token(token))
}

/// Returns a key that sorts later times first.
pub(super) fn newest_first(time: Option<prost_types::Timestamp>) -> String {
    let time = time.unwrap_or_default();
    let seconds = time.seconds.saturating_mul(1_000_000);
    pages::newest_first(seconds.saturating_add(i64::from(time.nanos) / 1_000))
}

/// Applies the default and maximum page size.
pub(super) fn limit(size: u32) -> usize {
    match size {
        0 => 100,
        n => n.min(1_000) as usize,
    }
}
