//! Caller identification, tenant resolution and authorization.

use std::sync::Arc;

use lakewright_catalog::Read as _;
use lakewright_catalog::command::{Command, Envelope, Expected, Reply, Requester};
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::{CreatedObject, Privilege, Tenant};
use lakewright_proto::{CommandId, Error, ErrorCode, Layer, TenantId, UserId, reasons};
use lakewright_query::access::Rights;
use lakewright_query::{QuerySession, SessionRequest, SessionSettings};
use lakewright_server::auth::{Action, Principal, authorize};
use tonic::Request;

use crate::base::Base;

/// An authorized caller and the tenant that the request targets.
pub(crate) struct Caller {
    /// The authenticated user.
    pub principal: Principal,
    /// The target tenant.
    pub tenant: Tenant,
}

impl Caller {
    /// Returns whether the caller's roles permit an action.
    pub(crate) fn can(&self, action: Action) -> bool {
        authorize(&self.principal, action, self.tenant.id).is_ok()
    }

    /// Replaces a message that may quote a row, unless the caller can read all rows.
    pub(crate) fn withhold(&self, message: &mut String) {
        if !message.is_empty() && !self.can(Action::QueryData) {
            *message =
                "only an analyst or engineer can see the details, which may quote data".to_owned();
        }
    }
}

pub(super) fn not_found(what: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::NotFound, format!("{what} does not exist"))
}

/// Returns the principal that the interceptor attached to the request.
pub(super) fn principal<T>(request: &Request<T>) -> Result<Principal, Error> {
    lakewright_server::auth::principal_of(request).cloned()
}

impl Base {
    /// Authorizes an action on a tenant, which defaults to the caller's. Other tenants are
    /// `NOT_FOUND` except to system administrators.
    pub(super) fn caller<T>(
        &self,
        request: &Request<T>,
        tenant: &str,
        action: Action,
    ) -> Result<Caller, Error> {
        let principal = principal(request)?;
        let tenant = self.tenant(&principal, tenant)?;
        self.permit(&principal, action, tenant.id)?;
        Ok(Caller { principal, tenant })
    }

    /// Like [`authorize`], but also honours a viewer's grants. The call checks on which objects they are.
    pub(super) fn permit(
        &self,
        by: &Principal,
        action: Action,
        tenant: TenantId,
    ) -> Result<(), Error> {
        let Err(refusal) = authorize(by, action, tenant) else { return Ok(()) };
        let privilege = match action {
            Action::ReadRawData => Privilege::Raw,
            Action::CompareMetrics => Privilege::Compare,
            Action::TraceValues => Privilege::Trace,
            Action::CloseMonths => Privilege::Close,
            Action::LoadRecords => Privilege::Load,
            Action::ChangeRates if self.may_load(by, tenant, Layer::System, "rates")? => {
                return Ok(());
            }
            _ => return Err(refusal),
        };
        let is_granted = authorize(by, Action::RunQueries, tenant).is_ok()
            && self.engine().rights(tenant, by.user_id)?.holds_any(privilege);
        is_granted.then_some(()).ok_or(refusal)
    }

    /// Returns whether the user has `LOAD` on a table.
    pub(crate) fn may_load(
        &self,
        by: &Principal,
        tenant: TenantId,
        layer: Layer,
        name: &str,
    ) -> Result<bool, Error> {
        Ok(authorize(by, Action::RunQueries, tenant).is_ok()
            && self.engine().rights(tenant, by.user_id)?.loads(layer, name))
    }

    /// Fails unless the user may query. Returns their rights if they are restricted.
    pub fn reader(&self, by: &Principal) -> Result<Option<Arc<Rights>>, Error> {
        authorize(by, Action::RunQueries, by.tenant_id)?;
        match authorize(by, Action::QueryData, by.tenant_id) {
            Ok(()) => Ok(None),
            Err(_) => self.engine().rights(by.tenant_id, by.user_id).map(Some),
        }
    }

