//! An OpenID Connect client for the code flow with PKCE (RFC 7636) and the device flow (RFC 8628).
//!
//! Sign-ins are rare, so each one reads the provider's metadata and keys again. Rotated keys
//! therefore take effect at once.

mod claims;
mod endpoints;
mod flows;

pub use flows::OidcClient;
