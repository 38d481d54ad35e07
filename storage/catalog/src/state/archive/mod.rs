//! The part of the state that is stored in the lake.

pub(crate) mod files;
pub(crate) mod read;
pub(crate) mod spaces;
