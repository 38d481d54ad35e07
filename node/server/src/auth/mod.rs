//! Authentication and authorization: tokens, roles and principals.

mod authenticator;
mod denials;
pub mod directory;
mod interceptor;
mod permission;
pub mod recovery_socket;
pub mod recovery_token;
pub mod scram;
pub mod ticket_ring;
mod token;

pub use authenticator::{Authenticator, Directory, Principal, TokenRecord};
pub use denials::DenialLog;
pub use interceptor::{principal_of, AuthInterceptor};
pub use permission::{allowed, allowed_across_tenants, authorize, Action};
pub use token::{TokenSecret, TOKEN_PREFIX};

#[cfg(test)]
mod tests;
