//! Executes the statements that change views and tables.

use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::Arc;
use std::time::Duration;

use futures::future::BoxFuture;
use futures::FutureExt as _;
use lakewright_catalog::keyspace::{GoldBuilds, Users};
use lakewright_catalog::{Read as _, Rejection};
use lakewright_flight::{SqlUser, ViewStore};
use lakewright_proto::{async_impl, Error, ErrorCode, Layer, TenantId, TokenId};
use lakewright_query::tables::{Draft, WriteStatement, Written};
use lakewright_query::views::{Author, ViewChange, ViewStatement, Views};
use lakewright_query::QuerySession;
use lakewright_server::auth::{authorize, authorize_as, Action, Principal};
use uuid::Uuid;

use super::turns::{Claim, Turns};
use crate::access::{not_found, Caller};
use crate::service::AdminService;

/// Attempts of a statement that loses the race against a change on another node.
const MAX_ATTEMPTS: u64 = 30;

/// Changes views and tables on behalf of the SQL listeners.
pub struct ViewEndpoint {
    pub(super) admin: AdminService,
    turns: Turns,
}

#[async_impl]
impl ViewStore for ViewEndpoint {
    async fn make_current(
        &self,
        tenant: TenantId,
        marts: &[(Layer, String)],
    ) -> Result<Vec<String>, Error> {
        Ok(self.admin.make_current(tenant, marts.to_vec()).await?.into_keys().collect())
    }

    async fn change(
        &self,
        user: &SqlUser,
        first: Option<Layer>,
        statement: &ViewStatement,
    ) -> Result<Vec<String>, Error> {
        let by = self.principal(user)?;
        let author = author(&by, user, first);
        let call = match statement {
            ViewStatement::Create(_) => "create_view",
            ViewStatement::Drop(_) => "drop_view",
            ViewStatement::Refresh(_) => "refresh_view",
            ViewStatement::Access(all) => {
                return self.admin.commit_access(&self.writer(user, true)?, first, all).await
            }
        };
        let result = self.execute(&by, &author, statement).await;
        self.admin.denials().audit(&by, call, result)?;
        Ok(Vec::new())
    }

    async fn write(
        &self,
        user: &SqlUser,
        (reader, first): (&QuerySession, Option<Layer>),
        draft: &Draft,
        statement: &WriteStatement,
    ) -> Result<Written, Error> {
        let by = self.writer(user, statement.changes_access())?;
        let author = author(&by.principal, user, first);
        let host = self.admin.write_host(user.tenant_id);
        let written = self
            .admin
            .view_session(user.tenant_id)?
            .write(reader, &author, &host, draft, statement)
            .await?;
        let new = &written.draft;
        if let Some((table, edit)) = new.silver.as_ref().filter(|_| draft.silver.is_none()) {
            self.admin.edit_table(&by, table, edit, true).boxed().await?;
        }
        // A later statement can drop what an earlier one has granted.
        if !new.access.is_empty() {
            let committed = self.admin.views(user.tenant_id)?;
            self.admin
                .draft_session(user.tenant_id, &new.without_temporary(), &committed)?
                .change_rules(new, None)
                .await?;
        }
        Ok(written)
    }

    async fn commit(
        &self,
        user: &SqlUser,
        mut draft: Draft,
        is_final: &AtomicBool,
    ) -> Result<Vec<String>, Error> {
        let restricts = draft.restricts_access();
        let mut access = std::mem::take(&mut draft.access);
        let grantor = (!access.is_empty()).then(|| self.writer(user, true)).transpose()?;
        let mut notices = Vec::new();
        if !draft.is_empty() {
            // No row may be visible before its masks and policies apply.
            if restricts {
                draft.access = std::mem::take(&mut access);
            }
            notices =
                self.commit_draft(&self.writer(user, false)?, draft, is_final).boxed().await?;
        }
        let Some(by) = grantor.filter(|_| !access.is_empty()) else { return Ok(notices) };
        is_final.store(true, Ordering::Relaxed);
        notices.extend(self.admin.commit_access(&by, None, &access).boxed().await?);
        Ok(notices)
    }
}

fn author(by: &Principal, user: &SqlUser, first: Option<Layer>) -> Author {
    Author {
        user: by.user_id,
        may_change_all: authorize(by, Action::ManagePacks, by.tenant_id).is_ok(),
        hidden: user.hidden.clone(),
        first,
    }
}

impl ViewEndpoint {
    /// Creates the endpoint.
    pub fn new(admin: AdminService) -> Self {
        Self { admin, turns: Turns::default() }
    }

