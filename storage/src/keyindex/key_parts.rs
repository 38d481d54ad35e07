//! Splits a source key into the parts by which it is ordered.

use xxhash_rust::xxh3::{xxh3_64, xxh3_128_with_seed};

/// A source key, divided before the digits that end it. Stored data depends on this division.
#[derive(Clone, Copy)]
pub(crate) struct KeyParts<'a> {
    pub prefix: &'a str,
    /// The number of digits, including leading zeros.
    pub digits: u8,
    pub number: u64,
}

impl<'a> KeyParts<'a> {
    #[inline]
    pub fn of(key: &'a str) -> Self {
        let digits = key.bytes().rev().take(19).take_while(u8::is_ascii_digit).count();
        let (prefix, suffix) = key.split_at(key.len() - digits);
        let number = suffix.bytes().fold(0, |number, digit| number * 10 + u64::from(digit - b'0'));
        Self { prefix, digits: digits as u8, number }
    }

    /// Combines 12 bits of the hash of the prefix with the number. The number is rounded, so that
    /// the catalog holds no key. Ordinals are stored: never change this function.
    pub(super) fn ordinal(self) -> u64 {
        (xxh3_64(self.prefix.as_bytes()) << 52) | (self.number >> 12)
    }

    /// Identifies the key's series, and starts like its ordinal. Range runs are stored in this
    /// order: never change this function.
    pub fn series_id(self, scope: &str) -> u128 {
        let hash = xxh3_128_with_seed(self.prefix.as_bytes(), xxh3_64(scope.as_bytes()));
        (u128::from(self.ordinal() >> 52) << 116) | (hash >> 20 << 8) | u128::from(self.digits)
    }
}
