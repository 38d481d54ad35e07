//! Converts admin API responses to the JSON values used by all output formats.

use lakewright_api::admin as api;
use prost_types::Timestamp;
use serde_json::{Value, json};

/// Formats a timestamp as RFC 3339 in UTC, or null if absent.
pub(crate) fn time(t: &Option<Timestamp>) -> Value {
    let at = t
        .as_ref()
        .and_then(|t| chrono::DateTime::from_timestamp(t.seconds, u32::try_from(t.nanos).ok()?));
    at.map_or(Value::Null, |at| at.to_rfc3339_opts(chrono::SecondsFormat::Millis, true).into())
}

/// Converts an enum name such as `TENANT_STATUS_ACTIVE` to `active`.
pub(crate) fn word(name: &str, prefix: &str) -> String {
    name.strip_prefix(prefix).unwrap_or(name).to_ascii_lowercase()
}

pub(crate) fn text(s: &str) -> Value {
    if s.is_empty() { Value::Null } else { s.into() }
}

/// Parses embedded JSON, falling back to a string.
fn embedded(s: &str) -> Value {
    serde_json::from_str(s).unwrap_or_else(|_| text(s))
}

pub(crate) fn tenant(t: &api::Tenant) -> Value {
    json!({
        "id": t.id, "slug": t.slug, "name": t.name,
        "plan": t.plan_name,
        "status": word(t.status().as_str_name(), "TENANT_STATUS_"),
        "created_at": time(&t.created_at), "pack": text(&t.pack),
    })
}

pub(crate) fn user(u: &api::User) -> Value {
    let mut shown = json!({
        "id": u.id, "tenant_id": u.tenant_id, "email": u.email, "display_name": u.display_name,
        "status": word(u.status().as_str_name(), "USER_STATUS_"),
        "roles": u.roles().map(|r| word(r.as_str_name(), "ROLE_")).collect::<Vec<_>>(),
        "created_at": time(&u.created_at), "etag": u.etag,
    });
    if !u.duplicates.is_empty() {
        shown["duplicates"] = json!(u.duplicates);
    }
    shown
}

pub(crate) fn token(t: &api::Token) -> Value {
    let state = if t.revoked_at.is_some() { "revoked" } else { "valid" };
    json!({
        "id": t.id, "tenant_id": t.tenant_id, "user_id": t.user_id, "user": text(&t.user), "name": t.name, "state": state,
        "created_at": time(&t.created_at), "expires_at": time(&t.expires_at), "revoked_at": time(&t.revoked_at),
        "kind": text(&t.kind), "parent_id": text(&t.parent_id), "last_used_at": time(&t.last_used_at),
    })
}

pub(crate) fn connector(c: &api::Connector) -> Value {
    let broken = c.broken.as_ref().map(|b| json!({ "reason": b.reason, "since": time(&b.since) }));
    json!({
        "id": c.id, "tenant_id": c.tenant_id, "name": c.name,
        "kind": word(c.kind().as_str_name(), "CONNECTOR_KIND_"),
        "config_json": embedded(&c.config_json),
        "status": word(c.status().as_str_name(), "CONNECTOR_STATUS_"),
        "state": word(c.state().as_str_name(), "CONNECTOR_STATUS_"),
        "failure": c.failure.as_ref().map(|failure| &failure.reason),
        "broken": broken, "version": c.version, "created_at": time(&c.created_at),
        "shards": c.shards.iter().map(shard).collect::<Vec<_>>(),
    })
}

fn shard(s: &api::Shard) -> Value {
    json!({
        "id": s.id, "stream": s.stream, "key": s.key, "owner": s.owner, "epoch": s.epoch,
        "position": text(&s.position), "next_offset": s.next_offset, "ended": s.ended,
    })
}

pub(crate) fn stream(s: &api::Stream) -> Value {
    json!({ "name": s.name, "description": s.description, "estimated_records": s.estimated_records, "estimated_bytes": s.estimated_bytes })
}

pub(crate) fn run_status(s: api::RunStatus) -> String {
    word(s.as_str_name(), "RUN_STATUS_")
}

pub(crate) fn outcomes(o: &api::Outcomes) -> Value {
    json!({ "inserted": o.inserted, "updated": o.updated, "deleted": o.deleted, "unchanged": o.unchanged, "stale": o.stale })
}

pub(crate) fn run(r: &api::IngestionRun) -> Value {
    let c = r.counts.unwrap_or_default();
    json!({
        "id": r.id, "tenant_id": r.tenant_id, "connector_id": r.connector_id, "connector": r.connector, "entity": r.entity,
        "mode": word(r.mode().as_str_name(), "RUN_MODE_"), "scope": word(r.scope().as_str_name(), "RUN_SCOPE_"), "status": run_status(r.status()),
        "started_at": time(&r.started_at), "ended_at": time(&r.ended_at),
        "read": c.read, "bytes": c.bytes, "accepted": c.accepted, "rejected": c.rejected, "unmapped": c.unmapped,
        "ledger": r.ledger.iter().map(ledger).collect::<Vec<_>>(),
        "replay_of": text(&r.replay_of), "error": text(&r.error), "stats_json": embedded(&r.stats_json),
        "waits_for": text(&r.waits_for), "waits_since": time(&r.waits_since), "gaps": r.gaps, "events": r.events,
    })
}

