//! What a file's name says about its shard and its rotation.

use lakewright_connector::delivery::names::file_name;
pub use lakewright_connector::delivery::names::{family, is_month, natural_order};
use xxhash_rust::xxh3::xxh3_64;

/// Returns the numbers in a file's name.
pub fn numbers(path: &str) -> Vec<u128> {
    file_name(path).split(|c: char| !c.is_ascii_digit()).filter_map(|n| n.parse().ok()).collect()
}

/// Returns whether one of a file's extensions is `log`.
pub fn is_log(path: &str) -> bool {
    file_name(path).split('.').skip(1).any(|part| part.eq_ignore_ascii_case("log"))
}

/// Returns whether one of a file's extensions is a number, as in `events.1.json`.
pub fn is_numbered(path: &str) -> bool {
    file_name(path).split('.').skip(1).any(|part| part.parse::<u8>().is_ok())
}

/// Returns whether a file belongs to a shard. Hashing the name keeps the assignment stable.
pub fn in_shard(name: &str, (index, of): (u32, u32)) -> bool {
    of <= 1 || xxh3_64(name.as_bytes()) % u64::from(of) == u64::from(index)
}
