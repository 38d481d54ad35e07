//! The charts and queries that users save in the console, and their watches.

use std::fmt;

use lakewright_proto::{TenantId, UserId};
use serde::{Deserialize, Serialize};

/// The owner and a random part, which makes a link impossible to guess.
pub type BookmarkKey = (TenantId, UserId, String);

/// A definition without a result. Each reader runs it with their own rights.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bookmark {
    /// Unique among the owner's.
    pub name: String,
    /// The path and query string of a console page.
    pub address: String,
    /// Whether the owner's home page shows it.
    pub is_pinned: bool,
    /// The names that the address may use, and whose tables or columns have other names now.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub renames: Vec<NameMove>,
}

impl Bookmark {
    /// The most that one user can have.
    pub const MAX_PER_USER: usize = 100;
    /// The most that one user can pin.
    pub const MAX_PINNED: usize = 8;
}

/// The name of a relation, or of one of its columns.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct SqlName {
    /// The schema.
    pub schema: String,
    /// The relation.
    pub table: String,
    /// The column, if any.
    pub column: Option<String>,
}

impl SqlName {
    /// Names a relation.
    pub fn table(schema: &str, table: &str) -> Self {
        Self { schema: schema.to_owned(), table: table.to_owned(), column: None }
    }

    /// Names a column of the relation.
    pub fn column(&self, column: &str) -> Self {
        Self { column: Some(column.to_owned()), ..self.relation() }
    }

    /// Returns the name without its column.
    pub fn relation(&self) -> Self {
        Self::table(&self.schema, &self.table)
    }
}

impl fmt::Display for SqlName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.schema, self.table)?;
        self.column.iter().try_for_each(|column| write!(f, ".{column}"))
    }
}

/// Two names of one relation or column.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct NameMove {
    /// The name that it had.
    pub from: SqlName,
    /// The name that it has.
    pub to: SqlName,
}

/// When and where a bookmark's figures are sent. It stores none of them, because only its owner may
/// read them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Watch {
    /// The webhook's name. Deleting the webhook clears it, because another could take that name.
    pub webhook: Option<String>,
    /// The upper threshold, as a decimal number.
    pub above: Option<String>,
    /// The lower threshold.
    pub below: Option<String>,
    /// Whether it sends a weekly digest.
    pub is_weekly: bool,
    /// Whether it reads the current period instead of the last complete one.
    pub is_current: bool,
    /// What has been sent.
    pub state: WatchState,
}

/// The progress of a watch.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct WatchState {
    /// Identifies the next message, so that a receiver recognizes a repeated delivery.
    pub next: u64,
    /// A hash of the groups that were last reported beyond a threshold, if there are any.
    pub crossed: Option<String>,
    /// The Monday of the last digest, as `YYYY-MM-DD`.
    pub week: String,
    /// Whether the question could not be answered.
    pub has_failed: bool,
    /// Why the last delivery failed.
    pub delivery_error: Option<String>,
}
