//! Searches all of a tenant's catalog records for a person's identifiers.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use lakewright_actors::services::Services;
use lakewright_catalog::keyspace::{GoldBuilds, KeySpace as _, Packs, TableLineages, TableRecords};
use lakewright_proto::{Layer, TenantId};
use lakewright_query::QueryEngine;
use lakewright_storage::Result;

use crate::detector::Detector;
use crate::rewrite::blocking;

/// The catalog records of one kind that contain an identifier or quote the person.
#[derive(Clone, Debug, Default)]
pub struct Records {
    /// Those that an erasure clears or deletes.
    pub cleared: u64,
    /// Those that keep an identifier.
    pub kept: u64,
    /// The tables and views whose stored SQL is among the kept ones.
    pub definitions: BTreeSet<String>,
}

/// Records by the name of their key space.
pub type RecordsByKind = BTreeMap<&'static str, Records>;

/// Counts the records that have an identifier. `cleared` has the keys of those that will lose it.
pub(crate) async fn search(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    detector: &Arc<Detector>,
    cleared: BTreeSet<Vec<u8>>,
) -> Result<RecordsByKind> {
    let catalog = services.catalog.clone();
    let shared = Arc::clone(detector);
    let (mut kinds, packs, traced) = blocking(move || {
        let mut kinds = RecordsByKind::new();
        let mut packs = BTreeSet::new();
        let mut traced = BTreeSet::new();
        catalog.each_tenant_record(tenant, |record| {
            if cleared.contains(record.key) {
                kinds.entry(record.space).or_default().cleared += 1;
            } else if record.texts()?.iter().any(|text| shared.bytes(text.as_bytes())) {
                kinds.entry(record.space).or_default().kept += 1;
                if record.space == Packs::NAME {
                    packs.insert(Packs::decode_key(record.key)?);
                } else if record.space == TableLineages::NAME {
                    traced.insert(TableLineages::decode_key(record.key)?.0);
                }
            }
            Ok(())
        })?;
        Ok((kinds, packs, traced))
    })
    .await?;
    let with_sql = [Packs::NAME, TableLineages::NAME, TableRecords::NAME];
    let kind = with_sql.into_iter().find(|kind| kinds.contains_key(kind));
    if let Some(records) = kind.and_then(|kind| kinds.get_mut(kind)) {
        let mut names = Vec::new();
        let tables = services.catalog.view().tables(tenant)?;
        for table in tables.iter().filter(|table| table.layer == Layer::Gold) {
            names.extend(traced.contains(&table.id).then(|| table.name.clone()));
            // Releases before 2.0 stored the statements of a SQL table as a pack version.
            services.catalog.each::<GoldBuilds>(&table.id, |_, build| {
                if build.is_frozen() && packs.contains(&build.pack) {
                    names.push(table.name.clone());
                }
            })?;
        }
        let views = engine.session(tenant, None)?.views()?;
        // Defaults, constraints and comments can have an identifier too.
        let named = views.all.iter().filter(|(_, view)| {
            serde_json::to_vec(view.as_ref()).is_ok_and(|definition| detector.bytes(&definition))
        });
        names.extend(named.map(|(key, _)| key.clone()));
        records.definitions =
            names.iter().map(|name| detector.printable(&format!("gold.{name}"))).collect();
    }
    Ok(kinds)
}
