//! The names and lifetimes of the tokens that serve as console sessions and sign-in links.

use std::time::Duration;

/// The maximum duration of a session.
pub const SESSION_LIFETIME: Duration = Duration::from_secs(12 * 3600);
/// The time after which the token of an unused link is rejected.
pub const LINK_LIFETIME: Duration = Duration::from_secs(15 * 60);
/// The name of a console session's token.
pub const SESSION_TOKEN_NAME: &str = "console";
/// The name that marks the token in a one-time link.
pub const LINK_TOKEN_NAME: &str = "console sign-in link";
