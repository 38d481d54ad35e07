//! Commands that publish, expire and erase stored data.

mod lifecycle;
mod publish;
mod rewrite;
mod subject;

pub use lifecycle::*;
pub use publish::*;
pub use rewrite::*;
pub use subject::*;
