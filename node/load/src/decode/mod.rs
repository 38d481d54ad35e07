//! Stage 2: reads the files of a load and groups them by their columns.

pub(crate) mod documents;
pub(crate) mod examine;
pub(crate) mod groups;
pub(crate) mod input;
mod json_lists;