/// Converts a run estimate. The total has no stream name. Lower bounds are marked inline in table
/// output and by `at_least` otherwise.
pub(crate) fn stream_plan(p: &api::StreamPlan, human_readable: bool) -> Value {
    let seconds = p.takes.map(|d| d.seconds + i64::from(d.nanos > 0));
    let detail = if p.error.is_empty() { &p.detail } else { &p.error };
    if !human_readable {
        return json!({
            "stream": text(&p.stream), "records": p.records, "at_least": p.at_least, "requests": p.requests, "seconds": seconds,
            "done_at": time(&p.done_at), "detail": detail, "error": text(&p.error),
        });
    }
    let least =
        |shown: Option<String>| shown.map(|s| if p.at_least { format!("at least {s}") } else { s });
    let takes = p.takes.and_then(|d| std::time::Duration::try_from(d).ok());
    let done_at = time(&p.done_at);
    json!({
        "stream": if p.stream.is_empty() { "total" } else { &p.stream },
        "records": least(p.records.map(|n| n.to_string())), "requests": least(p.requests.map(|n| n.to_string())),
        "seconds": least(takes.map(|d| indicatif::HumanDuration(d).to_string())),
        "done_at": if p.at_least { done_at.as_str().map_or(Value::Null, |at| format!("after {at}").into()) } else { done_at },
        "detail": detail,
    })
}

pub(crate) fn ledger(l: &api::LedgerEntry) -> Value {
    let mut v = json!({ "entity": l.entity, "accepted": l.accepted, "rejected": l.rejected, "flagged": l.flagged, "warned": l.warned, "residue": l.residue });
    if let (Some(v), Value::Object(o)) =
        (v.as_object_mut(), outcomes(&l.outcomes.unwrap_or_default()))
    {
        v.extend(o);
    }
    v
}

pub(crate) fn pack(p: &api::Pack) -> Value {
    json!({ "name": p.name, "hash": p.hash, "created_at": time(&p.created_at), "entities": p.entities, "pinned_by": p.pinned_by })
}

pub(crate) fn plan(p: &api::PackPlanEntry) -> Value {
    json!({
        "entity": p.entity, "action": word(p.action().as_str_name(), "PACK_PLAN_ACTION_"), "columns": p.columns, "left": p.left, "rules": p.rules, "reason": text(&p.reason),
        "rows": p.rows, "records": p.records, "bytes": p.bytes, "size": if p.records > 0 { super::bytes(p.bytes).into() } else { Value::Null },
    })
}

pub(crate) fn layer(l: api::Layer) -> String {
    word(l.as_str_name(), "LAYER_")
}

/// Returns the qualified table name.
pub(crate) fn table_name(t: &api::Table) -> String {
    format!("{}.{}", layer(t.layer()), t.name)
}

pub(crate) fn table(t: &api::Table) -> Value {
    json!({
        "table": table_name(t), "id": t.id, "tenant_id": t.tenant_id, "layer": layer(t.layer()), "name": t.name, "subject": t.subject,
        "rows": t.rows, "files": t.files, "bytes": t.bytes, "size": super::bytes(t.bytes), "version": t.version, "root": t.root,
        "created_at": time(&t.created_at), "updated_at": time(&t.updated_at), "pack": text(&t.pack),
    })
}

