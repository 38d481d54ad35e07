//! The content of a certificate.

use std::collections::BTreeMap;

use chrono::{DateTime, SecondsFormat};
use lakewright_actors::pipeline::subject::Subject;
use lakewright_actors::services::Services;
use lakewright_catalog::keyspace::{GoldBuilds, Sinks, Tenants};
use lakewright_catalog::records::{RewrittenFile, SubjectErasure, TermScope};
use lakewright_catalog::{Read as _, ORPHAN_AGE_US};
use lakewright_proto::{Error, Layer};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::paths::Key;
use serde_json::{json, Value};

use super::KeptBackup;
use crate::rewrite::{Found, Rescan};

/// The results of the last step.
pub(super) struct Checks {
    pub found: Found,
    pub rescan: Rescan,
    pub kept_uploads: u64,
    pub backups: Vec<KeptBackup>,
}

fn time(us: i64) -> String {
    DateTime::from_timestamp_micros(us)
        .unwrap_or_default()
        .to_rfc3339_opts(SecondsFormat::Secs, true)
}

pub(super) fn rows_by_table(files: &[RewrittenFile]) -> BTreeMap<String, u64> {
    let mut rows = BTreeMap::new();
    for file in files {
        *rows.entry(file.table.clone()).or_default() += file.rows;
    }
    rows
}

pub(super) fn certificate(
    services: &Services,
    request: &SubjectErasure,
    mentions: &Subject,
    checks: &Checks,
) -> Result<Value, Error> {
    let files = crate::commands::rewritten(services, request)?;
    let exceptions = exceptions(services, request, mentions, checks)?;
    let (view, tenant) = (services.catalog.view(), request.tenant);
    let (floor, mut rebuilt) = (view.erasure_floor(&tenant)?, Vec::new());
    for table in view.tables(tenant)? {
        let last = view.previous::<GoldBuilds>(&table.id, &(table.id, u32::MAX))?;
        if last.is_some_and(|(_, build)| build.snapshot >= floor) {
            rebuilt.push(format!("{}.{}", table.layer, table.name));
        }
    }
    let subject = request.terms.iter().map(|term| {
        let matches = match &term.scope {
            TermScope::Field => "field".to_owned(),
            TermScope::Mention => "mention".to_owned(),
            TermScope::Column { table, column } => {
                format!("column {}.{column}", table.as_deref().unwrap_or("*"))
            }
        };
        json!({ "matches": matches, "hmac_sha256": hex::encode(term.hmac) })
    });
    let backups = checks.backups.iter().filter(|backup| backup.version < floor).map(|backup| {
        json!({
            "id": backup.id,
            "created_at": time(backup.created_at),
            "expires_at": backup.expires_at.map(time),
            "holds": "no rows; alerts and profiles in it may quote single values",
        })
    });
    let sinks = view.scan::<Sinks>(&tenant)?.into_iter().map(|(_, sink)| sink.name);
    let slug = view.get::<Tenants>(&tenant)?.map(|record| record.slug);
    Ok(json!({
        "format": 1,
        "cluster": services.cluster.id.to_string(),
        "tenant": slug,
        "tenant_id": tenant.to_string(),
        "number": request.number,
        "reference": request.reference,
        "requested_by": request.requested_by,
        "requested_at": time(request.requested_at),
        "completed_at": time(cluster_us()),
        "subject": subject.collect::<Vec<_>>(),
        "tables": rows_by_table(&files),
        "files": files,
        "rebuilt": rebuilt,
        "sinks": sinks.collect::<Vec<_>>(),
        "catalog_records_cleared": request.cleared,
        "rescan": {
            "files": checks.found.files_scanned,
            "rows": checks.found.rows_scanned,
            "hits": checks.found.tables.values().map(|hits| hits.rows).sum::<u64>(),
            "objects": checks.rescan.objects,
            "bytes": checks.rescan.bytes,
            "objects_with_mentions": checks.rescan.hits.len(),
        },
        "backups": backups.collect::<Vec<_>>(),
        "exceptions": exceptions,
    }))
}

fn exceptions(
    services: &Services,
    request: &SubjectErasure,
    mentions: &Subject,
    checks: &Checks,
) -> Result<Vec<Value>, Error> {
    let (view, mut all) = (services.catalog.view(), Vec::new());
    if !checks.rescan.hits.is_empty() {
        // The name of an uploaded file can identify the person.
        let objects = checks.rescan.hits.iter().map(|path| match path.parse::<Key>() {
            Ok(_) => path.clone(),
            Err(_) => path.split('/').take(3).collect::<Vec<_>>().join("/"),
        });
        all.push(json!({
            "kind": "mentions",
            "reason": "an identifier occurs in records that the request does not select; \
                       `erase run --mention` erases those too",
            "objects": objects.collect::<Vec<_>>(),
        }));
    }
    if checks.kept_uploads > 0 {
        all.push(json!({
            "kind": "uploads",
            "reason": "uploaded files that have not been ingested are deleted after a day",
            "files": checks.kept_uploads,
            "until": time(request.requested_at + ORPHAN_AGE_US),
        }));
    }
    for pack in view.pinned_packs(request.tenant)? {
        if pack.files.iter().any(|file| mentions.text(&file.content)) {
            let reason = "an identifier occurs in the text of a pack; load a version without it";
            all.push(json!({ "kind": "pack", "reason": reason, "pack": pack.name }));
        }
    }
    let (floor, mut marts) = (view.erasure_floor(&request.tenant)?, Vec::new());
    for table in view.tables(request.tenant)?.into_iter().filter(|t| t.layer == Layer::Gold) {
        let first = view.between::<GoldBuilds>(&(table.id, 0), &(table.id, u32::MAX), 1)?;
        if first.iter().any(|(_, build)| build.snapshot < floor) {
            marts.push(format!("gold.{}", table.name));
        }
    }
    if !marts.is_empty() {
        let reason = "past days cannot be recomputed, so their totals may include the subject";
        all.push(json!({ "kind": "aggregates", "reason": reason, "tables": marts }));
    }
    Ok(all)
}
