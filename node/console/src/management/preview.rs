//! Shows the console to an administrator as another user sees it.

use lakewright_api::admin as pb;
use lakewright_proto::sign_in::SESSION_LIFETIME;

use crate::web::cookies::{PREVIEW, SESSION};
use crate::web::{Context, Response, Result};

pub(super) async fn start(cx: Context) -> Result<Response> {
    let request = pb::StartPreviewRequest {
        tenant: cx.tenant(),
        user: cx.path("id").to_owned(),
        ..Default::default()
    };
    let preview = cx.admin().start_preview(request).await?.into_inner();
    let mut response = cx.redirect("/", "");
    // The cookie outlives its token, so that a form of the preview never runs as the administrator.
    cx.session.cookies.set(&mut response, PREVIEW, &preview.secret, SESSION_LIFETIME.as_secs());
    Ok(response)
}

pub(super) async fn end(cx: Context) -> Result<Response> {
    let session = &cx.session;
    if cx.is_preview() {
        let id = session.token.id.clone();
        let tenant = session.user.tenant_id.clone();
        let request = pb::RevokeTokenRequest { tenant, id, ..Default::default() };
        let user_client = session.backend.admin.with_token(session.cookies.get(SESSION));
        user_client.admin().revoke_token(request).await?;
    }
    let mut response = cx.redirect(&cx.in_tenant("/users"), "The preview has ended.");
    session.cookies.remove(&mut response, PREVIEW);
    Ok(response)
}
