//! Authentication and authorization: tokens, roles and principals.

mod authenticator;
mod denials;
pub mod directory;
mod interceptor;
mod logins;
pub mod oidc;
pub mod password;
mod permission;
mod principal;
pub mod recovery_socket;
pub mod recovery_token;
pub mod scram;
pub mod ticket_ring;
mod token;
mod token_uses;

pub use authenticator::{Authenticator, Directory, TokenRecord};
pub use denials::DenialLog;
pub use interceptor::{AuthInterceptor, principal_of};
pub use lakewright_proto::Action;
pub use lakewright_proto::sign_in::{LINK_TOKEN_NAME, SESSION_LIFETIME, SESSION_TOKEN_NAME};
pub use logins::{LoginLog, attribute_to_client, client_of};
pub use permission::{allowed, allowed_across_tenants, authorize, authorize_as, roles_with};
pub use principal::Principal;
pub use token::{TOKEN_PREFIX, TokenSecret};
pub use token_uses::TokenUses;

#[cfg(test)]
mod tests;
