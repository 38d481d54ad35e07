//! The key spaces of the audit log, alerts and what is sent to other systems.

use lakewright_proto::{FileId, Layer, TenantId};

use super::owner::OnDeletion::{ErasedAt, Kept};
use crate::records::*;

spaces! {
    /// The audit log by catalog time.
    Audit = 0x80 "audit": u64 => AuditEntry {
        since: Base, wakes: Nobody, owner: through::<AuditOf>(|key, ()| Some(key.1)),
        times: Some(|t, key, v| {
            t.key(key);
            t.past([&mut v.at]);
        }),
    }

    /// Per-tenant index of the audit log. The nil ID holds entries without a tenant.
    AuditOf = 0x85 "audit_of": (TenantId, u64) => () {
        // The audit log outlives its tenant.
        since: Base, wakes: Nobody, owner: tenant(Kept),
        times: Some(|t, key, ()| t.key(&mut key.1)),
    }

    /// Number of audit entries per tenant.
    AuditCounts = 0x86 "audit_counts": TenantId => u64 {
        // The audit log outlives its tenant.
        since: Base, wakes: Nobody, owner: tenant(Kept), times: None,
    }

    /// Counts of users' actions by UTC day and kind.
    AuditDays = 0x87 "audit_days": (TenantId, u32, String) => AuditDay {
        since: AuditDays, wakes: Nobody, owner: tenant(ErasedAt(38)), times: None,
    }

    /// The progress of those counts.
    AuditTallies = 0x88 "audit_tallies": TenantId => AuditTally {
        since: AuditDays, wakes: Tenant, owner: tenant(ErasedAt(39)),
        times: Some(|t, _, v| t.key(&mut v.next)),
    }

    /// Totals of the access log by UTC day and kind.
    AccessDays = 0x89 "access_days": (TenantId, u32, String) => AccessCount {
        since: Usage, wakes: Nobody, owner: tenant(ErasedAt(33)), times: None,
    }

    /// The periods that those totals include, by UTC day.
    AccessPeriods = 0x8a "access_periods": (TenantId, u32, FileId) => AccessPeriod {
        since: Usage, wakes: Nobody, owner: tenant(ErasedAt(34)),
        times: Some(|t, _, v| t.past([&mut v.counted_at])),
    }

    /// The state of those totals.
    AccessTallies = 0x8b "access_tallies": TenantId => AccessTally {
        since: Usage, wakes: Tenant, owner: tenant(ErasedAt(35)),
        times: Some(|t, _, v| t.past([&mut v.known_since])),
    }

    /// Alerts, by catalog time.
    Alerts = 0x81 "alerts": (TenantId, u64) => Alert {
        since: Base, wakes: Nobody, owner: tenant(ErasedAt(29)),
        times: Some(|t, key, v| {
            t.key(&mut key.1);
            t.past([&mut v.at]);
        }),
    }

    /// Number of alerts per tenant.
    AlertCounts = 0x82 "alert_counts": TenantId => u64 {
        since: Base, wakes: Nobody, owner: tenant(ErasedAt(30)), times: None,
    }

    /// Start times of active alert conditions by kind and subject.
    Conditions = 0x83 "conditions": (TenantId, String, String) => i64 {
        since: Base, wakes: Nobody, owner: tenant(ErasedAt(31)),
        times: Some(|t, _, v| t.past([v])),
    }

    /// Webhooks by name.
    Webhooks = 0x84 "webhooks": (TenantId, String) => Webhook {
        since: Base, wakes: Nobody, owner: tenant(ErasedAt(10)),
        times: Some(|t, _, v| {
            t.past([&mut v.created_at, &mut v.retry_at]);
            t.key(&mut v.next);
        }),
    }

    /// The range of queued lineage events, for tenants with an OpenLineage webhook.
    LineageQueues = 0xa4 "lineage_queues": TenantId => LineageQueue {
        since: LineageEvents, wakes: Tenant, owner: tenant(ErasedAt(11)), times: None,
    }

    /// Lineage events that await delivery, by number.
    LineageEvents = 0xa5 "lineage_events": (TenantId, u64) => LineageEvent {
        since: LineageEvents, wakes: Nobody, owner: tenant(ErasedAt(12)),
        times: Some(|t, _, v| t.past([&mut v.at])),
    }

    /// Iceberg tables by layer and name.
    Publications = 0xa0 "publications": (TenantId, Layer, String) => Publication {
        // The publisher forgets it after withdrawing the table.
        since: Publications, wakes: Nobody, owner: tenant(Kept),
        // `published_at` stays, because it tells the publisher to replace the snapshot.
        times: Some(|t, _, v| {
            t.past(v.current.iter_mut().flat_map(|c| [&mut c.snapshot.at, &mut c.oldest.at]));
            t.past(v.announced.iter_mut().flat_map(|a| [&mut a.snapshot.at, &mut a.oldest.at]));
            t.past(v.failure.as_mut().map(|failure| &mut failure.since));
            for (pin, until) in &mut v.released {
                t.past([&mut pin.at]);
                t.deadline(until, SNAPSHOT_GRACE_US);
            }
        }),
    }

    /// Sinks by name.
    Sinks = 0x1d "sinks": (TenantId, String) => Sink {
        since: Sinks, wakes: Tenant, owner: tenant(ErasedAt(13)),
        times: Some(|t, _, v| {
            t.past(v.synced.iter_mut().map(|synced| &mut synced.at).chain([&mut v.created_at]));
        }),
    }
}
