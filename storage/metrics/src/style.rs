//! How a metric or a dimension is presented: its label, format and sort order.

pub use lakewright_proto::format::Format;

/// The presentation of a column. It never changes a query's values.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Style {
    /// The heading.
    pub label: Option<String>,
    /// The format of the values.
    pub format: Option<Format>,
    /// The sort order.
    pub order: Option<Order>,
    /// The text that is shown for null.
    pub null_label: Option<String>,
}

/// A sort order.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Order {
    /// The smallest value comes first.
    Ascending,
    /// The largest value comes first.
    Descending,
    /// These values come first, followed by all others.
    Listed(Vec<String>),
}

impl Order {
    /// Returns `asc`, `desc` or `listed`.
    pub fn name(&self) -> &'static str {
        match self {
            Self::Ascending => "asc",
            Self::Descending => "desc",
            Self::Listed(_) => "listed",
        }
    }

    /// Returns the listed values.
    pub fn values(&self) -> Vec<String> {
        match self {
            Self::Listed(values) => values.clone(),
            _ => Vec::new(),
        }
    }
}
