//! The user, settings and connection of a client.

pub(crate) mod backend;
pub(crate) mod session_settings;
pub(crate) mod settings;
