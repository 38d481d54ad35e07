//! Tenant deletion and cleanup progress.

use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Deletion;
use lakewright_catalog::keyspace::{Connectors, Erasures, TenantSlugs, Users};
use lakewright_catalog::records::{Erasure, Tenant};
use lakewright_proto::Error;

use super::tenants::TenantHandler;
use crate::deletion_plan::DeletionPlan;

impl TenantHandler {
    pub(crate) fn plan_tenant_deletion(&self, tenant: &Tenant) -> Result<DeletionPlan, Error> {
        let view = self.base.services().catalog.view();
        let users = view.scan::<Users>(&tenant.id).map_err(Error::from)?.len();
        let connectors = view.scan::<Connectors>(&tenant.id).map_err(Error::from)?.len();
        let tables = view.tables(tenant.id).map_err(Error::from)?;
        let (rows, bytes) =
            tables.iter().fold((0, 0), |(rows, bytes), t| (rows + t.rows, bytes + t.bytes));
        let notes = vec![
            format!(
                "This includes its users ({users}), connectors ({connectors}), runs and \
                 tables ({}: {rows} rows, {bytes} bytes).",
                tables.len()
            ),
            format!(
                "Stored data is erased within a day; run `lakewright tenant delete {}` again to \
                 check progress. The audit log and the last usage are kept.",
                tenant.slug
            ),
            "Earlier catalog backups still contain its users and settings, but no rows.".to_owned(),
        ];
        let response = pb::DeleteResponse {
            what: named(tenant),
            id: tenant.id.to_string(),
            notes,
            is_gone: false,
        };
        Ok(DeletionPlan { what: vec![Deletion::Tenant], response })
    }

    /// Returns the record of a tenant's deletion, or `None` if it exists or never existed.
    pub(super) fn deleted_tenant(&self, name: &str) -> Result<Option<Erasure>, Error> {
        let view = self.base.services().catalog.view();
        if view.get::<TenantSlugs>(&name.to_owned()).map_err(Error::from)?.is_some() {
            return Ok(None);
        }
        let all =
            view.all::<Erasures>().map_err(Error::from)?.into_iter().map(|(_, erasure)| erasure);
        Ok(all
            .filter(|e| e.tenant.slug == name || e.tenant.id.to_string() == name)
            .max_by_key(|e| e.deleted_at))
    }

    /// Returns a deleted tenant's cleanup progress.
    pub(crate) fn erasure(&self, name: &str) -> Result<Option<pb::DeleteResponse>, Error> {
        Ok(self.deleted_tenant(name)?.map(|e| pb::DeleteResponse {
            what: named(&e.tenant),
            id: e.tenant.id.to_string(),
            notes: vec![format!("It was deleted at {}.", time(e.deleted_at)), erasure_progress(&e)],
            is_gone: true,
        }))
    }
}

fn named(tenant: &Tenant) -> String {
    format!("tenant {} ({})", tenant.slug, tenant.id)
}

fn erasure_progress(e: &Erasure) -> String {
    let deleted = format!("Erased {} table objects ({} bytes)", e.objects, e.bytes);
    match (e.gone_at, e.looked_at) {
        (Some(at), _) => {
            format!(
                "{deleted}. A scan of the object store at {} confirmed that nothing is left.",
                time(at)
            )
        }
        (None, Some(at)) => {
            format!(
                "{deleted}, most recently at {}. The object store is scanned hourly until cleanup \
                 is complete.",
                time(at)
            )
        }
        (None, None) => "Cleanup of its stored data is pending.".to_owned(),
    }
}

fn time(us: i64) -> String {
    chrono::DateTime::from_timestamp_micros(us)
        .map(|at| at.format("%Y-%m-%d %H:%M:%S UTC").to_string())
        .unwrap_or_default()
}
