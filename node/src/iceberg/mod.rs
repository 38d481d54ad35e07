//! The read-only Iceberg REST catalog, served at `/iceberg` on the admin API address.

mod catalog;
mod credentials;
mod policy;
mod response;
mod route;

pub use catalog::RestCatalog;
