//! The HubSpot source. Searches find changed IDs, listings find all IDs, and batch reads fetch the
//! records.

mod api;
mod merges;
mod search;

pub use api::HubSpot;
