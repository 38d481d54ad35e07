//! Plans marts from their definitions: their shapes, their rows when they are not stored, and the
//! origins of their columns.

pub(crate) mod columns;
mod dated;
pub(crate) mod day_use;
pub(crate) mod replay;
pub(crate) mod reuse;
pub(crate) mod shape;
pub(crate) mod unbuilt;
