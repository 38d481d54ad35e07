//! The modes and state of a transaction.

use lakewright_query::Level;

/// The modes of `BEGIN` or `SET TRANSACTION`. `None` keeps the default.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Modes {
    /// The isolation level.
    pub level: Option<Level>,
    /// Whether writes are rejected.
    pub is_read_only: Option<bool>,
    /// The catalog version that `SET TRANSACTION SNAPSHOT` names.
    pub snapshot: Option<u64>,
}

/// The part of a transaction's state that tickets do not carry.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Block {
    pub(crate) modes: Modes,
    /// Whether a query has read the snapshot.
    pub(crate) has_read: bool,
    /// Whether the level is `SERIALIZABLE`, by its modes or by default.
    pub(crate) is_serializable: bool,
}
