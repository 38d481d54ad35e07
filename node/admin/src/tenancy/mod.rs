//! Tenants, users, tokens and webhooks.

pub(crate) mod delete_tenant;
pub(crate) mod tenants;
pub(crate) mod users;
pub(crate) mod webhooks;
