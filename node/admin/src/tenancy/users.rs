//! User RPCs.

use std::sync::Arc;

use lakewright_api::admin as pb;
use lakewright_catalog::Rejection;
use lakewright_catalog::command::{Command, IdentityCommand, Resource};
use lakewright_catalog::reads::users;
use lakewright_catalog::records::{Status, User};
use lakewright_proto::{Error, ErrorCode, TenantId, pages};
use lakewright_server::auth::{Action, roles_with};
use tonic::Request;

use super::tenants::TenantHandler;
use crate::base::Base;
use crate::convert;
use crate::identity::IdentityHandler;
use crate::identity::accounts::{local_part, new_user, roles};
use crate::pages::page;

/// Handles the calls on users.
#[derive(Clone)]
pub(crate) struct UserHandler {
    pub base: Arc<Base>,
    pub identity: Arc<IdentityHandler>,
    pub tenants: Arc<TenantHandler>,
}

impl UserHandler {
    fn users(&self, tenant: TenantId) -> Result<Vec<User>, Error> {
        Ok(users::all(&self.base.services().catalog.view(), tenant)?)
    }

    pub(crate) async fn create_user(
        &self,
        request: Request<pb::CreateUserRequest>,
    ) -> Result<pb::User, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageUsers)?;
        let r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let roles = roles(&r.roles)?;
        if roles.is_empty() {
            return Err(Error::new(
                ErrorCode::InvalidArgument,
                "a user needs a role: admin, operator, engineer or analyst",
            ));
        }
        let user = new_user(caller.tenant.id, &r.email, &r.display_name, roles)?;
        let created = self.base.make(&by, Command::CreateUser(user)).await?;
        Ok(convert::user(&self.base.user(caller.tenant.id, &created.id)?))
    }

    pub(crate) async fn get_caller(
        &self,
        request: Request<pb::GetCallerRequest>,
    ) -> Result<pb::GetCallerResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadTenant)?;
        let principal = caller.principal;
        let tenant = caller.tenant;
        let user = self.base.user(principal.tenant_id, &principal.user_id.to_string())?;
        let token = self.identity.stored_token(principal.tenant_id, principal.token_id)?;
        let (permitted, denied): (Vec<Action>, Vec<Action>) = Action::ALL
            .into_iter()
            .partition(|a| self.base.permit(&principal, *a, tenant.id).is_ok());
        let with_roles = |action: Action| (action.name().to_owned(), roles_with(action));
        Ok(pb::GetCallerResponse {
            user: Some(convert::user(&user)),
            token: Some(self.identity.describe_token(&token)?),
            permissions: permitted.iter().map(|action| action.name().to_owned()).collect(),
            required_roles: denied.into_iter().map(with_roles).collect(),
            tenant: Some(
                self.tenants
                    .get_tenant(request.map(|r| pb::GetTenantRequest { tenant: r.tenant }))
                    .await?,
            ),
        })
    }

    pub(crate) async fn get_user(
        &self,
        request: Request<pb::GetUserRequest>,
    ) -> Result<pb::User, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadUsers)?;
        Ok(describe(
            &self.base.user(caller.tenant.id, &request.get_ref().user)?,
            &self.users(caller.tenant.id)?,
        ))
    }

    pub(crate) async fn list_users(
        &self,
        request: Request<pb::ListUsersRequest>,
    ) -> Result<pb::ListUsersResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ReadUsers)?;
        let r = request.into_inner();
        let mut all = self.users(caller.tenant.id)?;
        all.sort_by(|a, b| a.email.cmp(&b.email));
        let (rows, next_page_token) =
            page(all.clone(), r.page_size, &r.page_token, |u| pages::key(&[&u.email, &u.id]))?;
        Ok(pb::ListUsersResponse {
            users: rows.iter().map(|user| describe(user, &all)).collect(),
            next_page_token,
        })
    }

    pub(crate) async fn update_user(
        &self,
        request: Request<pb::UpdateUserRequest>,
    ) -> Result<pb::User, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageUsers)?;
        let r = request.into_inner();
        let by = self.base.requester(&caller, &r.request_id, &r)?;
        let User { tenant_id: tenant, id: user, email, .. } =
            self.base.user(caller.tenant.id, &r.user)?;
        // These are checked first, so that a refused request changes nothing.
        let mut further = Vec::from_iter(r.unlink.then_some(IdentityCommand::Unlink(tenant, user)));
        if !r.email.is_empty() && r.email != email {
            local_part(&r.email)?;
            if let Some(other) = users::others_with(&self.users(tenant)?, &r.email, user).first() {
                return Err(Rejection::AddressTaken.error(&[&other.email]));
            }
            further.push(IdentityCommand::SetAddress(tenant, user, r.email.clone()));
        }
        let status = match r.status() {
            pb::UserStatus::Active => Some(Status::Active),
            pb::UserStatus::Suspended => Some(Status::Suspended),
            pb::UserStatus::Unspecified => None,
        };
        let roles = (!r.roles.is_empty()).then(|| roles(&r.roles)).transpose()?;
        let change =
            Command::UpdateUser { tenant, user, display_name: r.display_name, roles, status };
        let expected = Resource::User(tenant, user).at(&r.etag);
        self.base.propose_if(&caller.principal, &r.request_id, expected, change).await?;
        for command in further {
            let step = by.step(&command.to_string()).request_id();
            self.base.propose(&caller.principal, &step, Command::Identity(command)).await?;
        }
        Ok(describe(&self.base.user(tenant, &user.to_string())?, &self.users(tenant)?))
    }
}

fn describe(user: &User, all: &[User]) -> pb::User {
    let others = users::others_with(all, &user.email, user.id);
    let duplicates = others.into_iter().map(|other| other.email.clone()).collect();
    pb::User { duplicates, ..convert::user(user) }
}
