//! Applies the access rules to a query.
//!
//! Every table that a restricted user names becomes a [`guarded`] table, which applies the
//! [`protection`] that follows from the user's rights, the masks of stored columns and a mart's
//! origins ([`deriver`]). A [`binding`] keeps the meaning of each policy, and [`indexes`] extends
//! the rules to search.

pub(crate) mod applied;
pub(crate) mod binding;
pub(crate) mod deriver;
pub(crate) mod guarded;
pub(crate) mod indexes;
mod locked_values;
pub(crate) mod protection;
