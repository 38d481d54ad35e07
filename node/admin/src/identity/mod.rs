//! Tokens and the ways to obtain one: other tokens, passwords and single sign-on.

mod approvals;
pub(crate) mod lifetimes;
mod passwords;
mod preview;
pub(crate) mod providers;
mod sign_in;
mod single_sign_on;
mod tokens;

use lakewright_proto::{Error, ErrorCode};

fn unauthenticated(message: impl Into<String>) -> Error {
    Error::new(ErrorCode::Unauthenticated, message)
}
