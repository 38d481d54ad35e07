//! Finds the keys that a source has given to someone else as well as to the person.
//!
//! A key is in question if it has had another email address in the column of the person's. That is
//! a second owner, and not a change of address, if the address also has another key, or if it is
//! current and its row shares no name with the person's versions.

use std::collections::{BTreeMap, BTreeSet};

use arrow::array::RecordBatch;
use futures::TryStreamExt as _;
use lakewright_actors::pipeline::subject::{cells, Subject};
use lakewright_actors::services::erased::pinned_packs;
use lakewright_actors::services::Services;
use lakewright_catalog::records::Table;
use lakewright_proto::{Layer, TenantId};
use lakewright_storage::pack::VersionType;
use lakewright_storage::silver::live_rows;
use lakewright_storage::Result;

use crate::derived::{is_distinctive, traces};
use crate::rewrite::{deleted, Found, RowKey};

/// Keys by their other address, in lower case.
type Candidates = BTreeMap<String, Vec<RowKey>>;

/// One version of a key, with its texts in lower case.
#[derive(Clone, Default)]
struct Version {
    key: String,
    email: String,
    texts: BTreeSet<String>,
}

fn versions(rows: &RecordBatch, email_column: &str) -> Result<Vec<Version>> {
    let mut all = vec![Version::default(); rows.num_rows()];
    for (field, column) in rows.schema_ref().fields().iter().zip(rows.columns()) {
        let name = field.name().as_str();
        if name == "_source_key" {
            cells(column, &mut |row, key| key.clone_into(&mut all[row].key))?;
        } else if name == email_column {
            cells(column, &mut |row, email| all[row].email = email.trim().to_lowercase())?;
        } else if !name.starts_with('_') {
            cells(column, &mut |row, text| {
                all[row].texts.extend(is_distinctive(text).then(|| text.trim().to_lowercase()));
            })?;
        }
    }
    for version in &mut all {
        version.texts.remove(&version.key.to_lowercase());
    }
    Ok(all)
}

/// Returns the keys with a second owner. `found` and `subject` must cover all their versions.
pub(super) async fn contested(
    services: &Services,
    tenant: TenantId,
    found: &Found,
    subject: &Subject,
) -> Result<BTreeSet<RowKey>> {
    let mut columns = BTreeMap::<(String, String), Candidates>::new();
    for (of, emails) in &found.keys {
        let (own, rest): (Vec<_>, Vec<_>) =
            emails.iter().partition(|(column, email)| subject.cell(&of.table, column, email));
        for (column, email) in rest {
            if own.iter().any(|(identifying, _)| identifying == column) {
                let candidates = columns.entry((of.table.clone(), column.clone())).or_default();
                candidates.entry(email.to_lowercase()).or_default().push(of.clone());
            }
        }
    }
    let mut contested = BTreeSet::new();
    for ((name, column), candidates) in columns {
        let table = services.catalog.view().table_by_name(tenant, Layer::Silver, &name)?;
        if let Some(table) = table {
            contested.extend(in_column(services, &table, &column, &candidates, subject).await?);
        }
    }
    Ok(contested)
}

/// A source that numbers the versions of a key says that they describe one thing.
fn numbers_versions(services: &Services, table: &Table) -> Result<bool> {
    let packs = pinned_packs(services, table.tenant_id)?;
    let entity = packs.iter().flat_map(|pack| pack.entities()).find(|e| e.table() == table.name);
    Ok(entity.is_some_and(|entity| matches!(entity.version(), Some((_, VersionType::Int)))))
}

async fn in_column(
    services: &Services,
    table: &Table,
    column: &str,
    candidates: &Candidates,
    subject: &Subject,
) -> Result<BTreeSet<RowKey>> {
    let changes = services.catalog.view().table(table.changes.unwrap_or(table.id))?;
    let mut unique = BTreeSet::new();
    let mut collect = |rows: &RecordBatch| -> Result<()> {
        for version in versions(rows, column)? {
            if subject.cell(&table.name, column, &version.email) {
                unique.extend(version.texts);
            }
        }
        Ok(())
    };
    traces::scan(services, &changes, subject, true, &mut collect).await?;

    let mut contested = BTreeSet::new();
    let mut compare = |rows: &RecordBatch| -> Result<()> {
        for other in versions(rows, column)? {
            // The same key in another generation is no evidence of a second person.
            let keys = candidates.get(&other.email).into_iter().flatten();
            contested.extend(keys.filter(|of| of.key != other.key).cloned());
            for text in &other.texts {
                unique.remove(text);
            }
        }
        Ok(())
    };
    traces::scan(services, &changes, subject, false, &mut compare).await?;
    traces::scan(services, table, subject, false, &mut compare).await?;
    if numbers_versions(services, table)? {
        return Ok(contested);
    }

    let files = services.catalog.view().table_snapshot(table, None)?.files;
    for stored in files {
        let gone = deleted(&services.store, stored.vector.as_ref()).await?;
        let mut batches = live_rows(&services.store, &stored.file, &gone, None).await?;
        while let Some(batch) = batches.try_next().await? {
            for current in versions(&batch, column)? {
                let Some(keys) = candidates.get(&current.email) else { continue };
                // One word, such as a city, can agree by chance.
                let shared = current.texts.intersection(&unique);
                if shared.flat_map(|text| text.split_whitespace()).count() < 2 {
                    contested.extend(keys.iter().filter(|of| of.key == current.key).cloned());
                }
            }
            tokio::task::yield_now().await;
        }
    }
    Ok(contested)
}
