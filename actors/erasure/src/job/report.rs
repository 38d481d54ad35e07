//! The content of a certificate.

use std::collections::{BTreeMap, BTreeSet};

use chrono::{DateTime, SecondsFormat};
use lakewright_actors::services::Services;
use lakewright_catalog::keyspace::{GoldBuilds, Tenants};
use lakewright_catalog::records::{RewrittenFile, SubjectErasure, TermScope};
use lakewright_catalog::{ORPHAN_AGE_US, Read as _};
use lakewright_proto::{Error, Layer};
use lakewright_storage::clock::cluster_us;
use lakewright_storage::paths::Key;
use serde_json::{Value, json};

use super::KeptBackup;
use super::rescan::Rescan;
use crate::derived::records::RecordsByKind;
use crate::derived::review::Review;
use crate::detector::{Detector, is_searchable};
use crate::rewrite::Found;

/// The places that no erasure searches, and what they can hold.
const NEVER_CHECKED: [(&str, &str); 7] = [
    ("object_versions", "earlier versions, replicas and snapshots of the lake's storage"),
    ("backups", "catalog backups with their journal and archive files, which can quote values"),
    ("catalog_history", "the access log, and records that the catalog has replaced"),
    ("node_files", "the Raft log, the catalog's files and log files on each node"),
    ("sinks", "vector stores are synchronized but not searched"),
    ("external", "sources, exports, query results, and delivered alerts and lineage events"),
    ("encodings", "values that a source hashed, encrypted, compressed or spelled differently"),
];

/// The results of the last step.
pub(super) struct Checks {
    pub matches: Found,
    pub rescan: Rescan,
    pub records: RecordsByKind,
    pub review: Review,
    /// The number of deleted saved charts and queries.
    pub saved_items: u64,
    pub kept_uploads: u64,
    pub backups: Vec<KeptBackup>,
    /// Whether the bucket keeps deleted objects, if it could be asked.
    pub keeps_versions: Option<bool>,
    /// The Silver tables with records that were kept despite one of the subject's keys.
    pub spared: BTreeSet<String>,
    /// The marts with days that could not be recomputed.
    pub untraced: BTreeSet<String>,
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
    detector: &Detector,
    checks: &Checks,
) -> Result<Value, Error> {
    let files = crate::commands::rewritten(services, request)?;
    let exceptions = exceptions(services, request, detector, checks)?;
    let view = services.catalog.view();
    let tenant = request.tenant;
    let floor = view.erasure_floor(&tenant)?;
    let mut rebuilt = Vec::new();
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
            "holds": "no rows; alerts, profiles and archived runs in it may quote single values",
        })
    });
    let matches = checks.review.matches.iter().map(|hit| {
        let table = detector.printable(&hit.table);
        let column = detector.printable(&hit.column);
        json!({ "table": table, "column": column, "rows": hit.rows })
    });
    let sinks = view.running_sinks(tenant)?.into_iter().map(|sink| sink.name);
    let slug = view.get::<Tenants>(&tenant)?.map(|record| record.slug);
    Ok(json!({
        "format": 1,
        "cluster": view.public_id(&services.cluster)?.to_string(),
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
        "catalog_records_cleared": request.cleared + checks.saved_items,
        "rescan": {
            "files": checks.matches.files_scanned,
            "rows": checks.matches.rows_scanned,
            "hits": checks.matches.tables.values().map(|hits| hits.rows).sum::<u64>(),
            "objects": checks.rescan.objects,
            "bytes": checks.rescan.bytes,
            "objects_with_mentions": checks.rescan.hits.len(),
        },
        "backups": backups.collect::<Vec<_>>(),
        "matches": matches.collect::<Vec<_>>(),
        "exceptions": exceptions,
        "not_checked": not_checked(request, &checks.rescan),
    }))
}

