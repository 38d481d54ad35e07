//! Reads for publishing, expiring and erasing stored data.

pub mod lifecycle;
pub mod publish;
pub mod subject;
