//! The charts and queries that users save in the console.

use lakewright_proto::{TenantId, UserId};
use serde::{Deserialize, Serialize};

/// The owner and a random part, which makes a link impossible to guess.
pub type BookmarkKey = (TenantId, UserId, String);

/// A definition without a result. Each reader runs it with their own rights.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bookmark {
    /// Unique among the owner's.
    pub name: String,
    /// The path and query string of a console page.
    pub address: String,
    /// Whether the owner's home page shows it.
    pub is_pinned: bool,
}
