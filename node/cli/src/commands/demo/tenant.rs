//! Creates the tenant of the sample data, and signs in to it.

use lakewright_api::admin::{
    CreateTenantRequest, CreateTokenRequest, CreateUserRequest, GetCallerRequest, GetTenantRequest,
    Role,
};
use lakewright_proto::sign_in::SESSION_LIFETIME;
use lakewright_proto::{Action, Error, ErrorCode};
use lakewright_server::config::admin_token_file;
use tonic::{Code, Status};

use crate::client::args::Globals;
use crate::client::{Admin, explain, tenant_token};
use crate::{Context, local};

const DEFAULT_SLUG: &str = "demo";
/// The display name, which distinguishes a tenant of the demo from a real one with the same slug.
const NAME: &str = "Lakewright sample data";
const USER: &str = "owner@demo.example";

/// The demo's tenant.
pub(super) struct SampleTenant {
    /// Runs commands as its user.
    pub ctx: Context,
    /// How to query and delete it.
    pub advice: String,
}

/// Creates what is missing of the tenant, its user and a token.
pub(super) async fn open(ctx: &Context) -> Result<SampleTenant, Error> {
    let slug = Some(ctx.tenant()).filter(|slug| !slug.is_empty());
    let slug = slug.unwrap_or_else(|| DEFAULT_SLUG.to_owned());
    let directory = local::own_directory(&ctx.globals);
    let mut globals = ctx.globals.clone();
    if let Some(dir) = &directory {
        // The owner of a local node also administers it.
        let file = admin_token_file(dir);
        globals.token = std::fs::read_to_string(file).ok().or(globals.token);
    }
    let mut admin = Context { globals, out: ctx.out }.admin().await?;
    let slug = Box::pin(create(&mut admin, slug)).await?;
    let request = CreateTokenRequest {
        tenant: slug.clone(),
        user: USER.to_owned(),
        name: "lakewright demo".to_owned(),
        // A token that is not saved only has to outlast the session of the console link.
        ttl_seconds: if directory.is_some() { 0 } else { 2 * SESSION_LIFETIME.as_secs() },
        ..Default::default()
    };
    let secret = admin.create_token(request).await.map_err(|s| explain(&s))?.into_inner().secret;
    let delete = format!("To remove the sample data: lakewright tenant delete {slug}");
    let advice = match &directory {
        Some(dir) => {
            tenant_token::save(dir, &slug, &secret)?;
            format!("{delete} --data-dir {}", dir.display())
        }
        None => format!(
            "These need a token of the tenant: lakewright token create --tenant {slug} --user \
             {USER} --name sample\n{delete}"
        ),
    };
    let globals = Globals { token: Some(secret), tenant: slug, ..ctx.globals.clone() };
    Ok(SampleTenant { ctx: Context { globals, out: ctx.out }, advice })
}

fn unless_exists<T>(created: Result<T, Status>) -> Result<(), Error> {
    match created {
        Err(status) if status.code() != Code::AlreadyExists => Err(explain(&status)),
        _ => Ok(()),
    }
}

/// Creates the tenant and its user unless they exist, and returns its slug.
async fn create(admin: &mut Admin, name: String) -> Result<String, Error> {
    let caller = admin.get_caller(GetCallerRequest::default()).await.map_err(|s| explain(&s))?;
    if !caller
        .get_ref()
        .permissions
        .iter()
        .any(|permission| permission == Action::ManageTenants.name())
    {
        let message = "the demo creates its own tenant, which this token may not do; use the \
                       token of an administrator of the `system` tenant, or run it in an empty \
                       directory without --server and --token to start a local node";
        return Err(Error::new(ErrorCode::PermissionDenied, message));
    }
    let response = match admin.get_tenant(GetTenantRequest { tenant: name.clone() }).await {
        Err(status) if status.code() == Code::NotFound => {
            let request =
                CreateTenantRequest { slug: name, name: NAME.to_owned(), ..Default::default() };
            admin.create_tenant(request).await
        }
        response => response,
    };
    let tenant = response.map_err(|s| explain(&s))?.into_inner();
    if tenant.name != NAME {
        let message = format!(
            "tenant {} exists and was not created by the demo, which never adds sample records to \
             your data; name a new tenant with --tenant",
            tenant.slug
        );
        return Err(Error::new(ErrorCode::AlreadyExists, message));
    }
    let roles = [Role::Admin, Role::Operator, Role::Engineer, Role::Analyst];
    let user = CreateUserRequest {
        tenant: tenant.slug.clone(),
        email: USER.to_owned(),
        roles: roles.map(i32::from).into(),
        ..Default::default()
    };
    unless_exists(admin.create_user(user).await)?;
    Ok(tenant.slug)
}
