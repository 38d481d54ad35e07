//! Starts an administrator's preview as another user.

use lakewright_api::admin as pb;
use lakewright_catalog::command::{Command, Credential, Deletion, IdentityCommand};
use lakewright_catalog::reads::tokens;
use lakewright_catalog::records::TokenKind;
use lakewright_proto::Error;
use lakewright_server::auth::Action;
use lakewright_storage::clock::now_us;
use tonic::Request;

use super::IdentityHandler;
use super::lifetimes::requested_expiry;

const PREVIEW_SECONDS: u64 = 3_600;

impl IdentityHandler {
    pub(crate) async fn start_preview(
        &self,
        request: Request<pb::StartPreviewRequest>,
    ) -> Result<pb::CreateTokenResponse, Error> {
        let caller = self.base.caller(&request, &request.get_ref().tenant, Action::ManageTokens)?;
        let by = &caller.principal;
        let tenant = caller.tenant.id;
        let user = self.base.user(tenant, &request.get_ref().user)?;
        self.active_tenant_of(&user).map_err(|e| lakewright_proto::invalid(e.message))?;
        // Past previews would fill the tenant's quota of tokens.
        let earlier = tokens::of_user(&self.base.services().catalog.view(), tenant, user.id)?;
        for (token, kind) in earlier {
            let has_ended = token.revoked_at.is_some() || token.expires_at < Some(now_us());
            if has_ended && matches!(kind, TokenKind::Preview(_)) {
                let delete = Command::Delete { tenant, what: Deletion::Token(token.id) };
                if let Err(error) = self.base.propose(by, "", delete).await {
                    tracing::debug!(%error, "cannot delete the token of a past preview");
                }
            }
        }
        let ends = by.cap_expiry(requested_expiry(PREVIEW_SECONDS, now_us()));
        let (token, secret) = super::tokens::new_token(&user, "preview".to_owned(), ends);
        let origin = (by.tenant_id, by.token_id);
        let issue = IdentityCommand::Issue {
            token: token.clone(),
            hash: secret.hash(),
            kind: TokenKind::Preview(origin),
            by: Some(Credential::Token(origin)),
        };
        self.base.propose(by, "", Command::Identity(issue)).await?;
        let token = Some(self.describe_token(&token)?);
        let secret = secret.expose().to_owned();
        Ok(pb::CreateTokenResponse { token, secret })
    }
}
