//! Detects schema drift in recent records: fields that no pack maps, and mapped fields that the
//! source no longer sends. [`fields`] collects the statistics.

mod fields;

use std::sync::Arc;

use arrow_array::Array as _;
use arrow_array::cast::AsArray;
use arrow_array::types::TimestampMicrosecondType;
use lakewright_catalog::records::BronzeSource;
use lakewright_proto::{CommitSeq, Error, TenantId, boxed, quote};
use lakewright_query::QueryEngine;
use lakewright_storage::pack::{Entity, Pack};

pub use fields::{Missing, UnmappedField};

use lakewright_actors::error::WorkError;
use lakewright_actors::services::Services;
use lakewright_actors::supervision::merge::from_bronze::revalidate;

use super::diff::window::{Window, head};
use fields::Fields;

/// The drift report for one entity.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Drift {
    /// The entity.
    pub entity: String,
    /// Its Silver table.
    pub table: String,
    /// The number of accepted upserts that were checked.
    pub records: u64,
    /// The total number of Bronze records in the entity's streams.
    pub of: u64,
    /// The ingestion time of the oldest checked record, in Unix microseconds.
    pub since: Option<i64>,
    /// Unmapped fields, most frequent first.
    pub unnamed: Vec<UnmappedField>,
    /// Whether `unnamed` is truncated.
    pub is_cut: bool,
    /// Mapped fields that have stopped appearing or never appeared.
    pub missing: Vec<Missing>,
}

/// Checks a limited number of recent records for each of the tenant's entities, or only `entity`.
#[boxed]
pub async fn drift(
    services: &Arc<Services>,
    engine: &QueryEngine,
    tenant: TenantId,
    entity: Option<&str>,
    limit: u64,
) -> Result<Vec<Drift>, WorkError> {
    let pinned = services.catalog.view().pinned_packs(tenant)?;
    let mut out = Vec::new();
    for record in pinned {
        let pack = services.packs.pack(&services.catalog, &record.hash)?;
        for root_entity in
            pack.roots().filter(|e| entity.is_none_or(|name| name == e.name() || name == e.table()))
        {
            out.push(of_entity(services, engine, tenant, &pack, root_entity, limit).await?);
        }
    }
    Ok(out)
}

async fn of_entity(
    services: &Arc<Services>,
    engine: &QueryEngine,
    tenant: TenantId,
    pack: &Arc<Pack>,
    entity: &Entity,
    limit: u64,
) -> Result<Drift, WorkError> {
    let upto = head(&services.catalog.view())?;
    let window = Window::newest(services, tenant, entity.streams(), upto, limit)?;
    let mut fields = Fields::of(entity);
    let mut after = CommitSeq(0);
    while let Some((page, next)) = window.page(services, after)? {
        for commit in page.iter().filter(|c| matches!(c.source, BronzeSource::Read { .. })) {
            let packs = [Arc::clone(pack)];
            let take = |outputs: Vec<lakewright_actors::pipeline::PipelineOutput>| {
                let batches = outputs
                    .into_iter()
                    .flat_map(|o| o.entities)
                    .filter(|b| b.entity == entity.name());
                batches.for_each(|b| fields.take(&b));
            };
            revalidate(services, commit, &window.offsets(commit), &packs, take).await?;
        }
        after = next;
    }
    let mut missing = fields.missing();
    if !window.is_whole() {
        last_seen(engine, tenant, entity.table(), &mut missing).await?;
    }
    // List fields that disappeared before those that never appeared.
    missing.sort_by_key(|m| m.last_seen.is_none());
    let (unnamed, is_cut) = fields.unnamed();
    Ok(Drift {
        entity: entity.name().to_owned(),
        table: entity.table().to_owned(),
        records: fields.records,
        of: window.of,
        since: fields.since,
        unnamed,
        is_cut,
        missing,
    })
}

/// Finds when columns absent from the window last had a value, in one scan of those columns.
async fn last_seen(
    engine: &QueryEngine,
    tenant: TenantId,
    table: &str,
    missing: &mut [Missing],
) -> Result<(), Error> {
    let mut unseen: Vec<&mut Missing> =
        missing.iter_mut().filter(|m| m.last_seen.is_none()).collect();
    if unseen.is_empty() {
        return Ok(());
    }
    let aggregates: Vec<String> = (0..)
        .zip(&unseen)
        .map(|(i, m)| {
            format!(
                "max(CASE WHEN {} IS NOT NULL THEN _ingested_at END) AS n{i}",
                quote::identifier(&m.column)
            )
        })
        .collect();
    let batches = engine
        .session(tenant, None)?
        .collect(&format!("SELECT {} FROM silver.\"{table}\"", aggregates.join(", ")))
        .await?;
    let Some(row) = batches.iter().find(|b| b.num_rows() == 1) else { return Ok(()) };
    for (column, missing) in row.columns().iter().zip(&mut unseen) {
        missing.last_seen = column
            .as_primitive_opt::<TimestampMicrosecondType>()
            .filter(|c| c.is_valid(0))
            .map(|c| c.value(0));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
