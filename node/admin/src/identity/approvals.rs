//! Signs a client in when its user approves a code in the console.
//!
//! The client keeps the encrypted code, so nothing is stored for an anonymous caller. An approval is
//! a short session under a hash that no token's secret has, and only that client can redeem it.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use lakewright_api::admin as pb;
use lakewright_catalog::Read as _;
use lakewright_catalog::command::Credential;
use lakewright_catalog::keyspace::{IdentityProviders, Tokens, Users};
use lakewright_catalog::reads::tokens;
use lakewright_catalog::records::{Tenant, TokenKind};
use lakewright_proto::{Error, Step, TenantId, invalid};
use lakewright_query::activity::Actor;
use lakewright_server::auth::Action;
use lakewright_server::secrets::Purpose;
use lakewright_storage::clock::now_us;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};
use tonic::Request;

use super::lifetimes::allowance;
use super::sign_in::Proof;
use super::{IdentityHandler, unauthenticated};

pub(super) const FLOW_LIFETIME_US: i64 = 15 * 60 * 1_000_000;
/// Omits the characters that look alike.
const ALPHABET: &[u8; 32] = b"ABCDEFGHJKLMNPQRSTUVWXYZ23456789";

#[derive(Serialize, Deserialize)]
struct Pending {
    code: String,
    /// The tenant that the client named.
    tenant: Option<TenantId>,
    expires_at: i64,
}

/// Includes the lifetime, so that a client receives only what the user saw.
fn hash(code: &str, ttl_seconds: Option<u64>) -> [u8; 32] {
    let lifetime = ttl_seconds.map(|seconds| seconds.to_string()).unwrap_or_default();
    Sha256::digest(format!("the approval of a sign-in through the console:{lifetime}:{code}"))
        .into()
}

pub(super) fn stale() -> Error {
    unauthenticated("this sign-in has expired or was started elsewhere; start again")
}

impl IdentityHandler {
    pub(super) fn seal_flow(&self, flow: &impl Serialize) -> Result<String, Error> {
        let text = serde_json::json!(flow).to_string();
        Ok(URL_SAFE_NO_PAD.encode(self.base.seal_for(Purpose::SignIn, &text)?))
    }

    pub(super) fn open_flow<T: DeserializeOwned>(&self, text: &str) -> Result<T, Error> {
        let sealed = URL_SAFE_NO_PAD.decode(text).map_err(|_| stale())?;
        let opened = self.base.keys().open(Purpose::SignIn, &sealed).map_err(|_| stale())?;
        serde_json::from_slice(opened.expose()).map_err(|_| stale())
    }

    pub(super) fn begin_approval(
        &self,
        tenant: Option<&Tenant>,
        is_named: bool,
    ) -> Result<pb::BeginSingleSignOnResponse, Error> {
        let letter = |byte: u8| char::from(ALPHABET[usize::from(byte) % ALPHABET.len()]);
        let code =
            [(); 3].map(|()| String::from_iter(rand::random::<[u8; 4]>().map(letter))).join("-");
        let view = self.base.services().catalog.view();
        let provider = tenant.map(|t| view.get::<IdentityProviders>(&t.id)).transpose()?.flatten();
        let method = if provider.is_some() { "sso" } else { "password" };
        let named = tenant.filter(|_| is_named);
        let selection = named.map(|tenant| format!("&tenant={}", tenant.slug)).unwrap_or_default();
        let console = pb::ConsoleApproval {
            base_url: provider
                .and_then(|provider| provider.options.console_url)
                .unwrap_or_default(),
            listener: self.facts.console_address.clone(),
            path: format!("/approve?code={code}&login={method}{selection}"),
        };
        let expires_at = now_us() + FLOW_LIFETIME_US;
        let pending = Pending { code, tenant: named.map(|tenant| tenant.id), expires_at };
        Ok(pb::BeginSingleSignOnResponse {
            flow: self.seal_flow(&pending)?,
            url: String::new(),
            user_code: pending.code,
            interval_seconds: 1,
            console: Some(console),
        })
    }

    pub(crate) async fn approve_sign_in(
        &self,
        request: Request<pb::ApproveSignInRequest>,
    ) -> Result<pb::ApproveSignInResponse, Error> {
        let by = self.base.caller(&request, "", Action::ManageOwnTokens)?.principal;
        let r = request.into_inner();
        let is_part = |part: &str| part.len() == 4 && part.bytes().all(|b| ALPHABET.contains(&b));
        if !r.code.split('-').map(is_part).eq([true; 3]) {
            return Err(invalid("this is not a code").advise(" from `{}`", [Step::SignIn]));
        }
        let user = self.base.user(by.tenant_id, &by.user_id.to_string())?;
        let ends = by.cap_expiry(Some(now_us() + FLOW_LIFETIME_US));
        let (token, _) = super::tokens::new_token(&user, "approved sign-in".to_owned(), ends);
        let parent = Some(Credential::Token((by.tenant_id, by.token_id)));
        let issue =
            super::tokens::issue(&token, hash(&r.code, r.ttl_seconds), TokenKind::Session, parent);
        self.base.propose(&by, "", issue).await?;
        Ok(pb::ApproveSignInResponse {})
    }

    /// Returns `None` until the user has approved.
    pub(super) fn prove_approval(
        &self,
        flow: &str,
        ttl_seconds: Option<u64>,
        actor: &mut Actor,
    ) -> Result<Option<Proof>, Error> {
        let pending: Pending = self.open_flow(flow)?;
        if pending.expires_at <= now_us() {
            return Err(stale());
        }
        let view = self.base.services().catalog.view();
        let Some(approval) = view.get::<Tokens>(&hash(&pending.code, ttl_seconds))? else {
            return Ok(None);
        };
        let user = view.get::<Users>(&(approval.tenant_id, approval.user_id))?.ok_or_else(stale)?;
        actor.tenant = user.tenant_id;
        actor.user = user.email.clone();
        if approval.revoked_at.is_some() || approval.expires_at.is_some_and(|at| at <= now_us()) {
            return Err(stale());
        }
        if pending.tenant.is_some_and(|tenant| tenant != user.tenant_id) {
            return Err(unauthenticated("a user of another tenant approved this sign-in"));
        }
        let session =
            tokens::detail(&view, (user.tenant_id, approval.id))?.parent.ok_or_else(stale)?;
        let ends = match allowance(&view, session)?.filter(|_| ttl_seconds.is_some()) {
            Some(allowed) => allowed.ends,
            None => tokens::by_id(&view, session)?.ok_or_else(stale)?.expires_at,
        };
        Ok(Some(Proof { user, by: Some(Credential::Token(session)), ends, link: Some(approval) }))
    }
}