fn not_checked(request: &SubjectErasure, rescan: &Rescan) -> Vec<Value> {
    let ids =
        ("other_columns", "an ID that was given with a column is searched only in that column");
    let ids = (!request.terms.iter().all(is_searchable)).then_some(ids);
    let places = NEVER_CHECKED.into_iter().chain(ids);
    let objects = rescan.opaque.iter().map(
        |((place, detail), count)| json!({ "place": place, "detail": detail, "objects": count }),
    );
    places
        .map(|(place, detail)| json!({ "place": place, "detail": detail }))
        .chain(objects)
        .collect()
}

fn exceptions(
    services: &Services,
    request: &SubjectErasure,
    detector: &Detector,
    checks: &Checks,
) -> Result<Vec<Value>, Error> {
    let view = services.catalog.view();
    let mut all = Vec::new();
    if !checks.rescan.hits.is_empty() {
        // The name of an uploaded file can identify the person.
        let objects = checks.rescan.hits.iter().map(|path| match path.parse::<Key>() {
            Ok(_) => path.clone(),
            Err(_) => path.split('/').take(3).collect::<Vec<_>>().join("/"),
        });
        all.push(json!({
            "kind": "mentions",
            "reason": "an identifier occurs in records that the request does not select; \
                       `erase run --mention` erases those that have it as whole words",
            "objects": objects.collect::<Vec<_>>(),
        }));
    }
    if checks.keeps_versions != Some(false) {
        let reason = match checks.keeps_versions {
            Some(_) => {
                "the bucket keeps old versions of the deleted objects; expire or delete them"
            }
            None => "the bucket's versioning cannot be read, so it may keep the deleted objects",
        };
        all.push(json!({ "kind": "versions", "reason": reason }));
    }
    if !checks.records.is_empty() {
        let counts: BTreeMap<_, _> =
            checks.records.iter().map(|(kind, outcome)| (*kind, outcome.kept)).collect();
        let definitions = checks.records.values().flat_map(|outcome| &outcome.definitions);
        all.push(json!({
            "kind": "catalog",
            "reason": "an identifier occurs in the catalog, such as in a file name, a user account \
                       or the stored SQL of a table or view",
            "records": counts.keys().collect::<Vec<_>>(),
            "counts": counts,
            "definitions": definitions.collect::<Vec<_>>(),
        }));
    }
    if !checks.review.sql_tables.is_empty() {
        let reason = "rows of SQL tables have one of the subject's values, but neither an \
                      identifier nor lineage to an erased row, and were kept";
        let tables: Vec<_> =
            checks.review.sql_tables.iter().map(|name| detector.printable(name)).collect();
        all.push(json!({ "kind": "matches", "reason": reason, "tables": tables }));
    }
    if !checks.spared.is_empty() {
        let reason = "records that have one of the subject's keys but no identifier were kept, \
                      because the key may have been someone else's";
        let tables: Vec<_> = checks.spared.iter().map(|name| format!("silver.{name}")).collect();
        all.push(json!({ "kind": "keys", "reason": reason, "tables": tables }));
    }
    if !checks.untraced.is_empty() {
        let reason = "some rows cannot be recomputed, so values that come from the subject's may \
                      remain in them";
        all.push(json!({ "kind": "derived", "reason": reason, "tables": checks.untraced }));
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
        if pack.files.iter().any(|file| detector.bytes(&file.content)) {
            let reason = "an identifier occurs in the text of a pack; load a version without it";
            all.push(json!({ "kind": "pack", "reason": reason, "pack": pack.name }));
        }
    }
    let floor = view.erasure_floor(&request.tenant)?;
    let mut marts = Vec::new();
    for table in view.tables(request.tenant)?.into_iter().filter(|t| t.layer == Layer::Gold) {
        let first = view.between::<GoldBuilds>(&(table.id, 0), &(table.id, u32::MAX), 1)?;
        if first.iter().any(|(_, build)| build.snapshot < floor) {
            marts.push(format!("gold.{}", table.name));
        }
    }
    if !marts.is_empty() {
        let reason = "the totals of past days are kept, and may include the subject";
        all.push(json!({ "kind": "aggregates", "reason": reason, "tables": marts }));
    }
    Ok(all)
}
