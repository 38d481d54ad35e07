//! Gives all forms the same behaviour.
//!
//! The calls of a form carry its ID, so sending it again repeats their responses and changes nothing.
//! After an error, the form's page is shown again, and `forms.js` restores what the user changed.
//! A form that exists only as the answer to another cannot be fetched again, so its handler renders
//! it with `Page::rejected`.

use axum::Router;
use axum::body::Body;
use axum::extract::{FromRequest as _, Request};
use axum::http::header::{CONTENT_LENGTH, CONTENT_TYPE};
use axum::http::{HeaderMap, Method, StatusCode};
use axum::response::IntoResponse as _;
use tower::ServiceExt as _;

use super::guard::local_path;
use super::session::is_from_script;
use crate::web::cookies::header;
use crate::web::submission::{ACTION, PAGE, Submission, TYPED};
use crate::web::{Error, Form, Params, Response};

pub(super) async fn serve(screens: Router, request: Request) -> Response {
    let content_type = header(request.headers(), "content-type");
    let is_form = content_type.starts_with("application/x-www-form-urlencoded");
    let is_upload = content_type.starts_with("multipart/form-data");
    // A script stays on its page, which can send the same form again on purpose.
    if request.method() != Method::POST
        || !(is_form || is_upload)
        || is_from_script(request.headers())
    {
        return route(screens, request).await;
    }
    let (mut parts, body) = request.into_parts();
    let (submission, body) = if is_upload {
        // Its body is streamed to the handler, so its address has these fields.
        (submission_of(&Params::of_query(&parts.uri)), body)
    } else {
        let form = match Form::from_request(Request::new(body), &()).await {
            Ok(form) => form,
            Err(e) => return e.into_response(),
        };
        let fields = form.iter().filter(|(name, _)| ![ACTION, PAGE, TYPED].contains(name));
        let fields = serde_urlencoded::to_string(Vec::from_iter(fields)).unwrap_or_default();
        parts.headers.remove(CONTENT_LENGTH);
        (submission_of(&form), Body::from(fields))
    };
    parts.extensions.insert(submission.clone());
    let headers = parts.headers.clone();
    let response = route(screens.clone(), Request::from_parts(parts, body)).await;
    let Some(error) = response.extensions().get::<Error>().cloned() else { return response };
    show_again(screens, headers, submission, error).await.unwrap_or(response)
}

fn submission_of(fields: &Params) -> Submission {
    Submission {
        action: fields.get(ACTION).to_owned(),
        page: match fields.get(PAGE) {
            "" => String::new(),
            page => local_path(page).to_owned(),
        },
        typed: fields.get(TYPED).to_owned(),
        error: None,
    }
}

/// Returns the form's page with the error, unless that page is unknown or fails too.
async fn show_again(
    screens: Router,
    mut headers: HeaderMap,
    submission: Submission,
    error: Error,
) -> Option<Response> {
    let status = error.http_status();
    let mut request = Request::new(Body::empty());
    headers.remove(CONTENT_TYPE);
    headers.remove(CONTENT_LENGTH);
    *request.headers_mut() = headers;
    *request.uri_mut() = submission.page.parse().ok()?;
    let rejected = Submission { action: String::new(), error: Some(error), ..submission };
    request.extensions_mut().insert(rejected);
    let mut page = route(screens, request).await;
    if page.status() != StatusCode::OK {
        return None;
    }
    *page.status_mut() = status;
    Some(page)
}

async fn route(screens: Router, request: Request) -> Response {
    let Ok(response) = screens.oneshot(request).await;
    response
}
