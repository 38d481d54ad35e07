//! S3 addressing, startup checks and cleanup of abandoned uploads.

pub mod address;
mod cause;
pub mod classes;
pub(crate) mod http;
pub(crate) mod lifecycle;
mod listings;
pub mod own;
pub mod probe;
pub mod s3;
pub(crate) mod uploads;

#[cfg(test)]
pub(crate) mod mock_s3;
