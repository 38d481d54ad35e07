//! Commands that index, rebuild, publish, expire and erase stored data.

mod index;
mod lifecycle;
mod publish;
mod rebuild;
mod rewrite;
mod subject;

pub use index::*;
pub use lifecycle::*;
pub use publish::*;
pub use rebuild::*;
pub use rewrite::*;
pub use subject::*;
