//! Warns the reader of rows whose load can still be rolled back.

use std::collections::BTreeSet;

use lakewright_catalog::keyspace::OpenOperations;
use lakewright_catalog::records::{OpenOperation, OperationKind, OperationState};
use lakewright_catalog::{Read as _, View};
use lakewright_proto::{Layer, TenantId};
use lakewright_storage::error::Result;

use super::Passport;

/// Returns whether a version of a table can have rows of this unfinished transaction.
fn is_visible(open: &OpenOperation, version: u64) -> bool {
    open.operation.kind == OperationKind::Load
        && open.operation.state == OperationState::Open
        && open.number < version
}

/// Returns the tables that have such rows in a snapshot, as `schema.name`.
pub(crate) fn tables(view: &View<'_>, tenant: TenantId, snapshot: u64) -> Result<BTreeSet<String>> {
    let mut found = BTreeSet::new();
    for ((_, name), open) in view.scan::<OpenOperations>(&tenant)? {
        let table = view.table_by_name(tenant, Layer::Silver, &name)?;
        if table.is_some_and(|table| is_visible(&open, snapshot.min(table.version))) {
            found.insert(format!("silver.{name}"));
        }
    }
    Ok(found)
}

/// Adds a notice for each table that has changed, or was built, since an open load began.
pub(crate) fn add(view: &View<'_>, tenant: TenantId, passport: &mut Passport) -> Result<()> {
    for table in &passport.tables {
        let inputs = table.build.iter().flat_map(|build| &build.made_of);
        for input in inputs.chain([table]).filter(|input| input.layer == Layer::Silver) {
            let name = input.table.trim_end_matches("__changes");
            let Some(open) = view.transaction_on(tenant, name)? else { continue };
            if is_visible(&open, passport.snapshot.min(table.version).min(input.version)) {
                passport.notices.push(format!(
                    "{} includes part of a load that has not committed and can still be rolled \
                     back; repeat the query when the load has ended",
                    table.name()
                ));
                break;
            }
        }
    }
    Ok(())
}
