//! Freshness checks, source outages and webhook delivery.

pub mod freshness;
pub mod sources;
pub mod webhooks;
