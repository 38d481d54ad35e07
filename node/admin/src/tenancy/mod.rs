//! Tenants, users and webhooks.

pub(crate) mod alert_kinds;
pub(crate) mod bookmarks;
pub(crate) mod delete_tenant;
pub(crate) mod export_data;
pub(crate) mod grants;
pub(crate) mod logs;
mod plans;
mod queries;
pub(crate) mod reports;
mod table_rules;
pub(crate) mod tenants;
pub(crate) mod usage;
pub(crate) mod users;
pub mod watches;
pub(crate) mod webhooks;
