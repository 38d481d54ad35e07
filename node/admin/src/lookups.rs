//! Finds the things that requests of several areas name.

use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::keyspace::{Bookmarks, Connectors, Users};
use lakewright_catalog::reads::users;
use lakewright_catalog::records::{Bookmark, BookmarkKey, Connector, Table, User};
use lakewright_proto::{ConnectorId, Error, TableId, TenantId, UserId, reasons};
use lakewright_query::tables::Writes;
use lakewright_query::views::Views;
use lakewright_query::{LoadedPack, QuerySession, SEARCH};

use crate::access::{Caller, not_found};
use crate::base::Base;
use crate::succession::deleted_at;

impl Base {
    pub(crate) fn user(&self, tenant: TenantId, name: &str) -> Result<User, Error> {
        let view = self.services().catalog.view();
        let user = match name.parse::<UserId>() {
            Ok(id) => view.get::<Users>(&(tenant, id))?,
            Err(_) => users::named(&view, tenant, name)?,
        };
        user.ok_or_else(|| {
            not_found(format_args!("user {name:?}")).because(reasons::UNKNOWN_USER, &[])
        })
    }

    /// Finds a table by ID, qualified name or unqualified name.
    pub(crate) fn table(&self, tenant: TenantId, name: &str) -> Result<Table, Error> {
        let view = self.services().catalog.view();
        if let Ok(id) = name.parse::<TableId>() {
            let table = view.table(id).map_err(Error::from)?;
            return if table.tenant_id == tenant {
                Ok(table)
            } else {
                Err(not_found(format_args!("table {name:?}")))
            };
        }
        let all = view.tables(tenant).map_err(Error::from)?;
        let (layer, plain) = name.split_once('.').map_or((None, name), |(l, n)| (Some(l), n));
        let matching_tables = all
            .into_iter()
            .filter(|t| t.name == plain && layer.is_none_or(|l| l == t.layer.as_str()));
        // Use the same search order as SQL.
        let first = matching_tables.min_by_key(|t| SEARCH.iter().position(|l| *l == t.layer));
        first.ok_or_else(|| not_found(format_args!("table {name:?}")))
    }

    pub(crate) fn connector(&self, tenant: TenantId, name: &str) -> Result<Connector, Error> {
        let view = self.services().catalog.view();
        let connector = match name.parse::<ConnectorId>() {
            Ok(id) => view.get::<Connectors>(&(tenant, id)).map_err(Error::from)?,
            Err(_) => view.connector_by_name(tenant, name).map_err(Error::from)?,
        };
        connector.filter(|c| deleted_at(c).is_none()).ok_or_else(|| {
            not_found(format_args!("connector {name:?}")).because(reasons::UNKNOWN_CONNECTOR, &[])
        })
    }

    /// Finds a connector by name or ID, falling back to the most recently deleted match.
    pub(crate) fn past_connector(&self, tenant: TenantId, name: &str) -> Result<Connector, Error> {
        let view = self.services().catalog.view();
        let connector = match name.parse::<ConnectorId>() {
            Ok(id) => view.get::<Connectors>(&(tenant, id)).map_err(Error::from)?,
            Err(_) => match view.connector_by_name(tenant, name).map_err(Error::from)? {
                Some(record) => Some(record),
                None => {
                    let all = view
                        .scan::<Connectors>(&tenant)
                        .map_err(Error::from)?
                        .into_iter()
                        .map(|(_, c)| c);
                    all.filter(|c| c.name == name).max_by_key(deleted_at)
                }
            },
        };
        connector.ok_or_else(|| not_found(format_args!("connector {name:?}")))
    }

    pub(crate) fn bookmark(
        &self,
        tenant: TenantId,
        id: &str,
    ) -> Result<(BookmarkKey, Bookmark), Error> {
        let missing = || not_found("the saved item");
        let (owner, random) = id.rsplit_once('-').ok_or_else(missing)?;
        let key: BookmarkKey = (tenant, owner.parse().map_err(|_| missing())?, random.to_owned());
        let bookmark =
            self.services().catalog.view().get::<Bookmarks>(&key)?.ok_or_else(missing)?;
        Ok((key, bookmark))
    }

    pub(crate) fn items_of(&self, caller: &Caller) -> Result<Vec<(BookmarkKey, Bookmark)>, Error> {
        let owner = (caller.tenant.id, caller.principal.user_id);
        Ok(self.services().catalog.view().scan::<Bookmarks>(&owner)?)
    }

    /// Returns the pinned pack that defines a Silver table.
    pub(crate) fn defining_pack(&self, table: &Table) -> Result<Option<Arc<LoadedPack>>, Error> {
        let packs = self.engine().packs(table.tenant_id)?;
        let defining =
            packs.iter().find(|loaded| table.pack.as_deref() == Some(loaded.pack.hash()));
        Ok(defining.filter(|_| table.buckets > 0).cloned())
    }

    pub(crate) fn views(&self, tenant: TenantId) -> Result<Arc<Views>, Error> {
        Ok(Views::of(&self.engine().packs(tenant)?))
    }

    /// Opens a session that can plan the views of all users. It must not run them.
    pub(crate) fn view_session(&self, tenant: TenantId) -> Result<QuerySession, Error> {
        self.engine().session_without(tenant, None, &[])?.with_empty_marts()
    }

    /// Returns a transaction manager, for changes that take no turns with those of SQL sessions.
    pub(crate) fn writes(&self) -> Writes {
        lakewright_marts::writes(self.services(), self.engine())
    }
}
