//! The grammar of the statements that define tables.

pub(super) mod alter;
mod column;
mod constraint;
pub(super) mod index;
pub(super) mod table;

use lakewright_proto::Error;

use crate::relations::views::invalid;

fn unsupported(what: &str) -> Error {
    invalid(format!("{what} is not supported"))
}
