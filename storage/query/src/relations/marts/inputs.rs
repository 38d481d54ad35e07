//! The state of a mart's inputs, which a build records so that later changes are detected.

use std::sync::Arc;

use lakewright_catalog::keyspace::{AccessTallies, GoldBuilds, PackPins, ViewVersions};
use lakewright_catalog::records::{GoldBuild, GoldInput, Table};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Error, Layer, TableId, TenantId};
use lakewright_storage::error::Result as StorageResult;
use lakewright_storage::pack::{Mart, SearchIndex};

use super::packs::LoadedPack;
use super::shapes::MartShape;
use super::{closed_rows, days, rates};
use crate::relations::scope::Scope;

/// Returns the input that represents a computed system table, if marts can read it.
pub(crate) fn counts_input(name: &str) -> Option<TableId> {
    GoldInput::COUNTS.iter().find(|(_, table)| *table == name).map(|(id, _)| *id)
}

/// The current state of an input.
#[derive(Clone, Debug)]
pub struct Input {
    /// What a build records.
    pub state: GoldInput,
    /// The time of the last change in microseconds since 1970, if it is known.
    pub changed_at: Option<i64>,
    /// The table's schema.
    pub layer: Layer,
}

impl Input {
    /// Returns the state of a table, or `None` if it does not exist or has never been written.
    pub fn of(
        view: &View<'_>,
        tenant: TenantId,
        layer: Layer,
        name: &str,
    ) -> Result<Option<Self>, Error> {
        if let Some(id) = counts_input(name).filter(|_| layer == Layer::System) {
            let state = pseudo_input(view, tenant, id)?;
            return Ok((state.looked_up > 0).then_some(Self { state, changed_at: None, layer }));
        }
        // These tables are created with their first rows.
        let is_written =
            matches!(layer, Layer::Gold | Layer::Platinum) || closed_rows::is(layer, name);
        let table = view.table_by_name(tenant, layer, stored_table(layer, name))?;
        match table.map(|table| view.committed_table(table)).transpose()? {
            Some(table) if is_written || table.updated_at > table.created_at => Ok(Some(Self {
                state: input_of(view, &table)?,
                changed_at: Some(table.updated_at),
                layer,
            })),
            _ => Ok(None),
        }
    }

    /// Returns the state of an index's table.
    pub fn of_index(
        view: &View<'_>,
        tenant: TenantId,
        index: &SearchIndex,
    ) -> Result<Option<Self>, Error> {
        let input = Self::of(view, tenant, index.layer, &index.table)?;
        Ok(input.map(|input| Self { state: recorded_by_index(input.layer, input.state), ..input }))
    }
}

/// Returns what an index records of its table. Of a Gold table that is only the version, because the
/// catalog refuses to drop a table that a build names, and a change of its columns replaces it.
pub(crate) fn recorded_by_index(layer: Layer, input: GoldInput) -> GoldInput {
    match layer {
        Layer::Gold => GoldInput { table: GoldInput::DEFINITIONS, ..input },
        _ => input,
    }
}

/// Returns the newest build of a table, in which an index names its Gold table again.
pub(crate) fn traced_build(view: &View<'_>, table: &Table) -> StorageResult<Option<GoldBuild>> {
    let mut build = last_build(view, table.id)?;
    let indexed = table.subject.strip_prefix("gold.").filter(|_| table.layer == Layer::Platinum);
    let indexed = indexed.map(|name| view.table_by_name(table.tenant_id, Layer::Gold, name));
    if let Some((build, indexed)) = build.as_mut().zip(indexed.transpose()?.flatten()) {
        build.inputs.iter_mut().for_each(|input| input.table = indexed.id);
    }
    Ok(build)
}

impl MartShape {
    /// Returns whether the mart reads no table that ingestion fills.
    pub fn is_constant(&self) -> bool {
        self.reads.iter().all(|(layer, name)| *layer == Layer::System && name == rates::NAME)
    }

