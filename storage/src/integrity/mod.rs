//! The checksums of the lake's objects. This module does no I/O.
//!
//! A checksum is stored where the object's format has room that other readers ignore, so older
//! nodes and other engines read the object as before. Objects without one stay readable.
//!
//! To **seal** an object is to add its checksum to its bytes. A **sidecar** is a separate object
//! with the checksums of a file whose bytes others define.

pub mod blocks;
pub mod embedded;
pub mod kind;
pub mod parquet;
pub mod sidecar;
pub mod suspects;

/// The result of a verification. The error completes the sentence "KEY is damaged: ".
pub type Verdict<T = ()> = Result<T, String>;

const MISMATCH: &str = "its checksum does not match";
const BAD_END: &str = "it is truncated or its end is invalid";

/// Describes an object of the wrong size.
pub fn wrong_size(actual: u64, expected: u64) -> String {
    format!("it has {actual} bytes instead of {expected}")
}

fn crc_of(parts: [&[u8]; 2]) -> u32 {
    let mut crc = crc32fast::Hasher::new();
    parts.iter().for_each(|part| crc.update(part));
    crc.finalize()
}
