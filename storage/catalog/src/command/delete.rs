//! Objects that users can delete.

use std::fmt;

use lakewright_proto::{RunId, TableId, TokenId, UserId};
use serde::{Deserialize, Serialize};

/// An object to delete, along with its dependents.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Deletion {
    /// A token.
    Token(TokenId),
    /// A user, and their tokens.
    User(UserId),
    /// Finished runs and their ledgers. Ingested data is kept.
    Runs(Vec<RunId>),
    /// The tenant's reference to a pack version, by hash.
    Pack(String),
    /// A Silver table with its changes, or a mart.
    Table(TableId),
    /// The tenant and all its data.
    Tenant,
}

impl fmt::Display for Deletion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Token(id) => write!(f, "token {id}"),
            Self::User(id) => write!(f, "user {id}"),
            Self::Runs(ids) if ids.len() == 1 => write!(f, "run {}", ids[0]),
            Self::Table(id) => write!(f, "table {id}"),
            Self::Tenant => write!(f, "the tenant"),
            Self::Pack(hash) => write!(f, "pack {hash}"),
            Self::Runs(ids) => write!(f, "{} runs", ids.len()),
        }
    }
}
