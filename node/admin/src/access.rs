//! Caller identification, tenant resolution and authorization.

use lakewright_catalog::command::{Command, Envelope, Reply, Requester};
use lakewright_catalog::keyspace::Tenants;
use lakewright_catalog::records::{CreatedObject, Tenant};
use lakewright_catalog::Read as _;
use lakewright_proto::{CommandId, Error, ErrorCode, TenantId, UserId};
use lakewright_server::auth::{authorize, Action, Principal};
use tonic::Request;

use super::service::AdminService;

/// An authorized caller and the tenant that the request targets.
pub(crate) struct Caller {
    /// The authenticated user.
    pub principal: Principal,
    /// The target tenant.
    pub tenant: Tenant,
}

pub(super) fn not_found(what: impl std::fmt::Display) -> Error {
    Error::new(ErrorCode::NotFound, format!("{what} does not exist"))
}

/// Returns the principal that the interceptor attached to the request.
pub(super) fn principal<T>(request: &Request<T>) -> Result<Principal, Error> {
    lakewright_server::auth::principal_of(request).cloned()
}

impl AdminService {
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
        authorize(&principal, action, tenant.id)?;
        Ok(Caller { principal, tenant })
    }

    pub(super) fn tenant(&self, principal: &Principal, name: &str) -> Result<Tenant, Error> {
        let view = self.services().catalog.view();
        let found = if name.is_empty() {
            view.get::<Tenants>(&principal.tenant_id).map_err(Error::from)?
        } else if let Ok(id) = name.parse::<TenantId>() {
            view.get::<Tenants>(&id).map_err(Error::from)?
        } else {
            view.tenant_by_slug(name).map_err(Error::from)?
        };
        found
            .filter(|t| t.id == principal.tenant_id || principal.is_system_admin)
            .ok_or_else(|| not_found(format_args!("tenant {name:?}")))
    }

    /// Proposes a command on behalf of a caller. A request ID makes retries idempotent.
    pub(super) async fn propose(
        &self,
        principal: &Principal,
        request_id: &str,
        command: Command,
    ) -> Result<Reply, Error> {
        let mut envelope = Envelope::new(principal.email.clone(), command);
        if !request_id.is_empty() {
            envelope.id = request_id.parse::<CommandId>()?;
        }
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

    /// Audits a privileged read before it happens. Falls back to the node's log while the cluster
    /// has nodes too old for the command.
    pub(super) async fn audit_read(&self, principal: &Principal, what: &str) -> Result<(), Error> {
        let command = Command::NoteRead { what: what.to_owned() };
        if self.services().catalog.supports_level(command.level())? {
            self.propose(principal, "", command).await?;
        } else {
            tracing::warn!(principal = principal.email, what, "privileged read");
        }
        Ok(())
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
    let own = (principal.tenant_id == tenant).then_some(principal.user_id);
    match (others, requested) {
        (Ok(()), requested) => Ok(requested),
        (Err(e), Some(user)) if own != Some(user) => Err(e),
        (Err(e), _) => own.map(Some).ok_or(e),
    }
}
