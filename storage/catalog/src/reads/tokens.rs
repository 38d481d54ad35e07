//! Finds tokens by ID, user and parent.

use lakewright_proto::{TenantId, UserId};
use lakewright_storage::error::Result;

use crate::keyspace::{TokenChildren, TokenDetails, TokenIds, Tokens};
use crate::records::{Token, TokenDetail, TokenKey, TokenKind};
use crate::state::view::Read;

/// Returns a token, even if it is revoked or expired.
pub fn by_id(catalog: &impl Read, key: TokenKey) -> Result<Option<Token>> {
    catalog.get::<TokenIds>(&key)?.map_or(Ok(None), |hash| catalog.get::<Tokens>(&hash))
}

/// Returns the origin and use of a token.
pub fn detail(catalog: &impl Read, key: TokenKey) -> Result<TokenDetail> {
    Ok(catalog.get::<TokenDetails>(&key)?.unwrap_or_default())
}

/// Returns a user's tokens with their kinds.
pub fn of_user(
    catalog: &impl Read,
    tenant: TenantId,
    user: UserId,
) -> Result<Vec<(Token, TokenKind)>> {
    let mut tokens = Vec::new();
    for (key, hash) in catalog.scan::<TokenIds>(&tenant)? {
        if let Some(token) = catalog.get::<Tokens>(&hash)?.filter(|t| t.user_id == user) {
            tokens.push((token, detail(catalog, key)?.kind));
        }
    }
    Ok(tokens)
}

/// Returns a token's descendants. With `only`, it follows no children of another kind.
pub fn descendants(
    catalog: &impl Read,
    root: TokenKey,
    only: Option<TokenKind>,
) -> Result<Vec<TokenKey>> {
    let mut children = Vec::new();
    let mut parents = vec![root.1];
    while let Some(parent) = parents.pop() {
        for ((_, child), tenant) in catalog.scan::<TokenChildren>(&parent)? {
            let kind = detail(catalog, (tenant, child))?.kind;
            if only.is_none_or(|only| only == kind) {
                children.push((tenant, child));
                parents.push(child);
            }
        }
    }
    Ok(children)
}