    /// Returns the state of the mart's inputs other than marts.
    pub fn inputs(&self, view: &View<'_>, tenant: TenantId) -> Result<Vec<Input>, Error> {
        let mut inputs: Vec<Input> = Vec::new();
        let is_table = |(layer, name): &&(Layer, String)| {
            matches!(layer, Layer::Silver | Layer::System) || self.frozen.contains(name)
        };
        for (layer, name) in self.reads.iter().filter(is_table) {
            let input =
                Input::of(view, tenant, *layer, name)?.filter(|_| !self.lent.contains(name));
            let input = input.filter(|new| inputs.iter().all(|listed| listed.state != new.state));
            inputs.extend(input);
        }
        if self.uses_definitions {
            inputs.push(Input {
                state: pseudo_input(view, tenant, GoldInput::DEFINITIONS)?,
                changed_at: None,
                layer: Layer::System,
            });
        }
        Ok(inputs)
    }
}

/// Returns the table whose commits change `name`: that of `TABLE__changes` or `MART__days`.
pub fn stored_table(layer: Layer, name: &str) -> &str {
    name.strip_suffix("__changes").unwrap_or_else(|| days::base(layer, name))
}

/// Returns the newest build of a table.
pub fn last_build(view: &View<'_>, table: TableId) -> StorageResult<Option<GoldBuild>> {
    Ok(view.previous::<GoldBuilds>(&table, &(table, u32::MAX))?.map(|(_, build)| build))
}

/// Returns the state of a stored table.
pub(crate) fn input_of(view: &View<'_>, table: &Table) -> StorageResult<GoldInput> {
    match table.layer {
        Layer::Silver => view.gold_input(table),
        _ => Ok(GoldInput::at_version(table.id, table.version)),
    }
}

/// Returns the state of an input that is not a stored table.
pub(crate) fn pseudo_input(
    view: &View<'_>,
    tenant: TenantId,
    id: TableId,
) -> StorageResult<GoldInput> {
    if id == GoldInput::ACCESS {
        let tally = view.get::<AccessTallies>(&tenant)?.unwrap_or_default();
        return Ok(GoldInput::at_version(id, tally.version));
    }
    if id == GoldInput::AUDIT {
        return Ok(GoldInput::at_version(id, view.audit_days_version(tenant)?));
    }
    // Views change often and define neither metrics nor rates.
    let views = view.get::<ViewVersions>(&tenant)?.unwrap_or_default();
    let pinned = view.scan::<PackPins>(&tenant)?.into_iter().map(|(_, hash)| hash);
    let hashes: String = pinned.filter(|hash| !views.contains(hash)).collect();
    Ok(GoldInput::at_version(id, xxhash_rust::xxh3::xxh3_64(hashes.as_bytes())))
}

impl Scope {
    /// Finds a table that a mart's `requires` names.
    fn required_table(&self, name: &str) -> StorageResult<Option<Table>> {
        for layer in [Layer::Silver, Layer::System] {
            let plain = name.strip_prefix(&format!("{layer}.")).unwrap_or(name);
            if let Some(table) = self.find(layer, plain)? {
                return Ok(Some(table));
            }
        }
        Ok(None)
    }

    /// Returns whether a mart has no `requires`, or one of those tables has had rows or a supplement.
    pub(crate) fn is_required(&self, pack: &Arc<LoadedPack>, mart: &Mart) -> StorageResult<bool> {
        let packs = self.packs()?;
        let is_supplemented = packs
            .iter()
            .flat_map(|pinned| pinned.pack.supplements())
            .any(|(table, _)| mart.requires.iter().any(|name| name == table));
        if is_supplemented {
            return Ok(true);
        }
        let scope = self.of_mart(pack, mart);
        for name in &mart.requires {
            // A lent table has no rows, and its record is slow to derive.
            let is_lent = scope.lenders().any(|lender| lender.entity(name).is_some())
                && !scope.overrides.contains_key(name)
                && self.catalog.view().table_by_name(self.tenant, Layer::Silver, name)?.is_none();
            if is_lent {
                continue;
            }
            let Some(table) = scope.required_table(name)? else { continue };
            let changes = || scope.find(table.layer, &format!("{}__changes", table.name));
            let has_trial_rows =
                scope.overrides.get(&table.name).is_some_and(|t| !t.files.is_empty());
            if table.rows > 0
                || has_trial_rows
                || changes()?.is_some_and(|changes| changes.rows > 0)
            {
                return Ok(true);
            }
        }
        Ok(mart.requires.is_empty())
    }

    /// Returns whether `requires` can name a table in this session.
    pub(crate) fn can_require(&self, name: &str) -> Result<bool, Error> {
        let table = self.required_table(name)?;
        Ok(table.is_some_and(|t| t.layer == Layer::Silver || t.name != rates::NAME))
    }
}
