//! The built-in sources. Each folder implements the traits of `lakewright-connector` for one kind
//! of source and imports no other source. The node obtains them from [`registry`].

mod common;
pub mod crm;
pub mod files;
pub mod kinesis;
pub mod marketplace;
pub mod partner_central;
pub mod postgres;
pub mod push;
pub mod registry;
pub mod sitemap;
pub mod sqs;
pub mod taps;

pub use common::document;
