//! Probes search indexes for recall, compared with an exact scan, and for freshness, compared with
//! the table's state at the previous probe. Unchanged indexes are not probed again.

use lakewright_actors::services::Services;
use lakewright_catalog::command::Command;
use lakewright_catalog::keyspace::IndexProbes;
use lakewright_catalog::records::{GoldBuild, IndexProbe};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{CommitSeq, Error, TableId, TenantId};
use lakewright_query::QueryEngine;
use lakewright_search::segment::blocking;
use lakewright_search::vectors_of;
use lakewright_storage::pack::SearchIndex;

use super::search::last;

/// A pending probe whose recall is not measured yet.
struct PendingProbe {
    table: TableId,
    probe: IndexProbe,
    /// When the index was last probed, or else created.
    since: i64,
}

fn wanted(
    view: &View<'_>,
    tenant: TenantId,
    index: &SearchIndex,
) -> Result<Option<PendingProbe>, Error> {
    // A Gold table has no watermark, so its index is never late.
    let rows = view.table_by_name(tenant, index.layer, &index.table)?;
    let Some((rows, (table, texts))) = rows.zip(last(view, tenant, &index.name)?) else {
        return Ok(None);
    };
    let vectors = last(view, tenant, &vectors_of(&index.name))?;
    let reached = |build: &GoldBuild| build.inputs.first().map(|input| input.watermark);
    let reached: Option<CommitSeq> = match index.model {
        Some(_) => vectors.as_ref().and_then(|(_, build)| reached(build)),
        None => reached(&texts),
    };
    let before = view.get::<IndexProbes>(&table.id)?.unwrap_or_default();
    let probe = IndexProbe {
        snapshot: view.version()?,
        watermark: view.gold_input(&rows)?.watermark,
        is_late: reached.unwrap_or_default() < before.watermark,
        ..IndexProbe::default()
    };
    let has_changed = (probe.watermark, probe.is_late) != (before.watermark, before.is_late)
        || vectors.is_some_and(|(vectors, _)| vectors.version > before.snapshot);
    Ok(has_changed.then_some(PendingProbe {
        table: table.id,
        probe,
        since: before.at.max(table.created_at),
    }))
}

/// Probes an index if due. Returns the next check time, or `None` to wait for a change.
pub async fn probe(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    index: &SearchIndex,
    now: i64,
) -> Result<Option<i64>, Error> {
    let wanted = wanted(&services.catalog.view(), tenant, index)?;
    let Some(PendingProbe { table, mut probe, since }) = wanted else { return Ok(None) };
    if now < after(engine, since) {
        return Ok(Some(after(engine, since)));
    }
    if index.model.is_some() {
        let seed = probe.snapshot;
        let open = engine.session(tenant, Some(seed))?.search_index(&index.name).await?;
        (probe.found, probe.wanted) = blocking(move || open.index.vectors().recall(seed)).await?;
    }
    services.catalog.propose("node", Command::NoteProbe(table, probe)).await?;
    Ok(Some(after(engine, now)))
}

/// Returns the time of the next probe after one at `at`.
pub fn after(engine: &QueryEngine, at: i64) -> i64 {
    at.saturating_add(engine.options().probe_every.as_micros().try_into().unwrap_or(i64::MAX))
}
