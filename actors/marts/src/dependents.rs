//! Finds the marts and search indexes that depend on Silver tables.

use std::collections::BTreeSet;

use lakewright_actors::services::Services;
use lakewright_catalog::keyspace::{Alerts, PackPins};
use lakewright_catalog::records::{GoldBuild, GoldInput, Table};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, Layer, TenantId, boxed};
use lakewright_query::QueryEngine;
use lakewright_query::marts::{Input, stored_table};
use lakewright_search::vectors_of;
use lakewright_storage::clock::cluster_us;

use crate::{Status, search, status};

/// Returns the marts that read these tables, directly or through other marts. Each follows one of
/// its inputs.
#[boxed]
pub async fn marts(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    tables: &[Table],
) -> Result<Vec<(Layer, String)>, Error> {
    let mut rest = status(services, engine, tenant, None, cluster_us()).await?;
    // The others have nothing to be built from.
    rest.retain(|mart| mart.is_stale || mart.last.is_some());
    let view = services.catalog.view();
    let mut changed: BTreeSet<(Layer, String)> =
        tables.iter().map(|table| (table.layer, table.name.clone())).collect();
    let mut dependents = Vec::new();
    loop {
        let (readers, others): (Vec<_>, _) =
            rest.into_iter().partition(|mart| may_read(&view, mart, &changed));
        if readers.is_empty() {
            return Ok(dependents);
        }
        dependents.extend(readers.into_iter().map(|reader| (reader.mart.layer, reader.mart.name)));
        changed.extend(dependents.iter().cloned());
        rest = others;
    }
}

fn may_read(view: &View<'_>, mart: &Status, tables: &BTreeSet<(Layer, String)>) -> bool {
    let is_named = |read: &String| {
        let (schema, name) = read.split_once('.').unwrap_or_default();
        tables.iter().any(|(layer, table_name)| {
            layer.as_str() == schema && table_name == stored_table(*layer, name)
        })
    };
    let was_read = |input: &GoldInput| {
        view.table(input.table).is_ok_and(|table| tables.contains(&(table.layer, table.name)))
    };
    // The inputs of a query that can no longer be planned are those of its last build.
    let is_unplanned = mart.reads.is_empty() && mart.error.is_some();
    mart.reads.iter().any(is_named)
        || mart.last.as_ref().map_or(is_unplanned, |last| last.inputs.iter().any(was_read))
}

/// The state that a search index and its vectors must reach.
pub struct IndexGoal {
    tenant: TenantId,
    /// The Platinum tables of the index: its own, and that of its vectors if it has a model.
    parts: Vec<String>,
    input: GoldInput,
}

/// Returns the search indexes of these tables, each with the present state of its table.
pub fn indexes(
    services: &Services,
    engine: &QueryEngine,
    tenant: TenantId,
    tables: &[Table],
) -> Result<Vec<IndexGoal>, Error> {
    let mut goals = Vec::new();
    for pinned in engine.packs(tenant)?.iter() {
        for index in pinned.pack.search() {
            if !tables.iter().any(|table| index.is_on(table.layer, &table.name)) {
                continue;
            }
            let input = Input::of(&services.catalog.view(), tenant, index.layer, &index.table)?;
            let mut parts = vec![index.name.clone()];
            parts.extend(index.model.as_ref().map(|_| vectors_of(&index.name)));
            goals.extend(input.map(|input| IndexGoal { tenant, parts, input: input.state }));
        }
    }
    Ok(goals)
}

impl IndexGoal {
    /// Returns the qualified name of the index.
    pub fn name(&self) -> String {
        format!("{}.{}", Layer::Platinum, self.parts[0])
    }

    /// Returns `None` while the index is behind, unless its builds fail.
    pub fn outcome(&self, view: &View<'_>) -> Result<Option<Result<(), String>>, Error> {
        let pins = view.scan::<PackPins>(&self.tenant)?;
        for part in &self.parts {
            let last = search::last(view, self.tenant, part)?.map(|(_, build)| build);
            let is_pinned = |last: &GoldBuild| pins.iter().any(|(_, pack)| *pack == last.pack);
            if !last.as_ref().is_some_and(|last| is_pinned(last) && self.is_met_by(last)) {
                let built_at = last.map_or(0, |last| last.built_at);
                return Ok(self.failure(view, part, built_at)?.map(Err));
            }
        }
        Ok(Some(Ok(())))
    }

    fn is_met_by(&self, build: &GoldBuild) -> bool {
        let goal = &self.input;
        build.inputs.iter().any(|read| {
            read.table == goal.table
                && read.watermark >= goal.watermark
                && read.looked_up >= goal.looked_up
                && read.rebuilt_at >= goal.rebuilt_at
        })
    }

    /// Returns the message of a failure that no build has followed.
    fn failure(&self, view: &View<'_>, part: &str, built_at: i64) -> Result<Option<String>, Error> {
        let since = (self.tenant, u64::try_from(built_at).unwrap_or_default());
        let alerts = view.between::<Alerts>(&since, &(self.tenant, u64::MAX), usize::MAX)?;
        let mut alerts = alerts.into_iter().rev().map(|(_, alert)| alert);
        let failure = alerts.find(|alert| {
            alert.kind == "mart_failed" && alert.subject == part && alert.at > built_at
        });
        Ok(failure.map(|alert| alert.display_message()))
    }
}