    /// Authorizes a write transaction.
    fn writer(&self, user: &SqlUser, changes_access: bool) -> Result<Caller, Error> {
        let principal = self.principal(user)?;
        let (action, call) = match changes_access {
            true => (Action::ManageAccess, "change_access"),
            false => (Action::ManagePacks, "write_sql"),
        };
        let allowed = match changes_access {
            true => authorize(&principal, action, principal.tenant_id),
            false => authorize_as(&principal, action, principal.tenant_id, "write tables"),
        };
        self.admin.denials().audit(&principal, call, allowed)?;
        Ok(Caller { tenant: self.admin.tenant(&principal, "")?, principal })
    }

    fn principal(&self, user: &SqlUser) -> Result<Principal, Error> {
        let key = (user.tenant_id, user.user_id);
        let record = self.admin.services().catalog.view().get::<Users>(&key)?;
        let principal = Principal {
            previewer: user.previewer.clone(),
            tenant_id: user.tenant_id,
            tenant_slug: user.slug.clone(),
            user_id: user.user_id,
            email: user.principal.clone(),
            token_id: TokenId(Uuid::nil()),
            token_ends: None,
            roles: record.map(|record| record.roles).unwrap_or_default(),
            is_system_admin: false,
        };
        self.admin.denials().audit(&principal, "write", principal.refuse_preview())?;
        Ok(principal)
    }

    async fn execute(
        &self,
        by: &Principal,
        author: &Author,
        statement: &ViewStatement,
    ) -> Result<(), Error> {
        // A view is checked and built without restrictions.
        authorize(by, Action::QueryData, by.tenant_id)?;
        if let ViewStatement::Refresh(name) = statement {
            let name = name.in_gold(&by.tenant_slug)?;
            let views = self.admin.views(by.tenant_id)?;
            let view = views.all.get(name).filter(|view| view.is_mart());
            let view = view.ok_or_else(|| not_found(format_args!("materialized view {name}")))?;
            author.require_owner(name, view)?;
            return self.admin.build_view(by.tenant_id, name).await;
        }
        let save = |before| self.save(by, author, statement, before).boxed();
        self.in_turn(by.tenant_id, &Claim::default(), save).await
    }

    /// Runs a change of the current views, and repeats it if what it depends on changes meanwhile.
    pub(super) async fn in_turn<'a, T>(
        &self,
        tenant: TenantId,
        claim: &Claim,
        change: impl Fn(Arc<Views>) -> BoxFuture<'a, Result<T, Error>>,
    ) -> Result<T, Error> {
        let _turn = self.turns.wait(tenant, claim).await;
        let mut attempt = 0;
        loop {
            let before = self.admin.views(tenant)?;
            let result = change(Arc::clone(&before)).await;
            let is_outdated = match &result {
                Err(e) if e.code == ErrorCode::Conflict => {
                    Rejection::RulesChanged.caused(e)
                        || before.is_outdated(&*self.admin.views(tenant)?, &claim.tables)
                }
                _ => false,
            };
            attempt += 1;
            if !is_outdated || attempt == MAX_ATTEMPTS {
                return result;
            }
            tokio::time::sleep(Duration::from_millis(10 * attempt)).await;
        }
    }

    async fn save(
        &self,
        by: &Principal,
        author: &Author,
        statement: &ViewStatement,
        before: Arc<Views>,
    ) -> Result<(), Error> {
        let session = self.admin.view_session(by.tenant_id)?;
        let mut views = Views::clone(&before);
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
            ViewStatement::Refresh(_) | ViewStatement::Access(_) => return Ok(()),
        };
        let mut change = session.check_views(&before, views).await?;
        if change.views.all == before.all {
            return Ok(());
        }
        let is_drop = matches!(statement, ViewStatement::Drop(_));
        let dropped = before.all.keys().filter(|_| is_drop).cloned().collect();
        session.check_policies(&change.views, &dropped).await?;
        change.discarded = dropped;
        self.admin.pin_views(&by.email.as_str().into(), by.tenant_id, &change, action).await
    }
}

impl AdminService {
    /// Fails if a change would delete the earlier days of a materialized view that no statement has
    /// dropped. Nothing can compute them again.
    pub(crate) fn require_days_kept(
        &self,
        tenant: TenantId,
        change: &ViewChange,
    ) -> Result<(), Error> {
        let views = self.views(tenant)?;
        let catalog = self.services().catalog.view();
        for name in change.drops.iter().filter(|name| !change.discarded.contains(*name)) {
            let is_mart = views.all.get(name).is_some_and(|view| view.is_mart());
            let table = catalog.table_by_name(tenant, Layer::Gold, name)?.filter(|_| is_mart);
            let Some(table) = table else { continue };
            if catalog.between::<GoldBuilds>(&(table.id, 0), &(table.id, u32::MAX), 2)?.len() > 1 {
                let message = format!(
                    "the change would delete the earlier days in {name}__days; keep the view with \
                     its columns and their types, or run `DROP MATERIALIZED VIEW {name}` first"
                );
                return Err(Error::new(ErrorCode::Conflict, message));
            }
        }
        Ok(())
    }
}
