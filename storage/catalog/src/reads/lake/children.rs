//! Finds the child tables that are merged and revised together with their parent.
//!
//! A **revision** changes a table's pack version, **withdraws** records from it or **releases**
//! withdrawn ones. Its **swap** makes the resulting rebuild current. A child's rows come from the
//! same records, so the swap can include the child's rebuild. See also the [crate's terms](crate).

use lakewright_proto::{Feature, Layer, TenantId};
use lakewright_storage::error::Result;

use crate::keyspace::{OpenOperations, Tables};
use crate::levels::all_support;
use crate::records::{OpenOperation, Table};
use crate::state::view::{Read, View};

/// Returns all child tables of a tenant.
pub(crate) fn child_tables(catalog: &impl Read, tenant: TenantId) -> Result<Vec<Table>> {
    let all = catalog.scan::<Tables>(&(tenant, Layer::Silver))?.into_iter();
    Ok(all
        .map(|(_, table)| table)
        .filter(|table| table.buckets > 0 && table.parent.is_some())
        .collect())
}

/// Returns the child tables of a table.
pub(crate) fn children_of(catalog: &impl Read, parent: &Table) -> Result<Vec<Table>> {
    let mut all = child_tables(catalog, parent.tenant_id)?;
    all.retain(|table| table.is_child_of(parent));
    Ok(all)
}

fn transaction_on(catalog: &impl Read, table: &Table) -> Result<Option<OpenOperation>> {
    catalog.get::<OpenOperations>(&(table.tenant_id, table.name.clone()))
}

/// Returns whether the revision of a parent's transaction swaps in a rebuild of its child too.
/// A rollback does not, because it must end even if a child cannot be rebuilt.
pub(crate) fn is_swapped_by(
    catalog: &impl Read,
    child: &Table,
    open: &OpenOperation,
) -> Result<bool> {
    let Some(revision) = open.revision.as_ref().filter(|_| open.failure.is_none()) else {
        return Ok(false);
    };
    let changes_records = !revision.withdraw.is_empty() || !revision.release.is_empty();
    let specs = &revision.tables;
    Ok(changes_records
        && (specs.is_empty() || specs.iter().any(|spec| spec.name == child.name))
        && transaction_on(catalog, child)?.is_none_or(|open| open.revision.is_none())
        && all_support(catalog, Feature::ChildSwaps)?)
}

/// Returns whether only a revision of its parent may swap in a table's rebuild.
pub(crate) fn awaits_parent(catalog: &impl Read, child: &Table) -> Result<bool> {
    if child.parent.is_none() {
        return Ok(false);
    }
    for ((tenant, name), open) in catalog.scan::<OpenOperations>(&child.tenant_id)? {
        let table = catalog.get::<Tables>(&(tenant, Layer::Silver, name))?;
        if table.is_some_and(|parent| child.is_child_of(&parent)) {
            return is_swapped_by(catalog, child, &open);
        }
    }
    Ok(false)
}

impl View<'_> {
    /// Returns whether only a revision of its parent may swap in a table's rebuild.
    pub fn awaits_parent(&self, child: &Table) -> Result<bool> {
        awaits_parent(self, child)
    }

    /// Returns the child tables whose rebuilds the current revision of a table swaps in.
    pub fn revised_children(&self, parent: &Table) -> Result<Vec<Table>> {
        let mut children = Vec::new();
        let Some(open) = transaction_on(self, parent)? else { return Ok(children) };
        for child in children_of(self, parent)? {
            if child.pending_rebuild.is_some() && is_swapped_by(self, &child, &open)? {
                children.push(child);
            }
        }
        Ok(children)
    }
}
