//! Tokens and the ways to obtain one: other tokens, passwords and single sign-on.
//!
//! A **session** is the token of a sign-in. It ends with its **parent**, the token that created it,
//! whereas an API token outlives its parent. An **invitation** is a token that only sets a
//! password, and a **preview** is one with which an administrator reads as another user.

pub(crate) mod accounts;
mod approvals;
pub(crate) mod lifetimes;
mod passwords;
mod preview;
pub(crate) mod providers;
mod sign_in;
mod single_sign_on;
mod tokens;

use std::sync::Arc;

use lakewright_proto::{Error, ErrorCode};

use crate::base::Base;
use crate::logins::Logins;
use crate::new_tokens::NewTokens;
use crate::node_info::NodeInfo;

fn unauthenticated(message: impl Into<String>) -> Error {
    Error::new(ErrorCode::Unauthenticated, message)
}

/// Handles signing in, and the calls on tokens, passwords and identity providers.
#[derive(Clone)]
pub struct IdentityHandler {
    pub(crate) base: Arc<Base>,
    pub(crate) facts: Arc<NodeInfo>,
    pub(crate) logins: Arc<Logins>,
    pub(crate) new_tokens: Arc<NewTokens>,
}
