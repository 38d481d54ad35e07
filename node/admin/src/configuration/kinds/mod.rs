//! The kinds of resource. Each exports its file, and plans the steps that make the tenant match it.

pub(super) mod access;
mod connector_secrets;
pub(super) mod connectors;
pub(super) mod mail;
pub(super) mod provider;
pub(super) mod questions;
pub(super) mod retention;
pub(super) mod schedules;
pub(super) mod settings;
pub(super) mod sinks;
pub(super) mod users;
pub(super) mod webhooks;

/// Lets a file omit a field that has its default value.
fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}
