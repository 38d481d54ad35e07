//! Connector schedules.

use lakewright_proto::{ConnectorId, Message, TenantId};
use serde::{Deserialize, Serialize};

/// A connector's schedule and its progress.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Schedule {
    /// The tenant.
    pub tenant_id: TenantId,
    /// The connector.
    pub connector_id: ConnectorId,
    /// Five fields: minute, hour, day of the month, month, day of the week.
    pub cron: String,
    /// The IANA time zone, such as `Europe/Berlin`.
    pub zone: String,
    /// Maximum start delay in microseconds. The delay is deterministic.
    pub jitter_us: i64,
    /// Microseconds since 1970.
    pub created_at: i64,
    /// The next or in-progress scheduled time, in microseconds since 1970.
    pub next_at: i64,
    /// The last scheduled time at which runs started.
    pub last_at: Option<i64>,
    /// Number of missed occurrences. The following start covers them.
    pub missed: u64,
    /// The error if the start for `next_at` failed.
    pub last_error: Option<Message>,
    /// Retry time after a failure, in microseconds since 1970.
    pub retry_at: i64,
}

impl Schedule {
    /// The trigger that scheduled runs record.
    pub const TRIGGER: &str = "schedule";
}

/// The result of a scheduled start.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Fired {
    /// Its runs are started.
    Started {
        /// The next scheduled time.
        next_at: i64,
        /// Number of skipped occurrences.
        missed: u64,
    },
    /// They could not be started.
    Failed {
        /// The error message.
        error: Message,
        /// When to try again.
        retry_at: i64,
    },
}
