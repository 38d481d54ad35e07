//! Resolves credentials to a principal.

use std::sync::Arc;

use base64::Engine as _;
use lakewright_catalog::records::{Role, Status, Tenant, Token, User};
use lakewright_proto::sign_in::{LINK_LIFETIME, LINK_TOKEN_NAME};
use lakewright_proto::{Action, Error, ErrorCode, Step, TenantId, reasons};
use subtle::ConstantTimeEq as _;
use zeroize::Zeroizing;

use super::permission::authorize;
use super::principal::Principal;
use super::token::TokenSecret;
use super::token_uses::TokenUses;

/// A token and its owner.
#[derive(Clone, Debug)]
pub struct TokenRecord {
    /// The stored hash.
    pub hash: [u8; 32],
    /// The token.
    pub token: Token,
    /// Its user.
    pub user: User,
    /// Their tenant.
    pub tenant: Tenant,
    /// The token that started it, if it is a preview.
    pub previewer: Option<Box<TokenRecord>>,
}

/// Looks up tokens in this node's applied catalog state.
pub trait Directory: Send + Sync + 'static {
    /// Returns the token with this hash, even if it is revoked or expired.
    fn token(&self, hash: &[u8; 32]) -> Result<Option<TokenRecord>, Error>;
    /// Returns the ID of the `system` tenant.
    fn system_tenant(&self) -> Result<TenantId, Error>;
    /// Returns the time in microseconds since the Unix epoch.
    fn now(&self) -> i64;
}

/// Checks tokens.
#[derive(Clone)]
pub struct Authenticator {
    directory: Arc<dyn Directory>,
    uses: TokenUses,
    accepts_previews: bool,
}

impl std::fmt::Debug for Authenticator {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Authenticator")
    }
}

impl Authenticator {
    /// Creates an authenticator backed by `directory`.
    pub fn new(directory: Arc<dyn Directory>) -> Self {
        Self { directory, uses: TokenUses::default(), accepts_previews: false }
    }

    /// Accepts previews, for an interface that keeps them from changing anything.
    #[must_use]
    pub fn with_previews(self) -> Self {
        Self { accepts_previews: true, ..self }
    }

    /// Returns the recent uses of tokens.
    pub fn uses(&self) -> &TokenUses {
        &self.uses
    }

    /// Authenticates an `authorization` header: `Bearer TOKEN`, or `Basic` with an e-mail and a
    /// token.
    pub fn header(&self, value: &str) -> Result<Principal, Error> {
        let (scheme, rest) = value.trim().split_once(' ').ok_or_else(invalid_credentials)?;
        if scheme.eq_ignore_ascii_case("bearer") {
            self.bearer(rest)
        } else if scheme.eq_ignore_ascii_case("basic") {
            let bytes = base64::engine::general_purpose::STANDARD_NO_PAD
                .decode(rest.trim().trim_end_matches('='))
                .map_err(|_| invalid_credentials())?;
            let text = Zeroizing::new(String::from_utf8(bytes).map_err(|_| invalid_credentials())?);
            let (user, password) = text.split_once(':').ok_or_else(invalid_credentials)?;
            self.basic(user, password)
        } else {
            Err(invalid_credentials())
        }
    }

    /// Authenticates a bearer token.
    pub fn bearer(&self, token: &str) -> Result<Principal, Error> {
        self.principal(&self.find(token)?)
    }

    /// Authenticates `email` or `tenant/email` with a token. The token disambiguates users who
    /// share an e-mail address.
    pub fn basic(&self, user: &str, password: &str) -> Result<Principal, Error> {
        let record = self.find(password)?;
        let (slug, email) = match user.split_once('/') {
            Some((slug, email)) => (Some(slug), email),
            None => (None, user),
        };
        let same = record.user.is_known_as(email) && slug.is_none_or(|s| s == record.tenant.slug);
        if !same {
            return Err(invalid_credentials());
        }
        self.principal(&record)
    }

    /// Rejects a suspended user or tenant.
    pub fn check_active(user: &User, tenant: &Tenant) -> Result<(), Error> {
        if user.status == Status::Suspended {
            return Err(unauthenticated(format!(
                "user {} is suspended; contact an administrator of tenant {}",
                user.email, tenant.slug
            )));
        }
        if tenant.status == Status::Suspended {
            return Err(unauthenticated(format!(
                "tenant {} is suspended; contact a system administrator",
                tenant.slug
            )));
        }
        Ok(())
    }

    /// Returns a token and its owner, even if the token is no longer valid.
    pub fn find(&self, token: &str) -> Result<TokenRecord, Error> {
        let hash = TokenSecret::parse(token).map(|secret| secret.hash());
        let hash =
            hash.or_else(|| super::scram::token_hash(token)).ok_or_else(invalid_credentials)?;
        let record = self.directory.token(&hash)?.ok_or_else(invalid_credentials)?;
        if bool::from(record.hash.ct_eq(&hash)) { Ok(record) } else { Err(invalid_credentials()) }
    }

    fn principal(&self, r: &TokenRecord) -> Result<Principal, Error> {
        // The token was once valid, so it is safe to report why it is rejected.
        if r.token.revoked_at.is_some() {
            return Err(unauthenticated(format!("token {:?} was revoked", r.token.name))
                .advise("; create a new one with `{}`", [Step::CreateToken]));
        }
        // A link's stored expiry limits the session that it opens. The link itself ends sooner.
        let link_ends = (r.token.name == LINK_TOKEN_NAME)
            .then(|| r.token.created_at + LINK_LIFETIME.as_micros() as i64);
        if r.token.expires_at.into_iter().chain(link_ends).any(|at| at <= self.directory.now()) {
            return Err(unauthenticated(format!("token {:?} has expired", r.token.name)).advise(
                "; run `{}`, or create a new one with `{}`",
                [Step::SignIn, Step::CreateToken],
            ));
        }
        Self::check_active(&r.user, &r.tenant)?;
        self.uses.note((r.tenant.id, r.token.id), self.directory.now());
        let previewer = r.previewer.as_deref().map(|by| self.principal(by)).transpose()?;
        if let Some(by) = &previewer {
            authorize(by, Action::ManageTokens, r.tenant.id)?;
        }
        let is_of_system = r.tenant.id == self.directory.system_tenant()?;
        let principal = Principal {
            previewer: previewer.map(|by| by.email),
            tenant_id: r.tenant.id,
            tenant_slug: r.tenant.slug.clone(),
            user_id: r.user.id,
            email: r.user.email.clone(),
            token_id: r.token.id,
            token_ends: r.token.expires_at,
            is_system_admin: is_of_system && r.user.roles.contains(&Role::Admin),
            is_of_system,
            configures: None,
            roles: r.user.roles.clone(),
        };
        if !self.accepts_previews {
            principal.refuse_preview()?;
        }
        Ok(principal)
    }
}

/// Returns the same error for all unknown credentials, to avoid leaking information.
fn invalid_credentials() -> Error {
    unauthenticated("invalid token or user name".to_owned())
        .advise("; send `authorization: Bearer lw_...` (see `{}`)", [Step::CreateToken])
        .because(reasons::UNKNOWN_TOKEN, &[])
}

fn unauthenticated(message: String) -> Error {
    Error::new(ErrorCode::Unauthenticated, message)
}
