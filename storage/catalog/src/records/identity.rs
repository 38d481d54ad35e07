//! How users prove who they are: token origins, passwords and identity providers.

use std::collections::{BTreeMap, BTreeSet};

use lakewright_proto::{ConnectorId, TenantId, TokenId, UserId};
use serde::{Deserialize, Serialize};

use super::control::{Role, Status, User};

const GOOGLE_ISSUERS: [&str; 2] = ["https://accounts.google.com", "accounts.google.com"];

/// Returns whether two addresses differ at most in letter case.
pub fn is_same_address(a: &str, b: &str) -> bool {
    // One mapping alone would also equate other characters, such as the Kelvin sign and `k`.
    let is_same = |(a, b): (char, char)| {
        a.to_lowercase().eq(b.to_lowercase()) && a.to_uppercase().eq(b.to_uppercase())
    };
    a.chars().zip(b.chars()).all(is_same) && a.chars().count() == b.chars().count()
}

impl User {
    /// Returns whether this is the user's address or a former one.
    pub fn is_known_as(&self, address: &str) -> bool {
        self.former_emails.iter().chain([&self.email]).any(|email| is_same_address(email, address))
    }

    /// Returns whether the user is an administrator and is not suspended.
    pub fn is_active_admin(&self) -> bool {
        self.roles.contains(&Role::Admin) && self.status == Status::Active
    }
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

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
    /// Reads as its user, for as long as this token of an administrator is valid.
    Preview(TokenKey),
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
    /// Further settings.
    #[serde(default, skip_serializing_if = "is_default")]
    pub options: ProviderOptions,
}

/// The optional settings of a provider.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct ProviderOptions {
    /// The domains whose addresses receive the default roles. Empty means all.
    pub domains: Vec<String>,
    /// The claim with the address, if it is not `email`.
    pub email_claim: Option<String>,
    /// Whether only new users receive roles from the provider.
    pub keeps_roles: bool,
    /// The console through which the CLI signs in, instead of using the device flow.
    pub console_url: Option<String>,
}

impl IdentityProvider {
    /// Returns the values that the claim `iss` may have. Google documents two.
    pub fn issuers(&self) -> Vec<&str> {
        match self.issuer == GOOGLE_ISSUERS[0] {
            true => GOOGLE_ISSUERS.to_vec(),
            false => vec![self.issuer.as_str()],
        }
    }

    /// Returns whether an account is within the domains, given its address and its claim `hd`.
    pub fn admits_domain(&self, email: &str, hosted_domain: Option<&str>) -> bool {
        let domains = &self.options.domains;
        let is_listed = |domain: &str| domains.iter().any(|listed| is_same_address(listed, domain));
        // A private Google account can have a company's address, and keeps it after its owner leaves.
        let is_managed = hosted_domain.map_or(self.issuer != GOOGLE_ISSUERS[0], is_listed);
        domains.is_empty() || is_managed && email.split_once('@').is_some_and(|(_, d)| is_listed(d))
    }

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
    /// What else is known of it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub detail: AccountDetail,
}

/// The optional facts about an account.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct AccountDetail {
    /// Entra ID's claim `oid`, which is the same for all clients.
    pub object_id: Option<String>,
    /// The groups at the last sign-in, including those that the tenant does not have.
    pub groups: BTreeSet<String>,
    /// Whether the client has changed since, so that the person may have another subject.
    pub is_from_former_client: bool,
}

impl ExternalAccount {
    /// Returns whether this stored account is the one that signs in.
    pub fn matches(&self, new: &Self) -> bool {
        let detail = &self.detail;
        let id = &new.detail.object_id;
        let has_moved = detail.is_from_former_client && id.is_some() && detail.object_id == *id;
        self.issuer == new.issuer && (self.subject == new.subject || has_moved)
    }

    /// Returns whether only the address can identify the person at a provider with pairwise subjects.
    pub fn is_unidentifiable(&self) -> bool {
        self.detail.is_from_former_client && self.detail.object_id.is_none()
    }
}
