//! Authorizes the writes of SQL sessions, and makes their changes to Silver tables and marts.

use std::sync::Arc;

use lakewright_admin::AdminService;
use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::Users;
use lakewright_flight::{SqlUser, Writers, Writing};
use lakewright_proto::{Error, Layer, TenantId, TokenId, async_impl};
use lakewright_query::tables::{Permission, TableEdit, Writer};
use lakewright_query::views::Author;
use lakewright_server::auth::{Action, Principal, authorize, authorize_as};

/// Returns what the SQL listeners need to write.
pub(super) fn writing(admin: &AdminService) -> Writing {
    let writes = lakewright_marts::writes(admin.base.services(), admin.base.engine());
    Writing { writes, writers: Arc::new(SqlWriters(admin.clone())) }
}

struct SqlWriters(AdminService);

/// Returns the name under which the audit log records a denial.
fn call_of(permission: Permission) -> &'static str {
    match permission {
        Permission::CreateView => "create_view",
        Permission::DropView => "drop_view",
        Permission::RefreshView => "refresh_view",
        Permission::WriteTables => "write_sql",
        Permission::ChangeAccess => "change_access",
    }
}

impl SqlWriters {
    /// Returns the user with their current roles.
    fn principal(&self, user: &SqlUser) -> Result<Principal, Error> {
        let key = (user.tenant_id, user.user_id);
        let record = self.0.base.services().catalog.view().get::<Users>(&key)?;
        Ok(Principal {
            previewer: user.previewer.clone(),
            tenant_id: user.tenant_id,
            tenant_slug: user.slug.clone(),
            user_id: user.user_id,
            email: user.principal.clone(),
            token_id: TokenId(Default::default()),
            token_ends: None,
            roles: record.map(|record| record.roles).unwrap_or_default(),
            is_system_admin: false,
            is_of_system: false,
            configures: None,
        })
    }
}

#[async_impl]
impl Writers for SqlWriters {
    fn authorize(&self, user: &SqlUser, permission: Permission) -> Result<Writer, Error> {
        let by = self.principal(user)?;
        let tenant = by.tenant_id;
        self.0.base.denials().audit(&by, "write", by.refuse_preview())?;
        let allowed = match permission {
            Permission::ChangeAccess => authorize(&by, Action::ManageAccess, tenant),
            Permission::WriteTables => {
                authorize_as(&by, Action::ManagePacks, tenant, "write tables")
            }
            // A view is checked and built without restrictions.
            Permission::CreateView | Permission::DropView | Permission::RefreshView => {
                authorize(&by, Action::QueryData, tenant)
            }
        };
        self.0.base.denials().audit(&by, call_of(permission), allowed)?;
        let author = Author {
            user: by.user_id,
            may_change_all: authorize(&by, Action::ManagePacks, tenant).is_ok(),
            hidden: user.hidden.clone(),
            first: None,
        };
        Ok(Writer { tenant, email: by.email, author })
    }

    fn note_failure(&self, user: &SqlUser, permission: Permission, error: &Error) {
        if let Ok(by) = self.principal(user) {
            _ = self.0.base.denials().audit::<()>(&by, call_of(permission), Err(error.clone()));
        }
    }

    async fn edit_silver(
        &self,
        user: &SqlUser,
        table: &str,
        edit: &TableEdit,
        is_trial: bool,
    ) -> Result<(), Error> {
        self.authorize(user, Permission::WriteTables)?;
        self.0.alter.edit_table(&self.principal(user)?, table, edit, is_trial).await
    }

    async fn make_current(
        &self,
        tenant: TenantId,
        marts: &[(Layer, String)],
    ) -> Result<Vec<String>, Error> {
        Ok(self.0.marts.make_current(tenant, marts.to_vec()).await?.into_keys().collect())
    }
}