    /// Returns the session whose grants limit the caller's lists of tables, if any.
    pub(crate) fn listing(&self, caller: &Caller) -> Result<Option<QuerySession>, Error> {
        if caller.can(Action::ReadTables) {
            return Ok(None);
        }
        self.session_of(caller, None).map(Some)
    }

    /// Opens a session with the caller's rights, at a catalog version or the current one.
    pub(crate) fn session_of(
        &self,
        caller: &Caller,
        version: Option<u64>,
    ) -> Result<QuerySession, Error> {
        let rights = self.reader(&caller.principal)?;
        let user = caller.principal.email.clone();
        let session_settings = SessionSettings {
            user,
            is_preview: caller.principal.previewer.is_some(),
            ..SessionSettings::default()
        };
        let request = SessionRequest { version, rights, session_settings, ..Default::default() };
        self.engine().open(caller.tenant.id, request)
    }

    pub(super) fn tenant(&self, principal: &Principal, name: &str) -> Result<Tenant, Error> {
        let view = self.services().catalog.view();
        let tenant = if name.is_empty() {
            view.get::<Tenants>(&principal.tenant_id).map_err(Error::from)?
        } else if let Ok(id) = name.parse::<TenantId>() {
            let planned = || self.services().catalog.planned_tenants().get(id);
            view.get::<Tenants>(&id).map_err(Error::from)?.or_else(planned)
        } else {
            view.tenant_by_slug(name).map_err(Error::from)?
        };
        tenant.filter(|t| t.id == principal.tenant_id || principal.sees_all_tenants()).ok_or_else(
            || not_found(format_args!("tenant {name:?}")).because(reasons::UNKNOWN_TENANT, &[]),
        )
    }

    /// Proposes a command on behalf of a caller. A request ID makes retries idempotent.
    pub(super) async fn propose(
        &self,
        principal: &Principal,
        request_id: &str,
        command: Command,
    ) -> Result<Reply, Error> {
        self.propose_if(principal, request_id, None, command).await
    }

    /// Like [`Self::propose`], for an update that can have an etag.
    pub(super) async fn propose_if(
        &self,
        principal: &Principal,
        request_id: &str,
        expected: Option<Expected>,
        command: Command,
    ) -> Result<Reply, Error> {
        let mut envelope = Envelope::new(principal.logged_name(), command);
        if !request_id.is_empty() {
            envelope.id = request_id.parse::<CommandId>()?;
        }
        envelope.expected =
            self.services().catalog.condition(Some(envelope.id), expected.as_ref())?;
        Ok(self.services().catalog.propose_envelope(&envelope).await?)
    }

    /// Proposes a command whose content varies between attempts, such as one with a generated ID. A
    /// retry returns the original result.
    pub(super) async fn make(
        &self,
        by: &Requester,
        command: Command,
    ) -> Result<CreatedObject, Error> {
        Ok(self.services().catalog.make(by, command).await?)
    }

    /// Audits a privileged read before it happens.
    pub(super) async fn audit_read(&self, principal: &Principal, what: &str) -> Result<(), Error> {
        let command = Command::NoteRead { what: what.to_owned() };
        self.propose(principal, "", command).await.map(drop)
    }
}

/// Returns the user whose tokens the caller may list or revoke, or `None` for all users. Without
/// `ManageTokens`, callers are limited to their own.
pub(crate) fn token_owner_filter(
    principal: &Principal,
    tenant: TenantId,
    requested: Option<UserId>,
) -> Result<Option<UserId>, Error> {
    let others = authorize(principal, Action::ManageTokens, tenant);
    let caller_id = (principal.tenant_id == tenant).then_some(principal.user_id);
    match (others, requested) {
        (Ok(()), requested) => Ok(requested),
        (Err(e), Some(user)) if caller_id != Some(user) => Err(e),
        (Err(e), _) => caller_id.map(Some).ok_or(e),
    }
}
