//! Migrates a table that was deleted before its tenant's migration, and has just been undeleted.

use futures::FutureExt as _;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::DeletedTable;
use lakewright_proto::Error;

use super::{MigrationHandler, policies, table_expressions, tables};

impl MigrationHandler {
    /// Converts the definition and the row policies that have returned with a table.
    pub(crate) async fn migrate_undeleted(&self, deleted: &DeletedTable) -> Result<(), Error> {
        let record =
            self.base.services().catalog.view().get::<Tenants>(&deleted.table.tenant_id)?;
        let Some(tenant) = record else { return Ok(()) };
        if deleted.sql.is_some() {
            tables::run(self, &tenant).boxed().await?;
        }
        if tenant.migrated_at.is_none_or(|migrated_at| migrated_at < deleted.deleted_at) {
            return Ok(());
        }
        if deleted.sql.is_some() {
            table_expressions::rewrite(self, &tenant, Some(&deleted.table.name)).boxed().await?;
        }
        if !deleted.rules.row_security.is_empty() {
            policies::rewrite(self, &tenant, Some(&deleted.rules)).boxed().await?;
        }
        Ok(())
    }
}
