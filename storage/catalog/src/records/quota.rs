//! Source API quotas. A quota covers one account and operation group, across all tenants.

use lakewright_proto::TenantId;
use serde::{Deserialize, Serialize};

/// The priority of a quota request, highest first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum QuotaClass {
    /// Incremental reads.
    Live,
    /// Reconciliation against a full listing of the source.
    Sweep,
    /// Reads of historical data.
    Backfill,
}

/// A request to reserve API calls.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuotaRequest {
    /// `<account>/<service>/<operations>`: `111111111111/partnercentral-selling/reads`.
    pub name: String,
    /// The requesting tenant.
    pub tenant: TenantId,
    /// The priority.
    pub class: QuotaClass,
    /// Calls wanted; fewer may be granted.
    pub calls: u32,
    /// The source's limit per second.
    pub per_second: u32,
    /// The source's limit per rolling 24 hours.
    pub per_day: u32,
}

/// The response to a [`QuotaRequest`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum QuotaGrant {
    /// The calls may start after `wait_us` and must be `spacing_us` apart.
    Granted {
        /// Calls.
        calls: u32,
        /// Delay after the response, in microseconds.
        wait_us: i64,
        /// Microseconds.
        spacing_us: i64,
    },
    /// No calls are available. Retry after `wait_us`.
    Denied {
        /// Delay after the response, in microseconds.
        wait_us: i64,
        /// The exhausted limit.
        limit: QuotaLimit,
    },
}

/// The limit that caused a denial.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum QuotaLimit {
    /// The next seconds are fully reserved, or higher-priority requests are waiting.
    Second,
    /// The 24-hour limit.
    Day,
    /// The tenant's share of the 24-hour limit.
    Share,
}

/// Calls charged in one slot of five minutes.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct QuotaSlot {
    /// Its number since 1970.
    pub index: i64,
    /// Calls by tenant.
    pub used: Vec<(TenantId, u32)>,
}

/// A quota's current usage.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Quota {
    /// The per-second limit in the latest request.
    pub per_second: u32,
    /// The 24-hour limit in the latest request.
    pub per_day: u32,
    /// The first unreserved time, in microseconds since 1970.
    pub next_at: i64,
    /// Deadlines for yielding to a denied request.
    pub give_way: super::GiveWay,
    /// The last 24 hours, oldest first.
    pub slots: Vec<QuotaSlot>,
}