pub(crate) fn column(c: &api::Column) -> Value {
    json!({ "id": c.id, "name": c.name, "type": c.r#type, "nullable": c.nullable, "system": c.system, "description": c.description })
}

pub(crate) fn bucket(b: &api::Bucket) -> Value {
    json!({ "number": b.number, "owner": b.owner, "epoch": b.epoch, "watermark": b.watermark, "live_rows": b.live_rows, "lag_commits": b.lag_commits, "key_buckets": b.key_buckets })
}

pub(crate) fn score(s: &api::QualityScore) -> Value {
    json!({
        "entity": s.entity, "ingestion_run_id": s.ingestion_run_id, "connector_id": s.connector_id, "total_records": s.total_records,
        "valid_records": s.valid_records, "quality_score": s.quality_score, "flagged": s.flagged, "warned": s.warned,
        "run_started_at": time(&s.run_started_at),
    })
}

pub(crate) fn quality_result(q: &api::QualityResult) -> Value {
    json!({
        "tenant_id": q.tenant_id, "connector_id": q.connector_id, "ingestion_run_id": q.ingestion_run_id, "entity": q.entity, "address": q.address,
        "source_key": text(&q.source_key), "is_valid": q.is_valid, "failed_rules": q.failed_rules, "warnings": q.warnings, "checked_at": time(&q.checked_at),
    })
}

pub(crate) fn alert(a: &api::Alert) -> Value {
    json!({
        "at": time(&a.at), "kind": a.kind, "subject": a.subject, "message": a.message, "connector_id": text(&a.connector_id),
        "run_id": text(&a.run_id),
    })
}

pub(crate) fn schedule(s: &api::Schedule) -> Value {
    json!({
        "connector": s.connector, "connector_id": s.connector_id, "cron": s.cron, "zone": s.zone, "jitter_seconds": s.jitter_seconds,
        "next_at": time(&s.next_at), "last_at": time(&s.last_at), "missed": s.missed, "last_error": text(&s.last_error),
        "created_at": time(&s.created_at),
    })
}

pub(crate) fn webhook(w: &api::Webhook) -> Value {
    json!({
        "name": w.name, "url": w.url, "kinds": if w.kinds.is_empty() { "all".to_owned() } else { w.kinds.join(", ") }, "delivered": w.delivered,
        "given_up": w.given_up, "attempts": w.attempts, "retry_at": time(&w.retry_at), "last_error": text(&w.last_error),
        "created_at": time(&w.created_at), "tenant_id": w.tenant_id,
        "format": w.format().as_str_name().trim_start_matches("WEBHOOK_FORMAT_").to_lowercase(),
    })
}

pub(crate) fn lance_dataset(d: &api::LanceDataset) -> Value {
    json!({
        "index": d.index, "uri": d.uri, "version": d.version, "rows": d.rows,
        "dimensions": d.dimensions, "is_current": d.is_current, "published_at": time(&d.published_at),
    })
}

pub(crate) fn sink(s: &api::Sink) -> Value {
    let kind = s.kind().as_str_name().trim_start_matches("SINK_KIND_").to_lowercase();
    json!({
        "name": s.name, "index": s.index, "kind": kind, "url": s.url, "target": s.target,
        "rows": s.rows, "synced_at": time(&s.synced_at), "last_error": text(&s.last_error),
        "created_at": time(&s.created_at),
    })
}

pub(crate) fn dead_letter(d: &api::DeadLetter) -> Value {
    json!({
        "address": d.address, "entity": text(&d.entity), "reason": d.reason, "detail": d.detail, "rule": text(&d.rule), "location": text(&d.location),
        "source_key": text(&d.source_key), "payload_bytes": d.payload_bytes, "payload_sha256": text(&d.payload_sha256), "pack": d.pack,
        "rejected_at": time(&d.rejected_at), "open": d.open, "ingestion_run_id": d.ingestion_run_id, "connector_id": d.connector_id, "tenant_id": d.tenant_id,
        "closed_as": text(&d.closed_as),
    })
}

pub(crate) fn lineage_node(n: &api::LineageNode) -> Value {
    let facts: serde_json::Map<_, _> =
        n.facts.iter().map(|(k, v)| (k.clone(), Value::from(v.as_str()))).collect();
    json!({ "id": n.id, "kind": word(n.kind().as_str_name(), "LINEAGE_NODE_KIND_"), "label": n.label, "depth": n.depth, "facts": facts, "at": time(&n.at) })
}

pub(crate) fn lineage_edge(e: &api::LineageEdge) -> Value {
    json!({ "from": e.from, "to": e.to, "job": e.job })
}

pub(crate) fn audit(a: &api::AuditEntry) -> Value {
    json!({
        "at": time(&a.at), "tenant": text(&a.tenant), "principal": a.principal, "action": a.action, "refused": text(&a.refused), "command_id": a.command_id,
        "changes": text(&a.changes),
    })
}

pub(crate) fn node(n: &api::Node) -> Value {
    let raft = n.raft.as_ref().map(|r| {
        json!({
            "role": word(r.role().as_str_name(), "RAFT_ROLE_"), "term": r.term, "leader": r.leader, "last_log": r.last_log, "last_applied": r.last_applied,
            "last_snapshot": r.last_snapshot, "last_purged": r.last_purged, "voters": r.voters,
        })
    });
    let layers: Vec<_> = n
        .layers
        .iter()
        .map(|l| json!({ "layer": layer(l.layer()), "tables": l.tables, "files": l.files, "rows": l.rows, "bytes": l.bytes }))
        .collect();
    let labels: serde_json::Map<_, _> =
        n.labels.iter().map(|(k, v)| (k.clone(), Value::from(v.as_str()))).collect();
    json!({
        "id": n.id, "name": n.name, "version": n.version, "cluster_id": n.cluster_id, "health": word(n.health().as_str_name(), "NODE_HEALTH_"),
        "ready": n.ready, "warnings": n.warnings,
        "problems": n.problems, "admin_address": n.admin_address, "flight_address": n.flight_address, "metrics_address": n.metrics_address,
        "postgres_address": n.postgres_address, "console_address": n.console_address,
        "storage_url": n.storage_url, "started_at": time(&n.started_at), "memory": super::bytes(n.memory_bytes), "memory_bytes": n.memory_bytes,
        "zone": text(&n.zone), "labels": labels, "raft": raft, "layers": layers,
    })
}
