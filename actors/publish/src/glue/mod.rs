//! Registers published tables in the AWS Glue Data Catalog, with one database per tenant and layer.

mod check;
mod client;
mod definition;
pub mod names;
mod optimizers;
mod registry;

pub use check::GlueCheck;
pub use client::GlueOptions;
pub use registry::Glue;
