//! Creates and revokes tokens.

use lakewright_proto::{ErrorCode, TenantId, TokenId};

use super::unique_ids::require_unused_id;
use crate::command::Reply;
use crate::keyspace::{TokenIds, Tokens, Users};
use crate::records::Token;
use crate::state::transaction::{ApplyError, Tx, refuse};
use crate::state::view::Read;

type Done = Result<Reply, ApplyError>;

pub(super) fn create_token(tx: &mut Tx<'_>, token: &Token, hash: &[u8; 32]) -> Done {
    tx.need::<Users>(&(token.tenant_id, token.user_id), || "the token's user".into())?;
    if tx.get::<Tokens>(hash)?.is_some() {
        return refuse(ErrorCode::AlreadyExists, "this token exists already");
    }
    require_unused_id(
        tx.get::<TokenIds>(&(token.tenant_id, token.id))?.is_none(),
        "token",
        &token.id,
    )?;
    tx.put::<Tokens>(hash, &Token { created_at: tx.now, ..token.clone() })?;
    tx.put::<TokenIds>(&(token.tenant_id, token.id), hash)?;
    Ok(Reply::Done)
}

pub(super) fn revoke_token(tx: &mut Tx<'_>, tenant: TenantId, token: TokenId) -> Done {
    let hash = tx.need::<TokenIds>(&(tenant, token), || format!("token {token}"))?;
    let mut record = tx.need::<Tokens>(&hash, || format!("token {token}"))?;
    record.revoked_at.get_or_insert(tx.now);
    tx.put::<Tokens>(&hash, &record)?;
    Ok(Reply::Done)
}
