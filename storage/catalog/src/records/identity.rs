//! How users prove who they are: token origins, passwords and identity providers.

use std::collections::BTreeMap;

use lakewright_proto::{ConnectorId, TenantId, TokenId, UserId};
use serde::{Deserialize, Serialize};

use super::control::{Role, User};

/// The catalog level that stores the records of this module.
pub const IDENTITY_LEVEL: u32 = 16;

/// Identifies a token. System administrators create tokens in other tenants.
pub type TokenKey = (TenantId, TokenId);

/// What a token is for.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum TokenKind {
    /// Outlives the revocation of its parent, so that tokens can be rotated.
    #[default]
    Api,
    /// A session or a sign-in link. It ends with its parent, and when the password changes.
    Session,
    /// Sets a password once, and authenticates nothing else.
    Invitation,
}

/// The origin and use of a token. A token without this record has the default.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct TokenDetail {
    /// What it is for.
    pub kind: TokenKind,
    /// The token that created it, or the nearest ancestor that is not deleted.
    pub parent: Option<TokenKey>,
    /// Microseconds since 1970.
    pub last_used_at: Option<i64>,
}

/// A password, hashed with PBKDF2-HMAC-SHA512.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Password {
    /// The work factor.
    pub iterations: u32,
    /// Random, so it also identifies this version of the password.
    pub salt: [u8; 16],
    /// The derived key.
    pub hash: [u8; 32],
}

impl Password {
    /// Returns the key of a user's password.
    pub fn key(user: &User) -> (String, TenantId, UserId) {
        (user.email.to_ascii_lowercase(), user.tenant_id, user.id)
    }
}

/// A tenant's OpenID Connect provider.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct IdentityProvider {
    /// The issuer URL.
    pub issuer: String,
    /// The client that is registered with the provider.
    pub client_id: String,
    /// The requested scopes.
    pub scopes: Vec<String>,
    /// The claim that lists a user's groups.
    pub groups_claim: String,
    /// The roles of everyone whom the provider signs in.
    pub default_roles: Vec<Role>,
    /// Roles by group of the provider.
    pub roles: BTreeMap<String, Vec<Role>>,
    /// Whether to accept an address without the claim `email_verified`.
    pub trust_email: bool,
    /// The longest lifetime of a token from a sign-in.
    pub max_ttl_seconds: u64,
}

impl IdentityProvider {
    /// Returns the key of the client secret, which is stored and rotated like a connector's.
    pub fn secret_key(tenant: TenantId) -> (TenantId, ConnectorId, String) {
        (tenant, ConnectorId(uuid::Uuid::nil()), "oidc".to_owned())
    }
}

/// A user's account at an identity provider.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ExternalAccount {
    /// The issuer URL.
    pub issuer: String,
    /// The claim `sub`. Unlike an address, it is never given to another person.
    pub subject: String,
}
