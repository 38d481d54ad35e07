//! Executes view statements by pinning a new version of the tenant's pack of views.

use std::collections::HashMap;
use std::sync::{Arc, Weak};
use std::time::Duration;

use async_trait::async_trait;
use lakewright_catalog::keyspace::Users;
use lakewright_catalog::Read as _;
use lakewright_flight::{SqlUser, ViewStore};
use lakewright_proto::{Error, ErrorCode, Layer, TenantId, TokenId};
use lakewright_query::views::{Author, ViewStatement, Views};
use lakewright_server::auth::{authorize, Action, Principal};
use parking_lot::Mutex;
use uuid::Uuid;

use crate::access::not_found;
use crate::service::AdminService;

/// Attempts of a statement that loses the race against a change on another node.
const MAX_ATTEMPTS: u64 = 30;

/// Changes views on behalf of Flight SQL.
pub struct ViewEndpoint {
    admin: AdminService,
    /// Serializes each tenant's changes on this node, which would otherwise conflict.
    locks: Mutex<HashMap<TenantId, Weak<tokio::sync::Mutex<()>>>>,
}

#[async_trait]
impl ViewStore for ViewEndpoint {
    async fn change(
        &self,
        user: &SqlUser,
        first: Option<Layer>,
        statement: &ViewStatement,
    ) -> Result<(), Error> {
        let by = self.principal(user)?;
        let author = Author {
            user: by.user_id,
            may_change_all: authorize(&by, Action::ManagePacks, by.tenant_id).is_ok(),
            hidden: user.hidden.clone(),
            first,
        };
        let call = match statement {
            ViewStatement::Create(_) => "create_view",
            ViewStatement::Drop(_) => "drop_view",
            ViewStatement::Refresh(_) => "refresh_view",
        };
        let result = self.execute(&by, &author, statement).await;
        self.admin.denials().audit(&by, call, result)
    }
}

impl ViewEndpoint {
    /// Creates the endpoint.
    pub fn new(admin: AdminService) -> Self {
        Self { admin, locks: Mutex::default() }
    }

    fn principal(&self, user: &SqlUser) -> Result<Principal, Error> {
        let key = (user.tenant_id, user.user_id);
        let record = self.admin.services().catalog.view().get::<Users>(&key)?;
        Ok(Principal {
            tenant_id: user.tenant_id,
            tenant_slug: user.slug.clone(),
            user_id: user.user_id,
            email: user.principal.clone(),
            token_id: TokenId(Uuid::nil()),
            token_ends: None,
            roles: record.map(|record| record.roles).unwrap_or_default(),
            is_system_admin: false,
        })
    }

    async fn execute(
        &self,
        by: &Principal,
        author: &Author,
        statement: &ViewStatement,
    ) -> Result<(), Error> {
        if let ViewStatement::Refresh(name) = statement {
            let name = name.in_gold(&by.tenant_slug)?;
            let views = self.admin.views(by.tenant_id)?;
            let view = views.all.get(name).filter(|view| view.materialized);
            let view = view.ok_or_else(|| not_found(format_args!("materialized view {name}")))?;
            author.require_owner(name, view)?;
            return self.admin.build_view(by.tenant_id, name).await;
        }
        self.save(by, author, statement).await
    }

    fn lock_of(&self, tenant: TenantId) -> Arc<tokio::sync::Mutex<()>> {
        let mut locks = self.locks.lock();
        locks.retain(|_, lock| lock.strong_count() > 0);
        let lock = locks.get(&tenant).and_then(Weak::upgrade).unwrap_or_default();
        locks.insert(tenant, Arc::downgrade(&lock));
        lock
    }

    async fn save(
        &self,
        by: &Principal,
        author: &Author,
        statement: &ViewStatement,
    ) -> Result<(), Error> {
        let _turn = self.lock_of(by.tenant_id).lock_owned().await;
        let mut attempt = 0;
        loop {
            let before = self.admin.views(by.tenant_id)?;
            let result = Box::pin(self.try_save(by, author, statement, &before)).await;
            let is_outdated = matches!(&result, Err(e) if e.code == ErrorCode::Conflict)
                && self.admin.views(by.tenant_id)?.hash != before.hash;
            attempt += 1;
            if !is_outdated || attempt == MAX_ATTEMPTS {
                return result;
            }
            tokio::time::sleep(Duration::from_millis(10 * attempt)).await;
        }
    }

    async fn try_save(
        &self,
        by: &Principal,
        author: &Author,
        statement: &ViewStatement,
        before: &Views,
    ) -> Result<(), Error> {
        let session = self.admin.view_session(by.tenant_id)?;
        let mut views = before.clone();
        let action = match statement {
            ViewStatement::Create(create) => {
                session.create_view(&mut views, create, author).await?;
                let name = create.name.in_gold(&by.tenant_slug)?;
                let verb = if before.all.contains_key(name) { "replace" } else { "create" };
                format!("{verb} view {name}")
            }
            ViewStatement::Drop(drop) => {
                session.drop_views(&mut views, drop, author)?;
                let dropped = before.all.keys().filter(|name| !views.all.contains_key(*name));
                format!("drop view {}", Views::list(&dropped.cloned().collect()))
            }
            ViewStatement::Refresh(_) => return Ok(()),
        };
        let change = session.check_views(before, views).await?;
        if change.views.all == before.all {
            return Ok(());
        }
        self.admin.pin_views(&by.email.as_str().into(), by.tenant_id, &change, action).await
    }
}
