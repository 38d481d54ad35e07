//! Commands for tokens, passwords and identity providers.

use std::fmt;

use lakewright_proto::{TenantId, TokenId, UserId};
use serde::{Deserialize, Serialize};

use crate::records::{
    ExternalAccount, IdentityProvider, Password, SealedSecret, Token, TokenKey, TokenKind,
};

/// The credential that authorized a command, which fails if it was withdrawn in the meantime.
#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Credential {
    /// A token or an invitation.
    Token(TokenKey),
    /// The user's password, identified by its salt.
    Password([u8; 16]),
}

/// A change to how users sign in.
#[derive(Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum IdentityCommand {
    /// Creates a token. An invitation revokes the user's earlier ones.
    Issue {
        /// The token.
        token: Token,
        /// Its hash.
        hash: [u8; 32],
        /// What it is for.
        kind: TokenKind,
        /// A token becomes the parent.
        by: Option<Credential>,
    },
    /// Revokes a token and all its descendants.
    RevokeTree(TenantId, TokenId),
    /// Records when tokens were last used.
    NoteUse(Vec<(TokenKey, i64)>),
    /// Replaces a password, and revokes the user's sessions and invitations.
    SetPassword {
        /// The tenant.
        tenant: TenantId,
        /// The user.
        user: UserId,
        /// `None` removes the password, and also revokes the API tokens that a thief could hold.
        password: Option<Password>,
        /// The invitation or the old password.
        by: Option<Credential>,
    },
    /// Replaces a tenant's provider and its client secret.
    SetProvider(TenantId, Box<IdentityProvider>, Option<SealedSecret>),
    /// Deletes a tenant's provider.
    DeleteProvider(TenantId),
    /// Links a user to an account, unless they have another one at the same provider.
    Link(TenantId, UserId, ExternalAccount),
    /// Forgets a user's account, so that the next one with their address is linked.
    Unlink(TenantId, UserId),
    /// Changes a user's address.
    SetAddress(TenantId, UserId, String),
    /// Sets the longest lifetime of the tokens that people create for themselves.
    LimitTokens {
        /// The tenant.
        tenant: TenantId,
        /// `None` removes the limit.
        seconds: Option<u64>,
        /// Existing tokens, with the time at which each expires at the latest.
        shortened: Vec<(TokenId, i64)>,
    },
}

impl IdentityCommand {
    pub(super) fn tenant(&self) -> Option<TenantId> {
        match self {
            Self::Issue { token, .. } => Some(token.tenant_id),
            Self::NoteUse(_) => None,
            Self::RevokeTree(tenant, _)
            | Self::SetPassword { tenant, .. }
            | Self::SetProvider(tenant, ..)
            | Self::DeleteProvider(tenant)
            | Self::Unlink(tenant, _)
            | Self::SetAddress(tenant, ..)
            | Self::LimitTokens { tenant, .. }
            | Self::Link(tenant, ..) => Some(*tenant),
        }
    }

    pub(super) fn is_audited(&self) -> bool {
        !matches!(self, Self::NoteUse(_))
    }
}

impl fmt::Display for IdentityCommand {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Issue { token, kind, .. } => {
                let what = match kind {
                    TokenKind::Invitation => "invitation",
                    TokenKind::Preview(_) => "preview",
                    TokenKind::Api | TokenKind::Session => "token",
                };
                write!(f, "create {what} {} of user {}", token.id, token.user_id)
            }
            Self::RevokeTree(_, token) => write!(f, "revoke token {token} and its descendants"),
            Self::NoteUse(uses) => write!(f, "record the use of {} tokens", uses.len()),
            Self::SetPassword { user, password, .. } => {
                let verb = if password.is_some() { "set" } else { "remove" };
                write!(f, "{verb} password of user {user}")
            }
            Self::SetProvider(_, provider, _) => {
                let settings = serde_json::to_string(provider).map_err(|_| fmt::Error)?;
                write!(f, "set provider {settings}")
            }
            Self::Unlink(_, user) => write!(f, "unlink user {user}"),
            Self::SetAddress(_, user, email) => write!(f, "set address of user {user} to {email}"),
            Self::LimitTokens { seconds: Some(n), .. } => write!(f, "limit tokens to {n} seconds"),
            Self::LimitTokens { seconds: None, .. } => write!(f, "remove limit of tokens"),
            Self::DeleteProvider(_) => write!(f, "delete provider"),
            Self::Link(_, user, account) => {
                write!(f, "link user {user} to {} at {}", account.subject, account.issuer)
            }
        }
    }
}
