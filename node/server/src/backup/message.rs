//! Backups in the admin API.

use lakewright_api::{admin as pb, time};

use super::Backup;

/// Converts a backup to its API message.
pub fn message(b: &Backup) -> pb::Backup {
    pb::Backup {
        id: b.id.to_string(),
        cluster_id: b.cluster_id.to_string(),
        incarnation: b.incarnation,
        version: b.version,
        log_index: b.log_index,
        catalog_time: Some(time(b.catalog_time)),
        created_at: Some(time(b.created_at)),
        size: b.size,
        sha256: b.sha256.clone(),
        lakewright: b.lakewright.clone(),
        key_fingerprint: b.key_fingerprint.clone(),
    }
}
