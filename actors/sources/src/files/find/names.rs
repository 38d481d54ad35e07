//! What a file's name says about its shard.

pub use lakewright_connector::delivery::names::{family, is_month, natural_order};
use xxhash_rust::xxh3::xxh3_64;

/// Returns the key of one of `count` shards.
pub fn shard_key(index: u32, count: u32) -> String {
    if count == 1 { "0".to_owned() } else { format!("{index}/{count}") }
}

/// Returns the index of a file's shard. Hashing the name keeps the assignment stable.
pub fn shard_of(name: &str, count: u32) -> u32 {
    (xxh3_64(name.as_bytes()) % u64::from(count)) as u32
}

/// Returns whether a file belongs to a shard.
pub fn in_shard(name: &str, (index, of): (u32, u32)) -> bool {
    of <= 1 || shard_of(name, of) == index
}
