//! The statements that create, replace and drop views, and the checks of such a change.

pub(crate) mod captures;
pub(crate) mod check;
pub(crate) mod declared;
mod deleted;
pub(crate) mod edit;
pub(crate) mod records;
pub(crate) mod statement;
pub(crate) mod succession;
