//! Determines which Gold and Platinum tables can have rows that come from a person's.

use std::collections::BTreeSet;

use lakewright_actors::services::Services;
use lakewright_catalog::keyspace::GoldBuilds;
use lakewright_catalog::records::Table;
use lakewright_proto::{Layer, TableId, TenantId};
use lakewright_query::marts::stored_table;
use lakewright_storage::Result;

use crate::journal::Findings;

/// A Gold or Platinum table.
pub(crate) struct Derived {
    pub table: Table,
    /// Whether it has an identifier, or has read a table that had the person's rows or that no
    /// longer exists.
    pub is_affected: bool,
    /// Whether all its values come from Silver. Those of a SQL table and its readers may not.
    pub is_from_silver: bool,
}

impl Derived {
    pub fn name(&self) -> String {
        input_name(self.table.layer, &self.table.name)
    }
}

/// Returns the qualified name of a table, which its change table shares.
pub fn input_name(layer: Layer, name: &str) -> String {
    format!("{layer}.{}", stored_table(layer, name))
}

/// Returns whether a table had rows with an identifier or a key of the person.
pub(super) fn has_rows(findings: &Findings, layer: Layer, name: &str) -> bool {
    findings.tables.as_ref().is_none_or(|tables| tables.contains(&input_name(layer, name)))
}

/// Returns the Gold and Platinum tables, each after those that it has read.
pub(crate) fn all(services: &Services, tenant: TenantId, of: &Findings) -> Result<Vec<Derived>> {
    let tables = services.catalog.view().tables(tenant)?;
    let mut unaffected = BTreeSet::new();
    let mut from_silver = BTreeSet::new();
    let mut pending: Vec<(Derived, BTreeSet<TableId>)> = Vec::new();
    for table in tables {
        let has_person = has_rows(of, table.layer, &table.name);
        if !matches!(table.layer, Layer::Gold | Layer::Platinum) {
            unaffected.extend((!has_person).then_some(table.id));
            from_silver.insert(table.id);
            continue;
        }
        let mut inputs = BTreeSet::new();
        let mut is_written = false;
        let mut is_adopted = false;
        services.catalog.each::<GoldBuilds>(&table.id, |_, build| {
            inputs.extend(build.inputs.iter().filter(|i| i.is_table()).map(|i| i.table));
            is_written |= build.is_frozen();
            // A build that a restore has adopted records neither its inputs nor its duration.
            is_adopted |= build.took_us == 0;
        })?;
        let is_affected = has_person || inputs.is_empty() && (is_adopted || !is_written);
        pending.push((Derived { table, is_affected, is_from_silver: !is_written }, inputs));
    }
    let mut ordered = Vec::new();
    while !pending.is_empty() {
        let is_pending = |id: &TableId| pending.iter().any(|(derived, _)| derived.table.id == *id);
        let ready = pending.iter().position(|(_, inputs)| !inputs.iter().any(is_pending));
        let (mut derived, inputs) = pending.remove(ready.unwrap_or(0));
        derived.is_affected |= !inputs.is_subset(&unaffected);
        // A mart can read its own earlier days.
        derived.is_from_silver &=
            inputs.iter().all(|id| *id == derived.table.id || from_silver.contains(id));
        unaffected.extend((!derived.is_affected).then_some(derived.table.id));
        from_silver.extend(derived.is_from_silver.then_some(derived.table.id));
        ordered.push(derived);
    }
    Ok(ordered)
}
