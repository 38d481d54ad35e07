//! Deletion of pack versions that no table depends on.

use lakewright_api::admin as pb;
use lakewright_catalog::command::Deletion;
use lakewright_catalog::keyspace::{BronzeCommits, TableIds, Tables};
use lakewright_catalog::records::{BronzeCommit, Table};
use lakewright_catalog::{Catalog, Read as _};
use lakewright_proto::{Advise as _, CommitSeq, Error, ErrorCode, Step, TenantId};
use lakewright_storage::Result;

use super::PackHandler;
use crate::access::{Caller, not_found};
use crate::deletion_plan::DeletionPlan;

/// Commits read per catalog view, so that the scan does not block writes.
const SLICE: usize = 1_024;

impl PackHandler {
    pub(crate) async fn plan_pack_deletion(
        &self,
        caller: &Caller,
        name: &str,
    ) -> std::result::Result<DeletionPlan, Error> {
        let tenant = caller.tenant.id;
        let pack = self.pack(tenant, name)?;
        if !pack.tenants.contains(&tenant) {
            return Err(not_found(format_args!("pack {name:?} loaded by this tenant")));
        }
        let tenant_filter =
            (caller.tenant.id != self.base.services().cluster.system_tenant).then_some(tenant);
        let hash = pack.hash.clone();
        let response = self
            .base
            .services()
            .read_catalog(move |catalog| Ok(find_dependent_table(catalog, tenant_filter, &hash)?))
            .await;
        if let Some(table) =
            response.map_err(|e| Error::new(ErrorCode::Unavailable, e.to_string()))?
        {
            let message =
                format!("silver.{table} has rows built with this version of pack {}", pack.name)
                    .advise("; run `{}` before deleting it", [Step::RebuildTable.on(&table)]);
            return Err(Error::new(ErrorCode::Conflict, message));
        }
        let notes = vec!["No table depends on it.".to_owned()];
        let what = format!("version {} of pack {}", pack.hash, pack.name);
        let response = pb::DeleteResponse { what, id: pack.hash.clone(), notes, is_gone: false };
        Ok(DeletionPlan { what: vec![Deletion::Pack(pack.hash)], response })
    }
}

/// Finds a table with rows built by a pack version, in one tenant or all tenants.
fn find_dependent_table(
    catalog: &Catalog,
    tenant_filter: Option<TenantId>,
    hash: &str,
) -> Result<Option<String>> {
    let mut from = CommitSeq(0);
    loop {
        let view = catalog.view();
        let slice = view.between::<BronzeCommits>(&from, &CommitSeq(u64::MAX), SLICE)?;
        let Some((last, _)) = slice.last() else { return Ok(None) };
        from = CommitSeq(last.0 + 1);
        for (_, commit) in slice
            .iter()
            .filter(|(_, commit)| tenant_filter.is_none_or(|tenant| commit.tenant_id == tenant))
        {
            for table in &commit.feeds {
                // Skip deleted tables.
                let Some(name) = view.get::<TableIds>(table)? else { continue };
                let table = view.get::<Tables>(&(name.tenant_id, name.layer, name.name))?;
                if let Some(table) = table.filter(|table| made_by(table, commit) == hash) {
                    return Ok(Some(table.name));
                }
            }
        }
    }
}

/// Returns the pack version that built a commit's rows, taking rebuilds into account.
fn made_by<'a>(table: &'a Table, commit: &'a BronzeCommit) -> &'a str {
    table
        .last_rebuild
        .as_ref()
        .filter(|rebuilt| commit.seq <= rebuilt.upto)
        .map_or(&commit.pack, |rebuilt| &rebuilt.pack)
}
