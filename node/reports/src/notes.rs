//! What an answer says beside its rows.

use std::cmp::Reverse;

use lakewright_metrics::question::{Omission, Omissions};

/// A customer of whose rows some are omitted.
#[derive(Clone)]
pub struct OmittedCustomer {
    /// The name.
    pub name: String,
    /// The ID, if the model has one.
    pub id: Option<String>,
    /// The metrics that omit the rows.
    pub metrics: Vec<String>,
}

/// The notes of an answer. Those about its tables are in its passport.
#[derive(Clone, Default)]
pub struct Notes {
    /// Sentences without their full stops: about the period, ignored filters and closed months.
    pub notices: Vec<String>,
    /// Whether a closed total has replaced a current one.
    pub has_closed_totals: bool,
    /// What the metrics lack. A query has none.
    pub omissions: Option<Omissions>,
    /// Whose rows those are, if that was asked, and as far as the reader may know it.
    pub customers: Vec<OmittedCustomer>,
    /// Whether there are further customers.
    pub has_more_customers: bool,
}

impl Notes {
    /// Iterates over the metrics that lack anything.
    pub fn omitted(&self) -> impl Iterator<Item = &Omission> {
        self.omissions.iter().flat_map(|all| &all.list)
    }

    /// Returns the omission that stands for the answer. That of an unknown total comes first.
    pub fn main_omission(&self) -> Option<&Omission> {
        self.omitted()
            .min_by_key(|omission| (!omission.is_unknown(), Reverse(omission.rows() as u64)))
    }

    /// Returns the notices and the omissions as text.
    pub fn sentences(&self) -> Vec<String> {
        self.notices.iter().cloned().chain(self.omitted().map(ToString::to_string)).collect()
    }
}
