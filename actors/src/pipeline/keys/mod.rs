//! Determines how a table compares the keys of a run's records.
//!
//! The table decides, not the pack: a table that was created before level 13 compares keys as text
//! until it is repaired, so neither an upgrade nor a rebuild merges its rows.

mod form;

use std::borrow::Cow;
use std::collections::BTreeSet;

use arrow_array::StringArray;
use lakewright_catalog::keyspace::Tables;
use lakewright_catalog::records::{Connector, Run, RunMode, Table};
use lakewright_catalog::{Catalog, Read as _, View};
use lakewright_proto::{Layer, TenantId};
use lakewright_storage::pack::{Entity, KeyOrigin, Path};
use lakewright_storage::table::KeyType;

pub use self::form::KeyForm;
use super::verdict::row_state::RowState;
use crate::error::WorkError;

/// How one entity's keys are derived in one run. The default compares them as text.
#[derive(Clone, Debug, Default)]
pub struct KeyRule {
    /// The form of each part that has one.
    forms: Vec<Option<KeyForm>>,
    /// The files whose positional keys are ignored.
    keyed_files: BTreeSet<String>,
    /// Replaces the connector's scope.
    pub(super) scope: Option<String>,
    /// Whether the run may have marked a key as absent although it listed another spelling.
    pub(super) has_stale_markers: bool,
    /// Whether the key is `unique`, or a guess that nothing has checked against these files.
    pub(super) is_unchecked: bool,
    /// Whether the source has no versions, so that a supplied one gives the order of arrival.
    pub(super) has_arrival_order: bool,
}

/// Returns whether an entity uses the keys of a database, which compares typed values itself.
pub fn uses_source_keys(connector: &Connector, entity: &Entity) -> bool {
    connector.kind == "postgres" && !entity.is_rekeyed()
}

/// Finds an entity's table, which may have been renamed since this version of the pack.
fn table_of(
    view: &View<'_>,
    tenant: TenantId,
    entity: &Entity,
) -> Result<Option<Table>, WorkError> {
    let is_own = |table: &Table| table.buckets > 0 && table.subject == entity.name();
    let named = view.table_by_name(tenant, Layer::Silver, entity.table())?.filter(is_own);
    if named.is_some() {
        return Ok(named);
    }
    let all = view.scan::<Tables>(&(tenant, Layer::Silver))?.into_iter();
    Ok(all
        .map(|(_, table)| table)
        .filter(is_own)
        .find(|t| t.streams.iter().any(|s| entity.streams().contains(s))))
}

impl KeyRule {
    /// Returns the rule of the entity's table, or that of a new table if there is none.
    pub fn of(
        catalog: &Catalog,
        connector: &Connector,
        scope: &str,
        run: &Run,
        entity: &Entity,
    ) -> Result<Self, WorkError> {
        Self::read(catalog, connector, scope, Some(run), entity)
    }

    /// Returns the rule of a run that has yet to start.
    pub fn of_next_run(
        catalog: &Catalog,
        connector: &Connector,
        scope: &str,
        entity: &Entity,
    ) -> Result<Self, WorkError> {
        Self::read(catalog, connector, scope, None, entity)
    }

    fn read(
        catalog: &Catalog,
        connector: &Connector,
        scope: &str,
        run: Option<&Run>,
        entity: &Entity,
    ) -> Result<Self, WorkError> {
        let view = catalog.view();
        let first = match table_of(&view, connector.tenant_id, entity)? {
            Some(table) => table.key_types,
            None => Some(Vec::new()),
        };
        let is_converted = first.is_none();
        let mut rule = match entity.first_key_types(first.as_deref()) {
            Some(first) if !uses_source_keys(connector, entity) => Self::typed(entity, first),
            _ => Self::default(),
        };
        if let Some(repair) = entity.key_repair() {
            rule.scope = repair.scopes.get(scope).cloned();
            if let Some(run) = run.filter(|run| run.scan <= repair.last_scan) {
                rule.keyed_files.clone_from(&repair.files);
                rule.has_stale_markers = is_converted && run.mode == RunMode::Batch;
            }
        }
        rule.has_arrival_order = !super::arrival::has_own_versions(connector);
        rule.is_unchecked = entity.is_unique()
            || entity.key_origin() == KeyOrigin::Guessed
                && connector.kind == "files"
                && !connector.reads_uploads();
        Ok(rule)
    }

    /// Compares keys by value. `first` has the types with which the table was created.
    pub fn typed(entity: &Entity, first: &[KeyType]) -> Self {
        let form = |path: &Path| {
            let path = path.primary_text();
            let current = entity.key_types().iter().find(|of| of.path == path).map(KeyForm::new);
            current.or_else(|| first.iter().find(|of| of.path == path).map(KeyForm::widened))
        };
        Self { forms: entity.key_paths().map(form).collect(), ..Self::default() }
    }

    /// Returns whether every key that the source supplies is used as it is.
    pub(super) fn keeps_supplied(&self, has_markers: bool) -> bool {
        self.keyed_files.is_empty() && (!has_markers || self.forms.iter().all(Option::is_none))
    }

    /// Returns whether a repair replaced this positional key with the record's own.
    pub(super) fn ignores(&self, supplied: &str) -> bool {
        supplied.rsplit_once('#').is_some_and(|(file, _)| self.keyed_files.contains(file))
    }

    /// Converts the values of one part.
    pub(super) fn part(&self, at: usize, texts: StringArray, rows: &RowState) -> StringArray {
        match self.forms.get(at) {
            Some(Some(form)) => form.column(texts, |row| rows.is_csv_row(row)),
            _ => texts,
        }
    }

    /// Converts the key of an absence marker, which may predate a repair or a type change.
    pub(super) fn marker<'a>(&self, key: &'a str, prefix: &str) -> Cow<'a, str> {
        let converted = || match self.forms.as_slice() {
            [form] if prefix.is_empty() => Some(form.as_ref()?.apply_to_stored(key)),
            forms => {
                forms.iter().flatten().next()?;
                let mut parts: Vec<String> =
                    serde_json::from_str(key.strip_prefix(prefix)?).ok()?;
                for (part, form) in parts.iter_mut().zip(forms) {
                    if let Some(form) = form {
                        *part = form.apply_to_stored(part);
                    }
                }
                Some(format!("{prefix}{}", serde_json::json!(parts)))
            }
        };
        converted().map_or(Cow::Borrowed(key), Cow::Owned)
    }
}

/// Splits a location such as `a.csv@120` into the file and the position in it.
pub fn split_location(location: &str) -> Option<(&str, u64)> {
    let (file, rest) = location.rsplit_once('@')?;
    Some((file, rest.split('#').next()?.parse().ok()?))
}

#[cfg(test)]
mod tests;
