//! The physical keys and values of the state.

/// Key of the last applied Raft log ID, outside the typed key spaces.
pub const APPLIED_KEY: &[u8] = &[0x01, 1];

/// A physical pair.
pub(crate) type Pair = (Vec<u8>, Vec<u8>);

/// A changed physical key: its new value, or none.
pub(crate) type Change = (Vec<u8>, Option<Vec<u8>>);

/// The membership last applied.
pub const MEMBERSHIP_KEY: &[u8] = &[0x01, 2];

/// Catalog time and version: two u64, big endian.
pub const CLOCK_KEY: &[u8] = &[0x01, 3];
