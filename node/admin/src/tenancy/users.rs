//! User RPCs.

use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, IdentityCommand, Resource};
use lakewright_catalog::keyspace::Users;
use lakewright_catalog::reads::users;
use lakewright_catalog::records::{Role, Status, User};
use lakewright_catalog::{Read as _, Rejection};
use lakewright_proto::{Error, ErrorCode, TenantId, UserId, pages, reasons};
use lakewright_server::auth::{Action, roles_with};
use tonic::Request;

use crate::access::not_found;
use crate::convert;
use crate::pages::page;
use crate::service::AdminService;

impl AdminService {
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

    fn users(&self, tenant: TenantId) -> Result<Vec<User>, Error> {
        Ok(users::all(&self.services().catalog.view(), tenant)?)
    }

    pub(crate) async fn create_user(
        &self,
        request: Request<pb::CreateUserRequest>,
    ) -> Result<pb::User, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ManageUsers)?;
        let r = request.into_inner();
        let by = self.requester(&caller, &r.request_id, &r)?;
        let roles = roles(&r.roles)?;
        if roles.is_empty() {
            return Err(Error::new(
                ErrorCode::InvalidArgument,
                "a user needs a role: admin, operator, engineer or analyst",
            ));
        }
        let user = new_user(caller.tenant.id, &r.email, &r.display_name, roles)?;
        let created = self.make(&by, Command::CreateUser(user)).await?;
        Ok(convert::user(&self.user(caller.tenant.id, &created.id)?))
    }

    pub(crate) async fn get_caller(
        &self,
        request: Request<pb::GetCallerRequest>,
    ) -> Result<pb::GetCallerResponse, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ReadTenant)?;
        let (principal, tenant) = (caller.principal, caller.tenant);
        let user = self.user(principal.tenant_id, &principal.user_id.to_string())?;
        let token = self.stored_token(principal.tenant_id, principal.token_id)?;
        let (permitted, denied): (Vec<Action>, Vec<Action>) =
            Action::ALL.into_iter().partition(|a| self.permit(&principal, *a, tenant.id).is_ok());
        let with_roles = |action: Action| (action.name().to_owned(), roles_with(action));
        Ok(pb::GetCallerResponse {
            user: Some(convert::user(&user)),
            token: Some(self.describe_token(&token)?),
            permissions: permitted.iter().map(|action| action.name().to_owned()).collect(),
            required_roles: denied.into_iter().map(with_roles).collect(),
            tenant: Some(
                self.get_tenant(request.map(|r| pb::GetTenantRequest { tenant: r.tenant })).await?,
            ),
        })
    }

    pub(crate) async fn get_user(
        &self,
        request: Request<pb::GetUserRequest>,
    ) -> Result<pb::User, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ReadUsers)?;
        Ok(describe(
            &self.user(caller.tenant.id, &request.get_ref().user)?,
            &self.users(caller.tenant.id)?,
        ))
    }

    pub(crate) async fn list_users(
        &self,
        request: Request<pb::ListUsersRequest>,
    ) -> Result<pb::ListUsersResponse, Error> {
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ReadUsers)?;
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
        let caller = self.caller(&request, &request.get_ref().tenant, Action::ManageUsers)?;
        let r = request.into_inner();
        let by = self.requester(&caller, &r.request_id, &r)?;
        let User { tenant_id: tenant, id: user, email, .. } =
            self.user(caller.tenant.id, &r.user)?;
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
        self.propose_if(&caller.principal, &r.request_id, expected, change).await?;
        for command in further {
            let step = by.step(&command.to_string()).request_id();
            self.propose(&caller.principal, &step, Command::Identity(command)).await?;
        }
        Ok(describe(&self.user(tenant, &user.to_string())?, &self.users(tenant)?))
    }
}

fn describe(user: &User, all: &[User]) -> pb::User {
    let others = users::others_with(all, &user.email, user.id);
    let duplicates = others.into_iter().map(|other| other.email.clone()).collect();
    pb::User { duplicates, ..convert::user(user) }
}

/// Validates an address and returns the part before `@`.
pub(crate) fn local_part(email: &str) -> Result<&str, Error> {
    let parts = email
        .split_once('@')
        .filter(|(l, d)| !l.is_empty() && !d.is_empty() && !email.contains(char::is_whitespace));
    parts.map(|(local, _)| local).ok_or_else(|| {
        Error::new(ErrorCode::InvalidArgument, format!("{email:?} is not an e-mail address"))
    })
}

/// Validates the address of a new user. An empty name defaults to its local part.
pub(crate) fn new_user(
    tenant_id: TenantId,
    email: &str,
    name: &str,
    roles: Vec<Role>,
) -> Result<User, Error> {
    let local = local_part(email)?;
    Ok(User {
        id: UserId::generate(),
        tenant_id,
        email: email.to_owned(),
        display_name: if name.is_empty() { local } else { name }.to_owned(),
        roles,
        status: Status::Active,
        created_at: 0,
        former_emails: Vec::new(),
    })
}

pub(crate) fn roles(codes: &[i32]) -> Result<Vec<Role>, Error> {
    let bad = |c: &i32| Error::new(ErrorCode::InvalidArgument, format!("{c} is not a role"));
    codes
        .iter()
        .map(|c| pb::Role::try_from(*c).ok().and_then(convert::role_of).ok_or_else(|| bad(c)))
        .collect()
}
